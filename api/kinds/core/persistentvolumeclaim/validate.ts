/** Validates claims, their updates and their status. Source: pkg/apis/core/validation ValidatePersistentVolumeClaim. */

import { byEntryKey } from "../../../machinery/compare.js";
import { type FieldError, forbidden, notSupported, notSupportedText, required } from "../../../machinery/field.js";
import { nameIsDNSSubdomain } from "../../../machinery/names.js";
import { compareQuantity } from "../../../machinery/quantity.js";
import { quantityOf, sortedQuantities } from "../../resource-list.js";
import type { PersistentVolumeClaim } from "../../schema/api/core.v1.js";
import { validateQualifiedName } from "../../validation/core.js";
import {
  validateImmutableField,
  validateImmutableType,
  validateKubeObjectMeta,
  validateKubeObjectMetaUpdate,
} from "../../validation/metadata.js";
import { claimOptions, validateClaimSpec } from "../pod/claim.js";
import { internalDiff, internalEqual } from "../pod/internal.js";
import { isNativeResource, validateBasicResource, validateResourceQuantity } from "../pod/resources.js";
import { STORAGE_CLASS_ANNOTATION } from "../storage.js";

const RESIZE_STATUSES = [
  "ControllerResizeInProgress",
  "ControllerResizeInfeasible",
  "NodeResizeInProgress",
  "NodeResizeInfeasible",
  "NodeResizePending",
];

export const validateClaim = (object: PersistentVolumeClaim): FieldError[] =>
  validateClaimSpec(object.spec ?? {}, "spec");

const annotatedClass = ({ metadata }: PersistentVolumeClaim): string | undefined =>
  metadata.annotations?.[STORAGE_CLASS_ANNOTATION];

const requestedSize = ({ spec }: PersistentVolumeClaim): string =>
  quantityOf(spec?.resources?.requests, "storage") ?? "0";

/** Whether an update sets the class field for the first time, without contradicting the stored annotation. */
function setsFirstClass(claim: PersistentVolumeClaim, old: PersistentVolumeClaim): boolean {
  const name = claim.spec?.storageClassName;
  return name != null && old.spec?.storageClassName == null && (annotatedClass(old) ?? name) === name;
}

function validateClassAnnotation(claim: PersistentVolumeClaim, old: PersistentVolumeClaim): FieldError[] {
  const isMovedToField = annotatedClass(claim) === undefined && setsFirstClass(claim, old);
  if (isMovedToField) return [];
  return validateImmutableField(
    annotatedClass(claim) ?? "",
    annotatedClass(old) ?? "",
    `metadata.annotations.${STORAGE_CLASS_ANNOTATION}`,
  );
}

/** Rejects all changes but binding, a first storage class, and the size and attributes class of a bound claim. */
function validateFixedFields(claim: PersistentVolumeClaim, old: PersistentVolumeClaim): FieldError[] {
  const { volumeName, resources } = claim.spec ?? {};
  const isBound = claim.status?.phase === "Bound";
  const before = { ...old.spec, volumeName: old.spec?.volumeName || volumeName };
  const after = {
    ...claim.spec,
    ...(setsFirstClass(claim, old) && { storageClassName: undefined }),
    ...(isBound && { volumeAttributesClassName: before.volumeAttributesClassName }),
    ...(isBound &&
      resources?.requests && {
        resources: { ...resources, requests: { ...resources.requests, storage: requestedSize(old) } },
      }),
  };
  if (internalEqual("PersistentVolumeClaimSpec", before, after)) return [];
  const rule =
    "spec is immutable after creation except resources.requests and volumeAttributesClassName for bound claims";
  return [forbidden("spec", `${rule}\n${internalDiff("PersistentVolumeClaimSpec", before, after)}`)];
}

/** A request may shrink, to recover from a failed expansion, as long as it stays above the actual capacity. */
function validateShrinking(claim: PersistentVolumeClaim, old: PersistentVolumeClaim): FieldError[] {
  const size = requestedSize(claim);
  const capacity = quantityOf(old.status?.capacity, "storage") ?? "0";
  if (compareQuantity(size, requestedSize(old)) >= 0 || compareQuantity(size, capacity) > 0) return [];
  return [forbidden("spec.resources.requests.storage", "field can not be less than status.capacity")];
}

function validateAttributesClassKept(claim: PersistentVolumeClaim, old: PersistentVolumeClaim): FieldError[] {
  const name = claim.spec?.volumeAttributesClassName ?? null;
  const isCleared = !name && name !== (old.spec?.volumeAttributesClassName ?? null);
  if (!isCleared || old.status?.currentVolumeAttributesClassName == null) return [];
  const shown = name === null ? "nil" : "empty string";
  return [
    forbidden(
      "spec.volumeAttributesClassName",
      `update to ${shown} is forbidden when status.currentVolumeAttributesClassName is not nil`,
    ),
  ];
}

export function validateClaimUpdate(object: PersistentVolumeClaim, old: PersistentVolumeClaim): FieldError[] {
  return [
    ...validateKubeObjectMetaUpdate(object.metadata, old.metadata),
    ...validateKubeObjectMeta(object.metadata, true, nameIsDNSSubdomain),
    ...validateClaimSpec(object.spec ?? {}, "spec", claimOptions(old.spec ?? {})),
    ...validateClassAnnotation(object, old),
    ...validateFixedFields(object, old),
    ...validateShrinking(object, old),
    ...validateImmutableType(object.spec?.volumeMode, old.spec?.volumeMode, "volumeMode"),
    ...validateAttributesClassKept(object, old),
  ];
}

/** A claim's status can name storage, and resources with a vendor's prefix. */
function validateResourceKey(name: string, path: string): FieldError[] {
  const errors = validateQualifiedName(name, path);
  const isUnsupported = errors.length === 0 && isNativeResource(name) && name !== "storage";
  return isUnsupported ? [notSupportedText(path, name, ["storage"])] : errors;
}

function validateResizeStatus([name, state]: [string, string]): FieldError[] {
  const path = "status.allocatedResourceStatuses";
  const errors = validateResourceKey(name, path);
  // Upstream shows the key, although the value is at fault.
  return RESIZE_STATUSES.includes(state) ? errors : [...errors, notSupported(path, name, RESIZE_STATUSES)];
}

function validateAllocation([name, amount]: [string, string]): FieldError[] {
  const keyErrors = validateResourceKey(name, "status.allocatedResources");
  if (keyErrors.length > 0) return keyErrors;
  const path = `status.allocatedResources[${name}]`;
  const amountErrors = validateBasicResource(amount, path);
  return amountErrors.length > 0 ? amountErrors : validateResourceQuantity("storage", amount, path);
}

export function validateClaimStatusUpdate(object: PersistentVolumeClaim, old: PersistentVolumeClaim): FieldError[] {
  const { metadata, spec, status } = object;
  return [
    ...validateKubeObjectMetaUpdate(metadata, old.metadata),
    ...(metadata.resourceVersion ? [] : [required("resourceVersion")]),
    ...(spec?.accessModes?.length ? [] : [required("Spec.accessModes")]),
    ...sortedQuantities(status?.capacity).flatMap(([name, amount]) =>
      validateBasicResource(amount, `status.capacity[${name}]`),
    ),
    ...Object.entries(status?.allocatedResourceStatuses ?? {})
      .sort(byEntryKey)
      .flatMap(validateResizeStatus),
    ...sortedQuantities(status?.allocatedResources).flatMap(validateAllocation),
  ];
}
