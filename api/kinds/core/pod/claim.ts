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
import { validateAmount } from "./resources.js";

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

export function validateClaimSpec(
  spec: Partial<PersistentVolumeClaimSpec>,
  path: string,
  options = STRICT,
): FieldError[] {
  const modes = spec.accessModes ?? [];
  const errors: FieldError[] =
    modes.length > 0 ? [] : [required(`${path}.accessModes`, "at least 1 access mode is required")];
  errors.push(
    ...validateLabelSelector(
      spec.selector as LabelSelector,
      { allowInvalidLabelValueInSelector: options.allowAnyLabelValue },
      `${path}.selector`,
    ),
  );
  for (const mode of modes)
    if (!ACCESS_MODES.includes(mode)) errors.push(notSupported(`${path}.accessModes`, mode, ACCESS_MODES));
  if (modes.includes("ReadWriteOncePod") && modes.some((m) => m !== "ReadWriteOncePod" && ACCESS_MODES.includes(m)))
    errors.push(forbidden(`${path}.accessModes`, "may not use ReadWriteOncePod with other access modes"));
  const storage = spec.resources?.requests?.storage;
  const fieldPath = `${path}.resources[storage]`;
  if (storage === undefined) errors.push(required(fieldPath));
  else if (compareQuantity(String(storage), "0") <= 0)
    errors.push(invalid(fieldPath, canonicalQuantity(String(storage)), "must be greater than zero"));
  else errors.push(...validateAmount("storage", String(storage), fieldPath));
  if (spec.storageClassName)
    errors.push(...validateDNS1123Subdomain(spec.storageClassName, `${path}.storageClassName`));
  if (spec.volumeMode !== undefined && !VOLUME_MODES.includes(spec.volumeMode))
    errors.push(notSupported(`${path}.volumeMode`, spec.volumeMode, VOLUME_MODES));
  const { dataSource, dataSourceRef } = spec;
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
  if (spec.volumeAttributesClassName)
    errors.push(...validateDNS1123Subdomain(spec.volumeAttributesClassName, `${path}.volumeAttributesClassName`));
  return errors;
}
