/**
 * Restarts all containers of a pod, init containers first, if a container's restart rule asks for that. Source:
 * RestartAllContainersOnContainerExits (on in 1.36), in kuberuntime_manager.go computePodActions.
 */
import { formatTimestamp } from "../../client/helpers/time.js";
import { killingEvent, type PodEvent } from "../events.js";
import type { PodStage } from "../pod-workers/stages.js";
import { SIGKILL_EXIT_CODE } from "../prediction.js";
import { needsPodRestart, RESTARTING_ALL_REASON, restartsAll } from "./restart-policy.js";
import { type ContainerRuntime, stopContainer } from "./runtime.js";

/**
 * The interval at which a kubelet checks its containers (the Pod Lifecycle Event Generator, PLEG). A restart of all
 * containers waits this long, but has no back-off.
 */
const PLEG_PERIOD_MS = 1000;
const MESSAGE = "The container is removed because RestartAllContainers in place";

/**
 * Puts a container back into the waiting state, with the status that it shows during a restart of all containers.
 * Source: kubelet_pods.go convertToAPIContainerStatuses.
 */
function resetContainer(container: ContainerRuntime): void {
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
  container.started = false;
  container.ready = false;
  for (const field of ["id", "image", "prediction", "forceRestart", "probes"] as const) delete container[field];
}

export const RESTART_ALL_STAGE: PodStage = {
  name: "all containers begin anew",
  match: ({ runtime }) => needsPodRestart(runtime),
  duration: () => ({ brisk: 1000, real: 2500 }),
  notBefore: ({ runtime }) => {
    const exitTimes = runtime.containers
      .filter(restartsAll)
      .map(({ state }) => (state.kind === "terminated" ? Date.parse(state.finishedAt ?? "") : 0));
    return Math.min(...exitTimes) + PLEG_PERIOD_MS;
  },
  apply({ runtime, now }): PodEvent[] {
    // A container that has never started keeps waiting, and needs no reset.
    const started = runtime.containers.filter((container) => container.state.kind !== "waiting");
    const running = started.filter((container) => container.state.kind === "running");
    for (const container of running) stopContainer(container, SIGKILL_EXIT_CODE, formatTimestamp(now));
    for (const container of started) resetContainer(container);
    return running.map((container) => killingEvent(container, "killing"));
  },
};
