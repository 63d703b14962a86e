import { typeNumber } from "../api/dns-wire/types.js";
import {
  formatMetrics,
  Histogram,
  labelText,
  type MetricFamily,
  type MetricLabels,
  type MetricSample,
} from "../api/kinds/prometheus.js";
import { byEntryKey } from "../api/machinery/compare.js";

export interface SeriesLabels {
  readonly server: string;
  /** The zone of the server block, with its trailing dot; "dropped" if no block matched. */
  readonly zone: string;
  readonly view: string;
  readonly proto: "udp" | "tcp" | "grpc";
  /** "1" for IPv4, "2" for IPv6. */
  readonly family: "1" | "2";
  readonly type: number;
  readonly rcode: number;
  /**
   * The plugin that CoreDNS attributes the response to, which is the first after `prometheus`. Empty for a locally
   * generated error code.
   */
  readonly plugin: string;
  /** Whether the query has the DNSSEC OK (DO) bit set. */
  readonly dnssecOk: boolean;
}

/** The counters for one set of labels. Callers can keep this object to avoid looking up the labels for every query. */
export interface ExchangeSeries {
  /** Records one query. The request and response sizes are in bytes. */
  observe(request: number, response: number, seconds: number): void;
}

/** DNS metrics with CoreDNS's names. Source: plugin/metrics/vars. */
export interface Metrics {
  series(labels: SeriesLabels): ExchangeSeries;
  /** Counts a plugin that threw an error. */
  countPanic(): void;
  /**
   * Returns a plugin's counter, such as `coredns_cache_hits_total`. Calls with the same name must use the same help
   * text and labels.
   */
  counter(name: string, help: string, labels: MetricLabels): Counter;
  /** Returns a plugin's gauge for the given name and labels. */
  gauge(name: string, help: string, labels: MetricLabels): Counter;
  /** Removes all series of a metric. */
  forget(name: string): void;
  /** Returns a plugin's histogram of durations in seconds, for the given name and labels. */
  durationHistogram(name: string, help: string, labels: MetricLabels): { observe(seconds: number): void };
  /** Renders the metrics in the Prometheus text format, version 0.0.4. */
  text(): string;
}

export interface Counter {
  value: number;
}

const SIZE_BUCKETS = [0, 100, 200, 300, 400, 511, 1023, 2047, 4095, 8291, 16e3, 32e3, 48e3, 64e3];
/** Source: CoreDNS plugin.TimeBuckets. */
const DURATION_BUCKETS = [
  0.00025, 0.0005, 0.001, 0.002, 0.004, 0.008, 0.016, 0.032, 0.064, 0.128, 0.256, 0.512, 1.024, 2.048, 4.096, 8.192,
];
/**
 * The record types that get a distinct label value. The rest are counted as "other", so that clients cannot create
 * unlimited series. Source: plugin/metrics/vars/monitor.go.
 */
const TYPE_LABELS = new Map(
  "A NS CNAME SOA PTR MX TXT AAAA SRV DS RRSIG NSEC DNSKEY NSEC3 SVCB HTTPS IXFR AXFR ANY"
    .split(" ")
    .map((name) => [typeNumber(name), name]),
);
const RCODE_LABELS = ["NOERROR", "FORMERR", "SERVFAIL", "NXDOMAIN", "NOTIMP", "REFUSED"];

/** One metric with its series. */
class DnsMetric<T extends Counter | Histogram> implements MetricFamily {
  readonly #series = new Map<string, { readonly labels: MetricLabels; readonly collector: T }>();

  constructor(
    readonly name: string,
    readonly help: string,
    readonly type: MetricFamily["type"],
    private readonly createCollector: () => T,
  ) {}

  get(labels: MetricLabels): T {
    const key = labelText(labels);
    const series = this.#series.getOrInsertComputed(key, () => ({ labels, collector: this.createCollector() }));
    return series.collector;
  }

