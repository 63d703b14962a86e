/** Implements CEL's string `format` function. Source: cel-go ext/formatting.go. */
import { quote } from "../../machinery/field.js";
import { CONVERSIONS } from "../evaluate/conversions.js";
import { isMap, mapEntries } from "../evaluate/maps.js";
import {
  CelDuration,
  CelError,
  type CelLibrary,
  type CelList,
  type CelValue,
  Double,
  fail,
  Timestamp,
  TypeValue,
  typeName,
  Uint,
} from "../evaluate/values.js";
import { FORMAT_CLAUSES } from "../formatting.js";
import { formatFixed, formatScientific } from "./numbers.js";

type FormatClause = (value: CelValue, precision: number | undefined) => string;

const DEFAULT_PRECISION = 6;

/** Throws the error for an argument whose type the clause does not accept. */
const failClause = (clause: string, value: CelValue): never =>
  fail(`error during formatting: ${FORMAT_CLAUSES[clause]?.[0]}, was given ${typeName(value)}`);

function toInteger(value: CelValue): bigint | undefined {
  if (value instanceof Uint) return value.value;
  return typeof value === "number" || typeof value === "bigint" ? BigInt(value) : undefined;
}

function convertToString(value: CelValue): string {
  if (value instanceof TypeValue) return value.name;
  try {
    return (CONVERSIONS.string as (value: CelValue) => string)(value);
  } catch (error) {
    if (error instanceof CelError)
      fail(`error during formatting: could not convert argument ${quote(error.message)} to string`);
    throw error;
  }
}

function formatValue(value: CelValue): string {
  if (value === null) return "null";
  if (Array.isArray(value)) return `[${value.map(formatLiteral).join(", ")}]`;
  if (isMap(value)) return formatMap(Array.from(mapEntries(value)));
  const isFormattable =
    typeof value !== "object" ||
    [Double, Uint, Timestamp, CelDuration, TypeValue, Uint8Array].some((type) => value instanceof type);
  return isFormattable ? convertToString(value) : failClause("s", value);
}

/** Formats a map, with its entries sorted by the UTF-8 bytes of their formatted keys. */
function formatMap(entries: readonly (readonly [CelValue, CelValue])[]): string {
  const pairs = entries.map(([key, value]) => {
    const isValidKeyType = typeof key === "string" || typeof key === "boolean" || toInteger(key) !== undefined;
    if (!isValidKeyType) fail(`error during formatting: no formatting function for map key of type ${typeName(key)}`);
    return [formatLiteral(key), formatLiteral(value)] as const;
  });
  const utf8ByKey = new Map(pairs.map(([key]) => [key, Buffer.from(key)]));
  pairs.sort(([a], [b]) => Buffer.compare(utf8ByKey.get(a) as Buffer, utf8ByKey.get(b) as Buffer));
  return `{${pairs.map((pair) => pair.join(":")).join(", ")}}`;
}

/** Formats a list element or map entry as a CEL literal. */
function formatLiteral(value: CelValue): string {
  if (typeof value === "string") return quote(value);
  if (value instanceof Uint8Array) return `b${quote(formatValue(value))}`;
  if (value instanceof Timestamp) return `timestamp(${quote(formatValue(value))})`;
  if (value instanceof CelDuration) return `duration(${quote(formatValue(value))})`;
  if (value instanceof Double)
    return Number.isFinite(value.value)
      ? formatFixed(value.value, DEFAULT_PRECISION, /* grouped */ false)
      : quote(convertToString(value));
  const isFormattable =
    typeof value !== "object" ||
    value === null ||
    Array.isArray(value) ||
    isMap(value) ||
    value instanceof Uint ||
    value instanceof TypeValue;
  return isFormattable
    ? formatValue(value)
    : fail(`error during formatting: no formatting function for ${typeName(value)}`);
}

const NON_FINITE_NUMBERS: Readonly<Record<string, number>> = {
  NaN: Number.NaN,
  Infinity: Number.POSITIVE_INFINITY,
  "-Infinity": Number.NEGATIVE_INFINITY,
};

function toDouble(clause: string, value: CelValue): number {
  if (value instanceof Double) return value.value;
  return typeof value === "string" && Object.hasOwn(NON_FINITE_NUMBERS, value)
    ? NON_FINITE_NUMBERS[value]
    : failClause(clause, value);
}

const integerFormatter =
  (clause: string, base: number): FormatClause =>
  (value) =>
    (toInteger(value) ?? failClause(clause, value)).toString(base);

const formatHex: FormatClause = (value) =>
  typeof value === "string" || value instanceof Uint8Array
    ? Buffer.from(value as string).toString("hex")
    : integerFormatter("x", 16)(value, undefined);

const FORMATTERS: Readonly<Record<string, FormatClause>> = {
  b: (value) => (typeof value === "boolean" ? String(Number(value)) : integerFormatter("b", 2)(value, undefined)),
  d: integerFormatter("d", 10),
  // For `%e`, upstream treats the precision as a minimum width, so the result is padded to that length.
  e: (value, precision = DEFAULT_PRECISION) => formatScientific(toDouble("e", value)).padStart(precision),
  f: (value, precision = DEFAULT_PRECISION) => formatFixed(toDouble("f", value), precision, /* grouped */ true),
  o: integerFormatter("o", 8),
  s: formatValue,
  x: formatHex,
  X: (value, precision) => formatHex(value, precision).toUpperCase(),
};

/**
 * Matches `%%`, or a clause such as `%.2f`. Group 1 is the precision, including its dot. Group 2 is the letter, which
 * is empty if the text ends before it.
 */
const CLAUSE_PATTERN = /%(?:%|(\.\d*)?([\s\S]?))/g;

const failParsing = (reason: string): never => fail(`could not parse formatting clause: ${reason}`);

/** Parses the digits after the dot of a clause. `letter` is empty if the template ends after them. */
function parsePrecision(digits: string, letter: string): number {
  if (letter === "") failParsing("error while parsing precision: could not find end of precision specifier");
  const failConversion = (atoiError: string): never =>
    failParsing(
      `error while parsing precision: error while converting precision to integer: strconv.Atoi: parsing ${quote(digits)}: ${atoiError}`,
    );
  if (digits === "") failConversion("invalid syntax");
  if (Number(digits) >= 2 ** 63) failConversion("value out of range");
  return Number(digits);
}

/** `rest` is the template from the clause's letter onward. */
function failUnknownClause(rest: string): never {
  // The error quotes only the first UTF-8 byte of the letter, because upstream reads the template byte by byte.
  return failParsing(`unrecognized formatting clause "${Buffer.from(rest).toString("latin1")[0]}"`);
}

function format(template: string, args: CelList): string {
  let argIndex = 0;
  return template.replace(
    CLAUSE_PATTERN,
    (match: string, precisionText: string | undefined, letter: string | undefined, offset: number) => {
      if (letter === undefined) return "%";
      if (argIndex >= args.length) fail(`index ${argIndex} out of range`);
      if (match === "%") fail("unexpected end of string");

      const precision = precisionText === undefined ? undefined : parsePrecision(precisionText.slice(1), letter);
      const letterOffset = offset + match.length - 1;
      if (!Object.hasOwn(FORMATTERS, letter)) failUnknownClause(template.slice(letterOffset));
      return FORMATTERS[letter](args[argIndex++], precision);
    },
  );
}

export const TEXT_FORMAT: CelLibrary = { format };
