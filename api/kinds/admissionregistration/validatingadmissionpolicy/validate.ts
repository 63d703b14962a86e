/**
 * Source: pkg/apis/admissionregistration/validation ValidateValidatingAdmissionPolicy,
 * ValidateValidatingAdmissionPolicyUpdate and ValidateValidatingAdmissionPolicyStatusUpdate.
 */
import { duplicate, type FieldError, invalid, PrintedValue, required } from "../../../machinery/field.js";
import { goJson } from "../../../machinery/go-json.js";
import { byteLength, isQualifiedName, nameIsDNSSubdomain } from "../../../machinery/names.js";
import type {
  AuditAnnotation,
  ExpressionWarning,
  ValidatingAdmissionPolicy,
  Validation,
} from "../../schema/api/admissionregistration.v1.js";
import { jsonPathError } from "../../validation/jsonpath.js";
import { validateConditions, validateObjectMeta } from "../../validation/metadata.js";
import { conditionsChanged, PolicyCompiler, validateParamKind } from "../policy.js";
import { FAILURE_POLICIES, validateMatchConditions, validateMatchConstraints, validateOneOf } from "../rules.js";

const REASONS = ["Forbidden", "Invalid", "RequestEntityTooLarge"];
const MAX_AUDIT_ANNOTATIONS = 20;
const MAX_VALUE_EXPRESSION_BYTES = 5 * 1024;

function validateValidation(validation: Validation, compiler: PolicyCompiler, path: string): FieldError[] {
  const { expression = "", message = "", messageExpression = "", reason } = validation;
  const errors: FieldError[] = [];

  if (expression.trim() === "") errors.push(required(`${path}.expression`, "expression is not specified"));
  else errors.push(...compiler.validateExpression(expression, ["bool"], `${path}.expression`, {}));

  if (messageExpression.trim() !== "")
    errors.push(
      ...compiler.validateExpression(messageExpression, ["string"], `${path}.messageExpression`, {
        hasAuthorizer: false,
      }),
    );
  else if (messageExpression !== "")
    errors.push(invalid(`${path}.messageExpression`, messageExpression, "must be non-empty if specified"));

  if (message !== "" && message.trim() === "")
    errors.push(invalid(`${path}.message`, message, "must be non-empty if specified"));
  else if (/[\n\r]/.test(message.trim()))
    errors.push(invalid(`${path}.message`, message, "must not contain line breaks"));
  return [...errors, ...validateOneOf(reason, REASONS, `${path}.reason`, false)];
}

function validateAuditAnnotation(
  policyName: string,
  { key = "", valueExpression = "" }: AuditAnnotation,
  compiler: PolicyCompiler,
  path: string,
): FieldError[] {
  const errors: FieldError[] = [];
  // The annotation's key begins with the policy's name.
  const fullKey = `${policyName}/${key}`;
  if (policyName === "") errors.push(invalid(`${path}.key`, key, "requires metadata.name be non-empty"));
  else errors.push(...isQualifiedName(fullKey).map((text) => invalid(`${path}.key`, fullKey, text)));

  const expression = valueExpression.trim();
  const fieldPath = `${path}.valueExpression`;
  if (expression === "") return [...errors, required(fieldPath, "valueExpression is not specified")];
  if (byteLength(expression) > MAX_VALUE_EXPRESSION_BYTES)
    return [...errors, required(fieldPath, `must not exceed ${MAX_VALUE_EXPRESSION_BYTES} bytes in length`)];
  return [
    ...errors,
    ...compiler.validateExpression(expression, ["string", "null_type"], fieldPath, {}, valueExpression),
  ];
}

function validateAuditAnnotations(
  policyName: string,
  auditAnnotations: readonly AuditAnnotation[],
  compiler: PolicyCompiler,
): FieldError[] {
  const errors: FieldError[] = [];
  if (auditAnnotations.length > MAX_AUDIT_ANNOTATIONS) {
    // The error shows the annotations with their Go field names.
    const goValues = auditAnnotations.map((annotation) => ({
      Key: annotation.key ?? "",
      ValueExpression: annotation.valueExpression ?? "",
    }));
    const badValue = new PrintedValue(goJson(goValues));
    errors.push(
      invalid("spec.auditAnnotations", badValue, `must not have more than ${MAX_AUDIT_ANNOTATIONS} auditAnnotations`),
    );
  }

  const keys = new Set<string>();
  for (const [i, annotation] of auditAnnotations.entries()) {
    const itemPath = `spec.auditAnnotations[${i}]`;
    errors.push(...validateAuditAnnotation(policyName, annotation, compiler, itemPath));
    if (keys.has(annotation.key ?? "")) errors.push(duplicate(`${itemPath}.key`, annotation.key ?? ""));
    keys.add(annotation.key ?? "");
  }
  return errors;
}

function validateSpec(
  object: ValidatingAdmissionPolicy,
  { checksConditions }: { checksConditions: boolean },
): FieldError[] {
  const spec = object.spec ?? {};
  const { variables = [], validations = [], auditAnnotations = [] } = spec;
  const hasParams = Boolean(spec.paramKind);
  const compiler = new PolicyCompiler({ hasParams }, variables.length > 0);
  const errors = [
    ...validateOneOf(spec.failurePolicy, FAILURE_POLICIES, "spec.failurePolicy", true),
    ...validateParamKind(spec.paramKind, "spec.paramKind"),
    ...validateMatchConstraints(spec.matchConstraints, "spec.matchConstraints"),
    ...(checksConditions ? validateMatchConditions(spec.matchConditions, { hasParams }, "spec.matchConditions") : []),
    ...compiler.validateVariables(variables, "spec.variables"),
  ];
  if (validations.length === 0 && auditAnnotations.length === 0) {
    const text = "validations or auditAnnotations must contain at least one item";
    return [...errors, required("spec.validations", text), required("spec.auditAnnotations", text)];
  }
  for (const [i, validation] of validations.entries())
    errors.push(...validateValidation(validation, compiler, `spec.validations[${i}]`));
  return [...errors, ...validateAuditAnnotations(object.metadata.name ?? "", auditAnnotations, compiler)];
}

export const validatePolicy = (object: ValidatingAdmissionPolicy): FieldError[] =>
  validateSpec(object, { checksConditions: true });

export const validatePolicyUpdate = (
  object: ValidatingAdmissionPolicy,
  old: ValidatingAdmissionPolicy,
): FieldError[] => [
  ...validateObjectMeta(object.metadata, false, nameIsDNSSubdomain),
  ...validateSpec(object, { checksConditions: conditionsChanged(object, old) }),
];

function validateWarning({ fieldRef = "", warning = "" }: ExpressionWarning, path: string): FieldError[] {
  const errors = warning === "" ? [required(`${path}.warning`)] : [];
  const ref = fieldRef.trim();
  if (ref === "") return [...errors, required(`${path}.fieldRef`)];
  const error = jsonPathError(`{${ref}}`);
  return error === undefined ? errors : [...errors, invalid(`${path}.fieldRef`, ref, `invalid JSONPath: ${error}`)];
}

export const validatePolicyStatus = (object: ValidatingAdmissionPolicy): FieldError[] => [
  ...(object.status?.typeChecking?.expressionWarnings ?? []).flatMap((warning, i) =>
    validateWarning(warning, `status.typeChecking.expressionWarnings[${i}]`),
  ),
  ...validateConditions(object.status?.conditions, "status.conditions"),
];
