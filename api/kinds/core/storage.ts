/** Helpers for PersistentVolumes and claims. Source: pkg/apis/core/helper. */
import type { PersistentVolume, PersistentVolumeClaim } from "../schema/api/core.v1.js";

export const STORAGE_CLASS_ANNOTATION = "volume.beta.kubernetes.io/storage-class";
export const ACCESS_MODES = ["ReadOnlyMany", "ReadWriteMany", "ReadWriteOnce", "ReadWriteOncePod"];
export const VOLUME_MODES = ["Block", "Filesystem"];

const ACCESS_MODE_ABBREVIATIONS: readonly (readonly [string, string])[] = [
  ["ReadWriteOnce", "RWO"],
  ["ReadOnlyMany", "ROX"],
  ["ReadWriteMany", "RWX"],
  ["ReadWriteOncePod", "RWOP"],
];

/** Abbreviates access modes in a fixed order, as in `RWO,ROX`. */
export const accessModesText = (modes: readonly string[] | undefined): string =>
  ACCESS_MODE_ABBREVIATIONS.filter(([mode]) => modes?.includes(mode))
    .map(([, short]) => short)
    .join(",");

/** Returns the class of a volume or claim: the beta annotation takes precedence over the field. */
export const storageClassOf = (object: PersistentVolume | PersistentVolumeClaim): string =>
  object.metadata.annotations?.[STORAGE_CLASS_ANNOTATION] ?? object.spec?.storageClassName ?? "";
