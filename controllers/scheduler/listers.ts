import type * as storage from "../../api/kinds/schema/api/storage.v1.js";
import { memoize } from "../../api/machinery/memoize.js";
import type { PersistentVolume, PersistentVolumeClaim, VolumeAttachment } from "../../client/api.js";
import type { StorageClass } from "../volume/api.js";
import type { CapacityListers } from "./capacity.js";

/** Claims, volumes and classes as the scheduler sees them, including its own decisions that are not written yet. */
export interface VolumeListers extends CapacityListers, VolumeLimitListers {
  claim(namespace: string, name: string): PersistentVolumeClaim | undefined;
  volume(name: string): PersistentVolume | undefined;
  storageClass(name: string): StorageClass | undefined;
  /**
   * Returns candidate volumes for a claim, including all volumes of its class that are available or pre-bound to it.
   */
  volumesFor(claim: PersistentVolumeClaim): readonly PersistentVolume[];
  /** Whether a scheduled pod uses the claim. The key is `namespace/name`. */
  claimInUse(key: string): boolean;
}

/** Caches the lookups for one scheduling cycle, which repeats them for hundreds of nodes. */
export function withCache(listers: VolumeListers): VolumeListers {
  const claimsIn = memoize((namespace: string) => memoize((name: string) => listers.claim(namespace, name)));
  return {
    ...listers,
    claim: (namespace, name) => claimsIn(namespace)(name),
    volume: memoize(listers.volume),
    storageClass: memoize(listers.storageClass),
    volumesFor: memoize(listers.volumesFor),
    driver: memoize(listers.driver),
    capacities: memoize(listers.capacities),
  };
}

export type CSINode = storage.CSINode;

/** Looks up a node's CSINode, which has its drivers' volume limits, and its VolumeAttachments. */
export interface VolumeLimitListers {
  csiNode(node: string): CSINode | undefined;
  attachments(node: string): readonly VolumeAttachment[];
}
