/**
 * Validates a CRD's `spec.names` and `status.acceptedNames`. Source: apiextensions-apiserver
 * pkg/apis/apiextensions/validation.
 */
import { type FieldError, invalid } from "../../../machinery/field.js";
import { isDNS1035Label } from "../../../machinery/names.js";
import type { CustomResourceDefinitionNames } from "../../schema/api/apiextensions.v1.js";

export function validateNames(names: Partial<CustomResourceDefinitionNames>, path: string): FieldError[] {
  const { plural = "", singular = "", kind = "", listKind = "", shortNames, categories } = names;
  const errors: FieldError[] = [];
  const checkLabel = (field: string, value: string, normalized = value, prefix = ""): void => {
    const messages = isDNS1035Label(normalized);
    if (messages.length > 0) errors.push(invalid(`${path}.${field}`, value, prefix + messages.join(",")));
  };
  const checkMixedCaseLabel = (field: string, value: string): void =>
    checkLabel(field, value, value.toLowerCase(), "may have mixed case, but should otherwise match: ");

  if (plural) checkLabel("plural", plural);
  if (singular) checkLabel("singular", singular);
  if (kind) checkMixedCaseLabel("kind", kind);
  if (listKind) checkMixedCaseLabel("listKind", listKind);
  for (const [i, name] of (shortNames ?? []).entries()) checkLabel(`shortNames[${i}]`, name);
  if (kind && kind === listKind)
    errors.push(invalid(`${path}.listKind`, listKind, "kind and listKind may not be the same"));
  for (const [i, name] of (categories ?? []).entries()) checkLabel(`categories[${i}]`, name);
  return errors;
}
