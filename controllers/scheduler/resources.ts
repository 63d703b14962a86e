/**
 * Converts resource requests and node capacities to numbers, and adds them up. Source: component-helpers
 * resource.PodRequests, pkg/scheduler/framework Resource.
 */

import type { Container, ContainerStatus } from "../../api/kinds/schema/api/core.v1.js";
import { quantityToNumber } from "../volume/amount.js";
import type { Pod } from "../volume/api.js";

/** CPU is in millicores, everything else in whole units. */
export interface SchedulerResources {
  cpu: number;
  memory: number;
  /** Ephemeral storage. */
  ephemeralStorage: number;
  /** Extended resources, huge pages and attachable volumes, by resource name. */
  readonly scalars: Map<string, number>;
}

/** The default requests that scoring uses for a container without requests, in millicores and bytes. */
const DEFAULT_CPU = 100;
const DEFAULT_MEMORY = 200 * 1024 * 1024;

export const noResources = (): SchedulerResources => ({ cpu: 0, memory: 0, ephemeralStorage: 0, scalars: new Map() });

/**
 * Whether this is an extended resource, huge pages or attachable volumes. Source: pkg/scheduler/util
 * IsScalarResourceName.
 */
const isScalar = (name: string): boolean =>
  name.includes("/") || name.startsWith("hugepages-") || name.startsWith("attachable-volumes-");

/** Converts a ResourceList of the API, which maps resource names to quantities. */
export function fromResourceList(list: Readonly<Record<string, string | number>> | undefined): SchedulerResources {
  const result = noResources();
  for (const [name, quantity] of Object.entries(list ?? {})) {
    const value = quantityToNumber(quantity);
    // `toFixed` removes floating-point noise, which `ceil` would turn into an extra millicore.
    if (name === "cpu") result.cpu = Math.ceil(Number((value * 1000).toFixed(6)));
    else if (name === "memory") result.memory = Math.ceil(value);
    else if (name === "ephemeral-storage") result.ephemeralStorage = Math.ceil(value);
    else if (isScalar(name)) result.scalars.set(name, Math.ceil(value));
  }
  return result;
}

/** The amount of a resource by its name in the API. */
export function amountOf(resources: SchedulerResources, name: string): number {
  if (name === "cpu" || name === "memory") return resources[name];
  return name === "ephemeral-storage" ? resources.ephemeralStorage : (resources.scalars.get(name) ?? 0);
}

export function formatAmount(resource: string, amount: number): string {
  if (resource === "cpu") return amount % 1000 === 0 ? String(amount / 1000) : `${amount}m`;
  const exponent = [4, 3, 2, 1].find((power) => amount > 0 && amount % 1024 ** power === 0);
  return exponent ? `${amount / 1024 ** exponent}${" KMGT"[exponent]}i` : String(amount);
}

/** Adds `b` to `a` in place, or subtracts it if `sign` is -1. */
export function addResources(a: SchedulerResources, b: SchedulerResources, sign: 1 | -1 = 1): void {
  a.cpu += sign * b.cpu;
  a.memory += sign * b.memory;
  a.ephemeralStorage += sign * b.ephemeralStorage;
  for (const [name, value] of b.scalars) {
    const next = (a.scalars.get(name) ?? 0) + sign * value;
    if (next === 0) a.scalars.delete(name);
    else a.scalars.set(name, next);
  }
}

/** Raises each amount in `a` to at least the amount in `b`, in place. */
function maxInto(a: SchedulerResources, b: SchedulerResources): void {
  a.cpu = Math.max(a.cpu, b.cpu);
  a.memory = Math.max(a.memory, b.memory);
  a.ephemeralStorage = Math.max(a.ephemeralStorage, b.ephemeralStorage);
  for (const [name, value] of b.scalars) a.scalars.set(name, Math.max(a.scalars.get(name) ?? 0, value));
}

const copy = (resources: SchedulerResources): SchedulerResources => ({
  cpu: resources.cpu,
  memory: resources.memory,
  ephemeralStorage: resources.ephemeralStorage,
  scalars: new Map(resources.scalars),
});

const isSidecar = (container: Container): boolean => container.restartPolicy === "Always";

const isResizeInfeasible = ({ status }: Pod): boolean =>
  status?.conditions?.find((condition) => condition.type === "PodResizePending")?.reason === "Infeasible";

/**
 * The requests of a container. During a resize, this is the maximum of the desired, allocated and actual amounts,
 * ignoring an infeasible resize. Source: component-helpers resource determineEffectiveRequests.
 */
