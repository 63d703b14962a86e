import { NumberText, RawText, setOwnProperty } from "../../api/machinery/exact.js";

/**
 * A copy of a caller's value as it would arrive over HTTP, except that bigints stay. Objects of @kubernetes/client-node
 * are class instances, with `Date`s and undefined fields.
 */
export function toPlainJson(value: unknown): unknown {
  if (typeof value !== "object" || value === null || value instanceof RawText || value instanceof NumberText)
    return value;
  if (Array.isArray(value)) return value.map(toPlainJson);
  if ("toJSON" in value && typeof value.toJSON === "function") return toPlainJson(value.toJSON());
  const copy: Record<string, unknown> = {};
  for (const [key, item] of Object.entries(value)) if (item !== undefined) setOwnProperty(copy, key, toPlainJson(item));
  return copy;
}
