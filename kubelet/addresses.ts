/** Finds the pod or the node that has an address. */

import { cidrContains, parseCIDRSloppy, parseIPSloppy } from "../api/machinery/ip.js";
import { NODES, type Node, PODS, type Pod } from "../client/api.js";
import type { Informers } from "../client/client.js";
import { isPodTerminal } from "../client/helpers/pod-util.js";

export interface Addresses {
  /** Finds the pod with this IP address, ignoring `hostNetwork` pods. */
  pod(address: string): Pod | undefined;
  node(address: string): Node | undefined;
  /** Finds the node that has this IP address, or that runs the pod with this IP address. */
  nodeOf(address: string): Node | undefined;
  nodeNamed(name: string | undefined): Node | undefined;
}

/** Whether an address is in a network such as `10.0.0.0/8`. */
export function isInCIDR(network: string, address: string): boolean {
  const range = parseCIDRSloppy(network);
  const ip = parseIPSloppy(address);
  return range !== undefined && ip !== undefined && ip.is4 === (range.bits === 32) && cidrContains(range, ip);
}

const BY_ADDRESS = "addresses/address";

/**
 * Returns the node's own InternalIP. A node in a remote cluster has two: first the address at which that cluster's API
 * server reaches the kubelet, and then its own (node/status.ts).
 */
export function internalAddress(node: Pick<Node, "status"> | undefined): string | undefined {
  const addresses = (node?.status?.addresses ?? []).flatMap(({ type, address }) =>
    type === "InternalIP" ? [address] : [],
  );
  return addresses.findLast((address) => !address.includes(":")) ?? addresses[0];
}

/**
 * Indexes pods and nodes by IP address. `findStartingPod` is the fallback for pods whose IP is allocated but not yet in
 * their status.
 */
export function createAddresses(
  informers: Informers,
  findStartingPod: (address: string) => { readonly namespace: string; readonly name: string } | undefined,
): Addresses {
  const pods = informers.informer<Pod>(PODS);
  const nodes = informers.informer<Node>(NODES);
  pods.addIndex(BY_ADDRESS, (pod) =>
    pod.spec.hostNetwork || isPodTerminal(pod)
      ? []
      : (pod.status?.podIPs?.flatMap(({ ip }) => ip ?? []) ?? (pod.status?.podIP ? [pod.status.podIP] : [])),
  );
  nodes.addIndex(
    BY_ADDRESS,
    ({ status }) => status?.addresses?.flatMap(({ type, address }) => (/IP$/.test(type) ? [address] : [])) ?? [],
  );
  const node = (address: string): Node | undefined => nodes.byIndex(BY_ADDRESS, address)[0];
  const nodeNamed = (name: string | undefined): Node | undefined =>
    name === undefined ? undefined : nodes.get("", name);
  const pod = (address: string): Pod | undefined => {
    const [indexed] = pods.byIndex(BY_ADDRESS, address);
    if (indexed || node(address)) return indexed;
    const starting = findStartingPod(address);
    const found = starting && pods.get(starting.namespace, starting.name);
    return found?.spec.hostNetwork ? undefined : found;
  };
  return { pod, node, nodeNamed, nodeOf: (address) => node(address) ?? nodeNamed(pod(address)?.spec.nodeName) };
}
