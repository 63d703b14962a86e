/**
 * The spec of a claim template, in ephemeral volumes and StatefulSets. Source: pkg/apis/core/validation
 * ValidatePersistentVolumeClaimSpec.
 */

import type { FieldError } from "../../../machinery/field.js";
import { isDNS1123Label, isDNS1123Subdomain } from "../../../machinery/names.js";
import { canonicalQuantity, signQuantity } from "../../../machinery/quantity.js";
import { quantityOf } from "../../resource-list.js";
import type { PersistentVolumeClaimSpec, TypedObjectReference } from "../../schema/api/core.v1.js";
import type { LabelSelector } from "../../schema/api/meta.v1.js";
import { FieldReport } from "../../validation/field-report.js";
import { checkLabelSelector, validateLabelSelector } from "../../validation/metadata.js";
import { ACCESS_MODES, VOLUME_MODES } from "../storage.js";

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

/** Checks that access modes are known and can be combined. */
export function checkAccessModes(modes: readonly string[], report: FieldReport): void {
  for (const mode of modes) report.checkEnum("", mode, ACCESS_MODES);
  const known = ACCESS_MODES.filter((mode) => modes.includes(mode));
  if (known.length > 1 && known.includes("ReadWriteOncePod"))
    report.forbidden("", "may not use ReadWriteOncePod with other access modes");
}

export function checkPositiveSize(size: string, report: FieldReport): void {
  if (signQuantity(size) <= 0) report.invalid("", canonicalQuantity(size), "must be greater than zero");
}

function checkDataSource(
  { apiGroup, kind = "", name, namespace }: TypedObjectReference,
  options: ClaimOptions,
  report: FieldReport,
): void {
  report.checkRequired("name", name);
  report.checkRequired("kind", kind);
  if (!apiGroup && kind !== "PersistentVolumeClaim")
    report.invalid("", kind, "must be 'PersistentVolumeClaim' when referencing the default apiGroup");
  if (apiGroup && !options.allowAnyGroup) report.checkFormat("apiGroup", apiGroup, isDNS1123Subdomain);
  if (namespace) report.checkFormat("namespace", namespace, isDNS1123Label);
}

function checkDataSources(
  { dataSource: source, dataSourceRef: ref }: Partial<PersistentVolumeClaimSpec>,
  options: ClaimOptions,
  report: FieldReport,
): void {
  if (source) checkDataSource(source, options, report.at("dataSource"));
  if (ref) checkDataSource(ref, options, report.at("dataSourceRef"));
  if (!source || !ref) return;
  const identify = ({ apiGroup, kind = "", name = "" }: TypedObjectReference): string =>
    JSON.stringify([apiGroup, kind, name]);
  if (ref.namespace) report.invalid("", {}, "may not be specified when dataSourceRef.namespace is specified");
  else if (identify(source) !== identify(ref)) report.invalid("", {}, "must match dataSourceRef");
}

export function validateClaimSpec(
  spec: Partial<PersistentVolumeClaimSpec>,
  path: string,
  options = STRICT,
): FieldError[] {
  const report = new FieldReport(path);
  if (!spec.accessModes?.length) report.required("accessModes", "at least 1 access mode is required");
  checkLabelSelector(
    spec.selector,
    { allowInvalidLabelValueInSelector: options.allowAnyLabelValue },
    report.at("selector"),
  );
  checkAccessModes(spec.accessModes ?? [], report.at("accessModes"));

  const size = quantityOf(spec.resources?.requests, "storage");
  if (size === undefined) report.required("resources[storage]");
  else checkPositiveSize(size, report.at("resources[storage]"));

  report.checkFormat("storageClassName", spec.storageClassName || undefined, isDNS1123Subdomain);
  report.checkEnum("volumeMode", spec.volumeMode, VOLUME_MODES);
  checkDataSources(spec, options, report);
  report.checkFormat("volumeAttributesClassName", spec.volumeAttributesClassName || undefined, isDNS1123Subdomain);
  return report.errors;
}
