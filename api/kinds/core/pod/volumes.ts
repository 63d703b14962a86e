/** A pod's volumes: their names, and exactly one source for each. Source: pkg/apis/core/validation ValidateVolumes. */
import { duplicate, type FieldError, forbidden, invalid, quote, required } from "../../../machinery/field.js";
import { isDNS1123Label, nameIsDNSSubdomain } from "../../../machinery/names.js";
import type { ObjectMeta } from "../../object.js";
import type {
  DownwardAPIVolumeFile,
  EphemeralVolumeSource,
  KeyToPath,
  ProjectedVolumeSource,
  Volume,
} from "../../schema/api/core.v1.js";
import { validateRequired } from "../../validation/core.js";
import { validateTemplateObjectMeta } from "../../validation/metadata.js";
import { validatePodCertificateProjection, validateTrustBundleProjection } from "./certificate-projections.js";
import { validateClaimSpec } from "./claim.js";
import { validatePullPolicy } from "./containers.js";
import { VOLUME_FIELD_PATHS, validateObjectFieldSelector, validateResourceFieldSelector } from "./env.js";
import type { PodValidationOptions } from "./options.js";
import { validateLocalNonReservedPath } from "./paths.js";
import { isNegativeAmount } from "./resources.js";
import { PLAIN_SOURCES } from "./volume-sources.js";

/** The pod's valid volumes, by name. A mount may refer only to one of these. */
export type VolumesByName = ReadonlyMap<string, Volume>;

const MODE_MESSAGE = "must be a number between 0 and 0777 (octal), both inclusive";
const MORE_THAN_ONE = "may not specify more than 1 volume type";

const validateMode = (mode: number | undefined, path: string): FieldError[] =>
  mode !== undefined && (mode > 0o777 || mode < 0) ? [invalid(path, mode, MODE_MESSAGE)] : [];

function validateKeyToPath(item: KeyToPath, path: string): FieldError[] {
  return [
    ...(item.key ? [] : [required(`${path}.key`)]),
    ...(item.path ? [] : [required(`${path}.path`)]),
    ...validateLocalNonReservedPath(item.path ?? "", `${path}.path`),
    ...validateMode(item.mode, `${path}.mode`),
  ];
}

const validateItems = (items: readonly KeyToPath[] | undefined, path: string): FieldError[] =>
  (items ?? []).flatMap((item, i) => validateKeyToPath(item, `${path}.items[${i}]`));

function validateDownwardFile(file: DownwardAPIVolumeFile, path: string): FieldError[] {
  const errors: FieldError[] = file.path ? [] : [required(`${path}.path`)];
  errors.push(...validateLocalNonReservedPath(file.path ?? "", `${path}.path`));
  if (file.fieldRef) {
    errors.push(...validateObjectFieldSelector(file.fieldRef, VOLUME_FIELD_PATHS, `${path}.fieldRef`));
    if (file.resourceFieldRef)
      errors.push(invalid(path, "resource", "fieldRef and resourceFieldRef can not be specified simultaneously"));
  } else if (file.resourceFieldRef)
    errors.push(...validateResourceFieldSelector(file.resourceFieldRef, `${path}.resourceFieldRef`, true));
  else errors.push(required(path, "one of fieldRef and resourceFieldRef is required"));
  return [...errors, ...validateMode(file.mode, `${path}.mode`)];
}

/** Validates a projected volume, whose sources must write distinct files. */
function validateProjected(
  projected: ProjectedVolumeSource,
  path: string,
  options: PodValidationOptions,
): FieldError[] {
  const errors = validateMode(projected.defaultMode, `${path}.defaultMode`);
  const paths = new Set<string>();
  const reservePath = (file: string, badValue = file): FieldError[] => {
    if (paths.has(file)) return [invalid(path, badValue, "conflicting duplicate paths")];
    paths.add(file);
    return [];
  };
  for (const [i, source] of (projected.sources ?? []).entries()) {
    const itemPath = `${path}.sources[${i}]`;
    let sourceCount = 0;
    for (const field of ["secret", "configMap"] as const) {
      const reference = source[field];
      if (!reference) continue;
      sourceCount++;
      if (!reference.name) errors.push(required(`${itemPath}.${field}.name`));
      for (const [j, item] of (reference.items ?? []).entries()) {
        errors.push(...validateKeyToPath(item, `${itemPath}.${field}.items[${j}]`));
        if (item.path) errors.push(...reservePath(item.path, reference.name ?? ""));
      }
    }
    if (source.downwardAPI) {
      sourceCount++;
      for (const file of source.downwardAPI.items ?? []) {
        errors.push(...validateDownwardFile(file, `${itemPath}.downwardAPI`));
        if (file.path) errors.push(...reservePath(file.path));
      }
    }
    const token = source.serviceAccountToken;
    if (token) {
      sourceCount++;
      const seconds = token.expirationSeconds ?? 0;
      const field = `${itemPath}.serviceAccountToken.expirationSeconds`;
      if (seconds < 600) errors.push(invalid(field, seconds, "may not specify a duration less than 10 minutes"));
      if (seconds > 2 ** 32)
        errors.push(invalid(field, seconds, "may not specify a duration larger than 2^32 seconds"));
      // Upstream's error has the volume's path here, not the source's.
      if (!token.path) errors.push(required(`${path}.path`));
      else if (!options.allowNonLocalProjectedTokenPath)
        errors.push(...validateLocalNonReservedPath(token.path, `${path}.path`));
    }
    if (source.clusterTrustBundle) {
      sourceCount++;
      errors.push(
        ...validateTrustBundleProjection(source.clusterTrustBundle, `${itemPath}.clusterTrustBundle`, reservePath),
      );
    }
    if (source.podCertificate) {
      sourceCount++;
      errors.push(
        ...validatePodCertificateProjection(source.podCertificate, `${itemPath}.podCertificate`, reservePath),
      );
    }
    if (sourceCount > 1) errors.push(forbidden(itemPath, "may not specify more than 1 volume type per source"));
  }
  return errors;
}

