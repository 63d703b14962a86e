/**
 * Encodes and decodes the data of a ControllerRevision: a patch that replaces a whole pod template. Source: getPatch in
 * pkg/controller/statefulset and pkg/controller/daemon.
 */
import { RawText } from "../../api/machinery/exact.js";
import type { ControllerRevision, PodTemplateSpec } from "../../client/api.js";
import { canonicalJson } from "../runtime/hash.js";

/** Normalizes a value like a JSON round trip through a Go map: keys are sorted, and numbers become floats. */
function normalizeAsGoMap(value: unknown): unknown {
  if (typeof value === "bigint") return Number(value);
  if (value instanceof RawText) return normalizeAsGoMap(JSON.parse(value.text));
  if (Array.isArray(value)) return value.map(normalizeAsGoMap);
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.entries(value).filter(([, item]) => item !== undefined);
  return Object.fromEntries(
    entries.sort(([a], [b]) => (a < b ? -1 : 1)).map(([key, item]) => [key, normalizeAsGoMap(item)]),
  );
}

/** Builds the patch that a revision stores for a pod template. */
export const templatePatch = (template: PodTemplateSpec): object =>
  normalizeAsGoMap({ spec: { template: { ...template, $patch: "replace" } } }) as object;

const patchTexts = new WeakMap<PodTemplateSpec, string>();

/** The serialized `templatePatch`. It is cached by template object, which is frozen and survives status updates. */
export function patchText(template: PodTemplateSpec): string {
  let text = patchTexts.get(template);
  if (text === undefined) {
    text = canonicalJson(templatePatch(template));
    patchTexts.set(template, text);
  }
  return text;
}

const dataTexts = new WeakMap<object, string>();

/**
 * A revision's data as text for hashes and comparisons. The order of keys does not matter, so revisions from older
 * versions of mockube or from backups still match.
 */
export function dataText(revision: ControllerRevision): string {
  const data = (revision.data ?? {}) as object;
  let text = dataTexts.get(data);
  if (text === undefined) {
    text = canonicalJson(normalizeAsGoMap(data));
    dataTexts.set(data, text);
  }
  return text;
}

/** The template in a revision; undefined when its data have none. */
export function extractTemplate(revision: ControllerRevision): PodTemplateSpec | undefined {
  const data = revision.data instanceof RawText ? JSON.parse(revision.data.text) : revision.data;
  const template = (data as { spec?: { template?: PodTemplateSpec & { $patch?: string } } } | undefined)?.spec
    ?.template;
  if (!template) return undefined;
  const { $patch: _, ...rest } = template;
  return rest;
}
