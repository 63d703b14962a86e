import { isIP } from "node:net";
import { type DnsReply, readMessage } from "../../api/dns-wire/read.js";
import { CLASS_IN, RCODE, splitLabels, TYPE } from "../../api/dns-wire/records.js";
import { encodeMessage } from "../../api/dns-wire/write.js";
import { expandSearchPath, podResolverConfig } from "../../dns/explain/search.js";
import type { PlaneWith } from "../plane/types.js";

const RECURSION_DESIRED = 0x0100;
const RCODE_MASK = 15;
const CONCLUSIVE_RCODES: readonly number[] = [RCODE.NOERROR, RCODE.NXDOMAIN];
const MAX_NAME_LENGTH = 253;
const MAX_LABEL_LENGTH = 63;
const PEER = { address: "127.0.0.1", port: 0 };

export const networkError = (code: string, message: string): Error => Object.assign(new Error(message), { code });

function firstIPv4Address({ answers }: DnsReply): string | undefined {
  for (const { data } of answers) {
    if ("address" in data && data.type === TYPE.A) return data.address.bytes.join(".");
  }
  return undefined;
}

/**
 * Resolves a host name as a pod in `namespace` would. The queries are real messages, so that DNS faults apply. Rejects
 * with Node's codes ENOTFOUND and EAI_AGAIN.
 */
export async function resolveHost(
  { listeners: { dns }, config: { clusterDomain } }: PlaneWith<"config" | "listeners">,
  host: string,
  namespace: string,
): Promise<string> {
  if (isIP(host)) return host;
  if (!dns) throw networkError("ENOTFOUND", `cannot resolve ${host}: this cluster has no DNS`);

  let hasFailed = false;
  for (const name of expandSearchPath(host, podResolverConfig(namespace, clusterDomain))) {
    const labels = splitLabels(name);
    const hasInvalidLabel = labels.some(({ length }) => length === 0 || length > MAX_LABEL_LENGTH);
    if (name.length > MAX_NAME_LENGTH || hasInvalidLabel) continue;

    const query = encodeMessage({
      id: 0,
      flags: RECURSION_DESIRED,
      question: { labels, type: TYPE.A, class: CLASS_IN },
    });
    const response = await dns.podExchange(query, "tcp", PEER);
    const reply = response && readMessage(response);
    hasFailed ||= !reply || !CONCLUSIVE_RCODES.includes(reply.header.flags & RCODE_MASK);
    const address = reply && firstIPv4Address(reply);
    if (address) return address;
  }

  if (hasFailed) throw networkError("EAI_AGAIN", `the cluster's DNS failed to resolve ${host}`);
  throw networkError("ENOTFOUND", `the cluster's DNS has no address for ${host} in namespace ${namespace}`);
}
