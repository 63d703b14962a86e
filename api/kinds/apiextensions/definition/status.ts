/**
 * Computes a CRD's status in one pass. Upstream uses a separate controller for each condition. Source:
 * apiextensions-apiserver pkg/controller/{status,establish,nonstructuralschema,apiapproval}.
 */

import { aggregateMessages } from "../../go-fmt.js";
import type { CustomResourceDefinition, CustomResourceDefinitionStatus } from "../../schema/api/apiextensions.v1.js";
import { approvalOf } from "./approval.js";
import {
  conditionOf,
  conditionsOf,
  type DefinitionCondition,
  isConditionTrue,
  isEquivalentCondition,
  withCondition,
} from "./conditions.js";
import { validateCABundle } from "./conversion.js";
import { computeAcceptedNames } from "./naming.js";
import { findUnsupportedField, structuralErrors } from "./structure.js";

/**
 * Computes the Established condition, or returns undefined to leave it unchanged. An established CRD stays established,
 * even if its names conflict later.
 */
function establishedCondition(
  definition: CustomResourceDefinition,
  namesAccepted: boolean,
): DefinitionCondition | undefined {
  if (isConditionTrue(definition, "Established")) return undefined;
  const condition = (status: "True" | "False", reason: string, message: string): DefinitionCondition => ({
    type: "Established",
    status,
    reason,
    message,
  });
  if (!namesAccepted)
    return conditionOf(definition, "Established")
      ? undefined
      : condition("False", "NotAccepted", "not all names are accepted");
  const bundle = definition.spec.conversion?.webhook?.clientConfig?.caBundle;
  if (validateCABundle(bundle) !== undefined)
    return condition("False", "InvalidCABundle", "The conversion webhook CABundle is invalid");
  return condition("True", "InitialNamesAccepted", "the initial names have been accepted");
}

/**
 * Computes the NonStructuralSchema condition. It applies only to CRDs with `preserveUnknownFields`, because validation
 * rejects non-structural schemas in other CRDs.
 */
function nonStructuralCondition({ spec }: CustomResourceDefinition): DefinitionCondition | undefined {
  const { preserveUnknownFields, versions } = spec;
  if (!preserveUnknownFields) return undefined;
  const violations = ["spec.preserveUnknownFields: Invalid value: true: must be false"];
  for (const [i, { name, schema }] of (versions ?? []).entries()) {
    if (!schema?.openAPIV3Schema) continue;
    const error = findUnsupportedField(schema.openAPIV3Schema);
    if (error !== undefined) {
      const message = `failed to check validation schema for version ${name}: ${error}`;
      return { type: "NonStructuralSchema", status: "Unknown", reason: "StructuralError", message };
    }
    for (const error of structuralErrors(schema.openAPIV3Schema, `spec.versions[${i}].schema.openAPIV3Schema`))
      violations.push(`${error.field}: ${error.message}`);
  }
  return { type: "NonStructuralSchema", status: "True", reason: "Violations", message: aggregateMessages(violations) };
}

const APPROVAL = {
  Missing: { status: "False", reason: "MissingAnnotation" },
  Invalid: { status: "False", reason: "InvalidAnnotation" },
  Unapproved: { status: "False", reason: "UnapprovedAnnotation" },
  Approved: { status: "True", reason: "ApprovedAnnotation" },
} as const;

function approvalCondition({ spec, metadata }: CustomResourceDefinition): DefinitionCondition | undefined {
  const approval = approvalOf(spec.group, metadata);
  return (
    approval && { type: "KubernetesAPIApprovalPolicyConformant", ...APPROVAL[approval.state], message: approval.reason }
  );
}

/** Returns the status to write, or undefined if it is up to date. `listDefinitions` provides every CRD. */
export function planStatus(
  definition: CustomResourceDefinition,
  listDefinitions: () => Iterable<CustomResourceDefinition>,
  now: number,
): CustomResourceDefinitionStatus | undefined {
  // This is undefined if the accepted names are up to date.
  const naming = computeAcceptedNames(definition, listDefinitions);
  const areNamesAccepted = naming ? naming.condition.status === "True" : isConditionTrue(definition, "NamesAccepted");
  const nonStructural = nonStructuralCondition(definition);
  const desiredConditions = [
    naming?.condition,
    establishedCondition(definition, areNamesAccepted),
    approvalCondition(definition),
    nonStructural,
  ];

  const oldConditions = conditionsOf(definition);
  // Remove the NonStructuralSchema condition once the schema is fixed.
  const wasFixed = !nonStructural && conditionOf(definition, "NonStructuralSchema") !== undefined;
  let conditions = wasFixed ? oldConditions.filter(({ type }) => type !== "NonStructuralSchema") : oldConditions;
  for (const condition of desiredConditions) {
    if (!condition || isEquivalentCondition(conditionOf(definition, condition.type), condition)) continue;
    conditions = withCondition(conditions, condition, now);
  }

  // Every change above creates a new array, so the same array means that no condition has changed.
  if (!naming && conditions === oldConditions) return undefined;
  return {
    ...definition.status,
    ...(naming ? { acceptedNames: naming.acceptedNames } : {}),
    conditions: [...conditions],
  };
}
