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
  HPAScalingRules,
  MetricIdentifier,
  MetricSpec,
  MetricTarget,
} from "../../schema/api/autoscaling.v2.js";
import { validateDNS1123Label } from "../../validation/core.js";
import { isPresent, validateEach } from "../../validation/each.js";
import { validateKubeObjectMetaUpdate, validateNonnegative } from "../../validation/metadata.js";

const MAX_PERIOD_SECONDS = 1800;
const MAX_WINDOW_SECONDS = 3600;

const validatePathSegment = (value: string | undefined, path: string, missingMessage = ""): FieldError[] =>
  value ? nameIsPathSegment(value, false).map((text) => invalid(path, value, text)) : [required(path, missingMessage)];

const SELECT_POLICIES = ["Disabled", "Max", "Min"];

const POLICY_TYPES = ["Percent", "Pods"];
const TARGET_TYPES = ["Utilization", "Value", "AverageValue"];

const isMalformed = (apiVersion = ""): boolean => apiVersion.indexOf("/") !== apiVersion.lastIndexOf("/");

/** What a reference's apiVersion must have. */
type ApiVersionDemand = "nothing" | "syntax" | "group";

function validateReference(
  reference: CrossVersionObjectReference | undefined,
  demand: ApiVersionDemand,
  path: string,
): FieldError[] {
  const { kind, name, apiVersion = "" } = reference ?? {};
  const errors = [...validatePathSegment(kind, `${path}.kind`), ...validatePathSegment(name, `${path}.name`)];
  const rejectVersion = (text: string): FieldError[] => [...errors, invalid(`${path}.apiVersion`, apiVersion, text)];
  if (demand !== "nothing" && isMalformed(apiVersion))
    return rejectVersion(`unexpected GroupVersion string: ${apiVersion}`);
  return demand === "group" && apiVersion.indexOf("/") < 1
    ? rejectVersion("apiVersion must specify API group")
    : errors;
}

/** The fields of all metric sources. */
interface AnyMetricSource {
  readonly describedObject?: CrossVersionObjectReference;
  readonly metric?: MetricIdentifier;
  readonly name?: string;
  readonly container?: string;
  readonly target?: MetricTarget;
}

interface MetricSourceRules {
  readonly type: string;
  readonly field: Exclude<keyof MetricSpec, "type">;
  /** The rules for the fields that say what is measured. */
  readonly identity: readonly ((source: AnyMetricSource, path: string, demand: ApiVersionDemand) => FieldError[])[];
  /** The fields of the target that apply to this source. */
  readonly amounts: readonly (keyof MetricTarget)[];
  readonly ifNone: readonly [field: keyof MetricTarget, message: string];
  readonly ifBoth?: readonly [field: keyof MetricTarget, message: string];
}

const hasMetricName = ({ metric }: AnyMetricSource, path: string): FieldError[] =>
  validatePathSegment(metric?.name, `${path}.metric.name`, "must specify a metric name");
const hasResourceName = ({ name }: AnyMetricSource, path: string): FieldError[] =>
  name ? [] : [required(`${path}.name`, "must specify a resource name")];

const RESOURCE_TARGET = {
  amounts: ["averageUtilization", "averageValue"],
  ifNone: ["averageUtilization", "must set either a target raw value or a target utilization"],
  ifBoth: ["averageValue", "may not set both a target raw value and a target utilization"],
} as const;

/** If a metric has several sources, only the first in this order is validated. */
const SOURCES: readonly MetricSourceRules[] = [
  {
    type: "Object",
    field: "object",
    identity: [
      (source, path, demand) => validateReference(source.describedObject, demand, `${path}.describedObject`),
      hasMetricName,
    ],
    amounts: ["value", "averageValue"],
    ifNone: ["averageValue", "must set either a target value or averageValue"],
  },
  {
    type: "External",
    field: "external",
    identity: [hasMetricName],
    amounts: ["value", "averageValue"],
    ifNone: ["averageValue", "must set either a target value for metric or a per-pod target"],
    ifBoth: ["value", "may not set both a target value for metric and a per-pod target"],
  },
  {
    type: "Pods",
    field: "pods",
    identity: [hasMetricName],
    amounts: ["averageValue"],
    ifNone: ["averageValue", "must specify a positive target averageValue"],
  },
  { type: "Resource", field: "resource", identity: [hasResourceName], ...RESOURCE_TARGET },
  {
    type: "ContainerResource",
    field: "containerResource",
    identity: [
      hasResourceName,
      ({ name }, path) => (name ? validateContainerResourceName(name, `${path}.name`) : []),
      ({ container }, path) =>
        container
          ? validateDNS1123Label(container, `${path}.container`)
          : [required(`${path}.container`, "must specify a container")],
    ],
    ...RESOURCE_TARGET,
  },
];
const SOURCE_TYPES = SOURCES.map(({ type }) => type).sort();

