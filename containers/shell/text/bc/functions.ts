/**
 * The functions of `bc -l`, computed as power series. The arithmetic is fixed-point: a number x is stored as the
 * integer x · `unit`. `unit` is a power of ten that gives more decimal places than the result needs.
 */
import { type Decimal, fromInteger, integerRoot, rescale } from "./number.js";

type Series = (x: bigint, unit: bigint) => bigint;
/** The extra decimal places that are computed, so that rounding errors do not reach the result. */
const GUARD_DIGITS = 20;
const MAX_TERMS = 100_000n;

/**
 * Sums a series until its terms round to 0. `next` computes term `i` from the previous one. `toSummand` can adjust a
 * term before it is added, without affecting later terms.
 */
function sumSeries(
  first: bigint,
  next: (term: bigint, i: bigint) => bigint,
  toSummand = (term: bigint, _: bigint): bigint => term,
): bigint {
  let total = first;
  let term = first;
  for (let i = 1n; term !== 0n && i < MAX_TERMS; i++) {
    term = next(term, i);
    total += toSummand(term, i);
  }
  return total;
}

/** Computes x + x·s/3 + x·s²/5 + …, where s is `square`. This is atan(x) for s = -x², and atanh(x) for s = x². */
const oddSum = (x: bigint, square: bigint, unit: bigint): bigint =>
  sumSeries(
    x,
    (term) => (term * square) / unit,
    (term, i) => term / (2n * i + 1n),
  );

const exponential: Series = (x, unit) => {
  // Use exp(x) = exp(x / 2)²: halve x until it is small, sum the series, then square the sum once for each halving.
  const magnitude = x < 0n ? -x : x;
  let halvings = 0n;
  while (magnitude >> halvings > unit) halvings++;
  let result = sumSeries(unit, (term, i) => (term * x) / ((unit * i) << halvings));
  for (let i = 0n; i < halvings; i++) result = (result * result) / unit;
  return result;
};

/** Shrinks x to at most 0.2 in magnitude with atan(x) = 2·atan(x / (1 + √(1 + x²))), then sums the series. */
const arctangent: Series = (x, unit) => {
  let doublings = 0n;
  let reduced = x;
  for (; reduced > unit / 5n || reduced < -unit / 5n; doublings++)
    reduced = (reduced * unit) / (unit + integerRoot(unit * unit + reduced * reduced));
  return oddSum(reduced, (-reduced * reduced) / unit, unit) << doublings;
};

/** Brings x into [0.5, 2] with ln(x) = 2·ln(√x), then uses ln(x) = 2·atanh((x - 1) / (x + 1)). */
const logarithm: Series = (x, unit) => {
  let doublings = 1n;
  let reduced = x;
  for (; reduced > 2n * unit || 2n * reduced < unit; doublings++) reduced = integerRoot(reduced * unit);
  const part = ((reduced - unit) * unit) / (reduced + unit);
  return oddSum(part, (part * part) / unit, unit) << doublings;
};

/** Builds the Taylor series for sine or cosine, which differ only in their first term and divisors. */
const sineOrCosine =
  (name: "sine" | "cosine"): Series =>
  (x, unit) => {
    const isSine = name === "sine";
    // Reduce modulo 2π, which is 8·atan(1).
    const reduced = x % (8n * arctangent(unit, unit));
    const square = (-reduced * reduced) / unit;
    return sumSeries(
      isSine ? reduced : unit,
      (term, i) => (term * square) / unit / (2n * i * (2n * i + (isSine ? 1n : -1n))),
    );
  };

const withGuardDigits =
  (series: Series) =>
  (value: Decimal, scale: number): Decimal => {
    const workingScale = scale + GUARD_DIGITS;
    const unit = 10n ** BigInt(workingScale);
    const digits = series(rescale(value, workingScale).digits, unit);
    return rescale({ digits, scale: workingScale }, scale);
  };

export const MATH_LIBRARY: Readonly<Record<string, (value: Decimal, scale: number) => Decimal>> = {
  e: withGuardDigits(exponential),
  // For an argument that is not positive, the result is 1 - 10^scale.
  l: (value, scale) =>
    value.digits > 0n
      ? withGuardDigits(logarithm)(value, scale)
      : rescale(fromInteger(1n - 10n ** BigInt(scale)), scale),
  s: withGuardDigits(sineOrCosine("sine")),
  c: withGuardDigits(sineOrCosine("cosine")),
  a: withGuardDigits(arctangent),
};
