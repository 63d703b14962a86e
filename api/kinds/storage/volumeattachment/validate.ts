/**
 * Validates new and updated VolumeAttachments. Source: pkg/apis/storage/validation ValidateVolumeAttachment(Update).
 */

import { type FieldError, forbidden, invalid, required, tooLong } from "../../../machinery/field.js";
import { byteLength, inclusiveRangeError, nameIsDNSSubdomain } from "../../../machinery/names.js";
import { validateInlineVolumeSpec } from "../../core/persistentvolume/validate.js";
import { internalEqual, toInternalStruct } from "../../core/pod/internal.js";
import { validateCSIDriverName } from "../../core/pod/volume-sources.js";
import { withFeatureRevision } from "../../releases/revised-errors.js";
import type {
  VolumeAttachment,
  VolumeAttachmentSource,
  VolumeAttachmentSpec,
  VolumeAttachmentStatus,
  VolumeError,
} from "../../schema/api/storage.v1.js";
import { validateDNS1123Subdomain } from "../../validation/core.js";
import { FIELD_IS_IMMUTABLE, validateKubeObjectMeta } from "../../validation/metadata.js";

const MAX_METADATA_BYTES = 256 * 1024;
const MAX_MESSAGE_BYTES = 1024;
const MAX_INT32 = 2 ** 31 - 1;
const SOURCE_PATH = "spec.source";
const ONE_SOURCE_MESSAGE = "must specify exactly one of inlineVolumeSpec and persistentVolumeName";

function validateSource(source: VolumeAttachmentSource): FieldError[] {
  const name = source.persistentVolumeName ?? undefined;
  const inline = source.inlineVolumeSpec ?? undefined;
  if (name === undefined && !inline) return [required(SOURCE_PATH, ONE_SOURCE_MESSAGE)];
  if (name !== undefined && inline) return [forbidden(SOURCE_PATH, ONE_SOURCE_MESSAGE)];
  if (inline) return validateInlineVolumeSpec(inline, `${SOURCE_PATH}.inlineVolumeSpec`);
  return name === ""
    ? [required(`${SOURCE_PATH}.persistentVolumeName`, "must specify non empty persistentVolumeName")]
    : [];
}

function validateError(error: VolumeError | undefined, field: string): FieldError[] {
  if (!error) return [];
  const errors: FieldError[] = [];
  if (byteLength(error.message ?? "") > MAX_MESSAGE_BYTES) {
    // Older Kubernetes versions enforce the same limit, but their error message names the limit for metadata.
    const olderError = tooLong(`${field}.message`, MAX_METADATA_BYTES);
    errors.push(
      withFeatureRevision("CorrectedValidationErrors", olderError, () =>
        tooLong(`${field}.message`, MAX_MESSAGE_BYTES),
      ),
    );
  }
  const code = error.errorCode ?? 0;
  if (code < 0) errors.push(invalid(`${field}.errorCode`, code, inclusiveRangeError(0, MAX_INT32)));
  return errors;
}

function validateStatus(status: Partial<VolumeAttachmentStatus>): FieldError[] {
  const size = Object.entries(status.attachmentMetadata ?? {}).reduce(
    (sum, [key, value]) => sum + byteLength(key) + byteLength(value),
    0,
  );
  return [
    ...(size > MAX_METADATA_BYTES ? [tooLong("status.attachmentMetadata", MAX_METADATA_BYTES)] : []),
    ...validateError(status.attachError ?? undefined, "status.attachError"),
    ...validateError(status.detachError ?? undefined, "status.detachError"),
  ];
}

export function validateVolumeAttachment(object: VolumeAttachment): FieldError[] {
  const spec: Partial<VolumeAttachmentSpec> = object.spec ?? {};
  const node = spec.nodeName ?? "";
  const volume = spec.source?.persistentVolumeName ?? undefined;
  return [
    ...validateCSIDriverName(spec.attacher, "spec.attacher"),
    ...validateSource(spec.source ?? {}),
    ...nameIsDNSSubdomain(node, false).map((text) => invalid("spec.nodeName", node, text)),
    ...validateStatus(object.status ?? {}),
    ...(volume === undefined ? [] : validateDNS1123Subdomain(volume, `${SOURCE_PATH}.persistentVolumeName`)),
  ];
}

/** Converts the spec to upstream's internal struct, for error messages. */
const internalSpec = (spec: Partial<VolumeAttachmentSpec>): object => ({
  Attacher: spec.attacher ?? "",
  Source: {
    PersistentVolumeName: spec.source?.persistentVolumeName ?? null,
    InlineVolumeSpec: spec.source?.inlineVolumeSpec
      ? toInternalStruct("PersistentVolumeSpec", spec.source.inlineVolumeSpec)
      : null,
  },
  NodeName: spec.nodeName ?? "",
});

/** Validates both regular updates and status updates. */
export function validateVolumeAttachmentUpdate(object: VolumeAttachment, old: VolumeAttachment): FieldError[] {
  const spec: Partial<VolumeAttachmentSpec> = object.spec ?? {};
  const oldSpec: Partial<VolumeAttachmentSpec> = old.spec ?? {};
  const isUnchanged =
    (spec.attacher ?? "") === (oldSpec.attacher ?? "") &&
    (spec.nodeName ?? "") === (oldSpec.nodeName ?? "") &&
    (spec.source?.persistentVolumeName ?? null) === (oldSpec.source?.persistentVolumeName ?? null) &&
    internalEqual("*PersistentVolumeSpec", spec.source?.inlineVolumeSpec, oldSpec.source?.inlineVolumeSpec);
  return [
    ...validateKubeObjectMeta(object.metadata, false, nameIsDNSSubdomain),
    ...validateVolumeAttachment(object),
    ...(isUnchanged ? [] : [invalid("spec", internalSpec(spec), FIELD_IS_IMMUTABLE)]),
  ];
}
