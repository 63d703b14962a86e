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

/**
 * Labels the template with the Job's name and UID, and selects by the UID. Labels that the client set are kept;
 * validation rejects those that conflict. Writes into the template's own label map, which may also be the Job's (see
 * defaultJob).
 */
export function generateSelector(job: Job): void {
  const { name = "", uid = "" } = job.metadata;
  job.spec.template.metadata ??= {};
  job.spec.template.metadata.labels ??= {};
  const labels: Record<string, string> = job.spec.template.metadata.labels;
  for (const key of [LEGACY_JOB_NAME, JOB_NAME_LABEL]) labels[key] ??= name;
  for (const key of [LEGACY_CONTROLLER_UID, CONTROLLER_UID_LABEL]) labels[key] ??= uid;
  job.spec.selector ??= {};
  job.spec.selector.matchLabels ??= {};
  job.spec.selector.matchLabels[CONTROLLER_UID_LABEL] ??= uid;
}

function validateHasLabel(
  labels: Readonly<Record<string, string>> | undefined,
  key: string,
  expected: string,
  path: string,
): FieldError[] {
  const actual = labels?.[key];
  if (actual === undefined) return [required(`${path}.labels[${key}]`, `must be '${expected}'`)];
  return actual === expected ? [] : [invalid(`${path}.labels[${key}]`, sortedMap(labels), `must be '${expected}'`)];
}

/**
 * Validates the generated selector and labels. Older Jobs lack the `batch.kubernetes.io/` labels, so those are checked
 * only if `requirePrefixedLabels` is set.
 */
export function validateGeneratedSelector(job: Job, requirePrefixedLabels: boolean): FieldError[] {
  const selector = job.spec?.selector;
  if (job.spec?.manualSelector || !selector) return [];
  const { name = "", uid = "" } = job.metadata;
  const expected: Record<string, string> = {
    [LEGACY_CONTROLLER_UID]: uid,
    [LEGACY_JOB_NAME]: name,
    ...(requirePrefixedLabels ? { [CONTROLLER_UID_LABEL]: uid, [JOB_NAME_LABEL]: name } : {}),
  };
  const labels = job.spec.template?.metadata?.labels;
  const errors = uid ? [] : [required("metadata.uid")];
  for (const [key, value] of Object.entries(expected))
    errors.push(...validateHasLabel(labels, key, value, "spec.template.metadata"));

  const compiled = compileSelector(selector);
  if (compiled && !compiled.matches(expected))
    errors.push(invalid("spec.selector", showSelector(selector), "`selector` not auto-generated"));
  return errors;
}
