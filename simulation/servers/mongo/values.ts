/**
 * Values of documents as JSON: `{ $oid }`, `{ $date }` and `{ $numberLong }` stand for types that JSON does not have,
 * as in MongoDB's Extended JSON.
 */

import { createHash } from "node:crypto";
import { isRecord } from "../../../api/machinery/exact.js";
import { countWork, STEPS_PER_ITEM, withWorkLimit } from "../../../api/machinery/work.js";
import type { Process } from "../../kernel/program.js";

export type MongoValue = string | number | boolean | null | undefined | readonly MongoValue[] | MongoDocument;
export interface MongoDocument {
  readonly [name: string]: MongoValue;
}

export const isDocument = (value: unknown): value is MongoDocument => isRecord(value);

/** The Extended JSON type of a value, if it has one. */
export const extendedJsonType = (value: MongoValue): string | undefined => {
  const [name = "", ...more] = isDocument(value) ? Object.keys(value) : [];
  return more.length === 0 && /^\$(?:oid|date|numberInt|numberLong|timestamp)$/.test(name) ? name : undefined;
};

/** Whether a value is a document, and not a special type such as a date. */
export const isPlainDocument = (value: unknown): value is MongoDocument =>
  isDocument(value) && !extendedJsonType(value);

export const long = (value: number | bigint): MongoDocument => ({ $numberLong: String(value) });
export const date = (ms: number): MongoDocument => ({ $date: new Date(ms).toISOString() });

export const digestOf = (text: string): string => createHash("sha256").update(text).digest("hex");

const lastIdSuffixes = new WeakMap<Process, bigint>();

/**
 * Generates an ObjectId: a 4-byte timestamp in seconds, followed by 8 bytes that count up from a random start. So the
 * IDs of one process sort in the order of their creation.
 */
export function objectId(process: Process): MongoDocument {
  const seconds = Math.floor(process.now() / 1000);
  const suffix = BigInt.asUintN(64, (lastIdSuffixes.get(process) ?? BigInt(`0x${process.random.hex(8)}`)) + 1n);
  lastIdSuffixes.set(process, suffix);
  return { $oid: seconds.toString(16).padStart(8, "0") + suffix.toString(16).padStart(16, "0") };
}

/** MongoDB's sort order of types. All numbers have the same rank. */
const TYPE_RANKS = {
  null: 0,
  int: 1,
  long: 1,
  double: 1,
  string: 2,
  object: 3,
  array: 4,
  objectId: 5,
  bool: 6,
  date: 7,
};

/** A missing value counts as null. mongosh sends a number as an int if it fits. */
export function bsonType(value: MongoValue): keyof typeof TYPE_RANKS {
  if (value === null || value === undefined) return "null";
  if (typeof value === "number") return (value | 0) === value ? "int" : "double";
  if (typeof value === "string") return "string";
  if (typeof value === "boolean") return "bool";
  if (Array.isArray(value)) return "array";
  const type = extendedJsonType(value);
  // Earlier releases stored any value under these names.
  if (!type || typeof Object.values(value)[0] !== "string") return "object";
  if (type === "$oid") return "objectId";
  if (type === "$date") return "date";
  return /^-?\d+$/.test(specialText(value)) ? "long" : "object";
}

/** A special type keeps its text in its only field. */
export const specialText = (value: unknown): string => String(Object.values(value ?? {})[0]);

/** Returns undefined for a value that is not a number. */
export function numericValue(value: MongoValue): number | bigint | undefined {
  if (typeof value === "number") return value;
  return bsonType(value) === "long" ? BigInt(specialText(value)) : undefined;
}

const compareTypes = (a: MongoValue, b: MongoValue): number => TYPE_RANKS[bsonType(a)] - TYPE_RANKS[bsonType(b)];
const compareUtf8 = (a: string, b: string): number => (a === b ? 0 : Buffer.compare(Buffer.from(a), Buffer.from(b)));

export const isComparable = (a: MongoValue, b: MongoValue): boolean => compareTypes(a, b) === 0;
export const isSame = (a: MongoValue, b: MongoValue): boolean => compare(a, b) === 0;

function compareFields(a: MongoValue, b: MongoValue): number {
  const [left, right] = [Object.entries(a ?? {}), Object.entries(b ?? {})];
  for (const [index, [name, value]] of left.slice(0, right.length).entries()) {
    const [otherName, other] = right[index];
    const order = compareTypes(value, other) || compareUtf8(name, otherName) || compare(value, other);
    if (order) return order;
  }
  return left.length - right.length;
}

/** Returns a negative number if `a` comes first. Source: "Comparison/Sort Order" in MongoDB's manual. */
export function compare(a: MongoValue, b: MongoValue): number {
  if (!isComparable(a, b)) return compareTypes(a, b);
  const [left, right] = [numericValue(a), numericValue(b)];
  if (left !== undefined && right !== undefined) return Number(left > right) - Number(left < right);
  if (typeof a === "string") return compareUtf8(a, String(b));
  if (typeof a === "boolean") return Number(a) - Number(b);
  if (bsonType(a) === "date") return Date.parse(specialText(a)) - Date.parse(specialText(b));
  return compareFields(a, b);
}

/** Formats a value as the server's error messages do. */
export function describeBson(value: MongoValue): string {
  if (Array.isArray(value)) return value.length === 0 ? "[]" : `[ ${value.map(describeBson).join(", ")} ]`;
  switch (bsonType(value)) {
    case "string":
      return `"${value}"`;
    case "double":
      return Number.isInteger(value) ? `${value}.0` : String(value);
    case "long":
      return specialText(value);
    case "objectId":
      return `ObjectId('${specialText(value)}')`;
    case "date":
      return `new Date(${Date.parse(specialText(value))})`;
    case "object": {
      const fields = Object.entries(value ?? {}).map(([name, field]) => `${name}: ${describeBson(field)}`);
      return fields.length === 0 ? "{}" : `{ ${fields.join(", ")} }`;
    }
    default:
      return String(value);
  }
}

/** `JSON.stringify` under the work limit. A script's value can share its parts, and so be exponentially large. */
export function stringifyWithLimit(
  value: unknown,
  indent: number | string = 0,
  convert = (part: unknown): unknown => part,
): string {
  const countPart = (_key: string, part: unknown): unknown => {
    countWork(STEPS_PER_ITEM + (typeof part === "string" ? part.length : 0));
    return convert(part);
  };
  return withWorkLimit("expression", () => JSON.stringify(value, countPart, indent));
}
