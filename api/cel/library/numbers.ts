/**
 * Formats numbers for CEL's `format`, in fixed or scientific notation. The output matches golang.org/x/text for
 * American English.
 */

/**
 * Decomposes a non-negative number into mantissa × 2^power. An IEEE 754 double has 11 exponent bits and 52 fraction
 * bits.
 */
function decomposeDouble(value: number): { mantissa: bigint; power: number } {
  const bits = new DataView(new ArrayBuffer(8));
  bits.setFloat64(0, value);
  const exponent = bits.getUint16(0) >> 4;
  const fraction = bits.getBigUint64(0) & 0xfffffffffffffn;
  // A normal number has an implicit leading 1. A subnormal number, with exponent 0, does not.
  const mantissa = exponent === 0 ? fraction : fraction | 0x10000000000000n;
  // 1075 is the exponent's bias, 1023, plus the 52 fraction bits.
  const power = Math.max(exponent, 1) - 1075;
  return { mantissa, power };
}

/** Divides and rounds to the nearest integer, with ties going to the even one. */
function divideAndRound(numerator: bigint, denominator: bigint): bigint {
  const quotient = numerator / denominator;
  const doubledRemainder = (numerator % denominator) * 2n;
  const isTie = doubledRemainder === denominator;
  const roundsUp = isTie ? quotient % 2n === 1n : doubledRemainder > denominator;
  return roundsUp ? quotient + 1n : quotient;
}

/** Computes value × 10^places exactly, and rounds it to an integer. */
function scaleAndRound(value: number, places: number): bigint {
  const { mantissa, power } = decomposeDouble(value);
  let numerator = mantissa;
  let denominator = 1n;
  if (places >= 0) numerator *= 10n ** BigInt(places);
  else denominator *= 10n ** BigInt(-places);
  if (power >= 0) numerator <<= BigInt(power);
  else denominator <<= BigInt(-power);
  return divideAndRound(numerator, denominator);
}

const formatNonFinite = (value: number): string | undefined => {
  if (Number.isNaN(value)) return "NaN";
  if (Number.isFinite(value)) return undefined;
  return value > 0 ? "∞" : "-∞";
};
const signOf = (value: number): string => (value < 0 ? "-" : "");

/** Splits digits into the integer part and the last `places` digits. */
function splitAtPoint(digits: string, places: number): [whole: string, fraction: string] {
  const padded = digits.padStart(places + 1, "0");
  return [padded.slice(0, padded.length - places), padded.slice(padded.length - places)];
}

const joinAtPoint = (integer: string, fraction: string): string =>
  fraction === "" ? integer : `${integer}.${fraction}`;

/** The maximum number of decimal places that a double can have. */
const MAX_PLACES = 1074;

/** Formats a number like `%.2f`, with thousands separators if `grouped` is set. */
export function formatFixed(value: number, places: number, grouped: boolean): string {
  const nonFinite = formatNonFinite(value);
  if (nonFinite !== undefined) return nonFinite;
  // golang.org/x/text stores the precision in one byte. A multiple of 256 wraps to zero, which prints all digits.
  const isUnlimited = places > 0 && (places & 255) === 0;
  const precision = isUnlimited ? MAX_PLACES : places & 255;
  const [integer, digits] = splitAtPoint(String(scaleAndRound(Math.abs(value), precision)), precision);
  const fraction = isUnlimited ? digits.replace(/0+$/, "") : digits;
  // Insert a comma before each group of three digits, counting from the right.
  const groupedInteger = grouped ? integer.replace(/\B(?=(?:\d{3})+$)/g, ",") : integer;
  return signOf(value) + joinAtPoint(groupedInteger, fraction);
}

const SUPERSCRIPTS = "⁰¹²³⁴⁵⁶⁷⁸⁹";
const PLACES = 6;

/** Formats a number like `%e`, always with six decimal places. */
export function formatScientific(value: number): string {
  const nonFinite = formatNonFinite(value);
  if (nonFinite !== undefined) return nonFinite;

  let power = value === 0 ? 0 : Math.floor(Math.log10(Math.abs(value)));
  // Adjust `power` until there are exactly PLACES + 1 digits. The logarithm may be off by one, and rounding may add a
  // digit.
  let digits = String(scaleAndRound(Math.abs(value), PLACES - power));
  while (value !== 0 && digits.length !== PLACES + 1) {
    power += digits.length > PLACES + 1 ? 1 : -1;
    digits = String(scaleAndRound(Math.abs(value), PLACES - power));
  }

  const exponent = String(Math.abs(power)).padStart(2, "0");
  const superscript = exponent.replace(/\d/g, (digit) => SUPERSCRIPTS[Number(digit)]);
  return `${signOf(value)}${joinAtPoint(...splitAtPoint(digits, PLACES))}×10${power < 0 ? "⁻" : ""}${superscript}`;
}
