/**
 * Validates HorizontalPodAutoscalers, always in their v2 form. Source: pkg/apis/autoscaling/validation/validation.go,
 * pkg/registry/autoscaling/horizontalpodautoscaler (the options).
 */

import { type FieldError, forbidden, invalid, notSupported, printAsJson, required } from "../../../machinery/field.js";
import { NEGATIVE_VALUE_MESSAGE, nameIsPathSegment } from "../../../machinery/names.js";
import { signQuantity } from "../../../machinery/quantity.js";
import { isNegativeAmount, validateContainerResourceName } from "../../core/pod/resources.js";
import type { Release } from "../../releases/types.js";
import type {
  CrossVersionObjectReference,
  HorizontalPodAutoscaler,
  HorizontalPodAutoscalerSpec,
  HPAScalingPolicy,
  HPAScalingRules,
  MetricIdentifier,
  MetricSpec,
  MetricTarget,
} from "../../schema/api/autoscaling.v2.js";
import { validateDNS1123Label } from "../../validation/core.js";
import { validateKubeObjectMetaUpdate, validateNonnegative } from "../../validation/metadata.js";

const MAX_PERIOD_SECONDS = 1800;
const MAX_WINDOW_SECONDS = 3600;

/** Relaxes the validation of an object reference's apiVersion. */
interface ReferenceOptions {
  readonly allowEmptyGroup: boolean;
  readonly allowInvalid: boolean;
}
interface AutoscalerValidationOptions {
  /** The lowest allowed value of `spec.minReplicas`. */
  readonly minReplicas: 0 | 1;
  /** The options for `spec.scaleTargetRef`. */
  readonly target: ReferenceOptions;
  /** The options for the `describedObject` of Object metrics. */
  readonly object: ReferenceOptions;
}

type PartialObjectReference = Partial<CrossVersionObjectReference> | undefined;

function validateAPIVersion(
  ref: PartialObjectReference,
  { allowEmptyGroup, allowInvalid }: ReferenceOptions,
): string | undefined {
  if (allowInvalid) return undefined;
  const text = ref?.apiVersion ?? "";
  const parts = text.split("/");
  if (parts.length > 2) return `unexpected GroupVersion string: ${text}`;
  const group = parts.length === 2 ? parts[0] : "";
  return group === "" && !allowEmptyGroup ? "apiVersion must specify API group" : undefined;
}

const validatePathSegment = (value: string | undefined, path: string, missingMessage = ""): FieldError[] =>
  value ? nameIsPathSegment(value, false).map((text) => invalid(path, value, text)) : [required(path, missingMessage)];

function validateReference(ref: PartialObjectReference, path: string, options: ReferenceOptions): FieldError[] {
  const error = validateAPIVersion(ref, options);
  return [
    ...validatePathSegment(ref?.kind, `${path}.kind`),
    ...validatePathSegment(ref?.name, `${path}.name`),
    ...(error === undefined ? [] : [invalid(`${path}.apiVersion`, ref?.apiVersion ?? "", error)]),
  ];
}

type PartialMetricTarget = Partial<MetricTarget> | undefined;

function validateTarget(target: PartialMetricTarget, path: string): FieldError[] {
  const { type = "", value, averageValue, averageUtilization } = target ?? {};
  const errors: FieldError[] = [];
  if (type === "") errors.push(required(`${path}.type`, "must specify a metric target type"));
  if (!["Utilization", "Value", "AverageValue"].includes(type))
    errors.push(invalid(`${path}.type`, printAsJson(type), "must be either Utilization, Value, or AverageValue"));
  const requirePositive = (quantity: string | undefined, field: string): void => {
    if (isPresent(quantity) && signQuantity(quantity) !== 1)
      errors.push(invalid(`${path}.${field}`, quantity, "must be positive"));
  };
  requirePositive(value, "value");
  requirePositive(averageValue, "averageValue");
  if (isPresent(averageUtilization) && averageUtilization < 1)
    errors.push(invalid(`${path}.averageUtilization`, averageUtilization, "must be greater than 0"));
  return errors;
}

