/**
 * Validates the simple volume sources, most of which belong to removed plugins. Source: pkg/apis/core/validation
 * validate…VolumeSource.
 */
import {
  type FieldError,
  invalid,
  notSupported,
  notSupportedText,
  required,
  tooLong,
} from "../../../machinery/field.js";
import { byteLength, inclusiveRangeError, isDNS1123Label, isDNS1123Subdomain } from "../../../machinery/names.js";
import type {
  AzureDiskVolumeSource,
  ISCSIVolumeSource,
  QuobyteVolumeSource,
  Volume,
} from "../../schema/api/core.v1.js";
import { validateDNS1123Label, validateDNS1123Subdomain, validateRequired } from "../../validation/core.js";
import { validateLocalDescendingPath, validatePathNoBacksteps } from "./paths.js";

type VolumeSourceCheck = (volume: Volume, path: string) => FieldError[];

const requireField = (value: unknown, path: string, detail = ""): FieldError[] =>
  value ? [] : [required(path, detail)];
const validatePartition = (n: number | undefined, path: string): FieldError[] =>
  n !== undefined && (n < 0 || n > 255) ? [invalid(path, n, inclusiveRangeError(1, 255))] : [];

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

const validateLun = (lun: number, path: string): FieldError[] =>
  lun < 0 || lun > 255 ? [invalid(path, lun, inclusiveRangeError(0, 255))] : [];

function validateIscsiName(name: string, path: string): FieldError[] {
  const format = ISCSI_NAME_FORMATS.get(name.slice(0, 3));
  if (!format) return [invalid(path, name, "must be valid format starting with iqn, eui, or naa")];
  return format.test(name) ? [] : [invalid(path, name, "must be valid format")];
}

function validateISCSI(iscsi: ISCSIVolumeSource, path: string): FieldError[] {
  const usesChap = iscsi.chapAuthDiscovery || iscsi.chapAuthSession;
  return [
    ...requireField(iscsi.targetPortal, `${path}.targetPortal`),
    ...(iscsi.iqn ? validateIscsiName(iscsi.iqn, `${path}.iqn`) : [required(`${path}.iqn`)]),
    ...validateLun(iscsi.lun ?? 0, `${path}.lun`),
    ...(usesChap ? requireField(iscsi.secretRef, `${path}.secretRef`) : []),
    ...(iscsi.initiatorName !== undefined ? validateIscsiName(iscsi.initiatorName, `${path}.initiatorname`) : []),
  ];
}

const HOST_PORTS_MESSAGE = "must be a host:port pair or multiple pairs separated by commas";
/** Matches `host:port` and `[ipv6]:port`. */
const HOST_AND_PORT = /^([^:[\]]*|\[[^[\]]*\]):[^:[\]]*$/;

function validateQuobyte(source: QuobyteVolumeSource, path: string): FieldError[] {
  const errors: FieldError[] = [];
  if (!source.registry) {
    errors.push(required(`${path}.registry`, HOST_PORTS_MESSAGE));
  } else if (byteLength(source.tenant ?? "") > 64) {
    errors.push(required(`${path}.tenant`, "must be a UUID and may not exceed a length of 64 characters"));
  } else {
    for (const pair of source.registry.split(",")) {
      if (!HOST_AND_PORT.test(pair)) errors.push(invalid(`${path}.registry`, source.registry, HOST_PORTS_MESSAGE));
    }
  }
  return [...errors, ...requireField(source.volume, `${path}.volume`)];
}

const AZURE_MANAGED_DISK_URI = {
  prefix: "/subscriptions/",
  format: "/subscriptions/{sub-id}/resourcegroups/{group-name}/providers/microsoft.compute/disks/{disk-id}",
};
const AZURE_BLOB_DISK_URI = {
  prefix: "https://",
  format: "https://{account-name}.blob.core.windows.net/{container-name}/{disk-name}.vhd",
};

