/**
 * Computes the proposed replica count for each metric of an autoscaler. Sources: pkg/controller/podautoscaler
 * (computeReplicasForMetric, replica_calculator.go, metrics/client.go).
 */

import type { MetricSpec, MetricStatus, ResourceMetricSource } from "../../api/kinds/schema/api/autoscaling.v2.js";
import type { PodMetrics } from "../../api/kinds/schema/api/metrics.v1beta1.js";
import { formatQuantity, quantityMilliValue } from "../../api/machinery/quantity.js";
import type { Pod } from "../../client/api.js";
import { errorMessage } from "../../client/errors.js";
import { byAverage, byUtilization, type CalculatorInput, type ReplicaProposal, type Tolerances } from "./calculator.js";
import { type AdapterResponses, proposeForExternal, proposeForObject, proposeForPods } from "./custom-metrics.js";
import { requestsOf, samplesOf } from "./samples.js";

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
  readonly name: string;
  readonly status: MetricStatus;
}

/** The state and metrics of a scale target. */
export interface MetricsContext {
  readonly namespace: string;
  readonly replicas: number;
  /** `status.replicas`, which differs from `replicas` during scaling. Defaults to `replicas`. */
  readonly running?: number;
  readonly pods: readonly Pod[];
  /** The pods' metrics, or client-go's error message. */
  readonly metrics: readonly PodMetrics[] | string;
  /** The responses of the custom and external metrics APIs. */
  readonly answers?: AdapterResponses;
  readonly tolerances: Tolerances;
  readonly now: number;
}

function calculatorInput(
  resource: string,
  container: string,
  { metrics, ...context }: MetricsContext,
): CalculatorInput {
  const cause =
    typeof metrics === "string"
      ? `unable to fetch metrics from resource metrics API: ${metrics}`
      : "no metrics returned from resource metrics API";
  if (typeof metrics === "string" || metrics.length === 0)
    throw new Error(`unable to get metrics for resource ${resource}: ${cause}`);
  return { ...context, resource, samples: samplesOf(metrics, resource, container) };
}

/** Formats a value in thousandths as a quantity. Memory is formatted as metrics-server does. */
const amount = (resource: string, milli: number): string =>
  formatQuantity({ unscaled: BigInt(milli), scale: -3, format: resource === "memory" ? "BinarySI" : "DecimalSI" });

/**
 * Proposes replicas from a container's resource usage, or the pod's if `container` is empty. Throws if the metric is
 * unavailable.
 */
function resourceProposal(
  { name, target }: ResourceMetricSource,
  container: string,
  context: MetricsContext,
): { readonly proposal: ReplicaProposal; readonly text: string } {
  const { averageValue, averageUtilization } = target;
  const withErrorContext = (what: string, propose: () => ReplicaProposal): ReplicaProposal => {
    try {
      return propose();
    } catch (error) {
      throw new Error(`failed to get ${name} ${what}: ${errorMessage(error)}`);
    }
  };
  if (averageValue !== undefined)
    return {
      proposal: withErrorContext("usage", () =>
        byAverage(calculatorInput(name, container, context), quantityMilliValue(averageValue)),
      ),
      text: `${name} resource`,
    };
  if (averageUtilization === undefined)
    throw new Error(
      "invalid resource metric source: neither an average utilization target nor an average value (usage) target was set",
    );
  return {
    proposal: withErrorContext("utilization", () =>
      byUtilization(calculatorInput(name, container, context), averageUtilization, () =>
        requestsOf(context.pods, name, container),
      ),
    ),
    text: `${name} ${container ? "container " : ""}resource utilization (percentage of request)`,
  };
}

/** Builds the proposal for a Resource or ContainerResource metric, including its `status.currentMetrics` entry. */
function ofResource(
  source: ResourceMetricSource,
  container: string,
  context: MetricsContext,
  statusOf: (current: object) => MetricStatus,
): MetricProposal {
  const { proposal, text } = resourceProposal(source, container, context);
  const { replicas, average, utilization } = proposal;
  const current = {
    averageValue: amount(source.name, average),
    ...(utilization === undefined ? {} : { averageUtilization: utilization }),
  };
  return { replicas, name: text, status: statusOf(current) };
}

/** Computes the replica count for a metric of any type. Returns a failure if the metric is unavailable. */
export function metricProposal(spec: MetricSpec, context: MetricsContext): MetricProposal | MetricFailure {
  const response = context.answers?.get(spec);
  if (spec.type === "Object" && spec.object) return proposeForObject(spec.object, response, context);
  if (spec.type === "Pods" && spec.pods) return proposeForPods(spec.pods, response, context);
  if (spec.type === "External" && spec.external) return proposeForExternal(spec.external, response, context);
  if (spec.type === "Resource" && spec.resource) {
    const { name } = spec.resource;
    try {
      return ofResource(spec.resource, "", context, (current) => ({ type: "Resource", resource: { name, current } }));
    } catch (error) {
      const message = errorMessage(error);
      return {
        reason: "FailedGetResourceMetric",
        message,
        error: `failed to get ${name} resource metric value: ${message}`,
      };
    }
  }
  if (spec.type === "ContainerResource" && spec.containerResource) {
    const { name, container } = spec.containerResource;
    try {
      return ofResource(spec.containerResource, container, context, (current) => ({
        type: "ContainerResource",
        containerResource: { name, container, current },
      }));
    } catch (error) {
      const message = errorMessage(error);
      return {
        reason: "FailedGetContainerResourceMetric",
        message,
        error: `failed to get ${container} container metric value: ${message}`,
      };
    }
  }
  const message = `unknown metric source type ${JSON.stringify(spec.type)}`;
  return { reason: "InvalidMetricSourceType", message, error: message };
}
