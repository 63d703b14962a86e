/**
 * The kubelet's in-memory state of pods and containers. A container's "program" is mockube's simulation of its image or
 * command.
 */

import { isSidecar } from "../../api/kinds/core/pod/visit.js";
import type { Pod } from "../../client/api.js";
import { formatTimestamp } from "../../client/helpers/time.js";
import type { ExternalProgram, ServerUnknowns } from "../../containers/contract/index.js";
import type { NeededImage } from "./events.js";
import type { ContainerEndCause, ContainerEvidence } from "./evidence.js";
import { containerID, type ResolvedImage, resolveImage } from "./identity.js";
import type { ContainerPrediction, ImagePullResult } from "./prediction.js";
import type { ProbeWorker } from "./probe-worker.js";
import type { ContainerProgram } from "./program.js";
import type { RealRun, StoredImage } from "./real-runtime.js";
import type { FailedRun, RefusalEntry } from "./refusals.js";
import { type RestoreState, updateRestore } from "./restore-state.js";
import type { ContainerRole, ContainerSpec, ProbeType } from "./spec.js";
import type { MountedObjects } from "./start-inputs.js";

/** How a container ended. The times are in RFC 3339 format with whole seconds. */
export interface ContainerExit {
  readonly exitCode: number;
  readonly reason: string;
  readonly message?: string;
  readonly startedAt: string | null;
  readonly finishedAt: string | null;
  readonly containerID: string;
}

/** The progress of killing a container. Times are in milliseconds. */
export interface ContainerStop {
  readonly requestedAt: number;
  readonly graceMs: number;
  /** When the preStop hook ends. Infinite while that is unknown. */
  hookEndsAt: number;
  signalledAt?: number;
}

/** A postStart hook whose end the kubelet has not handled yet. */
export interface PostStartHook {
  /** When the hook ends, in milliseconds. Infinite while that is unknown. */
  endsAt: number;
  /** The error message, if the hook has failed. */
  error?: string | undefined;
  /** Whether the hook is only repeated because mockube has restarted. */
  readonly isRepeated: boolean;
}

export interface RealPull {
  /** The image's name in the spec. */
  readonly name: string;
  /** Undefined while the pull is in progress. */
  outcome?: ImagePullResult & { readonly image?: StoredImage };
  /** The image that is being fetched, or has failed. It can be that of a volume. */
  current?: string;
  isDownloading?: boolean;
  /** The latest error after which the download was tried again. */
  retriedError?: string | undefined;
}

