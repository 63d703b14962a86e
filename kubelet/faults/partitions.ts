/** Decides whether a fault drops the packets between two parties. Pure. All networks and the kubelets follow it. */

/** One end of a path. All fields are unset for DNS, the built-in proxies and clients on the host. */
export interface Party {
  readonly node?: string | undefined;
  /** The UID of the pod. Unset for the node itself, its kubelet and its `hostNetwork` pods. */
  readonly pod?: string | undefined;
  readonly isApiServer?: boolean;
  readonly isPoweredOff?: boolean;
}

export interface PartitionSide {
  /** Each includes its pods. */
  readonly nodes: readonly string[];
  /** By UID. */
  readonly pods: readonly string[];
  readonly hasApiServer: boolean;
}

export interface Partition {
  readonly near: PartitionSide;
  /** Undefined stands for everything else. */
  readonly far: PartitionSide | undefined;
}

/** A pod that is named belongs to that side, even if its node is on the other. */
function sideOf({ near, far }: Partition, { node = "", pod = "", isApiServer }: Party): "near" | "far" | undefined {
  if (near.pods.includes(pod)) return "near";
  if (far?.pods.includes(pod)) return "far";
  const isOn = (side: PartitionSide): boolean => (isApiServer ? side.hasApiServer : side.nodes.includes(node));
  if (isOn(near)) return "near";
  return !far || isOn(far) ? "far" : undefined;
}

export function dropsPackets(partitions: readonly Partition[], a: Party, b: Party): boolean {
  if (a.isPoweredOff || b.isPoweredOff) return true;
  return partitions.some((partition) => {
    const sides = [sideOf(partition, a), sideOf(partition, b)];
    return sides.includes("near") && sides.includes("far");
  });
}
