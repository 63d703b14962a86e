/**
 * Encodes and decodes the data of a ControllerRevision: a patch that replaces a whole pod template. Source: getPatch in
 * pkg/controller/statefulset and pkg/controller/daemon.
 */

import { byEntryKey } from "../../api/machinery/compare.js";
import { RawJson } from "../../api/machinery/exact.js";
import type { ControllerRevision, PodTemplateSpec } from "../../client/api.js";
import { canonicalJson } from "../runtime/hash.js";

/** Normalizes a value like a JSON round trip through a Go map: keys are sorted, and numbers become floats. */
function normalizeAsGoMap(value: unknown): unknown {
  if (typeof value === "bigint") return Number(value);
  if (value instanceof RawJson) return normalizeAsGoMap(JSON.parse(value.text));
  if (Array.isArray(value)) return value.map(normalizeAsGoMap);
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.entries(value).filter(([, item]) => item !== undefined);
  return Object.fromEntries(entries.sort(byEntryKey).map(([key, item]) => [key, normalizeAsGoMap(item)]));
}

/** Builds the patch that a revision stores for a pod template. */
export const templatePatch = (template: PodTemplateSpec): object =>
  normalizeAsGoMap({ spec: { template: { ...template, $patch: "replace" } } }) as object;

const patchTexts = new WeakMap<PodTemplateSpec, string>();

/**
 * Returns the result of `templatePatch` as JSON. The text is cached per template object. Templates are frozen, and a
 * workload keeps the same template object when only its status is updated.
 */
export function serializeTemplatePatch(template: PodTemplateSpec): string {
  let text = patchTexts.get(template);
  if (text === undefined) {
    text = canonicalJson(templatePatch(template));
    patchTexts.set(template, text);
  }
  return text;
}

const dataTexts = new WeakMap<object, string>();

/**
 * Serializes a revision's data for hashing and comparison. Keys are sorted first, so that revisions from backups or
 * older versions of mockube match even if their key order differs.
 */
export function serializeRevisionData(revision: ControllerRevision): string {
  const data = (revision.data ?? {}) as object;
  let text = dataTexts.get(data);
  if (text === undefined) {
    text = canonicalJson(normalizeAsGoMap(data));
    dataTexts.set(data, text);
  }
  return text;
}

interface RevisionPatch {
  spec?: { template?: PodTemplateSpec & { $patch?: string } };
}

/** Returns the pod template stored in a revision, or undefined if the revision has none. */
export function extractTemplate(revision: ControllerRevision): PodTemplateSpec | undefined {
  const data = revision.data instanceof RawJson ? JSON.parse(revision.data.text) : revision.data;
  const template = (data as RevisionPatch | undefined)?.spec?.template;
  if (!template) return undefined;
  const { $patch: _, ...rest } = template;
  return rest;
}
