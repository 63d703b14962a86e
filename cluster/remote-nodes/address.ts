import type { NetworkInterfaceInfo } from "node:os";
import { isInCIDR } from "../../kubelet/addresses.js";

/**
 * Picks a local IP address that the API server can connect to. `servers` are the API server's advertised addresses. The
 * default is `local`, the source address of our connections to it. That does not work for an API server in a container,
 * which we reach through a forwarded port. So unless the server runs on this machine, an interface in its subnet is
 * preferred. Pure.
 */
export function reachableAddress(
  servers: readonly string[],
  interfaces: readonly Pick<NetworkInterfaceInfo, "address" | "cidr">[],
  local: string,
): string {
  if (servers.some((server) => interfaces.some(({ address }) => address === server))) return local;
  const sameSubnet = interfaces.find(({ cidr }) => cidr !== null && servers.some((server) => isInCIDR(cidr, server)));
  return sameSubnet?.address ?? local;
}
