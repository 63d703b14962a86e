/** Exact decimal arithmetic. SQLite has no decimal type, so it holds these numbers as text, such as `-1.50`. */
import { fail } from "./errors.js";

/** The number `digits / 10 ** scale`. */
export interface SqlDecimal {
  readonly digits: bigint;
  readonly scale: number;
}

const MAX_DIGITS = 1000;
const NUMBER_PARTS = /^([^.e]*)(?:\.([^e]*))?(?:e(.*))?/i;
const powerOfTen = (exponent: number): bigint => 10n ** BigInt(exponent);
const magnitude = (value: bigint): bigint => (value < 0n ? -value : value);

export function parseDecimal(value: string | number | bigint): SqlDecimal {
  const [, whole, fraction = "", exponent = 0] = NUMBER_PARTS.exec(String(value)) as RegExpExecArray;
  const scale = fraction.length - Number(exponent);
  if (whole.length + Math.abs(scale) > MAX_DIGITS) fail("limit", `decimal numbers to ${MAX_DIGITS} digits`);
  return rescale({ digits: BigInt(whole + fraction), scale }, Math.max(scale, 0));
}

export function formatDecimal({ digits, scale }: SqlDecimal): string {
  const sign = digits < 0n ? "-" : "";
  const text = String(magnitude(digits)).padStart(scale + 1, "0");
  return scale === 0 ? sign + text : `${sign}${text.slice(0, -scale)}.${text.slice(-scale)}`;
}

/** Changes the number of digits after the point, by padding with zeros or by rounding half away from zero. */
export function rescale({ digits, scale: oldScale }: SqlDecimal, scale: number): SqlDecimal {
  if (scale === oldScale) return { digits, scale };
  if (scale > oldScale) return { digits: digits * powerOfTen(scale - oldScale), scale };
  const unit = powerOfTen(oldScale - scale);
  const half = (digits < 0n ? -unit : unit) / 2n;
  return { digits: (digits + half) / unit, scale };
}

export const roundDecimal = (value: string | number | bigint, scale: number): string =>
  formatDecimal(rescale(parseDecimal(value), scale));

/** Rounds down to an integer if `direction` is -1, and up if it is 1. */
export function roundToward({ digits, scale }: SqlDecimal, direction: bigint): bigint {
  const whole = digits / powerOfTen(scale);
  const fraction = digits % powerOfTen(scale);
  // The division truncates toward zero, which is the wrong way if the fraction has the same sign as `direction`.
  return fraction * direction > 0n ? whole + direction : whole;
}

/** Computes `a / b` with `scale` digits after the point, without rounding. */
function truncatedQuotient(a: SqlDecimal, b: SqlDecimal, scale: number): SqlDecimal {
  return { digits: rescale(a, scale + b.scale).digits / b.digits, scale };
}

const POSTGRES_DIGITS_PER_GROUP = 4;
const POSTGRES_SIGNIFICANT_DIGITS = 16;

/**
 * Returns a number's first non-zero group of four digits, and its place as a power of 10,000. For example, 12|3456.7
 * has 12 in place 1, and 0.05 has 500 in place -1. Zero is in place 0.
 */
function leadingGroup({ digits, scale }: SqlDecimal): { value: number; place: number } {
  if (digits === 0n) return { value: 0, place: 0 };
  const text = String(magnitude(digits));
  const integerDigits = text.length - scale;
  const place = Math.floor((integerDigits - 1) / POSTGRES_DIGITS_PER_GROUP);
  const width = integerDigits - place * POSTGRES_DIGITS_PER_GROUP;
  return { value: Number(text.slice(0, width).padEnd(width, "0")), place };
}

/**
 * The quotient gets 16 digits after its leading group, and at least the scale of each operand. The place of that group
 * is estimated from the operands' leading groups alone, and a tie takes the lower place. Source: select_div_scale in
 * numeric.c.
 */
function divideAsPostgres(a: SqlDecimal, b: SqlDecimal): SqlDecimal {
  const dividend = leadingGroup(a);
  const divisor = leadingGroup(b);
  const place = dividend.place - divisor.place - (dividend.value > divisor.value ? 0 : 1);
  const scale = Math.max(a.scale, b.scale, POSTGRES_SIGNIFICANT_DIGITS - place * POSTGRES_DIGITS_PER_GROUP);
  return rescale(truncatedQuotient(a, b, scale + 1), scale);
}

const MYSQL_DIGITS_PER_GROUP = 9;
/** The default of MySQL's `div_precision_increment`. */
const DIV_PRECISION_INCREMENT = 4;

/**
 * MySQL computes the fraction in whole groups of digits, so the quotient has more digits than MySQL shows. Source:
 * do_div_mod in decimal.c.
 */
function divideAsMysql(a: SqlDecimal, b: SqlDecimal): SqlDecimal {
  const groupsFor = (scale: number): number => Math.ceil(scale / MYSQL_DIGITS_PER_GROUP);
  const operandGroups = groupsFor(a.scale) + groupsFor(b.scale);
  const minGroups = groupsFor(a.scale + b.scale + DIV_PRECISION_INCREMENT);
  return truncatedQuotient(a, b, MYSQL_DIGITS_PER_GROUP * Math.max(operandGroups, minGroups));
}

export function calculateDecimal(a: SqlDecimal, operator: string, b: SqlDecimal, isPostgres: boolean): SqlDecimal {
  if (operator === "/") return isPostgres ? divideAsPostgres(a, b) : divideAsMysql(a, b);
  if (operator === "*") return { digits: a.digits * b.digits, scale: a.scale + b.scale };
  const scale = Math.max(a.scale, b.scale);
  return { digits: calculateInteger(rescale(a, scale).digits, operator, rescale(b, scale).digits), scale };
}

export function calculateInteger(a: bigint, operator: string, b: bigint): bigint {
  if (operator === "+") return a + b;
  if (operator === "-") return a - b;
  if (operator === "*") return a * b;
  return operator === "/" ? a / b : a % b;
}
