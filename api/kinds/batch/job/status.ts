/**
 * Validates changes of a Job's status. Most rules apply only when their fields change, so that a status that already
 * breaks a rule can still be updated. Sources: pkg/registry/batch/job getStatusValidationOptions,
 * pkg/apis/batch/validation validateJobStatus, ValidateJobStatusUpdate.
 */

import {
  duplicate,
  type FieldError,
  invalid,
  invalidWithoutValue,
  printAsJson,
  required,
} from "../../../machinery/field.js";
import { showInternal } from "../../core/pod/internal.js";
import type { Job, JobSpec, JobStatus } from "../../schema/api/batch.v1.js";
import { timeOrNull } from "../../time.js";
import { semanticEqual } from "../../validation/equality.js";
import { FIELD_IS_IMMUTABLE, validateKubeObjectMetaUpdate, validateNonnegative } from "../../validation/metadata.js";
import { validateCounters } from "../../validation/numbers.js";
import { isConditionFalse, isConditionTrue, isJobFinished } from "./conditions.js";
import { countIndexes, findFirstOverlap, IndexesError } from "./indexes.js";

const conditionsError = (detail: string): FieldError => invalidWithoutValue("status.conditions", detail);
const parseTime = (text: string | null | undefined): number | undefined => (text ? Date.parse(text) : undefined);

function validateUncounted(pods: JobStatus["uncountedTerminatedPods"]): FieldError[] {
  const seen = new Set<string>();
  return (["succeeded", "failed"] as const).flatMap((list) =>
    (pods?.[list] ?? []).flatMap((uid, i) => {
      const itemPath = `status.uncountedTerminatedPods.${list}[${i}]`;
      if (uid === "") return [invalid(itemPath, uid, "must not be empty")];
      if (seen.has(uid)) return [duplicate(itemPath, printAsJson(uid))];
      seen.add(uid);
      return [];
    }),
  );
}

/** Returns an error message if `text` is not a valid list of completion indexes. */
function validateIndexesFormat(text: string, completions: number): string | undefined {
  try {
    countIndexes(text, completions);
    return undefined;
  } catch (error) {
    if (error instanceof IndexesError) return error.message;
    throw error;
  }
}

/** Determines which parts of the status an update changes. */
function detectChanges(status: JobStatus, old: JobStatus) {
  const hasConditionChanged = (type: string): boolean =>
    isConditionTrue(status.conditions, type) !== isConditionTrue(old.conditions, type);
  return {
    finished: isJobFinished(status.conditions) !== isJobFinished(old.conditions),
    complete: hasConditionChanged("Complete"),
    failed: hasConditionChanged("Failed"),
    failureTarget: hasConditionChanged("FailureTarget"),
    successCriteriaMet: hasConditionChanged("SuccessCriteriaMet"),
    completedIndexes: (status.completedIndexes ?? "") !== (old.completedIndexes ?? ""),
    failedIndexes: status.failedIndexes !== old.failedIndexes,
    active: (status.active ?? 0) !== (old.active ?? 0),
    startTime: parseTime(status.startTime) !== parseTime(old.startTime),
    completionTime: parseTime(status.completionTime) !== parseTime(old.completionTime),
    uncounted: !semanticEqual(status.uncountedTerminatedPods, old.uncountedTerminatedPods),
    ready: status.ready !== old.ready,
    terminating: status.terminating !== old.terminating,
  };
}

type Changes = ReturnType<typeof detectChanges>;

function validateTimes(status: JobStatus, changed: Changes): FieldError[] {
  const errors: FieldError[] = [];
  const complete = isConditionTrue(status.conditions, "Complete");
  if (changed.complete || changed.completionTime) {
    if (status.completionTime && !complete)
      errors.push(
        invalid(
          "status.completionTime",
          timeOrNull(status.completionTime),
          "cannot set completionTime when there is no Complete=True condition",
        ),
      );
    if (!status.completionTime && complete)
      errors.push(required("status.completionTime", "completionTime is required for Complete jobs"));
  }

  const start = parseTime(status.startTime);
  const end = parseTime(status.completionTime);
  if ((changed.startTime || changed.completionTime) && start !== undefined && end !== undefined && end < start)
    errors.push(
      invalid("status.completionTime", timeOrNull(status.completionTime), "must be equal to or after `startTime`"),
    );
  return errors;
}

