/**
 * The `cache` plugin. It keeps successful answers in a positive cache, and denials (NXDOMAIN, NODATA and failures) in a
 * negative one. It can refresh popular answers before they expire (prefetch), and serve expired ones (stale).
 */
import { isInZone } from "../../corefile/zones.js";
import {
  type DnsHandler,
  type DnsPlugin,
  type DnsRequest,
  isBareError,
  mapAnswer,
  preventCaching,
} from "../../plugin.js";
import { wantsSignatures } from "../../wire/read.js";
import { type Aging, type DnsAnswer, emptyAnswer, FLAG, RCODE, type ResourceRecord } from "../../wire/records.js";
import { classifyResponse, isCacheable, minimalTtl, type ResponseKind } from "./kind.js";
import type { CacheLimits, CacheOptions } from "./options.js";
import { DnsCache, type DnsCacheItem, recordHit, remainingTtl } from "./store.js";

/** An answer that the cache may keep. */
interface CacheableAnswer {
  readonly kind: ResponseKind;
  readonly answer: DnsAnswer;
  readonly ttl: number;
}

export interface CacheCounters {
  requests(): void;
  hits(type: "success" | "denial"): void;
  misses(): void;
  prefetches(): void;
  stale(): void;
  evictions(type: "success" | "denial"): void;
  entries(success: number, denial: number): void;
}

const withTtl = (records: readonly ResourceRecord[], ttl: number): ResourceRecord[] =>
  records.map((record) => ({ ...record, ttl }));

/**
 * Returns a copy of the answer with `ttl` set on all records. The copy omits the upstream server's EDNS options,
 * because they are not meant for the client.
 */
const withAnswerTtl = (answer: DnsAnswer, ttl: number): DnsAnswer => ({
  // TTLs count down, so the response cache (dns/exchange.ts) must not reuse the answer unchanged.
  ...preventCaching(answer),
  answers: withTtl(answer.answers, ttl),
  authorities: withTtl(answer.authorities, ttl),
  additionals: withTtl(answer.additionals, ttl),
  options: undefined,
});

const isDenial = (kind: ResponseKind): boolean => kind === "nxdomain" || kind === "nodata" || kind === "failure";
const clampTtl = ({ maxTtl, minTtl }: CacheLimits, ttl: number): number => Math.min(Math.max(ttl, minTtl), maxTtl);

/**
 * Caches answers for their TTL, and sends them with the remaining TTL. `now` returns the cluster's time in
 * milliseconds. Source: CoreDNS plugin/cache.
 */