function validateEphemeral(source: EphemeralVolumeSource, path: string): FieldError[] {
  const template = source.volumeClaimTemplate;
  const fieldPath = `${path}.volumeClaimTemplate`;
  if (!template) return [required(fieldPath)];
  const errors = validateTemplateObjectMeta(template.metadata, `${fieldPath}.metadata`);
  return [...errors, ...validateClaimSpec(template.spec ?? {}, `${fieldPath}.spec`)];
}

/**
 * A volume source's field and validator. `sourcePath` overrides the field name in validation errors, and `forbiddenAt`
 * overrides it in "more than 1 volume type" errors.
 */
type SourceRule = readonly [
  field: keyof Volume & string,
  check: (volume: Volume, path: string, options: PodValidationOptions) => FieldError[],
  sourcePath?: string,
  forbiddenAt?: string,
];

/** Volume sources in upstream's order. The first source that is set is validated, and any others are errors. */
const SOURCES: readonly SourceRule[] = [
  [
    "emptyDir",
    (volume, sourcePath) =>
      volume.emptyDir?.sizeLimit && isNegativeAmount(volume.emptyDir.sizeLimit)
        ? [forbidden(`${sourcePath}.sizeLimit`, "SizeLimit field must be a valid resource quantity")]
        : [],
  ],
  ["hostPath", PLAIN_SOURCES.hostPath],
  ["gitRepo", PLAIN_SOURCES.gitRepo],
  ["gcePersistentDisk", PLAIN_SOURCES.gcePersistentDisk, "persistentDisk", "gcePersistentDisk"],
  ["awsElasticBlockStore", PLAIN_SOURCES.awsElasticBlockStore],
  [
    "secret",
    (volume, sourcePath) => [
      ...(volume.secret?.secretName ? [] : [required(`${sourcePath}.secretName`)]),
      ...validateMode(volume.secret?.defaultMode, `${sourcePath}.defaultMode`),
      ...validateItems(volume.secret?.items, sourcePath),
    ],
  ],
  ["nfs", PLAIN_SOURCES.nfs],
  ["iscsi", PLAIN_SOURCES.iscsi],
  ["glusterfs", PLAIN_SOURCES.glusterfs],
  ["flocker", PLAIN_SOURCES.flocker],
  [
    "persistentVolumeClaim",
    (volume, sourcePath) => (volume.persistentVolumeClaim?.claimName ? [] : [required(`${sourcePath}.claimName`)]),
  ],
  ["rbd", PLAIN_SOURCES.rbd],
  ["cinder", PLAIN_SOURCES.cinder],
  ["cephfs", PLAIN_SOURCES.cephfs, "cephfs", "cephFS"],
  ["quobyte", PLAIN_SOURCES.quobyte],
  [
    "downwardAPI",
    (volume, sourcePath) => [
      ...validateMode(volume.downwardAPI?.defaultMode, `${sourcePath}.defaultMode`),
      ...(volume.downwardAPI?.items ?? []).flatMap((file) => validateDownwardFile(file, sourcePath)),
    ],
    "downwardAPI",
    "downwarAPI",
  ],
  ["fc", PLAIN_SOURCES.fc],
  ["flexVolume", PLAIN_SOURCES.flexVolume],
  [
    "configMap",
    (volume, sourcePath) => [
      ...(volume.configMap?.name ? [] : [required(`${sourcePath}.name`)]),
      ...validateMode(volume.configMap?.defaultMode, `${sourcePath}.defaultMode`),
      ...validateItems(volume.configMap?.items, sourcePath),
    ],
  ],
  ["azureFile", PLAIN_SOURCES.azureFile],
  ["vsphereVolume", PLAIN_SOURCES.vsphereVolume],
  ["photonPersistentDisk", PLAIN_SOURCES.photonPersistentDisk],
  ["portworxVolume", PLAIN_SOURCES.portworxVolume],
  ["azureDisk", PLAIN_SOURCES.azureDisk],
  ["storageos", PLAIN_SOURCES.storageos],
  [
    "projected",
    (volume, sourcePath, options) => validateProjected(volume.projected as ProjectedVolumeSource, sourcePath, options),
  ],
  ["scaleIO", PLAIN_SOURCES.scaleIO],
  ["csi", PLAIN_SOURCES.csi],
  ["ephemeral", (volume, sourcePath) => validateEphemeral(volume.ephemeral as EphemeralVolumeSource, sourcePath)],
  [
    "image",
    (volume, sourcePath, options) => [
      ...(!options.allowEmptyImageVolumeReference && !volume.image?.reference
        ? [required(`${sourcePath}.reference`)]
        : []),
      ...validatePullPolicy(volume.image?.pullPolicy, `${sourcePath}.pullPolicy`),
    ],
  ],
];

