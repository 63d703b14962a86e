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

type NameConflict = Pick<DefinitionCondition, "reason" | "message">;

/** The names that a CRD requests and that are already accepted for a CRD of its group. */
interface UsedCrdNames {
  readonly usedResourceNames: ReadonlySet<string>;
  readonly usedKindNames: ReadonlySet<string>;
}

function findUsedNames(definition: CustomResourceDefinition, peers: Iterable<CustomResourceDefinition>): UsedCrdNames {
  const requested: CustomResourceDefinitionNames = definition.spec.names;
  // A group can have hundreds of CRDs, so collect only the names that could conflict with this CRD.
  const requestedNames = new Set([
    requested.plural,
    requested.singular,
    requested.kind,
    requested.listKind,
    ...(requested.shortNames ?? []),
  ]);
  const addRequested = (usedNames: Set<string>, names: readonly string[]): void => {
    for (const name of names) {
      if (requestedNames.has(name)) usedNames.add(name);
    }
  };

  const usedResourceNames = new Set<string>();
  const usedKindNames = new Set<string>();
  for (const peer of peers) {
    if (peer.spec.group !== definition.spec.group) continue;
    const { plural, singular = "", shortNames = [], kind, listKind = "" } = acceptedOf(peer);
    addRequested(usedResourceNames, [plural, singular, ...shortNames]);
    addRequested(usedKindNames, [kind, listKind]);
  }
  return { usedResourceNames, usedKindNames };
}

const inUseMessage = (name: string): string => `${quote(name)} is already in use`;

/** Starts from the accepted names, and takes each requested name that is free. Only the last conflict is reported. */
function claimFreeNames(
  requested: CustomResourceDefinitionNames,
  accepted: CustomResourceDefinitionNames,
  { usedResourceNames, usedKindNames }: UsedCrdNames,
): { acceptedNames: CustomResourceDefinitionNames; conflict: NameConflict | undefined } {
  const names: Record<string, unknown> = { ...accepted };
  let conflict: NameConflict | undefined;
  const claimName = (
    field: "plural" | "singular" | "kind" | "listKind",
    reason: string,
    usedNames: ReadonlySet<string>,
  ): void => {
    const name = requested[field] ?? "";
    if (name !== (accepted[field] ?? "") && usedNames.has(name)) conflict = { reason, message: inUseMessage(name) };
    else names[field] = requested[field];
  };

  claimName("plural", "PluralConflict", usedResourceNames);
  claimName("singular", "SingularConflict", usedResourceNames);
  const conflictingShortNames = new Set(
    (requested.shortNames ?? []).filter((name) => !accepted.shortNames?.includes(name) && usedResourceNames.has(name)),
  );
  if (conflictingShortNames.size === 0) names.shortNames = requested.shortNames;
  else {
    conflict = {
      reason: "ShortNamesConflict",
      message: aggregateMessages([...conflictingShortNames].map(inUseMessage)),
    };
  }
  claimName("kind", "KindConflict", usedKindNames);
  claimName("listKind", "ListKindConflict", usedKindNames);
  names.categories = requested.categories;

  const acceptedNames = Object.fromEntries(
    Object.entries(names).filter(([, name]) => name !== undefined),
  ) as unknown as CustomResourceDefinitionNames;
  return { acceptedNames, conflict };
}

/**
 * Computes a CRD's accepted names and its NamesAccepted condition, or returns undefined if they are up to date.
 * `listCRDs` may include CRDs of other groups, which are ignored.
 */
export function computeAcceptedNames(
  definition: CustomResourceDefinition,
  listCRDs: () => Iterable<CustomResourceDefinition>,
): Naming | undefined {
  const requested: CustomResourceDefinitionNames = definition.spec.names;
  const accepted = acceptedOf(definition);
  if (semanticEqual(requested, accepted)) return undefined;

  const { acceptedNames, conflict } = claimFreeNames(requested, accepted, findUsedNames(definition, listCRDs()));
  const condition: DefinitionCondition = conflict
    ? { type: "NamesAccepted", status: "False", ...conflict }
    : { type: "NamesAccepted", status: "True", reason: "NoConflicts", message: "no conflicts found" };
  const isUpToDate =
    reflectEqual(acceptedNames, accepted) && isEquivalentCondition(conditionOf(definition, "NamesAccepted"), condition);
  return isUpToDate ? undefined : { acceptedNames, condition };
}
