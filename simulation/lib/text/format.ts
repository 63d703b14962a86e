/** Numbers in the format of C's printf. */

/** Matches `%[flags][width][.precision][length]type`. The length is ignored. */
const SPEC = /%([-+ #0]*)(\d*)(?:\.(\d*))?[hlLqjzt]*([diouxXeEfFgGaA])/;

/** Larger widths and precisions are reduced to this. */
export const MAX_WIDTH = 1_000_000;
/** The most digits that JavaScript's `toFixed` and `toExponential` accept. */
const MAX_DECIMALS = 100;
const DEFAULT_DECIMALS = 6;

/** The radix of each integer conversion. */
const BASES: Readonly<Record<string, number>> = { d: 10, i: 10, u: 10, o: 8, x: 16 };

/** Rounds as C does: an exact half goes to the even digit, where JavaScript rounds it up. */
function round(value: number, method: "toFixed" | "toExponential", decimals: number): string {
  const text = value[method](decimals);
  // An exact half has few binary digits after the point.
  if (!Number.isInteger(value * 4 ** (decimals + 2))) return text;
  const [, digits = "", exponent = ""] = /^([\d.]*[02468])\.?50*(e.*)?$/.exec(value[method](MAX_DECIMALS)) ?? [];
  return digits.length + exponent.length === text.length ? digits + exponent : text;
}

/** `%g`: uses `%e` if the exponent is below -4 or at least the precision, and otherwise `%f`. Drops trailing zeros. */
function formatGeneral(value: number, precision: number, keepsZeros: boolean): string {
  const digits = precision || 1;
  const exponent = value === 0 ? 0 : Number(value.toExponential(digits - 1).split("e")[1]);
  const usesFixedNotation = exponent >= -4 && exponent < digits;
  const text = usesFixedNotation
    ? round(value, "toFixed", Math.min(MAX_DECIMALS, Math.max(0, digits - 1 - exponent)))
    : round(value, "toExponential", digits - 1);
  const [mantissa, power] = text.split("e");
  const trimmed = keepsZeros || !mantissa.includes(".") ? mantissa : mantissa.replace(/\.?0+$/, "");
  return power === undefined ? trimmed : `${trimmed}e${formatExponent(power)}`;
}

/** Pads a signed exponent to at least two digits: `+5` becomes `+05`. */
const formatExponent = (power: string): string => power[0] + power.slice(1).padStart(2, "0");

function formatInteger(value: bigint, type: string, precision: number | undefined, isAlternateForm: boolean): string {
  const digits = value === 0n && precision === 0 ? "" : value.toString(BASES[type]).padStart(precision ?? 0, "0");
  return isAlternateForm && type === "o" && !digits.startsWith("0") ? `0${digits}` : digits;
}

function formatFixed(value: number, decimals: number): string {
  // `toFixed` switches to exponent notation at 1e21, so format larger numbers through BigInt.
  if (value < 1e21) return round(value, "toFixed", decimals);
  const fraction = decimals > 0 ? `.${"0".repeat(decimals)}` : "";
  return `${BigInt(value)}${fraction}`;
}

function formatFloat(value: number, type: string, decimals: number, isAlternateForm: boolean): string {
  if (!Number.isFinite(value)) return Number.isNaN(value) ? "nan" : "inf";
  if (type === "f") return formatFixed(value, decimals);
  if (type !== "e") return formatGeneral(value, decimals, isAlternateForm);
  const [mantissa, power] = round(value, "toExponential", decimals).split("e");
  return `${mantissa}e${formatExponent(power)}`;
}

/** Pads a number to a width. Zeros go after the sign. */
export function padNumber(text: string, width: number, flags: string, sign = ""): string {
  if (flags.includes("-")) return (sign + text).padEnd(width);
  if (flags.includes("0")) return sign + text.padStart(width - sign.length, "0");
  return (sign + text).padStart(width);
}

/** A formatted number before it is padded. */
interface UnpaddedNumber {
  readonly sign: string;
  readonly digits: string;
  /** Whether the `0` flag applies. */
  readonly allowsZeroPadding: boolean;
}

function signOf(isNegative: boolean, flags: string): string {
  if (isNegative) return "-";
  if (flags.includes("+")) return "+";
  return flags.includes(" ") ? " " : "";
}

function convertInteger(
  value: number | bigint,
  type: string,
  flags: string,
  precision: number | undefined,
): UnpaddedNumber {
  const number = typeof value === "bigint" ? value : BigInt(Number.isFinite(value) ? Math.trunc(value) : 0);
  const isSigned = !"uox".includes(type);
  const isAlternateForm = flags.includes("#");
  const isNegative = number < 0n;
  let magnitude = number;
  // Unsigned formats show a negative number in two's complement.
  if (isNegative) magnitude = isSigned ? -number : BigInt.asUintN(64, number);
  // Like a sign, `0x` comes before the padding zeros.
  const prefix = isAlternateForm && type === "x" && number !== 0n ? "0x" : "";
  return {
    sign: isSigned ? signOf(isNegative, flags) : prefix,
    digits: formatInteger(magnitude, type, precision, isAlternateForm),
    allowsZeroPadding: precision === undefined,
  };
}

function convertFloat(value: number, type: string, flags: string, precision = DEFAULT_DECIMALS): UnpaddedNumber {
  const isNegative = value < 0 || Object.is(value, -0);
  const isAlternateForm = flags.includes("#");
  const digits = formatFloat(Math.abs(value), type, Math.min(MAX_DECIMALS, precision), isAlternateForm);
  return {
    sign: signOf(isNegative, flags),
    // The alternate form always has a decimal point.
    digits: isAlternateForm ? digits.replace(/^\d+(?=e|$)/, "$&.") : digits,
    allowsZeroPadding: Number.isFinite(value),
  };
}

/** Formats a number with a printf format such as `%5.2f`. Text around the conversion is kept. */
export function formatNumber(format: string, value: number | bigint): string {
  return format.replace(SPEC, (_, flags: string, width: string, precision: string | undefined, conversion: string) => {
    const type = conversion.toLowerCase();
    const decimals = precision === undefined ? undefined : Math.min(MAX_WIDTH, Number(precision || 0));
    const isInteger = Object.hasOwn(BASES, type);
    const { sign, digits, allowsZeroPadding } = isInteger
      ? convertInteger(value, type, flags, decimals)
      : convertFloat(Number(value), type, flags, decimals);

    const padFlags = allowsZeroPadding ? flags : flags.replaceAll("0", "");
    const text = padNumber(digits, Math.min(MAX_WIDTH, Number(width || 0)), padFlags, sign);
    return conversion === type ? text : text.toUpperCase();
  });
}
