/** Formats values from custom objects as Go's field.Error does. */
import { NumberText, setOwnProperty } from "../../../machinery/exact.js";
import { PrintedValue, quote } from "../../../machinery/field.js";
import { goJson } from "../../../machinery/go-json.js";
import { formatGoValue } from "../../go-fmt.js";
import { isMap, type JsonMap } from "./values.js";

/** Sorts map keys recursively, to match Go's output. */
export function sortKeysDeep(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(sortKeysDeep);
  if (!isMap(value)) return value;
  const result: JsonMap = {};
  for (const key of Object.keys(value).sort()) setOwnProperty(result, key, sortKeysDeep(value[key]));
  return result;
}

/** Serializes a value with sorted keys, so that equal values produce equal strings. */
export const canonicalJson = (value: unknown): string => goJson(sortKeysDeep(value));

/** Formats numbers like Go's `%v`, strings like `%q`, and other values as JSON. */
export function printValue(value: unknown): PrintedValue {
  if (typeof value === "string") return new PrintedValue(quote(value));
  return new PrintedValue(
    typeof value === "number" || typeof value === "bigint" || value instanceof NumberText
      ? formatGoValue(value)
      : canonicalJson(value),
  );
}
