/**
 * Validates numbers with Go's int64 and float64 semantics. Source: kube-openapi
 * pkg/validation/validate/{validator,values}.go.
 */
import { PrintedValue } from "../../../../machinery/field.js";
import { goFloat, isInt } from "../../../go-fmt.js";
import type { JSONSchemaProps } from "../../../schema/api/apiextensions.v1.js";
import { constraintError, generalError, notPositive } from "./errors.js";
import type { SchemaReport } from "./report.js";

const MAX_SAFE = Number.MAX_SAFE_INTEGER;

/** Whether a float is an integer, allowing for small rounding errors. Source: go-openapi/swag IsFloat64AJSONInteger. */
export function isNearlyInteger(value: number): boolean {
  if (Number.isNaN(value) || Math.abs(value) > MAX_SAFE) return false;
  if (Number.isInteger(value)) return true;
  if (value < 1) return false;
  const integerPart = Math.trunc(value);
  // Tolerate a relative difference below 1e-9.
  return (value - integerPart) / (value + integerPart) < 1e-9;
}

/** Converts a number to int64 as Go does. An out-of-range float becomes the minimum int64. */
export const toInt64 = (value: number | bigint): bigint => {
  if (typeof value === "bigint") return value;
  return Math.abs(value) < 2 ** 63 ? BigInt(Math.trunc(value)) : -(2n ** 63n);
};

function inRange(value: number | bigint, type: string | undefined, format: string): boolean {
  if (type === "integer") {
    if (typeof value === "number" && !Number.isInteger(value)) return false;
    const limit = format === "int32" ? 2 ** 31 : 2 ** 63;
    return value >= -limit && value < limit;
  }
  return format !== "float" || Number.isFinite(Math.fround(Number(value)));
}

const rangeText = (what: string, type: string, format: string, path: string): string =>
  `${what} value must be of type ${type} ${format ? `with format ${format}` : "(default format)"} in ${path}`;

/** A schema's numeric constraints. */
export interface NumberRules {
  readonly props: JSONSchemaProps;
  /** Undefined if the schema allows several types or any. */
  readonly type: "integer" | "number" | undefined;
  readonly format: string;
}

/** Checks an integer or float against a schema's numeric constraints. */
export function checkNumber(
  value: number | bigint,
  { props, type, format }: NumberRules,
  path: string,
  report: SchemaReport,
): void {
  // Returns whether a number fits the schema's type and format, and reports an error if not.
  const checkRange = (description: string, number: number | bigint): boolean => {
    if (inRange(number, type, format)) return true;
    report.add(generalError(rangeText(description, type as string, format, path)));
    return false;
  };
  checkRange("Checked", value);
  const { multipleOf, minimum, maximum } = props;
  // An integer is compared with its limits as an int64, unless a limit is invalid for the schema's type.
  const isInteger = isInt(value);
  if (multipleOf !== undefined) {
    const isFactorValid = checkRange("MultipleOf", multipleOf);
    checkMultiple(value, multipleOf, isFactorValid && isInteger, path, report);
  }
  if (minimum !== undefined) {
    const isLimitValid = checkRange("Minimum boundary", minimum);
    const [actual, limit, formatNumber] = toCommonType(value, minimum, isLimitValid && isInteger);
    const exclusive = props.exclusiveMinimum === true;
    if (exclusive ? actual <= limit : actual < limit)
      report.add(
        constraintError(
          path,
          formatNumber(actual),
          `be greater than ${exclusive ? "" : "or equal to "}${formatNumber(limit).text}`,
        ),
      );
  }
  if (maximum !== undefined) {
    const isLimitValid = checkRange("Maximum boundary", maximum);
    const [actual, limit, formatNumber] = toCommonType(value, maximum, isLimitValid && isInteger);
    const exclusive = props.exclusiveMaximum === true;
    if (exclusive ? actual >= limit : actual > limit)
      report.add(
        constraintError(
          path,
          formatNumber(actual),
          `be less than ${exclusive ? "" : "or equal to "}${formatNumber(limit).text}`,
        ),
      );
  }
}

type NumberFormatter = (value: number | bigint) => PrintedValue;
const intText: NumberFormatter = (value) => new PrintedValue(String(value));
const floatText: NumberFormatter = (value) => new PrintedValue(goFloat(Number(value)));

/** Converts a value and its limit to a common type, int64 or float, and returns them with that type's formatter. */
const toCommonType = (
  value: number | bigint,
  limit: number,
  asInt: boolean,
): [number | bigint, number | bigint, NumberFormatter] =>
  asInt ? [value, Number.isSafeInteger(limit) ? limit : toInt64(limit), intText] : [Number(value), limit, floatText];

function checkMultiple(
  value: number | bigint,
  multipleOf: number,
  asInt: boolean,
  path: string,
  report: SchemaReport,
): void {
  const [actual, factor, formatNumber] = toCommonType(value, multipleOf, asInt);
  if (factor <= 0) report.add(notPositive(path, formatNumber(factor)));
  else if (
    asInt
      ? BigInt(actual) % BigInt(factor) !== 0n
      : !isNearlyInteger(multipleOf < 1 ? (1 / multipleOf) * Number(actual) : Number(actual) / multipleOf)
  )
    report.add(constraintError(path, formatNumber(actual), `be a multiple of ${formatNumber(factor).text}`));
}
