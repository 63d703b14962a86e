/** Computes the status of a ReplicaSet. Source: pkg/controller/replicaset/replica_set_utils.go. */

import { matchesLabelSet } from "../../api/kinds/labels.js";
import type { ReplicaSetCondition, ReplicaSetStatus } from "../../api/kinds/schema/api/apps.v1.js";
import type { Pod, ReplicaSet } from "../../client/api.js";
import { errorMessage } from "../../client/errors.js";
import { isPodAvailable, isPodReady } from "../../client/helpers/pod-util.js";
import { formatTimestamp } from "../../client/helpers/time.js";
import { canonicalJson } from "../runtime/hash.js";

const REPLICA_FAILURE = "ReplicaFailure";

/**
 * Computes the status, in Go's field order and without the zero values that Go omits. `failure` is any error from
 * creating or deleting pods.
 */
export function calculateStatus(
  set: ReplicaSet,
  active: readonly Pod[],
  terminating: number | undefined,
  failure: unknown,
  now: number,
): ReplicaSetStatus {
  const minReadySeconds = set.spec.minReadySeconds ?? 0;
  const labels = set.spec.template?.metadata?.labels;
  let fullyLabeled = 0;
  let ready = 0;
  let available = 0;
  for (const pod of active) {
    if (matchesLabelSet(labels, pod.metadata.labels)) fullyLabeled++;
    if (!isPodReady(pod)) continue;
    ready++;
    if (isPodAvailable(pod, minReadySeconds, now)) available++;
  }
  const conditions = nextConditions(set, active.length, failure, now);
  return {
    replicas: active.length,
    ...(fullyLabeled ? { fullyLabeledReplicas: fullyLabeled } : {}),
    ...(ready ? { readyReplicas: ready } : {}),
    ...(available ? { availableReplicas: available } : {}),
    ...(terminating === undefined ? {} : { terminatingReplicas: terminating }),
    ...(set.metadata.generation ? { observedGeneration: set.metadata.generation } : {}),
    ...(conditions.length ? { conditions } : {}),
  };
}

/** Adds or removes the ReplicaFailure condition. An existing condition keeps its message. */
function nextConditions(set: ReplicaSet, active: number, failure: unknown, now: number): ReplicaSetCondition[] {
  const conditions = set.status?.conditions ?? [];
  const hasFailureCondition = conditions.some((condition) => condition.type === REPLICA_FAILURE);
  if (failure === undefined)
    return hasFailureCondition ? conditions.filter((condition) => condition.type !== REPLICA_FAILURE) : conditions;
  if (hasFailureCondition) return conditions;
  const missing = (set.spec.replicas ?? 1) - active;
  return [
    ...conditions,
    {
      type: REPLICA_FAILURE,
      status: "True",
      lastTransitionTime: formatTimestamp(now),
      ...(missing ? { reason: missing > 0 ? "FailedCreate" : "FailedDelete" } : {}),
      message: errorMessage(failure),
    },
  ];
}

export const isStatusStale = (set: ReplicaSet, next: ReplicaSetStatus): boolean =>
  canonicalJson(set.status ?? {}) !== canonicalJson(next);
