import type { FieldError } from "../../../machinery/field.js";
import type { ApiObject } from "../../object.js";
import { hasRules, validateRules } from "../rules/index.js";
import type { Structural } from "../structural.js";

/** Rule violations that ratcheting tolerated, by object. They are returned to the client as warnings. */
const ratcheted = new WeakMap<ApiObject, readonly string[]>();

/** Returns a function that validates objects against a schema's CEL rules, or undefined if there are no rules. */
export const createRuleValidator = (
  schema: Structural,
): ((object: ApiObject, old?: ApiObject) => readonly FieldError[]) | undefined =>
  hasRules(schema)
    ? (object, old) => {
        const { errors, warnings } = validateRules(schema, object, old);
        if (warnings.length > 0) ratcheted.set(object, warnings);
        return errors;
      }
    : undefined;

/**
 * Returns warnings for rules that the object already violated before the update. Source: apiextensions-apiserver
 * pkg/apiserver/schema/cel/validation.go.
 */
export const ratchetedWarnings = (object: ApiObject): readonly string[] => ratcheted.get(object) ?? [];
