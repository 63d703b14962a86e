/**
 * `x-kubernetes-validations`: rules in CEL for the objects of a custom kind. `ruleErrors` validates the rules of a
 * definition, `validateRules` validates objects with them. Rules are compiled on first use, and kept with the schema's
 * nodes.
 */
import type { Structural } from "../structural.js";
import { getRuleChecks } from "./checks.js";

export { ruleErrors } from "./definition.js";
export { validateDefault, validateRules } from "./validate.js";

/** Whether a schema has rules for its objects. */
export const hasRules = (schema: Structural): boolean => getRuleChecks(schema) !== undefined;
