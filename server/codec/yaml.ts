/** Reads and writes YAML as sigs.k8s.io/yaml (on go.yaml.in/yaml/v2) does. */
import {
  countJsonKeys,
  countKeysDeep,
  type ExactJson,
  JsonEntries,
  NumberText,
  parseExactly,
  RawJson,
  toPlainJson,
} from "../../api/machinery/json.js";
import { withSortedKeys } from "../../api/machinery/sorted-keys.js";
import { readYaml, type YamlJson } from "./yaml/read.js";
import { decodeSource } from "./yaml/source.js";
import { emitYaml } from "./yaml-out.js";

/** Combines duplicate key errors into one message, in yaml.v2's format. */
export const duplicatesMessage = (duplicates: readonly string[]): string =>
  `yaml: unmarshal errors:\n  ${duplicates.join("\n  ")}`;

/**
 * A fast path for YAML that is also JSON. Returns undefined if the text is not JSON, or if a YAML parser would read it
 * differently.
 */
function jsonInYaml(text: string): YamlJson | undefined {
  try {
    const value: unknown = JSON.parse(text);
    const keys = countJsonKeys(text);
    const needsLosslessParser = keys < 0;
    if (needsLosslessParser) {
      const exact = parseExactly(text);
      return needsYaml(exact) ? undefined : { value: withSortedKeys(toPlainJson(exact)), duplicateKeyErrors: [] };
    }
    // If the parsed value has fewer keys than the text, there are duplicate keys, which the YAML parser must report.
    return keys === countKeysDeep(value) ? { value: withSortedKeys(value), duplicateKeyErrors: [] } : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Whether the YAML parser would read this JSON value differently. That is the case for duplicate keys, for integers
 * above the int64 range, and for numbers too large for a float, which YAML reads as strings.
 */
function needsYaml(value: ExactJson): boolean {
  if (value instanceof NumberText) return !Number.isFinite(value.value) || (value.integer ?? 0n) >= 2n ** 63n;
  if (value === null || typeof value !== "object" || value instanceof RawJson) return false;
  if (Array.isArray(value)) return value.some(needsYaml);
  const entries = value instanceof JsonEntries ? value.list : Object.entries(value);
  const hasDuplicateKeys = new Set(entries.map(([key]) => key)).size < entries.length;
  return hasDuplicateKeys || entries.some(([, item]) => needsYaml(item));
}

/** Reads the first document. Throws DecodeError: `yaml: line 3: …`. */
export async function yamlToJson(input: string | Uint8Array): Promise<YamlJson> {
  const source = decodeSource(input);
  const isJson = source.encodingError === undefined && source.text.startsWith("{");
  if (!isJson) return readYaml(source);
  // Remove the four NULs with which `decodeSource` pads the text.
  return jsonInYaml(source.text.slice(0, -4)) ?? readYaml(source);
}

/** Whether a value contains raw JSON that was too deeply nested to parse. */
function hasRaw(value: unknown): boolean {
  if (typeof value !== "object" || value === null) return false;
  if (value instanceof RawJson) return true;
  const items = value instanceof JsonEntries ? value.list.map(([, item]) => item) : Object.values(value);
  return items.some(hasRaw);
}

/** Converts JSON to YAML. Values that are nested too deep stay JSON, which is valid YAML. */
export function jsonToYaml(json: string): string {
  const needsLosslessParser = countJsonKeys(json) < 0;
  const value = needsLosslessParser ? parseExactly(json) : (JSON.parse(json) as ExactJson);
  return hasRaw(value) ? `${json}\n` : emitYaml(value);
}
