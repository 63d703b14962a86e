/**
 * Implements resource.Quantity exactly, as a bigint times a power of ten. Formatting matches apimachinery's
 * pkg/api/resource, which preserves some input strings ("1500Mi", "05") and canonicalizes the rest.
 */

import { compareValues } from "./compare.js";

/** The kind of suffix that a quantity was written with; it decides how the quantity is printed. */
export type QuantityFormat = "DecimalSI" | "BinarySI" | "DecimalExponent";

/** A parsed quantity: `unscaled * 10^scale`. Immutable and shared. */
export interface Quantity {
  readonly unscaled: bigint;
  readonly scale: number;
  readonly format: QuantityFormat;
  /** The original text, when the quantity is printed unchanged. */
  readonly text?: string;
  /** Set if Go would store the quantity with arbitrary precision rather than as an int64. */
  readonly isArbitraryPrecision?: true;
}

/** The arithmetic functions accept a parsed quantity or its text (numbers are read as text). */
type QuantityLike = Quantity | string | number;

/**
 * An invalid quantity; the message is upstream's. It is not an `Error`, because a stack trace costs more than parsing.
 */
export class QuantityError {
  constructor(readonly message: string) {}
}

const WRONG_FORMAT = "quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'";
const WRONG_SUFFIX = "unable to parse quantity's suffix";
const WRONG_NUMBER = "unable to parse numeric part of quantity";

const DECIMAL_EXPONENTS: Readonly<Record<string, number>> = {
  n: -9,
  u: -6,
  m: -3,
  "": 0,
  k: 3,
  M: 6,
  G: 9,
  T: 12,
  P: 15,
  E: 18,
};
const BINARY_EXPONENTS: Readonly<Record<string, number>> = { Ki: 10, Mi: 20, Gi: 30, Ti: 40, Pi: 50, Ei: 60 };
const DECIMAL_SUFFIX = new Map(Object.entries(DECIMAL_EXPONENTS).map(([suffix, exponent]) => [exponent, suffix]));
const BINARY_SUFFIX = new Map(Object.entries(BINARY_EXPONENTS).map(([suffix, exponent]) => [exponent, suffix]));

/** The finest precision of a quantity is 10^-9. */
const NANO_SCALE = -9;
const MAX_INT64 = 2n ** 63n - 1n;
const fitsInt64 = (n: bigint): boolean => n <= MAX_INT64 && n >= -MAX_INT64 - 1n;
const abs = (n: bigint): bigint => (n < 0n ? -n : n);

/** Parsed quantities. The cache is bounded, and cleared when full. */
const cache = new Map<string, Quantity>();
const MAX_CACHE_ENTRIES = 4096;
const MAX_CACHED_LENGTH = 64;

/** Parses a quantity without whitespace around it. Throws QuantityError with upstream's message. */
export function parseQuantity(text: string): Quantity {
  let quantity = cache.get(text);
  if (!quantity) {
    quantity = parse(text);
    if (cache.size >= MAX_CACHE_ENTRIES) cache.clear();
    if (text.length <= MAX_CACHED_LENGTH) cache.set(text, quantity);
  }
  return quantity;
}

/** A suffix multiplies the number by `base ** exponent`. */
interface QuantitySuffix {
  readonly base: 2 | 10;
  readonly exponent: number;
  readonly format: QuantityFormat;
}

function parseSuffix(suffix: string): QuantitySuffix | undefined {
  if (Object.hasOwn(DECIMAL_EXPONENTS, suffix))
    return { base: 10, exponent: DECIMAL_EXPONENTS[suffix], format: "DecimalSI" };
  if (Object.hasOwn(BINARY_EXPONENTS, suffix))
    return { base: 2, exponent: BINARY_EXPONENTS[suffix], format: "BinarySI" };
  if (/^[eE][-+]?\d+$/.test(suffix) && Math.abs(Number(suffix.slice(1))) <= 2 ** 63)
    return { base: 10, exponent: Number(suffix.slice(1)), format: "DecimalExponent" };
  return undefined;
}

// The number and the suffix are matched separately, because a single pattern would backtrack excessively on long
// invalid input.
const NUMBER = /^([-+]?)0*(\d*)(?:\.(\d*))?/;
const SUFFIX = /^[eEinumkKMGTP]*[-+]?\d*$/;
const MAX_DIGITS = 1000;
const MAX_FRACTION_DIGITS = 3 * MAX_DIGITS;

/**
 * Shortens a very long fraction. If any dropped digit is nonzero, a final 1 is appended, so that the value still rounds
 * up the same way.
 */
function truncateFraction(fraction: string): string {
  if (fraction.length <= MAX_FRACTION_DIGITS) return fraction;
  const dropsNonzeroDigit = /[1-9]/.test(fraction.slice(MAX_FRACTION_DIGITS));
  return fraction.slice(0, MAX_FRACTION_DIGITS) + (dropsNonzeroDigit ? "1" : "");
}

