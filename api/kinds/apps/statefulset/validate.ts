/** Source: pkg/apis/apps/validation ValidateStatefulSet, ValidateStatefulSetUpdate, ValidateStatefulSetStatusUpdate. */

import { type FieldError, forbidden, invalid, notSupported, printAsJson, required } from "../../../machinery/field.js";
import { validatePodAnnotations } from "../../core/pod/annotations.js";
import { validateClaimSpec } from "../../core/pod/claim.js";
import { internalEqual, showInternal, showSelector } from "../../core/pod/internal.js";
import type { PodValidationOptions } from "../../core/pod/options.js";
import { validatePodTemplateSpec } from "../../core/pod/spec.js";
import {
  compileSelector,
  templateValidationOptions,
  validateCollisionCount,
  validateLongRunningTemplate,
  validateReplicaCounters,
  validateTemplateLabels,
} from "../../core/podtemplate/workload.js";
import type { Release } from "../../releases/types.js";
import type { RollingUpdateStatefulSetStrategy, StatefulSet, StatefulSetSpec } from "../../schema/api/apps.v1.js";
import type { PodTemplateSpec, Volume } from "../../schema/api/core.v1.js";
import { validateDNS1123Label } from "../../validation/core.js";
import {
  FIELD_IS_IMMUTABLE,
  validateAnnotations,
  validateKubeObjectMetaUpdate,
  validateLabelSelector,
  validateLabels,
  validateNonnegative,
} from "../../validation/metadata.js";
import {
  intOrPercentValue,
  validateAtMost100Percent,
  validateCounters,
  validatePositiveIntOrPercent,
} from "../../validation/numbers.js";

/** Relaxed checks. Updates skip some, because the stored StatefulSet may have passed older rules. */
interface StatefulSetOptions {
  readonly allowRecreate: boolean;
  readonly allowInvalidServiceName?: boolean;
  readonly skipPodTemplate?: boolean;
  readonly skipClaimTemplates?: boolean;
}

function validateRollingUpdate(rolling: RollingUpdateStatefulSetStrategy, path: string): FieldError[] {
  const errors = validateNonnegative(rolling.partition ?? 0, `${path}.partition`);
  const max = rolling.maxUnavailable;
  if (max === undefined) return errors;
  const fieldPath = `${path}.maxUnavailable`;
  errors.push(...validatePositiveIntOrPercent(max, fieldPath));
  if (intOrPercentValue(max) === 0) errors.push(invalid(fieldPath, max, "cannot be 0"));
  return [...errors, ...validateAtMost100Percent(max, fieldPath)];
}

function validateUpdateStrategy(spec: StatefulSetSpec, path: string, allowRecreate: boolean): FieldError[] {
  const strategy = spec.updateStrategy ?? {};
  const { type, rollingUpdate } = strategy;
  if (!type) return [required(path)];
  if (type === "RollingUpdate")
    return rollingUpdate ? validateRollingUpdate(rollingUpdate, `${path}.rollingUpdate`) : [];
  if (type === "OnDelete" || (type === "Recreate" && allowRecreate)) {
    if (!rollingUpdate) return [];
    const value = showInternal("RollingUpdateStatefulSetStrategy", rollingUpdate);
    return [invalid(`${path}.rollingUpdate`, value, "only allowed for updateStrategy 'RollingUpdate'")];
  }
  const types = allowRecreate ? "'RollingUpdate', 'OnDelete', or 'Recreate'" : "'RollingUpdate' or 'OnDelete'";
  return [invalid(path, showInternal("StatefulSetUpdateStrategy", strategy), `must be ${types}`)];
}

function validateRetention(spec: StatefulSetSpec, path: string): FieldError[] {
  const policy = spec.persistentVolumeClaimRetentionPolicy;
  if (!policy) return [];
  const allowed = ["Retain", "Delete"];
  return (["whenDeleted", "whenScaled"] as const).flatMap((field) =>
    allowed.includes(policy[field] ?? "") ? [] : [notSupported(`${path}.${field}`, policy[field] ?? "", allowed)],
  );
}

