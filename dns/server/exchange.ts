import { encodeResponse, parseQuery, type QueryMessage, type Transport } from "../../api/dns-wire/message.js";
import { type ReusableAnswer, reuseAnswer, toReusableAnswer } from "../../api/dns-wire/prepared.js";
import { wantsSignatures } from "../../api/dns-wire/read.js";
import { type Aging, type DnsAnswer, emptyAnswer, joinLabels, RCODE } from "../../api/dns-wire/records.js";
import type { ExchangeSeries, Metrics } from "../metrics.js";
import { shuffleSection } from "../plugins/loadbalance/serve.js";
import { type DnsRequest, isBareError } from "../plugins/plugin.js";
import type { DnsRoute, ServerBlockRouter } from "./blocks.js";

export interface DnsPeer {
  readonly address: string;
  readonly port: number;
}

/**
 * Handles one wire-format message and returns the response, or undefined to send none. Returns a promise only if it has
 * to wait. The promise never rejects.
 */
export type DnsExchange = (
  bytes: Buffer,
  transport: Transport,
  peer: DnsPeer,
) => Buffer | undefined | Promise<Buffer | undefined>;

interface ExchangeOptions {
  /** Returns the current server blocks. Reloading the Corefile replaces them. */
  readonly blocks: () => ServerBlockRouter;
  /** Returns a counter that changes whenever the cluster's DNS data does, which invalidates cached answers. */
  readonly generation: () => number;
  readonly metrics: Metrics;
  /** The value of the metrics' label `server`: `dns://:53`. */
  readonly serverLabel: string;
  readonly random: () => number;
  /** Changes each answer before it is encoded. */
  readonly adapt?: (answer: DnsAnswer, name: string) => DnsAnswer;
}

interface CachedAnswer extends ReusableAnswer {
  readonly series: ExchangeSeries;
  /** Set if the answer's TTL counts down while it is cached. */
  readonly aging: Aging | undefined;
}

/** The response cache is cleared when it reaches either limit. */
const MAX_CACHED_ANSWERS = 10_000;
const MAX_CACHED_BYTES = 8 * 1024 * 1024;
/** The size of the ID at the start of a DNS message. */
const ID_BYTES = 2;
/** The header offset of the number of additional records. */
const ADDITIONAL_COUNT_OFFSET = 10;

/** Encoded responses, which are valid for one generation of the cluster's DNS data and one Corefile. */
class EncodedAnswerCache {
  #answers = new Map<string, CachedAnswer>();
  #bytes = 0;
  #blocks: ServerBlockRouter | undefined;
  /** The generation of the DNS data from which the answers were computed. Undefined before the first query. */
  generation: number | undefined;

  clearIfStaleOrFull(generation: number, blocks: ServerBlockRouter): void {
    const isStale = this.generation !== generation || this.#blocks !== blocks;
    const isFull = this.#answers.size >= MAX_CACHED_ANSWERS || this.#bytes >= MAX_CACHED_BYTES;
    if (!isStale && !isFull) return;
    this.#answers = new Map();
    this.#bytes = 0;
    this.generation = generation;
    this.#blocks = blocks;
  }

  get(key: string): CachedAnswer | undefined {
    return this.#answers.get(key);
  }

  /** Caches `reply`, the encoded form of `answer`, if it can be prepared for reuse. */
  store(key: string, reply: Buffer, answer: DnsAnswer, series: ExchangeSeries): void {
    const prepared = toReusableAnswer(reply, {
      shuffle: answer.shuffle ?? false,
      hasAgingTtl: answer.aging !== undefined,
    });
    if (!prepared) return;
    const replaced = this.#answers.get(key);
    this.#answers.set(key, { ...prepared, series, aging: answer.aging });
    this.#bytes += replaced ? reply.length - replaced.bytes.length : reply.length + key.length;
  }
}

/**
 * Creates the DNS message handler. It caches encoded responses under the query's bytes without the ID, so a repeated
 * query need not be parsed. An answer marked `isCacheable` is reused until the cluster's DNS data changes. An answer
 * from the `cache` plugin is reused until it expires. All other queries go through the plugins.
 */
