/**
 * Checks and converts values before they are stored, because SQLite itself accepts any value in any column. Also
 * formats stored values for clients.
 */

import { succeeds } from "../../../api/machinery/unless-throws.js";
import { normalizeDateTime } from "./dates.js";
import { formatDecimal, parseDecimal, rescale, roundDecimal } from "./decimal.js";
import { fail, type SqlErrorKind } from "./errors.js";
import type { SqlProduct } from "./tokens.js";
import { formatType, isNumeric, isTemporal, isUnsigned, type SqlScalar, type SqlType, TIMESTAMP } from "./types.js";

/** Throws an error about the value that is being converted. */
type ValueRejection = (error: SqlErrorKind, typeName?: string) => never;

export const LEADING_NUMBER = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?/i;
const MYSQL_TEXT_BYTES: Readonly<Record<string, number>> = { tinytext: 255, text: 65_535 };

/** Rounds half to even, as C's `rint` does. */
export function roundFloat(value: number, scale: number): number {
  const scaled = value * 10 ** scale;
  const rounded = Math.abs(scaled % 1) === 0.5 ? 2 * Math.round(scaled / 2) : Math.round(scaled);
  return Number.isFinite(scaled) ? rounded / 10 ** scale : value;
}

/** Normalizes a `bytea` to PostgreSQL's hex format, which sorts like the bytes themselves. */
function parseBytes(text: string): string {
  if (/^\\x[\da-fA-F]*$/.test(text) && text.length % 2 === 0) return text.toLowerCase();
  if (text.includes("\\")) fail("notSimulated", "this escape sequence in a bytea");
  return `\\x${Buffer.from(text).toString("hex")}`;
}

const isJson = (text: string): boolean => succeeds(() => JSON.parse(text));

export function checkInteger(integer: bigint, type: SqlType, reject: ValueRejection): bigint {
  const wrap = isUnsigned(type) ? BigInt.asUintN : BigInt.asIntN;
  if (wrap(type.bits ?? 64, integer) !== integer) reject("outOfRange");
  return integer < 2n ** 63n ? integer : fail("notSimulated", "an integer of 2^63 or more");
}

function toFloat(value: number, { size = 0, scale, bits }: SqlType, reject: ValueRejection): number {
  const whole = Math.floor(value);
  const rounded = scale === undefined ? value : whole + roundFloat(value - whole, scale);
  const result = bits === 32 ? Math.fround(rounded) : rounded;
  const isTooWide = scale !== undefined && size > 0 && Math.abs(rounded) >= 10 ** (size - scale);
  return Number.isFinite(result) && !isTooWide ? result : reject("outOfRange");
}

function toDecimal(text: string, { size, scale, isExact }: SqlType, reject: ValueRejection): SqlScalar {
  const decimal = scale === undefined ? parseDecimal(text) : rescale(parseDecimal(text), scale);
  if (size && String(decimal.digits).replace("-", "").length > size) reject("decimalOverflow");
  if (isExact) return formatDecimal(decimal);
  const number = Number(formatDecimal(decimal));
  return Math.abs(number) < 1e15 ? number : fail("limit", "decimal numbers to 15 digits");
}

function toEnumMember(text: string, values: readonly string[], reject: ValueRejection): string {
  const member = values.find((candidate) => candidate.toLowerCase() === text.trimEnd().toLowerCase());
  if (!member && text === "0") fail("notSimulated", "the ENUM position 0");
  // An ENUM value can also be given by its 1-based position.
  return member ?? values[Number(text) - 1] ?? reject("truncated");
}

