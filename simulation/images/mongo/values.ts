/**
 * Values of documents as JSON: `{ $oid }`, `{ $date }` and `{ $numberLong }` stand for types that JSON does not have,
 * as in MongoDB's Extended JSON.
 */

import { compareValues } from "../../../api/machinery/compare.js";
import { isRecord } from "../../../api/machinery/exact.js";
import { countWork, STEPS_PER_ITEM, withWorkLimit } from "../../../api/machinery/work.js";
import type { Process } from "../../program.js";

export type MongoValue = string | number | boolean | null | undefined | readonly MongoValue[] | MongoDocument;
export interface MongoDocument {
  readonly [name: string]: MongoValue;
}

export const isDocument = (value: unknown): value is MongoDocument => isRecord(value);

/** The Extended JSON type of a value, if it has one. */
export const extendedJsonType = (value: MongoValue): string | undefined => {
  const [name = "", ...more] = isDocument(value) ? Object.keys(value) : [];
  return more.length === 0 && /^\$(?:oid|date|numberLong|timestamp)$/.test(name) ? name : undefined;
};

export const long = (value: number): MongoDocument => ({ $numberLong: String(value) });
export const date = (ms: number): MongoDocument => ({ $date: new Date(ms).toISOString() });

/** Generates an ObjectId: a 4-byte timestamp in seconds, followed by 8 random bytes. */
export function objectId(process: Process): MongoDocument {
  const seconds = Math.floor(process.now() / 1000);
  return { $oid: seconds.toString(16).padStart(8, "0") + process.random.hex(8) };
}

/** Unwraps an Extended JSON value to its string or number, for comparison. */
function unwrapSpecialType(value: MongoValue): MongoValue | bigint {
  const type = extendedJsonType(value);
  if (!type) return value;
  const inner = (value as MongoDocument)[type];
  const isLong = type === "$numberLong" && typeof inner === "string" && /^-?\d+$/.test(inner);
  return isLong ? BigInt(inner) : inner;
}

const isNumeric = (value: unknown): value is number | bigint => typeof value === "number" || typeof value === "bigint";

export const isSame = (a: MongoValue, b: MongoValue): boolean =>
  JSON.stringify(a ?? null) === JSON.stringify(b ?? null) || compare(a, b) === 0;

/** Compares two values, returning a negative number if `a` comes first. Returns undefined if their types differ. */
export function compare(a: MongoValue, b: MongoValue): number | undefined {
  const left = unwrapSpecialType(a);
  const right = unwrapSpecialType(b);
  if (typeof left === "bigint" && typeof right === "bigint") return Number(left - right);
  if (isNumeric(left) && isNumeric(right)) return Number(left) - Number(right);
  if (typeof left !== "string" || typeof right !== "string" || extendedJsonType(a) !== extendedJsonType(b))
    return undefined;
  return compareValues(left, right);
}

/** `JSON.stringify` under the work limit. A script's value can share its parts, and so be exponentially large. */
export function stringifyWithLimit(value: unknown, indent = 0): string {
  const countPart = (_key: string, part: unknown): unknown => {
    countWork(STEPS_PER_ITEM + (typeof part === "string" ? part.length : 0));
    return part;
  };
  return withWorkLimit("expression", () => JSON.stringify(value, countPart, indent));
}
