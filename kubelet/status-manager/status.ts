import { isTerminalPhase } from "../../api/kinds/core/pod/phase.js";
import { podRequirements } from "../../api/kinds/core/pod/requirements.js";
import type { ContainerStateTerminated, ContainerStatus, PodStatus } from "../../api/kinds/schema/api/core.v1.js";
import { compareValues } from "../../api/machinery/compare.js";
import type { Pod } from "../../client/api.js";
import type { PodRejection } from "../allocation/admission.js";
import { buildContainerUser } from "../launch-config/user.js";
import { type ContainerExit, type ContainerRecord, hasSucceeded, type PodRecord } from "../pod/records.js";
import { podRestartPolicy, RESTARTING_ALL_REASON, shouldRestartContainer } from "../pod/restart-policy.js";
import { KUBELET_CONDITIONS, NO_TIME, podConditions, type StatusContext } from "./conditions.js";
import { reportedPodRecord, withUnknownExits } from "./reported.js";

/** Returns how a container last exited, or undefined if it is running or has never run. */
function lastExitOf({ state, lastExit }: ContainerRecord): ContainerExit | undefined {
  if (state.kind === "terminated") return state;
  return state.kind === "waiting" ? lastExit : undefined;
}

function isStoppedPermanently(container: ContainerRecord, policy: string): boolean {
  const exit = lastExitOf(container);
  if (!exit || exit.reason === RESTARTING_ALL_REASON) return false;
  return !shouldRestartContainer(container, policy, exit.exitCode);
}

const hasInitFailed = (container: ContainerRecord, policy: string): boolean =>
  container.role === "init" && lastExitOf(container)?.exitCode !== 0 && isStoppedPermanently(container, policy);

/** An init container is pending until it has exited. Any other container is pending until it first runs. */
function isPending(container: ContainerRecord): boolean {
  if (container.role === "init") return !lastExitOf(container);
  return container.state.kind === "waiting" && !container.lastExit;
}

const isStartingSidecar = ({ role, state, started }: ContainerRecord): boolean =>
  role === "sidecar" && state.kind === "running" && !started;

/** Computes a pod's phase from the reported states of its containers. Source: kubelet_pods.go getPhase. */
export function podPhase(pod: Pod, podRecord: PodRecord): string {
  const { containers, failure, terminated: isPodStopped } = podRecord;
  // The deadline fails the pod's conditions at once. Source: generateAPIPodStatus.
  if (failure && (isPodStopped || failure.reason === "DeadlineExceeded")) return "Failed";
  const policy = podRestartPolicy(pod);
  if (containers.some((container) => hasInitFailed(container, policy))) return "Failed";
  if (containers.some(isPending)) return "Pending";

  const mainContainers = containers.filter(({ role }) => role === "main");
  const hasMainStarted = mainContainers.some(({ state }) => state.kind !== "waiting");
  if (!hasMainStarted && containers.some(isStartingSidecar)) return "Pending";
  if (containers.some(({ state }) => state.kind === "running")) return "Running";
  if (mainContainers.length === 0) return "Pending";

  // All main containers have exited. The pod keeps running if one of them will restart.
  const hasEnded = isPodStopped || mainContainers.every((container) => isStoppedPermanently(container, policy));
  if (!hasEnded) return "Running";
  return mainContainers.every(hasSucceeded) ? "Succeeded" : "Failed";
}

function volumeMounts(container: ContainerRecord): Pick<ContainerStatus, "volumeMounts"> {
  const mounts = container.spec.volumeMounts ?? [];
  if (mounts.length === 0) return {};
  return {
    volumeMounts: mounts.map(({ name, mountPath, readOnly, recursiveReadOnly }) => {
      if (!readOnly) return { name, mountPath };
      const isRecursive = recursiveReadOnly === "Enabled" || recursiveReadOnly === "IfPossible";
      return { name, mountPath, readOnly: true, recursiveReadOnly: isRecursive ? "Enabled" : "Disabled" };
    }),
  };
}

function toApiState(state: ContainerRecord["state"]): ContainerStatus["state"] {
  if (state.kind === "running") return { running: { startedAt: state.startedAt } };
  if (state.kind === "terminated") return { terminated: toTerminatedState(state) };
  const { reason, message } = state;
  return { waiting: { ...(reason ? { reason } : {}), ...(message ? { message } : {}) } };
}

function containerStatus(pod: Pod, container: ContainerRecord): ContainerStatus {
  const exists = container.id !== undefined;
  const state = toApiState(container.state);
  const user = exists
    ? buildContainerUser(pod, container.spec, container.realRun?.user ?? container.prediction?.user)
    : undefined;
  // containerd also reports the image's signal if the spec has none. mockube does not know it for most images.
  const stopSignal = exists ? container.spec.lifecycle?.stopSignal : undefined;
  return {
    name: container.spec.name,
    state,
    lastState: container.lastExit ? { terminated: toTerminatedState(container.lastExit) } : {},
    ready: container.ready,
    restartCount: container.restartCount,
    // Report the image name from the spec until the container exists, and the fully qualified name afterwards.
    image: container.image?.canonicalName ?? container.spec.image ?? "",
    imageID: container.image?.id ?? "",
    ...(exists ? { containerID: container.id } : {}),
    // Ephemeral containers have no probes, so they do not report `started`. Source: prober_manager.go UpdatePodStatus.
    ...(container.role === "ephemeral" ? {} : { started: container.started }),
    ...(exists && container.spec.resources?.requests ? { allocatedResources: container.spec.resources.requests } : {}),
    ...(exists ? { resources: container.spec.resources ?? {} } : {}),
    ...volumeMounts(container),
    ...(user ? { user } : {}),
    ...(stopSignal ? { stopSignal } : {}),
  };
}

