/** What a name server outside the cluster knows. Pure. */
import { encodeResponse, parseQuery } from "../api/dns-wire/message.js";
import { emptyAnswer, joinLabels, RCODE } from "../api/dns-wire/records.js";
import { API_ADDRESS } from "../api/kinds/networking/networkpolicy/built-in-pods.js";
import { isInCIDR } from "../api/machinery/ip.js";

/** Sources: RFC 1918, 6598, 3927, 4193 and 4291. */
const PRIVATE_NETWORKS = [
  ...["10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10", "169.254.0.0/16"],
  ...["fc00::/7", "fe80::/10"],
];
const LOOPBACK_NETWORKS = ["127.0.0.0/8", "::1/128", "0.0.0.0/32"];

/** The nodes' resolver is their network's gateway. */
const NODE_RESOLVER = API_ADDRESS;

/**
 * What an address says about a name server that is no pod or Service. A `private` one, such as a node-local cache, may
 * well know the cluster's names.
 */
export function kindOfNameServer(address: string): "node" | "public" | "private" | "loopback" {
  if (address === NODE_RESOLVER) return "node";
  if (LOOPBACK_NETWORKS.some((network) => isInCIDR(network, address))) return "loopback";
  return PRIVATE_NETWORKS.some((network) => isInCIDR(network, address)) ? "private" : "public";
}

/** Whether a name server at this address certainly lacks the cluster's names. */
export const isOutsideCluster = (address: string): boolean => ["node", "public"].includes(kindOfNameServer(address));

/** The cluster's DNS has reverse names only for the cluster's addresses. */
export function isClusterName(name: string, domain: string): boolean {
  const absolute = `.${name.toLowerCase().replace(/\.$/, "")}`;
  return [domain, "in-addr.arpa", "ip6.arpa"].some((zone) => absolute.endsWith(`.${zone}`));
}

export const UNKNOWN_NAME = emptyAnswer(RCODE.NXDOMAIN, { aa: false, ra: true });

/** Returns an outside server's response to a query for a name of the cluster, and undefined for any other. */
export function denyClusterName(message: Uint8Array, domain: string): Uint8Array | undefined {
  const query = parseQuery(Buffer.from(message), "tcp")?.query;
  const isDenied = query && isClusterName(joinLabels(query.question.labels), domain);
  return isDenied ? encodeResponse(query, UNKNOWN_NAME) : undefined;
}
