import { rcodeName } from "../../../api/dns-wire/rcodes.js";
import type { PluginSetup, SetupContext } from "../plugin.js";
import { formatHostPort } from "./channel.js";
import { createHealth } from "./health.js";
import { type ForwardOptions, parseForwardOptions } from "./options.js";
import { type ForwardContext, forward } from "./serve.js";
import { createUpstream, type UpstreamCounters } from "./upstream.js";

const CONNECTION_CACHE_HELP = "Counter of connection cache";

/**
 * Creates the metric counters for the upstream server `to`, with the same names as in CoreDNS. Source:
 * plugin/pkg/proxy/metrics.go, plugin/forward/metrics.go.
 */
function createCounters(
  { metrics }: SetupContext,
  to: string,
): UpstreamCounters & { failed(): void; observe(rcode: number, seconds: number): void } {
  const labels = { proxy_name: "forward", to };
  const increment = (name: string, help: string, seriesLabels: Readonly<Record<string, string>>): void => {
    metrics.counter(name, help, seriesLabels).value++;
  };
  return {
    observe: (rcode, seconds) =>
      metrics
        .durationHistogram("coredns_proxy_request_duration_seconds", "Histogram of the time each request took.", {
          ...labels,
          rcode: rcodeName(rcode),
        })
        .observe(seconds),
    countHit: (proto) =>
      increment("coredns_proxy_conn_cache_hits_total", `${CONNECTION_CACHE_HELP} hits per upstream and protocol.`, {
        ...labels,
        proto,
      }),
    countMiss: (proto) =>
      increment("coredns_proxy_conn_cache_misses_total", `${CONNECTION_CACHE_HELP} misses per upstream and protocol.`, {
        ...labels,
        proto,
      }),
    failed: () =>
      increment("coredns_proxy_healthcheck_failures_total", "Counter of the number of failed healthchecks.", labels),
  };
}

function createForwardContext(options: ForwardOptions, context: SetupContext): ForwardContext {
  const { metrics, random } = context;
  const allDown = metrics.counter(
    "coredns_forward_healthcheck_broken_total",
    "Counter of the number of complete failures of the healthchecks.",
    {},
  );
  const rejected = metrics.counter(
    "coredns_forward_max_concurrent_rejects_total",
    "Counter of the number of queries rejected because the concurrent queries were at maximum.",
    {},
  );
  return {
    upstreams: options.upstreams.map((endpoint) => {
      const counters = createCounters(context, formatHostPort(endpoint));
      const upstream = createUpstream(endpoint, options, counters);
      return { upstream, health: createHealth(upstream, options, random, counters.failed), observe: counters.observe };
    }),
    random,
    now: () => performance.now(),
    countAllDown: () => void allDown.value++,
    countRejected: () => void rejected.value++,
  };
}

/**
 * Sets up `forward FROM TO... { … }`, which may occur several times in a block. Throws CorefileError. Source: CoreDNS
 * plugin/forward/setup.go.
 */
export const setup: PluginSetup = (_directive, context, directives) =>
  forward(
    directives.map((directive) => {
      const options = parseForwardOptions(directive, context.folder);
      return { options, servers: createForwardContext(options, context) };
    }),
  );
