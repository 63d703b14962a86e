import type { MetricSpec, MetricStatus } from "../../api/kinds/schema/api/autoscaling.v2.js";
import type { PodMetrics } from "../../api/kinds/schema/api/metrics.v1beta1.js";
import type { CalculatorInput } from "./calculator.js";
import type { AutoscalerSample } from "./samples.js";

/**
 * Describes why a metric is unavailable. `reason` and `message` are used for the Event and the ScalingActive condition.
 * `error` is used in the message that summarises all failed metrics.
 */
export interface MetricFailure {
  readonly reason: string;
  readonly message: string;
  readonly error: string;
}

/** The replica count proposed for one metric. */
export interface MetricProposal {
  readonly replicas: number;
  /** The metric's description in the rescale Event. */
  readonly description: string;
  readonly status: MetricStatus;
}

/** The state and metrics of a scale target. */
export interface MetricsContext extends Pick<CalculatorInput, "features" | "replicas" | "pods" | "tolerances" | "now"> {
  readonly namespace: string;
  /** `status.replicas`, which differs from `replicas` during scaling. Defaults to `replicas`. */
  readonly statusReplicas?: number;
  /** The pods' metrics, or client-go's error message. */
  readonly metrics: readonly PodMetrics[] | string;
  /** The responses of the custom and external metrics APIs. */
  readonly adapterResponses?: AdapterResponses;
}

/** A metric value in milli-units, with the name of the object that it describes. */
export interface MetricReading extends AutoscalerSample {
  readonly name: string;
}

/** The adapter's values, or the error message. */
export type AdapterResponse = readonly MetricReading[] | string;
/** The adapter's response for each metric in the autoscaler's spec. Metrics without a registered API are omitted. */
export type AdapterResponses = ReadonlyMap<MetricSpec, AdapterResponse>;
