import type { FieldError } from "../../../machinery/field.js";
import type { ApiObject } from "../../object.js";
import { hasRules, validateRules } from "../rules/index.js";
import type { Structural } from "../structural.js";

/** Broken rules that were tolerated when an object was validated; the client gets them as warnings. */
const ratcheted = new WeakMap<ApiObject, readonly string[]>();

/** The CEL rules of a schema, as a validation of objects; undefined if it has none. */
export const rulesOf = (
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
 * Warnings for rules that the object already violated before the update. Source: apiextensions-apiserver
 * pkg/apiserver/schema/cel/validation.go.
 */
export const ratchetedWarnings = (object: ApiObject): readonly string[] => ratcheted.get(object) ?? [];
