/** Decides how many pods a ReplicaSet creates or deletes next. Source: pkg/controller/replicaset manageReplicas. */
import type { Pod, ReplicaSet } from "../../client/api.js";
import { rankForDeletion } from "./rank.js";

/** The maximum number of pods created or deleted in one sync. */
const MAX_PODS_PER_SYNC = 500;

export interface ReplicaSetPlan {
  readonly createCount: number;
  readonly podsToDelete: readonly Pod[];
}

/**
 * Plans which pods to create or delete. `active` excludes finished and terminating pods. `related` lists the pods of
 * sibling ReplicaSets, and is called only to scale down.
 */
export function plan(
  set: ReplicaSet,
  active: readonly Pod[],
  related: () => readonly Pod[],
  now: number,
): ReplicaSetPlan {
  if (set.metadata.deletionTimestamp) return { createCount: 0, podsToDelete: [] };
  const missing = (set.spec.replicas ?? 1) - active.length;
  if (missing >= 0) return { createCount: Math.min(missing, MAX_PODS_PER_SYNC), podsToDelete: [] };

  const count = Math.min(-missing, MAX_PODS_PER_SYNC);
  // If all pods are deleted, their order does not matter.
  const candidates = count < active.length ? rankForDeletion(active, related(), now) : active;
  return { createCount: 0, podsToDelete: candidates.slice(0, count) };
}
