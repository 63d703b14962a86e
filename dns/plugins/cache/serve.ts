/**
 * The `cache` plugin. It keeps successful answers in a positive cache, and denials (NXDOMAIN, NODATA and failures) in a
 * negative one. It can refresh popular answers before they expire (prefetch), and serve expired ones (stale).
 */

import { wantsSignatures } from "../../../api/dns-wire/read.js";
import {
  type Aging,
  type DnsAnswer,
  emptyAnswer,
  FLAG,
  RCODE,
  type ResourceRecord,
} from "../../../api/dns-wire/records.js";
import { isInZone } from "../../corefile/zones.js";
import { type DnsHandler, type DnsPlugin, type DnsRequest, isBareError, mapAnswer, preventCaching } from "../plugin.js";
import { classifyResponse, isCacheable, minimalTtl, type ResponseKind } from "./kind.js";
import type { CacheLimits, CacheOptions } from "./options.js";
import { DnsCache, type DnsCacheItem, recordHit, remainingTtl } from "./store.js";

/** An answer that the cache may keep. */
interface CacheableAnswer {
  readonly kind: ResponseKind;
  readonly answer: DnsAnswer;
  readonly ttl: number;
}

/** A client's query, with the values that the cache derives from it. */
interface DnsCacheQuery {
  readonly key: string;
  readonly request: DnsRequest;
  /** Whether the client set the DO (DNSSEC OK) bit to ask for signatures. */
  readonly dnssecOk: boolean;
}

/**
 * The plugin's metrics. `setEntryCounts` reports the sizes of the two caches. Each other method increments a counter.
 */
export interface CacheCounters {
  countRequest(): void;
  countHit(type: "success" | "denial"): void;
  countMiss(): void;
  countPrefetch(): void;
  countStale(): void;
  countEviction(type: "success" | "denial"): void;
  setEntryCounts(success: number, denial: number): void;
}

const withTtl = (records: readonly ResourceRecord[], ttl: number): ResourceRecord[] =>
  records.map((record) => ({ ...record, ttl }));

/**
 * Returns a copy of the answer with `ttl` set on all records. The copy omits the upstream server's EDNS options,
 * because they are not meant for the client.
 */
const withAnswerTtl = (answer: DnsAnswer, ttl: number): DnsAnswer => ({
  // TTLs count down, so the response cache (dns/server/exchange.ts) must not reuse the answer unchanged.
  ...preventCaching(answer),
  answers: withTtl(answer.answers, ttl),
  authorities: withTtl(answer.authorities, ttl),
  additionals: withTtl(answer.additionals, ttl),
  ednsOptions: undefined,
});

const isDenial = (kind: ResponseKind): boolean => kind === "nxdomain" || kind === "nodata" || kind === "failure";
const clampTtl = ({ maxTtl, minTtl }: CacheLimits, ttl: number): number => Math.min(Math.max(ttl, minTtl), maxTtl);

/** Whether the server answered the question, positively or negatively, instead of failing. */
const isConclusive = ({ rcode }: DnsAnswer): boolean => rcode === RCODE.NOERROR || rcode === RCODE.NXDOMAIN;

function toCacheQuery(request: DnsRequest): DnsCacheQuery {
  const { name, flags, edns, question } = request;
  const dnssecOk = wantsSignatures(edns);
  // The key starts with the DO (DNSSEC OK) and CD (checking disabled) bits.
  const key = `${dnssecOk ? 1 : 0}${flags & FLAG.cd ? 1 : 0} ${question.type} ${question.class} ${name}`;
  return { key, request, dnssecOk };
}

/**
 * Builds the request for the next plugin. It always asks for the AD (authenticated data) bit, because later clients may
 * want it.
 */
const toUpstreamRequest = ({ request }: DnsCacheQuery): DnsRequest => ({ ...request, flags: request.flags | FLAG.ad });

/** Clears the AD bit, unless the client asked for it or for DNSSEC. */
const clearUnrequestedAd = (answer: DnsAnswer, { request, dnssecOk }: DnsCacheQuery): DnsAnswer =>
  answer.ad && !dnssecOk && !(request.flags & FLAG.ad) ? { ...answer, ad: false } : answer;

class CachingDnsHandler {
  readonly #positive: DnsCache;
  readonly #negative: DnsCache;

  constructor(
    private readonly options: CacheOptions,
    private readonly now: () => number,
    private readonly counters: CacheCounters,
  ) {
    this.#positive = new DnsCache(options.success.capacity);
    this.#negative = new DnsCache(options.denial.capacity);
  }

