const block = (zones: readonly string[], lines: readonly string[]): string =>
  `${zones.map((zone) => `${zone}:53`).join(" ")} {\n${lines.map((line) => `    ${line}\n`).join("")}}\n`;

/**
 * The default Corefile, which is also the one in the `coredns` ConfigMap. Unlike kubeadm's
 * (cmd/kubeadm/app/phases/addons/dns/manifests.go) it forwards no queries, and opens no ports for health and metrics.
 */
export function defaultCorefile(domain: string, upstream?: string): string {
  const reverse = ["in-addr.arpa", "ip6.arpa"];
  const zones = [domain, ...reverse];
  const kubernetes = [
    "pods insecure",
    "ttl 5",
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

/** Whether the text is the unedited default Corefile, for whichever domain. */
export const isDefaultCorefile = (text: string): boolean =>
  text === defaultCorefile(/kubernetes (\S+)/.exec(text)?.[1] ?? "");

/** Builds a catch-all server block that forwards queries to `upstream` and caches the answers. */
export const forwardBlock = (upstream: string): string =>
  block(["."], ["errors", `forward . ${upstream}`, "cache 30", "loadbalance"]);
