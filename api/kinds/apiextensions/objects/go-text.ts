/** Formats values from custom objects as Go's field.Error does. */
import { NumberText } from "../../../machinery/exact.js";
import { PrintedValue, quote } from "../../../machinery/field.js";
import { goJson } from "../../../machinery/go-json.js";
import { withSortedKeys } from "../../../machinery/sorted-keys.js";
import { formatGoValue } from "../../go-fmt.js";

/** Serializes a value with sorted keys, so that equal values produce equal strings. */
export const canonicalJson = (value: unknown): string => goJson(withSortedKeys(value));

/** Formats numbers like Go's `%v`, strings like `%q`, and other values as JSON. */
export function printValue(value: unknown): PrintedValue {
  if (typeof value === "string") return new PrintedValue(quote(value));
  return new PrintedValue(
    typeof value === "number" || typeof value === "bigint" || value instanceof NumberText
      ? formatGoValue(value)
      : canonicalJson(value),
  );
}
