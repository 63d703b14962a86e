/** Validates and canonicalizes Go types with custom JSON marshalling. */

import type { GoSpecial } from "../../api/kinds/schema/types.js";
import { canonicalMicroTime, canonicalTime, formatDuration, parseDuration } from "../../api/kinds/time.js";
import { messageOrRethrow } from "../../api/machinery/engine-errors.js";
import { stringifyLossless } from "../../api/machinery/exact.js";
import { type ExactJson, JsonEntries, NumberText, RawJson, toPlainJson } from "../../api/machinery/json.js";
import { canonicalQuantity } from "../../api/machinery/quantity.js";
import { withSortedKeys } from "../../api/machinery/sorted-keys.js";
import type { TypeMismatch } from "./tracker.js";

/** A decoding failure: a complete message, or a type mismatch to which the caller adds the field path. */
export class InvalidSpecialValue {
  constructor(readonly reason: string | TypeMismatch) {}
}

/** Returns Go's name for a value's JSON type. `withNumber` appends a number's literal, as some Go errors do. */
export function jsonTypeName(value: unknown, withNumber = false): string {
  if (typeof value === "string") return "string";
  if (typeof value === "boolean") return "bool";
  if (typeof value === "number" || typeof value === "bigint") return withNumber ? `number ${value}` : "number";
  if (value instanceof NumberText) return withNumber ? `number ${value.text}` : "number";
  return Array.isArray(value) || (value instanceof RawJson && value.isArray) ? "array" : "object";
}

const typeMismatch = (value: ExactJson, type: string, withNumber = false): InvalidSpecialValue =>
  new InvalidSpecialValue({ value: jsonTypeName(value, withNumber), type, field: [] });

function catchAsInvalid<T>(read: () => T): T | InvalidSpecialValue {
  try {
    return read();
  } catch (error) {
    return new InvalidSpecialValue(messageOrRethrow(error));
  }
}

function decodeQuantity(value: ExactJson): unknown {
  // Go parses a quantity from the JSON text without checking its type, so there is no type mismatch error here.
  if (typeof value === "string") {
    const text = value.trim();
    return catchAsInvalid(() => canonicalQuantity(text));
  }
  if (value instanceof NumberText) return catchAsInvalid(() => canonicalQuantity(value.text));
  // No object or array is a valid quantity, so "{" stands in for its text.
  return catchAsInvalid(() => canonicalQuantity(typeof value === "object" ? "{" : String(value)));
}

function decodeIntOrString(value: ExactJson): unknown {
  if (typeof value === "string") return value;
  const isInt32 = typeof value === "number" && Number.isInteger(value) && value >= -(2 ** 31) && value < 2 ** 31;
  if (isInt32) return value;
  return typeMismatch(value, "int32", true);
}

/** Reads an own property, so that user-supplied keys such as "constructor" do not match inherited properties. */
export function getOwnValue(object: Readonly<Record<string, unknown>> | undefined, key: string): unknown {
  const value = object?.[key];
  return value === undefined || Object.hasOwn(object as object, key) ? value : undefined;
}

/** True for values that JSON.parse could have made. */
function isPlain(value: ExactJson): boolean {
  if (value === null || typeof value !== "object") return typeof value !== "bigint";
  if (value instanceof NumberText || value instanceof JsonEntries || value instanceof RawJson) return false;
  return Array.isArray(value) ? value.every(isPlain) : Object.values(value).every(isPlain);
}

/** Decodes a free-form field losslessly. */
const decodeRaw = (value: ExactJson): unknown => {
  if (isPlain(value)) return value;
  return value instanceof RawJson ? value : new RawJson(stringifyLossless(value));
};

/** Caches the FieldsV1 values that are known to be plain JSON. */
export const plainFields = new WeakSet<object>();

/** Decodes a FieldsV1 value. These values are immutable, so each is checked only once. */
function decodeFieldsV1(value: ExactJson): unknown {
  if (typeof value === "object" && value !== null && plainFields.has(value)) return value;
  const result = decodeRaw(value);
  if (typeof result === "object" && result !== null && result === value) plainFields.add(result);
  return result;
}

type SpecialDecoder = (value: ExactJson) => unknown;