const toTerminatedState = (exit: ContainerExit): ContainerStateTerminated => ({
  exitCode: exit.exitCode,
  ...(exit.reason ? { reason: exit.reason } : {}),
  ...(exit.message ? { message: exit.message } : {}),
  startedAt: exit.startedAt ?? NO_TIME,
  finishedAt: exit.finishedAt ?? NO_TIME,
  ...(exit.containerID ? { containerID: exit.containerID } : {}),
});

const byName = (a: ContainerRecord, b: ContainerRecord): number => compareValues(a.spec.name, b.spec.name);

/**
 * Fields of a pod's status that other clients write, and that the kubelet keeps. Source: status_manager.go
 * mergePodStatus.
 */
const FOREIGN_FIELDS = [
  "resourceClaimStatuses",
  "extendedResourceClaimStatus",
  "nodeAllocatableResourceClaimStatuses",
] as const;
const foreignFields = (status: PodStatus): Partial<PodStatus> =>
  Object.fromEntries(FOREIGN_FIELDS.flatMap((name) => (status[name] === undefined ? [] : [[name, status[name]]])));

/**
 * A pod gets a terminal phase exactly when it has terminated, and is Failed if it was still Pending. Its conditions keep
 * the computed phase. Source: status_manager.go mergePodStatus, TerminatePod.
 */
function writtenPhase(computed: string, old: PodStatus, { terminated }: PodRecord): string {
  if (isTerminalPhase(computed)) return terminated ? computed : (old.phase ?? "Pending");
  return terminated ? "Failed" : computed;
}

/**
 * Builds a pod's status. Preserves other clients' conditions, a terminal phase, and transition times. Source:
 * kubelet_pods.go generateAPIPodStatus.
 */
export function podStatus(pod: Pod, actual: PodRecord, node: StatusContext): PodStatus {
  const { hostIP } = node;
  const podRecord = reportedPodRecord(pod, actual, node.features);
  const old = pod.status ?? {};
  // A pod never leaves a terminal phase, whichever client has set it.
  const computedPhase = isTerminalPhase(old.phase) ? old.phase : podPhase(pod, podRecord);
  const phase = writtenPhase(computedPhase, old, podRecord);

  const containers = podRecord.terminated ? withUnknownExits(podRecord) : podRecord.containers;
  const initContainers = containers.filter((container) => container.role !== "main");
  const mainContainers = containers.filter((container) => container.role === "main").sort(byName);
  const ephemeralContainers = [...podRecord.ephemeralContainers].sort(byName);
  const statusesOf = (containers: readonly ContainerRecord[]): ContainerStatus[] =>
    containers.map((container) => containerStatus(pod, container));
  const ip = podRecord.ip ?? (pod.spec?.hostNetwork ? hostIP : undefined);
  /**
   * Returns the status's `message` or `reason`. A failure recorded by the kubelet takes precedence. Otherwise the old
   * value is kept if the phase is unchanged.
   */
  const failureField = (field: "message" | "reason"): object => {
    const text =
      (podRecord.terminated ? podRecord.failure?.[field] : undefined) ?? (old.phase === phase ? old[field] : undefined);
    return text ? { [field]: text } : {};
  };

  const status: PodStatus = {
    ...(pod.metadata.generation ? { observedGeneration: pod.metadata.generation } : {}),
    phase,
    conditions: podConditions(pod, podRecord, computedPhase, node),
    ...failureField("message"),
    ...failureField("reason"),
    hostIP,
    hostIPs: [{ ip: hostIP }],
    ...(ip ? { podIP: ip, podIPs: [{ ip }] } : {}),
    ...(podRecord.startTime ? { startTime: podRecord.startTime } : {}),
    ...(initContainers.length > 0 ? { initContainerStatuses: statusesOf(initContainers) } : {}),
    containerStatuses: statusesOf(mainContainers),
    ...(ephemeralContainers.length > 0 ? { ephemeralContainerStatuses: statusesOf(ephemeralContainers) } : {}),
    qosClass: old.qosClass ?? "BestEffort",
    ...foreignFields(old),
  };

  // InPlacePodLevelResourcesVerticalScaling (on in 1.36): every pod reports its pod-level resources.
  const requests = podRequirements(pod, "requests");
  const limits = podRequirements(pod, "limits");
  if (Object.keys(requests).length > 0) status.allocatedResources = requests;
  status.resources = {
    ...(Object.keys(limits).length > 0 ? { limits } : {}),
    ...(Object.keys(requests).length > 0 ? { requests } : {}),
  };
  return status;
}

/** Builds the status of a pod that its node has rejected. */
export function rejectedStatus(pod: Pod, { reason, message }: PodRejection, now: string): PodStatus {
  const { conditions = [], qosClass, startTime = now, ...old } = pod.status ?? {};
  const otherConditions = conditions.filter(
    (condition) => !(KUBELET_CONDITIONS as readonly string[]).includes(condition.type),
  );
  return {
    ...(pod.metadata.generation ? { observedGeneration: pod.metadata.generation } : {}),
    phase: "Failed",
    ...(otherConditions.length > 0 ? { conditions: otherConditions } : {}),
    message: `Pod was rejected: ${message}`,
    reason,
    startTime,
    ...(qosClass ? { qosClass } : {}),
    ...foreignFields(old),
  };
}
