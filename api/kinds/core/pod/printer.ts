/** The table printer for `kubectl get pods`. Source: pkg/printers/internalversion printPod. */
import type { PrintContext, Printer } from "../../kind.js";
import { AGE_COLUMN, age, column, NAME_COLUMN, translateTimestampSince } from "../../printing.js";
import type { ContainerState, ContainerStatus, Pod, PodStatus } from "../../schema/api/core.v1.js";
import { isSidecar } from "./visit.js";

const POD_IP = "podIP address allocated to the pod. Routable at least within the cluster. Empty if not yet allocated.";
const NODE_NAME =
  "NodeName indicates in which node this pod is scheduled. If empty, this pod is a candidate for scheduling by the scheduler defined in schedulerName. Once this field is set, the kubelet for this node becomes responsible for the lifecycle of this pod. This field should not be used to express a desire for the pod to be scheduled on a specific node. https://kubernetes.io/docs/concepts/scheduling-eviction/assign-pod-node/#nodename";
const NOMINATED =
  "nominatedNodeName is set only when this pod preempts other pods on the node, but it cannot be scheduled right away as preemption victims receive their graceful termination periods. This field does not guarantee that the pod will be scheduled on this node. Scheduler may decide to place the pod elsewhere if other nodes become available sooner. Scheduler may also decide to give the resources on this node to a higher priority pod that is created after preemption. As a result, this field may be different than PodSpec.nodeName when the pod is scheduled.";
const READINESS_GATES =
  'If specified, all readiness gates will be evaluated for pod readiness. A pod is ready when all its containers are ready AND all conditions specified in the readiness gates have status equal to "True" More info: https://git.k8s.io/enhancements/keps/sig-network/580-pod-readiness-gates';

/** Marks a column that only `-o wide` shows. */
const WIDE_ONLY = true;

const columns = [
  NAME_COLUMN,
  column("Ready", "string", "The aggregate readiness state of this pod for accepting traffic."),
  column("Status", "string", "The aggregate status of the containers in this pod."),
  column(
    "Restarts",
    "string",
    "The number of times the containers in this pod have been restarted and when the last container in this pod has restarted.",
  ),
  AGE_COLUMN,
  column("IP", "string", POD_IP, WIDE_ONLY),
  column("Node", "string", NODE_NAME, WIDE_ONLY),
  column("Nominated Node", "string", NOMINATED, WIDE_ONLY),
  column("Readiness Gates", "string", READINESS_GATES, WIDE_ONLY),
];

/** Formats the containers' total restart count, with the age of the last restart. */
function formatRestarts(containers: readonly ContainerStatus[], ctx: PrintContext): string {
  let count = 0;
  let lastRestart = "";
  for (const { restartCount, lastState } of containers) {
    count += restartCount ?? 0;
    const finishedAt = lastState?.terminated?.finishedAt;
    // RFC 3339 times in UTC can be compared as strings.
    if (typeof finishedAt === "string" && finishedAt > lastRestart) lastRestart = finishedAt;
  }
  if (count === 0 || lastRestart === "") return String(count);
  return `${count} (${translateTimestampSince(ctx.now, lastRestart)} ago)`;
}

const hasTrueCondition = (status: PodStatus, type: string): boolean =>
  (status.conditions ?? []).some((condition) => condition.type === type && condition.status === "True");

function terminationReason(state: NonNullable<ContainerState["terminated"]>): string {
  if (state.reason) return state.reason;
  return state.signal ? `Signal:${state.signal}` : `ExitCode:${state.exitCode ?? 0}`;
}

/** Formats the STATUS cell for the unfinished init container at `index`. */
function initStatusText(pod: Pod, { state }: ContainerStatus, index: number): string {
  const { terminated, waiting } = state ?? {};
  if (terminated) return `Init:${terminationReason(terminated)}`;
  if (waiting?.reason && waiting.reason !== "PodInitializing") return `Init:${waiting.reason}`;
  return `Init:${index}/${pod.spec.initContainers?.length ?? 0}`;
}

/** Describes the init containers up to and including the first unfinished one. */
interface InitContainersSummary {
  /** The `Init:…` status of the first unfinished container, or undefined if all have finished. */
  statusText: string | undefined;
  readonly containers: ContainerStatus[];
  readonly sidecars: ContainerStatus[];
  readySidecarCount: number;
}