const AMOUNT_MESSAGES = [
  ["value", "must be positive"],
  ["averageValue", "must be positive"],
  ["averageUtilization", "must be greater than 0"],
] as const;

function validateTarget(
  target: Partial<MetricTarget>,
  { amounts, ifNone, ifBoth }: MetricSourceRules,
  path: string,
): FieldError[] {
  const { type = "" } = target;
  const errors = type ? [] : [required(`${path}.type`, "must specify a metric target type")];
  if (!TARGET_TYPES.includes(type))
    errors.push(invalid(`${path}.type`, printAsJson(type), "must be either Utilization, Value, or AverageValue"));
  for (const [field, message] of AMOUNT_MESSAGES) {
    const amount = target[field];
    if (isPresent(amount) && signQuantity(String(amount)) <= 0)
      errors.push(invalid(`${path}.${field}`, amount, message));
  }
  const count = amounts.filter((field) => isPresent(target[field])).length;
  if (count === 0) errors.push(required(`${path}.${ifNone[0]}`, ifNone[1]));
  if (count > 1 && ifBoth) errors.push(forbidden(`${path}.${ifBoth[0]}`, ifBoth[1]));
  return errors;
}

function validateSource(
  metric: MetricSpec,
  rules: MetricSourceRules,
  demand: ApiVersionDemand,
  metricPath: string,
): FieldError[] {
  const source: AnyMetricSource = metric[rules.field] ?? {};
  const path = `${metricPath}.${rules.field}`;
  return [
    ...rules.identity.flatMap((rule) => rule(source, path, demand)),
    ...validateTarget(source.target ?? {}, rules, `${path}.target`),
  ];
}

const validateChoice = (value: string | undefined, supported: readonly string[], path: string): FieldError[] =>
  supported.includes(value ?? "") ? [] : [notSupported(path, value ?? "", supported)];

function validateMetric(metric: MetricSpec, demand: ApiVersionDemand, path: string): FieldError[] {
  const named = SOURCES.find(({ type }) => type === metric.type);
  const given = SOURCES.filter(({ field }) => metric[field]);
  const missing = named && !given.includes(named) ? [named] : [];
  const surplus = given.length > 1 ? given.filter((source) => source !== named) : [];
  return [
    ...(metric.type ? [] : [required(`${path}.type`, "must specify a metric source type")]),
    ...validateChoice(metric.type, SOURCE_TYPES, `${path}.type`),
    ...(given.length > 0 ? validateSource(metric, given[0], demand, path) : []),
    // Kubernetes reports an unknown type twice.
    ...validateChoice(metric.type, SOURCE_TYPES, `${path}.type`),
    ...missing.map(({ field }) =>
      required(`${path}.${field}`, "must populate information for the given metric source"),
    ),
    ...surplus.map(({ field }) => forbidden(`${path}.${field}`, "must populate the given metric source only")),
  ];
}

function validateRange(value: number, min: 0 | 1, max: number, path: string): FieldError[] {
  if (value > max) return [invalid(path, value, `must be less than or equal to ${max}`)];
  if (value >= min) return [];
  return [invalid(path, value, min === 0 ? "must be greater than or equal to zero" : "must be greater than zero")];
}

