/**
 * Validates PersistentVolumes and their updates. Sources: pkg/apis/core/validation ValidatePersistentVolume(Update),
 * pkg/volume/validation.
 */

import { posix } from "node:path";
import { type FieldError, forbidden, invalid, notSupported, required } from "../../../machinery/field.js";
import { goJson } from "../../../machinery/go-json.js";
import { isDNS1123Subdomain, nameIsDNSSubdomain } from "../../../machinery/names.js";
import type { Release } from "../../releases/types.js";
import { canonicalResourceList, type ResourceList, sortedQuantities } from "../../resource-list.js";
import type {
  NodeSelectorTerm,
  PersistentVolume,
  PersistentVolumeSpec,
  VolumeNodeAffinity,
} from "../../schema/api/core.v1.js";
import { errorsAt, FieldReport } from "../../validation/field-report.js";
import {
  FIELD_IS_IMMUTABLE,
  selectorHasInvalidLabelValue,
  validateImmutableType,
  validateKubeObjectMeta,
  validateKubeObjectMetaUpdate,
} from "../../validation/metadata.js";
import { BETA_TO_GA } from "../../validation/node-labels.js";
import { checkAccessModes, checkPositiveSize } from "../pod/claim.js";
import { unifiedDiff } from "../pod/diff.js";
import { internalEqual, showInternal, toInternalStruct } from "../pod/internal.js";
import { validateBasicResource } from "../pod/resources.js";
import { validateNodeSelector } from "../pod/scheduling.js";
import { VOLUME_MODES } from "../storage.js";
import { VOLUME_SOURCE_FIELDS, validateSources } from "./sources.js";

const RECLAIM_POLICIES = ["Delete", "Recycle", "Retain"];
const MOUNT_OPTIONS = "volume.beta.kubernetes.io/mount-options";
/** Sources that support mount options in the old annotation. */
const MOUNTABLE: readonly (keyof PersistentVolumeSpec)[] = [
  "gcePersistentDisk",
  "awsElasticBlockStore",
  "glusterfs",
  "nfs",
  "rbd",
  "quobyte",
  "iscsi",
  "cinder",
  "cephfs",
  "azureFile",
  "vsphereVolume",
  "azureDisk",
  "photonPersistentDisk",
];

function validateAccessModes(modes: readonly string[], path: string): FieldError[] {
  return modes.length > 0 ? errorsAt(path, (report) => checkAccessModes(modes, report)) : [required(path)];
}

/**
 * Validates a VolumeAttachment's inline volume. It must be a CSI volume, without fields that are used to bind claims.
 */
export function validateInlineVolumeSpec(spec: Partial<PersistentVolumeSpec>, path: string): FieldError[] {
  const inline = "in the context of inline volumes";
  const forbidField = (field: string): FieldError => forbidden(`${path}.${field}`, `may not be specified ${inline}`);
  const policy = spec.persistentVolumeReclaimPolicy;
  const mode = spec.volumeMode ?? "Filesystem";
  return [
    ...(spec.claimRef ? [forbidField("claimRef")] : []),
    ...(Object.keys(spec.capacity ?? {}).length > 0 ? [forbidField("capacity")] : []),
    ...(spec.csi ? [] : [required(`${path}.csi`, `has to be specified ${inline}`)]),
    ...validateAccessModes(spec.accessModes ?? [], `${path}.accessModes`),
    ...(policy && policy !== "Retain"
      ? [forbidden(`${path}.persistentVolumeReclaimPolicy`, `may only be Retain ${inline}`)]
      : []),
    ...(spec.nodeAffinity ? [forbidField("nodeAffinity")] : []),
    // Node affinity is ignored here, so a local volume always gets an error for missing node affinity.
    ...validateSources({ ...spec, nodeAffinity: undefined }, "", path),
    ...(recyclesRoot(spec) ? [forbidden(`${path}.persistentVolumeReclaimPolicy`, RECYCLES_ROOT)] : []),
    ...(spec.storageClassName ? [forbidField("storageClassName")] : []),
    ...(mode === "Filesystem"
      ? []
      : [forbidden(`${path}.volumeMode`, `may not specify volumeMode other than Filesystem ${inline}`)]),
  ];
}

const RECYCLES_ROOT = "may not be 'recycle' for a hostPath mount of '/'";
const recyclesRoot = (spec: Partial<PersistentVolumeSpec>): boolean =>
  spec.persistentVolumeReclaimPolicy === "Recycle" &&
  spec.hostPath != null &&
  posix.normalize(spec.hostPath.path || ".") === "/";

function validateMountOptions(object: PersistentVolume): FieldError[] {
  if (object.metadata.annotations?.[MOUNT_OPTIONS] === undefined || MOUNTABLE.some((source) => object.spec?.[source]))
    return [];
  return [forbidden(`metadata.annotations.${MOUNT_OPTIONS}`, "may not specify mount options for this volume type")];
}

function checkCapacity(capacity: ResourceList | undefined, report: FieldReport): void {
  const amounts = sortedQuantities(capacity);
  report.checkRequired("", amounts.length);
  if (amounts.length !== 1 || amounts[0][0] !== "storage")
    report.add(notSupported(report.path(), capacity && canonicalResourceList(capacity), ["storage"]));
  for (const [name, amount] of amounts) {
    const entry = report.at("", name);
    entry.add(validateBasicResource(amount, entry.path()));
    checkPositiveSize(amount, entry);
  }
}

function validateNodeAffinity(
  affinity: VolumeNodeAffinity | undefined,
  old: VolumeNodeAffinity | undefined,
): FieldError[] {
  if (!affinity) return [];
  const path = "spec.nodeAffinity.required";
  if (!affinity.required) return [required(path, "must specify required node constraints")];
  const hadInvalidValue = old?.required?.nodeSelectorTerms?.some(selectorHasInvalidLabelValue) ?? false;
  return validateNodeSelector(affinity.required, hadInvalidValue, path);
}

