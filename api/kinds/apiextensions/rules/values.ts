/**
 * Converts JSON values to CEL values according to their schema. Most values need no conversion. An object is copied
 * only if a rule reads one of its fields and that field must be converted. Source: apiserver
 * pkg/cel/common/valuesunstructured.go.
 */
import { UnorderedList } from "../../../cel/evaluate/lists.js";
import { parseDuration, parseTimestamp } from "../../../cel/evaluate/time.js";
import {
  CelDuration,
  CelError,
  type CelValue,
  Double,
  type PlainMap,
  Timestamp,
} from "../../../cel/evaluate/values.js";
import { ExactEntries, isRecord, NumberText, RawJson } from "../../../machinery/exact.js";
import { int64 } from "../../../machinery/int64.js";
import type { Structural } from "../../schema/schema.js";
import { withObjectMeta } from "./metadata.js";
import { isEmbedded } from "./types.js";
import { ENTIRE_VALUE, type FieldUsage } from "./uses.js";

/** Converts a value. A conversion error is returned as a value, so it surfaces only if an expression reads it. */
type ValueReader = (value: CelValue) => CelValue | CelError;

const DAY_NS = 86_400_000_000_000n;
/**
 * The units of a duration. A word names a unit if it is one of its symbols, or starts with its prefix, as `seconds`
 * does.
 */
const UNITS: readonly { readonly symbols: readonly string[]; readonly prefix: string; readonly ns: bigint }[] = [
  { symbols: ["ns"], prefix: "nano", ns: 1n },
  { symbols: ["us", "µs"], prefix: "micro", ns: 1000n },
  { symbols: ["ms"], prefix: "milli", ns: 1_000_000n },
  { symbols: ["s"], prefix: "sec", ns: 1_000_000_000n },
  { symbols: ["m"], prefix: "min", ns: 60_000_000_000n },
  { symbols: ["h", "hr"], prefix: "hour", ns: 3_600_000_000_000n },
  { symbols: ["d"], prefix: "day", ns: DAY_NS },
  { symbols: ["w", "wk"], prefix: "week", ns: 7n * DAY_NS },
];

const COUNT_AND_UNIT = /(\d+)[\t\n\f\r ]*([A-Za-z\u00b5]+)/g;

/** Adds up terms such as `3 days`, in nanoseconds. Returns undefined if no term has a known unit. */
function parseScalaDuration(text: string): bigint | undefined {
  let total: bigint | undefined;
  for (const [, count = "", unitText = ""] of text.matchAll(COUNT_AND_UNIT)) {
    const word = unitText.toLowerCase();
    const unit = UNITS.find(({ symbols, prefix }) => symbols.includes(word) || word.startsWith(prefix));
    if (unit) total = BigInt.asIntN(64, (total ?? 0n) + BigInt(count) * unit.ns);
  }
  return total;
}

/**
 * Parses a duration in Go syntax (`1h30m`) or Scala syntax (`3 days`). Source: kube-openapi
 * pkg/validation/strfmt/duration.go.
 */
function readDuration(text: string): CelValue | CelError {
  const ns = parseDuration(text) ?? parseScalaDuration(text);
  return ns === undefined
    ? new CelError(`Invalid duration ${text}: unable to parse ${text} as duration`)
    : new CelDuration(ns);
}

function readTimestamp(text: string): CelValue | CelError {
  const time = parseTimestamp(text) ?? parseTimestamp(`${text}Z`);
  return time
    ? new Timestamp(time.ns, time.utcOffsetSeconds)
    : new CelError(`Invalid date-time formatted string ${text}`);
}

function readDate(text: string): CelValue | CelError {
  const time = parseTimestamp(`${text}T00:00:00Z`);
  return time ? new Timestamp(time.ns) : new CelError(`Invalid date formatted string ${text}`);
}

const stringReader =
  (read: (text: string) => CelValue | CelError): ValueReader =>
  (value) =>
    typeof value === "string" ? read(value) : value;

const FORMATS: Readonly<Record<string, ValueReader>> = {
  duration: stringReader(readDuration),
  date: stringReader(readDate),
  "date-time": stringReader(readTimestamp),
  byte: stringReader((text) => Buffer.from(text, "base64")),
};

const readDouble: ValueReader = (value) =>
  typeof value === "number" || typeof value === "bigint" ? new Double(Number(value)) : value;

/** Wraps a reader so that a null field is treated as absent. */
const unlessNull =
  (read: ValueReader | undefined): ((value: CelValue) => CelValue | CelError | undefined) =>
  (value) => {
    if (value === null) return undefined;
    return read ? read(value) : value;
  };

