/**
 * The deterministic functions that translated statements call. Each returns NULL if an argument is NULL. Defaults,
 * checks and binary logs in data directories call them too, so their names and parameters must never change.
 */
import { memoizeRecent } from "../../lib/text/memoize.js";
import { normalizeDateTime } from "./dates.js";
import {
  calculateDecimal,
  calculateInteger,
  formatDecimal,
  parseDecimal,
  roundDecimal,
  roundToward,
} from "./decimal.js";
import { fail } from "./errors.js";
import type { SqlProduct } from "./tokens.js";
import { isLike, type SqlScalar, type SqlType } from "./types.js";
import { checkInteger, convert, convertOrRefuse, formatValue, LEADING_NUMBER, roundFloat } from "./values.js";

export interface SqlArithmetic {
  readonly operator: string;
  readonly type: SqlType;
  /** Whether a division by zero is an error, instead of NULL. */
  readonly rejectsZero: boolean;
}

const MYSQL_MAX_DECIMAL_LENGTH = 65;

const isDivision = (operator: string): boolean => "/%".includes(operator);
const parseOperation = memoizeRecent((text) => JSON.parse(text) as SqlArithmetic);
export const parseType = memoizeRecent((text) => JSON.parse(text) as SqlType);

/**
 * Returns the number at the start of a text, or "0", as MySQL does. In a statement that writes, trailing text is
 * refused as not simulated, because a real server may or may not reject it. `isWriting` is a SQLite boolean, 0 or 1.
 */
export function leadingNumber(text: string, kind: string, isWriting: number): string {
  const pattern = kind === "integer" ? /^[+-]?\d+/ : LEADING_NUMBER;
  const number = pattern.exec(text.trim())?.[0];
  if (isWriting && number !== text.trim()) fail("notSimulated", `using '${text}' as a number in a change`);
  return number ?? "0";
}

function applyOperator(a: number, operator: string, b: number): number {
  if (operator === "+") return a + b;
  if (operator === "-") return a - b;
  if (operator === "*") return a * b;
  return operator === "/" ? a / b : a % b;
}

function calculateFloat(a: number, operator: string, b: number, { bits }: SqlType, isPostgres: boolean): number {
  const exact = applyOperator(a, operator, b);
  const result = bits === 32 ? Math.fround(exact) : exact;
  const hasUnderflowed = result === 0 && a !== 0 && b !== 0 && "*/".includes(operator);
  if (isPostgres && hasUnderflowed) fail("other", "value out of range: underflow");
  return Number.isFinite(result) ? result : fail("overflow", isPostgres ? "value" : "DOUBLE");
}

function calculate(a: string, operator: string, b: string, type: SqlType, product: SqlProduct): SqlScalar {
  const isPostgres = product === "PostgreSQL";
  if (type.kind === "float") return calculateFloat(Number(a), operator, Number(b), type, isPostgres);
  if (type.kind === "integer") {
    const integer = calculateInteger(BigInt(a), operator, BigInt(b));
    return checkInteger(integer, type, () => fail("overflow", isPostgres ? type.name : type.name.toUpperCase()));
  }

  const result = formatDecimal(calculateDecimal(parseDecimal(a), operator, parseDecimal(b), isPostgres));
  if (isPostgres) return result;

  // MySQL and MariaDB have special cases for a division or remainder that gives zero.
  if (product === "MariaDB" && operator === "%" && Number(a) < 0 && Number(result) === 0)
    fail("notSimulated", "a decimal remainder of minus zero");
  if (product === "MariaDB" && operator === "/" && Number(a) === 0) return "0";
  if (product === "MySQL" && isDivision(operator) && Number(result) === 0) return "0";
  if (result.length > MYSQL_MAX_DECIMAL_LENGTH) fail("notSimulated", "a decimal of more than 65 digits");
  return result;
}

