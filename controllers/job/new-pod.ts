/** Builds the pods of a Job. Source: pkg/controller/job manageJob and the annotations of indexed_job_utils.go. */
import type { Container } from "../../api/kinds/schema/api/core.v1.js";
import type { Gvk, Job, Pod } from "../../client/api.js";
import { podFromTemplate } from "../../client/helpers/pod-template.js";
import {
  COMPLETION_INDEX,
  FAILURE_COUNT_ANNOTATION,
  IGNORED_FAILURE_COUNT,
  ignoredIndexFailures,
  indexFailures,
  JOB_TRACKING_FINALIZER,
} from "./pods.js";
import { matchPodFailurePolicy } from "./policies.js";

export const JOB: Gvk = { apiVersion: "batch/v1", kind: "Job" };

const INDEX_VARIABLE = "JOB_COMPLETION_INDEX";
/** The maximum length of a pod's `generateName`, which leaves room for the random suffix. */
const MAX_PREFIX_LENGTH = 58;

function generateName(job: Job, index: number): string {
  const suffix = `-${index}-`;
  const prefix = `${job.metadata.name}${suffix}`;
  return prefix.length > MAX_PREFIX_LENGTH ? prefix.slice(0, MAX_PREFIX_LENGTH - suffix.length) + suffix : prefix;
}

function withIndexVariable<T extends Container>(container: T): T {
  if (container.env?.some((variable) => variable.name === INDEX_VARIABLE)) return container;
  const variable = {
    name: INDEX_VARIABLE,
    valueFrom: { fieldRef: { fieldPath: `metadata.labels['${COMPLETION_INDEX}']` } },
  };
  return { ...container, env: [...(container.env ?? []), variable] };
}

/**
 * Builds the annotations that tell how often a completion index has failed. `replacedPod` is the last failed pod with
 * that index, if any.
 */
function failureCountAnnotations(job: Job, replacedPod: Pod | undefined): Record<string, string> {
  if (!replacedPod) return { [FAILURE_COUNT_ANNOTATION]: "0" };
  const { countsTowardLimit } = matchPodFailurePolicy(job.spec.podFailurePolicy, replacedPod);
  const failures = indexFailures(replacedPod) + (countsTowardLimit ? 1 : 0);
  const ignored = ignoredIndexFailures(replacedPod) + (countsTowardLimit ? 0 : 1);
  return {
    [FAILURE_COUNT_ANNOTATION]: String(failures),
    ...(ignored > 0 ? { [IGNORED_FAILURE_COUNT]: String(ignored) } : {}),
  };
}

/**
 * Builds a pod from the Job's template. For an Indexed Job, `replacedPod` is the last failed pod with the same `index`,
 * if any.
 */
export function buildJobPod(job: Job, index?: number, replacedPod?: Pod): Pod {
  const pod = podFromTemplate(job.spec.template, job, JOB);
  const { metadata } = pod;
  if (!metadata.finalizers?.includes(JOB_TRACKING_FINALIZER))
    metadata.finalizers = [...(metadata.finalizers ?? []), JOB_TRACKING_FINALIZER];
  if (index === undefined) return pod;

  metadata.generateName = generateName(job, index);
  metadata.labels = { ...metadata.labels, [COMPLETION_INDEX]: String(index) };
  metadata.annotations = {
    ...metadata.annotations,
    [COMPLETION_INDEX]: String(index),
    ...(job.spec.backoffLimitPerIndex === undefined ? {} : failureCountAnnotations(job, replacedPod)),
  };

  const { initContainers, containers } = pod.spec;
  pod.spec = {
    ...pod.spec,
    hostname: `${job.metadata.name}-${index}`,
    containers: (containers ?? []).map(withIndexVariable),
    ...(initContainers ? { initContainers: initContainers.map(withIndexVariable) } : {}),
  };
  return pod;
}
