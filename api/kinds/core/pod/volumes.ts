/** A pod's volumes: their names, and exactly one source for each. Source: pkg/apis/core/validation ValidateVolumes. */

import { type FieldError, forbidden, invalid, quote, required } from "../../../machinery/field.js";
import { isDNS1123Label, isValidUserID, nameIsDNSSubdomain } from "../../../machinery/names.js";
import type { ObjectMeta } from "../../object.js";
import type {
  ConfigMapProjection,
  DownwardAPIVolumeFile,
  EphemeralVolumeSource,
  KeyToPath,
  ProjectedVolumeSource,
  SecretProjection,
  ServiceAccountTokenProjection,
  Volume,
  VolumeProjection,
} from "../../schema/api/core.v1.js";
import { errorsOfItems, FieldReport } from "../../validation/field-report.js";
import { validateTemplateObjectMeta } from "../../validation/metadata.js";
import { validatePodCertificateProjection, validateTrustBundleProjection } from "./certificate-projections.js";
import { validateClaimSpec } from "./claim.js";
import { checkResourceFieldRef, VOLUME_FIELD_PATHS, validateObjectFieldSelector } from "./env.js";
import { validatePullPolicy } from "./image.js";
import type { PodValidationOptions } from "./options.js";
import { validateLocalNonReservedPath, volumeFileFormat } from "./paths.js";
import { isNegativeAmount } from "./resources.js";
import { VOLUME_SOURCE_VALIDATORS } from "./volume-sources.js";

/** The pod's valid volumes, by name. A mount may refer only to one of these. */
export type VolumesByName = ReadonlyMap<string, Volume>;

const MODE_MESSAGE = "must be a number between 0 and 0777 (octal), both inclusive";
const MORE_THAN_ONE = "may not specify more than 1 volume type";

const validateMode = (mode: number | undefined, path: string): FieldError[] =>
  mode !== undefined && (mode > 0o777 || mode < 0) ? [invalid(path, mode, MODE_MESSAGE)] : [];

/** Validates the owner of a volume's files. */
const validateUser = (user: number | undefined, path: string): FieldError[] =>
  user === undefined ? [] : isValidUserID(user).map((text) => invalid(path, user, text));

const validateFileDefaults = (
  source: Pick<ProjectedVolumeSource, "defaultMode" | "defaultUser"> | undefined,
  path: string,
): FieldError[] => [
  ...validateMode(source?.defaultMode, `${path}.defaultMode`),
  ...validateUser(source?.defaultUser, `${path}.defaultUser`),
];

function validateEmptyDir({ emptyDir: { sizeLimit, mode = 0 } = {} }: Volume, path: string): FieldError[] {
  const errors: FieldError[] = [];
  if (sizeLimit && isNegativeAmount(sizeLimit))
    errors.push(forbidden(`${path}.sizeLimit`, "SizeLimit field must be a valid resource quantity"));
  if (mode < 0 || mode > 0o1777)
    errors.push(invalid(`${path}.mode`, mode, "must be a number between 0 and 01777 (octal), both inclusive"));
  return errors;
}

/** Validates where and how a file is written. `checkContent` reports its errors between these two parts. */
function checkFile(file: KeyToPath | DownwardAPIVolumeFile, report: FieldReport, checkContent?: () => void): void {
  report.checkRequired("path", file.path, volumeFileFormat);
  checkContent?.();
  if (file.mode) report.add(validateMode(file.mode, report.path("mode")));
  report.checkFormat("user", file.user, isValidUserID);
}

function validateKeyToPath(item: KeyToPath, path: string): FieldError[] {
  const report = new FieldReport(path);
  report.checkRequired("key", item.key);
  checkFile(item, report);
  return report.errors;
}

const validateItems = (items: readonly KeyToPath[] | undefined, path: string): FieldError[] =>
  (items ?? []).flatMap((item, i) => validateKeyToPath(item, `${path}.items[${i}]`));

