/**
 * Creates `/etc/resolv.conf`. Source: pkg/kubelet/network/dns/dns.go GetPodDNS; the format is containerd's, which
 * writes the file.
 */

import { API_ADDRESS } from "../../api/kinds/networking/networkpolicy/built-in-pods.js";
import type { PodDNSConfigOption } from "../../api/kinds/schema/api/core.v1.js";
import type { Pod } from "../../client/api.js";

/** The address and the domain of the cluster's DNS. */
export interface ClusterDns {
  readonly address: string;
  readonly domain: string;
}

const LIMITS = { servers: 3, searches: 32, searchLength: 2048, nameLength: 253 } as const;

interface DNSConfig {
  readonly servers: readonly string[];
  readonly searches: readonly string[];
  readonly options: readonly PodDNSConfigOption[];
}

/** The DNS configuration of a simulated node. Its name server is the network's gateway instead of the cluster's DNS. */
const NODE: DNSConfig = { servers: [API_ADDRESS], searches: [], options: [] };
const NONE: DNSConfig = { servers: [], searches: [], options: [] };

function configForPolicy({ metadata, spec }: Pod, { address, domain }: ClusterDns): DNSConfig {
  const { dnsPolicy = "ClusterFirst", hostNetwork } = spec;
  if (dnsPolicy === "None") return NONE;
  if (dnsPolicy === "Default" || (dnsPolicy === "ClusterFirst" && hostNetwork)) return NODE;
  return {
    servers: [address],
    searches: [`${metadata.namespace}.svc.${domain}`, `svc.${domain}`, domain],
    options: [{ name: "ndots", value: "5" }],
  };
}

function limitSearches(searches: readonly string[]): string[] {
  const kept = searches.slice(0, LIMITS.searches).filter((name) => name.length <= LIMITS.nameLength);
  while (kept.join(" ").length > LIMITS.searchLength) kept.pop();
  return kept;
}

function formatResolvConf({ servers, searches, options }: DNSConfig): string {
  const lines: string[] = [];
  if (searches.length > 0) lines.push(`search ${searches.join(" ")}`);
  for (const server of servers) lines.push(`nameserver ${server}`);
  const optionTexts = options.map(({ name, value }) => (value ? `${name}:${value}` : name));
  if (optionTexts.length > 0) lines.push(`options ${optionTexts.join(" ")}`);
  return lines.map((line) => `${line}\n`).join("");
}

export const nodeResolvConf = (): string => formatResolvConf(NODE);

const mergeUnique = (first: readonly string[], second: readonly string[]): string[] => [
  ...new Set([...first, ...second]),
];

export function buildResolvConf(pod: Pod, dns: ClusterDns): string {
  const { servers, searches, options } = configForPolicy(pod, dns);
  const podConfig = pod.spec.dnsConfig;
  // The pod's own options replace the DNS policy's options of the same name.
  const allOptions = [...options, ...(podConfig?.options ?? [])];
  const optionsByName = new Map(allOptions.map((option) => [option.name, option]));
  return formatResolvConf({
    servers: mergeUnique(servers, podConfig?.nameservers ?? []).slice(0, LIMITS.servers),
    searches: limitSearches(mergeUnique(searches, podConfig?.searches ?? [])),
    options: [...optionsByName.values()],
  });
}
