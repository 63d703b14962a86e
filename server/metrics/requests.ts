/** Metrics of requests to the API. Source: apiserver pkg/endpoints/metrics/metrics.go. */
import type { FastifyReply, FastifyRequest } from "fastify";
import type { KindCatalogue } from "../../api/kinds/catalogue.js";
import type { Kind } from "../../api/kinds/kind.js";
import { Histogram, type MetricFamily, type MetricLabels } from "../../api/kinds/prometheus.js";
import { hasSubresource } from "../pipeline/write/strategy.js";
import { getContentType } from "../transport/content-type.js";
import { booleanParameter } from "../transport/query-parameters.js";
import type { ApiRequest, ResourcePath } from "../transport/request-info.js";
import { getUpgradeConnection } from "../transport/upgrade.js";

const DURATION_BUCKETS = [
  0.005, 0.025, 0.05, 0.1, 0.2, 0.4, 0.6, 0.8, 1, 1.25, 1.5, 2, 3, 4, 5, 6, 8, 10, 15, 20, 30, 45, 60,
];
const SLI_BUCKETS = [0.05, 0.1, 0.2, 0.4, 0.6, 0.8, 1, 1.25, 1.5, 2, 3, 4, 5, 6, 8, 10, 15, 20, 30, 45, 60];
const SIZE_BUCKETS = [1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9];

const CONNECT_SUBRESOURCES = new Set(["log", "exec", "portforward", "attach", "proxy"]);
const APPLY = "application/apply-patch+yaml";
/**
 * Limits the number of time series. Once this many resources have metrics, those that are no longer served are dropped.
 */
const MAX_RESOURCES = 500;

/** The metrics of all requests that have the same labels. */
interface RequestSeries {
  readonly labels: MetricLabels;
  readonly dryRun: string;
  /** The number of responses for each HTTP status code. */
  readonly codes: Map<number, number>;
  /** The number of requests that flow control rejected. */
  dropped: number;
  /** The number of requests in progress. */
  open: number;
  readonly durations: Histogram;
  /** The durations without the time spent in queues and webhooks. Undefined for dry runs. */
  readonly sliDurations: Histogram | undefined;
  /** The response sizes. Undefined unless the verb is GET or LIST. */
  readonly sizes: Histogram | undefined;
}

interface ResourceSeries {
  readonly path: Pick<ResourcePath, "group" | "version" | "resource">;
  readonly series: RequestSeries[];
  watchEvents: number;
}

/** Returns the `verb` label of a request. Source: CanonicalVerb, CleanVerb. */
function canonicalVerb(
  request: FastifyRequest,
  { subresource, isLegacyWatch }: ResourcePath,
  scope: string,
  query: URLSearchParams,
): string {
  const { method } = request;
  if (CONNECT_SUBRESOURCES.has(subresource)) return "CONNECT";
  if (method === "PATCH") return getContentType(request) === APPLY ? "APPLY" : method;
  if (method !== "GET" && method !== "HEAD") return method;
  if (isLegacyWatch || booleanParameter(query, "watch")) return "WATCH";
  return scope === "resource" ? "GET" : "LIST";
}

/** Returns the `dry_run` label of a request. Source: cleanDryRun. */
function cleanDryRun(query: URLSearchParams): string {
  const values = query.getAll("dryRun");
  if (values.length === 0) return "";
  return values.every((value) => value === "All") ? "All" : "invalid";
}

export class RequestMetrics {
  private readonly resources = new Map<string, ResourceSeries>();
  /** Indexes the series by kind, to avoid building a key for each request. */
  private readonly byKind = new WeakMap<Kind, ResourceSeries>();
  /** The current and peak numbers of in-flight read-only and mutating requests. */
  private readonly inFlight = { readOnly: new PeakGauge(), mutating: new PeakGauge() };

  constructor(private readonly kinds: KindCatalogue) {}

