import { isInZone } from "../../corefile/zones.js";
import type { DnsHandler, DnsPlugin, DnsRequest } from "../../plugin.js";
import type { DnsReply } from "../../wire/read.js";
import { type DnsAnswer, emptyAnswer, FLAG, joinLabels, RCODE } from "../../wire/records.js";
import { encodeMessage } from "../../wire/write.js";
import type { UpstreamHealth } from "./health.js";
import type { ForwardOptions } from "./options.js";
import type { Upstream, UpstreamProtocol } from "./upstream.js";

/** The upstream servers and other dependencies of one `forward` directive. */
export interface ForwardContext {
  readonly upstreams: readonly {
    readonly upstream: Upstream;
    readonly health: UpstreamHealth;
    /** Counts an answer and its duration. */
    observe(rcode: number, seconds: number): void;
  }[];
  /** Returns a random number in [0, 1). */
  readonly random: () => number;
  /**
   * Returns the real time in milliseconds. The cluster's clock is not used, because queries go over the real network.
   */
  readonly now: () => number;
  /** Counts a query that arrived while all servers were down. */
  countAllDown(): void;
  /** Counts a query that was refused because of `max_concurrent`. */
  countRejected(): void;
}

type ForwardServer = ForwardContext["upstreams"][number];

/** The time limit of a question, and how often each server may be tried. Source: CoreDNS plugin/forward/forward.go. */
const DEADLINE_MS = 5000;
const ATTEMPTS_PER_SERVER = 2;

const failure = (rcode: number, error?: string): DnsAnswer => emptyAnswer(rcode, { error, answeredBy: "forward" });

function shuffle(servers: readonly ForwardServer[], random: () => number): ForwardServer[] {
  const shuffled = [...servers];
  for (let i = shuffled.length - 1; i > 0; i--) {
    const j = Math.floor(random() * (i + 1));
    [shuffled[i], shuffled[j]] = [shuffled[j], shuffled[i]];
  }
  return shuffled;
}

/**
 * Creates a function that is called for each query, and returns the servers in the order in which to try them. Source:
 * CoreDNS plugin/forward/policy.go.
 */
export function createServerOrder(
  policy: ForwardOptions["policy"],
  servers: readonly ForwardServer[],
  random: () => number,
): () => readonly ForwardServer[] {
  if (policy === "sequential" || servers.length === 1) return () => servers;
  if (policy === "random") return () => shuffle(servers, random);
  let turn = 0;
  return () => {
    turn = (turn + 1) % servers.length;
    return [servers[turn], ...servers.slice(0, turn), ...servers.slice(turn + 1)];
  };
}

/** Builds the upstream query by copying the client's query with a random 16-bit ID. */
const encodeUpstreamQuery = ({ flags, question, edns }: DnsRequest, random: () => number): Buffer =>
  encodeMessage({ id: Math.floor(random() * 0x10000), flags, question, edns });

/** Whether a message is the answer to this question. Source: CoreDNS request.Match. */
function isReplyTo({ header, question }: DnsReply, request: DnsRequest): boolean {
  // The message must be a response with exactly one question.
  if (!(header.flags & FLAG.qr) || header.counts[0] !== 1 || !question) return false;
  const asked = request.question;
  return (
    joinLabels(question.labels).toLowerCase() === request.name &&
    question.type === asked.type &&
    question.class === asked.class
  );
}

/**
 * The extended response code. Its low 4 bits are in the header, and its upper 8 bits in the top byte of the EDNS TTL.
 */
const rcodeOf = ({ header, edns }: Pick<DnsReply, "header" | "edns">): number =>
  (header.flags & 15) | (((edns?.ttl ?? 0) >>> 24) << 4);

/** Whether the question must be asked again over TCP, because the answer is marked as truncated or ends too early. */
const isTruncated = ({ header, endsEarly }: DnsReply): boolean => endsEarly === true || (header.flags & FLAG.tc) !== 0;

/**
 * Converts an upstream reply to an answer. An incomplete UDP reply becomes an empty truncated answer, so that the
 * client retries over TCP.
 */
function toAnswer({ header, answers, authorities, additionals, edns, endsEarly = false }: DnsReply): DnsAnswer {
  const hasFlag = (bit: number): boolean => (header.flags & bit) !== 0;
  const { options } = edns ?? {};
  return {
    rcode: rcodeOf({ header, edns }),
    aa: hasFlag(FLAG.aa),
    ra: hasFlag(FLAG.ra),
    ad: hasFlag(FLAG.ad),
    tc: hasFlag(FLAG.tc) || endsEarly,
    answers,
    authorities,
    additionals,
    ednsOptions: options,
    isFromUpstream: true,
    answeredBy: "forward",
  };
}

function chooseProtocol({ forceTcp, preferUdp }: ForwardOptions, { transport }: DnsRequest): UpstreamProtocol {
  if (forceTcp) return "tcp";
  return preferUdp || transport === "udp4" || transport === "udp6" ? "udp" : "tcp";
}

/** Whether the options require passing the query on to the next `forward` directive after this answer. */
function callsForNextForwarder(options: ForwardOptions, { rcode, answers }: DnsAnswer): boolean {
  const isNodata = rcode === RCODE.NOERROR && answers.length === 0;
  return options.nextRcodes.includes(rcode) || (options.nextOnNodata && isNodata);
}

/**
 * Cycles through the servers in `order`, skipping those that are down. Ends only if all are down and `failfast` is set.
 */
