/** The fields of a pod that decide how it resolves names. */
export interface PodDns {
  readonly dnsPolicy?: string;
  readonly hostNetwork?: boolean;
  readonly dnsConfig?: {
    readonly nameservers?: readonly string[];
    readonly searches?: readonly string[];
    readonly options?: readonly { readonly name?: string; readonly value?: string }[];
  };
}

/** The resolv.conf settings that determine which names are queried. */
export interface ResolverConfig {
  /** Whether the pod asks the cluster's DNS. */
  readonly cluster: boolean;
  readonly search: readonly string[];
  /** A name with fewer dots than this is tried with the search suffixes before it is tried as written. */
  readonly ndots: number;
}

/**
 * The default values of `ndots`. `machine` is the default of resolv.conf(5). `cluster` is what the kubelet sets for
 * pods that use the cluster's DNS (pkg/kubelet/network/dns/dns.go).
 */
const NDOTS = { machine: 1, cluster: 5 } as const;

/**
 * Computes a pod's resolver settings. If no pod is given, uses the default DNS policy. Source: kubelet
 * pkg/kubelet/network/dns GetPodDNS.
 */
export function podResolverConfig(
  namespace: string,
  domain: string,
  { dnsPolicy = "ClusterFirst", hostNetwork = false, dnsConfig = {} }: PodDns = {},
): ResolverConfig {
  const cluster = dnsPolicy === "ClusterFirstWithHostNet" || (dnsPolicy === "ClusterFirst" && !hostNetwork);
  const clusterSearch = cluster ? [`${namespace}.svc.${domain}`, `svc.${domain}`, domain] : [];
  const customSearch = (dnsConfig.searches ?? []).map((suffix) => suffix.replace(/\.$/, ""));
  const search = [...new Set([...clusterSearch, ...customSearch])];

  const ndotsOption = dnsConfig.options?.findLast(({ name }) => name === "ndots")?.value;
  const defaultNdots = cluster ? NDOTS.cluster : NDOTS.machine;
  return {
    cluster,
    search,
    ndots: ndotsOption !== undefined && /^\d+$/.test(ndotsOption) ? Number(ndotsOption) : defaultNdots,
  };
}

/**
 * Expands a name with the search path, in the order in which a pod's resolver queries the results. The names have no
 * trailing dot. Source: resolv.conf(5).
 */
export function expandSearchPath(name: string, { search, ndots }: ResolverConfig): readonly string[] {
  if (name.endsWith(".")) return [name.slice(0, -1)];
  const qualified = search.map((suffix) => `${name}.${suffix}`);
  const dotCount = name.split(".").length - 1;
  return dotCount >= ndots ? [name, ...qualified] : [...qualified, name];
}
