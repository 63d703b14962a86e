import type { NetworkInterfaceInfo } from "node:os";
import { isWithin } from "../../kubelet/addresses.js";

/**
 * The address of this machine that the API server can reach. `servers`: its addresses as the cluster knows them;
 * `local`: the address from which this machine connects to it. An API server in a container is reached by a forwarded
 * port of this machine, and reaches this machine in the container's network. Pure.
 */
export function reachableAddress(
  servers: readonly string[],
  interfaces: readonly Pick<NetworkInterfaceInfo, "address" | "cidr">[],
  local: string,
): string {
  if (servers.some((server) => interfaces.some(({ address }) => address === server))) return local;
  const sameSubnet = interfaces.find(({ cidr }) => cidr !== null && servers.some((server) => isWithin(cidr, server)));
  return sameSubnet?.address ?? local;
}