function validateDownwardFile(file: DownwardAPIVolumeFile, path: string): FieldError[] {
  const { fieldRef, resourceFieldRef } = file;
  const report = new FieldReport(path);
  checkFile(file, report, () => {
    if (fieldRef) report.add(validateObjectFieldSelector(fieldRef, VOLUME_FIELD_PATHS, report.path("fieldRef")));
    else if (resourceFieldRef) checkResourceFieldRef(resourceFieldRef, report.at("resourceFieldRef"), true);
    else report.required("", "one of fieldRef and resourceFieldRef is required");
    if (fieldRef && resourceFieldRef)
      report.invalid("", "resource", "fieldRef and resourceFieldRef can not be specified simultaneously");
  });
  return report.errors;
}

/**
 * Records that a source of a projected volume writes `file`. Returns an error that shows `badValue` if the file is
 * already taken.
 */
type ProjectedPathReserver = (file: string, badValue?: string) => FieldError[];

const PROJECTION_FIELDS = [
  "secret",
  "configMap",
  "downwardAPI",
  "serviceAccountToken",
  "clusterTrustBundle",
  "podCertificate",
] as const;

function validateKeyProjection(
  { name, items }: SecretProjection | ConfigMapProjection,
  path: string,
  reservePath: ProjectedPathReserver,
): FieldError[] {
  const errors = name ? [] : [required(`${path}.name`)];
  for (const [i, item] of (items ?? []).entries()) {
    errors.push(...validateKeyToPath(item, `${path}.items[${i}]`));
    if (item.path) errors.push(...reservePath(item.path, name ?? ""));
  }
  return errors;
}

function validateDownwardProjection(
  files: readonly DownwardAPIVolumeFile[],
  path: string,
  reservePath: ProjectedPathReserver,
): FieldError[] {
  const errors: FieldError[] = [];
  for (const file of files) {
    errors.push(...validateDownwardFile(file, path));
    if (file.path) errors.push(...reservePath(file.path));
  }
  return errors;
}

function validateTokenProjection(
  token: ServiceAccountTokenProjection,
  path: string,
  volumePath: string,
  options: PodValidationOptions,
): FieldError[] {
  const errors: FieldError[] = [];
  const seconds = token.expirationSeconds ?? 0;
  const field = `${path}.expirationSeconds`;
  if (seconds < 600) errors.push(invalid(field, seconds, "may not specify a duration less than 10 minutes"));
  if (seconds > 2 ** 32) errors.push(invalid(field, seconds, "may not specify a duration larger than 2^32 seconds"));

  // Upstream's error has the volume's path here, not the source's.
  if (!token.path) errors.push(required(`${volumePath}.path`));
  else if (!options.allowNonLocalProjectedTokenPath)
    errors.push(...validateLocalNonReservedPath(token.path, `${volumePath}.path`));
  return errors;
}

/** Validates one entry of a projected volume's `sources`. */
function validateProjection(
  source: VolumeProjection,
  path: string,
  volumePath: string,
  reservePath: ProjectedPathReserver,
  options: PodValidationOptions,
): FieldError[] {
  const {
    secret,
    configMap,
    downwardAPI,
    serviceAccountToken: token,
    clusterTrustBundle: bundle,
    podCertificate,
  } = source;
  const errors = [
    ...(secret ? validateKeyProjection(secret, `${path}.secret`, reservePath) : []),
    ...(configMap ? validateKeyProjection(configMap, `${path}.configMap`, reservePath) : []),
    ...validateDownwardProjection(downwardAPI?.items ?? [], `${path}.downwardAPI`, reservePath),
    ...(token ? validateTokenProjection(token, `${path}.serviceAccountToken`, volumePath, options) : []),
    ...(bundle ? validateTrustBundleProjection(bundle, `${path}.clusterTrustBundle`, reservePath) : []),
    ...(podCertificate ? validatePodCertificateProjection(podCertificate, `${path}.podCertificate`, reservePath) : []),
  ];
  for (const field of ["serviceAccountToken", "clusterTrustBundle", "podCertificate"] as const)
    errors.push(...validateUser(source[field]?.user, `${path}.${field}.user`));
  const sourceCount = PROJECTION_FIELDS.filter((field) => source[field]).length;
  if (sourceCount > 1) errors.push(forbidden(path, "may not specify more than 1 volume type per source"));
  return errors;
}

