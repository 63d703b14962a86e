import type { DecisionStatement } from "../../client/explanations/journal.js";
import { type NamedObject, say, verbatim } from "../../client/explanations/phrase.js";
import { explainBlockedDeletion, MAX_NAMES_SHOWN } from "../runtime/explanations.js";

const nameOf = ({ kind, name }: NamedObject): string => `${kind.toLowerCase()} ${name}`;

/** Explains why a deleted namespace still exists, given its remaining objects and any errors from deleting them. */
export function explainTerminatingNamespace(
  namespace: string,
  remainingObjects: readonly NamedObject[],
  errors: readonly string[],
): DecisionStatement[] {
  const about: NamedObject = { kind: "Namespace", name: namespace };
  if (errors.length > 0)
    return [
      {
        about,
        state: say`is still being deleted`,
        because: verbatim(errors.slice(0, MAX_NAMES_SHOWN).join(", ")),
        unblocks: say`they can be deleted; it is retried with backoff`,
      },
    ];
  if (remainingObjects.length === 0) return [];
  return [
    explainBlockedDeletion(
      about,
      remainingObjects,
      nameOf,
      [say`is still in it`, say`are still in it`],
      say`a namespace's contents are deleted first`,
    ),
  ];
}
