/**
 * Validates ValidatingAdmissionPolicies and compiles their expressions.
 * Source: pkg/apis/admissionregistration/validation ValidateValidatingAdmissionPolicy,
 * ValidateValidatingAdmissionPolicyUpdate and ValidateValidatingAdmissionPolicyStatusUpdate.
 */

import { duplicate, type FieldError, invalid, PrintedValue, required } from "../../../machinery/field.js";
import { goJson } from "../../../machinery/go-json.js";
import { flagDuplicates } from "../../../machinery/lists.js";
import { byteLength, isQualifiedName, nameIsDNSSubdomain } from "../../../machinery/names.js";
import type {
  ExpressionWarning,
  ValidatingAdmissionPolicy,
  Validation,
} from "../../schema/api/admissionregistration.v1.js";
import { validateEach } from "../../validation/each.js";
import { jsonPathError } from "../../validation/jsonpath.js";
import { validateConditions, validateObjectMeta } from "../../validation/metadata.js";
import { conditionsChanged, PolicyCompiler, validateParamKind } from "../policy.js";
import { FAILURE_POLICIES, validateMatchConditions, validateMatchConstraints, validateOneOf } from "../rules.js";

const REASONS = ["Forbidden", "Invalid", "RequestEntityTooLarge"];
const MAX_AUDIT_ANNOTATIONS = 20;
const MAX_VALUE_EXPRESSION_BYTES = 5 * 1024;

/** Applies a rule to a text that may be left out, but may not consist of whitespace. */
function validateOptionalText(
  text: string | undefined,
  path: string,
  rule: (text: string, path: string) => FieldError[],
): FieldError[] {
  if (!text) return [];
  return text.trim() ? rule(text, path) : [invalid(path, text, "must be non-empty if specified")];
}

const validateSingleLine = (text: string, path: string): FieldError[] =>
  /[\r\n]/.test(text.trim()) ? [invalid(path, text, "must not contain line breaks")] : [];

const validateChecks = (checks: readonly Validation[] | undefined, compiler: PolicyCompiler): FieldError[] =>
  validateEach(checks, "spec.validations", ({ expression, messageExpression, message, reason }, path) => [
    ...(expression?.trim()
      ? compiler.validateExpression(expression, ["bool"], `${path}.expression`)
      : [required(`${path}.expression`, "expression is not specified")]),
    ...validateOptionalText(messageExpression, `${path}.messageExpression`, (text, at) =>
      compiler.validateExpression(text, ["string"], at, { hasAuthorizer: false }),
    ),
    ...validateOptionalText(message, `${path}.message`, validateSingleLine),
    ...validateOneOf(reason, REASONS, `${path}.reason`, false),
  ]);

/** In an audit event, the key has the policy's name as its prefix. */
function validateAuditKey(key: string, policyName: string | undefined, path: string): FieldError[] {
  if (!policyName) return [invalid(path, key, "requires metadata.name be non-empty")];
  const prefixed = `${policyName}/${key}`;
  return isQualifiedName(prefixed).map((text) => invalid(path, prefixed, text));
}

function validateAuditValue(source: string, compiler: PolicyCompiler, path: string): FieldError[] {
  const text = source.trim();
  if (!text) return [required(path, "valueExpression is not specified")];
  if (byteLength(text) > MAX_VALUE_EXPRESSION_BYTES)
    return [required(path, `must not exceed ${MAX_VALUE_EXPRESSION_BYTES} bytes in length`)];
  return compiler.validateExpression(text, ["string", "null_type"], path, {}, source);
}

function validateAuditing({ metadata, spec }: ValidatingAdmissionPolicy, compiler: PolicyCompiler): FieldError[] {
  const path = "spec.auditAnnotations";
  // The field names are those that the error about the whole list shows.
  const entries = (spec?.auditAnnotations ?? []).map(({ key = "", valueExpression = "" }) => ({
    Key: key,
    ValueExpression: valueExpression,
  }));
  const isRepeat = flagDuplicates(entries.map((entry) => entry.Key));
  const limitMessage = `must not have more than ${MAX_AUDIT_ANNOTATIONS} auditAnnotations`;
  return [
    ...(entries.length > MAX_AUDIT_ANNOTATIONS ? [invalid(path, new PrintedValue(goJson(entries)), limitMessage)] : []),
    ...validateEach(entries, path, (entry, at, i) => [
      ...validateAuditKey(entry.Key, metadata.name, `${at}.key`),
      ...validateAuditValue(entry.ValueExpression, compiler, `${at}.valueExpression`),
      ...(isRepeat[i] ? [duplicate(`${at}.key`, entry.Key)] : []),
    ]),
  ];
}

const NO_EFFECT = "validations or auditAnnotations must contain at least one item";

function validateSpec(object: ValidatingAdmissionPolicy, old?: ValidatingAdmissionPolicy): FieldError[] {
  const spec = object.spec ?? {};
  const available = { hasParams: Boolean(spec.paramKind) };
  const compiler = new PolicyCompiler(available, Boolean(spec.variables?.length));
  const newConditions = !old || conditionsChanged(object, old) ? spec.matchConditions : [];
  const hasEffect = spec.validations?.length || spec.auditAnnotations?.length;
  return [
    ...validateOneOf(spec.failurePolicy, FAILURE_POLICIES, "spec.failurePolicy", true),
    ...validateParamKind(spec.paramKind, "spec.paramKind"),
    ...validateMatchConstraints(spec.matchConstraints, "spec.matchConstraints"),
    ...validateMatchConditions(newConditions, available, "spec.matchConditions"),
    ...compiler.validateVariables(spec.variables, "spec.variables"),
    ...(hasEffect ? [] : [required("spec.validations", NO_EFFECT), required("spec.auditAnnotations", NO_EFFECT)]),
    ...validateChecks(spec.validations, compiler),
    ...validateAuditing(object, compiler),
  ];
}

export const validatePolicy = (object: ValidatingAdmissionPolicy): FieldError[] => validateSpec(object);

export const validatePolicyUpdate = (
  object: ValidatingAdmissionPolicy,
  old: ValidatingAdmissionPolicy,
): FieldError[] => [...validateObjectMeta(object.metadata, false, nameIsDNSSubdomain), ...validateSpec(object, old)];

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
