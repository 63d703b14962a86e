/**
 * Validates new and updated Jobs. Source: pkg/apis/batch/validation ValidateJob, ValidateJobUpdate;
 * pkg/registry/batch/job validationOptionsForJob.
 */

import { type FieldError, invalid } from "../../../machinery/field.js";
import { isDNS1123Label, nameIsDNSSubdomain } from "../../../machinery/names.js";
import { internalEqual, showInternal } from "../../core/pod/internal.js";
import type { PodValidationOptions } from "../../core/pod/options.js";
import {
  templateEqual,
  templateValidationOptions,
  validateImmutableSelector,
} from "../../core/podtemplate/workload.js";
import type { Release } from "../../releases/types.js";
import type { Job, JobSpec } from "../../schema/api/batch.v1.js";
import type { Container, PodSpec } from "../../schema/api/core.v1.js";
import { isPresent } from "../../validation/each.js";
import {
  FIELD_IS_IMMUTABLE,
  selectorHasInvalidLabelValue,
  validateImmutableField,
  validateImmutableType,
  validateKubeObjectMeta,
  validateKubeObjectMetaUpdate,
} from "../../validation/metadata.js";
import { isConditionTrue } from "./conditions.js";
import { CONTROLLER_UID_LABEL, JOB_NAME_LABEL, validateGeneratedSelector } from "./selector.js";
import { validateJobSpec } from "./spec.js";

function validateIndexedHostname(job: Job): FieldError[] {
  const completions = job.spec.completions ?? 0;
  if (job.spec.completionMode !== "Indexed" || completions <= 0) return [];

  // The controller appends each pod's index to its hostname, so check the hostname with the highest index, which is
  // the longest.
  const { name = "" } = job.metadata;
  const hostname = `${name}-${completions - 1}`;
  if (isDNS1123Label(hostname).length === 0) return [];
  return [invalid("metadata.name", name, `will not able to create pod with invalid DNS label: ${hostname}`)];
}

/** `type` is the name of the policy's Go type. */
const validateImmutablePolicy = (
  type: string,
  value: unknown,
  old: unknown,
  path: string,
  release?: Release,
): FieldError[] =>
  internalEqual(`*${type}`, value, old) ? [] : [invalid(path, showInternal(type, value, release), FIELD_IS_IMMUTABLE)];

const validateContent = (job: Job, options: PodValidationOptions, requirePrefixedLabels: boolean): FieldError[] => [
  ...validateGeneratedSelector(job, requirePrefixedLabels),
  ...validateJobSpec(job.spec, "spec", options),
  ...validateIndexedHostname(job),
];

export const validateJob = (job: Job, release: Release): FieldError[] =>
  validateContent(job, templateValidationOptions(release), true);

/** Whether a Job is suspended and has no pods, so that its placement and resources may change. */
const isDormant = ({ spec, status }: Job): boolean =>
  Boolean(spec.suspend) && !status?.active && (!status?.startTime || isConditionTrue(status.conditions, "Suspended"));

/** Returns the part of a pod spec that even a dormant Job cannot change. */
function frozenPart(pod: Partial<PodSpec> = {}): Partial<PodSpec> {
  const withoutResources = (container: Container): Container => ({ ...container, resources: undefined });
  return {
    ...pod,
    nodeSelector: undefined,
    tolerations: undefined,
    schedulingGates: undefined,
    affinity: { ...pod.affinity, nodeAffinity: undefined },
    containers: pod.containers?.map(withoutResources),
    initContainers: pod.initContainers?.map(withoutResources),
  };
}

function validateTemplateChange({ template }: JobSpec, oldJob: Job, release: Release): FieldError[] {
  const stored = oldJob.spec.template;
  if (templateEqual(template, stored)) return [];
  if (!isDormant(oldJob))
    return [invalid("spec.template", showInternal("PodTemplateSpec", template, release), FIELD_IS_IMMUTABLE)];
  if (internalEqual("PodSpec", frozenPart(template?.spec), frozenPart(stored?.spec))) return [];
  return [invalid("spec.template.spec", showInternal("PodSpec", template?.spec, release), FIELD_IS_IMMUTABLE)];
}

function validateResize({ completionMode, completions, parallelism }: JobSpec, stored: JobSpec): FieldError[] {
  const path = "spec.completions";
  if (completionMode !== "Indexed") return validateImmutableField(completions, stored.completions, path);
  const isAllowed = [undefined, stored.completions, parallelism].includes(completions);
  return isAllowed ? [] : [invalid(path, completions, "can only be modified in tandem with spec.parallelism")];
}

export function validateJobUpdate(job: Job, oldJob: Job, release: Release): FieldError[] {
  const { spec } = job;
  const stored = oldJob.spec;
  const podOptions = templateValidationOptions(release, stored.template);
  const options = selectorHasInvalidLabelValue(stored.selector)
    ? { ...podOptions, allowInvalidLabelValueInSelector: true }
    : podOptions;
  const hasPrefixedLabels = [JOB_NAME_LABEL, CONTROLLER_UID_LABEL].every((key) =>
    isPresent(stored.template?.metadata?.labels?.[key]),
  );
  const repeatsCreate = !release.features.JobUpdateSkipsCreateValidation;
  return [
    ...(repeatsCreate ? validateKubeObjectMeta(job.metadata, true, nameIsDNSSubdomain) : []),
    ...(repeatsCreate ? validateContent(job, options, hasPrefixedLabels) : []),
    ...validateKubeObjectMetaUpdate(job.metadata, oldJob.metadata),
    ...validateJobSpec(spec, "spec", options),
    ...validateResize(spec, stored),
    ...validateImmutableSelector(job, oldJob),
    ...validateTemplateChange(spec, oldJob, release),
    ...validateImmutableType(spec.completionMode, stored.completionMode, "spec.completionMode"),
    ...validateImmutablePolicy(
      "PodFailurePolicy",
      spec.podFailurePolicy,
      stored.podFailurePolicy,
      "spec.podFailurePolicy",
      release,
    ),
    ...validateImmutableField(spec.backoffLimitPerIndex, stored.backoffLimitPerIndex, "spec.backoffLimitPerIndex"),
    ...validateImmutableType(spec.managedBy, stored.managedBy, "spec.managedBy"),
    ...validateImmutablePolicy("SuccessPolicy", spec.successPolicy, stored.successPolicy, "spec.successPolicy"),
    ...(repeatsCreate ? [] : validateIndexedHostname(job)),
  ];
}
