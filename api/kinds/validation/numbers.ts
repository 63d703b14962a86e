import { type FieldError, invalid, printAsJson, quote } from "../../machinery/field.js";
import { type Int64, parseBoundedBigInt } from "../../machinery/int64.js";
import { isValidPercent } from "../../machinery/names.js";
import { validateNonnegative } from "./metadata.js";

const MIN_INT64 = -(2n ** 63n);
const MAX_INT64 = 2n ** 63n - 1n;

/** Returns Go's strconv.ParseInt error message if a string is not a decimal int64. */
export function validateInt64(text: string): string | undefined {
  const parseError = (reason: string): string => `strconv.ParseInt: parsing ${quote(text)}: ${reason}`;
  if (!/^[+-]?\d+$/.test(text)) return parseError("invalid syntax");
  const n = parseBoundedBigInt(text);
  return n > MAX_INT64 || n < MIN_INT64 ? parseError("value out of range") : undefined;
}

type IntOrString = number | string;

export function validatePositiveIntOrPercent(value: IntOrString, path: string): FieldError[] {
  return typeof value === "string"
    ? isValidPercent(value).map((text) => invalid(path, printAsJson(value), text))
    : validateNonnegative(value, path);
}

const parsePercent = (value: IntOrString | undefined): number | undefined =>
  typeof value === "string" && isValidPercent(value).length === 0 ? Number.parseInt(value, 10) : undefined;

/** Returns the numeric value of an integer or percentage. As in intstr, a non-numeric string counts as 0. */
export function intOrPercentValue(value: IntOrString | undefined): number {
  if (typeof value === "number") return value;
  return parsePercent(value) ?? (/^[+-]?\d+$/.test(value ?? "") ? Number(value) : 0);
}

export const validateAtMost100Percent = (value: IntOrString | undefined, path: string): FieldError[] =>
  (parsePercent(value) ?? 0) > 100 ? [invalid(path, value, "must not be greater than 100%")] : [];

/** Checks that the given counters of the status at `path` are not negative. Pass `fields` in upstream's order. */
export const validateCounters = <Field extends string>(
  status: Partial<Record<NoInfer<Field>, Int64>>,
  fields: readonly Field[],
  path = "status",
): FieldError[] => fields.flatMap((field) => validateNonnegative(status[field] ?? 0, `${path}.${field}`));
