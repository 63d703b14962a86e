/** Source: pkg/apis/apps/validation ValidateDaemonSet, ValidateDaemonSetUpdate, ValidateDaemonSetStatusUpdate. */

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

function validateStrategy(strategy: DaemonSetUpdateStrategy, path: string): FieldError[] {
  if (strategy.type === "OnDelete") return [];
  if (strategy.type !== "RollingUpdate")
    return [notSupported(path, showInternal("DaemonSetUpdateStrategy", strategy), ["RollingUpdate", "OnDelete"])];
  const rolling = strategy.rollingUpdate;
  if (!rolling) return [required(`${path}.rollingUpdate`)];

  const fieldPath = `${path}.rollingUpdate`;
  const { maxUnavailable = 0, maxSurge = 0 } = rolling;
  const errors = [
    ...validatePositiveIntOrPercent(maxUnavailable, `${fieldPath}.maxUnavailable`),
    ...validatePositiveIntOrPercent(maxSurge, `${fieldPath}.maxSurge`),
    ...validateAtMost100Percent(maxUnavailable, `${fieldPath}.maxUnavailable`),
    ...validateAtMost100Percent(maxSurge, `${fieldPath}.maxSurge`),
  ];

  const allowsUnavailable = intOrPercentValue(maxUnavailable) !== 0;
  const allowsSurge = intOrPercentValue(maxSurge) !== 0;
  if (allowsUnavailable && allowsSurge)
    errors.push(invalid(`${fieldPath}.maxSurge`, maxSurge, "may not be set when maxUnavailable is non-zero"));
  if (!allowsUnavailable && !allowsSurge)
    errors.push(required(`${fieldPath}.maxUnavailable`, "cannot be 0 when maxSurge is 0"));
  return errors;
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
