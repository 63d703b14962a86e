/**
 * The kubelet's in-memory state of pods and containers. A pod advances through timed "stages", such as creating its
 * sandbox. A container's "program" is mockube's simulation of its image or command.
 */
import { isSidecar } from "../../api/kinds/core/pod/visit.js";
import type * as core from "../../api/kinds/schema/api/core.v1.js";
import type { Pod } from "../../client/api.js";
import type { NeededImage } from "../events.js";
import { containerID, type ResolvedImage, resolveImage } from "../identity.js";
import type { ContainerPrediction } from "../prediction.js";
import type { ContainerProgram } from "../programs/program.js";
import type { ProbeResult } from "../programs/run-probe.js";

export type { Probe } from "../../api/kinds/schema/api/core.v1.js";

/** A container in a pod's spec. `targetContainerName` applies only to ephemeral containers. */
export type ContainerSpec = core.Container & Pick<core.EphemeralContainer, "targetContainerName">;

/** containerd's reason for a container that it could create, but not start. */
export const START_ERROR = "StartError";
/**
 * containerd's exit code for a container that was created but failed to start. Source:
 * internal/cri/server/container_start.go StartContainer.
 */
export const START_ERROR_EXIT_CODE = 128;

/** How a container ended. The times are in RFC 3339 format with whole seconds. */
export interface ContainerExit {
  readonly exitCode: number;
  readonly reason: string;
  readonly message?: string;
  readonly startedAt: string | null;
  readonly finishedAt: string | null;
  readonly containerID: string;
}

/** The field of each probe in a container's spec. */
export const PROBE_FIELDS = {
  startup: "startupProbe",
  readiness: "readinessProbe",
  liveness: "livenessProbe",
} as const;
export type ProbeType = keyof typeof PROBE_FIELDS;
export interface ProbeState {
  /** The index of the next periodic run of the probe. */
  nextRunIndex: number;
  /** How many probes in a row have passed or failed. */
  successes: number;
  failures: number;
  /** The result from the container's program, or `open` while the probe is in flight. */
  answer?: ProbeResult | "open";
}
type ProbeStates = { [T in ProbeType]?: ProbeState };

/** The state of one container in the simulated container runtime. */
export interface ContainerRuntime {
  readonly spec: ContainerSpec;
  /** The container's role. A sidecar is an init container with `restartPolicy: Always`. */
  readonly role: "init" | "sidecar" | "main" | "ephemeral";
  state:
    | { readonly kind: "waiting"; readonly reason?: string; readonly message?: string }
    | { readonly kind: "running"; readonly startedAt: string }
    | ({ readonly kind: "terminated" } & ContainerExit);
  /** How the container's previous run ended. */
  lastExit?: ContainerExit;
  restartCount: number;
  /** Whether startup is complete, including the postStart hook and the startup probe. */
  started: boolean;
  ready: boolean;
  /** Set when the runtime has created the container. */
  id?: string;
  /** The behaviour that was predicted when the container started. */
  prediction?: ContainerPrediction;
  image?: ResolvedImage;
  /** The program in the container; undefined if mockube has none for it. */
  program?: ContainerProgram;
  /** Whether part of the container's command was skipped. Computed lazily. */
  hasSkipped?: boolean;
  /**
   * The state of the postStart hook, which is "open" while it runs. The container counts as started only after the
   * hook.
   */
  postStart?: "open" | "failed";
  /** Failures in a row, for the back-off. */
  consecutiveCrashes?: number;
  /** When the container last restarted, in milliseconds. */
  restartedAt?: number;
  /** When the failed container will restart, in milliseconds. */
  retryAt?: number;
  /** The container was stopped for a restart, so it restarts regardless of its exit code. */
  forceRestart?: true;
  /** The probe results since the container started. */
  probes?: ProbeStates;
  /** When to retry after a configuration error, such as a missing ConfigMap, in milliseconds. */
  configRetryAt?: number;
  /** The failed image pull: the number of failures, and the time of the next try in milliseconds. */
  pullBackoff?: {
    readonly failures: number;
    readonly retryAt: number;
    readonly message: string;
    /** The image that could not be pulled. */
    readonly needed: NeededImage;
  };
}

/**
 * A node's in-memory state for one pod. The kubelet builds the pod's status from this state, and does the reverse only
 * after a restart.
 */
