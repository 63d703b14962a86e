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
import { isPresent } from "../../validation/each.js";
import { semanticEqual } from "../../validation/equality.js";
import { FIELD_IS_IMMUTABLE, validateKubeObjectMetaUpdate } from "../../validation/metadata.js";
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

/** Reduces a status to what the rules ask about. Capitalized facts say whether that condition is true. */
function factsOf(status: JobStatus) {
  const { conditions } = status;
  return {
    Complete: isConditionTrue(conditions, "Complete"),
    Failed: isConditionTrue(conditions, "Failed"),
    FailureTarget: isConditionTrue(conditions, "FailureTarget"),
    SuccessCriteriaMet: isConditionTrue(conditions, "SuccessCriteriaMet"),
    Suspended: isConditionTrue(conditions, "Suspended"),
    finished: isJobFinished(conditions),
    active: status.active ?? 0,
    succeeded: status.succeeded ?? 0,
    failed: status.failed ?? 0,
    ready: status.ready,
    terminating: status.terminating,
    startTime: parseTime(status.startTime),
    completionTime: parseTime(status.completionTime),
    completedIndexes: status.completedIndexes ?? "",
    failedIndexes: status.failedIndexes,
    uncounted: status.uncountedTerminatedPods,
  };
}

type JobStatusFacts = Readonly<ReturnType<typeof factsOf>>;

interface JobStatusChange {
  readonly spec: JobSpec;
  readonly status: JobStatus;
  readonly was: JobStatusFacts;
}

interface JobStatusRule {
  /** The rule applies only if one of these facts has changed. Without the list, it always applies. */
  readonly watches?: readonly (keyof JobStatusFacts)[];
  readonly check: (now: JobStatusFacts, change: JobStatusChange) => FieldError | false;
}

const timeError = (status: JobStatus, field: "startTime" | "completionTime", detail: string): FieldError =>
  invalid(`status.${field}`, timeOrNull(status[field]), detail);

const exclusive =
  (a: "Complete" | "SuccessCriteriaMet", b: "Failed" | "FailureTarget"): JobStatusRule["check"] =>
  (now) =>
    now[a] && now[b] && conditionsError(`cannot set ${a}=True and ${b}=true conditions`);

const presupposes =
  (outcome: "Complete" | "Failed", cause: "SuccessCriteriaMet" | "FailureTarget"): JobStatusRule["check"] =>
  (now) =>
    now[outcome] &&
    !now[cause] &&
    conditionsError(`cannot set ${outcome}=True condition without the ${cause}=true condition`);

const zeroWhenFinished = (field: "active" | "terminating"): JobStatusRule => ({
  watches: [field, "finished"],
  check: (now) =>
    now.finished &&
    (now[field] ?? 0) > 0 &&
    invalid(`status.${field}`, now[field], `${field}>0 is invalid for finished job`),
});

const terminal = (type: "Failed" | "Complete" | "FailureTarget"): JobStatusRule => ({
  watches: [type],
  check: (now) => !now[type] && conditionsError(`cannot disable the terminal ${type}=True condition`),
});

function indexesError(
  field: "completedIndexes" | "failedIndexes",
  { status, spec }: JobStatusChange,
): FieldError | false {
  const text = status[field] ?? "";
  const fault = isPresent(spec.completions) && validateIndexesFormat(text, spec.completions);
  if (!fault) return false;
  return invalid(
    `status.${field}`,
    field === "failedIndexes" ? printAsJson(text) : text,
    `error parsing ${field}: ${fault}`,
  );
}

/** An elastic Job can be scaled down, and then forgets the successes of the indexes that it loses. */
const isElastic = (spec: JobSpec): boolean =>
  spec.completionMode === "Indexed" && spec.completions === spec.parallelism;