/**
 * Decoders for the special types, except the JSONSchemaProps unions that plan.ts handles. They are never called with
 * null, and return undefined for the zero value.
 */
export const SPECIAL_DECODERS: Readonly<Record<Exclude<GoSpecial, `JSONSchemaProps${string}`>, SpecialDecoder>> = {
  Time: (value) =>
    typeof value === "string" ? catchAsInvalid(() => canonicalTime(value) ?? undefined) : typeMismatch(value, "string"),
  MicroTime: (value) =>
    typeof value === "string"
      ? catchAsInvalid(() => canonicalMicroTime(value) ?? undefined)
      : typeMismatch(value, "string"),
  Duration: (value) =>
    typeof value === "string"
      ? catchAsInvalid(() => formatDuration(parseDuration(value)))
      : typeMismatch(value, "string"),
  Quantity: decodeQuantity,
  IntOrString: decodeIntOrString,
  RawExtension: decodeRaw,
  FieldsV1: decodeFieldsV1,
  // A `JSON` value is stored parsed, and not as raw text. Source: apiextensions conversion.go
  // Convert_v1_JSON_To_apiextensions_JSON.
  JSON: (value) => withSortedKeys(toPlainJson(value)),
};

/** The serialized zero value of each special type. */
export const SPECIAL_ZERO: Readonly<Record<GoSpecial, unknown>> = {
  Time: null,
  MicroTime: null,
  Duration: "0s",
  Quantity: "0",
  IntOrString: 0,
  RawExtension: null,
  FieldsV1: null,
  JSON: null,
  JSONSchemaPropsOrBool: false,
  JSONSchemaPropsOrArray: null,
  JSONSchemaPropsOrStringArray: null,
};

const PADDING = "=".charCodeAt(0);
/**
 * Matches base64 that is already canonical: correctly padded, with the unused bits of its last character set to zero.
 */
const CANONICAL_BASE64 = /^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/][AQgw]==|[A-Za-z0-9+/]{2}[AEIMQUYcgkosw048]=)?$/;

const isNewline = (byte: number): boolean => byte === 0x0a || byte === 0x0d;

function skipNewlines(bytes: Buffer, start: number): number {
  let offset = start;
  while (offset < bytes.length && isNewline(bytes[offset])) offset++;
  return offset;
}

/**
 * Checks that only padding remains from `start`: "==" if the last group has two characters, or "=" if it has three.
 * Otherwise returns the offset that Go reports.
 */
function findPaddingError(bytes: Buffer, start: number, groupLength: number): number | undefined {
  if (bytes[start] !== PADDING || groupLength < 2) return start;
  let offset = skipNewlines(bytes, start + 1);
  if (groupLength === 2) {
    if (offset === bytes.length) return offset;
    if (bytes[offset] !== PADDING) return offset - 1;
    offset = skipNewlines(bytes, offset + 1);
  }
  return offset < bytes.length ? offset : undefined;
}

/** Returns the offset that Go reports for invalid base64, or undefined if the input is valid. */
function findBase64Error(bytes: Buffer): number | undefined {
  // The number of characters so far in the current group of four.
  let groupLength = 0;
  for (let offset = 0; offset < bytes.length; offset++) {
    const byte = bytes[offset];
    if (isNewline(byte)) continue;
    if (!/[A-Za-z0-9+/]/.test(String.fromCharCode(byte))) return findPaddingError(bytes, offset, groupLength);
    groupLength = (groupLength + 1) % 4;
  }
  // If the last group is incomplete, report the offset at which it would start if it contained no newlines.
  return groupLength === 0 ? undefined : bytes.length - groupLength;
}

/**
 * Canonicalizes standard base64, ignoring newlines as Go does. Invalid input yields an error with its offset. Source:
 * encoding/base64 decodeQuantum.
 */
export function canonicalBase64(text: string): string | InvalidSpecialValue {
  if (CANONICAL_BASE64.test(text)) return text;
  const errorOffset = findBase64Error(Buffer.from(text));
  if (errorOffset !== undefined) return new InvalidSpecialValue(`illegal base64 data at input byte ${errorOffset}`);
  return Buffer.from(text, "base64").toString("base64");
}
