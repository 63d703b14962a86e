/** Metrics of the current state, computed when a client requests /metrics. */
import { apiService } from "../../api/kinds/apiregistration/apiservice/index.js";
import type { KindCatalogue } from "../../api/kinds/catalogue.js";
import { storagePrefix, storedKind } from "../../api/kinds/kind.js";
import { counter, gauge, type MetricFamily, type MetricSample } from "../../api/kinds/prometheus.js";
import type { Store } from "../../storage/store.js";
import type { FlowControl } from "../flowcontrol/index.js";
import type { PriorityLevel } from "../flowcontrol/level.js";
import type { SeatBounds } from "../flowcontrol/shares.js";
import { decodeEntry } from "../objects/entries.js";

/** The number of objects of each kind. Source: apiserver pkg/storage/etcd3/metrics. */
function storedObjects(kinds: KindCatalogue, store: Store): readonly MetricFamily[] {
  const listableKinds = kinds.all.filter((kind) => !kind.verbs || kind.verbs.includes("list"));
  const stored = [...new Set(listableKinds.map(storedKind))];
  const counts = stored.map((kind) => ({ ...kind, count: store.count(storagePrefix(kind)) }));
  return [
    gauge(
      "apiserver_storage_objects",
      "[STABLE] (Deprecated since 1.34.0) [DEPRECATED, consider using apiserver_resource_objects instead] Number of stored objects at the time of last check split by kind. In case of a fetching error, the value will be -1.",
      counts.map(({ group, resource, count }) => ({
        labels: { resource: group ? `${resource}.${group}` : resource },
        value: count,
      })),
    ),
    gauge(
      "apiserver_resource_objects",
      "[ALPHA] Number of stored objects at the time of last check split by kind. In case of a fetching error, the value will be -1.",
      counts.map(({ group, resource, count }) => ({ labels: { group, resource }, value: count })),
    ),
  ];
}

/** Whether the aggregated APIs are available. Source: kube-aggregator pkg/controllers/status/metrics. */
const aggregatedApis = (store: Store): readonly MetricFamily[] => [
  gauge(
    "aggregator_unavailable_apiservice",
    "[ALPHA] Gauge of APIServices which are marked as unavailable broken down by APIService name.",
    store.list(storagePrefix(apiService)).entries.map((entry) => {
      const { metadata, status } = decodeEntry(entry, apiService);
      const availableCondition = (status?.conditions ?? []).find(({ type }: { type: string }) => type === "Available");
      return { labels: { name: metadata.name ?? "" }, value: availableCondition?.status === "False" ? 1 : 0 };
    }),
  ),
];

/** The metrics of API Priority and Fairness. Source: apiserver pkg/util/flowcontrol/metrics. */
function priorityLevels(flows: FlowControl): readonly MetricFamily[] {
  const levels = flows.allLevels;
  const bySchema = (getCounts: (level: PriorityLevel) => ReadonlyMap<string, number>): readonly MetricSample[] =>
    levels.flatMap((level) =>
      [...getCounts(level)].map(([schema, value]) => ({
        labels: { priority_level: level.name, flow_schema: schema },
        value,
      })),
    );
  const waiting = levels.flatMap(({ queues }) => queues.flatMap((queue) => queue.waiting));
  const waitingReads = waiting.filter(({ flow }) => {
    const [_user, verb] = flow.details();
    return ["get", "list", "watch"].includes(verb);
  });
  const seatBoundSamples = (bound: keyof SeatBounds): readonly MetricSample[] =>
    flows.bounds.map((level) => ({ labels: { priority_level: level.name }, value: level.bounds[bound] }));
  const name = (suffix: string): string => `apiserver_flowcontrol_${suffix}`;
  return [
    counter(
      name("dispatched_requests_total"),
      "[BETA] Number of requests executed by API Priority and Fairness subsystem",
      bySchema(({ dispatchedBySchema }) => dispatchedBySchema),
    ),
    counter(
      name("rejected_requests_total"),
      "[BETA] Number of requests rejected by API Priority and Fairness subsystem",
      bySchema(({ rejectedBySchema }) => rejectedBySchema),
    ),
    gauge(
      name("current_inqueue_requests"),
      "[BETA] Number of requests currently pending in queues of the API Priority and Fairness subsystem",
      bySchema((level) => level.queuedBySchema),
    ),
    gauge(
      name("current_executing_requests"),
      "[BETA] Number of requests in initial (for a WATCH) or any (for a non-WATCH) execution stage in the API Priority and Fairness subsystem",
      bySchema((level) => level.executingBySchema),
    ),
    gauge(
      name("nominal_limit_seats"),
      "[BETA] Nominal number of execution seats configured for each priority level",
      seatBoundSamples("nominal"),
    ),
    gauge(
      name("lower_limit_seats"),
      "[ALPHA] Configured lower bound on number of execution seats available to each priority level",
      seatBoundSamples("least"),
    ),
    gauge(
      name("upper_limit_seats"),
      "[ALPHA] Configured upper bound on number of execution seats available to each priority level",
      seatBoundSamples("most"),
    ),
    gauge(
      name("current_limit_seats"),
      "[ALPHA] current derived number of execution seats available to each priority level",
      levels
        .filter(({ isExempt }) => !isExempt)
        .map((level) => ({ labels: { priority_level: level.name }, value: level.seats })),
    ),
    gauge(
      "apiserver_current_inqueue_requests",
      "[ALPHA] Maximal number of queued requests in this apiserver per request kind in last second.",
      [
        { labels: { request_kind: "readOnly" }, value: waitingReads.length },
        { labels: { request_kind: "mutating" }, value: waiting.length - waitingReads.length },
      ],
    ),
  ];
}

/** Source: prometheus/client_golang process_collector.go. */
function processMetrics(): readonly MetricFamily[] {
  const { user, system } = process.cpuUsage();
  return [
    counter("process_cpu_seconds_total", "Total user and system CPU time spent in seconds.", [
      { value: (user + system) / 1e6 },
    ]),
    gauge("process_resident_memory_bytes", "Resident memory size in bytes.", [{ value: process.memoryUsage.rss() }]),
    gauge("process_start_time_seconds", "Start time of the process since unix epoch in seconds.", [
      { value: performance.timeOrigin / 1000 },
    ]),
  ];
}

/** Every metric of the current state. */
export const collectStateMetrics = (
  kinds: KindCatalogue,
  store: Store,
  flows: FlowControl,
): readonly MetricFamily[] => [
  ...storedObjects(kinds, store),
  ...aggregatedApis(store),
  ...priorityLevels(flows),
  ...processMetrics(),
];
