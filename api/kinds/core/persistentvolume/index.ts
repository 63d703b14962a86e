/** PersistentVolume. Sources: pkg/registry/core/persistentvolume, pkg/api/persistentvolume, pkg/apis/core. */

import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import { AGE_COLUMN, column, objectPrinter } from "../../printing.js";
import type { NodeSelectorTerm, PersistentVolume, PersistentVolumeSpec } from "../../schema/api/core.v1.js";
import { statusView } from "../../status.js";
import { formatTime } from "../../time.js";
import { warningsForNodeSelectorTerm } from "../../validation/node-labels.js";
import { accessModesText, STORAGE_CLASS_ANNOTATION, storageClassOf } from "../storage.js";
import { persistentVolumeDefaults } from "./defaults.js";
import {
  validatePersistentVolume,
  validatePersistentVolumeStatusUpdate,
  validatePersistentVolumeUpdate,
} from "./validate.js";

const COLUMNS = [
  column(
    "Capacity",
    "string",
    "capacity is the description of the persistent volume's resources and capacity. More info: https://kubernetes.io/docs/concepts/storage/persistent-volumes#capacity",
  ),
  column(
    "Access Modes",
    "string",
    "accessModes contains all ways the volume can be mounted. More info: https://kubernetes.io/docs/concepts/storage/persistent-volumes#access-modes",
  ),
  column(
    "Reclaim Policy",
    "string",
    "persistentVolumeReclaimPolicy defines what happens to a persistent volume when released from its claim. Valid options are Retain (default for manually created PersistentVolumes), Delete (default for dynamically provisioned PersistentVolumes), and Recycle (deprecated). Recycle must be supported by the volume plugin underlying this PersistentVolume. More info: https://kubernetes.io/docs/concepts/storage/persistent-volumes#reclaiming",
  ),
  column(
    "Status",
    "string",
    "phase indicates if a volume is available, bound to a claim, or released by a claim. More info: https://kubernetes.io/docs/concepts/storage/persistent-volumes#phase",
  ),
  column(
    "Claim",
    "string",
    "claimRef is part of a bi-directional binding between PersistentVolume and PersistentVolumeClaim. Expected to be non-nil when bound. claim.VolumeName is the authoritative bind between PV and PVC. More info: https://kubernetes.io/docs/concepts/storage/persistent-volumes#binding",
  ),
  column("StorageClass", "string", "StorageClass of the pv"),
  column("VolumeAttributesClass", "string", "VolumeAttributesClass of the pv"),
  column(
    "Reason",
    "string",
    "reason is a brief CamelCase string that describes any failure and is meant for machine parsing and tidy display in the CLI.",
  ),
  AGE_COLUMN,
  column(
    "VolumeMode",
    "string",
    "volumeMode defines if a volume is intended to be used with a formatted filesystem or to remain in raw block state. Value of Filesystem is implied when not included in spec.",
    true,
  ),
];

const DEPRECATED_ANNOTATIONS: Readonly<Record<string, string>> = {
  [STORAGE_CLASS_ANNOTATION]: 'deprecated since v1.8; use "storageClassName" attribute instead',
  "volume.beta.kubernetes.io/mount-options": 'deprecated since v1.31; use "mountOptions" attribute instead',
};
const DEPRECATED_PLUGINS: readonly (readonly [field: keyof PersistentVolumeSpec, shown: string, text: string])[] = [
  ["cephfs", "cephfs", "deprecated in v1.28, non-functional in v1.31+"],
  ["photonPersistentDisk", "photonPersistentDisk", "deprecated in v1.11, non-functional in v1.16+"],
  ["scaleIO", "scaleIO", "deprecated in v1.16, non-functional in v1.22+"],
  ["storageos", "storageOS", "deprecated in v1.22, non-functional in v1.25+"],
  ["glusterfs", "glusterfs", "deprecated in v1.25, non-functional in v1.26+"],
  ["rbd", "rbd", "deprecated in v1.28, non-functional in v1.31+"],
];

function warnings(object: PersistentVolume): string[] {
  const spec = object.spec ?? {};
  const result = Object.entries(DEPRECATED_ANNOTATIONS)
    .filter(([key]) => object.metadata.annotations?.[key] !== undefined)
    .map(([key, text]) => `metadata.annotations[${key}]: ${text}`);
  if (spec.persistentVolumeReclaimPolicy === "Recycle")
    result.push(
      "spec.persistentVolumeReclaimPolicy: The Recycle reclaim policy is deprecated. Instead, the recommended approach is to use dynamic provisioning.",
    );

  const terms: NodeSelectorTerm[] = spec.nodeAffinity?.required?.nodeSelectorTerms ?? [];
  const affinityWarnings = terms.flatMap((term, i) =>
    warningsForNodeSelectorTerm(term, `spec.nodeAffinity.required.nodeSelectorTerms[${i}]`),
  );
  const pluginWarnings = DEPRECATED_PLUGINS.filter(([field]) => spec[field]).map(
    ([, shown, text]) => `spec.${shown}: ${text}`,
  );
  return [...result, ...affinityWarnings, ...pluginWarnings];
}

/** Tracks when the phase last changed, unless the client has sent a new time itself. */
function defaultPhaseTransitionTime(object: PersistentVolume, old: PersistentVolume, now: number): void {
  object.status ??= {};
  const { status } = object;
  const storedTime = old.status?.lastPhaseTransitionTime;
  if (status.lastPhaseTransitionTime != null && status.lastPhaseTransitionTime !== storedTime) return;
  const time = status.phase === old.status?.phase ? storedTime : formatTime(now);
  if (time != null) status.lastPhaseTransitionTime = time;
}

export const persistentVolume: Kind<PersistentVolume> = {
  ...builtInKind("v1", "PersistentVolume"),
  shortNames: ["pv"],
  namespaced: false,
  defaults: persistentVolumeDefaults,
  prepareForCreate(object, ctx) {
    object.status = { phase: "Pending", lastPhaseTransitionTime: formatTime(ctx.now) };
  },
  validate: validatePersistentVolume,
  validateUpdate: validatePersistentVolumeUpdate,
  warnings,
  returnDeletedObject: true,
  status: statusView({
    prepareForUpdate: (object, old, ctx) => defaultPhaseTransitionTime(object, old, ctx.now),
    validateUpdate: validatePersistentVolumeStatusUpdate,
  }),
  printer: objectPrinter(COLUMNS, (volume) => [
    String(volume.spec?.capacity?.storage ?? "0"),
    accessModesText(volume.spec?.accessModes),
    volume.spec?.persistentVolumeReclaimPolicy ?? "",
    volume.metadata.deletionTimestamp ? "Terminating" : (volume.status?.phase ?? ""),
    volume.spec?.claimRef ? `${volume.spec.claimRef.namespace ?? ""}/${volume.spec.claimRef.name ?? ""}` : "",
    storageClassOf(volume),
    volume.spec?.volumeAttributesClassName ?? "<unset>",
    volume.status?.reason ?? "",
    volume.spec?.volumeMode ?? "<unset>",
  ]),
};
