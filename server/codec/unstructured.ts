/**
 * Converts an untyped object, such as the result of a strategic merge, to a struct. Errors match those of
 * apimachinery's unstructured converter. That converter checks fields in struct order, stops at the first wrong type,
 * and reports unknown fields sorted. Source: pkg/runtime/converter.go.
 */

import { dropUnknown } from "../../api/kinds/apiextensions/objects/prune.js";
import { fieldsOf, goType, requireStructFact } from "../../api/kinds/schema/index.js";
import type { KindSchema } from "../../api/kinds/schema/schema.js";
import type { GoSpecial, TypeRef } from "../../api/kinds/schema/types.js";
import { DecodeError } from "../../api/machinery/decode-error.js";
import { NumberText, RawJson } from "../../api/machinery/exact.js";
import type { ExactJson } from "../../api/machinery/json.js";
import { decodeCustom } from "./custom.js";
import { decodeLoosely, decodeValue } from "./decode.js";
import { fastDecodeState } from "./plan.js";
import type { Decoded } from "./run.js";
import { canonicalBase64, getOwnValue, InvalidSpecialValue, SPECIAL_DECODERS } from "./specials.js";

/** Like `decodeValue`, but reports errors as the unstructured converter does. `value` must be parsed JSON. */
export function fromUnstructured(schema: KindSchema, value: unknown): Decoded {
  // Decode a custom object without its schema, so that validation still sees the nulls in an applied object.
  if (!schema.builtIn) {
    const decoded = decodeCustom({ ...schema, structural: undefined }, value as ExactJson);
    if (schema.structural) dropUnknown(decoded.object, schema.structural);
    return decoded;
  }
  try {
    const decoded = decodeValue(schema, value);
    if (decoded.strictErrors.length === 0) return decoded;
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
  }
  // The regular decoder found a problem, so convert again to get the converter's errors.
  const unknownFieldErrors: string[] = [];
  const converted = convertStruct(schema.name, value, "", unknownFieldErrors);
  return {
    object: decodeLoosely(schema, converted),
    strictErrors: unknownFieldErrors.sort((a, b) => (a < b ? -1 : 1)),
  };
}

/** Returns the name of the reflect.Kind that Go would give an untyped JSON value. */
function goKindName(value: unknown): string {
  if (typeof value === "string") return "string";
  if (typeof value === "boolean") return "bool";
  if (typeof value === "bigint") return "int64";
  if (typeof value === "number") return Number.isSafeInteger(value) ? "int64" : "float64";
  if (value instanceof NumberText) return typeof toInt64OrFloat(value) === "bigint" ? "int64" : "float64";
  return Array.isArray(value) || (value instanceof RawJson && value.isArray) ? "slice" : "map";
}

/** Converts a number to a bigint if it is an int64, otherwise to a float. */
const toInt64OrFloat = ({ integer: exact, value }: NumberText): bigint | number =>
  exact !== undefined && BigInt.asIntN(64, exact) === exact ? exact : value;

/** Converts a value's numbers to the struct's field types. Returns the same reference if nothing changes. */
function convertStruct(name: string, value: unknown, path: string, unknownFieldErrors: string[]): unknown {
  if (goKindName(value) !== "map") throw new DecodeError(`cannot restore struct from: ${goKindName(value)}`);
  if (value instanceof RawJson) return value;

  const object = value as Record<string, unknown>;
  let result: Record<string, unknown> | undefined;
  const childPath = (key: string): string => (path ? `${path}.${key}` : key);
  const unknownNames = fastDecodeState.unknownFields?.[name];
  for (const field of requireStructFact(name).fields) {
    if (unknownNames?.includes(field.name)) continue;
    const input = getOwnValue(object, field.name);
    const converted = convertValue(field.type, input, childPath(field.name), unknownFieldErrors);
    if (converted === input) continue;
    result ??= { ...object };
    result[field.name] = converted;
  }

  const fields = fieldsOf(name);
  for (const key of Object.keys(object)) {
    if (!fields.has(key) || unknownNames?.includes(key)) unknownFieldErrors.push(`unknown field "${childPath(key)}"`);
  }
  return result ?? object;
}

