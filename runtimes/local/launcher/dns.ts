/**
 * Resolves DNS queries for a process on the pod network. Cluster names use the cluster's DNS, and other names use the
 * host's resolver.
 */

import { lookup } from "node:dns/promises";
import { parseAddress } from "../../../api/dns-wire/address.js";
import { encodeResponse, parseQuery } from "../../../api/dns-wire/message.js";
import { emptyAnswer, joinLabels, RCODE, TYPE } from "../../../api/dns-wire/records.js";
import { GATEWAY_ADDRESS } from "../../common/pod-link.js";

/** The DNS name of the host machine, like Docker's `host.docker.internal`. */
const MACHINE_NAME = "host.mockube.internal";
/** The host's address as seen from the pod, which is also the pod's gateway. */
export const MACHINE_ADDRESS = GATEWAY_ADDRESS;

const TTL_SECONDS = 5;

export interface RunResolver {
  resolve(message: Buffer): Promise<Buffer | undefined>;
  /** Whether the address came from the host's resolver. */
  isExternal(address: string): boolean;
}

/** Creates the pod's DNS resolver. `search` lists the pod's search domains. */
export function createResolver(
  queryCluster: (message: Buffer) => Promise<Buffer | undefined>,
  search: readonly string[],
): RunResolver {
  const externalAddresses = new Set<string>();

  async function lookUpAddresses(name: string): Promise<string[]> {
    if (name === MACHINE_NAME) return [MACHINE_ADDRESS];
    const found = await lookup(name, { all: true, family: 4 }).catch(() => []);
    for (const { address } of found) if (!address.startsWith("127.")) externalAddresses.add(address);
    // Inside the pod, a loopback address would reach the pod itself, so replace it with the host's address.
    return found.map(({ address }) => (address.startsWith("127.") ? MACHINE_ADDRESS : address));
  }

  return {
    isExternal: (address) => externalAddresses.has(address),
    async resolve(message) {
      const query = parseQuery(message, "udp4")?.query;
      const clusterResponse = await queryCluster(message);
      if (!query) return clusterResponse;

      const name = joinLabels(query.question.labels).toLowerCase();
      // The low four bits of the header's fourth byte are the response code.
      const isUnknownToCluster = !clusterResponse || (clusterResponse[3] & 15) === RCODE.NXDOMAIN;
      const isForAddress = query.question.type === TYPE.A || query.question.type === TYPE.AAAA;
      const isInSearchDomain = search.some((domain) => name.endsWith(`.${domain}`));
      const shouldAskHost = isForAddress && isUnknownToCluster && !isInSearchDomain;
      if (!shouldAskHost) return clusterResponse;

      const addresses = (await lookUpAddresses(name)).flatMap((address) => parseAddress(address) ?? []);
      if (addresses.length === 0) return clusterResponse;
      // Only IPv4 addresses are looked up, so an AAAA query gets an empty answer.
      const answers =
        query.question.type === TYPE.A
          ? addresses.map((address) => ({ name, ttl: TTL_SECONDS, data: { type: TYPE.A, address } }))
          : [];
      return encodeResponse(query, emptyAnswer(RCODE.NOERROR, { ra: true, answers }));
    },
  };
}
