/** Explains why an object is not in the state that a test waits for. */

import { inEnglish } from "../../../client/explanations/phrase.js";
import { addressedTo } from "../../../client/explanations/usage.js";
import { ApiError, isNotFound } from "../../../client/index.js";
import { explainAbsentAddon } from "../../../diagnosis/built-ins/absent-addons.js";
import type { Explanation } from "../../../diagnosis/why/types.js";
import type { ObjectTarget } from "../../arguments/targets.js";
import type { CallContext } from "./call-context.js";
import type { ObjectSelection } from "./selection.js";

const MAX_NAMES_IN_HINT = 5;

/** Returns a hint if a selection that has found nothing is for an add-on that only `kind-full` has. */
export const absentAddonHint = (
  { checkContext, caller }: CallContext,
  { kind, namespace, selects }: Pick<ObjectSelection, "kind" | "namespace" | "selects">,
): string | undefined =>
  explainAbsentAddon(checkContext, { kind: kind.kind, namespace, selects }).map(addressedTo(caller, inEnglish)).at(0);

/**
 * Builds a hint for a missing object. If another namespace has an object of that name, the hint says so. Otherwise it
 * lists the objects of the same kind in the target's namespace.
 */
function notFoundHint(context: CallContext, target: ObjectTarget): string {
  const { kind, namespace, name } = target;
  const addonHint = absentAddonHint(context, { kind, namespace, selects: ({ metadata }) => metadata.name === name });
  if (addonHint) return addonHint;

  const candidates = context.informers.informer(kind).list();
  const sameName = candidates.find(({ metadata }) => metadata.name === name && metadata.namespace !== namespace);
  const otherNamespace = sameName?.metadata.namespace;
  if (otherNamespace) return `There is one in namespace ${otherNamespace}`;

  const siblingNames = candidates
    .filter(({ metadata }) => (metadata.namespace ?? "") === namespace)
    .map(({ metadata }) => metadata.name);
  if (siblingNames.length === 0)
    return `There is no ${kind.singular}${namespace ? ` in namespace ${namespace}` : ""} at all`;
  const ellipsis = siblingNames.length > MAX_NAMES_IN_HINT ? " …" : "";
  return `Found: ${siblingNames.slice(0, MAX_NAMES_IN_HINT).join(", ")}${ellipsis}`;
}

/** Throws the error of a call, with a hint if the object does not exist. */
export function rethrowWithHint(context: CallContext, target: ObjectTarget, error: unknown): never {
  // If the object exists, the 404 is about a missing subresource, and needs no hint.
  if (!isNotFound(error) || context.informers.informer(target.kind).get(target.namespace, target.name)) throw error;
  const { status, headers } = error as ApiError;
  throw new ApiError({ ...status, message: `${status.message}. ${notFoundHint(context, target)}` }, headers);
}

export const explainIfExists = ({ explain }: CallContext, target: ObjectTarget): Promise<Explanation | undefined> =>
  explain(target, { withLogs: true }).catch((error) => {
    if (!isNotFound(error)) throw error;
    return undefined;
  });

/** Returns a message suffix that explains what blocks the object, or where to find it if it is missing. */
export async function explainTarget(context: CallContext, target: ObjectTarget): Promise<string> {
  const explanation = await explainIfExists(context, target);
  if (!explanation) return `. ${notFoundHint(context, target)}`;
  return explanation.reasons.length === 0 ? "" : `\n${explanation.text}`;
}
