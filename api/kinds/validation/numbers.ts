import { type FieldError, invalid, quote, typed } from "../../machinery/field.js";
import { type Int64, wholeNumber } from "../../machinery/int64.js";
import { isValidPercent } from "../../machinery/names.js";
import { validateNonnegative } from "./metadata.js";

const MAX = 2n ** 63n - 1n;

/** Go's error of strconv.ParseInt(text, 10, 64); undefined for a valid text. */
export function validateInt64(text: string): string | undefined {
  const parseError = (reason: string): string => `strconv.ParseInt: parsing ${quote(text)}: ${reason}`;
  if (!/^[+-]?\d+$/.test(text)) return parseError("invalid syntax");
  const n = wholeNumber(text);
  return n > MAX || n < -MAX - 1n ? parseError("value out of range") : undefined;
}

type IntOrString = number | string;

export function validatePositiveIntOrPercent(value: IntOrString, path: string): FieldError[] {
  return typeof value === "string"
    ? isValidPercent(value).map((text) => invalid(path, typed(value), text))
    : validateNonnegative(value, path);
}

const percent = (value: IntOrString | undefined): number | undefined =>
  typeof value === "string" && isValidPercent(value).length === 0 ? Number.parseInt(value, 10) : undefined;

/** The number, or the number of the percentage; other text counts as its leading integer or 0, as in intstr. */
export const intOrPercentValue = (value: IntOrString | undefined): number =>
  percent(value) ?? (typeof value === "number" ? value : /^[+-]?\d+$/.test(value ?? "") ? Number(value) : 0);

export const validateAtMost100Percent = (value: IntOrString | undefined, path: string): FieldError[] =>
  (percent(value) ?? 0) > 100 ? [invalid(path, value, "must not be greater than 100%")] : [];

/** Status counters that may not be negative, in upstream's order. `path` is the status's. */
export const validateCounters = <Field extends string>(
  status: Partial<Record<NoInfer<Field>, Int64>>,
  fields: readonly Field[],
  path = "status",
): FieldError[] => fields.flatMap((field) => validateNonnegative(status[field] ?? 0, `${path}.${field}`));
