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
  !best || next.matches > best.matches ? next : best;

export function checkAlternatives(
  { allOf = [], anyOf = [], oneOf = [], not }: JSONSchemaProps,
  value: unknown,
  path: string,
  report: SchemaReport,
): void {
  if (anyOf.length > 0) {
    let best: SchemaReport | undefined;
    let match: SchemaReport | undefined;
    for (const schema of anyOf) {
      const result = validate(schema, value, path);
      if (result.size === 0) {
        match = result;
        break;
      }
      best = betterMatch(best, result);
    }
    if (!match) report.add(generalError(`${quote(path)} must validate at least one schema (anyOf)`));
    report.merge(match ?? (best as SchemaReport));
  }
  if (oneOf.length > 0) {
    const results = oneOf.map((schema) => validate(schema, value, path));
    const [first, ...others] = results.filter((result) => result.size === 0);
    if (first && others.length === 0) report.merge(first);
    else {
      const reason = first ? `Found ${others.length + 1} valid alternatives` : "Found none valid";
      report.add(generalError(`${quote(path)} must validate one and only one schema (oneOf). ${reason}`));
      if (!first) report.merge(results.reduce(betterMatch));
    }
  }
  if (allOf.length > 0) {
    let matchCount = 0;
    for (const schema of allOf) {
      const result = validate(schema, value, path);
      if (result.size === 0) matchCount++;
      report.merge(result);
    }
    if (matchCount < allOf.length)
      report.add(
        generalError(
          `${quote(path)} must validate all the schemas (allOf)${matchCount === 0 ? ". None validated" : ""}`,
        ),
      );
  }
  if (not && validate(not, value, path).size === 0)
    report.add(generalError(`${quote(path)} must not validate the schema (not)`));
}
