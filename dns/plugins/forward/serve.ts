/** The `forward` plugin, which passes queries to upstream servers. Source: CoreDNS plugin/forward. */

import type { DnsReply } from "../../../api/dns-wire/read.js";
import { type DnsAnswer, emptyAnswer, FLAG, joinLabels, RCODE } from "../../../api/dns-wire/records.js";
import { encodeMessage } from "../../../api/dns-wire/write.js";
import { shuffled } from "../../../api/machinery/lists.js";
import { isInZone } from "../../corefile/zones.js";
import type { DnsHandler, DnsPlugin, DnsRequest } from "../plugin.js";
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
  if (policy === "random") return () => shuffled(servers, random);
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

interface DnsForwarder {
  readonly options: ForwardOptions;
  readonly servers: ForwardContext;
  readonly drawOrder: () => readonly ForwardServer[];
  inFlight: number;
}

/** Yields the servers to ask, round after round. A server's health is judged only when its turn comes. */
function* serversToAsk({
  options: { maxFails, failfast },
  servers,
  drawOrder,
}: DnsForwarder): Generator<ForwardServer> {
  const order = drawOrder();
  const isUp = ({ health }: ForwardServer): boolean => maxFails === 0 || health.consecutiveFailures <= maxFails;
  for (;;) {
    while (order.some(isUp)) {
      for (const server of order) if (isUp(server)) yield server;
    }
    servers.countAllDown();
    if (failfast) return;
    yield servers.upstreams[Math.floor(servers.random() * servers.upstreams.length)];
  }
}

/** Gets one server's reply, over TCP if `prefer_udp` caused a truncated one. Rejects if there is no readable reply. */
async function exchange(
  forwarder: DnsForwarder,
  server: ForwardServer,
  request: DnsRequest,
  protocol: UpstreamProtocol,
): Promise<DnsReply> {
  const { options, servers } = forwarder;
  const startedAt = servers.now();
  const reply = await server.upstream.query(encodeUpstreamQuery(request, servers.random), protocol);
  const isUdp = protocol === "udp";
  if (reply.malformed && !(isUdp && reply.endsEarly)) throw new Error("dns: bad answer");
  server.observe(rcodeOf(reply), (servers.now() - startedAt) / 1000);
  return isUdp && options.preferUdp && isTruncated(reply) ? exchange(forwarder, server, request, "tcp") : reply;
}

/** Asks one server after another, until an answer is final or the time or the attempts are used up. */
async function askServers(forwarder: DnsForwarder, request: DnsRequest): Promise<DnsAnswer> {
  const { options, servers } = forwarder;
  const deadline = servers.now() + DEADLINE_MS;
  let errorsLeft = (options.maxAttempts ?? ATTEMPTS_PER_SERVER * servers.upstreams.length) || Number.POSITIVE_INFINITY;
  let failoversLeft = servers.upstreams.length - 1;
  let reason = "no healthy proxies";
  for (const server of serversToAsk(forwarder)) {
    try {
      const reply = await exchange(forwarder, server, request, chooseProtocol(options, request));
      if (!isReplyTo(reply, request)) return failure(RCODE.FORMERR);
      if (failoversLeft === 0 || !options.failoverRcodes.includes(rcodeOf(reply))) return toAnswer(reply);
      failoversLeft--;
    } catch (error) {
      reason = (error as Error).message;
      errorsLeft--;
      if (options.maxFails > 0) server.health.startChecking();
    }
    if (errorsLeft === 0 || servers.now() >= deadline) break;
  }
  return failure(RCODE.SERVFAIL, reason);
}

const covers = ({ zone, except }: ForwardOptions, name: string): boolean =>
  name === zone || (isInZone(name, zone) && !except.some((excluded) => isInZone(name, excluded)));

/** Gives the query to the first directive that covers its name. */
function route(forwarders: readonly DnsForwarder[], request: DnsRequest, next: DnsHandler): ReturnType<DnsHandler> {
  const index = forwarders.findIndex(({ options }) => covers(options, request.name));
  if (index < 0) return next(request);
  const forwarder = forwarders[index];
  const { options, servers } = forwarder;
  if (options.maxConcurrent > 0 && forwarder.inFlight >= options.maxConcurrent) {
    servers.countRejected();
    return failure(RCODE.REFUSED, `concurrent queries exceeded maximum ${options.maxConcurrent}`);
  }

  forwarder.inFlight++;
  return askServers(forwarder, request)
    .then((answer) => {
      const isPassedOn =
        index + 1 < forwarders.length && answer.isFromUpstream && callsForNextForwarder(options, answer);
      return isPassedOn ? route(forwarders.slice(index + 1), request, next) : answer;
    })
    .finally(() => forwarder.inFlight--);
}

/** Chains all `forward` directives of a block into one plugin. */
export function forward(
  directives: readonly { readonly options: ForwardOptions; readonly servers: ForwardContext }[],
): DnsPlugin {
  const forwarders = directives.map(
    ({ options, servers }): DnsForwarder => ({
      options,
      servers,
      drawOrder: createServerOrder(options.policy, servers.upstreams, servers.random),
      inFlight: 0,
    }),
  );
  return {
    name: "forward",
    serve: (request, next) => route(forwarders, request, next),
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