/** The rules, in the order of their errors. */
const RULES: readonly JobStatusRule[] = [
  { watches: ["Complete", "Failed"], check: exclusive("Complete", "Failed") },
  { watches: ["Complete", "FailureTarget"], check: exclusive("Complete", "FailureTarget") },
  {
    watches: ["completionTime", "Complete"],
    check: (now, { status }) =>
      status.completionTime
        ? !now.Complete &&
          timeError(status, "completionTime", "cannot set completionTime when there is no Complete=True condition")
        : now.Complete && required("status.completionTime", "completionTime is required for Complete jobs"),
  },
  {
    watches: ["completionTime", "startTime"],
    check: ({ startTime = -Infinity, completionTime = Infinity }, { status }) =>
      completionTime < startTime && timeError(status, "completionTime", "must be equal to or after `startTime`"),
  },
  // Kubernetes watches failedIndexes here, not FailureTarget.
  { watches: ["Failed", "failedIndexes"], check: presupposes("Failed", "FailureTarget") },
  { watches: ["Complete", "SuccessCriteriaMet"], check: presupposes("Complete", "SuccessCriteriaMet") },
  zeroWhenFinished("active"),
  {
    watches: ["startTime", "finished"],
    check: (now, { spec }) =>
      now.finished &&
      now.startTime === undefined &&
      !(spec.suspend && spec.completions === 0) &&
      required("status.startTime", "startTime is required for finished job"),
  },
  {
    watches: ["uncounted", "finished"],
    check: ({ finished, uncounted }) =>
      finished &&
      Boolean(uncounted?.succeeded?.length || uncounted?.failed?.length) &&
      invalid(
        "status.uncountedTerminatedPods",
        showInternal("UncountedTerminatedPods", uncounted),
        "must be empty for finished job",
      ),
  },
  { watches: ["completedIndexes"], check: (_, change) => indexesError("completedIndexes", change) },
  {
    watches: ["failedIndexes"],
    check: (_, change) => isPresent(change.spec.backoffLimitPerIndex) && indexesError("failedIndexes", change),
  },
  {
    watches: ["completedIndexes"],
    check: ({ completedIndexes: text }, { spec }) =>
      text !== "" &&
      spec.completionMode !== "Indexed" &&
      invalid(
        "status.completedIndexes",
        text,
        "cannot set non-empty completedIndexes when non-indexed completion mode",
      ),
  },
  {
    watches: ["failedIndexes"],
    check: ({ failedIndexes: text }, { spec }) =>
      isPresent(text) &&
      !isPresent(spec.backoffLimitPerIndex) &&
      invalid("status.failedIndexes", text, "cannot set non-null failedIndexes when backoffLimitPerIndex is null"),
  },
  {
    watches: ["completedIndexes", "failedIndexes"],
    check({ completedIndexes, failedIndexes }, { spec }) {
      if (!failedIndexes || !spec.completions) return false;
      const index = findFirstOverlap(completedIndexes, failedIndexes, spec.completions);
      if (index === undefined) return false;
      return invalid(
        "status.failedIndexes",
        failedIndexes,
        `failedIndexes and completedIndexes overlap at index: ${index}`,
      );
    },
  },
  zeroWhenFinished("terminating"),
  {
    watches: ["ready", "active"],
    check: ({ ready, active }) =>
      isPresent(ready) && ready > active && invalid("status.ready", ready, "cannot set more ready pods than active"),
  },
  { check: exclusive("SuccessCriteriaMet", "Failed") },
  { check: exclusive("SuccessCriteriaMet", "FailureTarget") },
  {
    check: (now, { spec }) =>
      isPresent(spec.successPolicy) &&
      now.Complete &&
      !now.SuccessCriteriaMet &&
      conditionsError("cannot set Complete=True for Job with SuccessPolicy unless SuccessCriteriaMet=True"),
  },
  terminal("Failed"),
  terminal("Complete"),
  terminal("FailureTarget"),
  {
    check: ({ failed }, { was }) =>
      failed < was.failed && invalid("status.failed", failed, "cannot decrease the failed counter"),
  },
  {
    check: ({ succeeded }, { was, spec }) =>
      succeeded < was.succeeded &&
      !isElastic(spec) &&
      invalid("status.succeeded", succeeded, "cannot decrease the succeeded counter"),
  },
  {
    watches: ["completionTime"],
    check: (now, { was, status }) =>
      isPresent(was.completionTime) &&
      isPresent(now.completionTime) &&
      timeError(status, "completionTime", FIELD_IS_IMMUTABLE),
  },
  {
    watches: ["startTime"],
    check(_, { was, spec, status }) {
      const isResumed = was.Suspended && isConditionFalse(status.conditions, "Suspended");
      if (was.startTime === undefined || spec.suspend || isResumed) return false;
      return timeError(status, "startTime", "field is immutable for unsuspended job once set");
    },
  },
  {
    watches: ["SuccessCriteriaMet"],
    check: (now, { was }) =>
      now.SuccessCriteriaMet
        ? was.Complete &&
          conditionsError("cannot set SuccessCriteriaMet=True for Job already has Complete=true conditions")
        : conditionsError("cannot disable the SuccessCriteriaMet=True condition"),
  },
];

export function validateJobStatusUpdate(job: Job, oldJob: Job): FieldError[] {
  const status = job.status ?? {};
  const errors = [
    ...validateKubeObjectMetaUpdate(job.metadata, oldJob.metadata),
    ...validateCounters(status, ["active", "succeeded", "failed", "ready", "terminating"]),
    ...validateUncounted(status.uncountedTerminatedPods),
  ];
  const now = factsOf(status);
  const was = factsOf(oldJob.status ?? {});
  const change = { spec: job.spec, status, was };
  const hasChanged = (fact: keyof JobStatusFacts): boolean =>
    fact === "uncounted" ? !semanticEqual(now.uncounted, was.uncounted) : now[fact] !== was[fact];
  for (const { watches, check } of RULES) {
    const error = (!watches || watches.some(hasChanged)) && check(now, change);
    if (error) errors.push(error);
  }
  return errors;
}