function validateFinished(spec: JobSpec, status: JobStatus, changed: Changes): FieldError[] {
  const errors: FieldError[] = [];
  const active = status.active ?? 0;
  if ((changed.finished || changed.active) && active > 0)
    errors.push(invalid("status.active", active, "active>0 is invalid for finished job"));

  const suspendedWithNothingToDo = spec.suspend === true && spec.completions === 0;
  if ((changed.finished || changed.startTime) && !suspendedWithNothingToDo && !status.startTime)
    errors.push(required("status.startTime", "startTime is required for finished job"));

  const { succeeded = [], failed = [] } = status.uncountedTerminatedPods ?? {};
  if ((changed.finished || changed.uncounted) && succeeded.length + failed.length > 0)
    errors.push(
      invalid(
        "status.uncountedTerminatedPods",
        showInternal("UncountedTerminatedPods", status.uncountedTerminatedPods),
        "must be empty for finished job",
      ),
    );
  return errors;
}

function validateIndexFormats(spec: JobSpec, status: JobStatus, changed: Changes): FieldError[] {
  const { completions } = spec;
  if (completions === undefined) return [];

  const errors: FieldError[] = [];
  const { completedIndexes = "", failedIndexes } = status;
  if (changed.completedIndexes) {
    const error = validateIndexesFormat(completedIndexes, completions);
    if (error)
      errors.push(invalid("status.completedIndexes", completedIndexes, `error parsing completedIndexes: ${error}`));
  }
  if (changed.failedIndexes && spec.backoffLimitPerIndex !== undefined && failedIndexes !== undefined) {
    const error = validateIndexesFormat(failedIndexes, completions);
    if (error)
      errors.push(invalid("status.failedIndexes", printAsJson(failedIndexes), `error parsing failedIndexes: ${error}`));
  }
  return errors;
}

function validateIndexes(spec: JobSpec, status: JobStatus, changed: Changes): FieldError[] {
  const errors = validateIndexFormats(spec, status, changed);
  const { completions } = spec;
  const { completedIndexes = "", failedIndexes } = status;
  if (changed.completedIndexes && completedIndexes !== "" && spec.completionMode !== "Indexed")
    errors.push(
      invalid(
        "status.completedIndexes",
        completedIndexes,
        "cannot set non-empty completedIndexes when non-indexed completion mode",
      ),
    );
  if (changed.failedIndexes && spec.backoffLimitPerIndex === undefined && failedIndexes !== undefined)
    errors.push(
      invalid(
        "status.failedIndexes",
        failedIndexes,
        "cannot set non-null failedIndexes when backoffLimitPerIndex is null",
      ),
    );
  if ((changed.failedIndexes || changed.completedIndexes) && completions !== undefined && failedIndexes !== undefined) {
    const index = findFirstOverlap(completedIndexes, failedIndexes, completions);
    if (index !== undefined)
      errors.push(
        invalid("status.failedIndexes", failedIndexes, `failedIndexes and completedIndexes overlap at index: ${index}`),
      );
  }
  return errors;
}

/** Tells which of the conditions that decide a Job's outcome are true. */
const outcomeConditions = ({ conditions }: JobStatus) => ({
  complete: isConditionTrue(conditions, "Complete"),
  failed: isConditionTrue(conditions, "Failed"),
  failureTarget: isConditionTrue(conditions, "FailureTarget"),
  successCriteriaMet: isConditionTrue(conditions, "SuccessCriteriaMet"),
});

function validateCompleteExcludesFailure(status: JobStatus, changed: Changes): FieldError[] {
  const { complete, failed, failureTarget } = outcomeConditions(status);
  const errors: FieldError[] = [];
  if ((changed.complete || changed.failed) && complete && failed)
    errors.push(conditionsError("cannot set Complete=True and Failed=true conditions"));
  if ((changed.complete || changed.failureTarget) && complete && failureTarget)
    errors.push(conditionsError("cannot set Complete=True and FailureTarget=true conditions"));
  return errors;
}

/** Each terminal condition requires the interim condition that precedes it. */
function validateInterimConditions(status: JobStatus, changed: Changes): FieldError[] {
  const { complete, failed, failureTarget, successCriteriaMet } = outcomeConditions(status);
  const errors: FieldError[] = [];
  if ((changed.failed || changed.failedIndexes) && failed && !failureTarget)
    errors.push(conditionsError("cannot set Failed=True condition without the FailureTarget=true condition"));
  if ((changed.complete || changed.successCriteriaMet) && complete && !successCriteriaMet)
    errors.push(conditionsError("cannot set Complete=True condition without the SuccessCriteriaMet=true condition"));
  return errors;
}

function validatePodCounts(status: JobStatus, changed: Changes, isFinished: boolean): FieldError[] {
  const errors: FieldError[] = [];
  if ((changed.finished || changed.terminating) && (status.terminating ?? 0) > 0 && isFinished)
    errors.push(invalid("status.terminating", status.terminating, "terminating>0 is invalid for finished job"));
  if ((changed.ready || changed.active) && status.ready !== undefined && status.ready > (status.active ?? 0))
    errors.push(invalid("status.ready", status.ready, "cannot set more ready pods than active"));
  return errors;
}

