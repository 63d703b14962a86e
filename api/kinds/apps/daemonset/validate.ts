/**
 * Validates DaemonSets.
 * Source: pkg/apis/apps/validation ValidateDaemonSet, ValidateDaemonSetUpdate, ValidateDaemonSetStatusUpdate.
 */

import { type FieldError, invalid, notSupported, required } from "../../../machinery/field.js";
import { showInternal, showSelector } from "../../core/pod/internal.js";
import type { PodValidationOptions } from "../../core/pod/options.js";
import { validatePodTemplateSpec } from "../../core/pod/spec.js";
import {
  compileSelector,
  templateValidationOptions,
  validateCollisionCount,
  validateImmutableSelector,
  validateLongRunningTemplate,
  validateTemplateLabels,
} from "../../core/podtemplate/workload.js";
import type { Release } from "../../releases/types.js";
import type { DaemonSet, DaemonSetSpec, DaemonSetUpdateStrategy } from "../../schema/api/apps.v1.js";
import {
  selectorHasInvalidLabelValue,
  validateKubeObjectMetaUpdate,
  validateLabelSelector,
  validateNonnegative,
} from "../../validation/metadata.js";
import {
  intOrPercentValue,
  validateAtMost100Percent,
  validateCounters,
  validatePositiveIntOrPercent,
} from "../../validation/numbers.js";

/** A rollout makes room either by stopping old pods or by starting extra ones, so exactly one amount is non-zero. */
function validateRolloutAmounts(amounts: DaemonSetUpdateStrategy["rollingUpdate"], path: string): FieldError[] {
  if (!amounts) return [required(path)];
  const fields = ["maxUnavailable", "maxSurge"] as const;
  const errors = [validatePositiveIntOrPercent, validateAtMost100Percent].flatMap((rule) =>
    fields.flatMap((field) => rule(amounts[field] ?? 0, `${path}.${field}`)),
  );
  const nonZero = fields.filter((field) => intOrPercentValue(amounts[field]) !== 0);
  if (nonZero.length === 0) errors.push(required(`${path}.maxUnavailable`, "cannot be 0 when maxSurge is 0"));
  if (nonZero.length > 1)
    errors.push(invalid(`${path}.maxSurge`, amounts.maxSurge, "may not be set when maxUnavailable is non-zero"));
  return errors;
}

function validateStrategy(strategy: DaemonSetUpdateStrategy, path: string): FieldError[] {
  if (strategy.type === "RollingUpdate") return validateRolloutAmounts(strategy.rollingUpdate, `${path}.rollingUpdate`);
  if (strategy.type === "OnDelete") return [];
  return [notSupported(path, showInternal("DaemonSetUpdateStrategy", strategy), ["RollingUpdate", "OnDelete"])];
}

function validateSpec(spec: DaemonSetSpec, options: PodValidationOptions): FieldError[] {
  const selector = spec.selector;
  const errors = validateLabelSelector(
    selector,
    { allowInvalidLabelValueInSelector: options.allowInvalidLabelValueInSelector },
    "spec.selector",
  );
  const compiled = compileSelector(selector);
  if (compiled) errors.push(...validateTemplateLabels(spec.template, compiled, "spec.template"));
  const isSelectorEmpty =
    selector && Object.keys(selector.matchLabels ?? {}).length === 0 && !selector.matchExpressions?.length;
  if (isSelectorEmpty)
    errors.push(invalid("spec.selector", showSelector(selector), "empty selector is invalid for daemonset"));

  errors.push(
    ...validatePodTemplateSpec(spec.template, "spec.template", options),
    ...validateLongRunningTemplate(spec.template, "DaemonSet", "spec.template"),
    ...validateNonnegative(spec.minReadySeconds ?? 0, "spec.minReadySeconds"),
    ...validateStrategy(spec.updateStrategy ?? {}, "spec.updateStrategy"),
  );
  if (spec.revisionHistoryLimit !== undefined)
    errors.push(...validateNonnegative(spec.revisionHistoryLimit, "spec.revisionHistoryLimit"));
  return errors;
}

export const validateDaemonSet = (object: DaemonSet, release: Release): FieldError[] =>
  validateSpec(object.spec, templateValidationOptions(release));

export function validateDaemonSetUpdate(object: DaemonSet, old: DaemonSet, release: Release): FieldError[] {
  const options = templateValidationOptions(release, old.spec?.template);
  const allowInvalidLabelValueInSelector =
    options.allowInvalidLabelValueInSelector || selectorHasInvalidLabelValue(old.spec?.selector);
  return [
    ...validateKubeObjectMetaUpdate(object.metadata, old.metadata),
    ...validateImmutableSelector(object, old),
    ...validateSpec(object.spec, { ...options, allowInvalidLabelValueInSelector }),
  ];
}

const COUNTERS = [
  "currentNumberScheduled",
  "numberMisscheduled",
  "desiredNumberScheduled",
  "numberReady",
  "observedGeneration",
  "updatedNumberScheduled",
  "numberAvailable",
  "numberUnavailable",
  "collisionCount",
] as const;

export const validateDaemonSetStatusUpdate = (object: DaemonSet, old: DaemonSet): FieldError[] => [
  ...validateKubeObjectMetaUpdate(object.metadata, old.metadata),
  ...validateCounters(object.status ?? {}, COUNTERS),
  ...validateCollisionCount(object.status, old.status),
];