function effectiveRequests(container: Container, pod: Pod): SchedulerResources {
  const wanted = fromResourceList(container.resources?.requests);
  const statuses = [
    ...(pod.status?.containerStatuses ?? []),
    ...(isSidecar(container) ? (pod.status?.initContainerStatuses ?? []) : []),
  ];
  const status = statuses.find((candidate) => candidate.name === container.name);
  if (!status?.resources) return wanted;
  const result = isResizeInfeasible(pod) ? noResources() : wanted;
  maxInto(result, fromResourceList(status.resources.requests));
  maxInto(result, fromResourceList(status.allocatedResources));
  return result;
}

/** The parts of a pod's status on which its requests depend. */
export function resizeState(pod: Pod): unknown {
  const statuses = [...(pod.status?.containerStatuses ?? []), ...(pod.status?.initContainerStatuses ?? [])];
  const containerStates = statuses.flatMap(({ name, resources, allocatedResources }) =>
    resources?.requests ? [[name, resources.requests, allocatedResources]] : [],
  );
  return [isResizeInfeasible(pod), ...containerStates];
}

const sameItems = <T>(
  a: readonly T[] | undefined,
  b: readonly T[] | undefined,
  same: (x: T, y: T) => boolean,
): boolean => a === b || (a !== undefined && a.length === b?.length && a.every((item, i) => same(item, b[i])));
const sameContainer = (a: Container, b: Container): boolean =>
  a.name === b.name && a.resources === b.resources && a.restartPolicy === b.restartPolicy;
const sameStatus = (a: ContainerStatus, b: ContainerStatus): boolean =>
  a.name === b.name && a.resources === b.resources && a.allocatedResources === b.allocatedResources;

/**
 * A cheap check that two pods have the same requests: it compares the inputs of `podRequests` by reference. It succeeds
 * for pods of one template in a large store, where objects share their identical parts.
 */
export const sharesRequests = (a: Pod, b: Pod): boolean =>
  a.spec.resources === b.spec.resources &&
  a.spec.overhead === b.spec.overhead &&
  sameItems(a.spec.containers, b.spec.containers, sameContainer) &&
  sameItems(a.spec.initContainers, b.spec.initContainers, sameContainer) &&
  sameItems(a.status?.containerStatuses, b.status?.containerStatuses, sameStatus) &&
  sameItems(a.status?.initContainerStatuses, b.status?.initContainerStatuses, sameStatus) &&
  isResizeInfeasible(a) === isResizeInfeasible(b);

/** Overrides the containers' totals for CPU, memory and huge pages with the pod-level requests, in place. */
function applyPodLevelRequests(total: SchedulerResources, { spec }: Pod): void {
  const podLevel = spec.resources?.requests;
  if (!podLevel) return;
  const podLevelResources = fromResourceList(podLevel);
  if (podLevel.cpu !== undefined) total.cpu = podLevelResources.cpu;
  if (podLevel.memory !== undefined) total.memory = podLevelResources.memory;
  for (const [name, value] of podLevelResources.scalars) {
    if (name.startsWith("hugepages-")) total.scalars.set(name, value);
  }
}

/** The total requests of a pod. With `nonZero`, missing CPU and memory requests get the scoring defaults. */
export function podRequests(pod: Pod, nonZero = false): SchedulerResources {
  const { spec } = pod;
  const requestsOf = (container: Container): SchedulerResources => {
    const result = effectiveRequests(container, pod);
    if (nonZero) {
      if (container.resources?.requests?.cpu === undefined) result.cpu = DEFAULT_CPU;
      if (container.resources?.requests?.memory === undefined) result.memory = DEFAULT_MEMORY;
    }
    return result;
  };

  const total = noResources();
  for (const container of spec.containers ?? []) addResources(total, requestsOf(container));

  // An init container runs alongside all sidecars declared before it, so their requests add up.
  const sidecars = noResources();
  const initPeak = noResources();
  for (const container of spec.initContainers ?? []) {
    const requests = requestsOf(container);
    if (isSidecar(container)) {
      addResources(total, requests);
      addResources(sidecars, requests);
      maxInto(initPeak, sidecars);
    } else {
      const peak = copy(sidecars);
      addResources(peak, requests);
      maxInto(initPeak, peak);
    }
  }
  maxInto(total, initPeak);

  applyPodLevelRequests(total, pod);
  if (spec.overhead) addResources(total, fromResourceList(spec.overhead));
  return total;
}
