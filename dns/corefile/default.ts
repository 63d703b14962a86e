/** The settings from which the default Corefile is generated. */
interface DefaultCorefile {
  /** The cluster's domain, lower case, without the trailing dot. */
  readonly domain: string;
  /** The record TTL in seconds. */
  readonly ttl: number;
  readonly pods: "insecure" | "verified" | "disabled";
  /** The DNS servers for addresses outside the cluster, in the format of `forward`. */
  readonly upstream?: string;
}

export const DEFAULT_COREFILE: DefaultCorefile = { domain: "cluster.local", ttl: 5, pods: "insecure" };

const block = (zones: readonly string[], lines: readonly string[]): string =>
  `${zones.map((zone) => `${zone}:53`).join(" ")} {\n${lines.map((line) => `    ${line}\n`).join("")}}\n`;

/**
 * The default Corefile, which is also the one in the `coredns` ConfigMap. Unlike kubeadm's
 * (cmd/kubeadm/app/phases/addons/dns/manifests.go) it forwards no queries, and opens no ports for health and metrics.
 */
export function defaultCorefile({ domain, ttl, pods, upstream }: DefaultCorefile): string {
  const reverse = ["in-addr.arpa", "ip6.arpa"];
  const zones = [domain, ...reverse];
  const kubernetes = [
    `pods ${pods}`,
    `ttl ${ttl}`,
    ...(upstream === undefined ? [] : [`fallthrough ${reverse.join(" ")}`]),
  ];
  const forwardLines = upstream === undefined ? [] : [`forward . ${upstream}`];
  return block(zones, [
    "errors",
    `kubernetes ${zones.join(" ")} {`,
    ...kubernetes.map((line) => `    ${line}`),
    "}",
    ...forwardLines,
    "loadbalance",
  ]);
}

/** Builds a catch-all server block that forwards queries to `upstream` and caches the answers. */
export const forwardBlock = (upstream: string): string =>
  block(["."], ["errors", `forward . ${upstream}`, "cache 30", "loadbalance"]);
