/**
 * The selector that the API server generates for a Job. Sources: pkg/registry/batch/job generateSelector,
 * pkg/apis/batch/validation validateGeneratedSelector.
 */

import { type FieldError, invalid, required } from "../../../machinery/field.js";
import { showSelector } from "../../core/pod/internal.js";
import { compileSelector } from "../../core/podtemplate/workload.js";
import type { Job } from "../../schema/api/batch.v1.js";
import { sortedMap } from "../../validation/equality.js";

export const CONTROLLER_UID_LABEL = "batch.kubernetes.io/controller-uid";
export const JOB_NAME_LABEL = "batch.kubernetes.io/job-name";
const LEGACY_CONTROLLER_UID = "controller-uid";
const LEGACY_JOB_NAME = "job-name";

/** Ties a Job to its pods by its name and UID. Labels that the user has set are left for validation to judge. */
export function generateSelector({ metadata: { name = "", uid = "" }, spec }: Job): void {
  const generated = {
    [LEGACY_JOB_NAME]: name,
    [JOB_NAME_LABEL]: name,
    [LEGACY_CONTROLLER_UID]: uid,
    [CONTROLLER_UID_LABEL]: uid,
  };
  spec.template ??= {};
  spec.template.metadata ??= {};
  // The map is changed in place, because defaulting may have made it the Job's own labels too.
  spec.template.metadata.labels ??= {};
  for (const [key, value] of Object.entries(generated)) spec.template.metadata.labels[key] ??= value;

  spec.selector ??= {};
  spec.selector.matchLabels ??= {};
  spec.selector.matchLabels[CONTROLLER_UID_LABEL] ??= uid;
}

export function validateGeneratedSelector(
  { metadata: { name = "", uid = "" }, spec }: Job,
  requirePrefixedLabels: boolean,
): FieldError[] {
  if (spec.manualSelector || !spec.selector) return [];
  const expected: Record<string, string> = {
    [LEGACY_CONTROLLER_UID]: uid,
    [LEGACY_JOB_NAME]: name,
    ...(requirePrefixedLabels && { [CONTROLLER_UID_LABEL]: uid, [JOB_NAME_LABEL]: name }),
  };
  const labels = spec.template?.metadata?.labels ?? {};
  const wrongKeys = Object.keys(expected).filter((key) => labels[key] !== expected[key]);
  const isForeign = compileSelector(spec.selector)?.matches(expected) === false;
  return [
    ...(uid ? [] : [required("metadata.uid")]),
    ...wrongKeys.map((key) => {
      const path = `spec.template.metadata.labels[${key}]`;
      const text = `must be '${expected[key]}'`;
      return labels[key] === undefined ? required(path, text) : invalid(path, sortedMap(labels), text);
    }),
    ...(isForeign ? [invalid("spec.selector", showSelector(spec.selector), "`selector` not auto-generated")] : []),
  ];
}