const isPresent = <T>(value: T | undefined | null): value is T => value !== undefined && value !== null;
const has = (target: PartialMetricTarget, field: "value" | "averageValue" | "averageUtilization"): boolean =>
  isPresent(target?.[field]);

const validateIdentifier = (id: Partial<MetricIdentifier> | undefined, path: string): FieldError[] =>
  validatePathSegment(id?.name, `${path}.name`, "must specify a metric name");

/**
 * The validator of each metric source, by field name and in upstream's order. Only the first source that is set is
 * validated.
 */
const SOURCE_VALIDATORS: Readonly<
  Record<string, (source: NonNullable<unknown>, path: string, options: AutoscalerValidationOptions) => FieldError[]>
> = {
  object(source, path, options) {
    const { describedObject, metric, target } = source as NonNullable<MetricSpec["object"]>;
    const errors = [
      ...validateReference(describedObject, `${path}.describedObject`, options.object),
      ...validateIdentifier(metric, `${path}.metric`),
      ...validateTarget(target, `${path}.target`),
    ];
    if (!has(target, "value") && !has(target, "averageValue"))
      errors.push(required(`${path}.target.averageValue`, "must set either a target value or averageValue"));
    return errors;
  },
  external(source, path) {
    const { metric, target } = source as NonNullable<MetricSpec["external"]>;
    const hasValue = has(target, "value");
    const hasAverage = has(target, "averageValue");
    const errors = [...validateIdentifier(metric, `${path}.metric`), ...validateTarget(target, `${path}.target`)];
    if (!hasValue && !hasAverage)
      errors.push(
        required(`${path}.target.averageValue`, "must set either a target value for metric or a per-pod target"),
      );
    if (hasValue && hasAverage)
      errors.push(forbidden(`${path}.target.value`, "may not set both a target value for metric and a per-pod target"));
    return errors;
  },
  pods(source, path) {
    const { metric, target } = source as NonNullable<MetricSpec["pods"]>;
    const errors = [...validateIdentifier(metric, `${path}.metric`), ...validateTarget(target, `${path}.target`)];
    if (!has(target, "averageValue"))
      errors.push(required(`${path}.target.averageValue`, "must specify a positive target averageValue"));
    return errors;
  },
  resource(source, path) {
    const { name, target } = source as NonNullable<MetricSpec["resource"]>;
    return [
      ...(name ? [] : [required(`${path}.name`, "must specify a resource name")]),
      ...validateResourceTarget(target, path),
    ];
  },
  containerResource(source, path) {
    const { name, container, target } = source as NonNullable<MetricSpec["containerResource"]>;
    return [
      ...(name
        ? validateContainerResourceName(name, `${path}.name`)
        : [required(`${path}.name`, "must specify a resource name")]),
      ...(container
        ? validateDNS1123Label(container, `${path}.container`)
        : [required(`${path}.container`, "must specify a container")]),
      ...validateResourceTarget(target, path),
    ];
  },
};

function validateResourceTarget(target: PartialMetricTarget, path: string): FieldError[] {
  const hasUtilization = has(target, "averageUtilization");
  const hasAverage = has(target, "averageValue");
  const errors = validateTarget(target, `${path}.target`);
  if (!hasUtilization && !hasAverage)
    errors.push(
      required(`${path}.target.averageUtilization`, "must set either a target raw value or a target utilization"),
    );
  if (hasUtilization && hasAverage)
    errors.push(
      forbidden(`${path}.target.averageValue`, "may not set both a target raw value and a target utilization"),
    );
  return errors;
}

const SOURCE_FIELD_BY_TYPE: Readonly<Record<string, string>> = {
  ContainerResource: "containerResource",
  External: "external",
  Object: "object",
  Pods: "pods",
  Resource: "resource",
};