export function createExchange({
  blocks,
  generation,
  metrics,
  serverLabel,
  random,
  adapt,
}: ExchangeOptions): DnsExchange {
  const cache = new EncodedAnswerCache();
  /** Whether both the cache and the DNS data are still at this generation. */
  const isCurrentGeneration = (value: number | undefined): boolean =>
    value === cache.generation && value === generation();

  const seriesOf = ({ transport, question, edns }: DnsRequest, route: DnsRoute, answer: DnsAnswer): ExchangeSeries =>
    metrics.series({
      server: serverLabel,
      zone: route.zone,
      view: "",
      proto: transport === "tcp" ? "tcp" : "udp",
      family: transport === "udp6" ? "2" : "1",
      type: question.type,
      rcode: answer.rcode,
      plugin: isBareError(answer) ? "" : route.reportedPlugin,
      dnssecOk: wantsSignatures(edns),
    });

  return (bytes, transport, peer) => {
    const startedAt = performance.now();
    const key = bytes.toString("latin1", ID_BYTES) + transport;
    cache.clearIfStaleOrFull(generation(), blocks());
    const cached = cache.get(key);
    // `ttl` is undefined if the cached answer has expired, or if its TTL does not count down.
    const ttl = cached?.aging?.remainingTtl();
    if (cached && (ttl !== undefined || !cached.aging)) {
      const reply = reuseAnswer(cached, bytes, random, ttl);
      cached.series.observe(bytes.length, reply.length, (performance.now() - startedAt) / 1000);
      return reply;
    }

    const incoming = parseQuery(bytes, transport, blocks().acceptsAnyClass);
    if (!incoming?.query) return incoming?.reply;
    const { query } = incoming;
    const request = toDnsRequest(query, bytes, transport, peer);
    const route = blocks().route(request.name, query.question.type);
    const queryGeneration = cache.generation;

    const encodeAndCache = (original: DnsAnswer): Buffer => {
      const answer = adapt?.(original, request.name) ?? original;
      const reply = encodeResponse(query, answer.shuffle ? shuffleAnswer(answer, random) : answer);
      const series = seriesOf(request, route, answer);
      series.observe(bytes.length, reply.length, (performance.now() - startedAt) / 1000);
      const isReusable = (answer.isCacheable || answer.aging) && isCacheableQuery(bytes);
      if (isReusable && isCurrentGeneration(queryGeneration)) cache.store(key, reply, answer, series);
      return reply;
    };
    // An error in one query must not stop the server.
    const encodeFailure = (error: unknown): Buffer => {
      metrics.countPanic();
      return encodeAndCache(emptyAnswer(RCODE.SERVFAIL, { error: String(error) }));
    };
    try {
      const answer = route.handle(request);
      return answer instanceof Promise ? answer.then(encodeAndCache).catch(encodeFailure) : encodeAndCache(answer);
    } catch (error) {
      return encodeFailure(error);
    }
  };
}

function toDnsRequest(
  { header, question, edns }: QueryMessage,
  bytes: Buffer,
  transport: Transport,
  peer: DnsPeer,
): DnsRequest {
  const name = joinLabels(question.labels).toLowerCase();
  return { question, name, id: header.id, flags: header.flags, edns, transport, peer, size: bytes.length, depth: 0 };
}

/**
 * Whether the query has no EDNS options. Options such as cookies make every query unique, so caching would be useless.
 * If the query has an OPT record without options, its last two bytes are a data length of 0.
 */
function isCacheableQuery(query: Buffer): boolean {
  const additionals = query.readUInt16BE(ADDITIONAL_COUNT_OFFSET);
  return additionals === 0 || (additionals === 1 && query.readUInt16BE(query.length - 2) === 0);
}

const shuffleAnswer = (answer: DnsAnswer, random: () => number): DnsAnswer => ({
  ...answer,
  answers: shuffleSection(answer.answers, random),
  authorities: shuffleSection(answer.authorities, random),
  additionals: shuffleSection(answer.additionals, random),
});