  serve(request: DnsRequest, next: DnsHandler): DnsAnswer | Promise<DnsAnswer> {
    const isStandardQuery = (request.flags & FLAG.opcode) === 0;
    if (!isStandardQuery || !this.options.zones.some((zone) => isInZone(request.name, zone))) return next(request);

    const query = toCacheQuery(request);
    const time = this.now();
    const item = this.#lookup(query.key, time);
    if (request.isReadOnly) return item ? this.#answerFromCache(item, query, time) : next(request);
    this.#countLookup(query.key, item);
    if (!item) return mapAnswer(next(toUpstreamRequest(query)), (answer) => this.#cacheAndAnswer(query, answer));
    if (remainingTtl(item, time) <= 0) return this.#serveExpired(item, query, time, next);

    this.#prefetchIfDue(item, query, time, next);
    return { ...this.#answerFromCache(item, query, time), aging: this.#createAging(item, query.key) };
  }

  /**
   * Serves an expired item and refreshes it in the background. With the `verify` option, requests a new answer first,
   * and serves the item only if that fails.
   */
  #serveExpired(
    item: DnsCacheItem,
    query: DnsCacheQuery,
    time: number,
    next: DnsHandler,
  ): DnsAnswer | Promise<DnsAnswer> {
    if (this.options.serveStale.verify) {
      return mapAnswer(next(toUpstreamRequest(query)), (answer) => {
        if (!answer.tc && isConclusive(answer)) return this.#cacheAndAnswer(query, answer);
        this.counters.countStale();
        return this.#answerFromCache(item, query, time);
      });
    }
    this.#refresh(item, query, next);
    this.counters.countStale();
    return this.#answerFromCache(item, query, time);
  }

  /** If prefetching is enabled, records a hit on the item, and refreshes a popular item that expires soon. */
  #prefetchIfDue(item: DnsCacheItem, query: DnsCacheQuery, time: number, next: DnsHandler): void {
    const { prefetch } = this.options;
    if (prefetch.amount <= 0) return;
    recordHit(item, prefetch.windowMs, time);
    const expiresSoon = remainingTtl(item, time) <= Math.ceil((prefetch.percentage / 100) * item.ttl);
    if (item.hits >= prefetch.amount && expiresSoon) this.#refresh(item, query, next);
  }

