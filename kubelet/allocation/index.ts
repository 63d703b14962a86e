/** The resources that nodes have allocated to their pods. Source: pkg/kubelet/allocation/allocation_manager.go. */

import type { Features } from "../../api/kinds/releases/types.js";
import type { Node, Pod } from "../../client/api.js";
import { findRejection, type PodRejection } from "./admission.js";
import { computePodDemand, NodeCapacity } from "./node-capacity.js";
import { readAllocationFromStatus, withAllocation } from "./resources.js";

interface AllocationsOptions {
  readonly features: Features;
  podsOn(node: string): readonly Pod[];
  /** Whether the node has accepted the pod, and still holds resources for it. */
  isAdmitted(pod: Pod): boolean;
  /** Called when resources on a node may have become free. */
  onCapacityFreed(node: string): void;
}

export interface Allocations {
  /** Accepts the pod, or returns why not. */
  admit(pod: Pod, node: Node): PodRejection | undefined;
  /** Allocates the resources that a running pod now asks for, or returns why not. */
  resize(pod: Pod, node: Node): PodRejection | undefined;
  /** Frees the resources of a pod that has finished or was deleted. */
  release(pod: Pod): void;
  forgetNode(name: string): void;
}

export function createAllocations({ features, podsOn, isAdmitted, onCapacityFreed }: AllocationsOptions): Allocations {
  const capacities = new Map<string, NodeCapacity>();

  /** Returns a node's capacity. On first use, reserves the resources of the pods that the node has already admitted. */
  const capacityOf = (name: string): NodeCapacity => {
    const existing = capacities.get(name);
    if (existing) return existing;

    const capacity = new NodeCapacity();
    for (const pod of podsOn(name)) {
      if (!isAdmitted(pod)) continue;
      const allocatedPod = withAllocation(pod, readAllocationFromStatus(pod));
      capacity.reserve(pod.metadata.uid ?? "", computePodDemand(allocatedPod));
    }
    capacities.set(name, capacity);
    return capacity;
  };

  const allocate = (pod: Pod, node: Node): PodRejection | undefined => {
    const capacity = capacityOf(node.metadata.name ?? "");
    const demand = computePodDemand(pod);
    const rejection = findRejection(pod, demand, node, capacity, features);
    if (!rejection) capacity.reserve(pod.metadata.uid ?? "", demand);
    return rejection;
  };

  return {
    admit: allocate,
    resize(pod, node) {
      const rejection = allocate(pod, node);
      if (!rejection) onCapacityFreed(node.metadata.name ?? "");
      return rejection;
    },
    release(pod) {
      const node = pod.spec?.nodeName ?? "";
      const wasReleased = capacities.get(node)?.release(pod.metadata.uid ?? "");
      if (wasReleased) onCapacityFreed(node);
    },
    forgetNode: (name) => void capacities.delete(name),
  };
}
