/** Whether a driver has room for a new volume. Pure. Source: plugins/volumebinding/binder.go hasEnoughCapacity. */
import { labelSelectorAsSelector } from "../../api/kinds/labels.js";
import type * as storage from "../../api/kinds/schema/api/storage.v1.js";
import type { CSIDriver } from "../../client/api.js";
import { amount } from "../volume/amount.js";
import type { PersistentVolumeClaim, StorageClass } from "../volume/api.js";

export type CSIStorageCapacity = storage.CSIStorageCapacity;

/** The known capacity of the storage classes. */
export interface CapacityListers {
  driver(name: string): CSIDriver | undefined;
  /** What drivers have reported for a class, on all nodes. */
  capacities(className: string): readonly CSIStorageCapacity[];
}

/**
 * The largest volume that a capacity object allows, in bytes; undefined if it has no limit. The maximum volume size is
 * more precise than the capacity.
 */
export function volumeLimit(capacity: CSIStorageCapacity): number | undefined {
  const limit = capacity.maximumVolumeSize ?? capacity.capacity;
  return limit === undefined || limit === null ? undefined : Math.ceil(amount(limit));
}

/** Whether the storage is accessible from a node. A missing topology matches no node, and an empty one matches all. */
const nodeHasAccess = (capacity: CSIStorageCapacity, labels: Readonly<Record<string, string>>): boolean =>
  !!capacity.nodeTopology && labelSelectorAsSelector(capacity.nodeTopology).matches(labels);

/**
 * Whether the driver reports enough capacity for the claim. Drivers without `storageCapacity` always pass. As upstream,
 * claims are checked individually, so two claims may pass although they do not fit together.
 */
export function hasEnoughCapacity(
  claim: PersistentVolumeClaim,
  storageClass: StorageClass,
  labels: Readonly<Record<string, string>>,
  listers: CapacityListers,
): boolean {
  const requested = claim.spec.resources?.requests?.storage;
  if (requested === undefined || !listers.driver(storageClass.provisioner)?.spec.storageCapacity) return true;
  const size = Math.ceil(amount(requested));
  return listers
    .capacities(storageClass.metadata.name ?? "")
    .some((capacity) => (volumeLimit(capacity) ?? -1) >= size && nodeHasAccess(capacity, labels));
}
