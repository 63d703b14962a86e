/**
 * The metrics of a kubelet for Prometheus. Sources: pkg/kubelet/metrics, its collectors/resource_metrics.go, cadvisor's
 * metrics/prometheus.go.
 */

import { counter, formatMetrics, gauge, type MetricFamily } from "../../api/kinds/prometheus.js";
import { quantityValue } from "../../api/machinery/quantity.js";
import type { Pod } from "../../client/api.js";
import type { KubeletHost } from "./host.js";
import { buildSummary, type Summary } from "./summary.js";
import type { VolumeStats } from "./volumes.js";

const NANOSECONDS_PER_SECOND = 1e9;
const secondsOf = (time: string): number => Date.parse(time) / 1000;

/** Serves `/metrics/resource`. */
export function resourceMetrics(host: KubeletHost): string {
  const { node, pods }: Summary = buildSummary(host);
  const time = host.clock.now();
  const podSamples = pods.map((pod) => ({
    labels: { pod: pod.podRef.name, namespace: pod.podRef.namespace },
    used: pod,
  }));
  const containerSamples = pods.flatMap(({ podRef, containers }) =>
    containers.map((container) => ({
      labels: { container: container.name, pod: podRef.name, namespace: podRef.namespace },
      used: container,
    })),
  );
  const samplesByScope = { node: [{ labels: {}, used: node }], pod: podSamples, container: containerSamples };
  const families = Object.entries(samplesByScope).flatMap(([scope, samples]): MetricFamily[] => [
    counter(
      `${scope}_cpu_usage_seconds_total`,
      `[STABLE] Cumulative cpu time consumed by the ${scope} in core-seconds`,
      samples.map(({ labels, used }) => ({
        labels,
        value: used.cpu.usageCoreNanoSeconds / NANOSECONDS_PER_SECOND,
        time,
      })),
    ),
    gauge(
      `${scope}_memory_working_set_bytes`,
      `[STABLE] Current working set of the ${scope} in bytes`,
      samples.map(({ labels, used }) => ({ labels, value: used.memory.workingSetBytes, time })),
    ),
  ]);
  return formatMetrics([
    ...families,
    gauge(
      "container_start_time_seconds",
      "[STABLE] Start time of the container since unix epoch in seconds",
      containerSamples.map(({ labels, used }) => ({ labels, value: secondsOf(used.startTime) })),
    ),
    gauge("resource_scrape_error", "[STABLE] 1 if there was an error while getting container metrics, 0 otherwise", [
      { value: 0 },
    ]),
  ]);
}

/** Returns a container's cgroup path. Guaranteed pods have no parent cgroup for their QoS class. */
function cgroupPath({ metadata, status }: Pod, containerId: string): string {
  const uid = (metadata.uid ?? "").replaceAll("-", "_");
  const podAndContainer = `pod${uid}.slice/cri-containerd-${containerId}.scope`;
  const qosClass = status?.qosClass ?? "BestEffort";
  if (qosClass === "Guaranteed") return `/kubepods.slice/kubepods-${podAndContainer}`;
  const qosSlice = `kubepods-${qosClass.toLowerCase()}`;
  return `/kubepods.slice/${qosSlice}.slice/${qosSlice}-${podAndContainer}`;
}

