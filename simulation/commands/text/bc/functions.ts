/**
 * The functions of `bc -l`, computed as power series. The arithmetic is fixed-point: a number x is stored as the
 * integer x · `unit`. `unit` is a power of ten that gives more decimal places than the result needs.
 */

import type { Pausable } from "../../../../api/machinery/work.js";
import { CommandError, refuse } from "../../../lib/command-line/options.js";
import { checkSize, type Decimal, fromInteger, integerRoot, rescale } from "./number.js";

type Series = (x: bigint, unit: bigint) => Pausable<bigint>;
/** The extra decimal places that are computed, so that rounding errors do not reach the result. */
const GUARD_DIGITS = 20;
const MAX_TERMS = 100_000n;

/**
 * Sums a series until its terms round to 0. `next` computes term `i` from the previous one. `toSummand` can adjust a
 * term before it is added, without affecting later terms.
 */
function* sumSeries(
  first: bigint,
  next: (term: bigint, i: bigint) => bigint,
  toSummand = (term: bigint, _: bigint): bigint => term,
): Pausable<bigint> {
  let total = first;
  let term = first;
  for (let i = 1n; term !== 0n && i < MAX_TERMS; i++) {
    term = next(term, i);
    total += toSummand(term, i);
    yield;
  }
  return total;
}

/** Computes x + x·s/3 + x·s²/5 + …, where s is `square`. This is atan(x) for s = -x², and atanh(x) for s = x². */
const oddSum = (x: bigint, square: bigint, unit: bigint): Pausable<bigint> =>
  sumSeries(
    x,
    (term) => (term * square) / unit,
    (term, i) => term / (2n * i + 1n),
  );

const exponential: Series = function* (x, unit) {
  // The guard digits would not be enough.
  if (x > 20n * unit) refuse("e() of more than 20");
  // Use exp(x) = exp(x / 2)²: halve x until it is small, sum the series, then square the sum once for each halving.
  const magnitude = x < 0n ? -x : x;
  let halvings = 0n;
  for (; magnitude >> halvings > unit; halvings++) yield;
  let result = yield* sumSeries(unit, (term, i) => (term * x) / ((unit * i) << halvings));
  for (let i = 0n; i < halvings; i++) {
    result = checkSize(result * result) / unit;
    yield;
  }
  return result;
};

/** Shrinks x to at most 0.2 in magnitude with atan(x) = 2·atan(x / (1 + √(1 + x²))), then sums the series. */
const arctangent: Series = function* (x, unit) {
  let doublings = 0n;
  let reduced = x;
  for (; reduced > unit / 5n || reduced < -unit / 5n; doublings++)
    reduced = (reduced * unit) / (unit + (yield* integerRoot(unit * unit + reduced * reduced)));
  return (yield* oddSum(reduced, (-reduced * reduced) / unit, unit)) << doublings;
};

/** Brings x into [0.5, 2] with ln(x) = 2·ln(√x), then uses ln(x) = 2·atanh((x - 1) / (x + 1)). */
const logarithm: Series = function* (x, unit) {
  if (x === 0n) throw new CommandError("the argument of l() is too small for this scale in mockube");
  let doublings = 1n;
  let reduced = x;
  for (; reduced > 2n * unit || 2n * reduced < unit; doublings++) {
    reduced = yield* integerRoot(reduced * unit);
    yield;
  }
  const part = ((reduced - unit) * unit) / (reduced + unit);
  const result = (yield* oddSum(part, (part * part) / unit, unit)) << doublings;
  // The real result is slightly too small, which shows if the exact one goes on with zeros.
  const guardDigits = (result < 0n ? -result : result) % 10n ** BigInt(GUARD_DIGITS);
  if (result !== 0n && guardDigits < 10n ** BigInt(GUARD_DIGITS - 3)) refuse("the last digit of this logarithm");
  return result;
};

const withGuardDigits = (series: Series) =>
  function* (value: Decimal, scale: number): Pausable<Decimal> {
    const workingScale = scale + GUARD_DIGITS;
    const unit = rescale(fromInteger(1), workingScale).digits;
    const digits = yield* series(rescale(value, workingScale).digits, unit);
    return rescale({ digits, scale: workingScale }, scale);
  };

export const MATH_LIBRARY: Readonly<Record<string, (value: Decimal, scale: number) => Pausable<Decimal>>> = {
  e: withGuardDigits(exponential),
  // For an argument that is not positive, the result is 1 - 10^scale.
  *l(value, scale) {
    if (value.digits > 0n) return yield* withGuardDigits(logarithm)(value, scale);
    return rescale(fromInteger(1n - rescale(fromInteger(1), scale).digits), scale);
  },
  a: withGuardDigits(arctangent),
};
