/**
 * The Recreate update strategy, which deletes all outdated pods before it creates any. Pure. Source:
 * recreateDeleteAndWait, completeUpdate and setStatefulSetCondition in pkg/controller/statefulset.
 */
import type { StatefulSetCondition } from "../../api/kinds/schema/api/apps.v1.js";
import type { StatefulSet } from "../../client/api.js";
import { formatTimestamp } from "../../client/helpers/time.js";

type Conditions = StatefulSetCondition[] | undefined;

const PROGRESS = {
  deleting: { status: "True", reason: "RecreateInProgress", message: "Deleting old revision pods" },
  creating: { status: "True", reason: "RecreateInProgress", message: "Waiting for new-revision pods to be created" },
  completed: { status: "False", reason: "RecreateCompleted", message: "All pods recreated successfully" },
} as const;

export type RecreateStage = "deleting" | "creating";

export const usesRecreate = (set: StatefulSet): boolean => set.spec.updateStrategy?.type === "Recreate";

const isProgressing = ({ type }: StatefulSetCondition): boolean => type === "Progressing";

function withProgress(conditions: Conditions, stage: keyof typeof PROGRESS, now: number): Conditions {
  const { status, reason, message } = PROGRESS[stage];
  const old = conditions?.find(isProgressing);
  if (old?.status === status && old.reason === reason && old.message === message) return conditions;
  const lastTransitionTime = old?.status === status ? old.lastTransitionTime : formatTimestamp(now);
  const next = { type: "Progressing", status, lastTransitionTime, reason, message };
  return old ? conditions?.map((condition) => (condition === old ? next : condition)) : [...(conditions ?? []), next];
}

/**
 * Updates the Progressing condition, and returns the same array if it is unchanged. A set that was never recreated has
 * no such condition.
 */
export function recreateConditions(
  conditions: Conditions,
  stage: RecreateStage | undefined,
  isComplete: boolean,
  now: number,
): Conditions {
  const updated = stage ? withProgress(conditions, stage, now) : conditions;
  return isComplete && updated?.some(isProgressing) ? withProgress(updated, "completed", now) : updated;
}
