/**
 * PersistentVolumeClaim. Sources: pkg/registry/core/persistentvolumeclaim, pkg/api/persistentvolumeclaim,
 * pkg/apis/core.
 */

import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import { AGE_COLUMN, column, objectPrinter } from "../../printing.js";
import type { PersistentVolumeClaim } from "../../schema/api/core.v1.js";
import { statusView } from "../../status.js";
import { roundUpQuantities } from "../pod/resources.js";
import { claimSpecWarnings } from "../pod/warnings.js";
import { accessModesText, STORAGE_CLASS_ANNOTATION, storageClassOf } from "../storage.js";
import { enforceDataSourceCompatibility, normalizeDataSources } from "./data-source.js";
import { validateClaim, validateClaimStatusUpdate, validateClaimUpdate } from "./validate.js";

const COLUMNS = [
  column("Status", "string", "phase represents the current phase of PersistentVolumeClaim."),
  column("Volume", "string", "volumeName is the binding reference to the PersistentVolume backing this claim."),
  column("Capacity", "string", "capacity represents the actual resources of the underlying volume."),
  column(
    "Access Modes",
    "string",
    "accessModes contains the actual access modes the volume backing the PVC has. More info: https://kubernetes.io/docs/concepts/storage/persistent-volumes#access-modes-1",
  ),
  column("StorageClass", "string", "StorageClass of the pvc"),
  column("VolumeAttributesClass", "string", "VolumeAttributesClass of the pvc"),
  AGE_COLUMN,
  column(
    "VolumeMode",
    "string",
    "volumeMode defines what type of volume is required by the claim. Value of Filesystem is implied when not included in claim spec.",
    true,
  ),
];

function warnings(object: PersistentVolumeClaim): string[] {
  const result: string[] = [];
  if (object.metadata.annotations?.[STORAGE_CLASS_ANNOTATION] !== undefined)
    result.push(
      `metadata.annotations[${STORAGE_CLASS_ANNOTATION}]: deprecated since v1.8; use "storageClassName" attribute instead`,
    );
  return [...result, ...claimSpecWarnings(object.spec, "spec")];
}

export const persistentVolumeClaim: Kind<PersistentVolumeClaim> = {
  ...builtInKind("v1", "PersistentVolumeClaim"),
  shortNames: ["pvc"],
  namespaced: true,
  defaults(object) {
    object.status ??= {};
    if (!object.status.phase) object.status.phase = "Pending";
    object.spec ??= {};
    object.spec.volumeMode ??= "Filesystem";
    roundUpQuantities(object.spec.resources?.limits);
    roundUpQuantities(object.spec.resources?.requests);
    roundUpQuantities(object.status.capacity);
    roundUpQuantities(object.status.allocatedResources);
  },
  prepareForCreate(object) {
    object.status = {};
    enforceDataSourceCompatibility(object.spec);
    normalizeDataSources(object.spec);
  },
  readBack(object) {
    object.status = { phase: "Pending" };
  },
  prepareForUpdate(object, old) {
    object.status = old.status;
    enforceDataSourceCompatibility(object.spec, old.spec);
    normalizeDataSources(object.spec);
  },
  validate: validateClaim,
  validateUpdate: validateClaimUpdate,
  warnings,
  returnDeletedObject: true,
  status: statusView({ validateUpdate: validateClaimStatusUpdate }),
  printer: objectPrinter(COLUMNS, (claim) => {
    const bound = Boolean(claim.spec?.volumeName);
    return [
      claim.metadata.deletionTimestamp ? "Terminating" : (claim.status?.phase ?? ""),
      claim.spec?.volumeName ?? "",
      // A bound claim without a capacity, for example a Lost one, shows the zero quantity.
      bound ? String(claim.status?.capacity?.storage ?? "0") : "",
      bound ? accessModesText(claim.status?.accessModes) : "",
      storageClassOf(claim),
      claim.spec?.volumeAttributesClassName ?? "<unset>",
      claim.spec?.volumeMode ?? "<unset>",
    ];
  }),
};
