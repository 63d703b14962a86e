/**
 * Checks of `x-kubernetes-validations` that do not compile the rules. Source: apiextensions-apiserver
 * pkg/apis/apiextensions/validation.
 */
import { type FieldError, invalid, notSupported, required } from "../../../machinery/field.js";
import type { JSONSchemaProps } from "../../schema/api/apiextensions.v1.js";
import { fieldPath } from "../field-path.js";
import { toStructural } from "../structural.js";
import { findUnsupportedField } from "./structure.js";

const REASONS = ["FieldValueDuplicate", "FieldValueForbidden", "FieldValueInvalid", "FieldValueRequired"];

const hasLineBreaks = (text: string): boolean => /[\n\r]/.test(text);

export function validateRuleTexts(schema: JSONSchemaProps, path: string, errors: FieldError[]): void {
  const rules = schema["x-kubernetes-validations"] ?? [];
  // A rule's fieldPath can be checked only if the schema has no unsupported fields.
  const structural =
    rules.some((rule) => rule.fieldPath) && findUnsupportedField(schema) === undefined
      ? toStructural(schema)
      : undefined;
  for (const [i, item] of rules.entries()) {
    const { rule = "", message = "", messageExpression = "", reason, fieldPath: field = "" } = item;
    const itemPath = `${path}.x-kubernetes-validations[${i}]`;
    const trimmedMessage = message.trim();
    if (rule.trim() === "") errors.push(required(`${itemPath}.rule`, "rule is not specified"));
    else if (message !== "" && trimmedMessage === "")
      errors.push(invalid(`${itemPath}.message`, message, "must be non-empty if specified"));
    else if (hasLineBreaks(trimmedMessage))
      errors.push(invalid(`${itemPath}.message`, message, "must not contain line breaks"));
    else if (hasLineBreaks(rule.trim()) && trimmedMessage === "")
      errors.push(required(`${itemPath}.message`, "message must be specified if rule contains line breaks"));
    if (messageExpression !== "" && messageExpression.trim() === "")
      errors.push(required(`${itemPath}.messageExpression`, "messageExpression must be non-empty if specified"));
    if (reason !== undefined && !REASONS.includes(reason))
      errors.push(notSupported(`${itemPath}.reason`, reason, REASONS));
    if (field === "") continue;
    if (field.trim() === "") errors.push(invalid(`${itemPath}.fieldPath`, field, "must be non-empty if specified"));
    if (hasLineBreaks(field)) errors.push(invalid(`${itemPath}.fieldPath`, field, "must not contain line breaks"));
    if (structural && "error" in fieldPath(field, structural))
      errors.push(invalid(`${itemPath}.fieldPath`, field, "must be a valid path"));
  }
}
