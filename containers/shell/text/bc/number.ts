import { compareValues } from "../../../../api/machinery/compare.js";
import { CommandError } from "../../options.js";

/** A fixed-point number, with the value `digits` / 10 ** `scale`. */
export interface Decimal {
  readonly digits: bigint;
  readonly scale: number;
}

/** The limit on a number's decimal places, and on the digits of a power. */
const MAX_DIGITS = 100_000;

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
  return { digits: left.digits * right.digits, scale: left.scale + right.scale };
}

function divide(left: Decimal, right: Decimal, scale: number): Decimal {
  if (right.digits === 0n) throw new CommandError("divide by zero");
  // Divide with extra decimal places, and then cut them off.
  const extraPlaces = left.scale + right.scale;
  const dividend = rescale(left, extraPlaces + scale).digits * powerOfTen(right.scale);
  return { digits: dividend / right.digits / powerOfTen(extraPlaces), scale };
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
export function integerRoot(square: bigint): bigint {
  if (square < 2n) return square;
  // Start with a power of two that is at least the root. The guesses then decrease until they reach the root.
  const bitLength = square.toString(2).length;
  let guess = 1n << BigInt(Math.ceil(bitLength / 2));
  while (true) {
    const next = (guess + square / guess) / 2n;
    if (next >= guess) return guess;
    guess = next;
  }
}

export function squareRoot(value: Decimal, scale: number): Decimal {
  if (value.digits < 0n) throw new CommandError("negative number");
  const resultScale = Math.max(scale, value.scale);
  return { digits: integerRoot(rescale(value, 2 * resultScale).digits), scale: resultScale };
}

/** Formats the digits after the point, for the fraction `fractionPart` / 10 ** `scale`. */
function formatFraction(fractionPart: bigint, scale: number, base: number): string {
  if (base === 10) return fractionPart.toString().padStart(scale, "0");
  const denominator = powerOfTen(scale);
  let text = "";
  let rest = fractionPart;
  // Emit digits in the new base until they are at least as precise as the decimal places.
  for (let precision = 1n; precision < denominator; precision *= BigInt(base)) {
    rest *= BigInt(base);
    text += (rest / denominator).toString(base).toUpperCase();
    rest %= denominator;
  }
  return text;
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

/** Reads a number such as `1F.8` in base 16. */
export function parseDecimal(text: string, base: number): Decimal {
  const [integerPart, fractionPart = ""] = text.split(".");
  const chars = integerPart + fractionPart;
  let digits = 0n;
  for (const char of chars) {
    const digit = Number.parseInt(char, 16);
    // Clamp a digit that is too large for the base, unless it is the number's only digit.
    const clamped = chars.length === 1 ? digit : Math.min(digit, base - 1);
    digits = digits * BigInt(base) + BigInt(clamped);
  }

  const scale = fractionPart.length;
  if (scale === 0 || base === 10) return { digits, scale };
  const denominator = BigInt(base) ** BigInt(scale);
  return calculate("/", fromInteger(digits), fromInteger(denominator), scale);
}
