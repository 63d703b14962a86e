/**
 * Restarts all containers of a pod, init containers first, if a container's restart rule asks for that. Source:
 * RestartAllContainersOnContainerExits (on in 1.36), in kuberuntime_manager.go SyncPod.
 */

import { SIGKILL_EXIT_CODE } from "../../api/machinery/exit-codes.js";
import { atPace, type PacedDuration } from "../pod/pace.js";
import { clearBackOff, type PodRecord } from "../pod/records.js";
import { RESTARTING_ALL_REASON, restartsAll } from "../pod/restart-policy.js";
import type { RuntimeView } from "./view.js";

/** A restart of all containers has no back-off, so it takes at least one period of the PLEG at every pace. */
const RESET_DELAY_MS: PacedDuration = { instant: 1000, brisk: 1000, real: 2500 };
const MESSAGE = "The container is removed because RestartAllContainers in place";

export function resetDueAt({ podRecord, pace }: RuntimeView): number {
  const exitTimes = podRecord.containers
    .filter(restartsAll)
    .map(({ state }) => (state.kind === "terminated" ? Date.parse(state.finishedAt ?? "") || 0 : 0));
  return Math.min(...exitTimes) + atPace(RESET_DELAY_MS, pace);
}

/**
 * Removes the containers, and gives them the status that they show until they start again. Source: kubelet_pods.go
 * convertToAPIContainerStatuses.
 */
export function resetContainers({ containers }: PodRecord): void {
  for (const container of containers) {
    if (!container.id) continue;
    container.lastExit = {
      exitCode: SIGKILL_EXIT_CODE,
      reason: RESTARTING_ALL_REASON,
      message: MESSAGE,
      startedAt: null,
      finishedAt: null,
      containerID: "",
    };
    container.state = { kind: "waiting", reason: RESTARTING_ALL_REASON, message: MESSAGE };
    container.restartCount++;
    container.ready = false;
    container.id = undefined;
    container.image = undefined;
    clearBackOff(container);
  }
}
