import type { Edns, Transport } from "../../api/dns-wire/message.js";
import {
  CLASS_IN,
  type DnsAnswer,
  type DnsQuestion,
  emptyAnswer,
  RCODE,
  splitLabels,
} from "../../api/dns-wire/records.js";
import { tryWithWorkLimit, WorkLimitError } from "../../api/machinery/work.js";
import type { Clock, Logger } from "../../client/component/types.js";
import type { CorefileDirective, ServerBlock } from "../corefile/directive.js";
import type { Metrics } from "../metrics.js";
import type { ClusterZone, PodsMode } from "./kubernetes/zone.js";

/** A question that passes through the plugins. */
export interface DnsRequest {
  readonly question: DnsQuestion;
  /** The name in the question: lower case, without the trailing dot; "" for the root. */
  readonly name: string;
  readonly id: number;
  /** The header's flags field, including the opcode. */
  readonly flags: number;
  readonly edns: Edns | undefined;
  readonly transport: Transport;
  /** The client. */
  readonly peer: { readonly address: string; readonly port: number };
  /** The size of the query in bytes. */
  readonly size: number;
  /** The nesting depth of this lookup. A client's query has depth 0. */
  readonly depth: number;
  /** Set for `mockube dns query`, which must not change the answers of other clients. */
  readonly isReadOnly?: boolean;
}

/**
 * Answers a query. A handler returns synchronously when it can, which saves a turn of the event loop. Plugins use
 * `mapAnswer` to process either form of result.
 */
export type DnsHandler = (request: DnsRequest) => DnsAnswer | Promise<DnsAnswer>;

/** One plugin of a server block. `next` is the rest of the chain, which ends with SERVFAIL. */
export interface DnsPlugin {
  /** The plugin's directive name in the Corefile. */
  readonly name: string;
  serve(request: DnsRequest, next: DnsHandler): DnsAnswer | Promise<DnsAnswer>;
  /** Opens the plugin's ports or sockets. If this fails, the new Corefile is not applied. */
  start?(): Promise<void>;
  stop?(): Promise<void>;
  /** Whether the plugin binds a port, so that a reload must stop the old instance before starting its replacement. */
  readonly bindsPort?: boolean;
}

/** Prints a line for the user who runs the server. */
export type Print = (level: "debug" | "info" | "warning" | "error", line: string) => void;

export interface SetupContext {
  /** The server block that contains the plugin's directive. */
  readonly block: ServerBlock;
  /** The cluster's DNS records, which are kept up to date even without the `kubernetes` plugin. */
  readonly clusterZone: ClusterZone;
  /** The cluster's clock. It determines SOA serial numbers and the age of cached answers. */
  readonly clock: Clock;
  /** Returns a random number in [0, 1). */
  readonly random: () => number;
  readonly log: Logger;
  /** Prints the output of plugins such as `log`, regardless of the cluster's log level. */
  readonly print: Print;
  readonly metrics: Metrics;
  /** The value of the metrics' label `server`. */
  readonly serverLabel: string;
  /** Resolves another name, such as a CNAME target, through all server blocks. */
  readonly resolve: DnsHandler;
  /** Starts watching pods. Only the `pods verified` mode needs them. */
  readonly watchPods: () => void;
  /** Overrides the `pods` mode of the `kubernetes` plugin. */
  readonly podsMode: PodsMode | undefined;
  /** The Corefile's folder, against which relative paths are resolved. */
  readonly folder: string;
}

/**
 * Creates a plugin from its directive. Returns undefined for a directive that is valid but does not change any answer.
 * Throws a CorefileError for what is not supported. If a directive occurs several times in a block, `occurrences` has
 * them in order, and `directive` is the first.
 */
export type PluginSetup = (
  directive: CorefileDirective,
  context: SetupContext,
  occurrences: readonly CorefileDirective[],
) => DnsPlugin | undefined;

const ERROR_RCODES = new Set<number>([RCODE.FORMERR, RCODE.SERVFAIL, RCODE.NOTIMP, RCODE.REFUSED]);

/**
 * Whether the answer is an error code that was generated locally, rather than received from an upstream server. In
 * CoreDNS, the server itself sends such answers instead of a plugin (plugin.ClientWrite).
 */
export const isBareError = ({ rcode, isFromUpstream }: DnsAnswer): boolean =>
  ERROR_RCODES.has(rcode) && !isFromUpstream;

/**
 * Returns a copy of the answer without `isCacheable` and `aging`, the two fields that let the response cache reuse it.
 */
export const preventCaching = (answer: DnsAnswer): DnsAnswer => ({ ...answer, isCacheable: false, aging: undefined });

/** Builds the nested request with which a plugin resolves a CNAME target. */
export const nestedRequest = (request: DnsRequest, target: string): DnsRequest => ({
  ...request,
  name: target.toLowerCase(),
  question: { ...request.question, labels: splitLabels(target), class: CLASS_IN },
  depth: request.depth + 1,
});

/** Runs a plugin's code, and answers SERVFAIL if the patterns of the Corefile take too long. */
export function answerWithinLimit(
  plugin: string,
  serve: () => DnsAnswer | Promise<DnsAnswer>,
): DnsAnswer | Promise<DnsAnswer> {
  const answer = tryWithWorkLimit("query", serve);
  if (!(answer instanceof WorkLimitError)) return answer;
  return emptyAnswer(RCODE.SERVFAIL, { error: `plugin/${plugin}: ${answer.message}`, answeredBy: plugin });
}

/** Applies `transform` to an answer, synchronously unless the answer is a promise. */
export function mapAnswer(
  answer: DnsAnswer | Promise<DnsAnswer>,
  transform: (answer: DnsAnswer) => DnsAnswer | Promise<DnsAnswer>,
): DnsAnswer | Promise<DnsAnswer> {
  return answer instanceof Promise ? answer.then(transform) : transform(answer);
}
