/**
 * The functions of `bc -l`, computed as power series in fixed point: values are multiplied by `unit`, which has more
 * digits than the result.
 */
import { type Decimal, integerRoot, rescaled, whole } from "./number.js";

type Series = (x: bigint, one: bigint) => bigint;
const MORE_PLACES = 20;
const MOST_TERMS = 100_000n;

/** Adds terms until they are 0. */
function sum(
  first: bigint,
  next: (term: bigint, i: bigint) => bigint,
  part = (term: bigint, _: bigint): bigint => term,
): bigint {
  let [total, term] = [first, first];
  for (let i = 1n; term !== 0n && i < MOST_TERMS; i++) {
    term = next(term, i);
    total += part(term, i);
  }
  return total;
}

/** Sums the odd terms of a power series, each divided by its exponent. */
const oddSum = (x: bigint, square: bigint, one: bigint): bigint =>
  sum(
    x,
    (term) => (term * square) / one,
    (term, i) => term / (2n * i + 1n),
  );

const exponential: Series = (x, one) => {
  // halves the value until it is small, and squares the result as often
  let halves = 0n;
  while ((x < 0n ? -x : x) >> halves > one) halves++;
  let result = sum(one, (term, i) => (term * x) / ((one * i) << halves));
  for (let i = 0n; i < halves; i++) result = (result * result) / one;
  return result;
};

const arctangent: Series = (x, one) => {
  let [doubles, small] = [0n, x];
  for (; small > one / 5n || small < -one / 5n; doubles++)
    small = (small * one) / (one + integerRoot(one * one + small * small));
  return oddSum(small, (-small * small) / one, one) << doubles;
};

const logarithm: Series = (x, one) => {
  let [doubles, small] = [1n, x];
  for (; small > 2n * one || 2n * small < one; doubles++) small = integerRoot(small * one);
  const part = ((small - one) * one) / (small + one);
  return oddSum(part, (part * part) / one, one) << doubles;
};

/** Sine and cosine differ in their first term, and so in the divisors. */
const wave =
  (isSine: boolean): Series =>
  (x, one) => {
    const small = x % (8n * arctangent(one, one));
    const square = (-small * small) / one;
    return sum(isSine ? small : one, (term, i) => (term * square) / one / (2n * i * (2n * i + (isSine ? 1n : -1n))));
  };

const precisely =
  (series: Series) =>
  (value: Decimal, scale: number): Decimal => {
    const places = scale + MORE_PLACES;
    return rescaled({ digits: series(rescaled(value, places).digits, 10n ** BigInt(places)), scale: places }, scale);
  };

export const LIBRARY: Readonly<Record<string, (value: Decimal, scale: number) => Decimal>> = {
  e: precisely(exponential),
  l: (value, scale) =>
    value.digits > 0n ? precisely(logarithm)(value, scale) : rescaled(whole(1n - 10n ** BigInt(scale)), scale),
  s: precisely(wave(true)),
  c: precisely(wave(false)),
  a: precisely(arctangent),
};