const SOURCE_INDEXES: ReadonlyMap<string, number> = new Map(SOURCES.map(([field], i) => [field, i]));

/**
 * Returns the rules for the sources that are set on a volume, in the order of `SOURCES`. A valid volume has exactly one
 * source.
 */
function sourceRulesOf(volume: Volume): (typeof SOURCES)[number][] {
  const indexes: number[] = [];
  for (const field in volume) {
    const index = SOURCE_INDEXES.get(field);
    if (index !== undefined && (volume[field as keyof Volume] ?? undefined) !== undefined) indexes.push(index);
  }
  return indexes.sort((a, b) => a - b).map((index) => SOURCES[index]);
}

function validateSource(volume: Volume, path: string, podName: string, options: PodValidationOptions): FieldError[] {
  const errors: FieldError[] = [];
  let sourceCount = 0;
  const name = volume.name ?? "";
  for (const [field, check, sourcePath = field, forbiddenAt = sourcePath] of sourceRulesOf(volume)) {
    if (sourceCount > 0) errors.push(forbidden(`${path}.${forbiddenAt}`, MORE_THAN_ONE));
    else errors.push(...check(volume, `${path}.${sourcePath}`, options));
    if (
      field === "iscsi" &&
      volume.iscsi?.initiatorName !== undefined &&
      `${name}:${volume.iscsi.targetPortal ?? ""}`.length > 64
    )
      errors.push(
        invalid(
          `${path}.name`,
          name,
          "Total length of <volume name>:<iscsi.targetPortal> must be under 64 characters if iscsi.initiatorName is specified.",
        ),
      );
    if (field === "ephemeral" && sourceCount === 0 && podName && name) {
      const claimName = `${podName}-${name}`;
      for (const text of nameIsDNSSubdomain(claimName, false))
        errors.push(invalid(`${path}.name`, name, `PVC name ${quote(claimName)}: ${text}`));
    }
    sourceCount++;
  }
  return sourceCount === 0 ? [required(path, "must specify a volume type")] : errors;
}

/**
 * Validates all volumes, and returns the valid ones by name. `meta` is the pod's metadata, or undefined for a template.
 */
export function validateVolumes(
  volumes: readonly Volume[] | undefined,
  meta: ObjectMeta | undefined,
  path: string,
  options: PodValidationOptions,
): [VolumesByName, FieldError[]] {
  const allErrors: FieldError[] = [];
  const validVolumes = new Map<string, Volume>();
  const podName = meta?.name ?? "";
  const ephemeralClaimNames = new Set(
    podName
      ? (volumes ?? []).filter((volume) => volume.ephemeral).map((volume) => `${podName}-${volume.name ?? ""}`)
      : [],
  );
  for (const [i, volume] of (volumes ?? []).entries()) {
    const itemPath = `${path}[${i}]`;
    const name = volume.name ?? "";
    const errors = validateSource(volume, itemPath, podName, options);
    errors.push(...validateRequired(name, isDNS1123Label, `${itemPath}.name`));
    if (validVolumes.has(name)) errors.push(duplicate(`${itemPath}.name`, name));
    if (errors.length === 0) validVolumes.set(name, volume);
    else allErrors.push(...errors);
    const claimName = volume.persistentVolumeClaim?.claimName ?? "";
    if (volume.persistentVolumeClaim && ephemeralClaimNames.has(claimName))
      allErrors.push(
        invalid(
          `${itemPath}.persistentVolumeClaim.claimName`,
          claimName,
          "must not reference a PVC that gets created for an ephemeral volume",
        ),
      );
  }
  return [validVolumes, allErrors];
}
