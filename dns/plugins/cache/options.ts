import { type CorefileDirective, CorefileError } from "../../corefile/directive.js";
import {
  argError,
  expectArgs,
  type PropertyReaders,
  parseDurationArg,
  parseFlag,
  parseIntArg,
  parseProperties,
  requiredArgs,
} from "../../corefile/read.js";
import { normalizeZone, resolvePluginZones } from "../../corefile/zones.js";

/** The limits of the success or denial cache. TTLs are in seconds. */
export interface CacheLimits {
  readonly capacity: number;
  readonly maxTtl: number;
  readonly minTtl: number;
  /** Zones whose answers are not cached. */
  readonly except: readonly string[];
}

/** The settings of the `cache` plugin. Zone names are in lower case, without the trailing dot. */
export interface CacheOptions {
  readonly zones: readonly string[];
  /** The cache for answers with records. */
  readonly success: CacheLimits;
  /** The cache for answers that say that a name or record type does not exist. */
  readonly denial: CacheLimits;
  /** The TTL of failures in seconds. */
  readonly failureTtl: number;
  /**
   * Refreshes a popular answer when `percentage` of its TTL is left. An answer is popular after `amount` queries that
   * are at most `windowMs` milliseconds apart. An `amount` of 0 disables prefetching.
   */
  readonly prefetch: { readonly amount: number; readonly windowMs: number; readonly percentage: number };
  /**
   * Serves expired answers for `maxStaleMs` milliseconds, where 0 disables this. With `verify`, a refresh is attempted
   * first.
   */
  readonly serveStale: { readonly maxStaleMs: number; readonly verify: boolean };
  /** Sends the original TTL, not the remaining one. */
  readonly keepTtl: boolean;
}

/**
 * CoreDNS splits a cache into this many equal shards, each of which holds at least four answers (plugin/pkg/cache). The
 * capacity is therefore rounded to a multiple of this number.
 */
const SHARDS = 256;
const MIN_SHARD_CAPACITY = 4;
const roundCapacity = (requested: number): number =>
  SHARDS * Math.max(MIN_SHARD_CAPACITY, Math.floor(requested / SHARDS));
const DEFAULT_CAPACITY = roundCapacity(10_000);
const MAX_TTL = 3600;
const MIN_TTL = 5;
const HOUR_MS = 3_600_000;
const MAX_FAILURE_MS = 5 * 60_000;
const ROOT_ZONE = "";

const DEFAULTS: Omit<CacheOptions, "zones"> = {
  success: { capacity: DEFAULT_CAPACITY, maxTtl: MAX_TTL, minTtl: MIN_TTL, except: [] },
  denial: { capacity: DEFAULT_CAPACITY, maxTtl: MAX_TTL / 2, minTtl: MIN_TTL, except: [] },
  failureTtl: MIN_TTL,
  prefetch: { amount: 0, windowMs: 60_000, percentage: 10 },
  serveStale: { maxStaleMs: 0, verify: false },
  keepTtl: false,
};

function parseTtl(text: string, line: number): number {
  const ttl = parseIntArg(text, line);
  if (ttl <= 0) throw new CorefileError(line, `cache TTL can not be zero or negative: ${ttl}`);
  return ttl;
}

/** Parses the arguments `CAPACITY [MAX_TTL [MIN_TTL]]`. */
function parseLimits(property: CorefileDirective, current: CacheLimits): CacheLimits {
  const { line } = property;
  const [capacity, max, min] = requiredArgs(property);
  const limits = { ...current, capacity: roundCapacity(parseIntArg(capacity, line)) };
  if (max === undefined) return limits;
  const maxTtl = parseTtl(max, line);
  if (min === undefined) return { ...limits, maxTtl };
  const minTtl = parseIntArg(min, line);
  if (minTtl < 0) throw new CorefileError(line, `cache min TTL can not be negative: ${minTtl}`);
  return { ...limits, maxTtl, minTtl };
}

