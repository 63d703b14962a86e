/** Computes the status of a DaemonSet. Source: pkg/controller/daemon updateDaemonSetStatus. */
import type { DaemonSetStatus } from "../../api/kinds/schema/api/apps.v1.js";
import type { Pod } from "../../client/api.js";
import { isPodAvailable, isPodReady } from "../../client/helpers/pod-util.js";
import { isUpdated, nodeEligibility } from "./nodes.js";
import { byNodeAndAge, type DaemonSetState } from "./plan.js";

type DaemonSetNodeCounts = Record<"desired" | "misscheduled" | "current" | "ready" | "available" | "updated", number>;

/** Counts nodes by the state of their pod. If a node has several pods, only the first by `byNodeAndAge` counts. */
function countNodes({ set, nodes, podsByNode, hash, now }: DaemonSetState): DaemonSetNodeCounts {
  let desired = 0;
  let misscheduled = 0;
  const countedPods: Pod[] = [];
  for (const node of nodes) {
    const nodePods = podsByNode.get(node.metadata.name ?? "") ?? [];
    if (!nodeEligibility(set, node).shouldRun) {
      if (nodePods.length > 0) misscheduled++;
      continue;
    }
    desired++;
    const [pod] = [...nodePods].sort(byNodeAndAge);
    if (pod) countedPods.push(pod);
  }

  return {
    desired,
    misscheduled,
    current: countedPods.length,
    ready: countedPods.filter((pod) => isPodReady(pod)).length,
    available: countedPods.filter((pod) => isPodAvailable(pod, set.spec.minReadySeconds ?? 0, now)).length,
    updated: countedPods.filter((pod) => isUpdated(set, pod, hash)).length,
  };
}

/** Returns the status with updated counts. As in Go, fields are in struct order and zero values are omitted. */
export function calculateStatus(state: DaemonSetState): DaemonSetStatus {
  const { set } = state;
  const { desired, misscheduled, current, ready, available, updated } = countNodes(state);
  const { collisionCount, conditions } = set.status ?? {};
  return {
    currentNumberScheduled: current,
    numberMisscheduled: misscheduled,
    desiredNumberScheduled: desired,
    numberReady: ready,
    ...(set.metadata.generation ? { observedGeneration: set.metadata.generation } : {}),
    ...(updated ? { updatedNumberScheduled: updated } : {}),
    ...(available ? { numberAvailable: available } : {}),
    ...(desired - available ? { numberUnavailable: desired - available } : {}),
    ...(collisionCount === undefined ? {} : { collisionCount }),
    ...(conditions ? { conditions } : {}),
  };
}