/** The parts of a quantity's text. */
interface QuantityParts {
  readonly sign: bigint;
  /** The digits before the dot, without leading zeros, or else "0". */
  readonly integerPart: string;
  readonly fraction: string;
  readonly suffix: QuantitySuffix;
  /** False for a number such as "." or "+". */
  readonly hasDigits: boolean;
}

function splitQuantity(text: string): QuantityParts {
  if (text === "") throw new QuantityError(WRONG_FORMAT);
  // Each part may be empty: "." and "+" are zero in Go. A second dot fails like an invalid suffix.
  const [numberText, sign, integerDigits, fractionDigits = ""] = NUMBER.exec(text) as RegExpExecArray;
  const suffixText = text.slice(numberText.length);
  if (!SUFFIX.test(suffixText)) throw new QuantityError(WRONG_FORMAT);
  const suffix = parseSuffix(suffixText);
  if (!suffix) throw new QuantityError(WRONG_SUFFIX);

  const integerPart = integerDigits || "0";
  // Such large numbers are always mistakes, and computing with them would take too long.
  if (Math.abs(suffix.exponent) > MAX_DIGITS || integerPart.length > MAX_DIGITS) throw new QuantityError(WRONG_NUMBER);
  return {
    sign: sign === "-" ? -1n : 1n,
    integerPart,
    fraction: truncateFraction(fractionDigits),
    suffix,
    hasDigits: /\d/.test(numberText),
  };
}

/** Returns the exact absolute value. */
function magnitudeOf({ integerPart, fraction, suffix }: QuantityParts): Quantity {
  const { base, exponent, format } = suffix;
  const digits = BigInt(integerPart + fraction);
  const unscaled = base === 2 ? digits << BigInt(exponent) : digits;
  const scale = (base === 10 ? exponent : 0) - fraction.length;
  return { unscaled, scale, format };
}

/** Go's estimate of whether a number surely fits an int64. It counts three digits for each factor of 2^10. */
function isShortEnoughForInt64({ integerPart, fraction, suffix }: QuantityParts): boolean {
  if (suffix.base === 10) return integerPart.length + fraction.length <= 18;
  const suffixDigits = Math.trunc((suffix.exponent * 3) / 10);
  return fraction === "" && integerPart.length + suffixDigits < 15;
}

/** Whether Go considers the text to be canonical already, and therefore keeps it. */
function looksCanonical({ integerPart, fraction, suffix }: QuantityParts, scale: number): boolean {
  const digits = integerPart + fraction;
  if (suffix.base === 2) return BigInt(digits) % 8n !== 0n;
  return scale % 3 === 0 && !digits.startsWith("0") && !digits.endsWith("000");
}

/** Rounds a magnitude up to nano precision, and applies the limits of the binary format. */
function limitMagnitude(magnitude: Quantity): Quantity {
  const { format } = magnitude;
  const scale = Math.max(magnitude.scale, NANO_SCALE);
  const rounded: Quantity = { unscaled: scaledBigInt(magnitude, scale), scale, format };
  if (format !== "BinarySI") return rounded;

  // A binary quantity is capped at the largest int64, and becomes decimal if it is between 0 and 1.
  const largest: Quantity = { unscaled: MAX_INT64, scale: 0, format };
  if (compare(rounded, largest) > 0) return largest;
  if (rounded.unscaled > 0n && compare(rounded, ONE) < 0) return { ...rounded, format: "DecimalSI" };
  return rounded;
}

function parse(text: string): Quantity {
  const parts = splitQuantity(text);
  const magnitude = magnitudeOf(parts);

  // Go's fast path, for values that fit an int64. Only this path can keep the original text.
  if (isShortEnoughForInt64(parts) && magnitude.scale >= NANO_SCALE && fitsInt64(magnitude.unscaled)) {
    const { unscaled, scale, format } = magnitude;
    const keepsText = text === "0" || looksCanonical(parts, scale);
    return { unscaled: parts.sign * unscaled, scale, format, ...(keepsText ? { text } : {}) };
  }

  // The slow path, for values that Go stores with arbitrary precision.
  if (!parts.hasDigits) throw new QuantityError(WRONG_NUMBER);
  const { unscaled, scale, format } = limitMagnitude(magnitude);
  return { unscaled: parts.sign * unscaled, scale, format, isArbitraryPrecision: true };
}

const ONE: Quantity = { unscaled: 1n, scale: 0, format: "DecimalSI" };

const toQuantity = (quantity: QuantityLike): Quantity =>
  typeof quantity === "object" ? quantity : parseQuantity(String(quantity));

function trailingZeros(digits: string): number {
  let count = 0;
  while (digits[digits.length - 1 - count] === "0") count++;
  return count;
}

