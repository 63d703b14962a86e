/**
 * Checks whether a ControllerRevision holds a pod template, ignoring differences in serialization. Kubernetes versions
 * serialize the same template differently. For example, versions before 1.34 write `creationTimestamp: null`.
 *
 * Source: pkg/controller/statefulset setMatchesLatestExistingRevision, which decodes the revision, applies the defaults
 * and encodes it again.
 */
import { defaultPodTemplate } from "../../api/kinds/core/pod/defaults.js";
import { requireStructFact } from "../../api/kinds/schema/index.js";
import type { TypeRef } from "../../api/kinds/schema/types.js";
import { canonicalQuantity } from "../../api/machinery/quantity.js";
import type { ControllerRevision, PodTemplateSpec } from "../../client/api.js";
import { canonicalJson } from "../runtime/hash.js";
import { extractTemplate, templatePatch } from "./patch.js";

const TEMPLATE: TypeRef = { k: "struct", name: "io.k8s.api.core.v1.PodTemplateSpec" };

const isZero = (value: unknown): boolean =>
  typeof value === "object" ? Object.keys(value ?? {}).length === 0 : !value;

/**
 * Normalizes a value as a round trip through its Go type would, dropping unknown fields and non-pointer zero values.
 */
function normalize(value: unknown, type: TypeRef): unknown {
  switch (type.k) {
    case "scalar":
      return value;
    case "special":
      return type.name === "Quantity" ? canonicalQuantity(String(value)) : value;
    case "list":
      return (value as unknown[]).map((item) => normalize(item, type.of));
    case "map":
      return Object.fromEntries(Object.entries(value as object).map(([key, item]) => [key, normalize(item, type.of)]));
    case "struct":
      return normalizeStruct(value as Record<string, unknown>, type.name);
  }
}

function normalizeStruct(struct: Record<string, unknown>, typeName: string): Record<string, unknown> {
  const result: Record<string, unknown> = {};
  for (const field of requireStructFact(typeName).fields) {
    const value = struct[field.name];
    if (value === undefined || value === null) continue;
    const normalized = normalize(value, field.type);
    if (field.pointer || !isZero(normalized)) result[field.name] = normalized;
  }
  return result;
}

/**
 * Normalizes a pod template, applies its defaults and serializes it. Returns undefined if that fails, which can happen
 * because a revision's data can be any object.
 */
function semanticText(template: unknown): string | undefined {
  try {
    const copy = normalize(template, TEMPLATE) as Parameters<typeof defaultPodTemplate>[0];
    defaultPodTemplate(copy);
    return canonicalJson(templatePatch(normalize(copy, TEMPLATE) as PodTemplateSpec));
  } catch {
    return undefined;
  }
}

/**
 * Caches the last template that each revision matched. Reference equality is enough, because informers return frozen
 * objects.
 */
const matchedTemplates = new WeakMap<ControllerRevision, PodTemplateSpec>();

/** Whether restoring the revision would give this template. */
export function restoresTemplate(revision: ControllerRevision, template: PodTemplateSpec): boolean {
  if (matchedTemplates.get(revision) === template) return true;
  const text = semanticText(extractTemplate(revision));
  if (text === undefined || text !== semanticText(template)) return false;
  matchedTemplates.set(revision, template);
  return true;
}
