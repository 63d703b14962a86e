/**
 * Computes a StatefulSet's status. Source: pkg/controller/statefulset/stateful_set_control.go, stateful_set_utils.go.
 */

import type { Features } from "../../api/kinds/releases/types.js";
import type { StatefulSetStatus } from "../../api/kinds/schema/api/apps.v1.js";
import type { Pod, StatefulSet } from "../../client/api.js";
import { isPodAvailable, isPodReady, isTerminating } from "../../client/helpers/pod-util.js";
import { replicasOf, revisionOf } from "./identity.js";

/** The values of a StatefulSet's status, including the zeros that `statusFields` omits. */
export interface ReplicaCounts {
  readonly observedGeneration: number;
  readonly replicas: number;
  readonly readyReplicas: number;
  readonly availableReplicas: number;
  currentReplicas: number;
  readonly updatedReplicas: number;
  currentRevision: string;
  readonly updateRevision: string;
  readonly collisionCount: number;
}

/**
 * Counts the existing pods. Terminating pods count as replicas, but not as current or updated. `now` is in epoch
 * milliseconds.
 */
export function countPods(
  set: StatefulSet,
  pods: readonly Pod[],
  revisions: { current: string; update: string; collisionCount: number },
  now: number,
): ReplicaCounts {
  const minReadySeconds = set.spec.minReadySeconds ?? 0;
  const replicas = pods.filter((pod) => pod.status?.phase);
  const readyPods = replicas.filter((pod) => pod.status?.phase === "Running" && isPodReady(pod));
  const countAtRevision = (revision: string): number =>
    replicas.filter((pod) => !isTerminating(pod) && revisionOf(pod) === revision).length;
  return {
    observedGeneration: set.metadata.generation ?? 0,
    replicas: replicas.length,
    readyReplicas: readyPods.length,
    availableReplicas: readyPods.filter((pod) => isPodAvailable(pod, minReadySeconds, now)).length,
    currentReplicas: countAtRevision(revisions.current),
    updatedReplicas: countAtRevision(revisions.update),
    currentRevision: revisions.current,
    updateRevision: revisions.update,
    collisionCount: revisions.collisionCount,
  };
}

export function isUpdateComplete(set: StatefulSet, counts: ReplicaCounts): boolean {
  const replicas = replicasOf(set);
  return counts.updatedReplicas === replicas && counts.readyReplicas === replicas && counts.replicas === replicas;
}

/** When all pods are updated and ready, the update revision becomes the current one. */
export function completeRollingUpdate(set: StatefulSet, counts: ReplicaCounts, features: Features): ReplicaCounts {
  const complete =
    (features.StatefulSetOnDeleteCompletion || set.spec.updateStrategy?.type === "RollingUpdate") &&
    isUpdateComplete(set, counts);
  return complete
    ? { ...counts, currentReplicas: counts.updatedReplicas, currentRevision: counts.updateRevision }
    : counts;
}

/** Whether the set's status must be written. A new collision count alone does not trigger a write. */
export function isStatusStale(set: StatefulSet, counts: ReplicaCounts): boolean {
  const status = set.status;
  return (
    counts.observedGeneration > (status?.observedGeneration ?? 0) ||
    counts.replicas !== (status?.replicas ?? 0) ||
    counts.currentReplicas !== (status?.currentReplicas ?? 0) ||
    counts.readyReplicas !== (status?.readyReplicas ?? 0) ||
    counts.updatedReplicas !== (status?.updatedReplicas ?? 0) ||
    counts.currentRevision !== (status?.currentRevision ?? "") ||
    counts.availableReplicas !== (status?.availableReplicas ?? 0) ||
    counts.updateRevision !== (status?.updateRevision ?? "")
  );
}

/** Builds the status to write, in Go's field order and without optional fields that are zero or empty. */
export function statusFields(counts: ReplicaCounts): StatefulSetStatus {
  return {
    ...(counts.observedGeneration ? { observedGeneration: counts.observedGeneration } : {}),
    replicas: counts.replicas,
    ...(counts.readyReplicas ? { readyReplicas: counts.readyReplicas } : {}),
    ...(counts.currentReplicas ? { currentReplicas: counts.currentReplicas } : {}),
    ...(counts.updatedReplicas ? { updatedReplicas: counts.updatedReplicas } : {}),
    ...(counts.currentRevision ? { currentRevision: counts.currentRevision } : {}),
    ...(counts.updateRevision ? { updateRevision: counts.updateRevision } : {}),
    collisionCount: counts.collisionCount,
    availableReplicas: counts.availableReplicas,
  };
}
