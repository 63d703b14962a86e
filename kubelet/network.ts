/**
 * Allocates IP addresses for nodes and pods. Each node gets an address in 172.18.0.0/16, and a /24 for its pods; a
 * further /24 is added when that is full. As in host-local IPAM, a freed pod address is reused as late as possible, so
 * that a stale DNS answer does not point to another pod.
 */
import { createSubnets } from "./subnets.js";

export interface AddressAllocator {
  /** The node's own address; it stays the same while the node exists. */
  nodeIP(node: string): string;
  /** Assigns the node a /24 for its pods, preferring `wanted` if it is free. Returns undefined if no subnet is left. */
  podCIDR(node: string, wanted?: string): string | undefined;
  /** Allocates a pod IP, or returns the pod's existing IP. Returns undefined if all addresses are in use. */
  allocate(node: string, podUID: string): string | undefined;
  /** Marks a pod's address as used, so that it is not given to another pod after a restart. */
  adopt(podUID: string, ip: string): void;
  /** Marks a node's address as used. */
  adoptNode(node: string, ip: string): void;
  release(podUID: string): void;
  releaseNode(node: string): void;
}

const FIRST_HOST = 2;
const LAST_HOST = 254;
const HOSTS_PER_SUBNET = LAST_HOST - FIRST_HOST + 1;

/** Gives out the lowest free number. */
class NumberPool {
  private readonly taken = new Set<number>();
  private next = 0;

  take(): number {
    while (this.taken.has(this.next)) this.next++;
    this.taken.add(this.next);
    return this.next++;
  }
  /** Reserves a number. Returns false if it is already in use. */
  claim(number: number): boolean {
    if (this.taken.has(number)) return false;
    this.taken.add(number);
    return true;
  }
  release(number: number): void {
    this.taken.delete(number);
    this.next = Math.min(this.next, number);
  }
}

const nodeAddress = (number: number): string =>
  `172.18.${Math.floor(number / HOSTS_PER_SUBNET)}.${FIRST_HOST + (number % HOSTS_PER_SUBNET)}`;
function nodeNumber(ip: string): number | undefined {
  const [, block, host] = /^172\.18\.(\d+)\.(\d+)$/.exec(ip)?.map(Number) ?? [];
  return host >= FIRST_HOST && host <= LAST_HOST ? block * HOSTS_PER_SUBNET + host - FIRST_HOST : undefined;
}

/** Creates the address allocator. `services` is the Service CIDR. */
export function createNetwork(services?: string): AddressAllocator {
  const ranges = createSubnets(services);
  const nodeIPs = new Map<string, string>();
  const nodeNumbers = new NumberPool();
  /** Each node's subnet prefixes, such as `10.244.7`. */
  const subnetsByNode = new Map<string, string[]>();
  const subnetNumbers = new NumberPool();
  const ipByPod = new Map<string, string>();
  const podByIP = new Map<string, string>();
  /** The host number at which the next search of each subnet begins. */
  const nextHostBySubnet = new Map<string, number>();

  const addSubnet = (node: string, subnet: string): string => {
    subnetsByNode.set(node, [...(subnetsByNode.get(node) ?? []), subnet]);
    return subnet;
  };
  const allocateSubnet = (node: string): string | undefined => {
    const number = subnetNumbers.take();
    if (number < ranges.count) return addSubnet(node, ranges.prefixOf(number));
    subnetNumbers.release(number);
    return undefined;
  };
  /** Returns the node's subnet at `index`, allocating a new subnet if there is none. */
  const getOrAddSubnet = (node: string, index: number): string | undefined =>
    subnetsByNode.get(node)?.[index] ?? allocateSubnet(node);
  /**
   * Reserves a subnet and returns whether the node may use it. A subnet outside mockube's ranges, as an external
   * controller manager may assign, is accepted unless it is in 10.0.0.0/8.
   */
  const claimSubnet = (prefix: string): boolean => {
    const number = ranges.numberOf(prefix);
    return number === undefined ? !prefix.startsWith("10.") : subnetNumbers.claim(number);
  };
  const findFreeAddress = (prefix: string): string | undefined => {
    const from = nextHostBySubnet.get(prefix) ?? FIRST_HOST;
    for (let i = 0; i < HOSTS_PER_SUBNET; i++) {
      const host = FIRST_HOST + ((from - FIRST_HOST + i) % HOSTS_PER_SUBNET);
      const ip = `${prefix}.${host}`;
      if (podByIP.has(ip)) continue;
      nextHostBySubnet.set(prefix, host === LAST_HOST ? FIRST_HOST : host + 1);
      return ip;
    }
    return undefined;
  };

  return {
    nodeIP(node) {
      const assigned = nodeIPs.get(node);
      if (assigned) return assigned;
      const number = nodeNumbers.take();
      const ip = nodeAddress(number);
      if (number >= 256 * HOSTS_PER_SUBNET) {
        nodeNumbers.release(number);
        throw new Error("no free node address in 172.18.0.0/16");
      }
      nodeIPs.set(node, ip);
      return ip;
    },
    podCIDR(node, wanted) {
      const prefix = wanted?.endsWith(".0/24") ? wanted.slice(0, -".0/24".length) : undefined;
      if (prefix !== undefined && !subnetsByNode.has(node) && claimSubnet(prefix)) addSubnet(node, prefix);
      const firstSubnet = getOrAddSubnet(node, 0);
      return firstSubnet && `${firstSubnet}.0/24`;
    },
    allocate(node, podUID) {
      const assigned = ipByPod.get(podUID);
      if (assigned) return assigned;
      let ip: string | undefined;
      // Keep trying subnets, because even a newly added one can be full. Its addresses may be held by pods from before
      // a restart, or by pods of a deleted node.
      for (let index = 0; ip === undefined; index++) {
        const subnet = getOrAddSubnet(node, index);
        if (subnet === undefined) return undefined;
        ip = findFreeAddress(subnet);
      }
      ipByPod.set(podUID, ip);
      podByIP.set(ip, podUID);
      return ip;
    },
    adopt(podUID, ip) {
      if (ipByPod.has(podUID) || podByIP.has(ip)) return;
      ipByPod.set(podUID, ip);
      podByIP.set(ip, podUID);
    },
    adoptNode(node, ip) {
      const number = nodeNumber(ip);
      if (nodeIPs.has(node) || (number !== undefined && !nodeNumbers.claim(number))) return;
      nodeIPs.set(node, ip);
    },
    release(podUID) {
      const ip = ipByPod.get(podUID);
      if (ip === undefined) return;
      ipByPod.delete(podUID);
      if (podByIP.get(ip) === podUID) podByIP.delete(ip);
    },
    releaseNode(node) {
      const number = nodeNumber(nodeIPs.get(node) ?? "");
      if (number !== undefined) nodeNumbers.release(number);
      nodeIPs.delete(node);
      // Free the node's subnets. Addresses that pods still hold in them stay reserved individually.
      for (const prefix of subnetsByNode.get(node) ?? []) {
        const number = ranges.numberOf(prefix);
        if (number !== undefined) subnetNumbers.release(number);
      }
      subnetsByNode.delete(node);
    },
  };
}
