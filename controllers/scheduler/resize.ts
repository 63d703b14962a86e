/**
 * Preemption for an in-place resize that the kubelet has deferred. Only the resources of the pod's own node count.
 * Sources: pkg/scheduler/framework/plugins/deferredpodscheduling, plugins/helper/resource_fit.go.
 */

import type { Pod } from "../../client/api.js";
import { podCondition } from "../../client/helpers/pod-util.js";
import { formatTimestamp } from "../../client/helpers/time.js";
import { findShortages, type Rejection, type SchedulingContext } from "./filters.js";
import type { NodeInfo, PodInfo } from "./node-info.js";
import { formatReasonCounts, hasTerminatingVictim, selectVictims } from "./preemption.js";
import { addResources, noResources, podRequests, type SchedulerResources } from "./resources.js";

const EVALUATED = { type: "SchedulerEvaluationCompleted", status: "True", reason: "DeferredPodResize" } as const;

const isResizeDeferred = (pod: Pod): boolean => podCondition(pod, "PodResizePending")?.reason === "Deferred";

/** Whether the pod's resize is deferred, and the scheduler has not found room for this generation yet. */
export function awaitsResizeEvaluation(pod: Pod): boolean {
  if (!isResizeDeferred(pod)) return false;
  const { status, reason, observedGeneration } = podCondition(pod, EVALUATED.type) ?? {};
  return status !== EVALUATED.status || reason !== EVALUATED.reason || observedGeneration !== pod.metadata.generation;
}

/** Returns the pod with the condition that tells the kubelet to try the resize again. */
export function withResizeEvaluated(pod: Pod, now: number): Pod {
  const others = (pod.status?.conditions ?? []).filter(({ type }) => type !== EVALUATED.type);
  const lastTransitionTime = podCondition(pod, EVALUATED.type)?.lastTransitionTime ?? formatTimestamp(now);
  const condition = { ...EVALUATED, observedGeneration: pod.metadata.generation, lastTransitionTime };
  return { ...pod, status: { ...pod.status, conditions: [...others, condition] } };
}

/** What a pod would request without its pending resize. Source: podInfoWithAllocatedResources. */
function allocatedRequests(pod: Pod): SchedulerResources {
  const { spec, status } = pod;
  const statuses = [...(status?.containerStatuses ?? []), ...(status?.initContainerStatuses ?? [])];
  const asAllocated = (container: Pod["spec"]["containers"][number]): Pod["spec"]["containers"][number] => {
    const found = statuses.find(({ name }) => name === container.name);
    const isAllocated = found?.allocatedResources || found?.state?.running;
    return isAllocated ? { ...container, resources: { requests: found.allocatedResources } } : container;
  };
  const containers = spec.containers.map(asAllocated);
  const allocated = { ...spec, containers, initContainers: spec.initContainers?.map(asAllocated) };
  // The pod's own `allocatedResources` are its totals, including the overhead.
  const podLevel = spec.resources?.requests && status?.allocatedResources;
  return podRequests({ ...pod, spec: podLevel ? { containers: [], overhead: podLevel } : allocated });
}

/** Counts the other pods without their own deferred resizes, and the nominated pods that are at least as important. */
function filterResize(info: PodInfo, node: NodeInfo, { nominations }: SchedulingContext): Rejection | undefined {
  if (node.node?.spec.podPreemptionPolicy?.disableResizePreemption?.length)
    return { plugin: "DeferredPodScheduling", reasons: ["node had resize preemption disabled"], unresolvable: true };
  const used = noResources();
  for (const other of node.pods.values()) {
    if (other.key !== info.key)
      addResources(used, isResizeDeferred(other.pod) ? allocatedRequests(other.pod) : other.requests);
  }
  for (const other of nominations.podsOn(node.name)) {
    if (other.priority >= info.priority) addResources(used, other.requests);
  }
  const shortages = findShortages(info.requests, used, node);
  return shortages.reasons.length > 0 ? shortages : undefined;
}

const describeFailure = (reasons: readonly string[]): string =>
  `0/1 nodes are available: ${formatReasonCounts(new Map(reasons.map((reason) => [reason, 1])))}.`;

/** Returns undefined if the resize fits. Otherwise, returns the message of the Event, and the pods to preempt. */
export function planResize(
  info: PodInfo,
  node: NodeInfo,
  context: SchedulingContext,
): { readonly message: string; readonly victims: readonly PodInfo[] } | undefined {
  const filter = (): Rejection | undefined => filterResize(info, node, context);
  const rejection = filter();
  if (!rejection) return undefined;
  const outcome = (text: string, victims: readonly PodInfo[] = []) => ({
    message: `${describeFailure(rejection.reasons)} preemption: ${text}`,
    victims,
  });

  if (info.pod.spec.preemptionPolicy === "Never") return outcome("not eligible due to preemptionPolicy=Never.");
  if (hasTerminatingVictim(info, node)) return outcome("not eligible due to a terminating pod on the assigned node.");
  if (rejection.unresolvable) return outcome(describeFailure(["Preemption is not helpful for pod resize"]));
  const result = selectVictims(info, node, context, filter);
  if ("reasons" in result) return outcome(describeFailure(result.reasons));
  const { victims } = result;
  return outcome(
    `found potential victims for pod resize on node ${node.name}, preempting ${victims.length} victims`,
    victims,
  );
}
