/**
 * The functions of `bc -l`, computed as power series in fixed point: values are multiplied by `unit`, which has more
 * digits than the result.
 */
import { type Decimal, fromInteger, integerRoot, rescaled } from "./number.js";

type Series = (x: bigint, unit: bigint) => bigint;
const GUARD_DIGITS = 20;
const MAX_TERMS = 100_000n;

/** Sums a series until its terms round to 0. */
function sum(
  first: bigint,
  next: (term: bigint, i: bigint) => bigint,
  part = (term: bigint, _: bigint): bigint => term,
): bigint {
  let [total, term] = [first, first];
  for (let i = 1n; term !== 0n && i < MAX_TERMS; i++) {
    term = next(term, i);
    total += part(term, i);
  }
  return total;
}

/** Sums the odd terms of a power series, each divided by its exponent. */
const oddSum = (x: bigint, square: bigint, unit: bigint): bigint =>
  sum(
    x,
    (term) => (term * square) / unit,
    (term, i) => term / (2n * i + 1n),
  );

const exponential: Series = (x, unit) => {
  // halve the argument until it is small, then square the result as many times
  let halves = 0n;
  while ((x < 0n ? -x : x) >> halves > unit) halves++;
  let result = sum(unit, (term, i) => (term * x) / ((unit * i) << halves));
  for (let i = 0n; i < halves; i++) result = (result * result) / unit;
  return result;
};

const arctangent: Series = (x, unit) => {
  let [doubles, small] = [0n, x];
  for (; small > unit / 5n || small < -unit / 5n; doubles++)
    small = (small * unit) / (unit + integerRoot(unit * unit + small * small));
  return oddSum(small, (-small * small) / unit, unit) << doubles;
};

const logarithm: Series = (x, unit) => {
  let [doubles, small] = [1n, x];
  for (; small > 2n * unit || 2n * small < unit; doubles++) small = integerRoot(small * unit);
  const part = ((small - unit) * unit) / (small + unit);
  return oddSum(part, (part * part) / unit, unit) << doubles;
};

/** Builds the Taylor series for sine or cosine, which differ only in their first term and divisors. */
const sineOrCosine =
  (isSine: boolean): Series =>
  (x, unit) => {
    const small = x % (8n * arctangent(unit, unit));
    const square = (-small * small) / unit;
    return sum(isSine ? small : unit, (term, i) => (term * square) / unit / (2n * i * (2n * i + (isSine ? 1n : -1n))));
  };

const precisely =
  (series: Series) =>
  (value: Decimal, scale: number): Decimal => {
    const places = scale + GUARD_DIGITS;
    return rescaled({ digits: series(rescaled(value, places).digits, 10n ** BigInt(places)), scale: places }, scale);
  };

export const LIBRARY: Readonly<Record<string, (value: Decimal, scale: number) => Decimal>> = {
  e: precisely(exponential),
  l: (value, scale) =>
    value.digits > 0n ? precisely(logarithm)(value, scale) : rescaled(fromInteger(1n - 10n ** BigInt(scale)), scale),
  s: precisely(sineOrCosine(true)),
  c: precisely(sineOrCosine(false)),
  a: precisely(arctangent),
};