/** The kubelet's record of one container. */
export interface ContainerRecord {
  readonly spec: ContainerSpec;
  readonly role: ContainerRole;
  /**
   * The state of the latest run. A container that waits for a restart stays terminated here, although its status may
   * say otherwise (see `startFailure`).
   */
  state:
    | { readonly kind: "waiting"; readonly reason?: string; readonly message?: string }
    | { readonly kind: "running"; readonly startedAt: string }
    | ({ readonly kind: "terminated" } & ContainerExit);
  /** How the run before the latest one ended. */
  lastExit?: ContainerExit;
  /** Why the latest attempt to start the container failed, and when. Source: pkg/kubelet/reason_cache.go. */
  startFailure?: { readonly reason: string; readonly message: string; readonly at: number };
  restartCount: number;
  /**
   * When the container's command started, in milliseconds. That is later than the time in its status if the command was
   * run again after mockube restarted.
   */
  runningSince: number;
  /** Whether startup is complete, including the postStart hook and the startup probe. */
  started: boolean;
  ready: boolean;
  /** Set when the runtime has created the container. */
  id?: string;
  /** The behaviour that was estimated when the container started. */
  prediction?: ContainerPrediction;
  image?: ResolvedImage;
  /** The program in the container; undefined if mockube has none for it. */
  program?: ContainerProgram;
  /** What replaced the program of the latest run. It outlasts the run. */
  externalProgram?: ExternalProgram | undefined;
  /** Set if its latest run had its real image. */
  realRun?: RealRun | undefined;
  /** The recent refusals, oldest first. They outlast a restart of the container. */
  refusals?: readonly RefusalEntry[] | undefined;
  /** `refusals` as they were when the last run ended. */
  refusalsAtExit?: readonly RefusalEntry[];
  /** The refusals on which its latest runs have failed. */
  failedRuns?: readonly FailedRun[] | undefined;
  /** Whether part of the container's command was skipped. Computed lazily. */
  hasSkipped?: boolean;
  /** Set if it existed before a fork, a restore or a restart of mockube. */
  restore?: RestoreState;
  /** Set if its latest run was before the node lost its power, so that it does not count for the pod's initialization. */
  isFromEarlierBoot?: true;
  postStart?: PostStartHook;
  /** Set while the container is being killed. */
  stop?: ContainerStop;
  /** The state of the probes since the container's command started. */
  probes?: { [T in ProbeType]?: ProbeWorker };
  /** The probe that has reached its failure threshold, for which the container must be killed. */
  failedProbe?: "startup" | "liveness";
  endCause?: ContainerEndCause;
  /** See `ContainerEvidence`. */
  injectedEnds?: number;
  readinessLosses?: number;
  /** Set once the clock has jumped past a time at which the container should have woken up. */
  hasOverslept?: true;
  /** Whether the container's resize policy requires a restart for its new resources. */
  needsResizeRestart?: true;
  /** Failures in a row, for the back-off. */
  consecutiveCrashes?: number;
  /** When the failed container will restart, in milliseconds. */
  retryAt?: number;
  /** When to retry after a configuration error, such as a missing ConfigMap, in milliseconds. */
  configRetryAt?: number;
  /** Set from the request for a real image until the attempt to start the container. */
  pull?: RealPull | undefined;
  /** The failed image pull: the number of failures, and the time of the next try in milliseconds. */
  pullBackoff?: {
    readonly failures: number;
    readonly retryAt: number;
    readonly message: string;
    /** The image that could not be pulled. */
    readonly needed: NeededImage;
    /** Whether the failure is Podman's, and not simulated. */
    readonly isReal?: boolean;
  };
}

export interface ContainerKill {
  readonly container: ContainerRecord;
  /** The message of the Killing Event. */
  readonly message: string;
  /** Overrides the pod's grace period. */
  readonly graceSeconds?: number | undefined;
}

/** The remaining work of a sync that kills and starts containers. */
export interface PodSync {
  readonly toKill: ContainerKill[];
  readonly toStart: ContainerRecord[];
  /** Whether all containers are removed at the end, for a `RestartAllContainers` rule. */
  readonly resetsContainers?: true;
  /** Whether the containers are already running, and only run their commands again after mockube has restarted. */
  readonly isResume?: true;
  /** When the work may begin, in milliseconds. */
  readonly notBefore: number;
  /** The container that was killed or started last. */
  current?: ContainerRecord;
  killed?: readonly ContainerRecord[];
}

export interface PodTermination {
  readonly requestedAt: number;
  graceMs: number;
  /** Whether the init containers were done when the termination was requested. */
  readonly wasInitialized: boolean;
  /** Whether the containers are being killed. */
  hasBegun: boolean;
  /** The earliest time at which the kubelet may delete the pod's object. It is set once the pod has stopped. */
  removableAt?: number;
}

interface HeldPod {
  /** The pod as its kubelet last saw it. */
  readonly pod: Pod;
  /** Whether the kubelet still probes and restarts its containers. */
  readonly isSupervised: boolean;
}

/** Why the kubelet failed a pod. If `disruption` is set, the status gets a `DisruptionTarget` condition. */
export interface PodFailure {
  readonly reason: string;
  readonly message: string;
  readonly disruption?: true;
}

