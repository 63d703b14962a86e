/**
 * Parses YAML as kubectl and kube-apiserver do, with the same errors. The text is parsed into nodes, and
 * YamlValues converts the nodes to JSON values.
 */
import { parseDocument } from "./parser.js";
import type { YamlSource } from "./source.js";
import { YamlValues } from "./values.js";

/** A YAML document as JSON, with sorted keys, as after Go's conversion to JSON. */
export interface YamlJson {
  readonly value: unknown;
  /** Strict decoding errors: `line 6: key "a" already set in map`. */
  readonly duplicateKeyErrors: readonly string[];
  /** The line, counted from 0, of text that follows the document and was ignored. */
  readonly trailingLine?: number;
}

/** Parses the first document, and reports its duplicate keys. Throws DecodeError: `yaml: line 3: …`. */
export function readYaml(source: YamlSource): YamlJson {
  const { nodes, trailingLine } = parseDocument(source);
  const values = new YamlValues(nodes);
  while (!values.done) values.step();
  return { value: values.value, duplicateKeyErrors: values.duplicateKeyErrors, trailingLine };
}