/** Adds up a list from `group_concat`. SQLite's own `sum` rounds differently from the servers. */
function sumList(list: string, type: SqlType, isPostgres: boolean): SqlScalar {
  const terms = list.split(",");
  if (type.kind === "decimal") {
    const total = terms.map(parseDecimal).reduce((sum, term) => calculateDecimal(sum, "+", term, isPostgres));
    return formatDecimal(total);
  }
  const addFloats = (a: number, b: number): number => (type.bits === 32 ? Math.fround(a + b) : a + b);
  const total = terms.map(Number).reduce(addFloats, 0);
  return Number.isFinite(total) ? total : fail("notSimulated", "a sum that overflows");
}

/**
 * Changes case one character at a time, as the servers do. A character that would become several, such as ß, is kept.
 */
const mapCase = (text: string, map: (part: string) => string): string =>
  text.replace(/\p{ASCII}+|./gu, (part) => (map(part).length === part.length ? map(part) : part));

/** Implements SUBSTRING. The first character is at position 1. */
function slice(text: string, from: number, length: number, isPostgres: boolean): string {
  if (isPostgres && length < 0) fail("other", "negative substring length not allowed");
  const chars = [...text];
  // MySQL counts a negative position from the end
  const start = isPostgres || from > 0 ? from - 1 : chars.length + from;
  if (start < 0 && !isPostgres) return "";
  return chars.slice(Math.max(0, start), Math.max(0, start + length)).join("");
}

/** Returns the functions by their names in SQL. Types and operations are passed to them as JSON text. */
export function runtimeFunctions(product: SqlProduct): Record<string, (...args: never[]) => SqlScalar> {
  const isPostgres = product === "PostgreSQL";
  return {
    convert: (value: SqlScalar, type: string) => convert(value, parseType(type), product),
    format_as: (value: SqlScalar, type: string) => formatValue(value, parseType(type), product),
    leading_number: leadingNumber,
    convert_or_refuse: (value: SqlScalar, type: string) => convertOrRefuse(value, parseType(type), product),
    date_or_null(text: string, type: string) {
      // Only a text without digits, or with nothing but digits and dashes, can become NULL.
      const isInvalid = /^\D*$|^[\d-]+$/.test(text) && normalizeDateTime(text, parseType(type), product) === undefined;
      return isInvalid ? null : convertOrRefuse(text, parseType(type), product);
    },
    calculate(a: string, b: string, operation: string) {
      const { operator, type, rejectsZero } = parseOperation(operation);
      if (isDivision(operator) && Number(b) === 0) return rejectsZero ? fail("divisionByZero") : null;
      return calculate(a, operator, b, type, product);
    },
    sum_list: (list: string, type: string) => sumList(list, parseType(type), isPostgres),
    refuse: (what: string) => fail("notSimulated", what),
    non_negative: (value: string) =>
      Number(value) < 0 ? fail("notSimulated", "a negative result of unsigned operands") : value,
    no_default: (column: string) => fail("noDefault", column),
    only_row: (count: number) => (count > 1 ? fail("manyRows") : 1),
    round_decimal: roundDecimal,
    round_toward: (value: string, direction: number) => String(roundToward(parseDecimal(value), BigInt(direction))),
    round_float: (value: number, scale: number) => roundFloat(Number(value), scale),
    round_significant: (value: number, digits: number) => Number(Number(value).toPrecision(digits)),
    is_like: (text: string, pattern: string) => Number(isLike(text, pattern)),
    lower: (text: string) => mapCase(text.replaceAll("İ", "i"), (part) => part.toLowerCase()),
    upper: (text: string) => mapCase(text, (part) => part.toUpperCase()),
    slice: (text: string, from: number, length: number) => slice(text, Number(from), Number(length), isPostgres),
    // These two functions are kept for SQL that earlier mockube releases stored in data directories.
    divisor: (value: number) => value || (isPostgres ? fail("divisionByZero") : null),
    round_to: (value: number, scale: number) => Number(roundDecimal(Number(value).toPrecision(15), scale)),
  };
}
