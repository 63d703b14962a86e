/**
 * Validates the simple volume sources, most of which belong to removed plugins. Source: pkg/apis/core/validation
 * validate…VolumeSource.
 */

import { type FieldError, invalid, notSupportedText, required, tooLong } from "../../../machinery/field.js";
import { byteLength, inclusiveRangeError, isDNS1123Label, isDNS1123Subdomain } from "../../../machinery/names.js";
import type {
  AzureDiskVolumeSource,
  FCVolumeSource,
  ISCSIVolumeSource,
  QuobyteVolumeSource,
  Volume,
} from "../../schema/api/core.v1.js";
import { FieldReport } from "../../validation/field-report.js";
import { directPathFormat, subPathFormat } from "./paths.js";

const HOST_PATH_TYPES = [
  "",
  "BlockDevice",
  "CharDevice",
  "Directory",
  "DirectoryOrCreate",
  "File",
  "FileOrCreate",
  "Socket",
];

/** The formats of iSCSI names, by their first three characters. */
const ISCSI_NAME_FORMATS = new Map([
  ["iqn", /iqn\.\d{4}-\d{2}\.([a-zA-Z0-9.-]+)(:[^,;*&$|\s]+)$/],
  ["eui", /^eui.[a-zA-Z0-9]{16}$/],
  ["naa", /^naa.[a-zA-Z0-9]{32}$/],
]);

/** Matches `host:port` and `[ipv6]:port`. */
const HOST_AND_PORT = /^([^:[\]]*|\[[^[\]]*\]):[^:[\]]*$/;

const AZURE_MANAGED_DISK_URI = {
  prefix: "/subscriptions/",
  format: "/subscriptions/{sub-id}/resourcegroups/{group-name}/providers/microsoft.compute/disks/{disk-id}",
};
const AZURE_BLOB_DISK_URI = {
  prefix: "https://",
  format: "https://{account-name}.blob.core.windows.net/{container-name}/{disk-name}.vhd",
};

/** Validates a CSI driver name, like upstream's ValidateCSIDriverName. */
export function validateCSIDriverName(name: string | undefined, path: string): FieldError[] {
  if (!name) return [required(path)];
  return [
    ...(byteLength(name) > 63 ? [tooLong(path, 63)] : []),
    ...isDNS1123Subdomain(name.toLowerCase()).map((text) => invalid(path, name, text)),
  ];
}

/** Returns the format of a number from 0 to 255. For partitions, upstream's message claims a minimum of 1. */
const byteFormat =
  (statedMinimum: number) =>
  (value: number): string[] =>
    value < 0 || value > 255 ? [inclusiveRangeError(statedMinimum, 255)] : [];
const lunFormat = byteFormat(0);
const partitionFormat = byteFormat(1);

const RESERVED_OPTION = /^([^/]*\.)?(kubernetes|k8s)\.io(\/|$)/;
const AZURE_CACHING_MODES = ["None", "ReadOnly", "ReadWrite"];
const AZURE_DISK_KINDS = ["Dedicated", "Managed", "Shared"];

/** Checks an iSCSI source, apart from its portal. */
export function checkISCSITarget(
  source: ISCSIVolumeSource,
  report: FieldReport,
  owner: "Pod" | "PersistentVolume",
): void {
  const nameFormat = (name: string): string[] => {
    const pattern = ISCSI_NAME_FORMATS.get(name.slice(0, 3));
    if (!pattern && owner === "Pod") return ["must be valid format starting with iqn, eui, or naa"];
    return pattern?.test(name) ? [] : ["must be valid format"];
  };
  report.checkRequired("iqn", source.iqn, nameFormat);
  report.checkFormat("lun", source.lun, lunFormat);
  if (source.chapAuthDiscovery || source.chapAuthSession) report.checkRequired("secretRef", source.secretRef);
  if (owner === "PersistentVolume") checkSecretName(source, report);
  report.checkFormat("initiatorname", source.initiatorName, nameFormat);
}

function checkSecretName({ secretRef }: { secretRef?: { name?: string } }, report: FieldReport): void {
  if (secretRef) report.checkRequired("secretRef.name", secretRef.name);
}

function checkPartition({ partition }: { partition?: number }, report: FieldReport): void {
  report.checkFormat("partition", partition, partitionFormat);
}

function checkQuobyte({ registry, tenant = "", volume }: QuobyteVolumeSource, report: FieldReport): void {
  const detail = "must be a host:port pair or multiple pairs separated by commas";
  const registryFormat = (text: string): string[] =>
    text.split(",").flatMap((address) => (HOST_AND_PORT.test(address) ? [] : detail));
  if (!registry) report.required("registry", detail);
  else if (byteLength(tenant) > 64)
    report.required("tenant", "must be a UUID and may not exceed a length of 64 characters");
  else report.checkFormat("registry", registry, registryFormat);
  report.checkRequired("volume", volume);
}

