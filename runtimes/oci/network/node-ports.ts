/**
 * Node ports, host ports and the kubelet's port are reachable at a node's own address and on its loopback, but the
 * kernel does not know them. Rules in the node's namespace therefore send those connections to the router, with an
 * alias in place of each of the two addresses. Pure.
 */

import type { Frontend } from "../../../kubelet/kube-proxy/index.js";
import { isLoopback } from "../../../simulation/kernel/loopback.js";
import { GATEWAY_ADDRESS } from "../../common/pod-link.js";

export const LOOPBACK_ADDRESS = "127.0.0.1";
const LOOPBACK_ALIAS = "169.254.1.2";

/**
 * Returns the address that the router uses for `address` when it talks to the pod or node at `own`. Loopback and `own`
 * need aliases, because the receiver would discard packets from those addresses.
 */
export function toAlias(address: string, own: string): string {
  if (isLoopback(address)) return LOOPBACK_ALIAS;
  return address === own ? GATEWAY_ADDRESS : address;
}

export function fromAlias(address: string, own: string): string {
  if (address === LOOPBACK_ALIAS) return LOOPBACK_ADDRESS;
  return address === GATEWAY_ADDRESS ? own : address;
}

/** Returns the nft script that replaces the node's table. */
export function planNodeRules(own: string, ports: readonly Frontend[]): string {
  const rules = [own, LOOPBACK_ADDRESS].flatMap((address) =>
    ["TCP", "UDP"].flatMap((protocol) => {
      const numbers = ports.filter((to) => to.address === address && to.protocol === protocol).map(({ port }) => port);
      if (numbers.length === 0) return [];
      const set = [...new Set(numbers)].sort().join(", ");
      return `ip daddr ${address} ${protocol.toLowerCase()} dport { ${set} } dnat to ${toAlias(address, own)}`;
    }),
  );
  return `
add table ip mockube
delete table ip mockube
table ip mockube {
  chain output {
    type nat hook output priority -100
    ${rules.join("\n")}
  }
  chain postrouting {
    type nat hook postrouting priority 100
    ip daddr { ${GATEWAY_ADDRESS}, ${LOOPBACK_ALIAS} } ct status dnat snat to ${own}
  }
}
`;
}
