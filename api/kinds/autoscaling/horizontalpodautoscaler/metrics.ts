/**
 * Converts metrics between autoscaling/v1 annotations and v2 fields. Specs use `target…` fields and statuses
 * `current…`. Fields keep the order of Go's structs, which shows in the annotation. Source:
 * pkg/apis/autoscaling/v1/conversion.go.
 */
import { isZeroQuantity } from "../../../machinery/quantity.js";
import type {
  CrossVersionObjectReference,
  MetricIdentifier,
  MetricSpec,
  MetricStatus,
  MetricTarget,
  MetricValueStatus,
} from "../../schema/api/autoscaling.v2.js";
import type { LabelSelector } from "../../schema/api/meta.v1.js";
import type { JsonObjectReader } from "./reader.js";

type MetricSides = Partial<Record<"target" | "current", MetricValueStatus>>;

const referenceToV1 = (ref: CrossVersionObjectReference | undefined): CrossVersionObjectReference => ({
  kind: ref?.kind ?? "",
  name: ref?.name ?? "",
  apiVersion: ref?.apiVersion || undefined,
});

/** Builds a metric identifier. A null selector is omitted, like a nil pointer in Go. */
const identifier = (name: string | undefined, selector: LabelSelector | undefined): MetricIdentifier => ({
  name: name ?? "",
  selector: selector ?? undefined,
});

/**
 * Converts a v2 metric to v1. `side` is "target" for a spec and "current" for a status. Some values that a spec may
 * omit are written as "0" in a status.
 */
function toV1(metric: MetricSpec | MetricStatus, side: keyof MetricSides): object {
  const { object, pods, resource, containerResource, external } = metric;
  const valueIfMissing = side === "current" ? "0" : undefined;
  const valuesOf = (sides: MetricSides): MetricValueStatus | undefined => sides[side];
  const averagesToV1 = (source: MetricSides): object => ({
    [`${side}AverageUtilization`]: source[side]?.averageUtilization ?? undefined,
    [`${side}AverageValue`]: source[side]?.averageValue ?? valueIfMissing,
  });
  return {
    type: metric.type ?? "",
    object: object && {
      target: referenceToV1(object.describedObject),
      metricName: object.metric?.name ?? "",
      [`${side}Value`]: valuesOf(object)?.value ?? "0",
      selector: object.metric?.selector ?? undefined,
      averageValue: valuesOf(object)?.averageValue ?? undefined,
    },
    pods: pods && {
      metricName: pods.metric?.name ?? "",
      [`${side}AverageValue`]: valuesOf(pods)?.averageValue ?? "0",
      selector: pods.metric?.selector ?? undefined,
    },
    resource: resource && { name: resource.name ?? "", ...averagesToV1(resource) },
    containerResource: containerResource && {
      name: containerResource.name ?? "",
      ...averagesToV1(containerResource),
      container: containerResource.container ?? "",
    },
    external: external && {
      metricName: external.metric?.name ?? "",
      metricSelector: external.metric?.selector ?? undefined,
      [`${side}Value`]: valuesOf(external)?.value ?? valueIfMissing,
      [`${side}AverageValue`]: valuesOf(external)?.averageValue ?? undefined,
    },
  };
}

export const specToV1 = (metric: MetricSpec): object => toV1(metric, "target");
export const statusToV1 = (metric: MetricStatus): object => toV1(metric, "current");

const readReference = (reader: JsonObjectReader | undefined): CrossVersionObjectReference => ({
  kind: reader?.text("kind") ?? "",
  name: reader?.text("name") ?? "",
  apiVersion: reader?.text("apiVersion"),
});

/** Converts a v1 MetricSpec from an annotation to v2. Throws if a field has the wrong type. */
export function specFromV1(reader: JsonObjectReader): MetricSpec {
  const readResourceTarget = (reader: JsonObjectReader): MetricTarget => {
    const averageUtilization = reader.int("targetAverageUtilization");
    const type = averageUtilization === undefined ? "AverageValue" : "Utilization";
    return { type, averageValue: reader.quantity("targetAverageValue"), averageUtilization };
  };
  const object = reader.object("object");
  const pods = reader.object("pods");
  const resource = reader.object("resource");
  const container = reader.object("containerResource");
  const external = reader.object("external");
  const objectValue = object?.quantity("targetValue") ?? "0";
  const objectAverage = object?.quantity("averageValue");
  const externalValue = external?.quantity("targetValue");
  return {
    type: reader.text("type") ?? "",
    object: object && {
      describedObject: readReference(object.object("target")),
      // v1 cannot omit `targetValue`. If the metric has an average value, a zero `targetValue` therefore means "not
      // set".
      target:
        objectAverage === undefined
          ? { type: "Value", value: objectValue }
          : {
              type: "AverageValue",
              value: isZeroQuantity(objectValue) ? undefined : objectValue,
              averageValue: objectAverage,
            },
      metric: identifier(object.text("metricName"), object.selector("selector")),
    },
    pods: pods && {
      metric: identifier(pods.text("metricName"), pods.selector("selector")),
      target: { type: "AverageValue", averageValue: pods.quantity("targetAverageValue") ?? "0" },
    },
    resource: resource && { name: resource.text("name") ?? "", target: readResourceTarget(resource) },
    containerResource: container && {
      name: container.text("name") ?? "",
      target: readResourceTarget(container),
      container: container.text("container") ?? "",
    },
    external: external && {
      metric: identifier(external.text("metricName"), external.selector("metricSelector")),
      target: {
        type: externalValue === undefined ? "AverageValue" : "Value",
        value: externalValue,
        averageValue: external.quantity("targetAverageValue"),
      },
    },
  };
}

/** Converts a v1 MetricStatus from an annotation to v2. */
export function statusFromV1(reader: JsonObjectReader): MetricStatus {
  const readResourceStatus = (reader: JsonObjectReader): MetricValueStatus => ({
    averageValue: reader.quantity("currentAverageValue") ?? "0",
    averageUtilization: reader.int("currentAverageUtilization"),
  });
  const object = reader.object("object");
  const pods = reader.object("pods");
  const resource = reader.object("resource");
  const container = reader.object("containerResource");
  const external = reader.object("external");
  return {
    type: reader.text("type") ?? "",
    object: object && {
      metric: identifier(object.text("metricName"), object.selector("selector")),
      current: { value: object.quantity("currentValue") ?? "0", averageValue: object.quantity("averageValue") },
      describedObject: readReference(object.object("target")),
    },
    pods: pods && {
      metric: identifier(pods.text("metricName"), pods.selector("selector")),
      current: { averageValue: pods.quantity("currentAverageValue") ?? "0" },
    },
    resource: resource && { name: resource.text("name") ?? "", current: readResourceStatus(resource) },
    containerResource: container && {
      name: container.text("name") ?? "",
      current: readResourceStatus(container),
      container: container.text("container") ?? "",
    },
    external: external && {
      metric: identifier(external.text("metricName"), external.selector("metricSelector")),
      current: {
        value: external.quantity("currentValue") ?? "0",
        averageValue: external.quantity("currentAverageValue"),
      },
    },
  };
}