/**
 * A node's in-memory state for one pod. The kubelet builds the pod's status from this state, and does the reverse only
 * after a restart.
 */
export interface PodRecord {
  readonly uid: string;
  readonly namespace: string;
  readonly name: string;
  readonly node: string;
  startTime?: string;
  /** The volumes are mounted. */
  areVolumesMounted: boolean;
  /** What the volumes showed when one of their objects was last deleted, or the cluster was copied. */
  lastMounted?: MountedObjects | undefined;
  /** The pod's sandbox. It stays set after the sandbox has stopped. */
  sandbox?: { readonly ip: string; running: boolean };
  /** The pod's address, which stays in the status when the sandbox is gone. */
  ip?: string;
  /** The init containers and sidecars, followed by the main containers. */
  readonly containers: ContainerRecord[];
  /** Ephemeral containers start once, and do not affect the pod's phase. */
  readonly ephemeralContainers: ContainerRecord[];
  /** When the pod came into its current stage or last changed its status, in milliseconds. */
  stageStartedAt: number;
  /** The name of the pod's current stage, while it is being prepared for its containers. */
  stageName?: string;
  /** When the pod's worker last began to sync it, in milliseconds. */
  syncedAt: number;
  /** The runtime has changed since the last status write. */
  needsStatusWrite: boolean;
  /** The `metadata.generation` of the spec that this state reflects. */
  generation?: number | undefined;
  sync?: PodSync;
  /** Set in a cluster with real images, if the pod was ready before a resume and has not come back yet. */
  isReturning?: true | undefined;
  /** The pods (`namespace/name`) that must come back before it resumes. Empty while they are not known yet. */
  awaitedPods?: readonly string[] | undefined;
  /** The containers as the status shows them, while a sync or the termination is in progress (see `freezeStatus`). */
  reportedContainers?: readonly ContainerRecord[];
  /** Set once the pod must end. */
  termination?: PodTermination;
  /** The pod's last state, if its object was removed before its containers had stopped. */
  removedPod?: Pod;
  /** Set while the pod's node is offline (faults/outages.ts). */
  held?: HeldPod | undefined;
  /** All containers have stopped, and none starts again. */
  terminated: boolean;
  failure?: PodFailure;
  /** How often the pod's programs have opened a port. */
  listenCount?: number;
  /** Set once a connection has found no listener at its address. */
  wasDialed?: true;
  /** When the pod's disk usage is checked next, in milliseconds. */
  usageCheckAt?: number;
  /** Failed mounts: the number of failures, and the time of the next try in milliseconds. */
  mountBackoff?: { readonly failures: number; readonly retryAt: number };
  /** When to retry preparing the pod's devices after a failure, in milliseconds. */
  devicesRetryAt?: number;
  /** When the sandbox is tried again after a failure, in milliseconds. */
  sandboxRetryAt?: number;
  /** Why sandbox creation failed. Unset if the cause was a lack of pod IPs. */
  sandboxFault?: string | undefined;
}

/**
 * Creates the state of a container that has not started yet. Its waiting reason is PodInitializing if the pod has init
 * containers. Source: kubelet_pods.go convertToAPIContainerStatuses.
 */
export const newContainer = (pod: Pod, spec: ContainerSpec, role: ContainerRole): ContainerRecord => ({
  spec,
  role,
  state: { kind: "waiting", reason: pod.spec.initContainers?.length ? "PodInitializing" : "ContainerCreating" },
  restartCount: 0,
  runningSince: 0,
  started: false,
  ready: false,
});

