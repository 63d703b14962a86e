/**
 * The volume sources of a PersistentVolume, which must have exactly one. Source: pkg/apis/core/validation
 * ValidatePersistentVolumeSpec and the functions that it calls.
 */
import { type FieldError, forbidden, invalid, required } from "../../../machinery/field.js";
import { byteLength, inclusiveRangeError, nameIsDNSLabel } from "../../../machinery/names.js";
import type {
  AzureFilePersistentVolumeSource,
  CinderPersistentVolumeSource,
  CSIPersistentVolumeSource,
  GlusterfsPersistentVolumeSource,
  ISCSIPersistentVolumeSource,
  PersistentVolumeSpec,
  SecretReference,
  Volume,
} from "../../schema/api/core.v1.js";
import { validateDNS1123Label, validateDNS1123Subdomain } from "../../validation/core.js";
import { validatePathNoBacksteps } from "../pod/paths.js";
import { VOLUME_SOURCE_VALIDATORS, validateCSIDriverName } from "../pod/volume-sources.js";

type PartialVolumeSpec = Partial<PersistentVolumeSpec>;

const requireField = (value: unknown, path: string): FieldError[] => (value ? [] : [required(path)]);

/** Checks that an optional Secret reference has a name and a namespace, without validating their format. */
function requireSecretRefFields(ref: SecretReference | undefined, path: string): FieldError[] {
  if (!ref) return [];
  return [...requireField(ref.name, `${path}.name`), ...requireField(ref.namespace, `${path}.namespace`)];
}

function validateSecretReference(ref: SecretReference, path: string): FieldError[] {
  return [
    ...(ref.name ? validateDNS1123Subdomain(ref.name, `${path}.name`) : [required(`${path}.name`)]),
    ...(ref.namespace ? validateDNS1123Label(ref.namespace, `${path}.namespace`) : [required(`${path}.namespace`)]),
  ];
}

function validateCsi(source: CSIPersistentVolumeSource, path: string): FieldError[] {
  const refs = [
    "controllerPublishSecretRef",
    "controllerExpandSecretRef",
    "nodePublishSecretRef",
    "nodeExpandSecretRef",
  ] as const;
  return [
    ...validateCSIDriverName(source.driver, `${path}.driver`),
    ...requireField(source.volumeHandle, `${path}.volumeHandle`),
    ...refs.flatMap((name) => (source[name] ? validateSecretReference(source[name], `${path}.${name}`) : [])),
  ];
}

/** Validates an iSCSI name, whose first three letters select its format. */
function validateIscsiName(name: string, path: string): FieldError[] {
  const format = {
    iqn: /iqn\.\d{4}-\d{2}\.([a-zA-Z0-9.-]+)(:[^,;*&$|\s]+)$/,
    eui: /^eui.[a-zA-Z0-9]{16}$/,
    naa: /^naa.[a-zA-Z0-9]{32}$/,
  }[name.slice(0, 3)];
  return format?.test(name) ? [] : [invalid(path, name, "must be valid format")];
}

function validateIscsi(source: ISCSIPersistentVolumeSource, name: string, path: string): FieldError[] {
  const errors = requireField(source.targetPortal, `${path}.targetPortal`);
  const initiator = source.initiatorName ?? undefined;
  if (initiator !== undefined && byteLength(`${name}:${source.targetPortal ?? ""}`) > 64) {
    const text =
      "Total length of <volume name>:<iscsi.targetPortal> must be under 64 characters if iscsi.initiatorName is specified.";
    errors.push(invalid(`${path}.targetportal`, source.targetPortal, text));
  }

  errors.push(...(source.iqn ? validateIscsiName(source.iqn, `${path}.iqn`) : [required(`${path}.iqn`)]));
  const lun = source.lun ?? 0;
  if (lun < 0 || lun > 255) errors.push(invalid(`${path}.lun`, lun, inclusiveRangeError(0, 255)));

  if ((source.chapAuthDiscovery || source.chapAuthSession) && !source.secretRef)
    errors.push(required(`${path}.secretRef`));
  if (source.secretRef) errors.push(...requireField(source.secretRef.name, `${path}.secretRef.name`));
  return initiator === undefined ? errors : [...errors, ...validateIscsiName(initiator, `${path}.initiatorname`)];
}

function validateGlusterfs(source: GlusterfsPersistentVolumeSource, path: string): FieldError[] {
  const errors = [...requireField(source.endpoints, `${path}.endpoints`), ...requireField(source.path, `${path}.path`)];
  const namespace = source.endpointsNamespace ?? undefined;
  const fieldPath = `${path}.endpointsNamespace`;
  if (namespace === "")
    return [...errors, invalid(fieldPath, "", "if the endpointnamespace is set, it must be a valid namespace name")];
  if (namespace === undefined) return errors;
  const isPrefix = false;
  return [...errors, ...nameIsDNSLabel(namespace, isPrefix).map((text) => invalid(fieldPath, namespace, text))];
}

const validateCinder = (source: CinderPersistentVolumeSource, path: string): FieldError[] => [
  ...requireField(source.volumeID, `${path}.volumeID`),
  ...requireSecretRefFields(source.secretRef, `${path}.secretRef`),
];

