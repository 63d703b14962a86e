/**
 * The total resources of a pod. Source: component-helpers/resource PodRequests, PodLimits and the functions that they
 * call.
 */

import { isZeroQuantity } from "../../../machinery/quantity.js";
import { addResourceLists, maxResourceLists, type ResourceList, type ResourceListLike } from "../../resource-list.js";
import type { Container, ContainerStatus, Pod, PodSpec, PodStatus } from "../../schema/api/core.v1.js";
import { isSidecar } from "./visit.js";

type ResourceField = "requests" | "limits";

const isPodLevelResource = (name: string): boolean =>
  name === "cpu" || name === "memory" || name.startsWith("hugepages-");

/** Whether the pod itself has requests or limits, not only its containers. Source: IsPodLevelResourcesSet. */
export const hasPodLevelResources = (spec: PodSpec): boolean =>
  [spec.resources?.requests, spec.resources?.limits].some((list) => Object.keys(list ?? {}).some(isPodLevelResource));

/**
 * Returns the peak of each resource over the pod's life. The order of operands matters, because it decides the notation
 * of the result.
 */
export function aggregateContainerResources(
  spec: PodSpec,
  field: ResourceField,
  resourcesOf: (container: Container) => ResourceListLike = (container) => container.resources?.[field],
): ResourceList {
  const { containers, initContainers } = spec;
  const add = (sum: ResourceList, container: Container): ResourceList => addResourceLists(sum, resourcesOf(container));
  const regular = (containers ?? []).reduce(add, {});
  if (!initContainers) return regular;

  // While an init container starts, it shares the pod with the sidecars before it.
  let sidecars: ResourceList = {};
  const startPhases = initContainers.map((container) => {
    if (!isSidecar(container)) return addResourceLists(resourcesOf(container), sidecars);
    sidecars = add(sidecars, container);
    return sidecars;
  });
  const runningPhase = initContainers.filter(isSidecar).reduce(add, regular);
  return startPhases.reduce(maxResourceLists, runningPhase);
}

/**
 * Returns a getter for the maximum of a container's desired, allocated and actual resources. If the resize is
 * infeasible, the desired resources are ignored. Source: determineEffectiveRequests, determineEffectiveLimits.
 */
function resourcesDuringResize(
  spec: PodSpec,
  status: PodStatus | undefined,
  field: ResourceField,
): (container: Container) => ResourceListLike {
  const statusByName = new Map<string, ContainerStatus>();
  for (const entry of status?.containerStatuses ?? []) statusByName.set(entry.name ?? "", entry);
  for (const entry of status?.initContainerStatuses ?? []) statusByName.set(entry.name ?? "", entry);
  const isInfeasible =
    status?.conditions?.find((condition) => condition.type === "PodResizePending")?.reason === "Infeasible";

  return (container) => {
    const desired = container.resources?.[field];
    // Init containers other than sidecars always use the resources in their spec. Source: AggregateContainerRequests.
    if (spec.initContainers?.includes(container) && !isSidecar(container)) return desired;

    const containerStatus = statusByName.get(container.name ?? "");
    if (!containerStatus?.resources) return desired;
    const actual = containerStatus.resources[field];
    if (field === "limits") return isInfeasible ? actual : maxResourceLists(desired, actual);
    const allocated = maxResourceLists(actual, containerStatus.allocatedResources);
    return isInfeasible ? allocated : maxResourceLists(desired, allocated);
  };
}

/**
 * Returns the pod's total requests or limits, including its overhead. A pod-level value replaces the containers' total
 * for that resource. If `useStatus` is true, resizes that are still in progress are taken into account.
 */
export function podRequirements(pod: Pod, field: ResourceField, useStatus = false): ResourceList {
  const spec: PodSpec = pod.spec ?? { containers: [] };
  const resourcesOf = useStatus ? resourcesDuringResize(spec, pod.status, field) : undefined;
  let total: Record<string, string> = { ...aggregateContainerResources(spec, field, resourcesOf) };
  const podLevel = spec.resources?.[field] ?? {};
  for (const [name, amount] of Object.entries(podLevel)) if (isPodLevelResource(name)) total[name] = String(amount);

  // Overhead is always added to requests. It is added to a limit only if the pod already has a non-zero limit for that
  // resource.
  const overhead = Object.entries(spec.overhead ?? {}).filter(
    ([name]) => field === "requests" || (total[name] !== undefined && !isZeroQuantity(total[name])),
  );
  if (overhead.length > 0) total = { ...addResourceLists(total, Object.fromEntries(overhead)) };
  return total;
}
