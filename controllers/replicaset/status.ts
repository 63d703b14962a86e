/** Computes the status of a ReplicaSet. Source: pkg/controller/replicaset/replica_set_utils.go. */

import { matchesLabelSet } from "../../api/kinds/labels.js";
import type { ReplicaSetCondition, ReplicaSetStatus } from "../../api/kinds/schema/api/apps.v1.js";
import type { Pod, ReplicaSet } from "../../client/api.js";
import { errorMessage } from "../../client/errors.js";
import { isPodAvailable, isPodReady } from "../../client/helpers/pod-util.js";
import { formatTimestamp } from "../../client/helpers/time.js";
import { sumBy } from "../runtime/collections.js";
import { canonicalJson } from "../runtime/hash.js";

const REPLICA_FAILURE = "ReplicaFailure";

type ReplicaCountRule = readonly [
  field: keyof ReplicaSetStatus & `${string}Replicas`,
  includes: (pod: Pod, set: ReplicaSet, now: number) => boolean,
];

/** The status fields that count some of the active pods. */
const POD_COUNTS: readonly ReplicaCountRule[] = [
  ["fullyLabeledReplicas", (pod, set) => matchesLabelSet(set.spec.template?.metadata?.labels, pod.metadata.labels)],
  ["readyReplicas", isPodReady],
  ["availableReplicas", (pod, set, now) => isPodAvailable(pod, set.spec.minReadySeconds ?? 0, now)],
];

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
  const status: ReplicaSetStatus = { replicas: active.length };
  for (const [field, includes] of POD_COUNTS) {
    const count = sumBy(active, (pod) => Number(includes(pod, set, now)));
    if (count > 0) status[field] = count;
  }
  if (terminating !== undefined) status.terminatingReplicas = terminating;
  if (set.metadata.generation) status.observedGeneration = set.metadata.generation;
  const conditions = nextConditions(set, active.length, failure, now);
  if (conditions.length > 0) status.conditions = conditions;
  return status;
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
