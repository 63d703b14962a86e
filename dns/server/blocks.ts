import { type DnsAnswer, emptyAnswer, RCODE, TYPE } from "../../api/dns-wire/records.js";
import { isInZone } from "../corefile/zones.js";
import { answerWithinLimit, type DnsHandler, type DnsPlugin, type DnsRequest, mapAnswer } from "../plugins/plugin.js";
import { PLUGIN_ORDER } from "../plugins/registry.js";

/** A running server block: its zones, and its plugins in their order. */
export interface RunningBlock {
  /** The block's zones, in lower case without the trailing dot. The root zone is "". */
  readonly zones: readonly string[];
  readonly plugins: readonly DnsPlugin[];
  /** See `ServerBlock.passesOn`. */
  readonly passesOn?: boolean;
}

export interface DnsRoute {
  /** The zone as metrics and logs name it, with the trailing dot. */
  readonly zone: string;
  readonly handle: DnsHandler;
  /**
   * The first plugin after `prometheus`. Metrics attribute all responses to it, even if a later plugin answered
   * (CoreDNS plugin.NextOrFailure).
   */
  readonly reportedPlugin: string;
}

/** The maximum nesting depth of lookups that plugins make while answering a query. */
const MAX_DEPTH = 16;

const refused = emptyAnswer(RCODE.REFUSED, { isCacheable: true });

/**
 * Returns the answer that a pod gets. If nothing in the Corefile answers or forwards a name outside the cluster domain,
 * the server refuses it, whereas a real cluster would forward the query and get NXDOMAIN. Any other REFUSED stays.
 */
export function toPodAnswer(answer: DnsAnswer, name: string, clusterDomain: string): DnsAnswer {
  const isUnhandled = answer.rcode === RCODE.REFUSED && answer.answeredBy === undefined;
  return isUnhandled && !isInZone(name, clusterDomain) ? { ...answer, rcode: RCODE.NXDOMAIN } : answer;
}

/** Whether a plugin comes later in the chain than `prometheus`, the plugin that counts queries. */
export const followsMetricsPlugin = (name: string): boolean =>
  PLUGIN_ORDER.indexOf(name) > PLUGIN_ORDER.indexOf("prometheus");

/** Combines plugins into one handler, in which each plugin can pass a request on to the next. */
function chain(plugins: readonly DnsPlugin[], fallback?: DnsHandler): DnsHandler {
  // This handler runs if even the last plugin passes the request on. Source: CoreDNS plugin.NextOrFailure.
  const noNextPlugin: DnsHandler = () =>
    emptyAnswer(RCODE.SERVFAIL, { error: `plugin/${plugins.at(-1)?.name}: no next plugin found`, isCacheable: true });
  return plugins.reduceRight<DnsHandler>(
    (next, plugin) => (request) => answerWithinLimit(plugin.name, () => plugin.serve(request, next)),
    fallback ?? noNextPlugin,
  );
}

/** Hands a request over to another block, which then decides alone whether an error is logged. */
const passOnTo =
  ({ handle }: DnsRoute): DnsHandler =>
  (request) =>
    mapAnswer(handle(request), (answer) => (answer.error === undefined ? answer : { ...answer, isErrorHandled: true }));

/**
 * Routes each query to the server block with the longest matching zone. A query for DS records goes to the parent
 * zone's block if there is one, because DS records are stored in the parent zone. Source: CoreDNS
 * core/dnsserver/server.go ServeDNS.
 */
export class ServerBlockRouter {
  readonly #routes = new Map<string, DnsRoute>();
  /**
   * Whether query classes other than IN (Internet) are accepted. True if any block has the `forward` plugin. Source:
   * CoreDNS core/dnsserver EnableChaos.
   */
  readonly acceptsAnyClass: boolean;
  readonly #noRoute: DnsRoute = { zone: "dropped", handle: () => refused, reportedPlugin: "" };

  constructor(blocks: readonly RunningBlock[]) {
    this.acceptsAnyClass = blocks.some(({ plugins }) => plugins.some(({ name }) => name === "forward"));
    // A block that passes queries on is added last, because it wraps the route of the root zone.
    const sortedBlocks = [...blocks.filter(({ passesOn }) => !passesOn), ...blocks.filter(({ passesOn }) => passesOn)];
    for (const { zones, plugins, passesOn } of sortedBlocks) {
      const fallback = passesOn ? passOnTo(this.#routes.get("") ?? this.#noRoute) : undefined;
      const handle = plugins.length || fallback ? chain(plugins, fallback) : () => refused;
      const reportedPlugin = plugins.find(({ name }) => followsMetricsPlugin(name))?.name ?? "";
      for (const zone of zones) this.#routes.set(zone, { zone: `${zone}.`, handle, reportedPlugin });
    }
  }

  /** Selects the server block for a query. `name` must be lower case, without the trailing dot. */
  route(name: string, type: number): DnsRoute {
    let dsRoute: DnsRoute | undefined;
    // Try each suffix of the name, longest first. A DS query continues past a match, to find a parent zone.
    let suffix = name;
    for (;;) {
      const match = this.#routes.get(suffix);
      if (match && type !== TYPE.DS) return match;
      if (suffix === "") return dsRoute ?? match ?? this.#noRoute;
      dsRoute = match ?? dsRoute;
      suffix = parentDomain(suffix);
    }
  }

  /** Routes a request through all server blocks. Plugins use this to look up other names. */
  readonly resolve: DnsHandler = (request: DnsRequest) =>
    request.depth > MAX_DEPTH
      ? emptyAnswer(RCODE.SERVFAIL, { error: "too many names lead to each other" })
      : this.route(request.name, request.question.type).handle(request);
}

/** Removes the first label of a name. Escaped dots do not end a label. */
function parentDomain(name: string): string {
  for (let i = 0; i < name.length; i++) {
    if (name[i] === "\\") i++;
    else if (name[i] === ".") return name.slice(i + 1);
  }
  return "";
}
