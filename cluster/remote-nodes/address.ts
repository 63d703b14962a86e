import type { NetworkInterfaceInfo } from "node:os";
import { isInCIDR } from "../../kubelet/addresses.js";

/**
 * Picks a local address that the API server can reach. `servers` are the API server's advertised addresses, and `local`
 * is the source address of our connections to it. A containerized API server is reached through a forwarded port, but
 * must connect back through the container network. Pure.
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