/**
 * Returns the effective pod template. Claim templates replace volumes of the same name, and the controller sets the
 * hostname and subdomain.
 */
function templateOfPods(spec: StatefulSetSpec): PodTemplateSpec {
  const template = spec.template;
  const claims = new Set((spec.volumeClaimTemplates ?? []).map((claim) => claim.metadata?.name ?? ""));
  if (!template.spec || (claims.size === 0 && !template.spec.subdomain && !template.spec.hostname)) return template;
  const volumes: Volume[] = Array.from(claims, (name) => ({ name, persistentVolumeClaim: { claimName: name } }));
  const templateVolumes = (template.spec.volumes ?? []).filter((volume) => !claims.has(volume.name ?? ""));
  return {
    ...template,
    spec: { ...template.spec, subdomain: undefined, hostname: undefined, volumes: [...volumes, ...templateVolumes] },
  };
}

function validatePodManagementPolicy(spec: StatefulSetSpec, path: string): FieldError[] {
  const policy = spec.podManagementPolicy ?? "";
  if (policy === "") return [required(path)];
  if (policy === "OrderedReady" || policy === "Parallel") return [];
  return [invalid(path, printAsJson(policy), "must be 'OrderedReady' or 'Parallel'")];
}

const validateClaimTemplates = (spec: StatefulSetSpec, path: string): FieldError[] =>
  (spec.volumeClaimTemplates ?? []).flatMap((claim, i) => validateClaimSpec(claim.spec ?? {}, `${path}[${i}].spec`));

function validateSelector({ selector }: StatefulSetSpec, path: string): FieldError[] {
  if (!selector) return [required(path)];
  const errors = validateLabelSelector(selector, {}, path);
  const requirementCount = Object.keys(selector.matchLabels ?? {}).length + (selector.matchExpressions?.length ?? 0);
  if (requirementCount > 0) return errors;
  return [...errors, invalid(path, showSelector(selector), "empty selector is invalid for statefulset")];
}

/** Validates the pod template, and that the selector matches it. If the selector is invalid, reports only that. */
function validateSelectedTemplate(
  spec: StatefulSetSpec,
  path: string,
  options: PodValidationOptions,
  relaxations: StatefulSetOptions,
): FieldError[] {
  const selector = compileSelector(spec.selector);
  if (!selector) return [invalid(`${path}.selector`, showSelector(spec.selector), "")];

  const template = templateOfPods(spec);
  const fieldPath = `${path}.template`;
  const annotations = template.metadata?.annotations;
  return [
    ...validateTemplateLabels(template, selector, fieldPath),
    ...(relaxations.skipPodTemplate ? [] : validatePodTemplateSpec(template, fieldPath, options)),
    // Like upstream, validate the labels and annotations a second time, under a different path. An invalid one is
    // therefore reported twice.
    ...validateLabels(template.metadata?.labels, `${fieldPath}.labels`),
    ...validateAnnotations(annotations, `${fieldPath}.annotations`),
    ...validatePodAnnotations(annotations, template.spec ?? { containers: [] }, `${fieldPath}.annotations`, options),
  ];
}

