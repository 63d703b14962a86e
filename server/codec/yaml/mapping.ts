/** Builds a YAML mapping with JSON string keys, sorted as Go sorts map keys. */

import { DecodeError } from "../../../api/machinery/decode-error.js";
import { setOwnProperty } from "../../../api/machinery/exact.js";
import { quote } from "../../../api/machinery/field.js";
import { goFloat } from "../../../api/machinery/go-json.js";
import { NumberText } from "../../../api/machinery/json.js";
import { formatGoSyntax, isFloat, type YamlScalar } from "./resolve.js";

/** A mapping key with its YAML type. The keys `1` and `"1"` differ in YAML, but become the same key in JSON. */
export interface YamlKey {
  readonly name: string;
  /** Undefined for strings. */
  readonly type?: "int" | "float" | "bool" | "nil" | "uint64";
}

type YamlFields = Record<string, unknown>;

const INT64_LIMIT = 2n ** 63n;

export function toYamlKey(value: YamlScalar, text: string): YamlKey {
  if (typeof value === "string") return { name: value };
  if (value === null) return { name: "", type: "nil" };
  if (typeof value === "boolean") return { name: String(value), type: "bool" };
  if (isFloat(text))
    return { name: formatFloat32(Number(value instanceof NumberText ? value.text : value)), type: "float" };
  const name = value instanceof NumberText ? value.text : String(value);
  return { name, type: value instanceof NumberText && BigInt(name) >= INT64_LIMIT ? "uint64" : "int" };
}

/**
 * Formats a number as the shortest text that parses to the same float32, like Go's strconv.FormatFloat(f, 'g', -1, 32).
 */
function formatFloat32(value: number): string {
  const single = Math.fround(value);
  if (!Number.isFinite(single)) {
    if (Number.isNaN(single)) return ".nan";
    return single > 0 ? ".inf" : "-.inf";
  }
  for (let digits = 1; ; digits++) {
    const rounded = Number(single.toPrecision(digits));
    if (Math.fround(rounded) === single) return goFloat(rounded);
  }
}

const formatKey = ({ name, type }: YamlKey): string => (type === undefined ? quote(name) : name);

/** Throws Go's error for a key that JSON cannot have. */
function throwUnsupportedKey({ name, type }: YamlKey, value: unknown): never {
  const [keyType, key] = type === "nil" ? ["%!s(<nil>)", "<nil>"] : [type, `0x${BigInt(name).toString(16)}`];
  throw new DecodeError(`unsupported map key of type: ${keyType}, key: ${key}, value: ${formatGoSyntax(value)}`);
}

export class Mapping {
  private fields: YamlFields = {};
  /** The types of keys that are not strings. */
  private types: Map<string, YamlKey["type"]> | undefined;
  private lastKey = "";
  private isSorted = true;

  /** `duplicates` receives an error message for each duplicate key. */
  constructor(private readonly duplicates: string[]) {}

  set(key: YamlKey, value: unknown, line: number): void {
    const { name, type } = key;
    if (type === "nil" || type === "uint64") throwUnsupportedKey(key, value);
    if (Object.hasOwn(this.fields, name)) {
      // Keys of different YAML types, such as `1` and `"1"`, are not duplicates.
      if (this.types?.get(name) === type)
        this.duplicates.push(`line ${line}: key ${formatKey(key)} already set in map`);
    } else {
      if (name < this.lastKey) this.isSorted = false;
      this.lastKey = name;
    }
    if (type !== undefined) {
      this.types ??= new Map();
      this.types.set(name, type);
    }
    setOwnProperty(this.fields, name, value);
  }

  inOrder(): YamlFields {
    if (this.isSorted) return this.fields;
    const result: YamlFields = {};
    for (const key of Object.keys(this.fields).sort()) setOwnProperty(result, key, this.fields[key]);
    return result;
  }
}