function validateAzureDisk(disk: AzureDiskVolumeSource, path: string): FieldError[] {
  const errors = [...requireField(disk.diskName, `${path}.diskName`), ...requireField(disk.diskURI, `${path}.diskURI`)];
  const modes = ["None", "ReadOnly", "ReadWrite"];
  const kinds = ["Dedicated", "Managed", "Shared"];
  if (disk.cachingMode !== undefined && !modes.includes(disk.cachingMode))
    errors.push(notSupported(`${path}.cachingMode`, disk.cachingMode, modes));
  if (disk.kind === undefined) return errors;
  if (!kinds.includes(disk.kind)) errors.push(notSupported(`${path}.kind`, disk.kind, kinds));

  const uri = disk.diskURI ?? "";
  const { prefix, format } = disk.kind === "Managed" ? AZURE_MANAGED_DISK_URI : AZURE_BLOB_DISK_URI;
  if (!uri.startsWith(prefix)) errors.push(notSupportedText(`${path}.diskURI`, uri, [format]));
  return errors;
}

/** Whether a key is in the namespace kubernetes.io or k8s.io, or in a subdomain of either. */
function isReservedFlexOption(key: string): boolean {
  const [namespace] = key.split("/", 1);
  return /\.(kubernetes\.io|k8s\.io)$/.test(`.${namespace.toLowerCase()}`);
}

function validateFlexOptions(options: Readonly<Record<string, string>> | undefined, path: string): FieldError[] {
  return Object.keys(options ?? {})
    .sort()
    .filter(isReservedFlexOption)
    .map((key) => invalid(`${path}.options[${key}]`, key, "kubernetes.io and k8s.io namespaces are reserved"));
}

/** Validates a CSI driver name, like upstream's ValidateCSIDriverName. */
export function validateCSIDriverName(name: string | undefined, path: string): FieldError[] {
  if (!name) return [required(path)];
  return [
    ...(byteLength(name) > 63 ? [tooLong(path, 63)] : []),
    ...isDNS1123Subdomain(name.toLowerCase()).map((text) => invalid(path, name, text)),
  ];
}