function validateMetric(metric: Partial<MetricSpec>, path: string, options: AutoscalerValidationOptions): FieldError[] {
  const { type = "" } = metric;
  const errors: FieldError[] = type === "" ? [required(`${path}.type`, "must specify a metric source type")] : [];
  const expectedField = Object.hasOwn(SOURCE_FIELD_BY_TYPE, type) ? SOURCE_FIELD_BY_TYPE[type] : undefined;
  const unsupportedTypeError = notSupported(`${path}.type`, type, Object.keys(SOURCE_FIELD_BY_TYPE));
  if (expectedField === undefined) errors.push(unsupportedTypeError);

  const presentSources = Object.keys(SOURCE_VALIDATORS).filter((field) => isPresent(metric[field as keyof MetricSpec]));
  const [firstSource] = presentSources;
  if (firstSource) {
    const source = metric[firstSource as keyof MetricSpec] as object;
    errors.push(...SOURCE_VALIDATORS[firstSource](source, `${path}.${firstSource}`, options));
  }

  // An unsupported type is reported a second time here.
  if (expectedField === undefined) errors.push(unsupportedTypeError);
  else if (!presentSources.includes(expectedField))
    errors.push(required(`${path}.${expectedField}`, "must populate information for the given metric source"));

  if (presentSources.length > 1) {
    const extraSources = presentSources.filter((field) => field !== expectedField);
    for (const field of extraSources)
      errors.push(forbidden(`${path}.${field}`, "must populate the given metric source only"));
  }
  return errors;
}

function validatePolicy(policy: Partial<HPAScalingPolicy>, path: string): FieldError[] {
  const { type = "", value = 0, periodSeconds = 0 } = policy;
  const errors: FieldError[] = [];
  if (type !== "Pods" && type !== "Percent") errors.push(notSupported(`${path}.type`, type, ["Percent", "Pods"]));
  if (value <= 0) errors.push(invalid(`${path}.value`, value, "must be greater than zero"));
  if (periodSeconds <= 0) errors.push(invalid(`${path}.periodSeconds`, periodSeconds, "must be greater than zero"));
  if (periodSeconds > MAX_PERIOD_SECONDS)
    errors.push(invalid(`${path}.periodSeconds`, periodSeconds, `must be less than or equal to ${MAX_PERIOD_SECONDS}`));
  return errors;
}

const SELECT_POLICIES = ["Disabled", "Max", "Min"];

function validateRules(rules: Partial<HPAScalingRules> | null | undefined, path: string): FieldError[] {
  if (!rules) return [];
  const { stabilizationWindowSeconds: window, selectPolicy, policies, tolerance } = rules;
  const errors: FieldError[] = [];
  if (isPresent(window) && window < 0)
    errors.push(invalid(`${path}.stabilizationWindowSeconds`, window, "must be greater than or equal to zero"));
  if (isPresent(window) && window > MAX_WINDOW_SECONDS)
    errors.push(
      invalid(`${path}.stabilizationWindowSeconds`, window, `must be less than or equal to ${MAX_WINDOW_SECONDS}`),
    );

  if (isPresent(selectPolicy) && !SELECT_POLICIES.includes(selectPolicy))
    errors.push(notSupported(`${path}.selectPolicy`, selectPolicy, SELECT_POLICIES));
  if (!policies?.length) errors.push(required(`${path}.policies`, "must specify at least one Policy"));
  for (const [i, policy] of (policies ?? []).entries())
    errors.push(...validatePolicy(policy, `${path}.policies[${i}]`));
  if (isPresent(tolerance) && isNegativeAmount(tolerance))
    errors.push(invalid(`${path}.tolerance`, tolerance, NEGATIVE_VALUE_MESSAGE));
  return errors;
}

