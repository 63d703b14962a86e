/**
 * The volume sources of a PersistentVolume, which must have exactly one. Source: pkg/apis/core/validation
 * ValidatePersistentVolumeSpec and the functions that it calls.
 */

import { type FieldError, required } from "../../../machinery/field.js";
import { byteLength, isDNS1123Label, isDNS1123Subdomain } from "../../../machinery/names.js";
import type { PersistentVolumeSpec } from "../../schema/api/core.v1.js";
import { FieldReport } from "../../validation/field-report.js";
import { directPathFormat } from "../pod/paths.js";
import { checkISCSITarget, VOLUME_SOURCE_VALIDATORS, validateCSIDriverName } from "../pod/volume-sources.js";

type PartialVolumeSpec = Partial<PersistentVolumeSpec>;

/** JSON names of all sources, in the order of their errors. */
export const VOLUME_SOURCE_FIELDS: readonly (keyof PartialVolumeSpec)[] = [
  "hostPath",
  "gcePersistentDisk",
  "awsElasticBlockStore",
  "glusterfs",
  "flocker",
  "nfs",
  "rbd",
  "quobyte",
  "cephfs",
  "iscsi",
  "cinder",
  "fc",
  "flexVolume",
  "azureFile",
  "vsphereVolume",
  "photonPersistentDisk",
  "portworxVolume",
  "azureDisk",
  "scaleIO",
  "local",
  "storageos",
  "csi",
];

const CSI_SECRETS = [
  "controllerPublishSecretRef",
  "controllerExpandSecretRef",
  "nodePublishSecretRef",
  "nodeExpandSecretRef",
] as const;

/** Checks by source field. They get the report for the whole spec. */
type PersistentSourceChecks = Partial<
  Record<keyof PartialVolumeSpec, (spec: PartialVolumeSpec, report: FieldReport, volumeName: string) => void>
>;

/** The sources that have other rules than in a pod. */
const OWN_CHECKS: PersistentSourceChecks = {
  csi({ csi }, report) {
    report.add(validateCSIDriverName(csi?.driver, report.path("csi.driver")));
    report.checkRequired("csi.volumeHandle", csi?.volumeHandle);
    for (const field of CSI_SECRETS) {
      const secret = csi?.[field];
      if (!secret) continue;
      report.checkRequired(`csi.${field}.name`, secret.name, isDNS1123Subdomain);
      report.checkRequired(`csi.${field}.namespace`, secret.namespace, isDNS1123Label);
    }
  },
  iscsi({ iscsi }, report, volumeName) {
    if (!iscsi) return;
    report.checkRequired("iscsi.targetPortal", iscsi.targetPortal);
    if (iscsi.initiatorName != null && byteLength(`${volumeName}:${iscsi.targetPortal ?? ""}`) > 64)
      report.invalid(
        "iscsi.targetportal",
        iscsi.targetPortal,
        "Total length of <volume name>:<iscsi.targetPortal> must be under 64 characters if iscsi.initiatorName is specified.",
      );
    checkISCSITarget(iscsi, report.at("iscsi"), "PersistentVolume");
  },
  local({ local, nodeAffinity }, report) {
    report.checkRequired("local.path", local?.path, directPathFormat);
    if (!nodeAffinity) report.required("nodeAffinity", "Local volume requires node affinity");
  },
};

/** A PersistentVolume has no namespace, so some sources add one to what they refer to. */
const NAMESPACE_CHECKS: PersistentSourceChecks = {
  azureFile({ azureFile }, report) {
    if (azureFile?.secretNamespace === "") report.required("azureFile.secretNamespace");
  },
  cinder({ cinder }, report) {
    if (cinder?.secretRef) report.checkRequired("cinder.secretRef.namespace", cinder.secretRef.namespace);
  },
  glusterfs({ glusterfs }, report) {
    report.checkFormat("glusterfs.endpointsNamespace", glusterfs?.endpointsNamespace, (name) =>
      name ? isDNS1123Label(name) : ["if the endpointnamespace is set, it must be a valid namespace name"],
    );
  },
  storageos({ storageos }, report) {
    if (storageos?.secretRef) report.checkRequired("storageos.secretRef.namespace", storageos.secretRef.namespace);
  },
};

/** Validates the first source of a volume, and forbids any others. The odd paths are those of upstream's errors. */
export function validateSources(spec: PartialVolumeSpec, name: string, root = "spec"): FieldError[] {
  const present = VOLUME_SOURCE_FIELDS.filter((field) => spec[field]);
  if (present.length === 0) return [required(root, "must specify a volume type")];
  const report = new FieldReport(root);
  for (const field of present) {
    const ownCheck = OWN_CHECKS[field];
    // Upstream accepts a flexVolume after another source.
    if (field !== present[0] && field !== "flexVolume") {
      report.forbidden(field === "cephfs" ? "cephFS" : field, "may not specify more than 1 volume type");
    } else if (ownCheck) {
      ownCheck(spec, report, name);
    } else {
      const path = report.path(field === "gcePersistentDisk" ? "persistentDisk" : field);
      report.add(VOLUME_SOURCE_VALIDATORS[field](spec, path));
      NAMESPACE_CHECKS[field]?.(spec, report, name);
    }
  }
  return report.errors;
}
