/** How field.Error prints the values of custom objects. */
import { NumberText, setOwnProperty } from "../../../machinery/exact.js";
import { PrintedValue, quote } from "../../../machinery/field.js";
import { goJson } from "../../../machinery/go-json.js";
import { goPlain } from "../../go-fmt.js";
import { isMap, type JsonMap } from "./values.js";

/** Go prints the keys of maps in sorted order. */
export function sorted(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(sorted);
  if (!isMap(value)) return value;
  const out: JsonMap = {};
  for (const key of Object.keys(value).sort()) setOwnProperty(out, key, sorted(value[key]));
  return out;
}

/** JSON text that is equal for equal values only. */
export const canonicalJson = (value: unknown): string => goJson(sorted(value));

/** Numbers as `%v` prints them, all other values as JSON. */
export function printValue(value: unknown): PrintedValue {
  if (typeof value === "string") return new PrintedValue(quote(value));
  return new PrintedValue(
    typeof value === "number" || typeof value === "bigint" || value instanceof NumberText
      ? goPlain(value)
      : canonicalJson(value),
  );
}
