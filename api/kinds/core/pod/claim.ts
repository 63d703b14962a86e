/**
 * The spec of a claim template, in ephemeral volumes and StatefulSets. Source: pkg/apis/core/validation
 * ValidatePersistentVolumeClaimSpec.
 */
import { type FieldError, forbidden, invalid, notSupported, required } from "../../../machinery/field.js";
import { canonicalQuantity, compareQuantity } from "../../../machinery/quantity.js";
import type { PersistentVolumeClaimSpec, TypedObjectReference } from "../../schema/api/core.v1.js";
import type { LabelSelector } from "../../schema/api/meta.v1.js";
import { validateDNS1123Label, validateDNS1123Subdomain } from "../../validation/core.js";
import { validateLabelSelector } from "../../validation/metadata.js";
import { ACCESS_MODES, VOLUME_MODES } from "../storage.js";
import { validateResourceQuantity } from "./resources.js";

/**
 * Options that let an update keep invalid values of the stored claim. Source:
 * ValidationOptionsForPersistentVolumeClaim.
 */
interface ClaimOptions {
  /**
   * Skips the validation of the data sources' API groups. This is set if a data source of the stored claim has an API
   * group.
   */
  readonly allowAnyGroup: boolean;
  readonly allowAnyLabelValue: boolean;
}
const STRICT: ClaimOptions = { allowAnyGroup: false, allowAnyLabelValue: false };

/** Returns the options for an update of a stored claim. */
export function claimOptions(old: Partial<PersistentVolumeClaimSpec>): ClaimOptions {
  const { dataSource, dataSourceRef } = old;
  return {
    allowAnyGroup: (dataSource?.apiGroup ?? null) !== null || (dataSourceRef?.apiGroup ?? null) !== null,
    allowAnyLabelValue: validateLabelSelector(old.selector as LabelSelector, {}, "").length > 0,
  };
}

function validateReference(ref: TypedObjectReference, path: string, allowAnyGroup: boolean): FieldError[] {
  const errors: FieldError[] = [
    ...(ref.name ? [] : [required(`${path}.name`)]),
    ...(ref.kind ? [] : [required(`${path}.kind`)]),
  ];
  const group = ref.apiGroup ?? "";
  if (group === "" && ref.kind !== "PersistentVolumeClaim")
    errors.push(invalid(path, ref.kind ?? "", "must be 'PersistentVolumeClaim' when referencing the default apiGroup"));
  if (group !== "" && !allowAnyGroup) errors.push(...validateDNS1123Subdomain(group, `${path}.apiGroup`));
  if (ref.namespace) errors.push(...validateDNS1123Label(ref.namespace, `${path}.namespace`));
  return errors;
}

/** Whether two data source references are equal. `apiGroup` is a pointer in Go, so "" differs from unset. */
const sameSource = (a: TypedObjectReference, b: TypedObjectReference): boolean =>
  (a.apiGroup ?? null) === (b.apiGroup ?? null) &&
  (a.kind ?? "") === (b.kind ?? "") &&
  (a.name ?? "") === (b.name ?? "");

function validateAccessModes(modes: readonly string[], path: string): FieldError[] {
  const errors = modes
    .filter((mode) => !ACCESS_MODES.includes(mode))
    .map((mode) => notSupported(path, mode, ACCESS_MODES));
  const hasOtherMode = modes.some((mode) => mode !== "ReadWriteOncePod" && ACCESS_MODES.includes(mode));
  if (modes.includes("ReadWriteOncePod") && hasOtherMode)
    errors.push(forbidden(path, "may not use ReadWriteOncePod with other access modes"));
  return errors;
}

function validateStorageRequest(spec: Partial<PersistentVolumeClaimSpec>, path: string): FieldError[] {
  const storage = spec.resources?.requests?.storage;
  const fieldPath = `${path}.resources[storage]`;
  if (storage === undefined) return [required(fieldPath)];
  const quantity = String(storage);
  if (compareQuantity(quantity, "0") <= 0)
    return [invalid(fieldPath, canonicalQuantity(quantity), "must be greater than zero")];
  return validateResourceQuantity("storage", quantity, fieldPath);
}

function validateDataSources(
  { dataSource, dataSourceRef }: Partial<PersistentVolumeClaimSpec>,
  path: string,
  options: ClaimOptions,
): FieldError[] {
  const errors: FieldError[] = [];
  if (dataSource)
    errors.push(
      ...validateReference({ ...dataSource, namespace: undefined }, `${path}.dataSource`, options.allowAnyGroup),
    );
  if (dataSourceRef) errors.push(...validateReference(dataSourceRef, `${path}.dataSourceRef`, options.allowAnyGroup));

  // Upstream's error has a field.Path as the value, which prints as an empty object.
  if (dataSource && dataSourceRef?.namespace)
    errors.push(invalid(path, {}, "may not be specified when dataSourceRef.namespace is specified"));
  else if (dataSource && dataSourceRef && !sameSource(dataSource, dataSourceRef))
    errors.push(invalid(path, {}, "must match dataSourceRef"));
  return errors;
}

export function validateClaimSpec(
  spec: Partial<PersistentVolumeClaimSpec>,
  path: string,
  options = STRICT,
): FieldError[] {
  const modes = spec.accessModes ?? [];
  const errors = [
    ...(modes.length > 0 ? [] : [required(`${path}.accessModes`, "at least 1 access mode is required")]),
    ...validateLabelSelector(
      spec.selector as LabelSelector,
      { allowInvalidLabelValueInSelector: options.allowAnyLabelValue },
      `${path}.selector`,
    ),
    ...validateAccessModes(modes, `${path}.accessModes`),
    ...validateStorageRequest(spec, path),
  ];
  if (spec.storageClassName)
    errors.push(...validateDNS1123Subdomain(spec.storageClassName, `${path}.storageClassName`));
  if (spec.volumeMode !== undefined && !VOLUME_MODES.includes(spec.volumeMode))
    errors.push(notSupported(`${path}.volumeMode`, spec.volumeMode, VOLUME_MODES));
  errors.push(...validateDataSources(spec, path, options));
  if (spec.volumeAttributesClassName)
    errors.push(...validateDNS1123Subdomain(spec.volumeAttributesClassName, `${path}.volumeAttributesClassName`));
  return errors;
}
