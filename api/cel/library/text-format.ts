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
import { CLAUSES } from "../formatting.js";
import { fixed, scientific } from "./numbers.js";

type FormatClause = (value: CelValue, precision: number | undefined) => string;

const DEFAULT_PRECISION = 6;

const failClause = (clause: string, value: CelValue): never =>
  fail(`error during formatting: ${CLAUSES[clause]?.[0]}, was given ${typeName(value)}`);

function wholeNumber(value: CelValue): bigint | undefined {
  if (value instanceof Uint) return value.value;
  return typeof value === "number" || typeof value === "bigint" ? BigInt(value) : undefined;
}

function converted(value: CelValue): string {
  if (value instanceof TypeValue) return value.name;
  try {
    return (CONVERSIONS.string as (value: CelValue) => string)(value);
  } catch (e) {
    if (e instanceof CelError)
      fail(`error during formatting: could not convert argument ${quote(e.message)} to string`);
    throw e;
  }
}

function text(value: CelValue): string {
  if (value === null) return "null";
  if (Array.isArray(value)) return `[${value.map(literal).join(", ")}]`;
  if (isMap(value)) return mapText(Array.from(mapEntries(value)));
  const isKnown =
    typeof value !== "object" ||
    [Double, Uint, Timestamp, CelDuration, TypeValue, Uint8Array].some((type) => value instanceof type);
  return isKnown ? converted(value) : failClause("s", value);
}

function mapText(entries: readonly (readonly [CelValue, CelValue])[]): string {
  const pairs = entries.map(([key, value]) => {
    const isKey = typeof key === "string" || typeof key === "boolean" || wholeNumber(key) !== undefined;
    if (!isKey) fail(`error during formatting: no formatting function for map key of type ${typeName(key)}`);
    return [literal(key), literal(value)] as const;
  });
  const bytes = new Map(pairs.map(([key]) => [key, Buffer.from(key)]));
  pairs.sort(([a], [b]) => Buffer.compare(bytes.get(a) as Buffer, bytes.get(b) as Buffer));
  return `{${pairs.map((pair) => pair.join(":")).join(", ")}}`;
}

/** Formats a list element or map entry as a CEL literal. */
function literal(value: CelValue): string {
  if (typeof value === "string") return quote(value);
  if (value instanceof Uint8Array) return `b${quote(text(value))}`;
  if (value instanceof Timestamp) return `timestamp(${quote(text(value))})`;
  if (value instanceof CelDuration) return `duration(${quote(text(value))})`;
  if (value instanceof Double)
    return Number.isFinite(value.value) ? fixed(value.value, DEFAULT_PRECISION, false) : quote(converted(value));
  const isKnown =
    typeof value !== "object" ||
    value === null ||
    Array.isArray(value) ||
    isMap(value) ||
    value instanceof Uint ||
    value instanceof TypeValue;
  return isKnown ? text(value) : fail(`error during formatting: no formatting function for ${typeName(value)}`);
}

const SPECIAL: Readonly<Record<string, number>> = {
  NaN: Number.NaN,
  Infinity: Number.POSITIVE_INFINITY,
  "-Infinity": Number.NEGATIVE_INFINITY,
};

function double(clause: string, value: CelValue): number {
  if (value instanceof Double) return value.value;
  return typeof value === "string" && Object.hasOwn(SPECIAL, value) ? SPECIAL[value] : failClause(clause, value);
}

const inBase =
  (clause: string, base: number): FormatClause =>
  (value) =>
    (wholeNumber(value) ?? failClause(clause, value)).toString(base);

const hex: FormatClause = (value) =>
  typeof value === "string" || value instanceof Uint8Array
    ? Buffer.from(value as string).toString("hex")
    : inBase("x", 16)(value, undefined);

const FORMATTERS: Readonly<Record<string, FormatClause>> = {
  b: (value) => (typeof value === "boolean" ? String(Number(value)) : inBase("b", 2)(value, undefined)),
  d: inBase("d", 10),
  // Upstream reads the precision as a width.
  e: (value, precision = DEFAULT_PRECISION) => scientific(double("e", value)).padStart(precision),
  f: (value, precision = DEFAULT_PRECISION) => fixed(double("f", value), precision, true),
  o: inBase("o", 8),
  s: text,
  x: hex,
  X: (value, precision) => hex(value, precision).toUpperCase(),
};

const CLAUSE = /%(?:%|(\.\d*)?([\s\S]?))/g;

function format(template: string, args: CelList): string {
  let next = 0;
  return template.replace(
    CLAUSE,
    (all: string, precision: string | undefined, letter: string | undefined, at: number) => {
      if (letter === undefined) return "%";
      if (next >= args.length) fail(`index ${next} out of range`);
      if (all === "%") fail("unexpected end of string");
      const failed = (reason: string): never => fail(`could not parse formatting clause: ${reason}`);
      const digits = precision?.slice(1);
      if (letter === "" && digits !== undefined)
        failed("error while parsing precision: could not find end of precision specifier");
      const wrong =
        digits === "" ? "invalid syntax" : Number(digits ?? 0) >= 2 ** 63 ? "value out of range" : undefined;
      if (digits !== undefined && wrong)
        failed(
          `error while parsing precision: error while converting precision to integer: strconv.Atoi: parsing ${quote(digits)}: ${wrong}`,
        );
      const formatter = Object.hasOwn(FORMATTERS, letter) ? FORMATTERS[letter] : undefined;
      // Upstream reads bytes, not characters.
      if (!formatter)
        return failed(
          `unrecognized formatting clause "${Buffer.from(template.slice(at + all.length - 1)).toString("latin1")[0]}"`,
        );
      return formatter(args[next++], digits === undefined ? undefined : Number(digits));
    },
  );
}

export const TEXT_FORMAT: CelLibrary = { format };
