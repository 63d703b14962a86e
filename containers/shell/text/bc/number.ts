/** A fixed-point number, with the value `digits` / 10 ** `scale`. */
import { CommandError } from "../../options.js";
import { compareValues } from "../order.js";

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

/** Applies an arithmetic operator. The result has the number of decimal places that POSIX requires. */
export function calculate(operator: string, left: Decimal, right: Decimal, scale: number): Decimal {
  const [a, b, commonScale] = alignScales(left, right);
  if (operator === "+") return { digits: a + b, scale: commonScale };
  if (operator === "-") return { digits: a - b, scale: commonScale };
  if (operator === "*") {
    const resultScale = Math.min(left.scale + right.scale, Math.max(scale, left.scale, right.scale));
    return rescale({ digits: left.digits * right.digits, scale: left.scale + right.scale }, resultScale);
  }
  if (operator === "^") return power(left, right, scale);
  if (right.digits === 0n) throw new CommandError("divide by zero");
  const quotient: Decimal = {
    digits:
      (rescale(left, left.scale + right.scale + scale).digits * powerOfTen(right.scale)) /
      right.digits /
      powerOfTen(left.scale + right.scale),
    scale,
  };
  if (operator === "/") return quotient;
  // The remaining operator is `%`: left - quotient * right.
  const resultScale = Math.max(scale + right.scale, left.scale);
  return rescale(
    calculate("-", left, { digits: quotient.digits * right.digits, scale: quotient.scale + right.scale }, scale),
    resultScale,
  );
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
  let guess = 1n << BigInt(Math.ceil(square.toString(2).length / 2));
  for (let next = (guess + square / guess) / 2n; next < guess; next = (guess + square / guess) / 2n) guess = next;
  return guess;
}

export function squareRoot(value: Decimal, scale: number): Decimal {
  if (value.digits < 0n) throw new CommandError("negative number");
  const resultScale = Math.max(scale, value.scale);
  return { digits: integerRoot(rescale(value, 2 * resultScale).digits), scale: resultScale };
}

/** Formats a number in a base up to 16. */
export function formatDecimal(value: Decimal, base: number): string {
  const sign = value.digits < 0n ? "-" : "";
  const digits = value.digits < 0n ? -value.digits : value.digits;
  const integerPart = digits / powerOfTen(value.scale);
  const fractionPart = digits % powerOfTen(value.scale);
  let fraction = value.scale === 0 ? "" : `.${fractionPart.toString().padStart(value.scale, "0")}`;
  if (base !== 10 && value.scale > 0) {
    fraction = ".";
    let rest = fractionPart;
    // Emit digits in the new base until they are at least as precise as the decimal places.
    for (let precision = 1n; precision < powerOfTen(value.scale); precision *= BigInt(base)) {
      rest *= BigInt(base);
      fraction += (rest / powerOfTen(value.scale)).toString(base).toUpperCase();
      rest %= powerOfTen(value.scale);
    }
  }
  if (digits === 0n) return "0";
  return `${sign}${integerPart === 0n && fraction !== "" ? "" : integerPart.toString(base).toUpperCase()}${fraction}`;
}

/** Reads a number such as `1F.8` in base 16. */
export function parseDecimal(text: string, base: number): Decimal {
  const [integerPart, fractionPart = ""] = text.split(".");
  let digits = 0n;
  // Clamp a digit that is too large for the base, unless it is the number's only digit.
  for (const char of integerPart + fractionPart)
    digits =
      digits * BigInt(base) +
      BigInt(
        integerPart.length + fractionPart.length === 1
          ? Number.parseInt(char, 16)
          : Math.min(Number.parseInt(char, 16), base - 1),
      );
  if (fractionPart === "") return fromInteger(digits);
  return base === 10
    ? { digits, scale: fractionPart.length }
    : calculate(
        "/",
        fromInteger(digits),
        fromInteger(BigInt(base) ** BigInt(fractionPart.length)),
        fractionPart.length,
      );
}
