/**
 * Converts HorizontalPodAutoscalers between autoscaling/v1 and v2, the stored version: annotations hold the fields that
 * v1 does not have.
 * Source: pkg/apis/autoscaling/v1/conversion.go, v2/conversion.go, annotations.go, helpers.go.
 */
import { goJson } from "../../../machinery/go-json.js";
import { emptyStruct } from "../../object.js";
import type * as autoscalingV1 from "../../schema/api/autoscaling.v1.js";
import type {
  HorizontalPodAutoscaler,
  HorizontalPodAutoscalerCondition,
  HorizontalPodAutoscalerSpec,
  HorizontalPodAutoscalerStatus,
  HPAScalingRules,
  MetricSpec,
  MetricStatus,
} from "../../schema/api/autoscaling.v2.js";
import type { ObjectMeta } from "../../schema/api/meta.v1.js";
import { specFromV1, specToV1, statusFromV1, statusToV1 } from "./metrics.js";
import { JsonObjectReader } from "./reader.js";

export type AutoscalerV1 = autoscalingV1.HorizontalPodAutoscaler;

const PREFIX = "autoscaling.alpha.kubernetes.io/";
const METRICS = `${PREFIX}metrics`;
const CURRENT_METRICS = `${PREFIX}current-metrics`;
const CONDITIONS = `${PREFIX}conditions`;
const BEHAVIOR = `${PREFIX}behavior`;
/** Annotations that hold fields of v2 in v1 objects, now or in earlier releases. */
export const ROUND_TRIP_ANNOTATIONS: readonly string[] = [
  METRICS,
  CURRENT_METRICS,
  CONDITIONS,
  BEHAVIOR,
  `${PREFIX}scale-down-tolerance`,
  `${PREFIX}scale-up-tolerance`,
];

/** Returns a metrics list with one CPU utilization target. Without an argument, this is v2's default. */
export const cpuUtilizationMetrics = (averageUtilization = 80): MetricSpec[] => [
  { type: "Resource", resource: { name: "cpu", target: { type: "Utilization", averageUtilization } } },
];

/** Removes the round-trip annotations. Returns the same object if it has none. */
export function dropRoundTripAnnotations(metadata: ObjectMeta): ObjectMeta {
  const { annotations } = metadata;
  if (!annotations || !Object.keys(annotations).some((key) => ROUND_TRIP_ANNOTATIONS.includes(key))) return metadata;
  return {
    ...metadata,
    annotations: Object.fromEntries(
      Object.entries(annotations).filter(([key]) => !ROUND_TRIP_ANNOTATIONS.includes(key)),
    ),
  };
}

const isCpuUtilization = (metric: MetricSpec): boolean =>
  metric.type === "Resource" &&
  metric.resource?.name === "cpu" &&
  (metric.resource.target?.averageUtilization ?? null) !== null;

const isCpuUtilizationStatus = (status: MetricStatus): boolean =>
  status.type === "Resource" &&
  status.resource?.name === "cpu" &&
  (status.resource.current?.averageUtilization ?? null) !== null;

/** Converts v2 scaling rules for the v1 annotation, which uses the field names of upstream's internal struct. */
function rulesToAnnotation(rules: HPAScalingRules | undefined): object | null {
  if (!rules) return null;
  return {
    StabilizationWindowSeconds: rules.stabilizationWindowSeconds ?? null,
    SelectPolicy: rules.selectPolicy ?? null,
    Policies:
      rules.policies?.map((policy) => ({
        Type: policy.type ?? "",
        Value: policy.value ?? 0,
        PeriodSeconds: policy.periodSeconds ?? 0,
      })) ?? null,
    Tolerance: rules.tolerance ?? null,
  };
}

const rulesFromAnnotation = (reader: JsonObjectReader | undefined): HPAScalingRules | undefined =>
  reader && {
    stabilizationWindowSeconds: reader.int("StabilizationWindowSeconds"),
    selectPolicy: reader.text("SelectPolicy"),
    policies: reader.list("Policies", (reader) => ({
      type: reader.text("Type") ?? "",
      value: reader.int("Value") ?? 0,
      periodSeconds: reader.int("PeriodSeconds") ?? 0,
    })),
    tolerance: reader.quantity("Tolerance"),
  };

const behaviorFromAnnotation = (reader: JsonObjectReader) => ({
  scaleUp: rulesFromAnnotation(reader.object("ScaleUp")),
  scaleDown: rulesFromAnnotation(reader.object("ScaleDown")),
});

const conditionToAnnotation = (condition: HorizontalPodAutoscalerCondition): object => ({
  type: condition.type ?? "",
  status: condition.status ?? "",
  lastTransitionTime: condition.lastTransitionTime ?? null,
  reason: condition.reason || undefined,
  message: condition.message || undefined,
  observedGeneration: condition.observedGeneration,
});

const conditionFromAnnotation = (reader: JsonObjectReader): HorizontalPodAutoscalerCondition => ({
  type: reader.text("type") ?? "",
  status: reader.text("status") ?? "",
  lastTransitionTime: reader.time("lastTransitionTime"),
  reason: reader.text("reason"),
  message: reader.text("message"),
  observedGeneration: reader.int("observedGeneration"),
});

