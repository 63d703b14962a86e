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
import { type AdapterResponses, ofExternal, ofObject, ofPods } from "./custom-metrics.js";
import { requestsOf, samplesOf } from "./samples.js";

/**
 * An unavailable metric. `reason` and `message` go into its Event and condition, `error` into the summary of failures.
 */
export interface MetricFailure {
  readonly reason: string;
  readonly message: string;
  readonly error: string;
}

/** How many replicas a metric proposes. */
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
  /** A string is client-go's error message. */
  readonly metrics: readonly PodMetrics[] | string;
  /** The responses of the custom and external metrics APIs. */
  readonly answers?: AdapterResponses;
  readonly tolerances: Tolerances;
  readonly now: number;
}

function measured(resource: string, container: string, { metrics, ...known }: MetricsContext): CalculatorInput {
  const fault =
    typeof metrics === "string"
      ? `unable to fetch metrics from resource metrics API: ${metrics}`
      : "no metrics returned from resource metrics API";
  if (typeof metrics === "string" || metrics.length === 0)
    throw new Error(`unable to get metrics for resource ${resource}: ${fault}`);
  return { ...known, resource, samples: samplesOf(metrics, resource, container) };
}

/** Formats memory as metrics-server does. */
const amount = (resource: string, milli: number): string =>
  formatQuantity({ unscaled: BigInt(milli), scale: -3, format: resource === "memory" ? "BinarySI" : "DecimalSI" });

/** An empty `container` means the whole pod. Throws if the metric is unavailable. */
function resourceProposal(
  { name, target }: ResourceMetricSource,
  container: string,
  known: MetricsContext,
): { readonly proposal: ReplicaProposal; readonly text: string } {
  const { averageValue, averageUtilization } = target;
  const of = (what: string, propose: () => ReplicaProposal): ReplicaProposal => {
    try {
      return propose();
    } catch (error) {
      throw new Error(`failed to get ${name} ${what}: ${errorMessage(error)}`);
    }
  };
  if (averageValue !== undefined)
    return {
      proposal: of("usage", () => byAverage(measured(name, container, known), quantityMilliValue(averageValue))),
      text: `${name} resource`,
    };
  if (averageUtilization === undefined)
    throw new Error(
      "invalid resource metric source: neither an average utilization target nor an average value (usage) target was set",
    );
  return {
    proposal: of("utilization", () =>
      byUtilization(measured(name, container, known), averageUtilization, () =>
        requestsOf(known.pods, name, container),
      ),
    ),
    text: `${name} ${container ? "container " : ""}resource utilization (percentage of request)`,
  };
}

/** How many replicas a resource metric proposes. */
function ofResource(
  source: ResourceMetricSource,
  container: string,
  known: MetricsContext,
  statusOf: (current: object) => MetricStatus,
): MetricProposal {
  const { proposal, text } = resourceProposal(source, container, known);
  const { replicas, average, utilization } = proposal;
  const current = {
    averageValue: amount(source.name, average),
    ...(utilization === undefined ? {} : { averageUtilization: utilization }),
  };
  return { replicas, name: text, status: statusOf(current) };
}

/** How many replicas a metric asks for, or why it is not available. */
export function metricProposal(spec: MetricSpec, known: MetricsContext): MetricProposal | MetricFailure {
  const response = known.answers?.get(spec);
  if (spec.type === "Object" && spec.object) return ofObject(spec.object, response, known);
  if (spec.type === "Pods" && spec.pods) return ofPods(spec.pods, response, known);
  if (spec.type === "External" && spec.external) return ofExternal(spec.external, response, known);
  if (spec.type === "Resource" && spec.resource) {
    const { name } = spec.resource;
    try {
      return ofResource(spec.resource, "", known, (current) => ({ type: "Resource", resource: { name, current } }));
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
      return ofResource(spec.containerResource, container, known, (current) => ({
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