/** Validates a projected volume, whose sources must write distinct files. */
function validateProjected(
  projected: ProjectedVolumeSource,
  path: string,
  options: PodValidationOptions,
): FieldError[] {
  const paths = new Set<string>();
  const reservePath = (file: string, badValue = file): FieldError[] => {
    if (paths.has(file)) return [invalid(path, badValue, "conflicting duplicate paths")];
    paths.add(file);
    return [];
  };
  const modeErrors = validateFileDefaults(projected, path);
  const sourceErrors = (projected.sources ?? []).flatMap((source, i) =>
    validateProjection(source, `${path}.sources[${i}]`, path, reservePath, options),
  );
  return [...modeErrors, ...sourceErrors];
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
  ["emptyDir", validateEmptyDir],
  ["hostPath", VOLUME_SOURCE_VALIDATORS.hostPath],
  ["gitRepo", VOLUME_SOURCE_VALIDATORS.gitRepo],
  ["gcePersistentDisk", VOLUME_SOURCE_VALIDATORS.gcePersistentDisk, "persistentDisk", "gcePersistentDisk"],
  ["awsElasticBlockStore", VOLUME_SOURCE_VALIDATORS.awsElasticBlockStore],
  [
    "secret",
    (volume, sourcePath) => [
      ...(volume.secret?.secretName ? [] : [required(`${sourcePath}.secretName`)]),
      ...validateFileDefaults(volume.secret, sourcePath),
      ...validateItems(volume.secret?.items, sourcePath),
    ],
  ],
  ["nfs", VOLUME_SOURCE_VALIDATORS.nfs],
  ["iscsi", VOLUME_SOURCE_VALIDATORS.iscsi],
  ["glusterfs", VOLUME_SOURCE_VALIDATORS.glusterfs],
  ["flocker", VOLUME_SOURCE_VALIDATORS.flocker],
  [
    "persistentVolumeClaim",
    (volume, sourcePath) => (volume.persistentVolumeClaim?.claimName ? [] : [required(`${sourcePath}.claimName`)]),
  ],
  ["rbd", VOLUME_SOURCE_VALIDATORS.rbd],
  ["cinder", VOLUME_SOURCE_VALIDATORS.cinder],
  ["cephfs", VOLUME_SOURCE_VALIDATORS.cephfs, "cephfs", "cephFS"],
  ["quobyte", VOLUME_SOURCE_VALIDATORS.quobyte],
  [
    "downwardAPI",
    (volume, sourcePath) => [
      ...validateFileDefaults(volume.downwardAPI, sourcePath),
      ...(volume.downwardAPI?.items ?? []).flatMap((file) => validateDownwardFile(file, sourcePath)),
    ],
    "downwardAPI",
    "downwarAPI",
  ],
  ["fc", VOLUME_SOURCE_VALIDATORS.fc],
  ["flexVolume", VOLUME_SOURCE_VALIDATORS.flexVolume],
  [
    "configMap",
    (volume, sourcePath) => [
      ...(volume.configMap?.name ? [] : [required(`${sourcePath}.name`)]),
      ...validateFileDefaults(volume.configMap, sourcePath),
      ...validateItems(volume.configMap?.items, sourcePath),
    ],
  ],
  ["azureFile", VOLUME_SOURCE_VALIDATORS.azureFile],
  ["vsphereVolume", VOLUME_SOURCE_VALIDATORS.vsphereVolume],
  ["photonPersistentDisk", VOLUME_SOURCE_VALIDATORS.photonPersistentDisk],
  ["portworxVolume", VOLUME_SOURCE_VALIDATORS.portworxVolume],
  ["azureDisk", VOLUME_SOURCE_VALIDATORS.azureDisk],
  ["storageos", VOLUME_SOURCE_VALIDATORS.storageos],
  [
    "projected",
    (volume, sourcePath, options) => validateProjected(volume.projected as ProjectedVolumeSource, sourcePath, options),
  ],
  ["scaleIO", VOLUME_SOURCE_VALIDATORS.scaleIO],
  ["csi", VOLUME_SOURCE_VALIDATORS.csi],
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
function sourceRulesOf(volume: Volume): SourceRule[] {
  const indexes: number[] = [];
  for (const field in volume) {
    const index = SOURCE_INDEXES.get(field);
    if (index !== undefined && (volume[field as keyof Volume] ?? undefined) !== undefined) indexes.push(index);
  }
  return indexes.sort((a, b) => a - b).map((index) => SOURCES[index]);
}

function validateIscsiNameLength(volume: Volume, path: string): FieldError[] {
  const name = volume.name ?? "";
  if (volume.iscsi?.initiatorName === undefined || `${name}:${volume.iscsi.targetPortal ?? ""}`.length <= 64) return [];
  return [
    invalid(
      `${path}.name`,
      name,
      "Total length of <volume name>:<iscsi.targetPortal> must be under 64 characters if iscsi.initiatorName is specified.",
    ),
  ];
}

/** Validates the name of the claim that will be created for an ephemeral volume. */
function validateEphemeralClaimName({ name }: Volume, podName: string, path: string): FieldError[] {
  if (!podName || !name) return [];
  const claimName = `${podName}-${name}`;
  return nameIsDNSSubdomain(claimName, false).map((text) =>
    invalid(`${path}.name`, name, `PVC name ${quote(claimName)}: ${text}`),
  );
}

function validateSource(volume: Volume, path: string, podName: string, options: PodValidationOptions): FieldError[] {
  const rules = sourceRulesOf(volume);
  if (rules.length === 0) return [required(path, "must specify a volume type")];

  const errors: FieldError[] = [];
  for (const rule of rules) {
    const [field, check, sourcePath = field, forbiddenAt = sourcePath] = rule;
    if (rule === rules[0]) {
      errors.push(...check(volume, `${path}.${sourcePath}`, options));
      if (field === "ephemeral") errors.push(...validateEphemeralClaimName(volume, podName, path));
    } else {
      errors.push(forbidden(`${path}.${forbiddenAt}`, MORE_THAN_ONE));
    }
    if (field === "iscsi") errors.push(...validateIscsiNameLength(volume, path));
  }
  return errors;
}

/** Returns the volumes that containers can use, and the errors of all volumes. */
export function validateVolumes(
  volumes: readonly Volume[] | undefined,
  meta: ObjectMeta | undefined,
  path: string,
  options: PodValidationOptions,
): [VolumesByName, FieldError[]] {
  const usable = new Map<string, Volume>();
  const podName = meta?.name ?? "";
  let generatedClaims: ReadonlySet<string> | undefined;
  const isGenerated = (claimName: string): boolean => {
    generatedClaims ??= new Set(
      volumes?.filter(({ ephemeral }) => ephemeral).map(({ name = "" }) => `${podName}-${name}`),
    );
    return generatedClaims.has(claimName);
  };

  const errors = errorsOfItems(path, volumes, (volume, report) => {
    const earlierErrors = report.errors.length;
    report.add(validateSource(volume, report.path(), podName, options));
    report.checkRequired("name", volume.name, isDNS1123Label);
    if (usable.has(volume.name)) report.duplicate("name", volume.name);
    if (report.errors.length === earlierErrors) usable.set(volume.name, volume);

    const claimName = volume.persistentVolumeClaim?.claimName;
    if (podName && claimName && isGenerated(claimName))
      report.invalid(
        "persistentVolumeClaim.claimName",
        claimName,
        "must not reference a PVC that gets created for an ephemeral volume",
      );
  });
  return [usable, errors];
}
