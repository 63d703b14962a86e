/** The table printer for `kubectl get pods`. Source: pkg/printers/internalversion printPod. */

import type { PrintContext, Printer } from "../../kind.js";
import { AGE_COLUMN, age, column, NAME_COLUMN, translateTimestampSince } from "../../printing.js";
import type { ContainerStatus, Pod, PodStatus } from "../../schema/api/core.v1.js";
import { isTerminalPhase } from "./phase.js";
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

function describeExit({ state }: ContainerStatus): string | undefined {
  if (!state?.terminated) return undefined;
  const { reason, signal, exitCode = 0 } = state.terminated;
  return reason || (signal ? `Signal:${signal}` : `ExitCode:${exitCode}`);
}

/** Returns why a regular container is not running, if its status says so. */
const describeInactivity = (container: ContainerStatus): string | undefined =>
  container.state?.waiting?.reason || describeExit(container);

const isUp = (container: ContainerStatus): boolean =>
  Boolean(container.ready && container.state?.running && !describeInactivity(container));

const hasSucceeded = ({ state }: ContainerStatus): boolean => Boolean(state?.terminated && !state.terminated.exitCode);

/** How far a pod's init containers have come. */
interface InitProgress {
  /** The statuses up to and including the one that the pod waits for. */
  readonly reached: readonly ContainerStatus[];
  /** The sidecars among them. */
  readonly sidecars: readonly ContainerStatus[];
  /** The STATUS cell for the init container that the pod waits for, if any. */
  readonly blockedBy?: string;
}

function initProgress({ spec, status }: Pod): InitProgress {
  const statuses = status?.initContainerStatuses ?? [];
  if (statuses.length === 0) return { reached: statuses, sidecars: statuses };
  const declared = new Map(spec.initContainers?.map((container) => [container.name, container]));
  const belongsToSidecar = ({ name }: ContainerStatus): boolean => isSidecar(declared.get(name));
  const index = statuses.findIndex((entry) => !hasSucceeded(entry) && !(entry.started && belongsToSidecar(entry)));
  if (index < 0) return { reached: statuses, sidecars: statuses.filter(belongsToSidecar) };

  const reached = statuses.slice(0, index + 1);
  const waiting = statuses[index].state?.waiting?.reason;
  const position = `${index}/${spec.initContainers?.length ?? 0}`;
  const detail = describeExit(statuses[index]) ?? (waiting && waiting !== "PodInitializing" ? waiting : position);
  return { reached, sidecars: reached.filter(belongsToSidecar), blockedBy: `Init:${detail}` };
}

function describeDeletion({ metadata, status }: Pod): string | undefined {
  if (!metadata.deletionTimestamp) return undefined;
  if (status?.reason === "NodeLost") return "Unknown";
  return isTerminalPhase(status?.phase) ? undefined : "Terminating";
}

/** One completed container does not make the pod "Completed" while another is up or has failed. */
function describeCompletion(containers: readonly ContainerStatus[], status: PodStatus): string {
  const isAnyUp = containers.some(isUp);
  if (isAnyUp && hasTrueCondition(status, "Ready")) return "Running";
  const failed = containers.find(({ state }) => !state?.waiting?.reason && state?.terminated?.exitCode);
  return (failed && describeExit(failed)) ?? (isAnyUp ? "NotReady" : "Completed");
}

/** Returns the READY, STATUS and RESTARTS cells. */
export function podSummary(
  pod: Pod,
  ctx: PrintContext,
): { readonly ready: string; readonly status: string; readonly restarts: string } {
  const status = pod.status ?? {};
  const { reached, sidecars, blockedBy } = initProgress(pod);
  const isInitialized = !blockedBy || hasTrueCondition(status, "Initialized");
  const containers = isInitialized ? (status.containerStatuses ?? []) : [];

  const readySidecars = sidecars.filter((sidecar) => sidecar.started && sidecar.ready && !hasSucceeded(sidecar));
  const total = (pod.spec.containers?.length ?? 0) + (pod.spec.initContainers?.filter(isSidecar).length ?? 0);
  const reason =
    describeDeletion(pod) ?? containers.map(describeInactivity).find(Boolean) ?? blockedBy ?? podLevelReason(status);
  return {
    ready: `${readySidecars.length + containers.filter(isUp).length}/${total}`,
    status: reason === "Completed" ? describeCompletion(containers, status) : reason,
    restarts: formatRestarts(isInitialized ? sidecars.concat(containers) : reached, ctx),
  };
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
