/**
 * Checks whether a CSI driver has enough capacity for a new volume. Source: plugins/volumebinding/binder.go
 * hasEnoughCapacity.
 */
import { labelSelectorAsSelector } from "../../api/kinds/labels.js";
import type * as storage from "../../api/kinds/schema/api/storage.v1.js";
import type { CSIDriver, PersistentVolumeClaim } from "../../client/api.js";
import { quantityToNumber } from "../volume/amount.js";
import type { StorageClass } from "../volume/api.js";

export type CSIStorageCapacity = storage.CSIStorageCapacity;

/** The known capacity of the storage classes. */
export interface CapacityListers {
  driver(name: string): CSIDriver | undefined;
  /** Lists the capacities that CSI drivers have reported for a StorageClass. */
  capacities(className: string): readonly CSIStorageCapacity[];
}

/**
 * The largest volume that a capacity object allows, in bytes, or undefined if it reports no size. `maximumVolumeSize`
 * takes precedence over `capacity`.
 */
export function volumeLimit(capacity: CSIStorageCapacity): number | undefined {
  const limit = capacity.maximumVolumeSize ?? capacity.capacity;
  return limit === undefined || limit === null ? undefined : Math.ceil(quantityToNumber(limit));
}

/** Whether the storage is accessible from a node. A missing topology matches no node, and an empty one matches all. */
const nodeHasAccess = (capacity: CSIStorageCapacity, labels: Readonly<Record<string, string>>): boolean =>
  !!capacity.nodeTopology && labelSelectorAsSelector(capacity.nodeTopology).matches(labels);

/**
 * Whether the driver reports enough capacity for the claim. Drivers without `storageCapacity` always pass. As upstream,
 * each claim is checked on its own, so two claims can pass even if they do not fit together.
 */
export function hasEnoughCapacity(
  claim: PersistentVolumeClaim,
  storageClass: StorageClass,
  labels: Readonly<Record<string, string>>,
  listers: CapacityListers,
): boolean {
  const isChecked = claim.spec.resources?.requests?.storage !== undefined && reportsCapacity(storageClass, listers);
  return !isChecked || findCapacity(claim, storageClass, labels, listers) !== undefined;
}

export const reportsCapacity = ({ provisioner }: StorageClass, listers: CapacityListers): boolean =>
  listers.driver(provisioner)?.spec.storageCapacity === true;

/** Finds storage that a node with these labels can access, and that is large enough for the claim. */
export function findCapacity(
  claim: PersistentVolumeClaim,
  storageClass: StorageClass,
  labels: Readonly<Record<string, string>>,
  listers: CapacityListers,
): CSIStorageCapacity | undefined {
  const size = Math.ceil(quantityToNumber(claim.spec.resources?.requests?.storage));
  return listers.capacities(storageClass.metadata.name ?? "").find((capacity) => {
    const limit = volumeLimit(capacity);
    return limit !== undefined && limit >= size && nodeHasAccess(capacity, labels);
  });
}