function validateSpec(
  spec: StatefulSetSpec,
  path: string,
  options: PodValidationOptions,
  relaxations: StatefulSetOptions,
): FieldError[] {
  const { skipClaimTemplates, allowInvalidServiceName } = relaxations;
  const { ordinals, serviceName } = spec;
  return [
    ...validatePodManagementPolicy(spec, `${path}.podManagementPolicy`),
    ...validateUpdateStrategy(spec, `${path}.updateStrategy`, relaxations.allowRecreate),
    ...validateRetention(spec, `${path}.persistentVolumeClaimRetentionPolicy`),
    ...(skipClaimTemplates ? [] : validateClaimTemplates(spec, `${path}.volumeClaimTemplates`)),
    ...validateNonnegative(spec.replicas ?? 0, `${path}.replicas`),
    ...validateNonnegative(spec.minReadySeconds ?? 0, `${path}.minReadySeconds`),
    ...(ordinals ? validateNonnegative(ordinals.start ?? 0, `${path}.ordinals.start`) : []),
    ...(serviceName && !allowInvalidServiceName ? validateDNS1123Label(serviceName, `${path}.serviceName`) : []),
    ...validateSelector(spec, `${path}.selector`),
    ...validateSelectedTemplate(spec, path, options, relaxations),
    ...validateLongRunningTemplate(spec.template, "StatefulSet", `${path}.template`),
  ];
}

export const validateStatefulSet = (object: StatefulSet, release: Release): FieldError[] =>
  validateSpec(object.spec, "spec", templateValidationOptions(release), {
    allowRecreate: release.features.StatefulSetRecreateStrategy,
  });

const IMMUTABLE =
  "updates to statefulset spec for fields other than 'replicas', 'ordinals', 'template', 'updateStrategy', 'revisionHistoryLimit', 'persistentVolumeClaimRetentionPolicy' and 'minReadySeconds' are forbidden";

/**
 * The immutable fields, in the order of upstream's errors, with their type codes for `internalEqual` (`s`: string, `j`:
 * JSON).
 */
const IMMUTABLE_FIELDS = [
  ["selector", "j"],
  ["volumeClaimTemplates", "[]PersistentVolumeClaim"],
  ["serviceName", "s"],
  ["podManagementPolicy", "s"],
] as const;

function validateImmutableFields(spec: StatefulSetSpec, old: StatefulSetSpec, release: Release): FieldError[] {
  const changed = IMMUTABLE_FIELDS.filter(([field, type]) => !internalEqual(type, spec[field], old[field]));
  if (!release.features.StatefulSetImmutableFieldErrors)
    return changed.length > 0 ? [forbidden("spec", IMMUTABLE)] : [];
  return changed.map(([field, type]) =>
    invalid(
      `spec.${field}`,
      field === "serviceName" ? (spec[field] ?? "") : showInternal(type, spec[field], release),
      FIELD_IS_IMMUTABLE,
    ),
  );
}

export function validateStatefulSetUpdate(object: StatefulSet, old: StatefulSet, release: Release): FieldError[] {
  const options = templateValidationOptions(release, old.spec?.template);
  const allowRecreate = release.features.StatefulSetRecreateStrategy || old.spec.updateStrategy?.type === "Recreate";
  const relaxed = { allowRecreate, allowInvalidServiceName: true, skipClaimTemplates: true };
  // When the stored template is not valid by today's rules, updates do not validate the template.
  const skipPodTemplate = validateSpec(old.spec, "", options, relaxed).length > 0;
  return [
    ...validateKubeObjectMetaUpdate(object.metadata, old.metadata),
    ...validateSpec(object.spec, "spec", options, { ...relaxed, skipPodTemplate }),
    ...validateImmutableFields(object.spec, old.spec, release),
  ];
}

export function validateStatefulSetStatusUpdate(object: StatefulSet, old: StatefulSet): FieldError[] {
  const status = object.status ?? {};
  return [
    ...validateCounters(status, [
      "replicas",
      "readyReplicas",
      "currentReplicas",
      "updatedReplicas",
      "availableReplicas",
      "observedGeneration",
      "collisionCount",
    ]),
    ...validateReplicaCounters(
      status,
      ["readyReplicas", "currentReplicas", "updatedReplicas", "availableReplicas"],
      "status.readyReplicas",
    ),
    ...validateKubeObjectMetaUpdate(object.metadata, old.metadata),
    ...validateCollisionCount(object.status, old.status),
  ];
}
