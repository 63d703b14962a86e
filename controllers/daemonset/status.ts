/** Computes the status of a DaemonSet. Source: pkg/controller/daemon updateDaemonSetStatus. */
import type { DaemonSetStatus } from "../../api/kinds/schema/api/apps.v1.js";
import { isPodAvailable, isPodReady } from "../../client/helpers/pod-util.js";
import { isUpdated, shouldRun } from "./nodes.js";
import { byNodeAndAge, type DaemonSetState } from "./plan.js";

/** Returns the status with updated counts. As in Go, fields are in struct order and zero values are omitted. */
export function calculateStatus({ set, nodes, pods, hash, now }: DaemonSetState): DaemonSetStatus {
  let desired = 0;
  let current = 0;
  let misscheduled = 0;
  let ready = 0;
  let updated = 0;
  let available = 0;
  for (const node of nodes) {
    const nodePods = pods.get(node.metadata.name ?? "") ?? [];
    if (!shouldRun(set, node).run) {
      if (nodePods.length > 0) misscheduled++;
      continue;
    }
    desired++;
    const [pod] = [...nodePods].sort(byNodeAndAge);
    if (!pod) continue;
    current++;
    if (isPodReady(pod)) ready++;
    if (isPodAvailable(pod, set.spec.minReadySeconds ?? 0, now)) available++;
    if (isUpdated(set, pod, hash)) updated++;
  }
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
