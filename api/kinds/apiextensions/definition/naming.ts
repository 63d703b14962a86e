/**
 * Decides which of a CRD's names are accepted. Within a group, the first CRD to claim a name keeps it until it is
 * deleted. Source: apiextensions-apiserver pkg/controller/status/naming_controller.go.
 */
import { quote } from "../../../machinery/field.js";
import { aggregateMessages } from "../../go-fmt.js";
import type { CustomResourceDefinition, CustomResourceDefinitionNames } from "../../schema/api/apiextensions.v1.js";
import { reflectEqual, semanticEqual } from "../../validation/equality.js";
import { conditionOf, type DefinitionCondition, isEquivalentCondition } from "./conditions.js";

const NO_NAMES: CustomResourceDefinitionNames = { plural: "", kind: "" };
const acceptedOf = (definition: CustomResourceDefinition): CustomResourceDefinitionNames =>
  definition.status?.acceptedNames ?? NO_NAMES;

interface Naming {
  readonly acceptedNames: CustomResourceDefinitionNames;
  readonly condition: DefinitionCondition;
}

/** The fields that can conflict. The condition reports the first that does. Names in one `space` compete. */
const NAME_FIELDS = [
  { field: "listKind", space: "kinds", reason: "ListKindConflict" },
  { field: "kind", space: "kinds", reason: "KindConflict" },
  { field: "shortNames", space: "resources", reason: "ShortNamesConflict" },
  { field: "singular", space: "resources", reason: "SingularConflict" },
  { field: "plural", space: "resources", reason: "PluralConflict" },
] as const;

function takenNames(
  group: string,
  definitions: Iterable<CustomResourceDefinition>,
): Record<"kinds" | "resources", Set<string>> {
  const taken = { kinds: new Set<string>(), resources: new Set<string>() };
  for (const peer of definitions) {
    if (peer.spec.group !== group) continue;
    const { kind, listKind = "", plural, singular = "", shortNames } = acceptedOf(peer);
    taken.kinds.add(kind).add(listKind);
    taken.resources.add(plural).add(singular);
    for (const name of shortNames ?? []) taken.resources.add(name);
  }
  return taken;
}

/** Returns the names and the condition for a CRD's status, or undefined if the status is up to date. */
export function computeAcceptedNames(
  definition: CustomResourceDefinition,
  listCRDs: () => Iterable<CustomResourceDefinition>,
): Naming | undefined {
  const { names: requested, group } = definition.spec;
  const held = acceptedOf(definition);
  if (semanticEqual(requested, held)) return undefined;

  const taken = takenNames(group, listCRDs());
  const conflicts = NAME_FIELDS.flatMap(({ field, space, reason }) => {
    const own = new Set([held[field]].flat());
    const names = [requested[field] ?? []].flat().filter((name) => taken[space].has(name) && !own.has(name));
    if (names.length === 0) return [];
    return [{ field, reason, message: aggregateMessages(names.map((name) => `${quote(name)} is already in use`)) }];
  });

  const acceptedNames = { ...requested };
  for (const { field } of conflicts) Object.assign(acceptedNames, { [field]: held[field] });
  for (const field of Object.keys(acceptedNames) as (keyof CustomResourceDefinitionNames)[]) {
    if (acceptedNames[field] === undefined) delete acceptedNames[field];
  }
  const { reason, message } = conflicts[0] ?? { reason: "NoConflicts", message: "no conflicts found" };
  const condition: DefinitionCondition = {
    type: "NamesAccepted",
    status: conflicts.length > 0 ? "False" : "True",
    reason,
    message,
  };
  const isCurrent =
    reflectEqual(acceptedNames, held) && isEquivalentCondition(conditionOf(definition, "NamesAccepted"), condition);
  return isCurrent ? undefined : { acceptedNames, condition };
}