function* serversToTry(
  order: readonly ForwardServer[],
  options: ForwardOptions,
  servers: ForwardContext,
): Generator<ForwardServer, undefined> {
  const { upstreams, random } = servers;
  const isDown = ({ health }: ForwardServer): boolean =>
    options.maxFails > 0 && health.consecutiveFailures > options.maxFails;
  for (;;) {
    let downCount = 0;
    for (const server of order) {
      if (isDown(server)) downCount++;
      else yield server;
    }
    if (downCount < upstreams.length) continue;

    servers.countAllDown();
    if (options.failfast) return undefined;
    // If all servers seem down, the health checks are probably wrong, so try a random server.
    yield upstreams[Math.floor(random() * upstreams.length)];
  }
}

/** Handles the queries of one `forward` directive. Source: CoreDNS plugin/forward/forward.go. */
class DnsForwarder {
  readonly #orderServers: () => readonly ForwardServer[];
  #activeQueries = 0;

  constructor(
    private readonly options: ForwardOptions,
    private readonly servers: ForwardContext,
    /** Handles names outside this directive's zone, and queries whose response code is listed in the `next` option. */
    private readonly nextForwarder: DnsForwarder | undefined,
  ) {
    this.#orderServers = createServerOrder(options.policy, servers.upstreams, servers.random);
  }

  serve(request: DnsRequest, next: DnsHandler): DnsAnswer | Promise<DnsAnswer> {
    const { options, servers, nextForwarder } = this;
    if (!this.#shouldForward(request.name)) return nextForwarder ? nextForwarder.serve(request, next) : next(request);
    if (options.maxConcurrent > 0 && this.#activeQueries >= options.maxConcurrent) {
      servers.countRejected();
      return failure(RCODE.REFUSED, `concurrent queries exceeded maximum ${options.maxConcurrent}`);
    }

    this.#activeQueries++;
    return this.#forwardQuery(request, next).finally(() => {
      this.#activeQueries--;
    });
  }

  #shouldForward(name: string): boolean {
    const { zone, except } = this.options;
    return isInZone(name, zone) && (name === zone || !except.some((zone) => isInZone(name, zone)));
  }

  /** Cycles through the healthy servers until one answers, or the time or the attempts run out. */
  async #forwardQuery(request: DnsRequest, next: DnsHandler): Promise<DnsAnswer> {
    const { options, servers } = this;
    const order = this.#orderServers();
    const candidates = serversToTry(order, options, servers);
    const deadline = servers.now() + DEADLINE_MS;
    // A value of 0 means no limit.
    const maxAttempts = options.maxAttempts ?? ATTEMPTS_PER_SERVER * order.length;
    let lastError = "no healthy proxies";
    let failedAttempts = 0;
    let failovers = 0;

    while (servers.now() < deadline && (maxAttempts === 0 || failedAttempts < maxAttempts)) {
      const server = candidates.next().value;
      if (!server) break;

      let reply: DnsReply;
      try {
        reply = await this.#queryServer(server, request);
      } catch (reason) {
        lastError = (reason as Error).message;
        if (options.maxFails > 0) server.health.startChecking();
        failedAttempts++;
        continue;
      }
      if (!isReplyTo(reply, request)) return failure(RCODE.FORMERR);

      const answer = toAnswer(reply);
      if (options.failoverRcodes.includes(answer.rcode)) {
        failovers++;
        if (failovers < servers.upstreams.length) continue;
      }
      return this.#answerOrPassOn(answer, request, next);
    }
    return failure(RCODE.SERVFAIL, lastError);
  }

  #answerOrPassOn(answer: DnsAnswer, request: DnsRequest, next: DnsHandler): DnsAnswer | Promise<DnsAnswer> {
    const { options, nextForwarder } = this;
    return nextForwarder && callsForNextForwarder(options, answer) ? nextForwarder.serve(request, next) : answer;
  }

  async #queryServer(server: ForwardServer, request: DnsRequest): Promise<DnsReply> {
    const protocol = chooseProtocol(this.options, request);
    const reply = await this.#queryOver(protocol, server, request);
    // With `prefer_udp`, repeat a truncated query over TCP. Otherwise, the client gets the truncated reply.
    const shouldRetry = isTruncated(reply) && this.options.preferUdp && protocol === "udp";
    return shouldRetry ? this.#queryOver("tcp", server, request) : reply;
  }

  async #queryOver(transport: UpstreamProtocol, server: ForwardServer, request: DnsRequest): Promise<DnsReply> {
    const { now, random } = this.servers;
    const startedAt = now();
    const reply = await server.upstream.query(encodeUpstreamQuery(request, random), transport);
    // A UDP reply that was merely cut short is not an error. It is treated as truncated.
    if (reply.malformed && (transport === "tcp" || !reply.endsEarly)) throw new Error("dns: bad answer");
    server.observe(rcodeOf(reply), (now() - startedAt) / 1000);
    return reply;
  }
}

/** Chains all `forward` directives of a block into one plugin. */
export function forward(
  directives: readonly { readonly options: ForwardOptions; readonly servers: ForwardContext }[],
): DnsPlugin {
  const firstForwarder = directives.reduceRight<DnsForwarder | undefined>(
    (nextForwarder, { options, servers }) => new DnsForwarder(options, servers, nextForwarder),
    undefined,
  );
  return {
    name: "forward",
    serve: (request, next) => (firstForwarder ? firstForwarder.serve(request, next) : next(request)),
    async stop() {
      for (const { servers } of directives) {
        for (const { upstream, health } of servers.upstreams) {
          health.stop();
          upstream.stop();
        }
      }
    },
  };
}
