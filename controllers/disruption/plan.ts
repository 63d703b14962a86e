/** Computes the status of a PodDisruptionBudget. Source: pkg/controller/disruption trySync. Times in milliseconds. */
import { disruptionCondition, withDisruptionCondition } from "../../api/kinds/policy/poddisruptionbudget/condition.js";
import type { PodDisruptionBudgetStatus } from "../../api/kinds/schema/api/policy.v1.js";
import type { Pod, PodDisruptionBudget } from "../../client/api.js";
import { isPodReady, isPodTerminal, podCondition } from "../../client/helpers/pod-util.js";
import { formatTimestamp, parseTime } from "../../client/helpers/time.js";

/** If an evicted pod is not deleted within this time, it counts as healthy again. */
const DELETION_TIMEOUT_MS = 120_000;
/** How long a pod may have the DisruptionTarget condition without being deleted. */
const STALE_CONDITION_TIMEOUT_MS = 120_000;

/** Whether the budget depends on the replica counts of the pods' controllers. */
export const needsControllerScale = ({ minAvailable, maxUnavailable }: PodDisruptionBudget["spec"]): boolean =>
  maxUnavailable !== undefined || typeof minAvailable === "string";

/** A number, or a percentage of `total` rounded up. Source: intstr.GetScaledValueFromIntOrPercent. */
function resolveIntOrPercent(value: number | string, total: number): number {
  if (typeof value === "number") return value;
  if (!/^[+-]?\d+%$/.test(value))
    throw new Error("invalid value for IntOrString: invalid type: string is not a percentage");
  return Math.ceil((Number.parseInt(value, 10) * total) / 100);
}

interface ExpectedPodCounts {
  /** The number of pods that should exist. */
  readonly expected: number;
  /** The number of pods that must stay healthy. */
  readonly desired: number;
}

/**
 * Computes how many pods should exist, and how many must stay healthy. `scale` is the total replica count of the pods'
 * controllers.
 */
export function expectedCounts(
  { minAvailable, maxUnavailable }: PodDisruptionBudget["spec"],
  podCount: number,
  scale: number,
): ExpectedPodCounts {
  if (maxUnavailable !== undefined)
    return { expected: scale, desired: Math.max(0, scale - resolveIntOrPercent(maxUnavailable, scale)) };
  if (typeof minAvailable === "number") return { expected: podCount, desired: minAvailable };
  if (minAvailable !== undefined) return { expected: scale, desired: resolveIntOrPercent(minAvailable, scale) };
  return { expected: 0, desired: 0 };
}

interface DisruptedPods {
  /** Pods that still have to be deleted, with the time of their eviction. */
  readonly pods: Record<string, string>;
  /** Pods that were not deleted in time. */
  readonly overdue: readonly Pod[];
  /** When to sync again. */
  readonly recheckAt?: number;
  /** The number of ready pods that are neither terminating nor recently evicted. */
  readonly healthy: number;
}

export function findDisruptedPods(budget: PodDisruptionBudget, pods: readonly Pod[], now: number): DisruptedPods {
  const evictedAt = new Map(Object.entries(budget.status?.disruptedPods ?? {}));
  const present = pods.filter((pod) => !pod.metadata.deletionTimestamp);
  const evictions = present
    .filter((pod) => evictedAt.has(pod.metadata.name ?? ""))
    .map((pod) => {
      const time = evictedAt.get(pod.metadata.name ?? "") ?? "";
      return { pod, time, deadline: (parseTime(time) ?? 0) + DELETION_TIMEOUT_MS };
    });
  const pending = evictions.filter(({ deadline }) => deadline >= now);
  const readyButEvicted = pending.filter(({ pod, deadline }) => deadline > now && isPodReady(pod));
  return {
    pods: Object.fromEntries(pending.map(({ pod, time }) => [pod.metadata.name ?? "", time])),
    overdue: evictions.filter(({ deadline }) => deadline < now).map(({ pod }) => pod),
    ...(pending.length > 0 && { recheckAt: Math.min(...pending.map(({ deadline }) => deadline)) }),
    healthy: present.filter(isPodReady).length - readyButEvicted.length,
  };
}

/** Builds the new status. If no pods are expected, no disruptions are allowed, as pods may be about to be created. */
export function buildStatus(
  budget: PodDisruptionBudget,
  { expected, desired }: ExpectedPodCounts,
  currentHealthy: number,
  disruptedPods: Record<string, string>,
  now: number,
): PodDisruptionBudgetStatus {
  const spare = currentHealthy - desired;
  const allowed = expected > 0 && spare > 0 ? spare : 0;
  const { generation } = budget.metadata;
  return {
    ...(generation === undefined ? {} : { observedGeneration: generation }),
    ...(Object.keys(disruptedPods).length > 0 ? { disruptedPods } : {}),
    disruptionsAllowed: allowed,
    currentHealthy,
    desiredHealthy: desired,
    expectedPods: expected,
    conditions: withDisruptionCondition(
      budget.status?.conditions,
      disruptionCondition(allowed),
      generation,
      formatTimestamp(now),
    ),
  };
}

/** Builds the status for a failed sync, which allows no disruptions. */
export function failedStatus(budget: PodDisruptionBudget, message: string, now: number): PodDisruptionBudgetStatus {
  const { status = {} } = budget;
  const update = { status: "False", reason: "SyncFailed", message };
  return {
    ...status,
    disruptionsAllowed: 0,
    conditions: withDisruptionCondition(status.conditions, update, status.observedGeneration, formatTimestamp(now)),
  };
}

/**
 * Returns the milliseconds until the pod's DisruptionTarget condition expires, or undefined if there is nothing to
 * expire.
 */
export function msUntilDisruptionExpires(pod: Pod, now: number): number | undefined {
  if (pod.metadata.deletionTimestamp || isPodTerminal(pod)) return undefined;
  const condition = podCondition(pod, "DisruptionTarget");
  if (condition?.status !== "True" || condition.reason === "TerminationByKubelet") return undefined;
  return Math.max(0, (parseTime(condition.lastTransitionTime) ?? 0) + STALE_CONDITION_TIMEOUT_MS - now);
}
