/**
 * Validates values against `allOf`, `anyOf`, `oneOf` and `not`. Source: kube-openapi
 * pkg/validation/validate/schema_props.go.
 */
import { quote } from "../../../../machinery/field.js";
import type { JSONSchemaProps } from "../../../schema/api/apiextensions.v1.js";
import { generalError } from "./errors.js";
import { SchemaReport } from "./report.js";
import { validatorOf } from "./validator.js";

/**
 * Validates a value against one alternative. There is no ratcheting: errors count even if an update left the value
 * unchanged.
 */
function validate(schema: JSONSchemaProps, value: unknown, path: string): SchemaReport {
  const report = new SchemaReport();
  validatorOf(schema).run(value, path, report);
  return report;
}

/** Picks the failed alternative that passed more checks. */
const betterMatch = (best: SchemaReport | undefined, next: SchemaReport): SchemaReport =>
  !best || next.matchCount > best.matchCount ? next : best;

const hasNoErrors = (result: SchemaReport): boolean => result.errorCount === 0;

function checkAnyOf(schemas: readonly JSONSchemaProps[], value: unknown, path: string, report: SchemaReport): void {
  let best: SchemaReport | undefined;
  for (const schema of schemas) {
    const result = validate(schema, value, path);
    if (hasNoErrors(result)) {
      report.merge(result);
      return;
    }
    best = betterMatch(best, result);
  }
  report.add(generalError(`${quote(path)} must validate at least one schema (anyOf)`));
  if (best) report.merge(best);
}

function checkOneOf(schemas: readonly JSONSchemaProps[], value: unknown, path: string, report: SchemaReport): void {
  const results = schemas.map((schema) => validate(schema, value, path));
  const validResults = results.filter(hasNoErrors);
  if (validResults.length === 1) {
    report.merge(validResults[0]);
    return;
  }

  const reason = validResults.length > 0 ? `Found ${validResults.length} valid alternatives` : "Found none valid";
  report.add(generalError(`${quote(path)} must validate one and only one schema (oneOf). ${reason}`));
  if (validResults.length === 0) report.merge(results.reduce(betterMatch));
}

function checkAllOf(schemas: readonly JSONSchemaProps[], value: unknown, path: string, report: SchemaReport): void {
  let validCount = 0;
  for (const schema of schemas) {
    const result = validate(schema, value, path);
    if (hasNoErrors(result)) validCount++;
    report.merge(result);
  }
  if (validCount === schemas.length) return;

  const suffix = validCount === 0 ? ". None validated" : "";
  report.add(generalError(`${quote(path)} must validate all the schemas (allOf)${suffix}`));
}

export function checkAlternatives(
  { allOf = [], anyOf = [], oneOf = [], not }: JSONSchemaProps,
  value: unknown,
  path: string,
  report: SchemaReport,
): void {
  if (anyOf.length > 0) checkAnyOf(anyOf, value, path, report);
  if (oneOf.length > 0) checkOneOf(oneOf, value, path, report);
  if (allOf.length > 0) checkAllOf(allOf, value, path, report);
  if (not && hasNoErrors(validate(not, value, path)))
    report.add(generalError(`${quote(path)} must not validate the schema (not)`));
}
