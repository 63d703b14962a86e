/** Scores nodes by the storage that a pod's claims leave free. Pure. Source: plugins/volumebinding Score. */
import { quantityToNumber } from "../volume/amount.js";
import { claimClass, type PersistentVolumeClaim } from "../volume/api.js";
import { findCapacity, reportsCapacity } from "./capacity.js";
import type { NodeInfo } from "./node-info.js";
import type { VolumeChoice, VolumeListers } from "./volumes.js";

interface StorageUsage {
  requested: number;
  capacity: number;
}

/**
 * Sums the requested and available storage for each storage class. Claims that need a new volume are counted only if no
 * claim is matched to an existing volume.
 */
function sumUsage({ bindings, provisions }: VolumeChoice, node: NodeInfo, listers: VolumeListers): StorageUsage[] {
  const byClass = new Map<string, StorageUsage>();
  const addRequest = (claim: PersistentVolumeClaim): StorageUsage => {
    const usage = byClass.get(claimClass(claim)) ?? { requested: 0, capacity: 0 };
    usage.requested += quantityToNumber(claim.spec.resources?.requests?.storage);
    byClass.set(claimClass(claim), usage);
    return usage;
  };

  for (const { claim, volume } of bindings) {
    const usage = addRequest(claim);
    usage.capacity += quantityToNumber(volume.spec.capacity?.storage);
  }
  if (bindings.length > 0) return [...byClass.values()];

  for (const claim of provisions) {
    const storageClass = listers.storageClass(claimClass(claim));
    if (!storageClass || !reportsCapacity(storageClass, listers)) continue;
    const usage = addRequest(claim);
    usage.capacity = quantityToNumber(findCapacity(claim, storageClass, node.labels, listers)?.capacity);
  }
  return [...byClass.values()];
}

/** Returns the percentage of storage that stays free, averaged over the storage classes. */
export function scoreStorage(choice: VolumeChoice, node: NodeInfo, listers: VolumeListers): number {
  const scores = sumUsage(choice, node, listers).map(({ requested, capacity }) =>
    requested >= capacity ? 0 : 100 - Math.floor((requested * 100) / capacity),
  );
  return scores.length === 0 ? 0 : Math.round(scores.reduce((sum, score) => sum + score) / scores.length);
}