function validateSpec(object: HorizontalPodAutoscaler, options: AutoscalerValidationOptions): FieldError[] {
  const spec: Partial<HorizontalPodAutoscalerSpec> = object.spec ?? {};
  const { minReplicas: min, maxReplicas: max = 0, metrics = [] } = spec;
  const errors: FieldError[] = [];
  if (isPresent(min) && min < options.minReplicas)
    errors.push(invalid("spec.minReplicas", min, `must be greater than or equal to ${options.minReplicas}`));
  if (max === 0) errors.push(required("spec.maxReplicas", "must be set and greater than 0"));
  else if (max < 0) errors.push(invalid("spec.maxReplicas", max, "must be greater than or equal to 1"));
  if (isPresent(min) && max < min)
    errors.push(invalid("spec.maxReplicas", max, "must be greater than or equal to `minReplicas`"));

  errors.push(...validateReference(spec.scaleTargetRef, "spec.scaleTargetRef", options.target));
  for (const [i, metric] of metrics.entries()) errors.push(...validateMetric(metric, `spec.metrics[${i}]`, options));
  if (min === 0 && !metrics.some((spec) => spec.type === "Object" || spec.type === "External"))
    errors.push(
      forbidden(
        "spec.metrics",
        "must specify at least one Object or External metric to support scaling to zero replicas",
      ),
    );

  errors.push(
    ...validateRules(spec.behavior?.scaleUp, "spec.behavior.scaleUp"),
    ...validateRules(spec.behavior?.scaleDown, "spec.behavior.scaleDown"),
  );
  return errors;
}

/**
 * Returns the validation options. An update may keep a zero minReplicas, the target's apiVersion, or invalid object
 * references in metrics, if the stored autoscaler already has them.
 */
function optionsFor(
  { features }: Release,
  object: HorizontalPodAutoscaler,
  old?: HorizontalPodAutoscaler,
): AutoscalerValidationOptions {
  const ref: PartialObjectReference = object.spec?.scaleTargetRef;
  const oldRef: PartialObjectReference = old?.spec?.scaleTargetRef;
  const isTargetTypeUnchanged =
    old !== undefined &&
    (oldRef?.apiVersion ?? "") === (ref?.apiVersion ?? "") &&
    (oldRef?.kind ?? "") === (ref?.kind ?? "");
  const describedObjectOptions = { allowEmptyGroup: true, allowInvalid: false };
  const hadInvalidObjectReference = (old?.spec?.metrics ?? []).some(
    (spec) =>
      spec.type === "Object" &&
      spec.object &&
      validateAPIVersion(spec.object.describedObject, describedObjectOptions) !== undefined,
  );
  return {
    minReplicas: features.HPAScaleToZero || old?.spec?.minReplicas === 0 ? 0 : 1,
    target: {
      allowInvalid: isTargetTypeUnchanged,
      allowEmptyGroup: !isTargetTypeUnchanged && ref?.kind === "ReplicationController",
    },
    object: { ...describedObjectOptions, allowInvalid: hadInvalidObjectReference },
  };
}

export const validateAutoscaler = (object: HorizontalPodAutoscaler, release: Release): FieldError[] =>
  validateSpec(object, optionsFor(release, object));

export const validateAutoscalerUpdate = (
  object: HorizontalPodAutoscaler,
  old: HorizontalPodAutoscaler,
  release: Release,
): FieldError[] => [
  ...validateKubeObjectMetaUpdate(object.metadata, old.metadata),
  ...validateSpec(object, optionsFor(release, object, old)),
];

export const validateAutoscalerStatusUpdate = (
  object: HorizontalPodAutoscaler,
  old: HorizontalPodAutoscaler,
): FieldError[] => [
  ...validateKubeObjectMetaUpdate(object.metadata, old.metadata),
  ...(object.status?.conditions ?? []).flatMap(({ observedGeneration = 0 }, i) =>
    validateNonnegative(observedGeneration, `status.conditions[${i}].observedGeneration`),
  ),
  ...validateNonnegative(object.status?.currentReplicas ?? 0, "status.currentReplicas"),
  ...validateNonnegative(object.status?.desiredReplicas ?? 0, "status.desiredReplicas"),
];
