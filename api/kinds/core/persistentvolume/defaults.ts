/** Source: pkg/apis/core/v1 SetDefaults_PersistentVolume and the declared defaults of its sources. */

import type { PersistentVolume } from "../../schema/api/core.v1.js";
import { defaultSharedSources } from "../pod/defaults.js";
import { roundUpQuantities } from "../pod/resources.js";

export function persistentVolumeDefaults(object: PersistentVolume): void {
  object.status ??= {};
  if (!object.status.phase) object.status.phase = "Pending";
  object.spec ??= {};
  const spec = object.spec;
  if (!spec.persistentVolumeReclaimPolicy) spec.persistentVolumeReclaimPolicy = "Retain";
  spec.volumeMode ??= "Filesystem";
  defaultVolumeSource(spec);
}

/** Defaults for the spec of any volume, including the one in a VolumeAttachment. */
export function defaultVolumeSource(spec: PersistentVolume["spec"]): void {
  roundUpQuantities(spec.capacity);
  defaultSharedSources(spec);
}
