/** How the status shows containers, where that differs from their records. */
import type { Features } from "../../api/kinds/releases/types.js";
import { SIGKILL_EXIT_CODE } from "../../api/machinery/exit-codes.js";
import type { Pod } from "../../client/api.js";
import { type ContainerRecord, isRunning, newContainer, type PodRecord } from "../pod/records.js";
import { shouldContainerStart } from "../pod/restart-policy.js";
import { statusesOf } from "../pod/spec.js";

/**
 * Shows a container that will be started again as waiting, with the reason why its last start failed. Source:
 * kubelet_pods.go convertToAPIContainerStatuses.
 */
export function withStartFailure(pod: Pod, container: ContainerRecord): ContainerRecord {
  const { startFailure, state } = container;
  if (!startFailure || !shouldContainerStart(pod, container)) return container;
  const { reason, message } = startFailure;
  const lastExit = state.kind === "terminated" ? state : container.lastExit;
  return { ...container, lastExit, state: { kind: "waiting", reason, message } };
}

/** Combines a container from `freezeStatus` with the results of its probes, which reach the status at any time. */
function withProbeResults(frozen: ContainerRecord, actual: ContainerRecord): ContainerRecord {
  if (frozen.id === actual.id && isRunning(actual)) return actual;
  return isRunning(frozen) && frozen.spec.readinessProbe ? { ...frozen, ready: false } : frozen;
}

/**
 * A container that was shown as waiting has its latest exit as `lastState`, and keeps it when it is shown as terminated
 * again. The run before has been removed by then, so upstream copies `lastState` from the previous status.
 */
function withRetainedExit(pod: Pod, container: ContainerRecord): ContainerRecord {
  const { state, startFailure } = container;
  if (state.kind !== "terminated" || !startFailure) return container;
  const wasShownWaiting = statusesOf(pod).some(
    ({ lastState }) => lastState?.terminated?.containerID === state.containerID,
  );
  return wasShownWaiting ? { ...container, lastExit: state } : container;
}

/** A new real container is still being created until its process runs. Without probes, it is then ready at once, as upstream. */
function withPendingLaunch(pod: Pod, container: ContainerRecord): ContainerRecord {
  const { realRun, program, restartCount, id, spec, role } = container;
  if (!realRun || !program?.isLaunching || restartCount > 0 || !isRunning(container)) return container;
  const isResumed = statusesOf(pod).some(({ containerID }) => containerID === id);
  return isResumed ? container : newContainer(pod, spec, role);
}

/** Returns the record as the pod's status shows it. */
export function reportedPodRecord(pod: Pod, podRecord: PodRecord, features: Features): PodRecord {
  const { reportedContainers, ephemeralContainers, terminated } = podRecord;
  const known =
    reportedContainers?.map((frozen, i) => withProbeResults(frozen, podRecord.containers[i])) ?? podRecord.containers;
  // The sync that creates the sandbox also starts the first containers, so the IP appears only after their hooks.
  const hasSynced = terminated || known.some(({ id, startFailure, lastExit }) => id ?? startFailure ?? lastExit);
  const report = (actual: ContainerRecord): ContainerRecord => {
    const container = withStartFailure(pod, actual);
    return features.RestartAllContainersOnContainerExits ? withRetainedExit(pod, container) : container;
  };
  return {
    ...podRecord,
    ip: hasSynced ? podRecord.ip : undefined,
    containers: known.map((container) => report(withPendingLaunch(pod, container))),
    ephemeralContainers: ephemeralContainers.map(report),
  };
}

const UNKNOWN_EXIT = {
  kind: "terminated",
  exitCode: SIGKILL_EXIT_CODE,
  reason: "ContainerStatusUnknown",
  message: "The container could not be located when the pod was terminated",
  startedAt: null,
  finishedAt: null,
  containerID: "",
} as const;

const hasRun = ({ state, lastExit }: ContainerRecord): boolean => state.kind !== "waiting" || lastExit !== undefined;

/**
 * Marks the containers of a terminated pod that were due to run as terminated. Those that still waited for an init
 * container stay waiting. Source: status_manager.go TerminatePod.
 */
export function withUnknownExits({ containers, termination }: PodRecord): ContainerRecord[] {
  const isInitialized =
    termination?.wasInitialized || containers.some((container) => container.role === "main" && hasRun(container));
  const lastDueInit = Math.max(
    0,
    containers.findLastIndex((container) => container.role !== "main" && hasRun(container)),
  );
  return containers.map((container, index) => {
    const wasDue = container.role === "main" ? isInitialized : index <= lastDueInit;
    return wasDue && container.state.kind !== "terminated" ? { ...container, state: UNKNOWN_EXIT } : container;
  });
}