function checkAzureDisk({ cachingMode, kind, diskURI = "" }: AzureDiskVolumeSource, report: FieldReport): void {
  report.checkEnum("cachingMode", cachingMode, AZURE_CACHING_MODES);
  if (kind === undefined) return;
  report.checkEnum("kind", kind, AZURE_DISK_KINDS);
  const { prefix, format } = kind === "Managed" ? AZURE_MANAGED_DISK_URI : AZURE_BLOB_DISK_URI;
  if (!diskURI.startsWith(prefix)) report.add(notSupportedText(report.path("diskURI"), diskURI, [format]));
}

function checkFibreChannel({ targetWWNs, wwids, lun }: FCVolumeSource, report: FieldReport): void {
  if (targetWWNs?.length) {
    if (wwids?.length)
      report.invalid("targetWWNs", targetWWNs, "targetWWNs and wwids can not be specified simultaneously");
    if (lun === undefined) report.required("lun", "lun is required if targetWWNs is specified");
    report.checkFormat("lun", lun, lunFormat);
  } else if (!wwids?.length) {
    report.required("targetWWNs", "must specify either targetWWNs or wwids, but not both");
  }
}

type VolumeSourceCheck = (volume: Partial<Volume>, path: string) => FieldError[];

/** Builds a row of the table below: a source's field, its fields that must not be empty, and its further rules. */
function row<F extends keyof Volume>(
  field: F,
  mandatory: readonly (keyof NonNullable<Volume[F]> & string)[],
  checkRest?: (source: NonNullable<Volume[F]>, report: FieldReport) => void,
): [string, VolumeSourceCheck] {
  const validate: VolumeSourceCheck = (volume, path) => {
    const source = volume[field] as NonNullable<Volume[F]>;
    const report = new FieldReport(path);
    for (const name of mandatory) {
      const value = (source as Record<string, unknown>)[name];
      report.checkRequired(name, Array.isArray(value) ? value.length : value);
    }
    checkRest?.(source, report);
    return report.errors;
  };
  return [field, validate];
}

/** Validators for volume sources, keyed by JSON field name. */
export const VOLUME_SOURCE_VALIDATORS: Record<string, VolumeSourceCheck> = Object.fromEntries([
  row("awsElasticBlockStore", ["volumeID"], checkPartition),
  row("azureDisk", ["diskName", "diskURI"], checkAzureDisk),
  row("azureFile", ["secretName", "shareName"]),
  row("cephfs", ["monitors"]),
  row("cinder", ["volumeID"], checkSecretName),
  row("csi", [], ({ driver, nodePublishSecretRef: secret }, report) => {
    report.add(validateCSIDriverName(driver, report.path("driver")));
    // Upstream reports a malformed name directly under the source.
    if (secret?.name) report.checkFormat("name", secret.name, isDNS1123Subdomain);
    else if (secret) report.required("nodePublishSecretRef.name");
  }),
  row("fc", [], checkFibreChannel),
  row("flexVolume", ["driver"], ({ options }, report) => {
    const reserved = Object.keys(options ?? {}).filter((key) => RESERVED_OPTION.test(key.toLowerCase()));
    for (const key of reserved.sort())
      report.invalid(`options[${key}]`, key, "kubernetes.io and k8s.io namespaces are reserved");
  }),
  row("flocker", [], ({ datasetName: name, datasetUUID: uuid }, report) => {
    if (!name && !uuid) report.required("", "one of datasetName and datasetUUID is required");
    if (name && uuid) report.invalid("", "resource", "datasetName and datasetUUID can not be specified simultaneously");
    if (name?.includes("/")) report.invalid("datasetName", name, "must not contain '/'");
  }),
  row("gcePersistentDisk", ["pdName"], checkPartition),
  row("gitRepo", ["repository"], ({ directory }, report) => report.checkFormat("directory", directory, subPathFormat)),
  row("glusterfs", ["endpoints", "path"]),
  row("hostPath", ["path"], ({ path, type }, report) => {
    report.checkFormat("path", path, directPathFormat);
    if (path) report.checkEnum("type", type, HOST_PATH_TYPES);
  }),
  row("iscsi", ["targetPortal"], (source, report) => checkISCSITarget(source, report, "Pod")),
  row("nfs", ["server", "path"], ({ path = "" }, report) => {
    if (!path.startsWith("/")) report.invalid("path", path, "must be an absolute path");
  }),
  row("photonPersistentDisk", ["pdID"]),
  row("portworxVolume", ["volumeID"]),
  row("quobyte", [], checkQuobyte),
  row("rbd", ["monitors", "image"]),
  row("scaleIO", ["gateway", "system", "volumeName"]),
  row("storageos", [], (source, report) => {
    report.checkRequired("volumeName", source.volumeName, isDNS1123Label);
    if (source.volumeNamespace) report.checkFormat("volumeNamespace", source.volumeNamespace, isDNS1123Label);
    checkSecretName(source, report);
  }),
  row("vsphereVolume", ["volumePath"]),
]);
