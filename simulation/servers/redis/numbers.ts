/** Parses and formats Redis's numbers: 64-bit integers, the doubles of scores, and the wider floats of counters. */
import { RedisError } from "./protocol.js";
import { unsimulatedError } from "./unsimulated.js";

export const MAX_INT64 = 2n ** 63n - 1n;
export const MAX_INT32 = 2n ** 31n - 1n;
const NOT_A_FLOAT = "ERR value is not a valid float";
const INFINITY = /^[+-]?inf(?:inity)?$/i;
const DECIMAL = /^[+-]?(?=\.?\d)(\d*)(?:\.(\d*))?(?:e([+-]?\d+))?$/i;

export const fitsInt64 = (value: bigint): boolean => BigInt.asIntN(64, value) === value;

/** Accepts only an integer's own spelling, so not `007`, `+7` or `-0`. */
export function parseInt64(text: string, errorMessage = "ERR value is not an integer or out of range"): bigint {
  if (/^(?:0|-?[1-9]\d{0,18})$/.test(text) && fitsInt64(BigInt(text))) return BigInt(text);
  throw new RedisError(errorMessage);
}

/** For indexes and counts, where it does not matter that a huge value is rounded. */
export const parseInteger = (text: string, errorMessage?: string): number => Number(parseInt64(text, errorMessage));

export function parseIntegerBetween(text: string, min: bigint, max: bigint): number {
  const value = parseInt64(text);
  if (value >= min && value <= max) return Number(value);
  throw new RedisError(`ERR value is out of range, value must between ${min} and ${max}`);
}

export const parseSignedCount = (text: string): number => parseIntegerBetween(text, -MAX_INT64, MAX_INT64);

export function parseCount(text: string): number {
  const message = "ERR value is out of range, must be positive";
  const count = parseInteger(text, message);
  if (count < 0) throw new RedisError(message);
  return count;
}

export function addInt64(a: bigint, b: bigint): bigint {
  if (!fitsInt64(a + b)) throw new RedisError("ERR increment or decrement would overflow");
  return a + b;
}

function hexToDecimal(text: string): string {
  if (/^0x[\da-f]{1,256}$/i.test(text)) return String(BigInt(text));
  if (/^[+-]?0x[\da-f.]+(?:p[+-]?\d+)?$/i.test(text)) throw unsimulatedError("a hexadecimal float");
  return text;
}

/** Parses a double. A number beyond its range becomes infinite or zero. */
export function parseRoundedDouble(text: string, errorMessage: string): number {
  if (INFINITY.test(text)) return text.startsWith("-") ? Number.NEGATIVE_INFINITY : Number.POSITIVE_INFINITY;
  if (!DECIMAL.test(hexToDecimal(text))) throw new RedisError(errorMessage);
  return Number(text);
}

export function parseDouble(text: string, errorMessage = NOT_A_FLOAT): number {
  const number = parseRoundedDouble(text, errorMessage);
  const isOutOfRange = (number === 0 || !Number.isFinite(number)) && /^[+\-0.]*[1-9]/.test(text);
  if (isOutOfRange) throw new RedisError(errorMessage);
  return number;
}

/** Writes `digits × 10 ** -scale` without an exponent, and without zeros at the end of its fraction. */
function placePoint(digits: string, scale: number): string {
  if (scale <= 0) return digits + "0".repeat(-scale);
  const padded = digits.padStart(scale + 1, "0");
  return padded.slice(0, -scale) + `.${padded.slice(-scale)}`.replace(/\.?0*$/, "");
}

/** Formats a score with the fewest digits that identify it, or with 17 as before Redis 7.2. */
export function formatScore(score: number, isShortest: boolean): string {
  if (score < 0 || Object.is(score, -0)) return `-${formatScore(-score, isShortest)}`;
  if (!Number.isFinite(score)) return score > 0 ? "inf" : "-inf";
  if (isShortest && Number.isInteger(score) && score <= 2 ** 62) return String(BigInt(score));
  const scientific = score.toExponential(isShortest ? undefined : 16);
  const [digits, exponentText] = scientific.replace(".", "").split("e");
  const exponent = Number(exponentText);
  const scale = digits.length - 1 - exponent;
  const isPlain = isShortest ? (scale >= -7 && scale <= 6) || Math.abs(exponent) <= 3 : exponent >= -4 && exponent < 17;
  if (isPlain) return placePoint(digits, scale);
  return isShortest ? scientific : scientific.replace(/\.?0*e/, "e").replace(/-(?=\d$)/, "-0");
}

/** The exact value of an 80-bit float of x86-64, in which `INCRBYFLOAT` computes. Undefined is infinite. */
type ExtendedFloat = readonly [numerator: bigint, denominator: bigint] | undefined;

const SIGNIFICANT_BITS = 64;
const MAX_BINARY_EXPONENT = 16_384;
const MAX_FLOAT_DIGITS = 5000;
const PRINTED_DECIMALS = 17;

function divideToEven(dividend: bigint, divisor: bigint): bigint {
  if (dividend < 0n) return -divideToEven(-dividend, divisor);
  const quotient = dividend / divisor;
  return 2n * (dividend % divisor) + (quotient % 2n) > divisor ? quotient + 1n : quotient;
}

function roundToExtended(numerator: bigint, denominator: bigint): ExtendedFloat {
  const bitLength = (value: bigint): number => (value < 0n ? -value : value).toString(2).length;
  // The padding gives even the smallest fraction a whole part, whose length shows its magnitude.
  const padding = bitLength(denominator);
  const exponent = bitLength((numerator << BigInt(padding)) / denominator) - padding;
  if (exponent > MAX_BINARY_EXPONENT) return undefined;
  const shift = BigInt(SIGNIFICANT_BITS - exponent);
  if (shift >= 0n) return [divideToEven(numerator << shift, denominator), 1n << shift];
  return [divideToEven(numerator, denominator << -shift) << -shift, 1n];
}

export function parseExtendedFloat(text: string, errorMessage = NOT_A_FLOAT): ExtendedFloat {
  if (INFINITY.test(text)) return undefined;
  const [match, whole, fraction = "", exponent = "0"] = DECIMAL.exec(hexToDecimal(text)) ?? [];
  const scale = fraction.length - Number(exponent);
  if (!match || Math.max(text.length, Math.abs(scale)) > MAX_FLOAT_DIGITS) throw new RedisError(errorMessage);
  const digits = BigInt(whole + fraction) * (text.startsWith("-") ? -1n : 1n);
  const power = 10n ** BigInt(Math.abs(scale));
  const value = scale < 0 ? roundToExtended(digits * power, 1n) : roundToExtended(digits, power);
  if (!value) throw new RedisError(errorMessage);
  return value;
}

/** Returns the sum as the text that Redis stores. */
export function addExtendedFloats(a: ExtendedFloat, b: ExtendedFloat): string {
  const sum = a && b && roundToExtended(a[0] * b[1] + b[0] * a[1], a[1] * b[1]);
  if (!sum) throw new RedisError("ERR increment would produce NaN or Infinity");
  const digits = divideToEven(sum[0] * 10n ** BigInt(PRINTED_DECIMALS), sum[1]);
  return (digits < 0n ? "-" : "") + placePoint(String(digits).replace("-", ""), PRINTED_DECIMALS);
}