function validateDirection(rules: HPAScalingRules | undefined, path: string): FieldError[] {
  if (!rules) return [];
  const { stabilizationWindowSeconds, selectPolicy, policies, tolerance } = rules;
  return [
    ...validateRange(stabilizationWindowSeconds ?? 0, 0, MAX_WINDOW_SECONDS, `${path}.stabilizationWindowSeconds`),
    ...(isPresent(selectPolicy) ? validateChoice(selectPolicy, SELECT_POLICIES, `${path}.selectPolicy`) : []),
    ...(policies?.length ? [] : [required(`${path}.policies`, "must specify at least one Policy")]),
    ...validateEach(policies, `${path}.policies`, (policy, at) => [
      ...validateChoice(policy.type, POLICY_TYPES, `${at}.type`),
      ...validateRange(policy.value ?? 0, 1, Infinity, `${at}.value`),
      ...validateRange(policy.periodSeconds ?? 0, 1, MAX_PERIOD_SECONDS, `${at}.periodSeconds`),
    ]),
    ...(isPresent(tolerance) && isNegativeAmount(tolerance)
      ? [invalid(`${path}.tolerance`, tolerance, NEGATIVE_VALUE_MESSAGE)]
      : []),
  ];
}

type PartialAutoscalerSpec = Partial<HorizontalPodAutoscalerSpec>;

function validateReplicaRange({ minReplicas, maxReplicas = 0 }: PartialAutoscalerSpec, floor: number): FieldError[] {
  const atLeast = (field: string, value: number, bound: number, boundName = String(bound)): FieldError[] =>
    value < bound ? [invalid(`spec.${field}`, value, `must be greater than or equal to ${boundName}`)] : [];
  return [
    ...atLeast("minReplicas", minReplicas ?? floor, floor),
    ...(maxReplicas
      ? atLeast("maxReplicas", maxReplicas, 1)
      : [required("spec.maxReplicas", "must be set and greater than 0")]),
    ...atLeast("maxReplicas", maxReplicas, minReplicas ?? -Infinity, "`minReplicas`"),
  ];
}

function scaleTargetDemand(
  { scaleTargetRef: target }: PartialAutoscalerSpec,
  stored?: PartialAutoscalerSpec,
): ApiVersionDemand {
  const isKept = (field: "apiVersion" | "kind"): boolean =>
    (target?.[field] ?? "") === (stored?.scaleTargetRef?.[field] ?? "");
  if (stored && isKept("apiVersion") && isKept("kind")) return "nothing";
  return target?.kind === "ReplicationController" ? "syntax" : "group";
}

const NEEDS_PODLESS_METRIC = "must specify at least one Object or External metric to support scaling to zero replicas";

function validateSpec(
  spec: PartialAutoscalerSpec,
  { features }: Release,
  stored?: PartialAutoscalerSpec,
): FieldError[] {
  const hasStoredFault = stored?.metrics?.some(
    ({ type, object }) => type === "Object" && isMalformed(object?.describedObject?.apiVersion),
  );
  const hasPodlessMetric = spec.metrics?.some(({ type }) => type === "Object" || type === "External");
  return [
    ...validateReplicaRange(spec, features.HPAScaleToZero || stored?.minReplicas === 0 ? 0 : 1),
    ...validateReference(spec.scaleTargetRef, scaleTargetDemand(spec, stored), "spec.scaleTargetRef"),
    ...validateEach(spec.metrics, "spec.metrics", (metric, at) =>
      validateMetric(metric, hasStoredFault ? "nothing" : "syntax", at),
    ),
    ...(spec.minReplicas === 0 && !hasPodlessMetric ? [forbidden("spec.metrics", NEEDS_PODLESS_METRIC)] : []),
    ...validateDirection(spec.behavior?.scaleUp, "spec.behavior.scaleUp"),
    ...validateDirection(spec.behavior?.scaleDown, "spec.behavior.scaleDown"),
  ];
}

export const validateAutoscaler = (object: HorizontalPodAutoscaler, release: Release): FieldError[] =>
  validateSpec(object.spec ?? {}, release);

export const validateAutoscalerUpdate = (
  object: HorizontalPodAutoscaler,
  old: HorizontalPodAutoscaler,
  release: Release,
): FieldError[] => [
  ...validateKubeObjectMetaUpdate(object.metadata, old.metadata),
  ...validateSpec(object.spec ?? {}, release, old.spec ?? {}),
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