function validateSpec(volume: PersistentVolume, old?: PersistentVolume): FieldError[] {
  const spec = volume.spec ?? {};
  const report = new FieldReport("spec");
  report.add(validateAccessModes(spec.accessModes ?? [], "spec.accessModes"));
  checkCapacity(spec.capacity, report.at("capacity"));
  report.checkEnum("persistentVolumeReclaimPolicy", spec.persistentVolumeReclaimPolicy || undefined, RECLAIM_POLICIES);
  report.add(validateNodeAffinity(spec.nodeAffinity, old?.spec?.nodeAffinity));

  report.add(validateSources(spec, volume.metadata.name ?? ""));
  if (recyclesRoot(spec)) report.forbidden("persistentVolumeReclaimPolicy", RECYCLES_ROOT);
  report.checkFormat("storageClassName", spec.storageClassName || undefined, isDNS1123Subdomain);
  report.checkEnum("volumeMode", spec.volumeMode, VOLUME_MODES);

  const attributesClass = spec.volumeAttributesClassName;
  if (attributesClass === "") report.required("volumeAttributesClassName", "an empty string is disallowed");
  else report.checkFormat("volumeAttributesClassName", attributesClass, isDNS1123Subdomain);
  if (attributesClass != null && !spec.csi)
    report.required("csi", "has to be specified when using volumeAttributesClassName");
  return report.errors;
}

export const validatePersistentVolume = (object: PersistentVolume): FieldError[] => [
  ...validateSpec(object),
  ...validateMountOptions(object),
];

/** Converts the volume source to upstream's internal PersistentVolumeSource, with all fields in Go's order. */
function internalSource(spec: PersistentVolume["spec"], release: Release): Record<string, unknown> {
  const internalSpec = toInternalStruct("PersistentVolumeSpec", spec ?? {}, release);
  const names = new Set(VOLUME_SOURCE_FIELDS.map((field) => field.toLowerCase()));
  return Object.fromEntries(Object.entries(internalSpec).filter(([name]) => names.has(name.toLowerCase())));
}

const sourceOf = (spec: PersistentVolume["spec"]): object =>
  Object.fromEntries(VOLUME_SOURCE_FIELDS.map((field) => [field, spec?.[field]]));

/** Whether the affinity is unchanged, except that GA label names may replace beta names. */
function sameAffinity(affinity: VolumeNodeAffinity | undefined, old: VolumeNodeAffinity): boolean {
  const renamed: VolumeNodeAffinity = structuredClone(old);
  const terms: NodeSelectorTerm[] = renamed.required?.nodeSelectorTerms ?? [];
  for (const [i, term] of terms.entries()) {
    for (const list of ["matchExpressions", "matchFields"] as const) {
      for (const [j, requirement] of (term[list] ?? []).entries()) {
        const key = affinity?.required?.nodeSelectorTerms?.[i]?.[list]?.[j]?.key;
        // If the update uses the GA name of this label, rename the label in the copy too. A label without a GA name
        // maps to "".
        if ((BETA_TO_GA[requirement.key] ?? "") === (key ?? "")) requirement.key = key ?? "";
      }
    }
  }
  return internalEqual("*VolumeNodeAffinity", affinity, renamed);
}

/** The source is immutable, except that a CSI volume may gain a secret for expansion. */
function validateSameSource(spec: PersistentVolumeSpec, old: PersistentVolumeSpec, release: Release): FieldError[] {
  const mayAddSecret = old.csi && !old.csi.controllerExpandSecretRef;
  const compared =
    mayAddSecret && spec.csi ? { ...spec, csi: { ...spec.csi, controllerExpandSecretRef: undefined } } : spec;
  if (internalEqual("PersistentVolumeSpec", sourceOf(compared), sourceOf(old))) return [];
  const [before, after] = [old, compared].map((side) => goJson(internalSource(side, release), " "));
  const path = "spec.persistentvolumesource";
  return [forbidden(path, `${path} is immutable after creation\n${unifiedDiff(before, after)}`)];
}

export function validatePersistentVolumeUpdate(
  object: PersistentVolume,
  old: PersistentVolume,
  release: Release,
): FieldError[] {
  const spec = object.spec ?? {};
  const stored = old.spec ?? {};
  const contentErrors = (): FieldError[] => [
    ...validateKubeObjectMeta(object.metadata, false, nameIsDNSSubdomain),
    ...validateSpec(object, old),
  ];
  const errors = [
    ...contentErrors(),
    ...validateMountOptions(object),
    // Upstream reports these errors twice.
    ...contentErrors(),
    ...validateSameSource(spec, stored, release),
    ...validateImmutableType(spec.volumeMode, stored.volumeMode, "volumeMode"),
  ];
  if (stored.nodeAffinity && !sameAffinity(spec.nodeAffinity, stored.nodeAffinity)) {
    const shown = showInternal("VolumeNodeAffinity", spec.nodeAffinity);
    errors.push(invalid("nodeAffinity", shown, `${FIELD_IS_IMMUTABLE}, except for updating from beta label to GA`));
  }
  if (stored.volumeAttributesClassName != null && spec.volumeAttributesClassName == null)
    errors.push(forbidden("spec.volumeAttributesClassName", "update from non-nil value to nil is forbidden"));
  return errors;
}

export function validatePersistentVolumeStatusUpdate(object: PersistentVolume, old: PersistentVolume): FieldError[] {
  const errors = validateKubeObjectMetaUpdate(object.metadata, old.metadata);
  return object.metadata.resourceVersion ? errors : [...errors, required("resourceVersion")];
}
