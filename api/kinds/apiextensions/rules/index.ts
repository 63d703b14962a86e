/**
 * The CEL rules in a CRD's `x-kubernetes-validations`. `ruleErrors` checks the rules themselves, and `validateRules`
 * checks a custom object against them. Rules are compiled on first use, and cached per schema node.
 */
import type { Structural } from "../../schema/schema.js";
import { rulePlanOf } from "./checks.js";

export { ruleErrors } from "./definition.js";
export { validateDefault, validateRules } from "./validate.js";

/** Whether a schema has rules for its objects. */
export const hasRules = (schema: Structural): boolean => rulePlanOf(schema).length > 0;
