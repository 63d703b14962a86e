/** Simulates the CPU and memory usage of containers, based on annotations, Service load or resource requests. */

import { isQuantity, scaledBigInt } from "../../api/machinery/quantity.js";
import type { Node, Pod } from "../../client/api.js";
import type { Informers } from "../../client/client.js";
import type { RunEvidence } from "../../containers/contract/index.js";
import { readContainerAnnotation } from "../placeholder/annotations.js";
import { atPace, type Pace, type PacedDuration } from "../pod/pace.js";
import { type ContainerSpec, statusesOf } from "../pod/spec.js";
import { createPodLoadReader } from "./load.js";

export interface ComputeUsage {
  /** CPU usage in nanocores. */
  readonly cpu: number;
  /** Memory usage in bytes. */
  readonly memory: number;
}

/**
 * The fraction of its request that a container uses by default. It does not exceed typical autoscaler targets (50% and
 * up), so idle pods cause no scale-up.
 */
const REQUEST_FRACTION = 0.5;

/** The usage of a container without requests. */
const IDLE_USAGE = { cpu: "1m", memory: "8Mi" } as const;

/** The unit of each resource as a power of ten: nanocores and bytes. */
const UNIT_EXPONENT = { cpu: -9, memory: 0 } as const;
const parseUsageQuantity = (resource: keyof ComputeUsage, amount: unknown): number =>
  Number(scaledBigInt(String(amount), UNIT_EXPONENT[resource]));

export const isUsageQuantity = (text: string): boolean => isQuantity(text.trim()) && !text.trim().startsWith("-");

/** Reads the usage set by a simulation annotation. Returns undefined if the annotation is absent or invalid. */
function readUsageAnnotation(
  object: Pick<Pod, "metadata">,
  resource: keyof ComputeUsage,
  container: Pick<ContainerSpec, "name">,
): number | undefined {
  const text = readContainerAnnotation(object, container, resource)?.trim();
  return text && isUsageQuantity(text) ? parseUsageQuantity(resource, text) : undefined;
}

/**
 * Computes a container's usage of one resource. An annotation takes precedence, then `load` (the pod's share of its
 * Services' load), then a fraction of the request.
 */
function simulateResourceUsage(
  pod: Pod,
  container: ContainerSpec,
  resource: keyof ComputeUsage,
  load?: number,
): number {
  const idle = parseUsageQuantity(resource, IDLE_USAGE[resource]);
  const requested = container.resources?.requests?.[resource];
  const fallback =
    requested === undefined ? idle : Math.round(parseUsageQuantity(resource, requested) * REQUEST_FRACTION);

  const annotated = readUsageAnnotation(pod, resource, container);
  if (annotated !== undefined) return annotated;
  return load === undefined ? fallback : Math.max(load, idle);
}

const simulateContainerUsage = (pod: Pod, container: ContainerSpec, load?: number): ComputeUsage => ({
  cpu: simulateResourceUsage(pod, container, "cpu", load),
  memory: simulateResourceUsage(pod, container, "memory"),
});

/**
 * Computes the usage of a pod's running containers, by name. The pod's entire `load`, in nanocores, is attributed to
 * its first container.
 */
export function usageOfContainers(pod: Pod, load?: number): ReadonlyMap<string, ComputeUsage> {
  const running = new Set(statusesOf(pod).flatMap(({ name, state }) => (state?.running ? [name] : [])));
  const containers = [...(pod.spec?.containers ?? []), ...(pod.spec?.initContainers ?? [])];
  const usages = new Map<string, ComputeUsage>();
  for (const container of containers) {
    if (!running.has(container.name)) continue;
    const containerLoad = container === containers[0] ? load : undefined;
    usages.set(container.name, simulateContainerUsage(pod, container, containerLoad));
  }
  return usages;
}