  #answerFromCache(item: DnsCacheItem, query: DnsCacheQuery, time: number): DnsAnswer {
    const secondsLeft = this.options.keepTtl ? item.ttl : Math.max(remainingTtl(item, time), 0);
    return clearUnrequestedAd({ ...withAnswerTtl(item.answer, secondsLeft), answeredBy: "cache" }, query);
  }

  /** Caches a fresh answer if possible, and returns the answer for the client. */
  #cacheAndAnswer(query: DnsCacheQuery, answer: DnsAnswer): DnsAnswer {
    return clearUnrequestedAd(this.#cacheResponse(query, answer, { isRefresh: false }), query);
  }

  /** Whether an item is unexpired, or expired recently enough to be served stale. */
  #isUsable(item: DnsCacheItem | undefined, time: number): item is DnsCacheItem {
    if (!item) return false;
    const secondsLeft = remainingTtl(item, time);
    const maxStaleSeconds = this.options.serveStale.maxStaleMs / 1000;
    return secondsLeft > 0 || -secondsLeft < maxStaleSeconds;
  }

  #lookup(key: string, time: number): DnsCacheItem | undefined {
    const positiveItem = this.#positive.get(key);
    const negativeItem = this.#negative.get(key);
    const usablePositive = this.#isUsable(positiveItem, time) ? positiveItem : undefined;
    if (!this.#isUsable(negativeItem, time)) return usablePositive;
    // The negative entry takes precedence, unless it is a SERVFAIL and a positive entry is also usable. Such failures
    // are temporary.
    return usablePositive && negativeItem.answer.rcode === RCODE.SERVFAIL ? usablePositive : negativeItem;
  }

  /** Counts a lookup as a hit or a miss in the metrics. */
  #countLookup(key: string, found: DnsCacheItem | undefined): void {
    this.counters.countRequest();
    if (found) this.counters.countHit(found === this.#negative.get(key) ? "denial" : "success");
    else this.counters.countMiss();
  }

  #computeTtl(answer: DnsAnswer, kind: ResponseKind): number {
    const { failureTtl, denial, success } = this.options;
    if (kind === "failure") return failureTtl;
    const limits = isDenial(kind) ? denial : success;
    return clampTtl(limits, minimalTtl(answer, kind, limits.maxTtl));
  }

  /** Caches a fresh answer if possible, and returns it with the TTL that the cache assigns. */
  #cacheResponse(query: DnsCacheQuery, answer: DnsAnswer, { isRefresh }: { isRefresh: boolean }): DnsAnswer {
    if (isBareError(answer)) {
      const { failureTtl } = this.options;
      // If a plugin failed, cache a plain SERVFAIL without the error message.
      if (answer.error !== undefined && answer.rcode === RCODE.SERVFAIL && failureTtl > 0)
        this.#store(query, { kind: "failure", answer: emptyAnswer(answer.rcode), ttl: failureTtl }, isRefresh);
      return preventCaching(answer);
    }

    const { key, request, dnssecOk } = query;
    const kind = classifyResponse(answer, request.name, request.question, this.now() / 1000, dnssecOk);
    const ttl = this.#computeTtl(answer, kind);
    const withCacheTtl = withAnswerTtl(answer, Math.floor(ttl));
    const shouldStore = ttl > 0 && isCacheable(answer, kind, request.name, request.question);
    if (!shouldStore) return withCacheTtl;

    const item = this.#store(query, { kind, answer: withCacheTtl, ttl }, isRefresh);
    return item ? { ...withCacheTtl, aging: this.#createAging(item, key) } : withCacheTtl;
  }

  /**
   * Stores an answer and returns the new item. Returns undefined if the name is in a zone that is excluded from
   * caching.
   */
  #store(
    { key, request }: DnsCacheQuery,
    { kind, answer, ttl }: CacheableAnswer,
    isRefresh: boolean,
  ): DnsCacheItem | undefined {
    const type = isDenial(kind) ? "denial" : "success";
    if (this.options[type].except.some((zone) => isInZone(request.name, zone))) return undefined;

    const item: DnsCacheItem = {
      answer,
      storedAt: this.now(),
      ttl: Math.floor(ttl),
      hits: 0,
      lastHitAt: this.now(),
      refreshing: false,
    };
    const targetCache = type === "denial" ? this.#negative : this.#positive;
    const hasEvicted = targetCache.put(key, item);
    if (hasEvicted) this.counters.countEviction(type);
    // Remove any negative entry, because `#lookup` would prefer it to the refreshed answer.
    if (type === "success" && isRefresh) this.#negative.delete(key);
    this.counters.setEntryCounts(this.#positive.size, this.#negative.size);
    return item;
  }

  /**
   * Creates the hook through which the response cache (dns/server/exchange.ts) gets an item's remaining TTL. Each successful
   * call counts as a hit. There is no hook if prefetching is enabled.
   */
  #createAging(item: DnsCacheItem, key: string): Aging | undefined {
    if (this.options.prefetch.amount !== 0) return undefined;
    const ttlIfStillCached = (): number | undefined => {
      const time = this.now();
      const seconds = remainingTtl(item, time);
      if (seconds <= 0 || this.#lookup(key, time) !== item) return undefined;
      this.#countLookup(key, item);
      return this.options.keepTtl ? item.ttl : seconds;
    };
    return { remainingTtl: ttlIfStillCached };
  }

  /** Requests a new answer for an item in the background. */
  #refresh(item: DnsCacheItem, query: DnsCacheQuery, next: DnsHandler): void {
    if (item.refreshing) return;
    item.refreshing = true;
    this.counters.countPrefetch();
    // Defer the refresh, so that the client gets its answer first.
    setImmediate(() => {
      Promise.resolve(next({ ...toUpstreamRequest(query), transport: "tcp" })).then(
        (answer) => this.#finishRefresh(item, query, answer),
        () => {
          item.refreshing = false;
        },
      );
    });
  }

  #finishRefresh(item: DnsCacheItem, query: DnsCacheQuery, answer: DnsAnswer): void {
    item.refreshing = false;
    const isExpired = remainingTtl(item, this.now()) <= 0;
    // If the refresh failed, keep the stale answer instead of caching the failure.
    if (isExpired && !isConclusive(answer)) return;
    this.#cacheResponse(query, answer, { isRefresh: true });

    // Carry the hit count over to the new item, so that it still qualifies for prefetching.
    const renewed = this.#negative.get(query.key) ?? this.#positive.get(query.key);
    if (renewed && renewed !== item) {
      renewed.hits = item.hits;
      renewed.lastHitAt = this.now();
    }
  }
}

/**
 * Caches answers for their TTL, and sends them with the remaining TTL. `now` returns the cluster's time in
 * milliseconds. Source: CoreDNS plugin/cache.
 */
export function cache(options: CacheOptions, now: () => number, counters: CacheCounters): DnsPlugin {
  const handler = new CachingDnsHandler(options, now, counters);
  return { name: "cache", serve: (request, next) => handler.serve(request, next) };
}
