/**
 * Validates the legacy Node annotations for taints and `preferAvoidPods`. Source: pkg/apis/core/validation
 * ValidateNodeSpecificAnnotations.
 */

import { isRecord } from "../../../machinery/exact.js";
import { type FieldError, invalid, required } from "../../../machinery/field.js";
import type { Taint } from "../../schema/api/core.v1.js";
import { goJSONError, readGoStructs } from "../../validation/go-json-text.js";

const TAINTS = "scheduler.alpha.kubernetes.io/taints";
const AVOID_PODS = "scheduler.alpha.kubernetes.io/preferAvoidPods";
const PATH = "metadata.annotations";

type AnnotationFields = Readonly<Record<string, unknown>>;

/** Lowercases the first letter of all keys, recursively, because Go's JSON decoder matches them case-insensitively. */
function lowercaseKeys(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(lowercaseKeys);
  if (!value || typeof value !== "object") return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, item]) => [key.charAt(0).toLowerCase() + key.slice(1), lowercaseKeys(item)]),
  );
}

const jsonTypeName = (value: unknown): string => {
  if (Array.isArray(value)) return "array";
  return typeof value === "boolean" ? "bool" : typeof value;
};
const typeMismatchMessage = (value: unknown, where: string): string =>
  `json: cannot unmarshal ${jsonTypeName(value)} into Go ${where}`;

/** The Go name and type of each JSON field. */
const TAINT_FIELDS = {
  key: ["Key", "string"],
  value: ["Value", "string"],
  effect: ["Effect", "core.TaintEffect"],
} as const;

/** Parses the taints annotation, or returns an error message. */
function parseTaints(text: string): Taint[] | string {
  const taints = readGoStructs<Partial<Taint>>(text, "core.Taint", TAINT_FIELDS);
  return typeof taints === "string" ? taints : taints.map((taint) => ({ key: "", value: "", effect: "", ...taint }));
}

function validateAvoidPodsEntry(entry: unknown, i: number): FieldError[] {
  const fieldPath = `${PATH}.${AVOID_PODS}[${i}].PodSignature`;
  const signature = isRecord(entry) && isRecord(entry.podSignature) ? entry.podSignature : {};
  if (!isRecord(signature.podController)) return [required(fieldPath)];
  return signature.podController.controller === false
    ? [invalid(`${fieldPath}.PodController.Controller`, false, "must point to a controller")]
    : [];
}

function validateAvoidPods(text: string): FieldError[] {
  // the error prints the annotation's name as the value
  const reject = (error: string): FieldError[] => [invalid(`${PATH}.AvoidPods`, AVOID_PODS, error)];
  const error = goJSONError(text, "object", "v1.AvoidPods");
  if (error) return reject(error);

  const avoidPods = (lowercaseKeys(JSON.parse(text)) ?? {}) as AnnotationFields;
  const entries = avoidPods.preferAvoidPods ?? [];
  if (!Array.isArray(entries))
    return reject(
      typeMismatchMessage(entries, "struct field AvoidPods.preferAvoidPods of type []v1.PreferAvoidPodsEntry"),
    );
  return entries.flatMap(validateAvoidPodsEntry);
}

/** Validates a node's legacy annotations. */
export function validateNodeAnnotations(
  annotations: Readonly<Record<string, string>>,
  validateTaints: (taints: readonly Taint[], path: string) => FieldError[],
): FieldError[] {
  const taints = annotations[TAINTS] ? parseTaints(annotations[TAINTS]) : [];
  return [
    ...(typeof taints === "string" ? [invalid(PATH, TAINTS, taints)] : validateTaints(taints, `${PATH}.${TAINTS}`)),
    ...(annotations[AVOID_PODS] ? validateAvoidPods(annotations[AVOID_PODS]) : []),
  ];
}