/** The runtime of a pod that has not started yet. */
export function newPodRecord(pod: Pod, now: number): PodRecord {
  const createContainers = (role: ContainerRole, specs: readonly ContainerSpec[] = []): ContainerRecord[] =>
    specs.map((spec) => newContainer(pod, spec, role));
  const initContainers: ContainerSpec[] = pod.spec?.initContainers ?? [];
  return {
    uid: pod.metadata.uid ?? "",
    namespace: pod.metadata.namespace ?? "",
    name: pod.metadata.name ?? "",
    node: pod.spec?.nodeName ?? "",
    areVolumesMounted: false,
    // Use concat to save memory. Building the array with a spread would allocate room for sixteen extra elements.
    containers: initContainers
      .map((container) => newContainer(pod, container, isSidecar(container) ? "sidecar" : "init"))
      .concat(createContainers("main", pod.spec?.containers)),
    ephemeralContainers: createContainers("ephemeral", pod.spec?.ephemeralContainers),
    stageStartedAt: now,
    syncedAt: now,
    needsStatusWrite: false,
    ...(pod.metadata.generation !== undefined ? { generation: pod.metadata.generation } : {}),
    terminated: false,
  };
}

/** All containers of the pod, with the ephemeral ones. */
export const allContainers = ({ containers, ephemeralContainers }: PodRecord): readonly ContainerRecord[] =>
  ephemeralContainers.length > 0 ? [...containers, ...ephemeralContainers] : containers;

export const isRunning = ({ state }: ContainerRecord): boolean => state.kind === "running";

/** Whether a real container has no process, because its turn to resume has not come. Nothing else may start it. */
export const isAwaitingResume = ({ restore, realRun }: ContainerRecord): boolean =>
  restore?.isWaiting === true && realRun !== undefined;

/** When its latest run began, even if that was before a checkpoint, in milliseconds. */
export const runBeganAt = ({ restore, runningSince }: ContainerRecord): number => restore?.runBeganAt ?? runningSince;

export const evidenceOf = ({
  endCause,
  refusalsAtExit,
  injectedEnds,
  readinessLosses,
  restore,
  hasOverslept,
  probes = {},
  program,
}: ContainerRecord): ContainerEvidence => ({
  endCause,
  refusalsAtExit,
  injectedEnds,
  readinessLosses,
  wasInterrupted: restore?.wasInterrupted,
  hasOverslept,
  run: program?.simulation?.evidence,
  listRealSockets: () => program?.realContainer?.listSockets(),
  stalePasswords: program?.simulation?.servers.stalePasswords,
  unfinishedFolder: program?.simulation?.servers.unfinishedFolder,
  probeFailures: Object.values(probes).flatMap(({ lastFailure }) => lastFailure ?? []),
  probeRelapses: Object.values(probes).flatMap(({ relapses }) => relapses ?? []),
});

export function countInjectedEnd(container: ContainerRecord): void {
  container.injectedEnds = (container.injectedEnds ?? 0) + 1;
}

/** A timer that is less late than this was only delayed by other work. */
const MIN_OVERSLEPT_MS = 1000;

export function recordWakeUp(container: ContainerRecord, lateMs: number): void {
  if (lateMs >= MIN_OVERSLEPT_MS) container.hasOverslept = true;
}

/** Names a pod as the kubelet's messages do. Source: pkg/kubelet/util/format Pod. */
export const formatPod = ({ name, namespace, uid }: PodRecord): string => `${name}_${namespace}(${uid})`;

/**
 * Keeps later starts and exits out of the status until `reportedContainers` is cleared. A real kubelet reads the states
 * of containers only between syncs, and a sync blocks while it kills a container or runs a hook.
 */
export function freezeStatus(podRecord: PodRecord): void {
  podRecord.reportedContainers ??= podRecord.containers.map((container) => ({ ...container }));
}

