/** Source: pkg/apis/apps/validation ValidateDeployment, ValidateDeploymentUpdate, ValidateDeploymentStatusUpdate. */

import { type FieldError, forbidden, invalid, notSupported, required } from "../../../machinery/field.js";
import { parseInt64 } from "../../../machinery/int64.js";
import { showInternal, showSelector } from "../../core/pod/internal.js";
import type { PodValidationOptions } from "../../core/pod/options.js";
import {
  compileSelector,
  templateValidationOptions,
  validateCollisionCount,
  validateImmutableSelector,
  validateReplicaCounters,
  validateReplicaTemplate,
} from "../../core/podtemplate/workload.js";
import type { Release } from "../../releases/types.js";
import type { Deployment, DeploymentStrategy } from "../../schema/api/apps.v1.js";
import type { LabelSelector } from "../../schema/api/meta.v1.js";
import { validateKubeObjectMetaUpdate, validateLabelSelector, validateNonnegative } from "../../validation/metadata.js";
import {
  intOrPercentValue,
  validateAtMost100Percent,
  validateCounters,
  validatePositiveIntOrPercent,
} from "../../validation/numbers.js";

/** The rollbackTo field of extensions/v1beta1 is kept as an annotation. */
export const ROLLBACK_TO = "deprecated.deployment.rollback.to";

function validateStrategy(strategy: DeploymentStrategy, path: string): FieldError[] {
  if (strategy.type === "Recreate")
    return strategy.rollingUpdate
      ? [forbidden(`${path}.rollingUpdate`, "may not be specified when strategy `type` is 'Recreate'")]
      : [];
  if (strategy.type !== "RollingUpdate")
    return [notSupported(path, showInternal("DeploymentStrategy", strategy), ["Recreate", "RollingUpdate"])];
  const rolling = strategy.rollingUpdate;
  if (!rolling) return [required(`${path}.rollingUpdate`, "this should be defaulted and never be nil")];

  const fieldPath = `${path}.rollingUpdate`;
  const { maxUnavailable = 0, maxSurge = 0 } = rolling;
  const areBothZero = intOrPercentValue(maxUnavailable) === 0 && intOrPercentValue(maxSurge) === 0;
  return [
    ...validatePositiveIntOrPercent(maxUnavailable, `${fieldPath}.maxUnavailable`),
    ...validatePositiveIntOrPercent(maxSurge, `${fieldPath}.maxSurge`),
    ...(areBothZero
      ? [invalid(`${fieldPath}.maxUnavailable`, maxUnavailable, "may not be 0 when `maxSurge` is 0")]
      : []),
    ...validateAtMost100Percent(maxUnavailable, `${fieldPath}.maxUnavailable`),
  ];
}

/**
 * Validates the selector of a Deployment or ReplicaSet, and compiles it if possible. The error for an empty selector
 * says "deployment" for both kinds.
 */
export function validateReplicaSelector(
  selector: LabelSelector | undefined,
  path: string,
): [FieldError[], ReturnType<typeof compileSelector>] {
  const errors: FieldError[] = [];
  if (!selector) errors.push(required(path));
  else {
    errors.push(...validateLabelSelector(selector, {}, path));
    const isEmpty = Object.keys(selector.matchLabels ?? {}).length === 0 && !selector.matchExpressions?.length;
    if (isEmpty) errors.push(invalid(path, showSelector(selector), "empty selector is invalid for deployment"));
  }
  const compiled = compileSelector(selector);
  if (!compiled) errors.push(invalid(path, showSelector(selector), "invalid label selector"));
  return [errors, compiled];
}

function validateSpec(object: Deployment, options: PodValidationOptions): FieldError[] {
  const spec = object.spec;
  const [selectorErrors, selector] = validateReplicaSelector(spec.selector, "spec.selector");
  const errors = [
    ...validateNonnegative(spec.replicas ?? 0, "spec.replicas"),
    ...selectorErrors,
    ...(selector ? validateReplicaTemplate(spec.template, selector, "spec.template", options) : []),
    ...validateStrategy(spec.strategy ?? {}, "spec.strategy"),
    ...validateNonnegative(spec.minReadySeconds ?? 0, "spec.minReadySeconds"),
  ];
  if (spec.revisionHistoryLimit !== undefined)
    errors.push(...validateNonnegative(spec.revisionHistoryLimit, "spec.revisionHistoryLimit"));

  const rollbackRevision = parseInt64(object.metadata.annotations?.[ROLLBACK_TO] ?? "") ?? 0;
  errors.push(...validateNonnegative(rollbackRevision, "spec.rollback.version"));

  const deadline = spec.progressDeadlineSeconds;
  if (deadline !== undefined) {
    errors.push(...validateNonnegative(deadline, "spec.progressDeadlineSeconds"));
    if (deadline <= (spec.minReadySeconds ?? 0))
      errors.push(invalid("spec.progressDeadlineSeconds", deadline, "must be greater than minReadySeconds"));
  }
  return errors;
}

export const validateDeployment = (object: Deployment, release: Release): FieldError[] =>
  validateSpec(object, templateValidationOptions(release));

export const validateDeploymentUpdate = (object: Deployment, old: Deployment, release: Release): FieldError[] => [
  ...validateKubeObjectMetaUpdate(object.metadata, old.metadata),
  ...validateSpec(object, templateValidationOptions(release, old.spec?.template)),
  ...validateImmutableSelector(object, old),
];

const COUNTERS = [
  "observedGeneration",
  "replicas",
  "updatedReplicas",
  "readyReplicas",
  "availableReplicas",
  "unavailableReplicas",
  "terminatingReplicas",
  "collisionCount",
] as const;

export const validateDeploymentStatusUpdate = (object: Deployment, old: Deployment): FieldError[] => [
  ...validateKubeObjectMetaUpdate(object.metadata, old.metadata),
  ...validateCounters(object.status ?? {}, COUNTERS),
  ...validateReplicaCounters(object.status ?? {}, ["updatedReplicas", "readyReplicas", "availableReplicas"]),
  ...validateCollisionCount(object.status, old.status),
];