/** Prints with the largest power of 1024 that divides the value. Undefined if the binary form does not apply. */
function binaryText(value: Quantity): string | undefined {
  if (value.format !== "BinarySI") return undefined;
  const isWhole = value.scale >= 0 || value.unscaled % 10n ** BigInt(-value.scale) === 0n;
  const whole = scaledBigInt(value, 0);
  if (!isWhole || abs(whole) < 1024n) return undefined;
  const exponent = 10 * Math.floor(trailingZeros(whole.toString(2)) / 10);
  return `${whole >> BigInt(exponent)}${BINARY_SUFFIX.get(exponent) ?? ""}`;
}

/** Prints with the largest power of 1000 that divides the value. As in Go, a power that has no suffix is lost. */
function decimalText(value: Quantity): string {
  const exponent = 3 * Math.floor((value.scale + trailingZeros(String(value.unscaled))) / 3);
  const suffix = value.format === "DecimalExponent" && exponent !== 0 ? `e${exponent}` : DECIMAL_SUFFIX.get(exponent);
  return `${scaledBigInt(value, exponent)}${suffix ?? ""}`;
}

/** Formats a quantity as Go does. Source: Quantity.String and CanonicalizeBytes. */
export function formatQuantity(quantity: QuantityLike): string {
  const value = toQuantity(quantity);
  if (value.text !== undefined) return value.text;
  if (value.unscaled === 0n) return "0";
  return binaryText(value) ?? decimalText(value);
}

/** Canonicalizes a quantity as Go does, for example "0.5" to "500m". Throws QuantityError. */
export function canonicalQuantity(text: string): string {
  return formatQuantity(parseQuantity(text));
}

function compare(a: Quantity, b: Quantity): number {
  const scale = Math.min(a.scale, b.scale);
  const x = a.scale === scale ? a.unscaled : a.unscaled * 10n ** BigInt(a.scale - scale);
  const y = b.scale === scale ? b.unscaled : b.unscaled * 10n ** BigInt(b.scale - scale);
  return compareValues(x, y);
}

/** Compares two quantities and returns -1, 0 or 1. */
export const compareQuantity = (a: QuantityLike, b: QuantityLike): number => compare(toQuantity(a), toQuantity(b));

/** Returns the sign as -1, 0 or 1. */
export function signQuantity(quantity: QuantityLike): number {
  const { unscaled } = toQuantity(quantity);
  return compareValues(unscaled, 0n);
}

export const isZeroQuantity = (quantity: QuantityLike): boolean => toQuantity(quantity).unscaled === 0n;

/** Adds two quantities. The result has the format of `a`, or of `b` if `a` is zero. */
export function addQuantity(a: QuantityLike, b: QuantityLike): Quantity {
  const x = toQuantity(a);
  const y = toQuantity(b);
  const scale = Math.min(x.scale, y.scale);
  return {
    unscaled: x.unscaled * 10n ** BigInt(x.scale - scale) + y.unscaled * 10n ** BigInt(y.scale - scale),
    scale,
    format: x.unscaled === 0n ? y.format : x.format,
  };
}

export function negateQuantity(quantity: QuantityLike): Quantity {
  const { unscaled, scale, format } = toQuantity(quantity);
  return { unscaled: -unscaled, scale, format };
}

/** Subtracts `b` from `a`. The result has the format of `a`, or of `b` if `a` is zero. */
export const subQuantity = (a: QuantityLike, b: QuantityLike): Quantity => addQuantity(a, negateQuantity(b));

/** Returns the value in units of 10^scale; smaller parts are rounded up, away from zero. */
export function scaledBigInt(quantity: QuantityLike, scale: number): bigint {
  const value = toQuantity(quantity);
  if (value.scale >= scale) return value.unscaled * 10n ** BigInt(value.scale - scale);
  const divisor = 10n ** BigInt(scale - value.scale);
  const truncated = value.unscaled / divisor;
  if (value.unscaled % divisor === 0n) return truncated;
  return value.unscaled > 0n ? truncated + 1n : truncated - 1n;
}

/** `scaledBigInt` as a number, which loses precision above 2^53. */
export const scaledValue = (quantity: QuantityLike, scale: number): number => Number(scaledBigInt(quantity, scale));

/**
 * Like `scaledBigInt`, but with Go's 64-bit overflow, which some validations depend on. On overflow, an
 * arbitrary-precision quantity wraps around, and any other becomes 0. Source: Quantity.ScaledValue.
 */
export function int64Value(quantity: QuantityLike, scale: number): bigint {
  const value = toQuantity(quantity);
  const exact = scaledBigInt(value, scale);
  if (fitsInt64(exact)) return exact;
  return value.isArbitraryPrecision ? BigInt.asIntN(64, exact) : 0n;
}

/** Returns the value in whole units, such as bytes or cores, rounded up. */
export const quantityValue = (quantity: QuantityLike): number => scaledValue(quantity, 0);

/** Returns the value in thousandths, such as millicores, rounded up. */
export const quantityMilliValue = (quantity: QuantityLike): number => scaledValue(quantity, -3);

/** Whether the text is a valid quantity. */
export function isQuantity(text: string): boolean {
  try {
    parseQuantity(text);
    return true;
  } catch {
    return false;
  }
}