  /**
   * Tracks a request until its response ends. The start time comes from `performance.now()`. As upstream, requests for
   * unknown resources are not counted.
   */
  track({ request, reply, parsed, query }: ApiRequest, startTime: number): void {
    const series = parsed.type === "resource" ? this.getRequestSeries(request, parsed.path, query) : undefined;
    if (!series) return;
    const { verb } = series.labels;
    const isLongRunning = verb === "WATCH" || verb === "CONNECT";
    const requestKind = verb === "GET" || verb === "LIST" ? "readOnly" : "mutating";
    const peak = isLongRunning ? undefined : this.inFlight[requestKind];
    series.open++;
    peak?.add(1, startTime);
    const end = (): void => {
      const now = performance.now();
      series.open--;
      peak?.add(-1, now);
      this.record(series, request, reply, (now - startTime) / 1000);
    };
    const connection = getUpgradeConnection(request.raw)?.socket ?? reply.raw;
    connection.once("close", end);
  }

  /** Counts a request that flow control rejected. */
  countRejected({ request, parsed, query }: ApiRequest): void {
    const series = parsed.type === "resource" ? this.getRequestSeries(request, parsed.path, query) : undefined;
    if (!series) return;
    series.dropped++;
    series.codes.set(429, (series.codes.get(429) ?? 0) + 1);
  }

  /** Returns a function that adds to the count of watch events sent for a kind. */
  watchEventCounter(kind: Kind): (events: number) => void {
    const resourceSeries = this.getResourceSeries(kind);
    return (events) => {
      resourceSeries.watchEvents += events;
    };
  }

  private record(
    { codes, durations, sliDurations, sizes }: RequestSeries,
    { flowControl }: FastifyRequest,
    reply: FastifyReply,
    seconds: number,
  ): void {
    // Record code 0 if no HTTP headers were sent, which happens after a protocol upgrade or if the client disconnected.
    const code = reply.raw.headersSent ? reply.raw.statusCode : 0;
    codes.set(code, (codes.get(code) ?? 0) + 1);
    durations.observe(seconds);
    sliDurations?.observe(seconds - (flowControl?.waitedMs ?? 0) / 1000);
    const size = reply.getHeader("content-length");
    // A streamed response has no Content-Length.
    if (size !== undefined) sizes?.observe(Number(size));
  }

  private getResourceSeries(kind: Kind): ResourceSeries {
    const cached = this.byKind.get(kind);
    if (cached) return cached;
    const { group, version, resource } = kind;
    const key = `${group}/${version}/${resource}`;
    let resourceSeries = this.resources.get(key);
    if (!resourceSeries) {
      if (this.resources.size >= MAX_RESOURCES) this.dropUnservedResources();
      resourceSeries = { path: { group, version, resource }, series: [], watchEvents: 0 };
      this.resources.set(key, resourceSeries);
    }
    this.byKind.set(kind, resourceSeries);
    return resourceSeries;
  }

  private dropUnservedResources(): void {
    for (const [name, { path }] of this.resources) {
      const isServed = this.kinds.find(path.group, path.version, path.resource) !== undefined;
      if (!isServed) this.resources.delete(name);
    }
  }

  private getRequestSeries(
    request: FastifyRequest,
    path: ResourcePath,
    query: URLSearchParams,
  ): RequestSeries | undefined {
    const { group, version, resource, subresource, namespace, name } = path;
    const kind = this.kinds.find(group, version, resource);
    if (!kind || !hasSubresource(kind, subresource)) return undefined;
    const { series } = this.getResourceSeries(kind);
    const collectionScope = namespace ? "namespace" : "cluster";
    const scope = name || request.method === "POST" ? "resource" : collectionScope;
    const verb = canonicalVerb(request, path, scope, query);
    const dryRun = query.size === 0 ? "" : cleanDryRun(query);

    let match = series.find(
      (item) =>
        item.labels.verb === verb &&
        item.labels.subresource === subresource &&
        item.labels.scope === scope &&
        item.dryRun === dryRun,
    );
    if (!match) {
      match = {
        labels: { verb, group, version, resource, subresource, scope, component: "apiserver" },
        dryRun,
        codes: new Map(),
        dropped: 0,
        open: 0,
        durations: new Histogram(DURATION_BUCKETS),
        sliDurations: dryRun ? undefined : new Histogram(SLI_BUCKETS),
        sizes: verb === "GET" || verb === "LIST" ? new Histogram(SIZE_BUCKETS) : undefined,
      };
      series.push(match);
    }
    return match;
  }

