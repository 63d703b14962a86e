import type * as core from "../../api/kinds/schema/api/core.v1.js";
import type { Pod } from "../../client/api.js";
import { claimNameOf } from "../volume/api.js";

/**
 * Returns a volume source's in-tree plugin and volume ID. azure-file and vsphere are left out, because attach limits
 * never apply to them.
 */
export function inTreeVolume(
  source: core.PersistentVolumeSpec | core.Volume,
): readonly [plugin: string, id: string] | undefined {
  // An EBS volume may be named with its zone, `aws://zone/id`.
  if (source.awsElasticBlockStore)
    return ["kubernetes.io/aws-ebs", source.awsElasticBlockStore.volumeID.replace(/^aws:\/\/.*\//, "")];
  if (source.gcePersistentDisk) return ["kubernetes.io/gce-pd", source.gcePersistentDisk.pdName];
  if (source.azureDisk) return ["kubernetes.io/azure-disk", source.azureDisk.diskURI];
  if (source.cinder) return ["kubernetes.io/cinder", source.cinder.volumeID];
  if (source.portworxVolume) return ["kubernetes.io/portworx-volume", source.portworxVolume.volumeID];
  return undefined;
}

/** Whether a pod's volume may need to be attached. */
export const mayNeedAttaching = (pod: Pod, volume: core.Volume): boolean =>
  claimNameOf(pod, volume) !== undefined || inTreeVolume(volume) !== undefined;
