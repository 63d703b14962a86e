/**
 * Checks of `x-kubernetes-validations` that do not compile the rules. Source: apiextensions-apiserver
 * pkg/apis/apiextensions/validation.
 */
import { type FieldError, invalid, notSupported, required } from "../../../machinery/field.js";
import type { JSONSchemaProps, ValidationRule } from "../../schema/api/apiextensions.v1.js";
import type { Structural } from "../../schema/schema.js";
import { resolveFieldPath } from "../field-path.js";
import { toStructural } from "../structural.js";
import { findUnsupportedField } from "./structure.js";

const REASONS = ["FieldValueDuplicate", "FieldValueForbidden", "FieldValueInvalid", "FieldValueRequired"];

const hasLineBreaks = (text: string): boolean => /[\n\r]/.test(text);

/** Returns at most one error. */
function validateRuleAndMessage({ rule = "", message = "" }: ValidationRule, path: string): FieldError[] {
  const trimmedMessage = message.trim();
  if (rule.trim() === "") return [required(`${path}.rule`, "rule is not specified")];
  if (message !== "" && trimmedMessage === "")
    return [invalid(`${path}.message`, message, "must be non-empty if specified")];
  if (hasLineBreaks(trimmedMessage)) return [invalid(`${path}.message`, message, "must not contain line breaks")];
  if (hasLineBreaks(rule.trim()) && trimmedMessage === "")
    return [required(`${path}.message`, "message must be specified if rule contains line breaks")];
  return [];
}

/** Validates a rule's `resolveFieldPath`. Without a structural schema, only its text is checked. */
function validateFieldPath(field: string, structural: Structural | undefined, path: string): FieldError[] {
  if (field === "") return [];
  const errors: FieldError[] = [];
  if (field.trim() === "") errors.push(invalid(path, field, "must be non-empty if specified"));
  if (hasLineBreaks(field)) errors.push(invalid(path, field, "must not contain line breaks"));
  if (structural && "error" in resolveFieldPath(field, structural))
    errors.push(invalid(path, field, "must be a valid path"));
  return errors;
}

export function validateRuleTexts(schema: JSONSchemaProps, path: string, errors: FieldError[]): void {
  const rules = schema["x-kubernetes-validations"] ?? [];
  // A rule's fieldPath can be checked only if the schema has no unsupported fields.
  const resolvesFieldPaths = rules.some((rule) => rule.fieldPath) && findUnsupportedField(schema) === undefined;
  const structural = resolvesFieldPaths ? toStructural(schema) : undefined;

  for (const [i, rule] of rules.entries()) {
    const { messageExpression = "", reason, fieldPath: field = "" } = rule;
    const itemPath = `${path}.x-kubernetes-validations[${i}]`;
    errors.push(...validateRuleAndMessage(rule, itemPath));
    if (messageExpression !== "" && messageExpression.trim() === "")
      errors.push(required(`${itemPath}.messageExpression`, "messageExpression must be non-empty if specified"));
    if (reason !== undefined && !REASONS.includes(reason))
      errors.push(notSupported(`${itemPath}.reason`, reason, REASONS));
    errors.push(...validateFieldPath(field, structural, `${itemPath}.fieldPath`));
  }
}
