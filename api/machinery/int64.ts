/**
 * Go's int64, represented as a number up to 2^53 and as a bigint beyond. Comparison operators work on both, but
 * arithmetic needs this file's helpers.
 */
export type Int64 = number | bigint;

/** Converts a bigint to an `Int64`, wrapping around on overflow as Go does. */
export function int64(value: bigint): Int64 {
  const wrapped = BigInt.asIntN(64, value);
  const number = Number(wrapped);
  return Number.isSafeInteger(number) ? number : wrapped;
}

/** The maximum number of digits in a 64-bit integer. */
const MAX_DIGITS = 20;

/**
 * Parses a decimal integer. If it is too long for Go, returns an out-of-range value with the right sign, because
 * parsing a million digits would take seconds.
 */
export function parseBoundedBigInt(text: string): bigint {
  const digits = text.replace(/^[+-]?0*/, "");
  const number = digits.length > MAX_DIGITS ? 10n ** 20n : BigInt(digits);
  return text.startsWith("-") ? -number : number;
}

/** Parses a decimal string as strconv.ParseInt does; undefined if it is not an int64. */
export function parseInt64(text: string): Int64 | undefined {
  if (!/^[+-]?\d+$/.test(text)) return undefined;
  const number = Number(text);
  // Adding 0 turns -0 into 0.
  if (Number.isSafeInteger(number)) return number + 0;
  const integer = parseBoundedBigInt(text);
  return BigInt.asIntN(64, integer) === integer ? integer : undefined;
}

/** Adds 1, wrapping around as Go does. */
export const incrementInt64 = (value: Int64): Int64 =>
  typeof value === "number" && value < Number.MAX_SAFE_INTEGER ? value + 1 : int64(BigInt(value) + 1n);

/** The most seconds that Go's time.Duration, an int64 of nanoseconds, can hold. */
const MAX_SECONDS = 9_223_372_036;

/** Converts seconds to milliseconds. Like Go's time.Duration, it wraps around beyond 292 years. */
export const secondsToMs = (seconds: Int64): number =>
  seconds <= MAX_SECONDS && seconds >= -MAX_SECONDS
    ? Number(seconds) * 1000
    : Number(BigInt.asIntN(64, BigInt(seconds) * 1_000_000_000n) / 1_000_000n);