function parsePercentage(text: string, line: number): number {
  if (!text.endsWith("%"))
    throw new CorefileError(line, `last character of percentage should be \`%\`, but is: '${text.at(-1)}'`);
  const percentage = parseIntArg(text.slice(0, -1), line);
  if (percentage < 10 || percentage > 90)
    throw new CorefileError(line, `percentage should fall in range [10, 90]: ${percentage}`);
  return percentage;
}

const PROPERTIES: PropertyReaders<typeof DEFAULTS> = {
  success: (property, { success }) => ({ success: parseLimits(property, success) }),
  denial: (property, { denial }) => ({ denial: parseLimits(property, denial) }),
  prefetch(property) {
    const { line } = property;
    const [amountArg, within, percentage] = expectArgs(property, 1, 3);
    const amount = parseIntArg(amountArg, line);
    if (amount < 0) throw new CorefileError(line, `prefetch amount should be positive: ${amount}`);
    return {
      prefetch: {
        amount,
        windowMs: within === undefined ? DEFAULTS.prefetch.windowMs : parseDurationArg(within, line),
        percentage: percentage === undefined ? DEFAULTS.prefetch.percentage : parsePercentage(percentage, line),
      },
    };
  },
  serve_stale(property) {
    const { line } = property;
    const [duration, mode = "immediate", ...extraArgs] = expectArgs(property, 0, 5);
    const maxStaleMs = duration === undefined ? HOUR_MS : parseDurationArg(duration, line);
    if (maxStaleMs < 0) throw new CorefileError(line, "invalid negative duration for serve_stale");
    const refreshMode = mode.toLowerCase();
    if (refreshMode !== "immediate" && refreshMode !== "verify")
      throw new CorefileError(line, `invalid value for serve_stale refresh mode: ${refreshMode}`);
    if (extraArgs.length > 0)
      throw new CorefileError(line, "serve_stale is supported with a duration and a mode, and no more");
    return { serveStale: { maxStaleMs, verify: refreshMode === "verify" } };
  },
  serve_stale_policy({ line }) {
    throw new CorefileError(line, "serve_stale_policy is not supported");
  },
  servfail(property) {
    const { line } = property;
    const ms = parseDurationArg(expectArgs(property, 1)[0], line);
    if (ms < 0) throw new CorefileError(line, "invalid negative ttl for servfail");
    if (ms > MAX_FAILURE_MS)
      throw new CorefileError(line, "caching SERVFAIL responses over 5 minutes is not permitted");
    return { failureTtl: ms / 1000 };
  },
  keepttl: (property) => ({ keepTtl: parseFlag(property) }),
  disable(property, current) {
    const [cacheType, ...zones] = requiredArgs(property);
    if (cacheType !== "success" && cacheType !== "denial")
      throw new CorefileError(property.line, 'cache type for disable must be "success" or "denial"');
    const except = zones.length > 0 ? zones.map(normalizeZone) : [ROOT_ZONE];
    return { [cacheType]: { ...current[cacheType], except } };
  },
};

/**
 * Parses a `cache` directive. `zones` are the zones of the server block, which apply if the directive names none.
 * Throws CorefileError. Source: CoreDNS plugin/cache/setup.go.
 */
export function parseCacheOptions(directive: CorefileDirective, zones: readonly string[]): CacheOptions {
  // The syntax is `cache [TTL] [ZONES...]`.
  const [first, ...rest] = directive.args;
  let options = DEFAULTS;
  let zoneArgs = directive.args;
  if (first !== undefined && /^[+-]?\d+$/.test(first)) {
    const maxTtl = parseTtl(first, directive.line);
    options = { ...options, success: { ...options.success, maxTtl }, denial: { ...options.denial, maxTtl } };
    zoneArgs = rest;
  }
  return { ...parseProperties(directive, options, PROPERTIES, argError), zones: resolvePluginZones(zoneArgs, zones) };
}
