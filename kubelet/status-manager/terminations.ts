/**
 * Counts the containers that have ended on each node, for the kubelet's metrics. Source: status_manager.go
 * checkAndRecordTerminations.
 */
import type { MetricFamily } from "../../api/kinds/prometheus.js";
import type { ContainerStatus, PodStatus } from "../../api/kinds/schema/api/core.v1.js";

/** The `container_type` metric label for each list of container statuses. */
const CONTAINER_TYPE_BY_LIST = {
  containerStatuses: "container",
  ephemeralContainerStatuses: "ephemeral_container",
  initContainerStatuses: "init_container",
} as const;

interface TerminationCount {
  readonly labels: Readonly<Record<string, string>>;
  value: number;
}

export class TerminationCounts {
  private readonly countsByNode = new Map<string, Map<string, TerminationCount>>();

  /** Increments the counters for the containers that are terminated in `after` but were not in `before`. */
  recordStatusChange(node: string, before: PodStatus | undefined, after: PodStatus): void {
    for (const [list, type] of Object.entries(CONTAINER_TYPE_BY_LIST)) {
      const statusesIn = (status: PodStatus | undefined): readonly ContainerStatus[] =>
        status?.[list as keyof typeof CONTAINER_TYPE_BY_LIST] ?? [];
      for (const { name, state } of statusesIn(after)) {
        const { exitCode, reason = "" } = state?.terminated ?? {};
        if (exitCode === undefined) continue;
        const wasTerminated = statusesIn(before).some((old) => old.name === name && old.state?.terminated);
        if (!wasTerminated) this.increment(node, type, exitCode, reason);
      }
    }
  }

  private increment(node: string, type: string, exitCode: number, reason: string): void {
    const counts = this.countsByNode.getOrInsertComputed(node, () => new Map());
    const key = `${type} ${exitCode} ${reason}`;
    const count = counts.get(key) ?? {
      labels: { container_type: type, exit_code: `${exitCode}`, reason },
      value: 0,
    };
    count.value++;
    counts.set(key, count);
  }

  samplesFor(node: string): MetricFamily["samples"] {
    return [...(this.countsByNode.get(node)?.values() ?? [])];
  }
}