export function cache(options: CacheOptions, now: () => number, counters: CacheCounters): DnsPlugin {
  const { success, denial, prefetch, stale } = options;
  const positive = new DnsCache(success.capacity);
  const negative = new DnsCache(denial.capacity);

  /** Whether an item is unexpired, or expired recently enough to be served stale. */
  const isUsable = (item: DnsCacheItem | undefined, time: number): item is DnsCacheItem => {
    if (!item) return false;
    const secondsLeft = remainingTtl(item, time);
    return secondsLeft > 0 || (stale.upTo > 0 && -secondsLeft < stale.upTo / 1000);
  };
  const lookup = (key: string, time: number): DnsCacheItem | undefined => {
    const positiveItem = positive.get(key);
    const negativeItem = negative.get(key);
    // The negative entry takes precedence, unless it is a SERVFAIL and a positive entry is also usable. Such failures
    // are temporary.
    if (isUsable(negativeItem, time) && !(negativeItem.answer.rcode === RCODE.SERVFAIL && isUsable(positiveItem, time)))
      return negativeItem;
    return isUsable(positiveItem, time) ? positiveItem : undefined;
  };
  /** Counts a lookup as a hit or a miss in the metrics, and returns `found` unchanged. */
  const recordLookup = (key: string, found: DnsCacheItem | undefined): DnsCacheItem | undefined => {
    counters.requests();
    if (found) counters.hits(found === negative.get(key) ? "denial" : "success");
    else counters.misses();
    return found;
  };

  const computeTtl = (answer: DnsAnswer, kind: ResponseKind): number => {
    if (kind === "failure") return options.failureTtl;
    const limits = isDenial(kind) ? denial : success;
    return clampTtl(limits, minimalTtl(answer, kind, limits.maxTtl));
  };
  /** Caches an answer, and returns the item if it was cached. */
  const store = (
    key: string,
    name: string,
    { kind, answer, ttl }: CacheableAnswer,
    isRefresh: boolean,
  ): DnsCacheItem | undefined => {
    const type = isDenial(kind) ? "denial" : "success";
    const limits = type === "denial" ? denial : success;
    if (limits.except.some((zone) => isInZone(name, zone))) return undefined;
    const item: DnsCacheItem = {
      answer,
      storedAt: now(),
      ttl: Math.floor(ttl),
      hits: 0,
      lastHitAt: now(),
      refreshing: false,
    };
    const targetCache = type === "denial" ? negative : positive;
    const hasEvicted = targetCache.put(key, item);
    if (hasEvicted) counters.evictions(type);
    // Remove any negative entry, because `lookup` would prefer it to the refreshed answer.
    if (type === "success" && isRefresh) negative.delete(key);
    counters.entries(positive.size, negative.size);
    return item;
  };
  /**
   * Creates the hook through which the response cache (dns/exchange.ts) gets an item's remaining TTL. Each successful
   * call counts as a hit. There is no hook if prefetching is enabled.
   */
  const createAging = (item: DnsCacheItem, key: string): Aging | undefined => {
    const ttlIfStillCached = (): number | undefined => {
      const time = now();
      const seconds = remainingTtl(item, time);
      if (seconds <= 0 || lookup(key, time) !== item) return undefined;
      recordLookup(key, item);
      return options.keepTtl ? item.ttl : seconds;
    };
    return prefetch.amount === 0 ? { remainingTtl: ttlIfStillCached } : undefined;
  };

  /** Caches a fresh answer if possible, and returns the answer for the client. */
  const cacheResponse = (
    key: string,
    request: DnsRequest,
    answer: DnsAnswer,
    dnssecOk: boolean,
    isRefresh: boolean,
  ): DnsAnswer => {
    if (isBareError(answer)) {
      // If a plugin failed, cache a plain SERVFAIL without the error message.
      if (answer.error !== undefined && answer.rcode === RCODE.SERVFAIL && options.failureTtl > 0) {
        store(
          key,
          request.name,
          { kind: "failure", answer: emptyAnswer(answer.rcode), ttl: options.failureTtl },
          isRefresh,
        );
      }
      return preventCaching(answer);
    }
    const kind = classifyResponse(answer, request.name, request.question, now() / 1000, dnssecOk);
    const ttl = computeTtl(answer, kind);
    const withCacheTtl = withAnswerTtl(answer, Math.floor(ttl));
    const shouldStore = ttl > 0 && isCacheable(answer, kind, request.name, request.question);
    const item = shouldStore ? store(key, request.name, { kind, answer: withCacheTtl, ttl }, isRefresh) : undefined;
    return item ? { ...withCacheTtl, aging: createAging(item, key) } : withCacheTtl;
  };
  /** Clears the AD (authenticated data) bit, unless the client asked for it or for DNSSEC. */
  const clearUnrequestedAd = (answer: DnsAnswer, request: DnsRequest, dnssecOk: boolean): DnsAnswer =>
    answer.ad && !dnssecOk && !(request.flags & FLAG.ad) ? { ...answer, ad: false } : answer;

  /** Requests a new answer for an item in the background. */
  const refresh = (item: DnsCacheItem, key: string, request: DnsRequest, dnssecOk: boolean, next: DnsHandler): void => {
    if (item.refreshing) return;
    item.refreshing = true;
    counters.prefetches();
    const onRefreshed = (answer: DnsAnswer): void => {
      item.refreshing = false;
      const isExpired = remainingTtl(item, now()) <= 0;
      // If the refresh failed, keep the stale answer instead of caching the failure.
      if (isExpired && answer.rcode !== RCODE.NOERROR && answer.rcode !== RCODE.NXDOMAIN) return;
      cacheResponse(key, request, answer, dnssecOk, true);
      // Carry the hit count over to the new item, so that it still qualifies for prefetching.
      const renewed = negative.get(key) ?? positive.get(key);
      if (renewed && renewed !== item) {
        renewed.hits = item.hits;
        renewed.lastHitAt = now();
      }
    };
    // Defer the refresh, so that the client gets its answer first.
    setImmediate(() => {
      Promise.resolve(next({ ...request, transport: "tcp" })).then(onRefreshed, () => {
        item.refreshing = false;
      });
    });
  };

  const answerFromCache = (item: DnsCacheItem, request: DnsRequest, dnssecOk: boolean, time: number): DnsAnswer => {
    const secondsLeft = options.keepTtl ? item.ttl : Math.max(remainingTtl(item, time), 0);
    return clearUnrequestedAd({ ...withAnswerTtl(item.answer, secondsLeft), by: "cache" }, request, dnssecOk);
  };
  return {
    name: "cache",
    serve(request, next) {
      const { name, flags, edns, question } = request;
      // Only standard queries, which have opcode 0, are cached.
      if (flags & FLAG.opcode || !options.zones.some((zone) => isInZone(name, zone))) return next(request);
      const dnssecOk = wantsSignatures(edns);
      // The key starts with the DO (DNSSEC OK) and CD (checking disabled) bits.
      const key = `${dnssecOk ? 1 : 0}${flags & FLAG.cd ? 1 : 0} ${question.type} ${question.class} ${name}`;
      const time = now();
      const item = recordLookup(key, lookup(key, time));
      // Always request the AD bit, because later clients may ask for it.
      const upstreamRequest: DnsRequest = { ...request, flags: flags | FLAG.ad };
      if (!item)
        return mapAnswer(next(upstreamRequest), (answer) =>
          clearUnrequestedAd(cacheResponse(key, request, answer, dnssecOk, false), request, dnssecOk),
        );
      const secondsLeft = remainingTtl(item, time);
      if (secondsLeft <= 0) {
        if (stale.verify) {
          return mapAnswer(next(upstreamRequest), (answer) => {
            const isUsableAnswer = !answer.tc && (answer.rcode === RCODE.NOERROR || answer.rcode === RCODE.NXDOMAIN);
            if (isUsableAnswer)
              return clearUnrequestedAd(cacheResponse(key, request, answer, dnssecOk, false), request, dnssecOk);
            counters.stale();
            return answerFromCache(item, request, dnssecOk, time);
          });
        }
        refresh(item, key, upstreamRequest, dnssecOk, next);
        counters.stale();
      } else if (prefetch.amount > 0) {
        recordHit(item, prefetch.within, time);
        if (item.hits >= prefetch.amount && secondsLeft <= Math.ceil((prefetch.percentage / 100) * item.ttl))
          refresh(item, key, upstreamRequest, dnssecOk, next);
      }
      const answer = answerFromCache(item, request, dnssecOk, time);
      return secondsLeft > 0 ? { ...answer, aging: createAging(item, key) } : answer;
    },
  };
}
