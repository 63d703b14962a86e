/** Describes a cluster's objects without the values that depend on when, or in which order, they were written. */
import type { ApiObject } from "../../../../client/api.js";

/** These record the writes that led to the state. */
const HISTORY_FIELD = /^(managedFields|resourceVersion|generation|lastScaleTime|.*last-change-trigger-time)$/;
/** These are compared only by their presence. */
const VOLATILE_FIELD =
  /^(nodePort|creationTime|token|certificate|(tls|ca)\.(crt|key)|stubPKCS10Request|mockube\.dev\/issuance)$/;

const VOLATILE_TEXT = [
  /\d{4}-\d\d-\d\dT[\d:.]+Z/g,
  /[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/g,
  /[\da-f]{16,}(-\d+)?/g,
  /\d+(\.\d+){3}/g,
  // Each fork has its own folder.
  /^\/.*\/volumes\//g,
  // The suffix of a generated name.
  /-[bcdfghj-np-tv-xz24-9]{5}\b/g,
];

function normalize(value: unknown): unknown {
  if (typeof value === "string") return VOLATILE_TEXT.reduce((text, pattern) => text.replace(pattern, "*"), value);
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map(normalize);
  const fields = Object.entries(value).filter(([key]) => !HISTORY_FIELD.test(key));
  return Object.fromEntries(fields.map(([key, field]) => [key, VOLATILE_FIELD.test(key) || normalize(field)]));
}

/** One line for each value. The items of a list share a path, so their order does not matter. */
function toLines(path: string, value: unknown): string[] {
  if (typeof value !== "object" || value === null) return value === undefined ? [] : [`${path}: ${value}`];
  if (Array.isArray(value)) return value.flatMap((item) => toLines(`${path}[${item.type ?? item.name ?? ""}]`, item));
  return Object.entries(value).flatMap(([key, field]) => toLines(`${path}.${key}`, field));
}

/** Forks share most of their objects. */
const descriptions = new WeakMap<ApiObject, string[]>();

export function describeObject(resource: string, object: ApiObject): string[] {
  const lines =
    descriptions.get(object) ?? toLines(`${resource}/${normalize(object.metadata.name)} `, normalize(object));
  descriptions.set(object, lines);
  // Each fork has its own port.
  return object.metadata.name === "kubernetes" ? lines.filter((line) => !/\.(port|targetPort): /.test(line)) : lines;
}

/** Lists the lines that are missing (`-`) or surplus (`+`). */
export function difference(expected: readonly string[], actual: readonly string[]): string[] {
  const surplus = new Map<string, number>();
  for (const line of actual) surplus.set(line, (surplus.get(line) ?? 0) + 1);
  for (const line of expected) surplus.set(line, (surplus.get(line) ?? 0) - 1);
  return [...surplus].filter(([, count]) => count !== 0).map(([line, count]) => `${count > 0 ? "+" : "-"} ${line}`);
}
