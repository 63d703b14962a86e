/**
 * Converts resource requests and node capacities to numbers, and adds them up. Source: component-helpers
 * resource.PodRequests, pkg/scheduler/framework Resource.
 */

import type { Container, ContainerStatus } from "../../api/kinds/schema/api/core.v1.js";
import type { Pod } from "../../client/api.js";
import { quantityToNumber } from "../volume/amount.js";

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

const isSidecar = (container: Container): boolean => container.restartPolicy === "Always";

const isResizeInfeasible = ({ status }: Pod): boolean =>
  status?.conditions?.find((condition) => condition.type === "PodResizePending")?.reason === "Infeasible";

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

/** Raises each resource of `a` to at least that of `b`, in place. */
function raiseResources(a: SchedulerResources, b: SchedulerResources): void {
  a.cpu = Math.max(a.cpu, b.cpu);
  a.memory = Math.max(a.memory, b.memory);
  a.ephemeralStorage = Math.max(a.ephemeralStorage, b.ephemeralStorage);
  for (const [name, value] of b.scalars) a.scalars.set(name, Math.max(a.scalars.get(name) ?? 0, value));
}

const statusesWithResources = (
  statuses: readonly ContainerStatus[] | undefined,
): ReadonlyMap<string, ContainerStatus> | undefined =>
  statuses && new Map(statuses.filter(({ resources }) => resources).map((status) => [status.name, status]));

/** During a resize, a container needs the most of what it has, was granted, and may still be granted. */
function containerNeeds(
  pod: Pod,
  { resources }: Container,
  status: ContainerStatus | undefined,
  nonZero: boolean,
): SchedulerResources {
  const requests = resources?.requests;
  const needs = status && isResizeInfeasible(pod) ? noResources() : fromResourceList(requests);
  if (status) {
    raiseResources(needs, fromResourceList(status.resources?.requests));
    raiseResources(needs, fromResourceList(status.allocatedResources));
  }
  if (nonZero && requests?.cpu === undefined) needs.cpu = DEFAULT_CPU;
  if (nonZero && requests?.memory === undefined) needs.memory = DEFAULT_MEMORY;
  return needs;
}

/**
 * Turns the needs of the containers into the peak over the pod's life, in place. Going back in time, a sidecar runs
 * beside all that follows it, and any other init container runs instead of it.
 */
function includeInitContainers(total: SchedulerResources, pod: Pod, nonZero: boolean): void {
  const statuses = statusesWithResources(pod.status?.initContainerStatuses);
  const steps = (pod.spec.initContainers ?? []).map((container) => {
    const keepsRunning = isSidecar(container);
    return {
      keepsRunning,
      needs: containerNeeds(pod, container, keepsRunning ? statuses?.get(container.name) : undefined, nonZero),
    };
  });
  // Explanations list the scalars in the order of the spec, with those of sidecars first.
  for (const { needs } of steps.toSorted((a, b) => Number(b.keepsRunning) - Number(a.keepsRunning))) {
    for (const [name, value] of needs.scalars) {
      if (value === 0) needs.scalars.delete(name);
      else if (!total.scalars.has(name)) total.scalars.set(name, 0);
    }
  }
  for (const { keepsRunning, needs } of steps.toReversed()) {
    if (keepsRunning) addResources(total, needs);
    else raiseResources(total, needs);
  }
}

/** The total requests of a pod. With `nonZero`, missing CPU and memory requests get the scoring defaults. */
export function podRequests(pod: Pod, nonZero = false): SchedulerResources {
  const total = noResources();
  const statuses = statusesWithResources(pod.status?.containerStatuses);
  for (const container of pod.spec.containers ?? [])
    addResources(total, containerNeeds(pod, container, statuses?.get(container.name), nonZero));
  if (pod.spec.initContainers?.length) includeInitContainers(total, pod, nonZero);
  applyPodLevelRequests(total, pod);
  if (pod.spec.overhead) addResources(total, fromResourceList(pod.spec.overhead));
  return total;
}
