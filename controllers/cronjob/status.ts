/** Derives a CronJob's status from what has happened to its Jobs. */
import type { CronJobStatus } from "../../api/kinds/schema/api/batch.v1.js";
import type { ObjectReference } from "../../api/kinds/schema/api/core.v1.js";
import type { Job } from "../../client/api.js";
import { formatTimestamp, parseTime } from "../../client/helpers/time.js";
import type { PlannedEvent } from "../runtime/planned-event.js";
import { finishedConditionType, referenceTo } from "./plan.js";

/** Removes the matching entries from `active`, and the field itself with its last entry. */
export function withoutActive(status: CronJobStatus, matches: (entry: ObjectReference) => boolean): CronJobStatus {
  if (!status.active?.some(matches)) return status;
  const { active, ...rest } = status;
  const remaining = active.filter((entry) => !matches(entry));
  return remaining.length > 0 ? { ...status, active: remaining } : rest;
}

export const withStartedJob = (status: CronJobStatus, job: Job, scheduledAt: number): CronJobStatus => ({
  ...status,
  active: [...(status.active ?? []), referenceTo(job)],
  lastScheduleTime: formatTimestamp(scheduledAt),
});

/** Advances `lastSuccessfulTime` if the Job succeeded after it. */
function withLatestSuccess(status: CronJobStatus, job: Job): CronJobStatus {
  if (finishedConditionType(job) !== "Complete") return status;
  const toMs = (time: string | null | undefined): number => parseTime(time) ?? Number.NEGATIVE_INFINITY;
  const completionTime = job.status?.completionTime;
  const isLater = toMs(completionTime) > toMs(status.lastSuccessfulTime);
  return isLater ? { ...status, lastSuccessfulTime: completionTime } : status;
}

/** Describes a Job that is listed as active although it has finished, or the reverse. */
function mismatchEvent(job: Job): PlannedEvent {
  const { name } = job.metadata;
  const result = finishedConditionType(job);
  if (result)
    return { type: "Normal", reason: "SawCompletedJob", message: `Saw completed job: ${name}, condition: ${result}` };
  const message = `Saw a job that the controller did not create or forgot: ${name}`;
  return { type: "Warning", reason: "UnexpectedJob", message };
}

const missingEvent = ({ name }: ObjectReference): PlannedEvent => ({
  type: "Normal",
  reason: "MissingJob",
  message: `Active job went missing: ${name}`,
});

/**
 * Compares a status with the CronJob's Jobs. Returns the corrected status, and an Event for each difference.
 * `isNameInUse` tells whether any Job has an entry's namespace and name.
 */
export function observeJobs(
  status: CronJobStatus,
  children: readonly Job[],
  isNameInUse: (entry: ObjectReference) => boolean,
): { readonly status: CronJobStatus; readonly events: readonly PlannedEvent[] } {
  const { active = [] } = status;
  const listedUids = new Set(active.map((entry) => entry.uid));
  const isRunningByUid = new Map(children.map((job) => [job.metadata.uid, !finishedConditionType(job)]));

  const mismatched = children.filter(({ metadata: { uid } }) => listedUids.has(uid) !== isRunningByUid.get(uid));
  const isMissing = (entry: ObjectReference): boolean => !isRunningByUid.has(entry.uid) && !isNameInUse(entry);
  const isStale = (entry: ObjectReference): boolean => isRunningByUid.get(entry.uid) === false || isMissing(entry);
  return {
    status: children.reduce(withLatestSuccess, withoutActive(status, isStale)),
    events: [...mismatched.map(mismatchEvent), ...active.filter(isMissing).map(missingEvent)],
  };
}
