import { isBelow } from "../../corefile/zones.js";
import {
  type DnsHandler,
  type DnsPlugin,
  type DnsRequest,
  isOnlyCode,
  mapAnswer,
  preventCaching,
} from "../../plugin.js";
import { wantsSignatures } from "../../wire/read.js";
import { type Aging, type DnsAnswer, emptyAnswer, FLAG, RCODE, type ResourceRecord } from "../../wire/records.js";
import { isKeepable, kindOf, leastTtl, type ResponseKind } from "./kind.js";
import type { CacheLimits, CacheOptions } from "./options.js";
import { count, DnsCache, type DnsCacheItem, leftOf } from "./store.js";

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
 * The answer with this TTL on all records. EDNS options from another server are removed, because they are not meant for
 * the client.
 */
const aged = (answer: DnsAnswer, ttl: number): DnsAnswer => ({
  // cached records get older without a change that the server would notice
  ...preventCaching(answer),
  answers: withTtl(answer.answers, ttl),
  authorities: withTtl(answer.authorities, ttl),
  additionals: withTtl(answer.additionals, ttl),
  options: undefined,
});

const isDenial = (kind: ResponseKind): boolean => kind === "nxdomain" || kind === "nodata" || kind === "failure";
const within = ({ maxTtl, minTtl }: CacheLimits, ttl: number): number => Math.min(Math.max(ttl, minTtl), maxTtl);

/**
 * Caches answers for their TTL, and sends them with the remaining TTL. `now`: milliseconds of the cluster's clock.
 * Source: CoreDNS plugin/cache.
 */
