/**
 * The spec of a Job, and of a CronJob's template. Source: pkg/apis/batch/validation validateJobSpec, ValidateJobSpec.
 */

import {
  type FieldError,
  invalid,
  notSupported,
  printAsJson,
  quote,
  required,
  tooLong,
} from "../../../machinery/field.js";
import { byteLength, isDomainPrefixedPath } from "../../../machinery/names.js";
import { showInternal } from "../../core/pod/internal.js";
import type { PodValidationOptions } from "../../core/pod/options.js";
import { validatePodTemplateSpec } from "../../core/pod/spec.js";
import { compileSelector, validateTemplateLabels } from "../../core/podtemplate/workload.js";
import { reworded } from "../../releases/revised-errors.js";
import type { JobSpec } from "../../schema/api/batch.v1.js";
import { validateLabelSelector, validateNonnegative } from "../../validation/metadata.js";
import { validatePodFailurePolicy, validatePodReplacementPolicy, validateSuccessPolicy } from "./policies.js";

// The next three limits keep completedIndexes and failedIndexes small enough to store.
/** The limit on `parallelism` and `maxFailedIndexes` in an Indexed Job. */
const MAX_INDEXED = 100_000;
/** Above this number of completions, a Job with `backoffLimitPerIndex` has the lower limit that follows. */
const MANY_COMPLETIONS = 100_000;
const MAX_WITH_MANY_COMPLETIONS = 10_000;

const MAX_MANAGED_BY_LENGTH = 63;

const COMPLETION_MODES = ["NonIndexed", "Indexed"];
const RESTART_POLICIES = ["OnFailure", "Never"];

const nonnegative = (value: number | undefined, path: string): FieldError[] =>
  value === undefined ? [] : validateNonnegative(value, path);

const atMost = (value: number | undefined, max: number, path: string, detail: string): FieldError[] =>
  value !== undefined && value > max ? [invalid(path, value, `must be less than or equal to ${detail}`)] : [];

function validateIndexed(spec: JobSpec, path: string): FieldError[] {
  const { completions, parallelism, maxFailedIndexes } = spec;
  const errors = [
    ...(completions === undefined ? [required(`${path}.completions`, "when completion mode is Indexed")] : []),
    ...atMost(parallelism, MAX_INDEXED, `${path}.parallelism`, `${MAX_INDEXED} when completion mode is Indexed`),
    ...(completions === undefined
      ? []
      : atMost(maxFailedIndexes, completions, `${path}.maxFailedIndexes`, "completions")),
    ...atMost(maxFailedIndexes, MAX_INDEXED, `${path}.maxFailedIndexes`, String(MAX_INDEXED)),
  ];
  const hasManyCompletions = completions !== undefined && completions > MANY_COMPLETIONS;
  if (!hasManyCompletions || spec.backoffLimitPerIndex === undefined) return errors;

  const limitDescription = `${MAX_WITH_MANY_COMPLETIONS} when completions are above ${MANY_COMPLETIONS} and used with backoff limit per index`;
  if (maxFailedIndexes === undefined)
    errors.push(
      required(`${path}.maxFailedIndexes`, `must be specified when completions is above ${MANY_COMPLETIONS}`),
    );
  return [
    ...errors,
    ...atMost(parallelism, MAX_WITH_MANY_COMPLETIONS, `${path}.parallelism`, limitDescription),
    ...atMost(maxFailedIndexes, MAX_WITH_MANY_COMPLETIONS, `${path}.maxFailedIndexes`, limitDescription),
  ];
}

function validateCompletionMode(spec: JobSpec, path: string): FieldError[] {
  const mode = spec.completionMode;
  if (mode === "Indexed") return validateIndexed(spec, path);
  if (mode !== undefined && mode !== "NonIndexed")
    return [notSupported(`${path}.completionMode`, mode, COMPLETION_MODES)];

  return (["backoffLimitPerIndex", "maxFailedIndexes"] as const)
    .filter((field) => spec[field] !== undefined)
    .map((field) => invalid(`${path}.${field}`, spec[field], "requires indexed completion mode"));
}

