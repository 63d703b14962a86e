/**
 * Validates StatefulSets.
 * Source: pkg/apis/apps/validation ValidateStatefulSet, ValidateStatefulSetUpdate, ValidateStatefulSetStatusUpdate.
 */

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
import { isPresent, validateEach } from "../../validation/each.js";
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

function validateRetention(spec: StatefulSetSpec, path: string): FieldError[] {
  const policy = spec.persistentVolumeClaimRetentionPolicy;
  if (!policy) return [];
  const allowed = ["Retain", "Delete"];
  return (["whenDeleted", "whenScaled"] as const).flatMap((field) =>
    allowed.includes(policy[field] ?? "") ? [] : [notSupported(`${path}.${field}`, policy[field] ?? "", allowed)],
  );
}

function validatePodManagementPolicy(spec: StatefulSetSpec, path: string): FieldError[] {
  const policy = spec.podManagementPolicy ?? "";
  if (policy === "") return [required(path)];
  if (policy === "OrderedReady" || policy === "Parallel") return [];
  return [invalid(path, printAsJson(policy), "must be 'OrderedReady' or 'Parallel'")];
}

function validateSelector({ selector }: StatefulSetSpec, path: string): FieldError[] {
  if (!selector) return [required(path)];
  const errors = validateLabelSelector(selector, {}, path);
  const requirementCount = Object.keys(selector.matchLabels ?? {}).length + (selector.matchExpressions?.length ?? 0);
  if (requirementCount > 0) return errors;
  return [...errors, invalid(path, showSelector(selector), "empty selector is invalid for statefulset")];
}

function validateRollout({ partition, maxUnavailable }: RollingUpdateStatefulSetStrategy, path: string): FieldError[] {
  const errors = validateNonnegative(partition ?? 0, `${path}.partition`);
  if (!isPresent(maxUnavailable)) return errors;
  const at = `${path}.maxUnavailable`;
  return [
    ...errors,
    ...validatePositiveIntOrPercent(maxUnavailable, at),
    ...(intOrPercentValue(maxUnavailable) === 0 ? [invalid(at, maxUnavailable, "cannot be 0")] : []),
    ...validateAtMost100Percent(maxUnavailable, at),
  ];
}

const BASIC_STRATEGIES = { types: ["RollingUpdate", "OnDelete"], message: "must be 'RollingUpdate' or 'OnDelete'" };
const ALL_STRATEGIES = {
  types: [...BASIC_STRATEGIES.types, "Recreate"],
  message: "must be 'RollingUpdate', 'OnDelete', or 'Recreate'",
};

function validateStrategy({ updateStrategy: strategy }: StatefulSetSpec, known: typeof ALL_STRATEGIES): FieldError[] {
  const path = "spec.updateStrategy";
  if (!strategy?.type) return [required(path)];
  const { type, rollingUpdate } = strategy;
  if (!known.types.includes(type))
    return [invalid(path, showInternal("StatefulSetUpdateStrategy", strategy), known.message)];
  if (!rollingUpdate) return [];
  if (type === "RollingUpdate") return validateRollout(rollingUpdate, `${path}.rollingUpdate`);
  const shown = showInternal("RollingUpdateStatefulSetStrategy", rollingUpdate);
  return [invalid(`${path}.rollingUpdate`, shown, "only allowed for updateStrategy 'RollingUpdate'")];
}

/** Returns the template as the controller will use it: it overwrites the pods' DNS names, and adds their claims. */
function effectiveTemplate({ template, volumeClaimTemplates }: StatefulSetSpec): PodTemplateSpec {
  if (!template?.spec) return template;
  // Pod validation is cached by identity, so the template is only copied if it differs.
  if (!volumeClaimTemplates?.length && !template.spec.hostname && !template.spec.subdomain) return template;
  const claimNames = new Set(volumeClaimTemplates?.map(({ metadata }) => metadata?.name ?? ""));
  const volumes: Volume[] = [
    ...Array.from(claimNames, (name) => ({ name, persistentVolumeClaim: { claimName: name } })),
    ...(template.spec.volumes ?? []).filter(({ name }) => !claimNames.has(name ?? "")),
  ];
  return { ...template, spec: { ...template.spec, hostname: undefined, subdomain: undefined, volumes } };
}

/** The circumstances in which a spec is validated. */
interface StatefulSetWrite {
  readonly isCreate: boolean;
  readonly strategies: typeof ALL_STRATEGIES;
  readonly podOptions: PodValidationOptions;
  readonly skipsPodSpec?: boolean;
}

function describeWrite(release: Release, stored?: StatefulSetSpec): StatefulSetWrite {
  const hasRecreate = release.features.StatefulSetRecreateStrategy || stored?.updateStrategy?.type === "Recreate";
  return {
    isCreate: !stored,
    strategies: hasRecreate ? ALL_STRATEGIES : BASIC_STRATEGIES,
    podOptions: templateValidationOptions(release, stored?.template),
  };
}

function validatePods(spec: StatefulSetSpec, { podOptions, skipsPodSpec }: StatefulSetWrite): FieldError[] {
  const selector = compileSelector(spec.selector);
  if (!selector) return [invalid("spec.selector", showSelector(spec.selector), "")];
  const path = "spec.template";
  const template = effectiveTemplate(spec);
  const { labels, annotations } = template?.metadata ?? {};
  return [
    ...validateTemplateLabels(template, selector, path),
    ...(skipsPodSpec ? [] : validatePodTemplateSpec(template, path, podOptions)),
    ...validateLabels(labels, `${path}.labels`),
    ...validateAnnotations(annotations, `${path}.annotations`),
    ...validatePodAnnotations(annotations, template?.spec ?? { containers: [] }, `${path}.annotations`, podOptions),
  ];
}

function validateSpec(spec: StatefulSetSpec, write: StatefulSetWrite): FieldError[] {
  // These fields are immutable, so an update could not correct them.
  const { volumeClaimTemplates, serviceName }: Partial<StatefulSetSpec> = write.isCreate ? spec : {};
  return [
    ...validatePodManagementPolicy(spec, "spec.podManagementPolicy"),
    ...validateStrategy(spec, write.strategies),
    ...validateRetention(spec, "spec.persistentVolumeClaimRetentionPolicy"),
    ...validateEach(volumeClaimTemplates, "spec.volumeClaimTemplates", (claim, at) =>
      validateClaimSpec(claim.spec ?? {}, `${at}.spec`),
    ),
    ...validateNonnegative(spec.replicas ?? 0, "spec.replicas"),
    ...validateNonnegative(spec.minReadySeconds ?? 0, "spec.minReadySeconds"),
    ...validateNonnegative(spec.ordinals?.start ?? 0, "spec.ordinals.start"),
    ...(serviceName ? validateDNS1123Label(serviceName, "spec.serviceName") : []),
    ...validateSelector(spec, "spec.selector"),
    ...validatePods(spec, write),
    ...validateLongRunningTemplate(spec.template, "StatefulSet", "spec.template"),
  ];
}

export const validateStatefulSet = (object: StatefulSet, release: Release): FieldError[] =>
  validateSpec(object.spec, describeWrite(release));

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
  const write = describeWrite(release, old.spec);
  // A StatefulSet that is already invalid must stay editable.
  const skipsPodSpec = validateSpec(old.spec, write).length > 0;
  return [
    ...validateKubeObjectMetaUpdate(object.metadata, old.metadata),
    ...validateSpec(object.spec, { ...write, skipsPodSpec }),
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