export function cache(options: CacheOptions, now: () => number, counters: CacheCounters): DnsPlugin {
  const { success, denial, prefetch, stale } = options;
  const positive = new DnsCache(success.capacity);
  const negative = new DnsCache(denial.capacity);

  const usable = (item: DnsCacheItem | undefined, time: number): item is DnsCacheItem => {
    if (!item) return false;
    const left = leftOf(item, time);
    return left > 0 || (stale.upTo > 0 && -left < stale.upTo / 1000);
  };
  const look = (key: string, time: number): DnsCacheItem | undefined => {
    const yes = positive.get(key);
    const no = negative.get(key);
    // a good answer is preferred to a cached failure, because failures are temporary
    if (usable(no, time) && !(no.answer.rcode === RCODE.SERVFAIL && usable(yes, time))) return no;
    return usable(yes, time) ? yes : undefined;
  };
  const counted = (key: string, found: DnsCacheItem | undefined): DnsCacheItem | undefined => {
    counters.requests();
    if (found) counters.hits(found === negative.get(key) ? "denial" : "success");
    else counters.misses();
    return found;
  };

  const ttlOf = (answer: DnsAnswer, kind: ResponseKind): number => {
    if (kind === "failure") return options.failureTtl;
    const keeping = isDenial(kind) ? denial : success;
    return within(keeping, leastTtl(answer, kind, keeping.maxTtl));
  };
  /** Caches an answer, and returns the item if it was cached. */
  const keep = (
    key: string,
    name: string,
    { kind, answer, ttl }: CacheableAnswer,
    refreshed: boolean,
  ): DnsCacheItem | undefined => {
    const type = isDenial(kind) ? "denial" : "success";
    const keeping = type === "denial" ? denial : success;
    if (keeping.except.some((zone) => isBelow(name, zone))) return undefined;
    const item: DnsCacheItem = { answer, stored: now(), ttl: Math.floor(ttl), hits: 0, last: now(), refreshing: false };
    if ((type === "denial" ? negative : positive).put(key, item)) counters.evictions(type);
    if (type === "success" && refreshed) negative.delete(key);
    counters.entries(positive.size, negative.size);
    return item;
  };
  /** Lets the server send an item again directly, while the cache only has to count the query. */
  const agingOf = (item: DnsCacheItem, key: string): Aging | undefined => {
    const left = (): number | undefined => {
      const time = now();
      const seconds = leftOf(item, time);
      if (seconds <= 0 || look(key, time) !== item) return undefined;
      counted(key, item);
      return options.keepTtl ? item.ttl : seconds;
    };
    return prefetch.amount === 0 ? { left } : undefined;
  };

  /** The client's answer when a new one has arrived, which is also cached. */
  const take = (
    key: string,
    request: DnsRequest,
    answer: DnsAnswer,
    signed: boolean,
    refreshed: boolean,
  ): DnsAnswer => {
    if (isOnlyCode(answer)) {
      // if a plugin failed, the failure is cached, but not its message
      if (answer.error !== undefined && answer.rcode === RCODE.SERVFAIL && options.failureTtl > 0) {
        keep(
          key,
          request.name,
          { kind: "failure", answer: emptyAnswer(answer.rcode), ttl: options.failureTtl },
          refreshed,
        );
      }
      return preventCaching(answer);
    }
    const kind = kindOf(answer, request.name, request.question, now() / 1000, signed);
    const ttl = ttlOf(answer, kind);
    const capped = aged(answer, Math.floor(ttl));
    const isKept = ttl > 0 && isKeepable(answer, kind, request.name, request.question);
    const item = isKept ? keep(key, request.name, { kind, answer: capped, ttl }, refreshed) : undefined;
    return item ? { ...capped, aging: agingOf(item, key) } : capped;
  };
  const forClient = (answer: DnsAnswer, request: DnsRequest, signed: boolean): DnsAnswer =>
    answer.ad && !signed && !(request.flags & FLAG.ad) ? { ...answer, ad: false } : answer;

  /** Requests a new answer for an item in the background. */
  const refresh = (item: DnsCacheItem, key: string, request: DnsRequest, signed: boolean, next: DnsHandler): void => {
    if (item.refreshing) return;
    item.refreshing = true;
    counters.prefetches();
    const done = (answer: DnsAnswer): void => {
      item.refreshing = false;
      const old = leftOf(item, now()) <= 0;
      if (old && answer.rcode !== RCODE.NOERROR && answer.rcode !== RCODE.NXDOMAIN) return;
      take(key, request, answer, signed, true);
      const renewed = negative.get(key) ?? positive.get(key);
      if (renewed && renewed !== item) [renewed.hits, renewed.last] = [item.hits, now()];
    };
    // in a later turn, so that the client has its answer first
    setImmediate(() => {
      Promise.resolve(next({ ...request, transport: "tcp" })).then(done, () => {
        item.refreshing = false;
      });
    });
  };

  const again = (item: DnsCacheItem, request: DnsRequest, signed: boolean, time: number): DnsAnswer => {
    const left = options.keepTtl ? item.ttl : Math.max(leftOf(item, time), 0);
    return forClient({ ...aged(item.answer, left), by: "cache" }, request, signed);
  };
  return {
    name: "cache",
    serve(request, next) {
      const { name, flags, edns, question } = request;
      if (flags & FLAG.opcode || !options.zones.some((zone) => isBelow(name, zone))) return next(request);
      const signed = wantsSignatures(edns);
      const key = `${signed ? 1 : 0}${flags & FLAG.cd ? 1 : 0} ${question.type} ${question.class} ${name}`;
      const time = now();
      const item = counted(key, look(key, time));
      // the cached answer must also serve clients that ask whether it was verified
      const asking: DnsRequest = { ...request, flags: flags | FLAG.ad };
      if (!item)
        return mapAnswer(next(asking), (answer) =>
          forClient(take(key, request, answer, signed, false), request, signed),
        );
      const left = leftOf(item, time);
      if (left <= 0) {
        if (stale.verify) {
          return mapAnswer(next(asking), (answer) => {
            const good = !answer.tc && (answer.rcode === RCODE.NOERROR || answer.rcode === RCODE.NXDOMAIN);
            if (good) return forClient(take(key, request, answer, signed, false), request, signed);
            counters.stale();
            return again(item, request, signed, time);
          });
        }
        refresh(item, key, asking, signed, next);
        counters.stale();
      } else if (prefetch.amount > 0) {
        count(item, prefetch.within, time);
        if (item.hits >= prefetch.amount && left <= Math.ceil((prefetch.percentage / 100) * item.ttl))
          refresh(item, key, asking, signed, next);
      }
      const answer = again(item, request, signed, time);
      return left > 0 ? { ...answer, aging: agingOf(item, key) } : answer;
    },
  };
}
