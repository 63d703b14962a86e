/** VolumeAttachment of storage.k8s.io/v1. Sources: pkg/registry/storage/volumeattachment, pkg/apis/storage. */

import { builtInKind } from "../../builtin.js";
import { defaultVolumeSource } from "../../core/persistentvolume/defaults.js";
import type { Kind } from "../../kind.js";
import { AGE_COLUMN, column, objectPrinter } from "../../printing.js";
import type { VolumeAttachment } from "../../schema/api/storage.v1.js";
import { FIXED_METADATA, statusView } from "../../status.js";
import { validateVolumeAttachment, validateVolumeAttachmentUpdate } from "./validate.js";

const COLUMNS = [
  {
    ...column(
      "Attacher",
      "string",
      "attacher indicates the name of the volume driver that MUST handle this request. This is the name returned by GetPluginName().",
    ),
    format: "name",
  },
  column("PV", "string", "persistentVolumeName represents the name of the persistent volume to attach."),
  column("Node", "string", "nodeName represents the node that the volume should be attached to."),
  column(
    "Attached",
    "boolean",
    "attached indicates the volume is successfully attached. This field must only be set by the entity completing the attach operation, i.e. the external-attacher.",
  ),
  AGE_COLUMN,
];

export const volumeAttachment: Kind<VolumeAttachment> = {
  ...builtInKind("storage.k8s.io/v1", "VolumeAttachment"),
  namespaced: false,
  defaults(object) {
    const inline = object.spec?.source?.inlineVolumeSpec;
    if (inline) defaultVolumeSource(inline);
  },
  validate: validateVolumeAttachment,
  validateUpdate: validateVolumeAttachmentUpdate,
  status: statusView({ ...FIXED_METADATA, validateUpdate: validateVolumeAttachmentUpdate }),
  allowUnconditionalUpdate: false,
  returnDeletedObject: true,
  printer: objectPrinter(COLUMNS, (attachment) => [
    attachment.spec?.attacher ?? "",
    attachment.spec?.source?.persistentVolumeName ?? "",
    attachment.spec?.nodeName ?? "",
    attachment.status?.attached ?? false,
  ]),
};
