import { encodeResponse, parseQuery } from "../../api/dns-wire/message.js";
import { emptyAnswer, joinLabels, RCODE } from "../../api/dns-wire/records.js";
import type { DnsExchange } from "./exchange.js";

/** The responses that a fault can inject. "silent" drops the query. */
export const NAME_FAULTS = ["SERVFAIL", "NXDOMAIN", "REFUSED", "silent"] as const;
export type NameFault = (typeof NAME_FAULTS)[number];

/** Decides which queries get an injected fault. */
export interface NameFaults {
  readonly isEmpty: boolean;
  /** Returns the fault to inject, if any. `name` must be lower case, without the trailing dot. */
  choose(name: string): NameFault | undefined;
}

/**
 * Wraps a DNS message handler with fault injection. Faults are checked before the handler runs, so they also apply to
 * queries whose responses are cached.
 */
export function withFaults(exchange: DnsExchange, faults: NameFaults): DnsExchange {
  return (bytes, transport, peer) => {
    if (faults.isEmpty) return exchange(bytes, transport, peer);
    const query = parseQuery(bytes, transport, /* anyClass */ true)?.query;
    const fault = query && faults.choose(joinLabels(query.question.labels).toLowerCase());
    if (!fault) return exchange(bytes, transport, peer);
    return fault === "silent" ? undefined : encodeResponse(query, emptyAnswer(RCODE[fault]));
  };
}
