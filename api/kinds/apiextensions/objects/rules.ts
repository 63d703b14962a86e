import type { FieldError } from "../../../machinery/field.js";
import type { ApiObject } from "../../object.js";
import type { Structural } from "../../schema/schema.js";
import { hasRules, validateRules } from "../rules/index.js";

/**
 * The rule violations of each object that were tolerated because the value is unchanged (ratcheting). The client gets
 * them as warnings.
 */
const ratcheted = new WeakMap<ApiObject, readonly string[]>();

/** Returns a function that validates objects against a schema's CEL rules, or undefined if there are no rules. */
export function createRuleValidator(
  schema: Structural,
): ((object: ApiObject, old?: ApiObject) => readonly FieldError[]) | undefined {
  if (!hasRules(schema)) return undefined;
  return (object, old) => {
    const { errors, warnings } = validateRules(schema, object, old);
    if (warnings.length > 0) ratcheted.set(object, warnings);
    return errors;
  };
}

/**
 * Returns warnings for rules that the object already violated before the update. Source: apiextensions-apiserver
 * pkg/apiserver/schema/cel/validation.go.
 */
export const ratchetedWarnings = (object: ApiObject): readonly string[] => ratcheted.get(object) ?? [];