function validateSuccessCriteria(spec: JobSpec, status: JobStatus): FieldError[] {
  const { complete, failed, failureTarget, successCriteriaMet } = outcomeConditions(status);
  const errors: FieldError[] = [];
  if (successCriteriaMet && failed)
    errors.push(conditionsError("cannot set SuccessCriteriaMet=True and Failed=true conditions"));
  if (successCriteriaMet && failureTarget)
    errors.push(conditionsError("cannot set SuccessCriteriaMet=True and FailureTarget=true conditions"));
  if (spec.successPolicy && !successCriteriaMet && complete)
    errors.push(conditionsError("cannot set Complete=True for Job with SuccessPolicy unless SuccessCriteriaMet=True"));
  return errors;
}

function validateStatus(spec: JobSpec, status: JobStatus, changed: Changes): FieldError[] {
  const { complete, failed } = outcomeConditions(status);
  const isFinished = complete || failed;
  return [
    ...validateCounters(status as Record<string, unknown>, ["active", "succeeded", "failed"]),
    ...(status.ready === undefined ? [] : validateNonnegative(status.ready, "status.ready")),
    ...(status.terminating === undefined ? [] : validateNonnegative(status.terminating, "status.terminating")),
    ...validateUncounted(status.uncountedTerminatedPods),
    ...validateCompleteExcludesFailure(status, changed),
    ...validateTimes(status, changed),
    ...validateInterimConditions(status, changed),
    ...(isFinished ? validateFinished(spec, status, changed) : []),
    ...validateIndexes(spec, status, changed),
    ...validatePodCounts(status, changed, isFinished),
    ...validateSuccessCriteria(spec, status),
  ];
}

const validateTerminalConditionsKept = (status: JobStatus, old: JobStatus): FieldError[] =>
  ["Failed", "Complete", "FailureTarget"]
    .filter((type) => isConditionTrue(old.conditions, type) && !isConditionTrue(status.conditions, type))
    .map((type) => conditionsError(`cannot disable the terminal ${type}=True condition`));

function validateCountersUpdate(spec: JobSpec, status: JobStatus, old: JobStatus): FieldError[] {
  const forbidDecrease = (field: "failed" | "succeeded"): FieldError[] =>
    (status[field] ?? 0) < (old[field] ?? 0)
      ? [invalid(`status.${field}`, status[field] ?? 0, `cannot decrease the ${field} counter`)]
      : [];
  const errors = forbidDecrease("failed");
  // An Indexed Job whose completions equal its parallelism can be scaled down, which may lower `succeeded`. For all
  // other Jobs, that counter must not decrease.
  if (spec.completionMode !== "Indexed" || spec.completions !== spec.parallelism)
    errors.push(...forbidDecrease("succeeded"));
  return errors;
}

function validateTimesUpdate(spec: JobSpec, status: JobStatus, old: JobStatus, changed: Changes): FieldError[] {
  const errors: FieldError[] = [];
  if (status.completionTime && old.completionTime && changed.completionTime)
    errors.push(invalid("status.completionTime", timeOrNull(status.completionTime), FIELD_IS_IMMUTABLE));
  const resumes = isConditionTrue(old.conditions, "Suspended") && isConditionFalse(status.conditions, "Suspended");
  if (changed.startTime && !resumes && old.startTime && !spec.suspend)
    errors.push(
      invalid("status.startTime", timeOrNull(status.startTime), "field is immutable for unsuspended job once set"),
    );
  return errors;
}

function validateSuccessCriteriaUpdate(status: JobStatus, old: JobStatus): FieldError[] {
  const before = outcomeConditions(old);
  const after = outcomeConditions(status);
  if (before.successCriteriaMet && !after.successCriteriaMet)
    return [conditionsError("cannot disable the SuccessCriteriaMet=True condition")];
  if (before.complete && !before.successCriteriaMet && after.successCriteriaMet)
    return [conditionsError("cannot set SuccessCriteriaMet=True for Job already has Complete=true conditions")];
  return [];
}

export function validateJobStatusUpdate(job: Job, oldJob: Job): FieldError[] {
  const spec = job.spec;
  const status: JobStatus = job.status ?? {};
  const old: JobStatus = oldJob.status ?? {};
  const changed = detectChanges(status, old);
  return [
    ...validateKubeObjectMetaUpdate(job.metadata, oldJob.metadata),
    ...validateStatus(spec, status, changed),
    ...validateTerminalConditionsKept(status, old),
    ...validateCountersUpdate(spec, status, old),
    ...validateTimesUpdate(spec, status, old, changed),
    ...validateSuccessCriteriaUpdate(status, old),
  ];
}