function summarizeInitContainers(pod: Pod, status: PodStatus): InitContainersSummary {
  const specs = new Map((pod.spec.initContainers ?? []).map((container) => [container.name, container]));
  const summary: InitContainersSummary = { statusText: undefined, containers: [], sidecars: [], readySidecarCount: 0 };
  for (const [i, container] of (status.initContainerStatuses ?? []).entries()) {
    const isSidecarContainer = isSidecar(specs.get(container.name));
    summary.containers.push(container);
    if (isSidecarContainer) summary.sidecars.push(container);

    const terminated = container.state?.terminated;
    const hasSucceeded = terminated && !terminated.exitCode;
    if (hasSucceeded) continue;
    const isStartedSidecar = isSidecarContainer && container.started;
    if (!isStartedSidecar) {
      summary.statusText = initStatusText(pod, container, i);
      break;
    }
    if (container.ready) summary.readySidecarCount++;
  }
  return summary;
}

/**
 * Derives the STATUS cell from the regular containers, and counts the ready ones. They are visited in reverse, so the
 * first waiting or terminated container wins.
 */
function summarizeContainers(status: PodStatus, defaultReason: string): { reason: string; readyCount: number } {
  let reason = defaultReason;
  let readyCount = 0;
  let failureReason = "";
  for (const containerStatus of [...(status.containerStatuses ?? [])].reverse()) {
    const state = containerStatus.state ?? {};
    if (state.waiting?.reason) reason = state.waiting.reason;
    else if (state.terminated) {
      reason = terminationReason(state.terminated);
      if (state.terminated.exitCode) failureReason = reason;
    } else if (containerStatus.ready && state.running) {
      readyCount++;
    }
  }
  if (reason === "Completed") reason = correctCompletedReason(status, readyCount, failureReason);
  return { reason, readyCount };
}

/** One completed container must not hide others that are still running or have failed. */
function correctCompletedReason(status: PodStatus, readyCount: number, failureReason: string): string {
  if (readyCount > 0 && hasTrueCondition(status, "Ready")) return "Running";
  if (failureReason) return failureReason;
  return readyCount > 0 ? "NotReady" : "Completed";
}

/** Returns the STATUS cell for a pod whose containers have nothing more specific to report. */
function podLevelReason(status: PodStatus): string {
  const isGated = status.conditions?.some(
    ({ type, reason }) => type === "PodScheduled" && reason === "SchedulingGated",
  );
  if (isGated) return "SchedulingGated";
  return status.reason || (status.phase ?? "");
}

function formatReadinessGates(pod: Pod, status: PodStatus): string {
  const gates = pod.spec.readinessGates ?? [];
  if (gates.length === 0) return "<none>";
  const met = gates.filter(
    (gate) => (status.conditions ?? []).find((condition) => condition.type === gate.conditionType)?.status === "True",
  ).length;
  return `${met}/${gates.length}`;
}

/** Computes a pod's READY, STATUS and RESTARTS cells. The age of the last restart is relative to `ctx.now`. */
export function podSummary(
  pod: Pod,
  ctx: PrintContext,
): { readonly ready: string; readonly status: string; readonly restarts: string } {
  const status = pod.status ?? {};
  const init = summarizeInitContainers(pod, status);
  let reason = init.statusText ?? podLevelReason(status);
  let readyCount = init.readySidecarCount;
  let countedForRestarts = init.containers;

  if (init.statusText === undefined || hasTrueCondition(status, "Initialized")) {
    const regular = summarizeContainers(status, reason);
    reason = regular.reason;
    readyCount += regular.readyCount;
    // After initialization, restarts of ordinary init containers no longer count.
    countedForRestarts = init.sidecars.concat(status.containerStatuses ?? []);
  }

  if (pod.metadata.deletionTimestamp) {
    if (status.reason === "NodeLost") reason = "Unknown";
    else if (status.phase !== "Failed" && status.phase !== "Succeeded") reason = "Terminating";
  }

  const total = (pod.spec.containers?.length ?? 0) + (pod.spec.initContainers ?? []).filter(isSidecar).length;
  return { ready: `${readyCount}/${total}`, status: reason, restarts: formatRestarts(countedForRestarts, ctx) };
}

const ROW_CONDITIONS_BY_PHASE: Readonly<Record<string, readonly object[]>> = {
  Succeeded: [
    { type: "Completed", status: "True", reason: "Succeeded", message: "The pod has completed successfully." },
  ],
  Failed: [{ type: "Completed", status: "True", reason: "Failed", message: "The pod failed." }],
};

export const podPrinter: Printer<Pod> = {
  columns,
  row(pod, ctx) {
    const status = pod.status ?? {};
    const { ready, status: reason, restarts } = podSummary(pod, ctx);
    const conditions = ROW_CONDITIONS_BY_PHASE[status.phase ?? ""];
    return {
      cells: [
        pod.metadata.name ?? "",
        ready,
        reason,
        restarts,
        age(pod, ctx),
        status.podIPs?.[0]?.ip || "<none>",
        pod.spec.nodeName || "<none>",
        status.nominatedNodeName || "<none>",
        formatReadinessGates(pod, status),
      ],
      ...(conditions ? { conditions } : {}),
    };
  },
};
