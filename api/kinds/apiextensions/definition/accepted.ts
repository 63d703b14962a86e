/**
 * Which names a definition gets: those that no other definition of its group has. The first definition keeps a name
 * until it is deleted.
 * Source: apiextensions-apiserver pkg/controller/status/naming_controller.go.
 */
import { quote } from "../../../machinery/field.js";
import { aggregate } from "../../go-fmt.js";
import type { CustomResourceDefinition, CustomResourceDefinitionNames } from "../../schema/api/apiextensions.v1.js";
import { reflectEqual, semanticEqual } from "../../validation/equality.js";
import { conditionOf, type DefinitionCondition, saysSame } from "./conditions.js";

const NO_NAMES: CustomResourceDefinitionNames = { plural: "", kind: "" };
const acceptedOf = (definition: CustomResourceDefinition): CustomResourceDefinitionNames =>
  definition.status?.acceptedNames ?? NO_NAMES;

interface Naming {
  readonly acceptedNames: CustomResourceDefinitionNames;
  readonly condition: DefinitionCondition;
}

/** `peers` gives all definitions; those of other groups are ignored. Undefined when the status is already right. */
export function nameDefinition(
  definition: CustomResourceDefinition,
  peers: () => Iterable<CustomResourceDefinition>,
): Naming | undefined {
  const wanted: CustomResourceDefinitionNames = definition.spec.names;
  const had = acceptedOf(definition);
  if (semanticEqual(wanted, had)) return undefined;
  // groups may have hundreds of definitions: only the names that this definition wants are collected
  const sought = new Set([wanted.plural, wanted.singular, wanted.kind, wanted.listKind, ...(wanted.shortNames ?? [])]);
  const [resources, kinds] = [new Set<string>(), new Set<string>()];
  for (const peer of peers()) {
    if (peer.spec.group !== definition.spec.group) continue;
    const { plural, singular = "", shortNames = [], kind, listKind = "" } = acceptedOf(peer);
    for (const name of [plural, singular, ...shortNames]) if (sought.has(name)) resources.add(name);
    for (const name of [kind, listKind]) if (sought.has(name)) kinds.add(name);
  }

  const names: Record<string, unknown> = { ...had };
  let conflict: Pick<DefinitionCondition, "reason" | "message"> | undefined;
  const inUse = (name: string): string => `${quote(name)} is already in use`;
  const claim = (
    field: "plural" | "singular" | "kind" | "listKind",
    reason: string,
    taken: ReadonlySet<string>,
  ): void => {
    const name = wanted[field] ?? "";
    if (name !== (had[field] ?? "") && taken.has(name)) conflict = { reason, message: inUse(name) };
    else names[field] = wanted[field];
  };
  claim("plural", "PluralConflict", resources);
  claim("singular", "SingularConflict", resources);
  const taken = new Set(
    (wanted.shortNames ?? []).filter((name) => !had.shortNames?.includes(name) && resources.has(name)),
  );
  if (taken.size === 0) names.shortNames = wanted.shortNames;
  else {
    conflict = { reason: "ShortNamesConflict", message: aggregate([...taken].map(inUse)) };
  }
  claim("kind", "KindConflict", kinds);
  claim("listKind", "ListKindConflict", kinds);
  names.categories = wanted.categories;

  const acceptedNames = Object.fromEntries(
    Object.entries(names).filter(([, name]) => name !== undefined),
  ) as unknown as CustomResourceDefinitionNames;
  const condition: DefinitionCondition = conflict
    ? { type: "NamesAccepted", status: "False", ...conflict }
    : { type: "NamesAccepted", status: "True", reason: "NoConflicts", message: "no conflicts found" };
  if (reflectEqual(acceptedNames, had) && saysSame(conditionOf(definition, "NamesAccepted"), condition))
    return undefined;
  return { acceptedNames, condition };
}
