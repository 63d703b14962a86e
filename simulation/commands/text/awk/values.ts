import { compareValues } from "../../../../api/machinery/compare.js";
import { refuse } from "../../../lib/command-line/options.js";
import { ENTRY_OVERHEAD, STRING_OVERHEAD, textSize } from "../../../lib/process/memory.js";
import { formatNumber } from "../../../lib/text/format.js";

/** A string that comes from input. It compares numerically if it looks like a number. */
export class InputText {
  constructor(readonly text: string) {}
}
export type AwkValue = number | string | InputText | undefined;
export type AwkArray = Map<string, AwkValue>;

/**
 * The value of a function parameter whose argument was an unset variable. `cell` is that variable. If the function uses
 * the parameter as an array, the caller's variable becomes the same array.
 */
export class UntypedParameter {
  constructor(readonly cell: AwkVariable) {}
}
export interface AwkVariable {
  value: AwkValue | AwkArray | UntypedParameter;
}

const NUMERIC_PREFIX = /^[ \t\n\r\f\v]*([-+]?(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][-+]?\d+)?)/;
const NUMERIC_STRING = /^[ \t\n\r\f\v]*[-+]?(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][-+]?\d+)?[ \t\n\r\f\v]*$/;
/** mawk and BusyBox read these with C's strtod, even in a word such as "info". gawk does not. */
const STRTOD_PREFIX = /^\s*[-+]?(?:inf|nan|0x[0.]*[1-9a-f])/i;

export function toNumber(value: AwkValue): number {
  if (typeof value === "number") return value;
  if (value === undefined) return 0;
  const text = typeof value === "string" ? value : value.text;
  const number = Number(NUMERIC_PREFIX.exec(text)?.[1] ?? 0);
  return number === 0 && STRTOD_PREFIX.test(text) ? refuse(`reading "${text.slice(0, 20)}" as a number`) : number;
}

/** Converts a value to a string. `format` (CONVFMT or OFMT) does not apply to integers of 64 bits. */
export function toText(value: AwkValue, format: string): string {
  if (typeof value === "string") return value;
  if (typeof value !== "number") return value === undefined ? "" : value.text;
  if (!Number.isInteger(value) || Math.abs(value) > 2 ** 63) return formatNumber(format, value);
  // `|| 0` turns negative zero into zero.
  return Math.abs(value) < 1e16 ? String(value || 0) : formatNumber("%d", value);
}

export const isNumeric = (value: AwkValue): boolean =>
  typeof value === "number" || value === undefined || (value instanceof InputText && NUMERIC_STRING.test(value.text));

export const isTrue = (value: AwkValue): boolean => {
  if (typeof value === "string") return value !== "";
  return isNumeric(value) ? toNumber(value) !== 0 : value instanceof InputText && value.text !== "";
};

/** The awks disagree about these. */
const compareNumbers = (a: number, b: number): number =>
  Number.isNaN(a - b) ? refuse("comparing NaN, or two infinities") : a - b;

/** Compares two values, numerically if both are numeric. Returns a negative number, 0 or a positive number. */
export function compare(a: AwkValue, b: AwkValue, format: string): number {
  if (isNumeric(a) && isNumeric(b)) return compareNumbers(toNumber(a), toNumber(b));
  return compareValues(toText(a, format), toText(b, format));
}

/** mawk rejects this before the program runs, gawk when it happens, and BusyBox never. */
export const refuseMixedUse = (): never => refuse("using a variable both as an array and as a scalar");

export function requireScalar({ value }: AwkVariable): AwkValue {
  if (value instanceof Map) return refuseMixedUse();
  if (!(value instanceof UntypedParameter)) return value;
  return value.cell.value instanceof Map ? refuseMixedUse() : undefined;
}

/** Returns a variable's array, and creates the array if the variable is still unset. */
export function requireArray(cell: AwkVariable): AwkArray {
  const { value } = cell;
  if (value instanceof Map) return value;
  if (value !== undefined && !(value instanceof UntypedParameter)) return refuseMixedUse();
  const array: AwkArray = value ? requireArray(value.cell) : new Map();
  cell.value = array;
  return array;
}

/** Estimates the memory that a value or array uses, in bytes. */
export function estimateSize(value: AwkVariable["value"]): number {
  if (typeof value === "string") return textSize(value);
  if (value instanceof InputText) return value.text.length + STRING_OVERHEAD;
  if (!(value instanceof Map)) return 0;
  let size = 0;
  for (const [key, element] of value) size += ENTRY_OVERHEAD + key.length + estimateSize(element);
  return size;
}
