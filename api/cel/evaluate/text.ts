/**
 * Formats CEL values for error messages and `string()`. Source: Go's strconv.FormatFloat; cel-go common/types: String
 * and ConvertToType of each type.
 */

import { goFloat } from "../../machinery/go-json.js";
import { isMap, mapEntries } from "./maps.js";
import { Optional } from "./optional.js";
import { timestampText } from "./time.js";
import { CelDuration, type CelValue, countVisit, Double, Timestamp, TypeValue, typeName, Uint } from "./values.js";

/** Formats a number without an exponent, like strconv's shortest 'f' format. */
function plainNumber(value: number): string {
  const text = String(value);
  // JavaScript prints very large and very small numbers as `d.ddde±n`. Expand that form by moving the decimal point.
  const parts = /^(-?)(\d)(?:\.(\d+))?e([+-]\d+)$/.exec(text);
  if (!parts) return text;
  const [, sign, first, rest = "", power] = parts as unknown as [string, string, string, string | undefined, string];
  const digits = first + rest;
  const digitsBeforePoint = 1 + Number(power);
  if (digitsBeforePoint <= 0) return `${sign}0.${"0".repeat(-digitsBeforePoint)}${digits}`;
  if (digits.length <= digitsBeforePoint) return `${sign}${digits.padEnd(digitsBeforePoint, "0")}`;
  return `${sign}${digits.slice(0, digitsBeforePoint)}.${digits.slice(digitsBeforePoint)}`;
}

/** Formats a float64 as Go does, with an exponent below 1e-4 and from 1e6 upward. */
export function goNumber(value: number): string {
  if (Number.isNaN(value)) return "NaN";
  if (!Number.isFinite(value)) return value > 0 ? "+Inf" : "-Inf";
  return goFloat(value);
}

/** Formats a duration in seconds, with float64 precision. */
export const durationText = (duration: CelDuration): string => {
  const integerPart = duration.ns / 1_000_000_000n;
  return `${plainNumber(Number(integerPart) + Number(duration.ns % 1_000_000_000n) / 1e9)}s`;
};

/** Formats a value like Go's %v. */
export function goText(value: CelValue): string {
  countVisit(value);
  if (typeof value !== "object") return String(value);
  if (value === null) return "null";
  if (Array.isArray(value)) return `[${value.map(goText).join(", ")}]`;
  if (value instanceof Double) return goNumber(value.value);
  if (value instanceof Uint) return String(value.value);
  if (value instanceof Timestamp) return timestampText(value);
  if (value instanceof CelDuration) return durationText(value);
  if (value instanceof TypeValue) return value.name;
  if (value instanceof Optional)
    return value.content === undefined ? "optional.none()" : `optional(${goText(value.content)})`;
  if (value instanceof Uint8Array) return `[${value.join(" ")}]`;
  if (isMap(value))
    return `{${Array.from(mapEntries(value), ([key, item]) => `${goText(key)}: ${goText(item)}`).join(", ")}}`;
  return String(value);
}

const GO_TYPES: Readonly<Record<string, string>> = {
  "google.protobuf.Duration": "types.Duration",
  "google.protobuf.Timestamp": "types.Timestamp",
  list: "*types.baseList",
  map: "*types.baseMap",
  null_type: "types.Null",
  optional_type: "*types.Optional",
  type: "*types.Type",
};

/** Formats a value's type like Go's %T. */
export function goType(value: CelValue): string {
  const name = typeName(value);
  return GO_TYPES[name] ?? `types.${name.charAt(0).toUpperCase()}${name.slice(1)}`;
}