/** Normalizes a UUID, which may be given in braces or without hyphens. */
function toUuid(text: string, reject: ValueRejection): string {
  const hex = text.replace(/^\{|-|\}$/g, "").toLowerCase();
  return /^[\da-f]{32}$/.test(hex) ? hex.replace(/(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-") : reject("badValue");
}

function toText(text: string, type: SqlType, isPostgres: boolean, reject: ValueRejection): string {
  const { name, size, values } = type;
  if (values) return toEnumMember(text, values, reject);
  if (name === "bytea") return parseBytes(text);
  if (name === "uuid") return toUuid(text, reject);
  if (name.startsWith("json") && !isJson(text)) reject("badValue", "json");

  if (!isPostgres && !size && Buffer.byteLength(text) > MYSQL_TEXT_BYTES[name]) reject("tooLong");
  const truncated = size !== undefined && text.length > size ? [...text].slice(0, size).join("") : text;
  // Excess spaces are cut off without an error.
  if (/[^ ]/.test(text.slice(truncated.length))) reject("tooLong", formatType(type));
  // CHAR values are stored without trailing spaces.
  return /^char(?:acter)?$/.test(name) ? truncated.replace(/(?<! ) +$/, "") : truncated;
}

/** Parses a boolean such as `true`, `yes`, `off` or an abbreviation into 1 or 0. */
function toBoolean(text: string, reject: ValueRejection): number {
  if (/^(?:t|tr|true?|y|yes?|on|1)$/i.test(text)) return 1;
  return /^(?:f|fal?|false?|no?|off?|0)$/i.test(text) ? 0 : reject("badValue");
}

function checkNumberSyntax(text: string, { kind, name }: SqlType, isPostgres: boolean, reject: ValueRejection): void {
  if (isPostgres && /^[+-]?(?:nan|inf|infinity)$/i.test(text)) fail("notSimulated", `the number ${text}`);
  const syntax = isPostgres && kind === "integer" ? /^[+-]?\d+/ : LEADING_NUMBER;
  if (syntax.exec(text)?.[0] !== text) reject("badValue", isPostgres || kind === "float" ? name : kind);
}

/** Converts a value for a column or a cast, or fails as a server in strict mode does. */
export function convert(value: SqlScalar, type: SqlType, product: SqlProduct, column = "", row = 1): SqlScalar {
  if (value === null) return null;
  const { kind, name } = type;
  const isPostgres = product === "PostgreSQL";
  const text = kind === "text" ? String(value) : String(value).trim();
  const reject: ValueRejection = (error, typeName = name) => fail(error, typeName, text, column, row);

  if (isTemporal(type)) {
    const error = isPostgres && !/\d/.test(text) ? "badValue" : "badDate";
    return normalizeDateTime(text, type, product) ?? reject(error, name.replace(" without time zone", ""));
  }
  if (kind === "boolean") return toBoolean(text, reject);
  if (!isNumeric(type)) return toText(text, type, isPostgres, reject);

  if (typeof value === "string") checkNumberSyntax(text, type, isPostgres, reject);
  if (isUnsigned(type) && Number(text) < 0) reject("outOfRange");
  if (kind === "float") return toFloat(Number(value), type, reject);
  return kind === "integer"
    ? checkInteger(rescale(parseDecimal(text), 0).digits, type, reject)
    : toDecimal(text, type, reject);
}

/**
 * Like `convert`, but throws a "not simulated" error if the value does not fit. A real MySQL cast would clamp the
 * value, wrap it, return NULL or fail, depending on the context.
 */
export function convertOrRefuse(value: SqlScalar, type: SqlType, product: SqlProduct): SqlScalar {
  try {
    return convert(value, type, product);
  } catch {
    return fail("notSimulated", `converting '${value}' to ${formatType(type)}`);
  }
}

/**
 * Rounds to a number of significant digits. Unlike `toPrecision`, it rounds an exact tie to the even digit, as the real
 * servers do.
 */
function toSignificant(value: number, digits: number): number {
  const withExtraDigit = value.toExponential(digits);
  const isTieAboveEven = Number(withExtraDigit) === value && /[02468]5e/.test(withExtraDigit);
  return Number(isTieAboveEven ? withExtraDigit.replace("5e", "e") : value.toPrecision(digits));
}

/**
 * Rounds a 32-bit float for display. MySQL prints 6 significant digits, and PostgreSQL prints as many as are needed to
 * read the same float back.
 */
function roundFloat32ForDisplay(value: number, isPostgres: boolean): number {
  const candidates = [6, 7, 8, 9].map((digits) => toSignificant(value, digits));
  return candidates.find((candidate) => !isPostgres || Math.fround(candidate) === value) ?? value;
}

function formatFixed(value: number, scale: number): string {
  // Refuse numbers of 1e15 or more, because MySQL clamps them to their display width if they pass through a temporary
  // table.
  if (Math.abs(value) >= 1e15) fail("notSimulated", "a rounded float of 1e15 or more");
  if (parseDecimal(value).scale <= scale) return roundDecimal(value, scale);
  // A binary float is halfway between two decimals of this scale only if it is a multiple of 2^-(scale + 1).
  const isExactlyHalfway = Number.isInteger(value * 2 ** (scale + 1));
  return (isExactlyHalfway ? roundFloat(value, scale) : value).toFixed(scale);
}

function formatFloat(value: number, { bits, scale }: SqlType, isPostgres: boolean): string {
  if (scale !== undefined) return formatFixed(value, scale);
  const shown = bits === 32 ? roundFloat32ForDisplay(value, isPostgres) : value;
  const scientific = shown.toExponential();
  const exponent = Number(scientific.split("e")[1]);
  // PostgreSQL pads the exponent to two digits.
  if (isPostgres && (exponent < -4 || exponent >= (bits === 32 ? 6 : 15)))
    return scientific.replace(/(?<=e.)\d$/, "0$&");
  if (exponent < -15 || (exponent >= 15 && Number.isInteger(shown))) return scientific.replace("+", "");
  return formatDecimal(parseDecimal(shown));
}

function formatDecimalValue(value: NonNullable<SqlScalar>, { isExact, isUnpadded, scale }: SqlType): string {
  const decimal = parseDecimal(isExact ? value : Number(Number(value).toPrecision(15)));
  return formatDecimal(rescale(decimal, isUnpadded ? decimal.scale : (scale ?? decimal.scale)));
}

/** Formats a value as the server sends it to clients. */
export function formatValue(value: SqlScalar, type: SqlType, product: SqlProduct): string | null {
  const isPostgres = product === "PostgreSQL";
  if (value === null) return null;
  const { kind, name, size } = type;
  if (kind === "boolean" && isPostgres) return value ? "t" : "f";
  if (Object.is(value, -0) && product !== "MariaDB") return `-${formatFloat(0, type, isPostgres)}`;
  if (kind === "float") return formatFloat(Number(value), type, isPostgres);
  if (kind === "decimal") return formatDecimalValue(value, type);

  const text = String(value);
  // PostgreSQL pads a CHAR(n) value with spaces.
  if (name === "character") return text + " ".repeat(Math.max(0, Math.min(size ?? 0, 1000) - [...text].length));
  if (isTemporal(type) && size && !isPostgres) {
    const [whole, fraction = ""] = text.split(".");
    return `${whole}.${fraction.padEnd(size, "0")}`;
  }
  return isPostgres && name === TIMESTAMP.name ? `${text}+00` : text;
}
