/**
 * Creates `/etc/resolv.conf`. Source: pkg/kubelet/network/dns/dns.go GetPodDNS; the format is containerd's, which
 * writes the file.
 */

import type { PodDNSConfigOption } from "../../../api/kinds/schema/api/core.v1.js";
import type { Pod } from "../../../client/api.js";
import type { PodEnvironment } from "../types.js";

const LIMITS = { servers: 3, searches: 32, searchLength: 2048, nameLength: 253 } as const;

interface DNSConfig {
  readonly servers: readonly string[];
  readonly searches: readonly string[];
  readonly options: readonly PodDNSConfigOption[];
}

/** A simulated node uses the gateway of its network as name server, not the cluster's DNS. */
const NODE: DNSConfig = { servers: ["172.18.0.1"], searches: [], options: [] };
const NONE: DNSConfig = { servers: [], searches: [], options: [] };

function configForPolicy({ metadata, spec }: Pod, { address, domain }: PodEnvironment["dns"]): DNSConfig {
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
  const lines = [
    ...(searches.length > 0 ? [`search ${searches.join(" ")}`] : []),
    ...servers.map((server) => `nameserver ${server}`),
    ...(options.length > 0
      ? [`options ${options.map(({ name, value }) => (value ? `${name}:${value}` : name)).join(" ")}`]
      : []),
  ];
  return lines.map((line) => `${line}\n`).join("");
}

export const nodeResolver = (): string => formatResolvConf(NODE);

export function buildResolvConf(pod: Pod, dns: PodEnvironment["dns"]): string {
  const { servers, searches, options } = configForPolicy(pod, dns);
  const podConfig = pod.spec.dnsConfig;
  return formatResolvConf({
    servers: [...new Set([...servers, ...(podConfig?.nameservers ?? [])])].slice(0, LIMITS.servers),
    searches: limitSearches([...new Set([...searches, ...(podConfig?.searches ?? [])])]),
    // The pod's own options replace others of the same name.
    options: [...new Map([...options, ...(podConfig?.options ?? [])].map((option) => [option.name, option])).values()],
  });
}