/** Returns a copy-on-write converter for the fields that rules use, or undefined if none of them needs conversion. */
function objectReader(node: Structural, usage: FieldUsage, keepListTypes: boolean): ValueReader | undefined {
  const fieldReaders: [string, (value: CelValue) => CelValue | CelError | undefined][] = [];
  for (const [name, property] of node.properties) {
    const fieldUsage = usage.isEntire ? ENTIRE_VALUE : usage.fields.get(name);
    if (!fieldUsage) continue;
    const read = createValueReader(property, fieldUsage, keepListTypes);
    if (read || property.props.nullable) fieldReaders.push([name, unlessNull(read)]);
  }
  if (fieldReaders.length === 0) return undefined;

  return (value) => {
    if (!isRecord(value)) return value;
    let copy: Record<string, unknown> | undefined;
    for (const [name, read] of fieldReaders) {
      const before = (value as PlainMap)[name];
      if (before === undefined) continue;
      const after = read(before);
      if (after === before) continue;
      copy ??= { ...(value as PlainMap) };
      copy[name] = after;
    }
    return (copy as PlainMap | undefined) ?? value;
  };
}

function mapReader(values: Structural, keepListTypes: boolean): ValueReader | undefined {
  const read = createValueReader(values, ENTIRE_VALUE, keepListTypes);
  if (!read) return undefined;
  return (value) =>
    isRecord(value)
      ? (Object.fromEntries(Object.entries(value as PlainMap).map(([key, item]) => [key, read(item)])) as PlainMap)
      : value;
}

/**
 * Returns a function that computes an element's key, for a list of type `set` or `map`. Returns undefined for an
 * ordinary, ordered list.
 */
function createElementIdentity({ props }: Structural): ((element: CelValue) => unknown) | undefined {
  const type = props["x-kubernetes-list-type"];
  if (type === "set") return (element) => element;
  if (type !== "map") return undefined;
  const keys = props["x-kubernetes-list-map-keys"] ?? [];
  const [first = ""] = keys;
  const fieldOf = (element: CelValue, key: string): unknown =>
    typeof element === "object" && element !== null ? (element as PlainMap)[key] : undefined;
  if (keys.length === 1) return (element) => fieldOf(element, first);
  return (element) => keys.map((key) => `${typeof fieldOf(element, key)} ${fieldOf(element, key)}`).join("\0");
}

function listReader(node: Structural, keepListTypes: boolean): ValueReader | undefined {
  const read = node.items && createValueReader(node.items, ENTIRE_VALUE, keepListTypes);
  const identity = keepListTypes ? createElementIdentity(node) : undefined;
  if (!read && !identity) return undefined;
  return (value) => {
    if (!Array.isArray(value)) return value;
    const elements = read ? (value.map(read) as CelValue[]) : value;
    return identity ? UnorderedList.make(elements, identity) : elements;
  };
}

/**
 * Returns a converter for a node's values, or undefined if none is needed. `keepListTypes` preserves set and map
 * semantics, for rules that compare or concatenate lists.
 */
export function createValueReader(
  schema: Structural,
  usage: FieldUsage,
  keepListTypes: boolean,
  isResource = isEmbedded(schema),
): ValueReader | undefined {
  const { props } = schema;
  if (props["x-kubernetes-int-or-string"]) return undefined;
  switch (props.type) {
    case "object":
      if (typeof schema.additional === "object") return mapReader(schema.additional, keepListTypes);
      return objectReader(isResource ? withObjectMeta(schema) : schema, usage, keepListTypes);
    case "array":
      return listReader(schema, keepListTypes);
    case "string":
      return props.format === undefined || !Object.hasOwn(FORMATS, props.format) ? undefined : FORMATS[props.format];
    case "number":
      return readDouble;
    default:
      return undefined;
  }
}

const isExactWrapper = (value: unknown): boolean =>
  value instanceof NumberText || value instanceof ExactEntries || value instanceof RawJson;

/** Whether a value contains a lossless JSON wrapper, such as `NumberText` or `RawJson`. */
function hasExactWrapper(value: unknown): boolean {
  if (typeof value !== "object" || value === null) return false;
  if (Array.isArray(value)) return value.some(hasExactWrapper);
  if (isExactWrapper(value)) return true;
  for (const key in value) if (hasExactWrapper((value as Record<string, unknown>)[key])) return true;
  return false;
}

function toPlain(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map(toPlain);
  if (value instanceof NumberText) return /^-?\d{1,40}$/.test(value.text) ? int64(BigInt(value.text)) : value.value;
  if (value instanceof RawJson) return JSON.parse(value.text);
  const entries = value instanceof ExactEntries ? value.list : Object.entries(value);
  return Object.fromEntries(entries.map(([key, item]) => [key, toPlain(item)]));
}

/** Like `hasExactWrapper`, but searches only the fields that rules read. */
function usesExactWrapper(value: unknown, { isEntire, fields }: FieldUsage): boolean {
  if (isEntire || typeof value !== "object" || value === null || isExactWrapper(value)) return hasExactWrapper(value);
  for (const [name, use] of fields) if (usesExactWrapper((value as Record<string, unknown>)[name], use)) return true;
  return false;
}

/**
 * Replaces lossless JSON wrappers with plain values, using bigints for large integers. Skipped if the fields that rules
 * read contain no wrappers, which is the common case.
 */
export const plainValue = (value: unknown, use: FieldUsage): unknown =>
  usesExactWrapper(value, use) ? toPlain(value) : value;
