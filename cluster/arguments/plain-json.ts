import { NumberText, RawJson, setOwnProperty } from "../../api/machinery/exact.js";
import { apiFieldName } from "./client-models.js";

/**
 * Copies a value like a JSON round trip, but keeps bigints. This normalizes the objects of @kubernetes/client-node,
 * which are class instances with `Date`s, undefined fields and some renamed ones.
 */
export function toPlainJson(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  // These wrappers hold exact JSON text, which must be preserved.
  if (value instanceof RawJson || value instanceof NumberText) return value;
  if (Array.isArray(value)) return value.map(toPlainJson);
  if ("toJSON" in value && typeof value.toJSON === "function") return toPlainJson(value.toJSON());

  const copy: Record<string, unknown> = {};
  for (const [key, item] of Object.entries(value)) {
    if (item !== undefined) setOwnProperty(copy, apiFieldName(value, key), toPlainJson(item));
  }
  return copy;
}