  families(): readonly MetricFamily[] {
    const resources = [...this.resources.values()];
    const allSeries = resources.flatMap(({ series }) => series);
    const histograms = (histogramOf: (series: RequestSeries) => Histogram | undefined): MetricFamily["samples"] =>
      allSeries.flatMap((series) => {
        const value = histogramOf(series);
        return value ? [{ labels: series.labels, value }] : [];
      });
    const durations = allSeries.map(({ labels, dryRun, durations: value }) => ({
      labels: { ...labels, dry_run: dryRun },
      value,
    }));
    const sliDurations = histograms((series) => series.sliDurations);
    return [
      {
        name: "apiserver_request_total",
        help: "[STABLE] Counter of apiserver requests broken out for each verb, dry run value, group, version, resource, scope, component, and HTTP response code.",
        type: "counter",
        samples: allSeries.flatMap(({ labels, dryRun, codes }) =>
          [...codes].map(([code, value]) => ({ labels: { ...labels, dry_run: dryRun, code: String(code) }, value })),
        ),
      },
      {
        name: "apiserver_request_duration_seconds",
        help: "[STABLE] Response latency distribution in seconds for each verb, dry run value, group, version, resource, subresource, scope and component.",
        type: "histogram",
        samples: durations,
      },
      ...["sli", "slo"].map(
        (word): MetricFamily => ({
          name: `apiserver_request_${word}_duration_seconds`,
          help: `[ALPHA] ${word === "slo" ? "(Deprecated since 1.27.0) " : ""}Response latency distribution (not counting webhook duration and priority & fairness queue wait times) in seconds for each verb, group, version, resource, subresource, scope and component.`,
          type: "histogram",
          samples: sliDurations,
        }),
      ),
      {
        name: "apiserver_response_sizes",
        help: "[STABLE] Response size distribution in bytes for each group, version, verb, resource, subresource, scope and component.",
        type: "histogram",
        samples: histograms(({ sizes }) => sizes),
      },
      {
        name: "apiserver_longrunning_requests",
        help: "[STABLE] Gauge of all active long-running apiserver requests broken out by verb, group, version, resource, scope and component. Not all requests are tracked this way.",
        type: "gauge",
        samples: allSeries
          .filter(({ labels: { verb } }) => verb === "WATCH" || verb === "CONNECT")
          .map(({ labels, open }) => ({ labels, value: open })),
      },
      {
        name: "apiserver_request_terminations_total",
        help: "[ALPHA] Number of requests which apiserver terminated in self-defense.",
        type: "counter",
        samples: allSeries
          .filter(({ dropped }) => dropped > 0)
          .map(({ labels, dropped }) => ({ labels: { ...labels, code: "429" }, value: dropped })),
      },
      {
        name: "apiserver_current_inflight_requests",
        help: "[STABLE] Maximal number of currently used inflight request limit of this apiserver per request kind in last second.",
        type: "gauge",
        samples: Object.entries(this.inFlight).map(([kind, peak]) => ({
          labels: { request_kind: kind },
          value: peak.recentMax,
        })),
      },
      {
        name: "apiserver_watch_events_total",
        help: "[ALPHA] Number of events sent in watch clients",
        type: "counter",
        samples: resources
          .filter(({ watchEvents }) => watchEvents > 0)
          .map(({ path, watchEvents }) => ({ labels: path, value: watchEvents })),
      },
    ];
  }
}

/** A gauge that also tracks its maximum over the last second. */
class PeakGauge {
  private current = 0;
  private max = 0;
  private windowStart = 0;

  /** Adjusts the gauge. `time` comes from `performance.now()`. */
  add(change: 1 | -1, time: number): void {
    this.rollWindow(time);
    this.current += change;
    this.max = Math.max(this.max, this.current);
  }

  get recentMax(): number {
    this.rollWindow(performance.now());
    return this.max;
  }

  private rollWindow(time: number): void {
    if (time - this.windowStart < 1000) return;
    this.windowStart = time;
    this.max = this.current;
  }
}