/** Builds the metric labels that cAdvisor gives to one container of a pod. */
function cadvisorLabels(pod: Pod, name: string): Readonly<Record<string, string>> {
  const { metadata, spec, status } = pod;
  const containerStatus = status?.containerStatuses?.find((container) => container.name === name);
  // Remove the `containerd://` prefix.
  const id = containerStatus?.containerID?.replace(/^.*:\/\//, "") ?? "";
  const image = containerStatus?.image ?? spec?.containers?.find((container) => container.name === name)?.image ?? "";
  return {
    id: cgroupPath(pod, id),
    name: id,
    image,
    pod: metadata.name ?? "",
    namespace: metadata.namespace ?? "",
    container: name,
  };
}

function cadvisorContainerMetrics(host: KubeletHost): MetricFamily[] {
  const time = host.clock.now();
  const containers = buildSummary(host).pods.flatMap(({ podRef, containers: containerStats }) => {
    const pod = host.pods.find(({ metadata }) => metadata.uid === podRef.uid) as Pod;
    return containerStats.map((used) => ({ used, labels: cadvisorLabels(pod, used.name) }));
  });
  type ContainerSample = (typeof containers)[number];
  const containerGauge = (name: string, help: string, value: (sample: ContainerSample) => number): MetricFamily =>
    gauge(
      `container_${name}`,
      help,
      containers.map((sample) => ({ labels: sample.labels, value: value(sample), time })),
    );

  return [
    counter(
      "container_cpu_usage_seconds_total",
      "Cumulative cpu time consumed in seconds.",
      containers.map(({ labels, used }) => ({
        labels: { ...labels, cpu: "total" },
        value: used.cpu.usageCoreNanoSeconds / NANOSECONDS_PER_SECOND,
        time,
      })),
    ),
    containerGauge("last_seen", "Last time a container was seen by the exporter", () => Math.floor(time / 1000)),
    containerGauge("memory_rss", "Size of RSS in bytes.", ({ used }) => used.memory.rssBytes),
    containerGauge(
      "memory_usage_bytes",
      "Current memory usage in bytes, including all memory regardless of when it was accessed",
      ({ used }) => used.memory.usageBytes,
    ),
    containerGauge(
      "memory_working_set_bytes",
      "Current working set in bytes.",
      ({ used }) => used.memory.workingSetBytes,
    ),
    containerGauge("start_time_seconds", "Start time of the container since unix epoch in seconds.", ({ used }) =>
      secondsOf(used.startTime),
    ),
  ];
}

/** Serves `/metrics/cadvisor`. */
export function cadvisorMetrics(host: KubeletHost): string {
  const { nodeInfo, capacity } = host.node.status ?? {};
  const versions = {
    cadvisorRevision: "",
    cadvisorVersion: "",
    dockerVersion: "",
    kernelVersion: nodeInfo?.kernelVersion ?? "",
    osVersion: nodeInfo?.osImage ?? "",
  };
  const machine = {
    boot_id: nodeInfo?.bootID ?? "",
    machine_id: nodeInfo?.machineID ?? "",
    system_uuid: nodeInfo?.systemUUID ?? "",
  };

  return formatMetrics([
    gauge(
      "cadvisor_version_info",
      "A metric with a constant '1' value labeled by kernel version, OS version, docker version, cadvisor version & cadvisor revision.",
      [{ labels: versions, value: 1 }],
    ),
    ...cadvisorContainerMetrics(host),
    gauge("machine_cpu_cores", "Number of logical CPU cores.", [
      { labels: machine, value: quantityValue(capacity?.cpu ?? "0") },
    ]),
    gauge("machine_memory_bytes", "Amount of memory installed on the machine.", [
      { labels: machine, value: quantityValue(capacity?.memory ?? "0") },
    ]),
  ]);
}

/** Serves `/metrics`. */
export function kubeletMetrics(host: KubeletHost): string {
  const { pods } = buildSummary(host);
  const runningContainerCount = pods.reduce((sum, { containers }) => sum + containers.length, 0);
  // Deduplicate, because several pods can share a volume.
  const volumes = new Map(
    pods.flatMap(({ volume = [] }) => volume.map((stats) => [`${stats.pvcRef.namespace}/${stats.pvcRef.name}`, stats])),
  );
  const volumeGauge = (name: string, help: string, value: (sample: VolumeStats) => number): MetricFamily =>
    gauge(
      `kubelet_volume_stats_${name}`,
      `[ALPHA] ${help}`,
      [...volumes.values()].map((sample) => ({
        labels: { namespace: sample.pvcRef.namespace, persistentvolumeclaim: sample.pvcRef.name },
        value: value(sample),
      })),
    );
  return formatMetrics([
    gauge("kubelet_node_name", "[ALPHA] The node's name. The count is always 1.", [
      { labels: { node: host.node.metadata.name ?? "" }, value: 1 },
    ]),
    gauge("kubelet_running_containers", "[ALPHA] Number of containers currently running", [
      { labels: { container_state: "running" }, value: runningContainerCount },
    ]),
    gauge("kubelet_running_pods", "[ALPHA] Number of pods that have a running pod sandbox", [{ value: pods.length }]),
    counter(
      "kubelet_terminated_containers_total",
      "[ALPHA] Cumulative number of container terminations.",
      host.terminations.samplesFor(host.node.metadata.name ?? ""),
    ),
    volumeGauge("available_bytes", "Number of available bytes in the volume", ({ availableBytes }) => availableBytes),
    volumeGauge("capacity_bytes", "Capacity in bytes of the volume", ({ capacityBytes }) => capacityBytes),
    volumeGauge("used_bytes", "Number of used bytes in the volume", ({ usedBytes }) => usedBytes),
  ]);
}
