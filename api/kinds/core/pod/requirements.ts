/**
 * The total resources of a pod. Source: component-helpers/resource PodRequests, PodLimits and the functions that they
 * call.
 */

import { isZeroQuantity } from "../../../machinery/quantity.js";
import { addLists, maxLists, type ResourceList, type SomeList } from "../../resource-list.js";
import type { Container, ContainerStatus, Pod, PodSpec, PodStatus } from "../../schema/api/core.v1.js";
import { isSidecar } from "./visit.js";

type ResourceField = "requests" | "limits";

const isPodLevelResource = (name: string): boolean =>
  name === "cpu" || name === "memory" || name.startsWith("hugepages-");

/** Whether the pod itself has requests or limits, not only its containers. Source: IsPodLevelResourcesSet. */
export const hasPodLevelResources = (spec: PodSpec): boolean =>
  [spec.resources?.requests, spec.resources?.limits].some((list) => Object.keys(list ?? {}).some(isPodLevelResource));

/**
 * Totals container resources. Takes the larger of two sums: regular containers plus sidecars, or any init container
 * plus its preceding sidecars. Source: AggregateContainerRequests, AggregateContainerLimits.
 */
export function aggregateContainers(
  spec: PodSpec,
  field: ResourceField,
  resourcesOf: (c: Container) => SomeList = (c) => c.resources?.[field],
): ResourceList {
  let total: ResourceList = {};
  for (const c of spec.containers ?? []) total = addLists(total, resourcesOf(c));
  let sidecars: ResourceList = {};
  let init: ResourceList = {};
  for (const c of spec.initContainers ?? []) {
    if (isSidecar(c)) {
      total = addLists(total, resourcesOf(c));
      sidecars = addLists(sidecars, resourcesOf(c));
      init = maxLists(init, sidecars);
    } else init = maxLists(init, addLists(resourcesOf(c), sidecars));
  }
  return maxLists(total, init);
}

/**
 * During an in-place resize a container counts with the maximum of its desired, allocated and actual resources.
 * Source: determineEffectiveRequests, determineEffectiveLimits.
 */
function resourcesDuringResize(status: PodStatus | undefined, field: ResourceField): (c: Container) => SomeList {
  const reported = new Map<string, ContainerStatus>();
  for (const s of status?.containerStatuses ?? []) reported.set(s.name ?? "", s);
  for (const s of status?.initContainerStatuses ?? []) reported.set(s.name ?? "", s);
  const infeasible = status?.conditions?.find((c) => c.type === "PodResizePending")?.reason === "Infeasible";
  return (c) => {
    const desired = c.resources?.[field];
    const containerStatus = reported.get(c.name ?? "");
    if (!containerStatus?.resources) return desired;
    const actual = containerStatus.resources[field];
    if (field === "limits") return infeasible ? actual : maxLists(desired, actual);
    const allocated = maxLists(actual, containerStatus.allocatedResources);
    return infeasible ? allocated : maxLists(desired, allocated);
  };
}

/**
 * Wraps `resourcesOf` so that non-sidecar init containers use the resources in their spec. Source:
 * AggregateContainerRequests.
 */
const exceptInitContainers =
  (spec: PodSpec, field: ResourceField, resourcesOf: (c: Container) => SomeList): ((c: Container) => SomeList) =>
  (c) =>
    (spec.initContainers ?? []).includes(c) && !isSidecar(c) ? c.resources?.[field] : resourcesOf(c);

/**
 * Returns the pod's requests or limits: pod-level values replace those of containers, and overhead is added.
 * `useStatus` includes resizes that are in progress.
 */
export function podRequirements(pod: Pod, field: ResourceField, useStatus = false): ResourceList {
  const spec: PodSpec = pod.spec ?? { containers: [] };
  const resourcesOf = useStatus
    ? exceptInitContainers(spec, field, resourcesDuringResize(pod.status, field))
    : undefined;
  let total: Record<string, string> = { ...aggregateContainers(spec, field, resourcesOf) };
  const podLevel = spec.resources?.[field] ?? {};
  for (const [name, amount] of Object.entries(podLevel)) if (isPodLevelResource(name)) total[name] = String(amount);
  // Overhead is added to every request, but only to existing limits.
  const overhead = Object.entries(spec.overhead ?? {}).filter(
    ([name]) => field === "requests" || (total[name] !== undefined && !isZeroQuantity(total[name])),
  );
  if (overhead.length > 0) total = { ...addLists(total, Object.fromEntries(overhead)) };
  return total;
}
