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

/** The field that holds a metric's values: "target" in a spec, and "current" in a status. */
type MetricSide = "target" | "current";
type MetricSides = Partial<Record<MetricSide, MetricValueStatus>>;

/** An object, pods or external metric of a spec or a status. */
interface IdentifiedMetricSource extends MetricSides {
  readonly metric?: MetricIdentifier;
  readonly describedObject?: CrossVersionObjectReference;
}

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

/** Some values that a spec may omit are written as "0" in a status. */
const VALUE_IF_MISSING = { target: undefined, current: "0" } as const;

const objectMetricToV1 = (object: IdentifiedMetricSource, side: MetricSide): object => ({
  target: referenceToV1(object.describedObject),
  metricName: object.metric?.name ?? "",
  [`${side}Value`]: object[side]?.value ?? "0",
  selector: object.metric?.selector ?? undefined,
  averageValue: object[side]?.averageValue ?? undefined,
});

const podsMetricToV1 = (pods: IdentifiedMetricSource, side: MetricSide): object => ({
  metricName: pods.metric?.name ?? "",
  [`${side}AverageValue`]: pods[side]?.averageValue ?? "0",
  selector: pods.metric?.selector ?? undefined,
});

const averagesToV1 = (source: MetricSides, side: MetricSide): object => ({
  [`${side}AverageUtilization`]: source[side]?.averageUtilization ?? undefined,
  [`${side}AverageValue`]: source[side]?.averageValue ?? VALUE_IF_MISSING[side],
});

const externalMetricToV1 = (external: IdentifiedMetricSource, side: MetricSide): object => ({
  metricName: external.metric?.name ?? "",
  metricSelector: external.metric?.selector ?? undefined,
  [`${side}Value`]: external[side]?.value ?? VALUE_IF_MISSING[side],
  [`${side}AverageValue`]: external[side]?.averageValue ?? undefined,
});

function toV1(metric: MetricSpec | MetricStatus, side: MetricSide): object {
  const { object, pods, resource, containerResource, external } = metric;
  return {
    type: metric.type ?? "",
    object: object && objectMetricToV1(object, side),
    pods: pods && podsMetricToV1(pods, side),
    resource: resource && { name: resource.name ?? "", ...averagesToV1(resource, side) },
    containerResource: containerResource && {
      name: containerResource.name ?? "",
      ...averagesToV1(containerResource, side),
      container: containerResource.container ?? "",
    },
    external: external && externalMetricToV1(external, side),
  };
}

export const specToV1 = (metric: MetricSpec): object => toV1(metric, "target");
export const statusToV1 = (metric: MetricStatus): object => toV1(metric, "current");

const readReference = (reader: JsonObjectReader | undefined): CrossVersionObjectReference => ({
  kind: reader?.text("kind") ?? "",
  name: reader?.text("name") ?? "",
  apiVersion: reader?.text("apiVersion"),
});

function objectMetricTarget(value: string, averageValue: string | undefined): MetricTarget {
  if (averageValue === undefined) return { type: "Value", value };
  // v1 cannot omit `targetValue`. If the metric has an average value, a zero `targetValue` therefore means "not
  // set".
  return { type: "AverageValue", value: isZeroQuantity(value) ? undefined : value, averageValue };
}

function readResourceTarget(reader: JsonObjectReader): MetricTarget {
  const averageUtilization = reader.int("targetAverageUtilization");
  const type = averageUtilization === undefined ? "AverageValue" : "Utilization";
  return { type, averageValue: reader.quantity("targetAverageValue"), averageUtilization };
}

/** Converts a v1 MetricSpec from an annotation to v2. Throws if a field has the wrong type. */
export function specFromV1(reader: JsonObjectReader): MetricSpec {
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
      target: objectMetricTarget(objectValue, objectAverage),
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

const readResourceStatus = (reader: JsonObjectReader): MetricValueStatus => ({
  averageValue: reader.quantity("currentAverageValue") ?? "0",
  averageUtilization: reader.int("currentAverageUtilization"),
});

/** Converts a v1 MetricStatus from an annotation to v2. */
export function statusFromV1(reader: JsonObjectReader): MetricStatus {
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