export interface PodRuntime {
  readonly uid: string;
  readonly namespace: string;
  readonly name: string;
  readonly node: string;
  startTime?: string;
  /** The volumes are mounted. */
  areVolumesMounted: boolean;
  /** The pod's sandbox. It stays set after the sandbox has stopped. */
  sandbox?: { readonly ip: string; running: boolean };
  /** The pod's address, which stays in the status when the sandbox is gone. */
  ip?: string;
  /** The init containers and sidecars, followed by the main containers. */
  readonly containers: ContainerRuntime[];
  /** Ephemeral containers start once, and do not affect the pod's phase. */
  readonly ephemeralContainers: ContainerRuntime[];
  /** When the pod came into its current stage, in milliseconds. */
  stageStartedAt: number;
  /** The name of the pod's current stage. */
  stageName?: string;
  /** The runtime has changed since the last status write. */
  needsStatusWrite: boolean;
  /** The `metadata.generation` of the spec that this state reflects. */
  generation?: number;
  /** The containers were told to stop. */
  isStopRequested: boolean;
  /** All containers have stopped, and none starts again. */
  terminated: boolean;
  /** Why the kubelet failed the pod. If `disruption` is set, the status gets a `DisruptionTarget` condition. */
  failure?: { readonly reason: string; readonly message: string; readonly disruption?: true };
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

/** The statuses of all containers of the pod, as the API has them. */
export function statusesOf({ status }: Pod): core.ContainerStatus[] {
  const { initContainerStatuses = [], containerStatuses = [], ephemeralContainerStatuses = [] } = status ?? {};
  return [...initContainerStatuses, ...containerStatuses, ...ephemeralContainerStatuses];
}

/** Whether a Job controls the pod. */
export const isJobPod = (pod: Pod): boolean =>
  pod.metadata.ownerReferences?.some((ref) => ref.controller === true && ref.kind === "Job") ?? false;

/** Whether the pod is a Helm hook or a Tekton task, whose completion those tools wait for. */
const isAwaited = ({ metadata }: Pod): boolean =>
  (metadata.annotations?.["helm.sh/hook"] ?? metadata.labels?.["tekton.dev/taskRun"]) !== undefined;

/** Whether the pod is expected to run to completion. */
export const isBatchPod = (pod: Pod): boolean =>
  isJobPod(pod) || ((pod.spec.restartPolicy ?? "Always") !== "Always" && isAwaited(pod));

/**
 * Creates the state of a container that has not started yet. Its waiting reason is PodInitializing if the pod has init
 * containers. Source: kubelet_pods.go convertToAPIContainerStatuses.
 */
export const newContainer = (pod: Pod, spec: ContainerSpec, role: ContainerRuntime["role"]): ContainerRuntime => ({
  spec,
  role,
  state: { kind: "waiting", reason: pod.spec.initContainers?.length ? "PodInitializing" : "ContainerCreating" },
  restartCount: 0,
  started: false,
  ready: false,
});

/** The runtime of a pod that has not started yet. */
export function newRuntime(pod: Pod, now: number): PodRuntime {
  const createContainers = (role: ContainerRuntime["role"], specs: readonly ContainerSpec[] = []): ContainerRuntime[] =>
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
    needsStatusWrite: false,
    ...(pod.metadata.generation !== undefined ? { generation: pod.metadata.generation } : {}),
    isStopRequested: false,
    terminated: false,
  };
}

/** All containers of the pod, with the ephemeral ones. */
export const allContainers = ({ containers, ephemeralContainers }: PodRuntime): readonly ContainerRuntime[] =>
  ephemeralContainers.length > 0 ? [...containers, ...ephemeralContainers] : containers;

/** Marks a container as running. */
export function startContainer(runtime: PodRuntime, container: ContainerRuntime, at: string): void {
  // If the container already has an ID, it has run before, so this is a restart. Source: kuberuntime_container.go
  // startContainer.
  if (container.id) container.restartCount++;
  if (container.image?.name !== container.spec.image) container.image = resolveImage(container.spec.image ?? "");
  container.id = containerID(runtime.uid, container.spec.name, container.restartCount);
  container.state = { kind: "running", startedAt: at };
  // prober_manager.go: an init container has no startup probe, and counts as started while it runs.
  container.started = container.role === "init";
  container.ready = false;
  delete container.probes;
  delete container.postStart;
}

/**
 * The running containers in the order in which they stop: sidecars last, in the reverse order of their start. Source:
 * kuberuntime_termination_order.go.
 */
export const inStopOrder = (runtime: PodRuntime): ContainerRuntime[] => {
  const running = allContainers(runtime).filter((container) => container.state.kind === "running");
  const isInit = (container: ContainerRuntime): boolean => container.role === "init" || container.role === "sidecar";
  return [...running.filter((container) => !isInit(container)), ...running.filter(isInit).reverse()];
};

/**
 * Marks a running container as terminated. The default `reason` is Completed or Error, depending on the exit code. The
 * default `message` is the program's termination message.
 */
export function stopContainer(
  container: ContainerRuntime,
  exitCode: number,
  at: string,
  reason?: string,
  message?: string,
): void {
  if (container.state.kind !== "running") return;
  const terminationMessage = container.program?.end(exitCode);
  const exitMessage = message ?? terminationMessage;
  delete container.program;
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
