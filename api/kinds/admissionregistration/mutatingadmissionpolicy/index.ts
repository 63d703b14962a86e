/**
 * MutatingAdmissionPolicy. Sources: pkg/registry/admissionregistration/mutatingadmissionpolicy,
 * pkg/apis/admissionregistration/validation.
 */
import { type FieldError, invalid, notSupported, required } from "../../../machinery/field.js";
import { nameIsDNSSubdomain } from "../../../machinery/names.js";
import type { Kind } from "../../kind.js";
import type { MutatingAdmissionPolicy, Mutation } from "../../schema/api/admissionregistration.v1.js";
import { validateObjectMeta } from "../../validation/metadata.js";
import { defaultPolicy } from "../defaults.js";
import { admissionKind, conditionsChanged, PolicyCompiler, validateParamKind } from "../policy.js";
import { mutatingPolicyPrinter } from "../printers.js";
import {
  FAILURE_POLICIES,
  REINVOCATION_POLICIES,
  validateMatchConditions,
  validateMatchConstraints,
  validateMutatingOperations,
  validateOneOf,
} from "../rules.js";

/**
 * For each patch type: the mutation's field that holds the expression, and the CEL type that the expression must
 * return.
 */
const PATCHES = {
  ApplyConfiguration: { field: "applyConfiguration", expectedType: "Object" },
  JSONPatch: { field: "jsonPatch", expectedType: "list(JSONPatch)" },
} as const;

function validateMutation(mutation: Mutation, compiler: PolicyCompiler, path: string): FieldError[] {
  const type = mutation.patchType ?? "";
  if (type === "") return [required(`${path}.patchType`)];
  if (type !== "ApplyConfiguration" && type !== "JSONPatch")
    return [notSupported(`${path}.patchType`, type, Object.keys(PATCHES))];

  const { field, expectedType } = PATCHES[type];
  const patch = mutation[field];
  const errors: FieldError[] = [];
  const expression = patch?.expression?.trim() ?? "";
  const fieldPath = `${path}.${field}`;
  if (!patch) errors.push(required(fieldPath, `must be specified when patchType is ${type}`));
  else if (expression === "") errors.push(required(`${fieldPath}.expression`));
  else
    errors.push(
      ...compiler.validateExpression(expression, [expectedType], `${fieldPath}.expression`, { hasPatches: true }),
    );

  const otherField = field === "jsonPatch" ? "applyConfiguration" : "jsonPatch";
  if (mutation[otherField])
    errors.push(invalid(`${path}.${otherField}`, `{${otherField}}`, `must not be specified when patchType is ${type}`));
  return errors;
}

function validateSpec(
  object: MutatingAdmissionPolicy,
  { checksConditions }: { checksConditions: boolean },
): FieldError[] {
  const spec = object.spec ?? {};
  const { mutations = [], reinvocationPolicy = "" } = spec;
  const hasParams = Boolean(spec.paramKind);
  const hasVariables = true;
  const compiler = new PolicyCompiler({ hasParams }, hasVariables);
  const isRequired = true;
  return [
    ...validateOneOf(spec.failurePolicy, FAILURE_POLICIES, "spec.failurePolicy", isRequired),
    ...validateParamKind(spec.paramKind, "spec.paramKind"),
    ...validateMatchConstraints(spec.matchConstraints, "spec.matchConstraints"),
    ...validateMutatingOperations(spec.matchConstraints, "spec.matchConstraints"),
    ...(checksConditions ? validateMatchConditions(spec.matchConditions, { hasParams }, "spec.matchConditions") : []),
    ...compiler.validateVariables(spec.variables, "spec.variables"),
    ...(mutations.length === 0 ? [required("spec.mutations", "mutations must contain at least one item")] : []),
    ...mutations.flatMap((mutation, i) => validateMutation(mutation, compiler, `spec.mutations[${i}]`)),
    ...validateOneOf(reinvocationPolicy || undefined, REINVOCATION_POLICIES, "spec.reinvocationPolicy", isRequired),
  ];
}

export const mutatingAdmissionPolicy: Kind<MutatingAdmissionPolicy> = {
  ...admissionKind("MutatingAdmissionPolicy"),
  storageVersion: "v1beta1",
  overrides: (features) => (features.MutatingPoliciesStoredAsV1 ? { storageVersion: undefined } : undefined),
  defaults: defaultPolicy,
  validate: (object) => validateSpec(object, { checksConditions: true }),
  validateUpdate: (object, old) => [
    ...validateObjectMeta(object.metadata, false, nameIsDNSSubdomain),
    ...validateSpec(object, { checksConditions: conditionsChanged(object, old) }),
  ],
  printer: mutatingPolicyPrinter,
};
