/** The table printer for `kubectl get pods`. Source: pkg/printers/internalversion printPod. */
import type { PrintContext, Printer } from "../../kind.js";
import { AGE_COLUMN, age, column, NAME_COLUMN, translateTimestampSince } from "../../printing.js";
import type { ContainerState, Pod, PodStatus } from "../../schema/api/core.v1.js";
import { isSidecar } from "./visit.js";

const POD_IP = "podIP address allocated to the pod. Routable at least within the cluster. Empty if not yet allocated.";
const NODE_NAME =
  "NodeName indicates in which node this pod is scheduled. If empty, this pod is a candidate for scheduling by the scheduler defined in schedulerName. Once this field is set, the kubelet for this node becomes responsible for the lifecycle of this pod. This field should not be used to express a desire for the pod to be scheduled on a specific node. https://kubernetes.io/docs/concepts/scheduling-eviction/assign-pod-node/#nodename";
const NOMINATED =
  "nominatedNodeName is set only when this pod preempts other pods on the node, but it cannot be scheduled right away as preemption victims receive their graceful termination periods. This field does not guarantee that the pod will be scheduled on this node. Scheduler may decide to place the pod elsewhere if other nodes become available sooner. Scheduler may also decide to give the resources on this node to a higher priority pod that is created after preemption. As a result, this field may be different than PodSpec.nodeName when the pod is scheduled.";
const READINESS_GATES =
  'If specified, all readiness gates will be evaluated for pod readiness. A pod is ready when all its containers are ready AND all conditions specified in the readiness gates have status equal to "True" More info: https://git.k8s.io/enhancements/keps/sig-network/580-pod-readiness-gates';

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
  column("IP", "string", POD_IP, true),
  column("Node", "string", NODE_NAME, true),
  column("Nominated Node", "string", NOMINATED, true),
  column("Readiness Gates", "string", READINESS_GATES, true),
];

/**
 * Tracks containers' restart count and last restart time ("" for never). RFC 3339 times in UTC can be compared as
 * strings.
 */
class Restarts {
  count = 0;
  last = "";
  add(restarts: number | undefined, lastState: ContainerState | undefined): void {
    this.count += restarts ?? 0;
    const ended = lastState?.terminated?.finishedAt;
    if (typeof ended === "string" && ended > this.last) this.last = ended;
  }
}

const hasTrueCondition = (status: PodStatus, type: string): boolean =>
  (status.conditions ?? []).some((condition) => condition.type === type && condition.status === "True");

function terminationReason(state: NonNullable<ContainerState["terminated"]>): string {
  if (state.reason) return state.reason;
  return state.signal ? `Signal:${state.signal}` : `ExitCode:${state.exitCode ?? 0}`;
}

/**
 * Returns the `Init:…` status of the first unfinished init container, or undefined if all have finished. Also adds the
 * containers up to that one to the given restart and ready counters.
 */
function tallyInitContainers(
  pod: Pod,
  status: PodStatus,
  totalRestarts: Restarts,
  sidecarRestarts: Restarts,
  ready: { count: number },
): string | undefined {
  const specs = new Map((pod.spec.initContainers ?? []).map((container) => [container.name, container]));
  for (const [i, containerStatus] of (status.initContainerStatuses ?? []).entries()) {
    const sidecar = isSidecar(specs.get(containerStatus.name));
    totalRestarts.add(containerStatus.restartCount, containerStatus.lastState);
    if (sidecar) sidecarRestarts.add(containerStatus.restartCount, containerStatus.lastState);
    const { terminated, waiting } = containerStatus.state ?? {};
    if (terminated && (terminated.exitCode ?? 0) === 0) continue;
    if (sidecar && containerStatus.started) {
      if (containerStatus.ready) ready.count++;
      continue;
    }
    if (terminated) return `Init:${terminationReason(terminated)}`;
    if (waiting?.reason && waiting.reason !== "PodInitializing") return `Init:${waiting.reason}`;
    return `Init:${i}/${pod.spec.initContainers?.length ?? 0}`;
  }
  return undefined;
}

/**
 * Derives the STATUS cell from the regular containers, and adds them to the restart and ready counts. They are visited
 * in reverse, so the first waiting or terminated container wins.
 */
function tallyContainers(
  status: PodStatus,
  defaultReason: string,
  restarts: Restarts,
  ready: { count: number },
): string {
  let reason = defaultReason;
  let hasReadyContainer = false;
  let failureReason = "";
  for (const containerStatus of [...(status.containerStatuses ?? [])].reverse()) {
    restarts.add(containerStatus.restartCount, containerStatus.lastState);
    const state = containerStatus.state ?? {};
    if (state.waiting?.reason) reason = state.waiting.reason;
    else if (state.terminated) {
      reason = terminationReason(state.terminated);
      if (state.terminated.exitCode) failureReason = reason;
    } else if (containerStatus.ready && state.running) {
      hasReadyContainer = true;
      ready.count++;
    }
  }
  // One completed container must not hide others that are still running or have failed.
  if (reason !== "Completed") return reason;
  if (hasReadyContainer && hasTrueCondition(status, "Ready")) return "Running";
  if (failureReason) return failureReason;
  return hasReadyContainer ? "NotReady" : reason;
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
  const phase = status.phase ?? "";
  let reason = status.reason || phase;
  if (
    (status.conditions ?? []).some(
      (condition) => condition.type === "PodScheduled" && condition.reason === "SchedulingGated",
    )
  )
    reason = "SchedulingGated";
  const total = (pod.spec.containers?.length ?? 0) + (pod.spec.initContainers ?? []).filter(isSidecar).length;
  const ready = { count: 0 };
  let restarts = new Restarts();
  const sidecarRestarts = new Restarts();
  const initStatus = tallyInitContainers(pod, status, restarts, sidecarRestarts, ready);
  if (initStatus !== undefined) reason = initStatus;
  if (initStatus === undefined || hasTrueCondition(status, "Initialized")) {
    // After initialization, restarts of ordinary init containers no longer count.
    restarts = sidecarRestarts;
    reason = tallyContainers(status, reason, restarts, ready);
  }
  if (pod.metadata.deletionTimestamp) {
    if (status.reason === "NodeLost") reason = "Unknown";
    else if (phase !== "Failed" && phase !== "Succeeded") reason = "Terminating";
  }
  const since =
    restarts.count !== 0 && restarts.last ? ` (${translateTimestampSince(ctx.now, restarts.last)} ago)` : "";
  return { ready: `${ready.count}/${total}`, status: reason, restarts: `${restarts.count}${since}` };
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