  get samples(): readonly MetricSample[] {
    const sorted = [...this.#series].sort(byEntryKey);
    return sorted.map(([, { labels, collector }]) => ({
      labels,
      value: collector instanceof Histogram ? collector : collector.value,
    }));
  }
}

const newCounter = (): Counter => ({ value: 0 });
const counterFamily = (name: string, help: string): DnsMetric<Counter> =>
  new DnsMetric(name, help, "counter", newCounter);
const gaugeFamily = (name: string, help: string): DnsMetric<Counter> => new DnsMetric(name, help, "gauge", newCounter);
const histogramFamily = (name: string, help: string, bounds: readonly number[]): DnsMetric<Histogram> =>
  new DnsMetric(name, help, "histogram", () => new Histogram(bounds));

/** The metrics that every query updates. */
class DnsQueryMetrics {
  readonly #requests = counterFamily(
    "coredns_dns_requests_total",
    "Counter of DNS requests made per zone, protocol and family.",
  );
  readonly #durations = histogramFamily(
    "coredns_dns_request_duration_seconds",
    "Histogram of the time (in seconds) each request took per zone.",
    DURATION_BUCKETS,
  );
  readonly #dnssecRequests = counterFamily(
    "coredns_dns_do_requests_total",
    "Counter of DNS requests with DO bit set per zone.",
  );
  readonly #requestSizes = histogramFamily(
    "coredns_dns_request_size_bytes",
    "Size of the EDNS0 UDP buffer in bytes (64K for TCP) per zone and protocol.",
    SIZE_BUCKETS,
  );
  readonly #responseSizes = histogramFamily(
    "coredns_dns_response_size_bytes",
    "Size of the returned response in bytes.",
    SIZE_BUCKETS,
  );
  readonly #responses = counterFamily("coredns_dns_responses_total", "Counter of response status codes.");
  readonly families = [
    this.#requests,
    this.#dnssecRequests,
    this.#durations,
    this.#requestSizes,
    this.#responseSizes,
    this.#responses,
  ];

  readonly #seriesCache = new Map<string, ExchangeSeries>();

  series(labels: SeriesLabels): ExchangeSeries {
    // All types that are labelled "other" share one cache entry, under type 0.
    const type = TYPE_LABELS.has(labels.type) ? labels.type : 0;
    const { server, zone, view, proto, family, rcode, plugin, dnssecOk } = labels;
    const key = `${server} ${zone} ${view} ${proto} ${family} ${type} ${rcode} ${dnssecOk} ${plugin}`;
    let series = this.#seriesCache.get(key);
    if (!series) {
      series = this.#createSeries(labels);
      this.#seriesCache.set(key, series);
    }
    return series;
  }

  #createSeries({ server, zone, view, proto, family, type, rcode, plugin, dnssecOk }: SeriesLabels): ExchangeSeries {
    const common = { server, zone, view };
    const request = this.#requests.get({ ...common, proto, family, type: TYPE_LABELS.get(type) ?? "other" });
    const response = this.#responses.get({ ...common, rcode: RCODE_LABELS[rcode] ?? `RCODE${rcode}`, plugin });
    const duration = this.#durations.get(common);
    const dnssecCounter = dnssecOk ? this.#dnssecRequests.get(common) : undefined;
    const requestSize = this.#requestSizes.get({ ...common, proto });
    const responseSize = this.#responseSizes.get({ ...common, proto });
    return {
      observe(requestBytes, responseBytes, seconds) {
        request.value++;
        if (dnssecCounter) dnssecCounter.value++;
        response.value++;
        duration.observe(seconds);
        requestSize.observe(requestBytes);
        responseSize.observe(responseBytes);
      },
    };
  }
}

export function createMetrics(): Metrics {
  const queries = new DnsQueryMetrics();
  const panics = counterFamily("coredns_panics_total", "A metrics that counts the number of panics.");
  // Create the series now, so that it is reported as 0 before the first panic.
  panics.get({});

  const families = new Map<string, DnsMetric<Counter> | DnsMetric<Histogram>>();
  for (const family of [...queries.families, panics]) families.set(family.name, family);
  const getOrCreate = <F extends DnsMetric<Counter> | DnsMetric<Histogram>>(name: string, create: () => F): F => {
    const family = (families.get(name) as F | undefined) ?? create();
    families.set(name, family);
    return family;
  };

  return {
    series: (labels) => queries.series(labels),
    countPanic() {
      panics.get({}).value++;
    },
    counter: (name, help, labels) => getOrCreate(name, () => counterFamily(name, help)).get(labels),
    gauge: (name, help, labels) => getOrCreate(name, () => gaugeFamily(name, help)).get(labels),
    forget: (name) => void families.delete(name),
    durationHistogram: (name, help, labels) =>
      getOrCreate(name, () => histogramFamily(name, help, DURATION_BUCKETS)).get(labels),
    text: () => formatMetrics([...families.values()]),
  };
}