export const sumOfUsage = (containers: Iterable<ComputeUsage>): ComputeUsage => {
  let cpu = 0;
  let memory = 0;
  for (const usage of containers) {
    cpu += usage.cpu;
    memory += usage.memory;
  }
  return { cpu, memory };
};

/** Applies what a simulated program has declared. It is throttled at the CPU limit, and annotations still win. */
function applyDeclaredUsage(pod: Pod, name: string, usage: ComputeUsage, run: RunEvidence | undefined): ComputeUsage {
  if (!run?.declaredUsage) return usage;
  const { cpus, memoryBytes } = run.declaredUsage;
  const container = [...pod.spec.containers, ...(pod.spec.initContainers ?? [])].find((spec) => spec.name === name);
  const limit = parseUsageQuantity("cpu", container?.resources?.limits?.cpu ?? 0) || Number.POSITIVE_INFINITY;
  return {
    cpu:
      readUsageAnnotation(pod, "cpu", { name }) ?? Math.min(parseUsageQuantity("cpu", cpus || IDLE_USAGE.cpu), limit),
    memory: readUsageAnnotation(pod, "memory", { name }) ?? memoryBytes,
  };
}

export const withDeclaredUsage = (
  provider: UsageProvider,
  runOf: (uid: string, container: string) => RunEvidence | undefined,
): UsageProvider => ({
  ...provider,
  containers(pod) {
    const usages = new Map<string, ComputeUsage>();
    for (const [name, usage] of provider.containers(pod)) {
      const declared = applyDeclaredUsage(pod, name, usage, runOf(pod.metadata.uid ?? "", name));
      const hasServiceLoad = name === pod.spec.containers[0].name && provider.hasServiceLoad?.(pod);
      usages.set(name, hasServiceLoad ? { ...declared, cpu: usage.cpu } : declared);
    }
    return usages;
  },
});

/** The baseline usage of a node's operating system, container runtime and kubelet. */
const SYSTEM_USAGE: ComputeUsage = { cpu: 50_000_000, memory: 512 * 1024 * 1024 };

/** How often metrics are collected: metrics-server does it every 15 s. */
const SCRAPE_INTERVAL: PacedDuration = { brisk: 1000, real: 15_000 };

/** Provides simulated resource usage to the metrics endpoints. */
export interface UsageProvider {
  /** The scrape interval in milliseconds. If it is 0, every request gets current values. */
  readonly every: number;
  /** Usage of the running containers by name. */
  containers(pod: Pod): ReadonlyMap<string, ComputeUsage>;
  /** Whether a Service's annotation sets the pod's CPU usage. */
  hasServiceLoad?(pod: Pod): boolean;
  /** Returns a node's usage, given the total usage of its pods. */
  node(node: Node, pods: ComputeUsage): ComputeUsage;
}

/** Returns the usage of a real container that has a cgroup. */
type MeasureUsage = (pod: Pod, container: string) => ComputeUsage | undefined;

/** Creates the usage provider. It starts watching Services lazily, when container usage is first requested. */
export function createUsageProvider(pace: Pace, informers: () => Informers, measure?: MeasureUsage): UsageProvider {
  let readLoad: ReturnType<typeof createPodLoadReader> | undefined;
  const loadOf = (pod: Pod): number | undefined => {
    // A Service has no containers, so its annotation is read with an empty container name.
    readLoad ??= createPodLoadReader(informers(), (service) => readUsageAnnotation(service, "cpu", { name: "" }));
    return readLoad(pod);
  };
  return {
    every: atPace(SCRAPE_INTERVAL, pace),
    hasServiceLoad: (pod) => loadOf(pod) !== undefined,
    containers(pod) {
      const simulated = usageOfContainers(pod, loadOf(pod));
      return measure ? new Map([...simulated].map(([name, usage]) => [name, measure(pod, name) ?? usage])) : simulated;
    },
    node: (_, pods) => sumOfUsage([SYSTEM_USAGE, pods]),
  };
}