const validateAzureFile = (source: AzureFilePersistentVolumeSource, path: string): FieldError[] => [
  ...requireField(source.secretName, `${path}.secretName`),
  ...requireField(source.shareName, `${path}.shareName`),
  ...(source.secretNamespace === "" ? [required(`${path}.secretNamespace`)] : []),
];

function validateStorageOs(source: NonNullable<PartialVolumeSpec["storageos"]>, path: string): FieldError[] {
  return [
    ...(source.volumeName
      ? validateDNS1123Label(source.volumeName, `${path}.volumeName`)
      : [required(`${path}.volumeName`)]),
    ...(source.volumeNamespace ? validateDNS1123Label(source.volumeNamespace, `${path}.volumeNamespace`) : []),
    ...requireSecretRefFields(source.secretRef, `${path}.secretRef`),
  ];
}

type PlainSource = keyof typeof VOLUME_SOURCE_VALIDATORS;
/** Returns the check for a source that is validated in the same way as in a pod's volume. */
const sharedSourceRule =
  (name: PlainSource) =>
  (spec: PartialVolumeSpec, _: string, path: string): FieldError[] =>
    VOLUME_SOURCE_VALIDATORS[name](spec as Volume, path);

interface VolumeSourceRule {
  readonly field: keyof PartialVolumeSpec;
  /** The source's name in the paths of errors from `check`. Defaults to `field`. */
  readonly path?: string;
  /** The source's name in the path of the "more than 1 volume type" error. Defaults to `field`. */
  readonly pathIfExtra?: string;
  check(spec: PartialVolumeSpec, volumeName: string, sourcePath: string, specPath: string): FieldError[];
}

/** Volume sources in upstream's order. The first source that is set is validated, and any others are errors. */
const SOURCES: readonly VolumeSourceRule[] = [
  { field: "hostPath", check: sharedSourceRule("hostPath") },
  {
    field: "gcePersistentDisk",
    path: "persistentDisk",
    check: sharedSourceRule("gcePersistentDisk"),
  },
  { field: "awsElasticBlockStore", check: sharedSourceRule("awsElasticBlockStore") },
  {
    field: "glusterfs",
    check: (spec, _, sourcePath) => validateGlusterfs(spec.glusterfs as GlusterfsPersistentVolumeSource, sourcePath),
  },
  { field: "flocker", check: sharedSourceRule("flocker") },
  { field: "nfs", check: sharedSourceRule("nfs") },
  { field: "rbd", check: sharedSourceRule("rbd") },
  { field: "quobyte", check: sharedSourceRule("quobyte") },
  { field: "cephfs", pathIfExtra: "cephFS", check: sharedSourceRule("cephfs") },
  {
    field: "iscsi",
    check: (spec, name, sourcePath) => validateIscsi(spec.iscsi as ISCSIPersistentVolumeSource, name, sourcePath),
  },
  {
    field: "cinder",
    check: (spec, _, sourcePath) => validateCinder(spec.cinder as CinderPersistentVolumeSource, sourcePath),
  },
  { field: "fc", check: sharedSourceRule("fc") },
  { field: "flexVolume", check: sharedSourceRule("flexVolume") },
  {
    field: "azureFile",
    check: (spec, _, sourcePath) => validateAzureFile(spec.azureFile as AzureFilePersistentVolumeSource, sourcePath),
  },
  { field: "vsphereVolume", check: sharedSourceRule("vsphereVolume") },
  { field: "photonPersistentDisk", check: sharedSourceRule("photonPersistentDisk") },
  { field: "portworxVolume", check: sharedSourceRule("portworxVolume") },
  { field: "azureDisk", check: sharedSourceRule("azureDisk") },
  { field: "scaleIO", check: sharedSourceRule("scaleIO") },
  {
    field: "local",
    check: (spec, _, sourcePath, root) => {
      const path = spec.local?.path ?? "";
      const errors = path ? validatePathNoBacksteps(path, `${sourcePath}.path`) : [required(`${sourcePath}.path`)];
      return spec.nodeAffinity
        ? errors
        : [...errors, required(`${root}.nodeAffinity`, "Local volume requires node affinity")];
    },
  },
  {
    field: "storageos",
    check: (spec, _, sourcePath) =>
      validateStorageOs(spec.storageos as NonNullable<PartialVolumeSpec["storageos"]>, sourcePath),
  },
  { field: "csi", check: (spec, _, sourcePath) => validateCsi(spec.csi as CSIPersistentVolumeSource, sourcePath) },
];

/** JSON names of all sources. */
export const VOLUME_SOURCE_FIELDS = SOURCES.map((rule) => rule.field);

/** Validates the volume source of the spec at `root`. The volume's `name` counts toward an iSCSI length limit. */
export function validateSources(spec: PartialVolumeSpec, name: string, root = "spec"): FieldError[] {
  const errors: FieldError[] = [];
  let hasSource = false;
  for (const source of SOURCES) {
    if (!spec[source.field]) continue;
    // Upstream never reports a flex volume as an additional source.
    if (hasSource && source.field !== "flexVolume") {
      errors.push(
        forbidden(`${root}.${source.pathIfExtra ?? source.field}`, "may not specify more than 1 volume type"),
      );
    } else {
      hasSource = true;
      errors.push(...source.check(spec, name, `${root}.${source.path ?? source.field}`, root));
    }
  }
  return hasSource ? errors : [required(root, "must specify a volume type")];
}
