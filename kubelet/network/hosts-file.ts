/** Creates `/etc/hosts`. Source: kubelet_pods.go managedHostsFileContent, nodeHostsFileContent. */

import type { HostAlias } from "../../api/kinds/schema/api/core.v1.js";
import { joinLines } from "../../api/machinery/lines.js";
import type { Pod } from "../../client/api.js";
import type { PodHostname } from "./hostname.js";

const LOCAL = ["127.0.0.1\tlocalhost", "::1\tlocalhost ip6-localhost ip6-loopback"];

function aliasLines(aliases: readonly HostAlias[] = []): string[] {
  if (aliases.length === 0) return [];
  return [
    "",
    "# Entries added by HostAliases.",
    ...aliases.map(({ ip, hostnames = [] }) => `${ip}\t${hostnames.join("\t")}`),
  ];
}

/** Builds a simulated node's `/etc/hosts`, in the format that Docker writes for kind nodes. */
export const nodeHosts = (name: string | undefined, address: string | undefined): string =>
  joinLines([
    ...LOCAL,
    "fe00::\tip6-localnet",
    "ff00::\tip6-mcastprefix",
    "ff02::1\tip6-allnodes",
    "ff02::2\tip6-allrouters",
    `${address}\t${name}`,
  ]);

export function buildHostsFile(pod: Pod, { host, domain }: PodHostname): string {
  const { spec, status } = pod;
  if (spec.hostNetwork) {
    const aliases = aliasLines(spec.hostAliases);
    const aliasText = aliases.length > 0 ? joinLines(aliases) : "";
    return `# Kubernetes-managed hosts file (host network).\n${nodeHosts(spec.nodeName, status?.hostIP)}${aliasText}`;
  }
  const addresses = status?.podIPs ?? (status?.podIP ? [{ ip: status.podIP }] : []);
  return joinLines([
    "# Kubernetes-managed hosts file.",
    ...LOCAL,
    "fe00::0\tip6-localnet",
    "fe00::0\tip6-mcastprefix",
    "fe00::1\tip6-allnodes",
    "fe00::2\tip6-allrouters",
    ...addresses.map(({ ip }) => (domain ? `${ip}\t${host}.${domain}\t${host}` : `${ip}\t${host}`)),
    ...aliasLines(spec.hostAliases),
  ]);
}
