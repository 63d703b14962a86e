/** Lets a machine outside the cluster, such as a learner's, use the simulated network as a node does. */
import type { Duplex } from "node:stream";
import { NODES, type Node } from "../../client/api.js";
import { internalAddress } from "../../kubelet/network/address-owners.js";
import type { PlaneWith } from "../plane/types.js";
import type { SimulatedPods } from "../pods/simulated-pods.js";

export interface NodeNetwork extends Pick<SimulatedPods, "bindUdp"> {
  /** Returns the address of each node, by its name. */
  addresses(): ReadonlyMap<string, string>;
  connect(address: string, port: number, from: string): Promise<Duplex>;
}

/** The network of each `Cluster` that has simulated nodes. It is not part of the library's API. */
export const nodeNetworks = new WeakMap<object, NodeNetwork>();

export function registerNodeNetwork(
  cluster: object,
  { components: { pods }, api: { informers } }: PlaneWith<"api" | "components">,
): void {
  if (!pods) return;
  nodeNetworks.set(cluster, {
    connect: pods.streamingRuntime.connect,
    bindUdp: pods.bindUdp,
    addresses() {
      const addresses = new Map<string, string>();
      for (const node of informers.informer<Node>(NODES).list()) {
        const address = internalAddress(node);
        if (address) addresses.set(node.metadata.name ?? "", address);
      }
      return addresses;
    },
  });
}
