import type { ApiObject } from "../../../api/kinds/object.js";
import { escapeControlCharacters } from "../../../api/kinds/text.js";
import { stringifyLossless } from "../../../api/machinery/exact.js";

const MAX_FIELD_LENGTH = 2000;
/** Limits how much of a spec is printed, because the test usually wrote the spec itself. */
const MAX_SPEC_LENGTH = 300;

const hideValues = (data: object): object => Object.fromEntries(Object.keys(data).map((key) => [key, "(hidden)"]));

function formatField(name: string, value: unknown): string {
  const text = escapeControlCharacters(`${name}: ${stringifyLossless(value)}`);
  const max = name === "spec" ? MAX_SPEC_LENGTH : MAX_FIELD_LENGTH;
  return `  ${text.length > max ? `${text.slice(0, max)} …` : text}`;
}

/**
 * Formats an object for an error message, one field per line. Secret values are hidden to keep them out of test logs.
 */
export function formatLastState({ apiVersion, kind, metadata, ...fields }: ApiObject): string {
  const isSecret = apiVersion === "v1" && kind === "Secret";
  const { generation, deletionTimestamp, finalizers, labels } = metadata;
  // Omit the annotation in which `kubectl apply` stores a copy of the whole object.
  const { "kubectl.kubernetes.io/last-applied-configuration": _, ...others } = metadata.annotations ?? {};
  const annotations = Object.keys(others).length > 0 ? others : undefined;
  const summary = { metadata: { generation, deletionTimestamp, finalizers, labels, annotations }, ...fields };
  return Object.entries(summary)
    .map(([name, value]) => formatField(name, isSecret && name === "data" ? hideValues(value) : value))
    .join("\n");
}