/** Encodes the fields that v1 does not have as annotations. */
function buildRoundTripAnnotations(
  spec: HorizontalPodAutoscalerSpec,
  status: HorizontalPodAutoscalerStatus,
): Record<string, string> {
  const annotations: Record<string, string> = {};
  const otherMetrics = (spec.metrics ?? []).filter((metric) => !isCpuUtilization(metric));
  if (otherMetrics.length) annotations[METRICS] = goJson(otherMetrics.map(specToV1));
  if (status.currentMetrics?.length) annotations[CURRENT_METRICS] = goJson(status.currentMetrics.map(statusToV1));
  if (spec.behavior)
    annotations[BEHAVIOR] = goJson({
      ScaleUp: rulesToAnnotation(spec.behavior.scaleUp),
      ScaleDown: rulesToAnnotation(spec.behavior.scaleDown),
    });
  if (status.conditions?.length) annotations[CONDITIONS] = goJson(status.conditions.map(conditionToAnnotation));
  return annotations;
}

/** Decodes the fields that v1 keeps in annotations. A field is undefined if its annotation is absent or malformed. */
function readRoundTripAnnotations(annotations: Readonly<Record<string, string>>) {
  const readAnnotation = <T>(name: string, parse: (text: string) => T | undefined): T | undefined =>
    annotations[name] === undefined ? undefined : parse(annotations[name]);
  return {
    otherMetrics: readAnnotation(METRICS, (text) => JsonObjectReader.list(text, specFromV1)),
    behavior: readAnnotation(BEHAVIOR, (text) => JsonObjectReader.object(text, behaviorFromAnnotation)),
    conditions: readAnnotation(CONDITIONS, (text) => JsonObjectReader.list(text, conditionFromAnnotation)),
    currentMetrics: readAnnotation(CURRENT_METRICS, (text) => JsonObjectReader.list(text, statusFromV1)),
  };
}

/** Converts an autoscaler from v2 to v1. */
export function toV1(object: HorizontalPodAutoscaler): AutoscalerV1 {
  const { spec = emptyStruct<HorizontalPodAutoscalerSpec>(), status = emptyStruct<HorizontalPodAutoscalerStatus>() } =
    object;
  const metadata = dropRoundTripAnnotations(object.metadata);
  const annotations = buildRoundTripAnnotations(spec, status);
  const cpuStatuses = (status.currentMetrics ?? []).filter(isCpuUtilizationStatus);
  return {
    ...(object.apiVersion === undefined ? {} : { kind: object.kind, apiVersion: "autoscaling/v1" }),
    metadata: Object.keys(annotations).length
      ? { ...metadata, annotations: { ...metadata.annotations, ...annotations } }
      : metadata,
    spec: {
      scaleTargetRef: spec.scaleTargetRef,
      minReplicas: spec.minReplicas,
      maxReplicas: spec.maxReplicas,
      targetCPUUtilizationPercentage: spec.metrics?.find(isCpuUtilization)?.resource?.target.averageUtilization,
    },
    status: {
      observedGeneration: status.observedGeneration,
      lastScaleTime: status.lastScaleTime,
      currentReplicas: status.currentReplicas ?? 0,
      desiredReplicas: status.desiredReplicas,
      currentCPUUtilizationPercentage: cpuStatuses.at(-1)?.resource?.current.averageUtilization,
    },
  };
}

/** Converts an autoscaler from v1 to v2, ignoring malformed annotations. */
export function fromV1(object: AutoscalerV1): HorizontalPodAutoscaler {
  const {
    spec = emptyStruct<AutoscalerV1["spec"]>(),
    status = emptyStruct<autoscalingV1.HorizontalPodAutoscalerStatus>(),
  } = object;
  const {
    otherMetrics = [],
    behavior,
    conditions,
    currentMetrics,
  } = readRoundTripAnnotations(object.metadata.annotations ?? {});

  const targetCpuUtilization = spec.targetCPUUtilizationPercentage ?? undefined;
  const cpuMetrics = targetCpuUtilization === undefined ? [] : cpuUtilizationMetrics(targetCpuUtilization);
  const metrics = [...otherMetrics, ...cpuMetrics];

  const currentCpuUtilization = status.currentCPUUtilizationPercentage ?? undefined;
  const currentCpuMetrics: MetricStatus[] | undefined =
    currentCpuUtilization === undefined
      ? undefined
      : [{ type: "Resource", resource: { name: "cpu", current: { averageUtilization: currentCpuUtilization } } }];

  return {
    ...(object.apiVersion === undefined ? {} : { kind: object.kind, apiVersion: "autoscaling/v2" }),
    metadata: dropRoundTripAnnotations(object.metadata),
    spec: {
      scaleTargetRef: spec.scaleTargetRef,
      minReplicas: spec.minReplicas,
      maxReplicas: spec.maxReplicas,
      metrics: metrics.length ? metrics : cpuUtilizationMetrics(),
      behavior: behavior && (behavior.scaleUp || behavior.scaleDown) ? behavior : undefined,
    },
    status: {
      observedGeneration: status.observedGeneration,
      lastScaleTime: status.lastScaleTime,
      currentReplicas: status.currentReplicas,
      desiredReplicas: status.desiredReplicas,
      currentMetrics: currentMetrics ?? currentCpuMetrics,
      conditions,
    },
  };
}
