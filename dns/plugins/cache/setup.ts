import { requireOnce } from "../../corefile/read.js";
import type { Counter } from "../../metrics.js";
import type { PluginSetup, SetupContext } from "../plugin.js";
import { parseCacheOptions } from "./options.js";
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
function createCounters({ metrics, serverLabel }: SetupContext, zones: readonly string[]): CacheCounters {
  const labels = { server: serverLabel, zones: zones.map((zone) => `${zone}.`).join(","), view: "" };
  const labelsWithType = (type: string): Readonly<Record<string, string>> => ({
    server: serverLabel,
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
    countRequest: counter("requests", "The count of cache requests."),
    countHit: (type) => hits[type](),
    countMiss: counter(
      "misses",
      "The count of cache misses. Deprecated, derive misses from cache hits/requests counters.",
    ),
    countPrefetch: counter("prefetch", "The number of times the cache has prefetched a cached item."),
    countStale: counter("served_stale", "The number of requests served from stale cache entries."),
    countEviction: (type) => evictions[type](),
    setEntryCounts(success, denial) {
      entries.success().value = success;
      entries.denial().value = denial;
    },
  };
}

/** Sets up the `cache [TTL] [ZONES...] { … }` directive. Source: CoreDNS plugin/cache/setup.go. */
export const setup: PluginSetup = (directive, context, directives) => {
  requireOnce(directives);
  const options = parseCacheOptions(directive, context.block.zones);
  return cache(options, () => context.clock.now(), createCounters(context, options.zones));
};
