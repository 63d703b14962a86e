/** Gives the scheduler access to CSIDrivers, CSIStorageCapacities, CSINodes and VolumeAttachments. */

import { CSI_NODES, type CSIDriver, type VolumeAttachment } from "../../client/api.js";
import { CHANGES_ONLY, type Informers } from "../../client/client.js";
import type { CapacityListers, CSIStorageCapacity } from "./capacity.js";
import { type ClusterChangeListener, changeHandlers } from "./hints.js";
import type { VolumeLimitListers } from "./listers.js";

const storageResource = (resource: string) => ({ group: "storage.k8s.io", version: "v1", resource });
const DRIVERS = storageResource("csidrivers");
const CAPACITIES = storageResource("csistoragecapacities");
const ATTACHMENTS = storageResource("volumeattachments");
const BY_CLASS = "scheduler.class";
const BY_NODE = "scheduler.node";

export function csiListers(informers: Informers): CapacityListers & VolumeLimitListers {
  const drivers = informers.informer<CSIDriver>(DRIVERS);
  const capacities = informers.informer<CSIStorageCapacity>(CAPACITIES);
  const nodes = informers.informer(CSI_NODES);
  const attachments = informers.informer<VolumeAttachment>(ATTACHMENTS);
  capacities.addIndex(BY_CLASS, (capacity) => [capacity.storageClassName]);
  attachments.addIndex(BY_NODE, (attachment) => [attachment.spec.nodeName]);
  return {
    driver: (name) => drivers.get("", name),
    capacities: (className) => capacities.byIndex(BY_CLASS, className),
    csiNode: (name) => nodes.get("", name),
    attachments: (node) => attachments.byIndex(BY_NODE, node),
  };
}

/** Watches CSIDrivers, CSIStorageCapacities, CSINodes and VolumeAttachments. */
export const watchCsi = (informers: Informers, onChange: ClusterChangeListener): (() => void)[] => [
  informers.informer<CSIDriver>(DRIVERS).handle(changeHandlers("Driver", onChange), CHANGES_ONLY),
  informers.informer<CSIStorageCapacity>(CAPACITIES).handle(changeHandlers("Capacity", onChange), CHANGES_ONLY),
  informers.informer(CSI_NODES).handle(changeHandlers("CSINode", onChange), CHANGES_ONLY),
  informers.informer<VolumeAttachment>(ATTACHMENTS).handle(changeHandlers("Attachment", onChange), CHANGES_ONLY),
];
