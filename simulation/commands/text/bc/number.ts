import { compareValues } from "../../../../api/machinery/compare.js";
import type { Pausable } from "../../../../api/machinery/work.js";
import { CommandError } from "../../../lib/command-line/options.js";

/** A fixed-point number, with the value `digits` / 10 ** `scale`. */
export interface Decimal {
  readonly digits: bigint;
  readonly scale: number;
}

/** The limit on a number's decimal places, and on the digits of a power. */
const MAX_DIGITS = 100_000;

/** One operation on a BigInt cannot pause. This allows numbers of about 630,000 digits. */
const MAX_BITS = 2 ** 21;

export function checkSize(digits: bigint): bigint {
  if (BigInt.asIntN(MAX_BITS, digits) !== digits) throw new CommandError("the number is too large for mockube");
  return digits;
}

const powerOfTen = (count: number): bigint => 10n ** BigInt(count);
export const fromInteger = (value: number | bigint): Decimal => ({ digits: BigInt(value), scale: 0 });

export function rescale({ digits, scale }: Decimal, to: number): Decimal {
  if (to > MAX_DIGITS) throw new CommandError("scale is too large");
  return { digits: to >= scale ? digits * powerOfTen(to - scale) : digits / powerOfTen(scale - to), scale: to };
}

/** Brings two numbers to a common scale. Returns their digits and that scale. */
function alignScales(left: Decimal, right: Decimal): [bigint, bigint, number] {
  const scale = Math.max(left.scale, right.scale);
  return [rescale(left, scale).digits, rescale(right, scale).digits, scale];
}

export function compare(left: Decimal, right: Decimal): number {
  const [a, b] = alignScales(left, right);
  return compareValues(a, b);
}

export const toNumber = ({ digits, scale }: Decimal): number => Number(digits / powerOfTen(scale));

/**
 * Applies an arithmetic operator. `scale` is the value of bc's `scale` variable. The result has the number of decimal
 * places that POSIX requires.
 */
export function calculate(operator: string, left: Decimal, right: Decimal, scale: number): Decimal {
  const [a, b, commonScale] = alignScales(left, right);
  if (operator === "+") return { digits: a + b, scale: commonScale };
  if (operator === "-") return { digits: a - b, scale: commonScale };
  if (operator === "*") {
    const resultScale = Math.min(left.scale + right.scale, Math.max(scale, left.scale, right.scale));
    return rescale(multiplyExactly(left, right), resultScale);
  }
  if (operator === "^") return power(left, right, scale);
  return operator === "/" ? divide(left, right, scale) : remainder(left, right, scale);
}

function multiplyExactly(left: Decimal, right: Decimal): Decimal {
  return { digits: checkSize(left.digits * right.digits), scale: left.scale + right.scale };
}

function divide(left: Decimal, right: Decimal, scale: number): Decimal {
  if (right.digits === 0n) throw new CommandError("divide by zero");
  // Divide with extra decimal places, and then cut them off.
  const extraPlaces = left.scale + right.scale;
  const dividend = rescale(left, extraPlaces + scale).digits * powerOfTen(right.scale);
  return { digits: checkSize(dividend / right.digits / powerOfTen(extraPlaces)), scale };
}

/** Implements `%`, as left - quotient * right. */
function remainder(left: Decimal, right: Decimal, scale: number): Decimal {
  const quotient = divide(left, right, scale);
  const difference = calculate("-", left, multiplyExactly(quotient, right), scale);
  return rescale(difference, Math.max(scale + right.scale, left.scale));
}

function power(base: Decimal, exponent: Decimal, scale: number): Decimal {
  const count = Math.abs(toNumber(exponent));
  if (count * String(base.digits).length > MAX_DIGITS) throw new CommandError("exponent is too large");
  const result: Decimal = { digits: base.digits ** BigInt(count), scale: base.scale * count };
  if (exponent.digits < 0n) return calculate("/", fromInteger(1), result, scale);
  return rescale(result, Math.min(result.scale, Math.max(scale, base.scale)));
}

/** Returns the square root, rounded down, by Newton's method. */
export function* integerRoot(square: bigint): Pausable<bigint> {
  if (square < 2n) return square;
  // Start with a power of two that is at least the root. The guesses then decrease until they reach the root.
  const bitLength = square.toString(2).length;
  let guess = 1n << BigInt(Math.ceil(bitLength / 2));
  while (true) {
    const next = (guess + square / guess) / 2n;
    if (next >= guess) return guess;
    guess = next;
    yield;
  }
}

export function* squareRoot(value: Decimal, scale: number): Pausable<Decimal> {
  if (value.digits < 0n) throw new CommandError("negative number");
  const resultScale = Math.max(scale, value.scale);
  return { digits: yield* integerRoot(rescale(value, 2 * resultScale).digits), scale: resultScale };
}

/** Formats the digits after the point, for the fraction `fractionPart` / 10 ** `scale`. */
function formatFraction(fractionPart: bigint, scale: number, base: number): string {
  if (base === 10) return fractionPart.toString().padStart(scale, "0");
  const denominator = powerOfTen(scale);
  // Use as many digits of the new base as it takes to be at least as precise as the decimal places.
  const count = (denominator - 1n).toString(base).length;
  const digits = (fractionPart * BigInt(base) ** BigInt(count)) / denominator;
  return digits.toString(base).toUpperCase().padStart(count, "0");
}

/** Formats a number in a base up to 16. */
export function formatDecimal(value: Decimal, base: number): string {
  const sign = value.digits < 0n ? "-" : "";
  const digits = value.digits < 0n ? -value.digits : value.digits;
  const integerPart = digits / powerOfTen(value.scale);
  const fractionPart = digits % powerOfTen(value.scale);
  const fraction = value.scale === 0 ? "" : `.${formatFraction(fractionPart, value.scale, base)}`;
  if (digits === 0n) return "0";
  // bc prints no zero before the point, as in `.5`.
  const integer = integerPart === 0n ? "" : integerPart.toString(base).toUpperCase();
  return `${sign}${integer}${fraction}`;
}

/** Reads each half separately, because adding one digit at a time takes quadratic time. */
function parseDigits(chars: string, base: number): bigint {
  if (chars.length <= 1) return BigInt(Math.min(Number.parseInt(chars || "0", 16), base - 1));
  const half = chars.length >> 1;
  const high = parseDigits(chars.slice(0, -half), base);
  const low = parseDigits(chars.slice(-half), base);
  return high === 0n ? low : checkSize(high * BigInt(base) ** BigInt(half) + low);
}

/** Reads a number such as `1F.8` in base 16. */
export function parseDecimal(text: string, base: number): Decimal {
  const [integerPart, fractionPart = ""] = text.split(".");
  const chars = integerPart + fractionPart;
  // Only a number of one digit may exceed the base.
  const digits = chars.length === 1 ? BigInt(Number.parseInt(chars, 16)) : parseDigits(chars, base);

  const scale = fractionPart.length;
  if (scale === 0 || base === 10) return { digits, scale };
  const denominator = BigInt(base) ** BigInt(scale);
  return calculate("/", fromInteger(digits), fromInteger(denominator), scale);
}