/** Marks a container as running. `now` is in milliseconds. */
export function startContainer(podRecord: PodRecord, container: ContainerRecord, now: number): void {
  // If the container already has an ID, it has run before, so this is a restart. Source: kuberuntime_container.go
  // startContainer.
  if (container.id) container.restartCount++;
  if (container.state.kind === "terminated") container.lastExit = container.state;
  if (container.image?.name !== container.spec.image) container.image = resolveImage(container.spec.image);
  container.id = containerID(podRecord.uid, container.spec.name, container.restartCount);
  container.state = { kind: "running", startedAt: formatTimestamp(now) };
  container.runningSince = now;
  // prober_manager.go: an init container has no startup probe, and counts as started while it runs.
  container.started = container.role === "init";
  container.ready = false;
  clearFields(container, ["startFailure", "retryAt", "configRetryAt", "pullBackoff", "isFromEarlierBoot"]);
  if (container.restore) updateRestore(container, { type: "start" });
}

/** Clears the fields that are set. Assigning the others would make every container larger. */
function clearFields(container: ContainerRecord, fields: readonly (keyof ContainerRecord)[]): void {
  for (const field of fields) if (container[field] !== undefined) Object.assign(container, { [field]: undefined });
}

/**
 * Marks a running container as terminated. The default `reason` is Completed or Error, depending on the exit code. The
 * default `message` is the program's termination message.
 */
export function stopContainer(
  container: ContainerRecord,
  exitCode: number,
  at: string,
  reason?: string,
  message?: string,
): void {
  if (container.state.kind !== "running") return;
  const terminationMessage = container.program?.end(exitCode);
  const exitMessage = message ?? terminationMessage;
  clearFields(container, ["program", "stop", "probes", "failedProbe", "needsResizeRestart"]);
  if (container.restore) updateRestore(container, { type: "stop" });
  container.state = {
    kind: "terminated",
    exitCode,
    reason: reason ?? (exitCode === 0 ? "Completed" : "Error"),
    ...(exitMessage === undefined ? {} : { message: exitMessage }),
    startedAt: container.state.startedAt,
    finishedAt: at,
    containerID: container.id ?? "",
  };
  // An init container counts as ready once it has succeeded.
  container.ready = container.role === "init" && exitCode === 0;
  container.started = false;
}

export const hasSucceeded = ({ state }: ContainerRecord): boolean =>
  state.kind === "terminated" && state.exitCode === 0;

/** Whether the container's startup probe, if it has one, has passed since its command started. */
export const hasPassedStartup = ({ spec, probes }: ContainerRecord): boolean =>
  !spec.startupProbe || probes?.startup?.hasPassed === true;

/** The time before which the container may not be started, or 0 if no back-off applies. */
export const nextStartAt = ({ retryAt = 0, configRetryAt = 0, pullBackoff }: ContainerRecord): number =>
  Math.max(retryAt, configRetryAt, pullBackoff?.retryAt ?? 0);

export const isBackingOff = (container: ContainerRecord): boolean => nextStartAt(container) > 0;

/**
 * Forgets a container's failures when its definition changes. Upstream gets the same effect by including the image and
 * the resources in its back-off keys.
 */
export function clearBackOff(container: ContainerRecord): void {
  container.startFailure = undefined;
  container.pullBackoff = undefined;
  container.configRetryAt = undefined;
  container.retryAt = undefined;
  container.consecutiveCrashes = undefined;
}

/** When a deferred program has finished sleeping, in milliseconds. */
export const idleUntil = ({ program, runningSince }: ContainerRecord): number =>
  runningSince + (program?.idle?.seconds ?? Number.POSITIVE_INFINITY) * 1000;

/** Whether the real container might run a server that the simulation skipped. */
export const hasSkippedProgram = (program: ContainerProgram): boolean =>
  !program.runsCommand || program.simulation?.hasSkippedProgram === true;

/** What its simulated servers have reported, while they can still be running. */
export const serversOf = ({ program }: ContainerRecord): ServerUnknowns | undefined =>
  program?.hasExited ? undefined : program?.simulation?.servers;

/** The bytes written to the container's writable layer, which is deleted with the container. */
export const rootFsUsedBytes = ({ program }: ContainerRecord): number =>
  (program?.isRunning && program.simulation?.rootFsUsedBytes()) || 0;
