/**
 * The functions of the language itself, and of optional values. Sources: cel-go common/stdlib/standard.go,
 * cel/library.go.
 */
import { goRegExp, RegExpError } from "../../regexp/index.js";
import { CONVERSIONS } from "./conversions.js";
import { type CelMap, isMap, mapEntries, mapGet, mapSize } from "./maps.js";
import { Optional } from "./optional.js";
import { goText } from "./text.js";
import { TIME_FUNCTIONS, timePart } from "./time.js";
import {
  type CelDuration,
  type CelLibrary,
  type CelList,
  type CelValue,
  codePointCount,
  Double,
  fail,
  Timestamp,
  TypeValue,
  typeName,
  Uint,
} from "./values.js";

function size(value: CelValue): number {
  if (typeof value === "string") return codePointCount(value);
  if (Array.isArray(value) || value instanceof Uint8Array) return value.length;
  return isMap(value) ? mapSize(value) : fail("no such overload: size");
}

const stringPredicate =
  (test: (text: string, part: string) => boolean) =>
  (text: CelValue, part: CelValue): boolean =>
    typeof text === "string" && typeof part === "string" ? test(text, part) : fail("no such overload");

function matches(text: string, pattern: string): boolean {
  try {
    return goRegExp(pattern).test(text);
  } catch (error) {
    if (error instanceof RegExpError) return fail(error.message);
    throw error;
  }
}

/** Functions that accept any arguments and report wrong types themselves. */
export const UNGUARDED_FUNCTIONS: CelLibrary = {
  size,
  contains: stringPredicate((text, part) => text.includes(part)),
  startsWith: stringPredicate((text, part) => text.startsWith(part)),
  matches: stringPredicate(matches),
  endsWith: stringPredicate((text, part) => text.endsWith(part)),
  dyn: (value: CelValue) => value,
  type: (value: CelValue) => new TypeValue(typeName(value)),
};

/** Go's zero time, January 1 of the year 1, in nanoseconds since the Unix epoch. */
const ZERO_TIME_NS = -62_135_596_800_000_000_000n;

/** Whether a value is the zero value of its type. Source: traits.Zeroer. */
function isZero(value: CelValue): boolean {
  if (typeof value !== "object") return !value;
  if (value === null) return true;
  if (Array.isArray(value) || value instanceof Uint8Array) return value.length === 0;
  if (value instanceof Double || value instanceof Uint) return Number(value.value) === 0;
  if (value instanceof Timestamp) return value.ns === ZERO_TIME_NS;
  if (isMap(value)) return mapSize(value) === 0;
  return typeName(value) === "google.protobuf.Duration" && (value as CelDuration).ns === 0n;
}

const unwrap = (list: readonly Optional[]): CelList =>
  list.flatMap((item) => (item.content === undefined ? [] : [item.content]));
const toOptional = (value: CelValue | undefined): Optional =>
  value === undefined ? Optional.none : Optional.of(value);

/**
 * Inserts an entry in place. This is safe because only macros call it, on a map that they created. Source:
 * common/types/map.go InsertMapKeyValue.
 */
function insert(map: CelMap, key: CelValue, value: CelValue): CelMap {
  if (mapGet(map, key) !== undefined) fail(`insert failed: key ${goText(key)} already exists`);
  map.set(key, value);
  return map;
}

/** Implements both forms of `cel.@mapInsert`: `(map, key, value)`, and `(map, otherMap)`, which inserts all entries. */
function insertEntryOrMap(map: CelMap, keyOrMap: CelValue, value?: CelValue): CelMap {
  if (value !== undefined || !isMap(keyOrMap)) return insert(map, keyOrMap, value as CelValue);
  for (const [entryKey, entryValue] of mapEntries(keyOrMap)) insert(map, entryKey, entryValue);
  return map;
}

export const STANDARD_FUNCTIONS: CelLibrary = {
  ...CONVERSIONS,
  ...Object.fromEntries(
    TIME_FUNCTIONS.map((name) => [
      name,
      (value: Timestamp | CelDuration, zone?: string) => timePart(name, value, zone),
    ]),
  ),
  "cel.@mapInsert": insertEntryOrMap,
  first: (list: CelList) => toOptional(list[0]),
  last: (list: CelList) => toOptional(list[list.length - 1]),
  hasValue: (value: Optional) => value.content !== undefined,
  value: (value: Optional) => value.value,
  "optional.none": () => Optional.none,
  "optional.of": (value: CelValue) => Optional.of(value),
  "optional.ofNonZeroValue": (value: CelValue) => (isZero(value) ? Optional.none : Optional.of(value)),
  "optional.unwrap": unwrap,
  unwrapOpt: unwrap,
};
