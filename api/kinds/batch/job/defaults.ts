/** Source: pkg/apis/batch/v1 SetDefaults_Job and the functions that zz_generated.defaults.go calls beside it. */
import { defaultPodTemplate } from "../../core/pod/defaults.js";
import { emptyStruct } from "../../object.js";
import type { Job, JobSpec } from "../../schema/api/batch.v1.js";

const MAX_INT32 = 2147483647;
const DEFAULT_BACKOFF_LIMIT = 6;

/** Applies the defaults that Jobs share with a CronJob's job template. */
export function defaultJobParts(spec: JobSpec): void {
  for (const rule of spec.podFailurePolicy?.rules ?? []) {
    for (const pattern of rule.onPodConditions ?? []) pattern.status ||= "True";
  }
  spec.template ??= emptyStruct();
  defaultPodTemplate(spec.template);
}

export function defaultJob(object: Job): void {
  object.spec ??= emptyStruct();
  const spec = object.spec;
  defaultJobParts(spec);
  if (spec.completions === undefined && spec.parallelism === undefined) spec.completions = 1;
  spec.parallelism ??= 1;
  spec.backoffLimit ??= spec.backoffLimitPerIndex === undefined ? DEFAULT_BACKOFF_LIMIT : MAX_INT32;
  defaultJobLabels(object);
  spec.completionMode ??= "NonIndexed";
  spec.suspend ??= false;
  spec.podReplacementPolicy ??= spec.podFailurePolicy ? "Failed" : "TerminatingOrFailed";
  spec.manualSelector ??= false;
}

/** Defaults a Job's labels to its template's labels. */
export function defaultJobLabels(object: Job): void {
  const labels: Record<string, string> | undefined = object.spec.template.metadata?.labels;
  // As upstream, the Job and its template share one label map, so generated template labels also appear on the Job.
  if (labels && Object.keys(object.metadata.labels ?? {}).length === 0) object.metadata.labels = labels;
}