/** Throws if a value is invalid for a type with custom JSON marshalling. The JSONSchemaProps unions are not checked. */
function checkSpecialValue(name: GoSpecial, value: unknown): void {
  if (name.startsWith("JSONSchemaProps")) return;
  const decoded = SPECIAL_DECODERS[name as keyof typeof SPECIAL_DECODERS](value as never);
  if (!(decoded instanceof InvalidSpecialValue)) return;
  if (typeof decoded.reason === "string") throw new DecodeError(decoded.reason);
  throw new DecodeError(`json: cannot unmarshal ${decoded.reason.value} into Go value of type ${decoded.reason.type}`);
}

function convertValue(type: TypeRef, value: unknown, path: string, unknownFieldErrors: string[]): unknown {
  if (value === null || value === undefined) return value;
  const kind = goKindName(value);
  switch (type.k) {
    case "scalar":
      return type.name === "bytes" ? convertBytes(value, kind) : convertScalar(type, value, kind);
    case "special":
      checkSpecialValue(type.name, value);
      return value;
    case "struct":
      return convertStruct(type.name, value, path, unknownFieldErrors);
    case "list":
      if (kind !== "slice") throw new DecodeError(`cannot restore slice from ${kind}`);
      return value instanceof RawJson
        ? value
        : (value as unknown[]).map((item, i) => convertValue(type.of, item, `${path}[${i}]`, unknownFieldErrors));
    case "map":
      if (kind !== "map") throw new DecodeError(`cannot restore map from ${kind}`);
      if (value instanceof RawJson) return value;
      return Object.fromEntries(
        Object.entries(value).map(([key, item]) => [key, convertValue(type.of, item, path, unknownFieldErrors)]),
      );
  }
}

const BITS: Readonly<Record<string, number>> = { int32: 32, int64: 64, uint32: 32, uint8: 8 };

/** Truncates an integer to a Go type by dropping the upper bits, as Go's conversions do. */
function truncateInteger(value: number | bigint, type: string): number | bigint {
  const bits = BITS[type];
  // A float outside the int64 range becomes the minimum int64.
  const wideValue = typeof value === "number" && Math.abs(value) >= 2 ** 63 ? -(2n ** 63n) : BigInt(value);
  const truncated = type.startsWith("u") ? BigInt.asUintN(bits, wideValue) : BigInt.asIntN(bits, wideValue);
  return Number.isSafeInteger(Number(truncated)) ? Number(truncated) : truncated;
}

/** Converts the value of a `[]byte` field, which may be a list of numbers or a base64 string. */
function convertBytes(value: unknown, kind: string): unknown {
  if (kind === "slice" && Array.isArray(value))
    return value.map((item) =>
      item === null ? 0 : convertScalar({ k: "scalar", name: "uint8" }, item, goKindName(item)),
    );
  if (kind !== "string") throw new DecodeError(`cannot restore slice from ${kind}`);
  const text = canonicalBase64(value as string);
  if (text instanceof InvalidSpecialValue) throw new DecodeError(`error decoding from json: ${text.reason as string}`);
  return value;
}

/** Converts the value of a string, boolean or numeric field. `kind` is the value's `goKindName`. */
function convertScalar(type: TypeRef & { k: "scalar" }, value: unknown, kind: string): unknown {
  const expectedKind = type.name === "string" || type.name === "bool" ? type.name : "number";
  if (expectedKind === kind) return value;
  if (expectedKind === "number" && (kind === "int64" || kind === "float64")) {
    const number = value instanceof NumberText ? toInt64OrFloat(value) : (value as number | bigint);
    if (type.name === "float64") return Number(number);
    if (typeof number === "bigint" || Number.isInteger(number)) return truncateInteger(number, type.name);
  }

  // The converter words the error differently if Go's reflection could convert the value (an integer to a string, or a
  // float to an integer), but the converter refuses to.
  const couldConvert =
    (kind === "int64" && expectedKind === "string") || (kind === "float64" && expectedKind === "number");
  if (couldConvert) throw new DecodeError(`cannot convert ${kind} to ${goType(type)}`);
  throw new DecodeError(`unrecognized type: ${type.name}`);
}
