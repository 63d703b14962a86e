/** The resources that nodes have allocated to their pods. Source: pkg/kubelet/allocation/allocation_manager.go. */
import type { Node, Pod } from "../../client/api.js";
import { type PodRejection, refusalOf } from "./admission.js";
import { readAllocationFromStatus, withAllocation } from "./resources.js";
import { NodeCapacity, needOf } from "./room.js";

interface AllocationsOptions {
  podsOn(node: string): readonly Pod[];
  /** Whether the node has accepted the pod, and still holds resources for it. */
  isHeld(pod: Pod): boolean;
  /** A node has more room than before. */
  onRoom(node: string): void;
}

export interface Allocations {
  /** Accepts the pod, or returns why not. */
  admit(pod: Pod, node: Node): PodRejection | undefined;
  /** Allocates the resources that a running pod now asks for, or returns why not. */
  resize(pod: Pod, node: Node): PodRejection | undefined;
  /** The pod has ended or is deleted. */
  release(pod: Pod): void;
  forgetNode(name: string): void;
}

export function createAllocations({ podsOn, isHeld, onRoom }: AllocationsOptions): Allocations {
  const rooms = new Map<string, NodeCapacity>();
  const roomOf = (name: string): NodeCapacity => {
    let room = rooms.get(name);
    if (!room) {
      room = new NodeCapacity();
      for (const pod of podsOn(name))
        if (isHeld(pod)) room.take(pod.metadata.uid ?? "", needOf(withAllocation(pod, readAllocationFromStatus(pod))));
      rooms.set(name, room);
    }
    return room;
  };
  const take = (pod: Pod, node: Node): PodRejection | undefined => {
    const room = roomOf(node.metadata.name ?? "");
    const need = needOf(pod);
    const refusal = refusalOf(pod, need, node, room);
    if (!refusal) room.take(pod.metadata.uid ?? "", need);
    return refusal;
  };
  return {
    admit: take,
    resize(pod, node) {
      const refusal = take(pod, node);
      if (!refusal) onRoom(node.metadata.name ?? "");
      return refusal;
    },
    release(pod) {
      const node = pod.spec?.nodeName ?? "";
      if (rooms.get(node)?.free(pod.metadata.uid ?? "")) onRoom(node);
    },
    forgetNode: (name) => void rooms.delete(name),
  };
}
