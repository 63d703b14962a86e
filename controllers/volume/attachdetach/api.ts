/** Types and indexes that the attach/detach controller and the attacher share. */
import type { PersistentVolume, VolumeAttachment } from "../../../client/api.js";
import { translateToCsi } from "../../../client/helpers/attachable-volumes.js";

/**
 * Indexes volumes by their unique name (driver and handle), as a Node's status lists it. Volumes with the same handle
 * share their attachments.
 */
export const BY_UNIQUE_NAME = "volumes.uniqueName";
export const uniqueNameKeys = (volume: PersistentVolume): string[] => {
  const attachable = translateToCsi(volume);
  return attachable ? [attachable.uniqueName] : [];
};

/** The indexes of attachments by their volume, and by their node. */
export const BY_VOLUME = "attachments.volume";
export const BY_NODE = "attachments.node";
export const volumeKeys = ({ spec }: VolumeAttachment): string[] =>
  spec.source.persistentVolumeName ? [spec.source.persistentVolumeName] : [];
export const nodeKeys = ({ spec }: VolumeAttachment): string[] => [spec.nodeName];
