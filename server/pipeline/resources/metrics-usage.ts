/**
 * Computes the pod and node metrics that metrics-server would report. The real metrics-server scrapes each kubelet at
 * intervals, and needs two samples for CPU usage. mockube instead derives the scrape times from the clock when metrics
 * are requested, and does no background work. Source: kubernetes-sigs/metrics-server pkg/storage/{pod,node,types}.go.
 */
import type { ResourceList } from "../../../api/kinds/resource-list.js";
import type { ContainerStatus, Node, Pod } from "../../../api/kinds/schema/api/core.v1.js";
import type { ObjectMeta } from "../../../api/kinds/schema/api/meta.v1.js";
import type { NodeMetrics, PodMetrics } from "../../../api/kinds/schema/api/metrics.v1beta1.js";
import { formatDuration, formatTime } from "../../../api/kinds/time.js";
import { formatQuantity, type QuantityFormat } from "../../../api/machinery/quantity.js";

export interface MetricsUsage {
  /** CPU usage in nanocores. */
  readonly cpu: number;
  /** Memory usage in bytes. */
  readonly memory: number;
}

/** Supplies the CPU and memory usage that the kubelets would report. */
export interface UsageSource {
  /**
   * The scrape interval in milliseconds, like metrics-server's --metric-resolution. With 0, metrics are always current.
   */
  readonly every: number;
  /** The usage of running containers, by name. */
  containers(pod: Pod): ReadonlyMap<string, MetricsUsage>;
  /** Returns a node's usage, given the total usage of its pods. */
  node(node: Node, pods: MetricsUsage): MetricsUsage;
}

/**
 * A container that is younger than this fraction of the interval has no metrics yet. Source:
 * freshContainerMinMetricsResolution (10 s of 15 s).
 */
const MIN_AGE_FRACTION = 10 / 15;

const formatAmount = (units: number, scale: number, format: QuantityFormat): string =>
  formatQuantity({ unscaled: BigInt(Math.max(Math.round(units), 0)), scale, format });

const NANO_SCALE = -9;

const resourceList = ({ cpu, memory }: MetricsUsage): ResourceList => ({
  cpu: formatAmount(cpu, NANO_SCALE, "DecimalSI"),
  memory: formatAmount(memory, 0, "BinarySI"),
});

/** The minimum measurement window that metrics report, even if the scrape interval is 0. */
const MIN_WINDOW_MS = 1000;

const lastScrapeTime = (intervalMs: number, now: number): number => (intervalMs > 0 ? now - (now % intervalMs) : now);

const buildCommonFields = (
  { name, namespace, labels }: ObjectMeta,
  now: number,
  scrapeTime: number,
  windowStart: number,
): Omit<NodeMetrics, "usage"> => ({
  metadata: {
    name,
    ...(namespace ? { namespace } : {}),
    creationTimestamp: formatTime(now),
    ...(labels ? { labels } : {}),
  },
  timestamp: formatTime(scrapeTime),
  window: formatDuration(Math.max(scrapeTime - windowStart, MIN_WINDOW_MS)),
});

/** Returns the start times of running containers, by name. */
function containerStartTimes({ status = {} }: Pod): ReadonlyMap<string, number> {
  const statuses: ContainerStatus[] = [...(status.containerStatuses ?? []), ...(status.initContainerStatuses ?? [])];
  return new Map(
    statuses.flatMap(({ name, state }) =>
      state?.running ? [[name, Date.parse(state.running.startedAt ?? "") || 0]] : [],
    ),
  );
}

/** Computes the PodMetrics of a pod. Undefined if no container runs, or if any has only just started. */
export function computePodMetrics(pod: Pod, source: UsageSource, now: number): PodMetrics | undefined {
  const intervalMs = source.every;
  const scrapeTime = lastScrapeTime(intervalMs, now);
  const startTimes = containerStartTimes(pod);
  const sampledContainers = [...source.containers(pod)].filter(([name]) => (startTimes.get(name) ?? 0) <= scrapeTime);
  if (sampledContainers.length === 0) return undefined;

  const latestStart = Math.max(...sampledContainers.map(([name]) => startTimes.get(name) ?? 0));
  if (scrapeTime - latestStart < intervalMs * MIN_AGE_FRACTION) return undefined;

  const windowStart = Math.max(scrapeTime - intervalMs, latestStart);
  return {
    ...buildCommonFields(pod.metadata, now, scrapeTime, windowStart),
    containers: sampledContainers.map(([name, usage]) => ({ name, usage: resourceList(usage) })),
  };
}

/** Whether a node's kubelet is reachable. A kubelet that reports NotReady still counts. */
export function isKubeletReachable({ status }: Node): boolean {
  const ready = (status?.conditions ?? []).find(({ type }) => type === "Ready");
  return ready !== undefined && ready.status !== "Unknown";
}

/** Computes NodeMetrics from the usage of the node's pods. Returns undefined while metrics are unavailable. */
export function computeNodeMetrics(
  node: Node,
  pods: MetricsUsage,
  source: UsageSource,
  now: number,
): NodeMetrics | undefined {
  if (!isKubeletReachable(node)) return undefined;

  const intervalMs = source.every;
  const scrapeTime = lastScrapeTime(intervalMs, now);
  const previousScrapeTime = scrapeTime - intervalMs;
  // CPU usage needs two samples, so the node must already have existed at the previous scrape.
  if (previousScrapeTime < Date.parse(node.metadata.creationTimestamp ?? "")) return undefined;
  return {
    ...buildCommonFields(node.metadata, now, scrapeTime, previousScrapeTime),
    usage: resourceList(source.node(node, pods)),
  };
}
