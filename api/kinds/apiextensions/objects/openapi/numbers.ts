/**
 * Validates numbers with Go's int64 and float64 semantics. Source: kube-openapi
 * pkg/validation/validate/{validator,values}.go.
 */
import { PrintedValue } from "../../../../machinery/field.js";
import { goFloat } from "../../../../machinery/go-json.js";
import { isInt } from "../../../go-fmt.js";
import type { JSONSchemaProps } from "../../../schema/api/apiextensions.v1.js";
import { constraintError, generalError, nonPositiveMultipleOf } from "./errors.js";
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
    checkMultiple(toCommonType(value, multipleOf, isFactorValid && isInteger), path, report);
  }
  if (minimum !== undefined) {
    const isLimitValid = checkRange("Minimum boundary", minimum);
    checkMinimum(toCommonType(value, minimum, isLimitValid && isInteger), props, path, report);
  }
  if (maximum !== undefined) {
    const isLimitValid = checkRange("Maximum boundary", maximum);
    checkMaximum(toCommonType(value, maximum, isLimitValid && isInteger), props, path, report);
  }
}

type NumberFormatter = (value: number | bigint) => PrintedValue;
const intText: NumberFormatter = (value) => new PrintedValue(String(value));
const floatText: NumberFormatter = (value) => new PrintedValue(goFloat(Number(value)));

/** A value and the schema's limit or factor, converted to a common type: int64 or float64. */
interface ConstraintOperands {
  readonly actual: number | bigint;
  readonly limit: number | bigint;
  readonly isInt64: boolean;
  readonly formatNumber: NumberFormatter;
}

function toCommonType(value: number | bigint, limit: number, isInt64: boolean): ConstraintOperands {
  if (!isInt64) return { actual: Number(value), limit, isInt64, formatNumber: floatText };
  return { actual: value, limit: Number.isSafeInteger(limit) ? limit : toInt64(limit), isInt64, formatNumber: intText };
}

function checkMinimum(
  { actual, limit, formatNumber }: ConstraintOperands,
  props: JSONSchemaProps,
  path: string,
  report: SchemaReport,
): void {
  const isExclusive = props.exclusiveMinimum === true;
  const isTooSmall = isExclusive ? actual <= limit : actual < limit;
  if (!isTooSmall) return;
  const requirement = `be greater than ${isExclusive ? "" : "or equal to "}${formatNumber(limit).text}`;
  report.add(constraintError(path, formatNumber(actual), requirement));
}

function checkMaximum(
  { actual, limit, formatNumber }: ConstraintOperands,
  props: JSONSchemaProps,
  path: string,
  report: SchemaReport,
): void {
  const isExclusive = props.exclusiveMaximum === true;
  const isTooLarge = isExclusive ? actual >= limit : actual > limit;
  if (!isTooLarge) return;
  const requirement = `be less than ${isExclusive ? "" : "or equal to "}${formatNumber(limit).text}`;
  report.add(constraintError(path, formatNumber(actual), requirement));
}

const isFloatMultiple = (value: number, factor: number): boolean =>
  isNearlyInteger(factor < 1 ? (1 / factor) * value : value / factor);

function checkMultiple(
  { actual, limit: factor, isInt64, formatNumber }: ConstraintOperands,
  path: string,
  report: SchemaReport,
): void {
  if (factor <= 0) {
    report.add(nonPositiveMultipleOf(path, formatNumber(factor)));
    return;
  }
  const isMultiple = isInt64 ? BigInt(actual) % BigInt(factor) === 0n : isFloatMultiple(Number(actual), Number(factor));
  if (!isMultiple)
    report.add(constraintError(path, formatNumber(actual), `be a multiple of ${formatNumber(factor).text}`));
}
