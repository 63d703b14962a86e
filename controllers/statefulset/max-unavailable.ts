/**
 * Plans a rolling update with the MaxUnavailableStatefulSet feature. Pure. Source:
 * updateStatefulSetAfterInvariantEstablished in pkg/controller/statefulset.
 */
import type { Features } from "../../api/kinds/releases/index.js";
import type { Pod, StatefulSet } from "../../client/api.js";
import { type Blocker, type BlockerInput, isMissing, podsToUpdate } from "./blockers.js";
import { ordinalOf, replicasOf, startOrdinal } from "./identity.js";

export interface RollingUpdateStep {
  /** The outdated pods to delete now, in order. */
  readonly deletions: readonly Pod[];
  /** Set if further outdated pods have to wait. */
  readonly blocker?: Blocker;
}

/** Resolves `maxUnavailable` to a number of pods. A percentage rounds down, but to at least 1. */
export function resolveMaxUnavailable(set: StatefulSet, replicaCount: number): number {
  const value = set.spec.updateStrategy?.rollingUpdate?.maxUnavailable ?? 1;
  const podCount = typeof value === "number" ? value : Math.floor((Number.parseInt(value, 10) * replicaCount) / 100);
  return Math.max(podCount, 1);
}

export function planUpdateWithinBudget(input: BlockerInput, features: Features): RollingUpdateStep {
  const { set, isUnavailable } = input;
  const outdated = podsToUpdate(input).reverse();
  if (outdated.length === 0) return { deletions: [] };

  // The budget covers the whole set, or with this feature only the replicas that the update may replace.
  const partition = features.StatefulSetBudgetAbovePartition
    ? (set.spec.updateStrategy?.rollingUpdate?.partition ?? 0)
    : 0;
  const replicas = input.replicas.filter(
    (replica) => (isMissing(replica) ? replica.missing : ordinalOf(replica)) >= startOrdinal(set) + partition,
  );
  const replicaCount = replicasOf(set) - partition;
  const maxUnavailable = resolveMaxUnavailable(set, replicaCount);
  // `replicas` may not list all missing ones, so subtract the available ones.
  const unavailable = replicaCount - replicas.filter((replica) => !isUnavailable(replica)).length;
  const budget = Math.max(maxUnavailable - unavailable, 0);

  // Replacing a pod that is already unavailable does not reduce availability, so with this feature it uses no budget.
  // Only a Parallel set can have such pods at this point.
  const deletions = features.StatefulSetReplacesUnavailablePods
    ? [...outdated.filter(isUnavailable), ...outdated.filter((pod) => !isUnavailable(pod)).slice(0, budget)]
    : outdated.slice(0, budget);
  if (deletions.length > 0) return { deletions };

  // The update is blocked by the unavailable replicas. List the existing pods before the missing ones.
  const by = replicas.filter(isUnavailable).sort((a, b) => Number(isMissing(a)) - Number(isMissing(b)));
  return { deletions, blocker: { blocks: "budget", pod: outdated[0], by, replicaCount, unavailable, maxUnavailable } };
}
