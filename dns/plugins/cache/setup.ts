import { requireOnce } from "../../corefile/read.js";
import type { Counter } from "../../metrics.js";
import type { PluginSetup, SetupContext } from "../../plugin.js";
import { cacheOptions } from "./options.js";
import { type CacheCounters, cache } from "./serve.js";

/** Looks up a metric series on first use and then reuses it, because the lookup takes longer than answering a query. */
function lazySeries(lookUp: () => Counter): () => Counter {
  let series: Counter | undefined;
  return () => {
    series ??= lookUp();
    return series;
  };
}

/** Creates one value for the cache of successful answers, and one for the cache of denials. */
const perCacheType = <T>(create: (type: "success" | "denial") => T): Readonly<Record<"success" | "denial", T>> => ({
  success: create("success"),
  denial: create("denial"),
});

/** Creates the cache's metric counters, with the same names as in CoreDNS. Source: plugin/cache/metrics.go. */
function createCounters({ metrics, server }: SetupContext, zones: readonly string[]): CacheCounters {
  const labels = { server, zones: zones.map((zone) => `${zone}.`).join(","), view: "" };
  const labelsWithType = (type: string): Readonly<Record<string, string>> => ({
    server,
    type,
    zones: labels.zones,
    view: "",
  });
  /** Returns a function that increments a counter. */
  const counter = (
    name: string,
    help: string,
    seriesLabels: Readonly<Record<string, string>> = labels,
  ): (() => void) => {
    const series = lazySeries(() => metrics.counter(`coredns_cache_${name}_total`, help, seriesLabels));
    return () => {
      series().value++;
    };
  };

  const hits = perCacheType((type) => counter("hits", "The count of cache hits.", labelsWithType(type)));
  const evictions = perCacheType((type) => counter("evictions", "The count of cache evictions.", labelsWithType(type)));
  const entries = perCacheType((type) =>
    lazySeries(() =>
      metrics.gauge("coredns_cache_entries", "The number of elements in the cache.", labelsWithType(type)),
    ),
  );
  return {
    requests: counter("requests", "The count of cache requests."),
    hits: (type) => hits[type](),
    misses: counter(
      "misses",
      "The count of cache misses. Deprecated, derive misses from cache hits/requests counters.",
    ),
    prefetches: counter("prefetch", "The number of times the cache has prefetched a cached item."),
    stale: counter("served_stale", "The number of requests served from stale cache entries."),
    evictions: (type) => evictions[type](),
    entries(success, denial) {
      entries.success().value = success;
      entries.denial().value = denial;
    },
  };
}

/** Sets up the `cache [TTL] [ZONES...] { … }` directive. Source: CoreDNS plugin/cache/setup.go. */
export const setup: PluginSetup = (directive, context, directives) => {
  requireOnce(directives);
  const options = cacheOptions(directive, context.block.zones);
  return cache(options, () => context.clock.now(), createCounters(context, options.zones));
};
