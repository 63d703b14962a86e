/** Conversions between types. Source: cel-go common/types: ConvertToType of each type; Go's strconv. */
import { parseInt64 } from "../../machinery/int64.js";
import { unlessThrows } from "../../machinery/unless-throws.js";
import { durationText, goNumber } from "./text.js";
import { parseDuration, parseTimestamp, timestampOf, timestampText } from "./time.js";
import {
  CelDuration,
  type CelLibrary,
  type CelValue,
  Double,
  fail,
  intOf,
  SpecialValue,
  Timestamp,
  typeName,
  Uint,
} from "./values.js";

const NANOS_PER_SECOND = 1_000_000_000n;

const conversionError = (value: CelValue, to: string): never =>
  fail(`type conversion error from '${typeName(value)}' to '${to}'`);

/** Converts a timestamp to Unix seconds, rounded down. */
function unixSeconds({ ns }: Timestamp): bigint {
  const nonNegativeRemainder = ((ns % NANOS_PER_SECOND) + NANOS_PER_SECOND) % NANOS_PER_SECOND;
  return (ns - nonNegativeRemainder) / NANOS_PER_SECOND;
}

function toInt(value: CelValue): CelValue {
  if (typeof value === "number" || typeof value === "bigint") return value;
  if (typeof value === "string") return parseInt64(value) ?? conversionError(value, "int");
  if (value instanceof Uint) return intOf(value.value);
  // Reject exactly ±2^63 too, because integers just outside the int64 range round to those same doubles.
  if (value instanceof Double)
    return Math.abs(value.value) < 2 ** 63 ? intOf(BigInt(Math.trunc(value.value))) : fail("integer overflow");
  if (value instanceof Timestamp) return intOf(unixSeconds(value));
  return value instanceof CelDuration ? intOf(value.ns) : conversionError(value, "int");
}

function toUint(value: CelValue): CelValue {
  const checkedUint = (n: bigint): Uint => (n < 0n || n >= 2n ** 64n ? fail("unsigned integer overflow") : new Uint(n));
  if (value instanceof Uint) return value;
  if (typeof value === "number" || typeof value === "bigint") return checkedUint(BigInt(value));
  if (value instanceof Double)
    return Number.isFinite(value.value) && value.value >= 0
      ? checkedUint(BigInt(Math.trunc(value.value)))
      : fail("unsigned integer overflow");
  if (typeof value !== "string" || !/^\d{1,400}$/.test(value) || BigInt(value) >= 2n ** 64n)
    return conversionError(value, "uint");
  return new Uint(BigInt(value));
}

const DECIMAL_FLOAT = /^[+-]?(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?$/i;

/** Parses a hexadecimal float, such as `0x1.8p3`. Returns undefined if it is invalid. */
function parseHexFloat(digits: string): number | undefined {
  const hex = /^([+-]?)0x([0-9a-f]*)(?:\.([0-9a-f]*))?p([+-]?\d+)$/i.exec(digits);
  if (!hex) return undefined;
  const [, sign, integerPart = "", fraction = "", power] = hex;
  if (integerPart + fraction === "") return undefined;
  // The exponent is binary, and each fraction digit is 4 bits.
  const magnitude = Number(`0x${integerPart}${fraction}`) * 2 ** (Number(power) - 4 * fraction.length);
  return sign === "-" ? -magnitude : magnitude;
}

/** Parses a float like Go's strconv.ParseFloat. Returns undefined if it is invalid or out of range. */
function parseFloat64(text: string): number | undefined {
  const special = /^([+-]?)(?:(inf(?:inity)?)|nan)$/i.exec(text);
  if (special) {
    const [, sign, infinity] = special;
    if (infinity) return sign === "-" ? Number.NEGATIVE_INFINITY : Number.POSITIVE_INFINITY;
    return sign ? undefined : Number.NaN;
  }

  // An underscore may appear only between two digits, or after 0x.
  if (/_(?![0-9a-f])|(?<![0-9a-fx])_/i.test(text)) return undefined;
  const digits = text.replaceAll("_", "");
  const value = DECIMAL_FLOAT.test(digits) ? Number(digits) : parseHexFloat(digits);
  return Number.isFinite(value) ? value : undefined;
}

function toDouble(value: CelValue): CelValue {
  if (value instanceof Double) return value;
  if (value instanceof Uint) return new Double(Number(value.value));
  if (typeof value === "number" || typeof value === "bigint") return new Double(Number(value));
  const number = typeof value === "string" ? parseFloat64(value) : undefined;
  return number === undefined ? conversionError(value, "double") : new Double(number);
}

const UTF8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

function decodeUtf8(bytes: Uint8Array): string {
  return unlessThrows(() => UTF8.decode(bytes)) ?? fail("invalid UTF-8 in bytes, cannot convert to string");
}

/** Converts a value to a string. Library types use their `toString` method. */
function toText(value: CelValue): CelValue {
  if (typeof value !== "object" || value === null) return String(value);
  if (value instanceof Double) return goNumber(value.value);
  if (value instanceof Uint) return String(value.value);
  if (value instanceof Timestamp) return timestampText(value);
  if (value instanceof CelDuration) return durationText(value);
  if (value instanceof Uint8Array) return decodeUtf8(value);
  return value instanceof SpecialValue ? String(value) : conversionError(value, "string");
}

const BOOLS: Readonly<Record<string, boolean>> = {
  ...Object.fromEntries(["1", "t", "T", "TRUE", "true", "True"].map((text) => [text, true])),
  ...Object.fromEntries(["0", "f", "F", "FALSE", "false", "False"].map((text) => [text, false])),
};

function toBool(value: CelValue): CelValue {
  if (typeof value !== "string") return value;
  return Object.hasOwn(BOOLS, value) ? BOOLS[value] : conversionError(value, "bool");
}

function toTimestamp(value: CelValue): CelValue {
  if (typeof value === "number" || typeof value === "bigint") return timestampOf(BigInt(value) * NANOS_PER_SECOND);
  if (typeof value !== "string") return value;
  const time = parseTimestamp(value);
  return time ? timestampOf(time.ns, time.utcOffsetSeconds) : conversionError(value, "google.protobuf.Timestamp");
}

function toDuration(value: CelValue): CelValue {
  if (value instanceof CelDuration) return value;
  const ns = typeof value === "string" ? parseDuration(value) : undefined;
  return ns === undefined ? conversionError(value, "google.protobuf.Duration") : new CelDuration(ns);
}

export const CONVERSIONS: CelLibrary = {
  bool: toBool,
  bytes: (value: CelValue) => (typeof value === "string" ? Buffer.from(value) : value),
  double: toDouble,
  duration: toDuration,
  int: toInt,
  string: toText,
  timestamp: toTimestamp,
  uint: toUint,
};
