/** `allOf`, `anyOf`, `oneOf` and `not`. Source: kube-openapi pkg/validation/validate/schema_props.go. */
import { quote } from "../../../../machinery/field.js";
import type { JSONSchemaProps } from "../../../schema/api/apiextensions.v1.js";
import { SchemaReport } from "./report.js";
import { validatorOf } from "./validator.js";
import { general } from "./words.js";

/** The result of one schema for a value. Errors that the old value had count here too. */
function judge(schema: JSONSchemaProps, value: unknown, path: string): SchemaReport {
  const report = new SchemaReport();
  validatorOf(schema).run(value, path, report);
  return report;
}

/** Of several schemas that do not fit, the one with the fewest errors. */
const closer = (best: SchemaReport | undefined, next: SchemaReport): SchemaReport =>
  !best || next.matches > best.matches ? next : best;

export function checkAlternatives(
  { allOf = [], anyOf = [], oneOf = [], not }: JSONSchemaProps,
  value: unknown,
  path: string,
  report: SchemaReport,
): void {
  if (anyOf.length > 0) {
    let best: SchemaReport | undefined;
    let fits: SchemaReport | undefined;
    for (const schema of anyOf) {
      const result = judge(schema, value, path);
      if (result.size === 0) {
        fits = result;
        break;
      }
      best = closer(best, result);
    }
    if (!fits) report.add(general(`${quote(path)} must validate at least one schema (anyOf)`));
    report.merge(fits ?? (best as SchemaReport));
  }
  if (oneOf.length > 0) {
    const results = oneOf.map((schema) => judge(schema, value, path));
    const [first, ...others] = results.filter((result) => result.size === 0);
    if (first && others.length === 0) report.merge(first);
    else {
      const why = first ? `Found ${others.length + 1} valid alternatives` : "Found none valid";
      report.add(general(`${quote(path)} must validate one and only one schema (oneOf). ${why}`));
      if (!first) report.merge(results.reduce(closer));
    }
  }
  if (allOf.length > 0) {
    let fitting = 0;
    for (const schema of allOf) {
      const result = judge(schema, value, path);
      if (result.size === 0) fitting++;
      report.merge(result);
    }
    if (fitting < allOf.length)
      report.add(
        general(`${quote(path)} must validate all the schemas (allOf)${fitting === 0 ? ". None validated" : ""}`),
      );
  }
  if (not && judge(not, value, path).size === 0)
    report.add(general(`${quote(path)} must not validate the schema (not)`));
}