/** Validators for volume sources, keyed by JSON field name. */
export const VOLUME_SOURCE_VALIDATORS = {
  hostPath: (volume, sourcePath) => {
    const source = volume.hostPath;
    if (!source?.path) return [required(`${sourcePath}.path`)];
    const errors = [...validatePathNoBacksteps(source.path, `${sourcePath}.path`)];
    const type = source.type ?? "";
    if (!HOST_PATH_TYPES.includes(type)) errors.push(notSupported(`${sourcePath}.type`, type, HOST_PATH_TYPES));
    return errors;
  },
  gitRepo: (volume, sourcePath) => [
    ...requireField(volume.gitRepo?.repository, `${sourcePath}.repository`),
    ...validateLocalDescendingPath(volume.gitRepo?.directory ?? "", `${sourcePath}.directory`),
  ],
  gcePersistentDisk: (volume, sourcePath) => [
    ...requireField(volume.gcePersistentDisk?.pdName, `${sourcePath}.pdName`),
    ...validatePartition(volume.gcePersistentDisk?.partition, `${sourcePath}.partition`),
  ],
  awsElasticBlockStore: (volume, sourcePath) => [
    ...requireField(volume.awsElasticBlockStore?.volumeID, `${sourcePath}.volumeID`),
    ...validatePartition(volume.awsElasticBlockStore?.partition, `${sourcePath}.partition`),
  ],
  nfs: (volume, sourcePath) => {
    const path = volume.nfs?.path ?? "";
    return [
      ...requireField(volume.nfs?.server, `${sourcePath}.server`),
      ...requireField(path, `${sourcePath}.path`),
      ...(path.startsWith("/") ? [] : [invalid(`${sourcePath}.path`, path, "must be an absolute path")]),
    ];
  },
  iscsi: (volume, sourcePath) => validateISCSI(volume.iscsi as ISCSIVolumeSource, sourcePath),
  glusterfs: (volume, sourcePath) => [
    ...requireField(volume.glusterfs?.endpoints, `${sourcePath}.endpoints`),
    ...requireField(volume.glusterfs?.path, `${sourcePath}.path`),
  ],
  flocker: (volume, sourcePath) => {
    const { datasetName: name = "", datasetUUID: uuid = "" } = volume.flocker ?? {};
    return [
      ...(name || uuid ? [] : [required(sourcePath, "one of datasetName and datasetUUID is required")]),
      ...(name && uuid
        ? [invalid(sourcePath, "resource", "datasetName and datasetUUID can not be specified simultaneously")]
        : []),
      ...(name.includes("/") ? [invalid(`${sourcePath}.datasetName`, name, "must not contain '/'")] : []),
    ];
  },
  rbd: (volume, sourcePath) => [
    ...requireField(volume.rbd?.monitors?.length, `${sourcePath}.monitors`),
    ...requireField(volume.rbd?.image, `${sourcePath}.image`),
  ],
  cinder: (volume, sourcePath) => [
    ...requireField(volume.cinder?.volumeID, `${sourcePath}.volumeID`),
    ...(volume.cinder?.secretRef ? requireField(volume.cinder.secretRef.name, `${sourcePath}.secretRef.name`) : []),
  ],
  cephfs: (volume, sourcePath) => requireField(volume.cephfs?.monitors?.length, `${sourcePath}.monitors`),
  quobyte: (volume, sourcePath) => validateQuobyte(volume.quobyte as QuobyteVolumeSource, sourcePath),
  fc: (volume, sourcePath) => {
    const { targetWWNs, wwids, lun } = volume.fc ?? {};
    const wwnsPath = `${sourcePath}.targetWWNs`;
    if (!targetWWNs?.length)
      return requireField(wwids?.length, wwnsPath, "must specify either targetWWNs or wwids, but not both");

    const errors: FieldError[] = [];
    if (wwids?.length)
      errors.push(invalid(wwnsPath, targetWWNs, "targetWWNs and wwids can not be specified simultaneously"));
    if (lun === undefined) errors.push(required(`${sourcePath}.lun`, "lun is required if targetWWNs is specified"));
    else errors.push(...validateLun(lun, `${sourcePath}.lun`));
    return errors;
  },
  flexVolume: (volume, sourcePath) => [
    ...requireField(volume.flexVolume?.driver, `${sourcePath}.driver`),
    ...validateFlexOptions(volume.flexVolume?.options, sourcePath),
  ],
  azureFile: (volume, sourcePath) => [
    ...requireField(volume.azureFile?.secretName, `${sourcePath}.secretName`),
    ...requireField(volume.azureFile?.shareName, `${sourcePath}.shareName`),
  ],
  vsphereVolume: (volume, sourcePath) => requireField(volume.vsphereVolume?.volumePath, `${sourcePath}.volumePath`),
  photonPersistentDisk: (volume, sourcePath) => requireField(volume.photonPersistentDisk?.pdID, `${sourcePath}.pdID`),
  portworxVolume: (volume, sourcePath) => requireField(volume.portworxVolume?.volumeID, `${sourcePath}.volumeID`),
  azureDisk: (volume, sourcePath) => validateAzureDisk(volume.azureDisk as AzureDiskVolumeSource, sourcePath),
  storageos: (volume, sourcePath) => {
    const { volumeName = "", volumeNamespace = "", secretRef } = volume.storageos ?? {};
    return [
      ...validateRequired(volumeName, isDNS1123Label, `${sourcePath}.volumeName`),
      ...(volumeNamespace ? validateDNS1123Label(volumeNamespace, `${sourcePath}.volumeNamespace`) : []),
      ...(secretRef ? requireField(secretRef.name, `${sourcePath}.secretRef.name`) : []),
    ];
  },
  scaleIO: (volume, sourcePath) => [
    ...requireField(volume.scaleIO?.gateway, `${sourcePath}.gateway`),
    ...requireField(volume.scaleIO?.system, `${sourcePath}.system`),
    ...requireField(volume.scaleIO?.volumeName, `${sourcePath}.volumeName`),
  ],
  csi: (volume, sourcePath) => {
    const errors = validateCSIDriverName(volume.csi?.driver, `${sourcePath}.driver`);
    const ref = volume.csi?.nodePublishSecretRef;
    if (!ref) return errors;
    // Upstream omits `nodePublishSecretRef` from the error path of an invalid name.
    if (!ref.name) errors.push(required(`${sourcePath}.nodePublishSecretRef.name`));
    else errors.push(...validateDNS1123Subdomain(ref.name, `${sourcePath}.name`));
    return errors;
  },
} satisfies Record<string, VolumeSourceCheck>;
