import { DEFAULT_CLUSTER_DOMAIN } from "../domain.js";

/**
 * Stands where kubeadm's Corefile has `forward`: see `ServerBlock.passesOn`. It is a comment so that the Corefile stays
 * valid for the real CoreDNS. Stored Corefiles contain this text, so it must not change.
 */
export const PASS_ON_COMMENT = "# mockube: pass on unanswered queries";

const REVERSE_ZONES = ["in-addr.arpa", "ip6.arpa"];

const block = (zones: readonly string[], lines: readonly string[]): string =>
  `${zones.map((zone) => `${zone}:53`).join(" ")} {\n${lines.map((line) => `    ${line}\n`).join("")}}\n`;

const kubernetesLines = (domain: string, ...properties: string[]): string[] => [
  `kubernetes ${domain} ${REVERSE_ZONES.join(" ")} {`,
  ...["pods insecure", "ttl 5", ...properties].map((line) => `    ${line}`),
  "}",
];

/**
 * The Corefile in the `coredns` ConfigMap of a new cluster. Like kubeadm's
 * (cmd/kubeadm/app/phases/addons/dns/manifests.go) it is one block for all names, but it forwards no queries, and opens
 * no ports for health and metrics.
 */
export const defaultCorefile = (domain: string): string =>
  block(["."], ["errors", ...kubernetesLines(domain), PASS_ON_COMMENT, "loadbalance"]);

/**
 * The default plugins in a block for only the cluster's zones. With `upstream`, it forwards the reverse lookups of
 * external addresses. Without, it is the text that earlier releases stored in the ConfigMap.
 */
export function clusterZonesBlock(domain: string, upstream?: string): string {
  const lines =
    upstream === undefined
      ? kubernetesLines(domain)
      : [...kubernetesLines(domain, `fallthrough ${REVERSE_ZONES.join(" ")}`), `forward . ${upstream}`];
  return block([domain, ...REVERSE_ZONES], ["errors", ...lines, "loadbalance"]);
}

/** Returns the domain of an unedited default Corefile of this or an earlier release, and undefined for other texts. */
export function domainOfDefaultCorefile(text: string): string | undefined {
  const domain = /kubernetes ([a-z0-9.-]+)/.exec(text)?.[1] ?? "";
  return text === defaultCorefile(domain) || text === clusterZonesBlock(DEFAULT_CLUSTER_DOMAIN) ? domain : undefined;
}

export const isDefaultCorefile = (text: string): boolean => domainOfDefaultCorefile(text) !== undefined;

/** Builds a catch-all server block that forwards queries to `upstream` and caches the answers. */
export const forwardBlock = (upstream: string): string =>
  block(["."], ["errors", `forward . ${upstream}`, "cache 30", "loadbalance"]);