/**
 * Requires the restart policy OnFailure or Never. "Always" is reported as missing, because defaulting sets it when the
 * field is omitted.
 */
function validateRestartPolicy(spec: JobSpec, path: string): FieldError[] {
  const policy = spec.template?.spec?.restartPolicy ?? "";
  if (policy === "Always" || policy === "")
    return [required(path, `valid values: ${RESTART_POLICIES.map(quote).join(", ")}`)];
  if (!RESTART_POLICIES.includes(policy)) return [notSupported(path, policy, RESTART_POLICIES)];
  return spec.podFailurePolicy && policy !== "Never"
    ? [invalid(path, printAsJson(policy), 'only "Never" is supported when podFailurePolicy is specified')]
    : [];
}

/** Validates the Job spec at `path`, except for its selector, which a CronJob's template does not have. */
export function validateJobTemplateParts(spec: JobSpec, path: string, options: PodValidationOptions): FieldError[] {
  const errors = [
    ...nonnegative(spec.parallelism, `${path}.parallelism`),
    ...nonnegative(spec.completions, `${path}.completions`),
    ...nonnegative(spec.activeDeadlineSeconds, `${path}.activeDeadlineSeconds`),
    ...nonnegative(spec.backoffLimit, `${path}.backoffLimit`),
    ...nonnegative(spec.ttlSecondsAfterFinished, `${path}.ttlSecondsAfterFinished`),
    ...nonnegative(spec.backoffLimitPerIndex, `${path}.backoffLimitPerIndex`),
    ...nonnegative(spec.maxFailedIndexes, `${path}.maxFailedIndexes`),
  ];
  if (spec.maxFailedIndexes !== undefined && spec.backoffLimitPerIndex === undefined)
    errors.push(
      reworded(required(`${path}.backoffLimitPerIndex`, "when maxFailedIndexes is specified"), () =>
        required(`${path}.backoffLimitPerIndex`, "must be set when maxFailedIndexes is set"),
      ),
    );

  if (spec.managedBy !== undefined) {
    errors.push(...isDomainPrefixedPath(`${path}.managedBy`, spec.managedBy));
    if (byteLength(spec.managedBy) > MAX_MANAGED_BY_LENGTH)
      errors.push(tooLong(`${path}.managedBy`, MAX_MANAGED_BY_LENGTH));
  }

  errors.push(...validateCompletionMode(spec, path));
  if (spec.podFailurePolicy) errors.push(...validatePodFailurePolicy(spec, `${path}.podFailurePolicy`));
  if (spec.successPolicy && spec.completionMode !== "Indexed")
    errors.push(
      invalid(
        `${path}.successPolicy`,
        showInternal("SuccessPolicy", spec.successPolicy),
        "requires indexed completion mode",
      ),
    );
  else if (spec.successPolicy) errors.push(...validateSuccessPolicy(spec, `${path}.successPolicy`));
  return [
    ...errors,
    ...validatePodReplacementPolicy(spec, `${path}.podReplacementPolicy`),
    ...validatePodTemplateSpec(spec.template, `${path}.template`, options),
    ...validateRestartPolicy(spec, `${path}.template.spec.restartPolicy`),
  ];
}

/** Validates a Job's spec, including that its selector matches the pod template. */
export function validateJobSpec(spec: JobSpec, path: string, options: PodValidationOptions): FieldError[] {
  const errors = validateJobTemplateParts(spec, path, options);
  const selector = spec.selector;
  if (!selector) errors.push(required(`${path}.selector`));
  else errors.push(...validateLabelSelector(selector, options, `${path}.selector`));
  const compiled = compileSelector(selector);
  if (compiled) errors.push(...validateTemplateLabels(spec.template, compiled, `${path}.template`));
  return errors;
}
