/**
 * Computes the pod and node metrics that metrics-server would report. It scrapes each kubelet at intervals, and needs
 * two samples for CPU usage. Here the scrape times are derived from the clock, so metrics cost nothing until they are
 * read. Source: kubernetes-sigs/metrics-server pkg/storage/{pod,node,types}.go.
 */
import type { ResourceList } from "../../api/kinds/resource-list.js";
import type { ContainerStatus, Node, Pod } from "../../api/kinds/schema/api/core.v1.js";
import type { ObjectMeta } from "../../api/kinds/schema/api/meta.v1.js";
import type { NodeMetrics, PodMetrics } from "../../api/kinds/schema/api/metrics.v1beta1.js";
import { formatDuration, formatTime } from "../../api/kinds/time.js";
import { formatQuantity, type QuantityFormat } from "../../api/machinery/quantity.js";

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

const resourceList = ({ cpu, memory }: MetricsUsage): ResourceList => ({
  cpu: formatAmount(cpu, -9, "DecimalSI"),
  memory: formatAmount(memory, 0, "BinarySI"),
});

/** The minimum measurement window that metrics report, even if the scrape interval is 0. */
const MIN_WINDOW_MS = 1000;

const lastScrapeTime = (every: number, now: number): number => (every > 0 ? now - (now % every) : now);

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
  const { every } = source;
  const scrapeTime = lastScrapeTime(every, now);
  const startTimes = containerStartTimes(pod);
  const sampledContainers = [...source.containers(pod)].filter(([name]) => (startTimes.get(name) ?? 0) <= scrapeTime);
  const latestStart = Math.max(...sampledContainers.map(([name]) => startTimes.get(name) ?? 0));
  if (sampledContainers.length === 0 || scrapeTime - latestStart < every * MIN_AGE_FRACTION) return undefined;
  return {
    ...buildCommonFields(pod.metadata, now, scrapeTime, Math.max(scrapeTime - every, latestStart)),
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
  const { every } = source;
  const scrapeTime = lastScrapeTime(every, now);
  if (!isKubeletReachable(node) || scrapeTime - every < Date.parse(node.metadata.creationTimestamp ?? ""))
    return undefined;
  return {
    ...buildCommonFields(node.metadata, now, scrapeTime, scrapeTime - every),
    usage: resourceList(source.node(node, pods)),
  };
}
