/**
 * Computes the proposed replica count for each metric of an autoscaler. Sources: pkg/controller/podautoscaler
 * (computeReplicasForMetric, replica_calculator.go, metrics/client.go).
 */

import type { MetricSpec, MetricValueStatus, ResourceMetricSource } from "../../api/kinds/schema/api/autoscaling.v2.js";
import { formatQuantity, quantityMilliValue } from "../../api/machinery/quantity.js";
import { errorMessage } from "../../client/errors.js";
import {
  type CalculatorInput,
  proposeForAverageValue,
  proposeForUtilization,
  type ReplicaProposal,
} from "./calculator.js";
import { proposeForExternal, proposeForObject, proposeForPods } from "./custom-metrics.js";
import type { MetricFailure, MetricProposal, MetricsContext } from "./proposal.js";
import { computePodRequests, extractSamples } from "./samples.js";

function buildCalculatorInput(
  resource: string,
  container: string,
  { metrics, ...context }: MetricsContext,
): CalculatorInput {
  const errorPrefix = `unable to get metrics for resource ${resource}`;
  if (typeof metrics === "string")
    throw new Error(`${errorPrefix}: unable to fetch metrics from resource metrics API: ${metrics}`);
  if (metrics.length === 0) throw new Error(`${errorPrefix}: no metrics returned from resource metrics API`);
  return { ...context, resource, samples: extractSamples(metrics, resource, container) };
}

/** Formats a value in thousandths as a quantity. Memory is formatted as metrics-server does. */
const formatResourceAmount = (resource: string, milli: number): string =>
  formatQuantity({ unscaled: BigInt(milli), scale: -3, format: resource === "memory" ? "BinarySI" : "DecimalSI" });

/** How the target of a resource metric is evaluated, and named in messages. */
interface ResourceTargetRule {
  readonly measure: "usage" | "utilization";
  readonly description: string;
  propose(input: CalculatorInput): ReplicaProposal;
}

function parseResourceTarget(
  { name, target }: ResourceMetricSource,
  container: string,
): ResourceTargetRule | undefined {
  const { averageValue, averageUtilization } = target;
  if (averageValue !== undefined) {
    return {
      measure: "usage",
      description: `${name} resource`,
      propose: (input) => proposeForAverageValue(input, quantityMilliValue(averageValue)),
    };
  }
  if (averageUtilization === undefined) return undefined;
  return {
    measure: "utilization",
    description: `${name} ${container ? "container " : ""}resource utilization (percentage of request)`,
    propose: (input) =>
      proposeForUtilization(input, averageUtilization, () =>
        computePodRequests(input.pods, name, container, input.features),
      ),
  };
}

const NO_TARGET =
  "invalid resource metric source: neither an average utilization target nor an average value (usage) target was set";

/** Evaluates a ContainerResource metric, or without `container` a Resource metric. */
function proposeForResource(
  source: ResourceMetricSource,
  context: MetricsContext,
  container?: string,
): MetricProposal | MetricFailure {
  const { name } = source;
  const isWholePod = container === undefined;
  const type = isWholePod ? "Resource" : "ContainerResource";
  const subject = isWholePod ? `${name} resource` : `${container} container`;
  const failure = (message: string): MetricFailure => ({
    reason: `FailedGet${type}Metric`,
    message,
    error: `failed to get ${subject} metric value: ${message}`,
  });

  const rule = parseResourceTarget(source, container ?? "");
  if (!rule) return failure(NO_TARGET);
  try {
    const { replicas, averageMilliValue, utilization } = rule.propose(
      buildCalculatorInput(name, container ?? "", context),
    );
    const current: MetricValueStatus = {
      averageValue: formatResourceAmount(name, averageMilliValue),
      ...(utilization !== undefined && { averageUtilization: utilization }),
    };
    const details = isWholePod ? { resource: { name, current } } : { containerResource: { name, container, current } };
    return { replicas, description: rule.description, status: { type, ...details } };
  } catch (error) {
    return failure(`failed to get ${name} ${rule.measure}: ${errorMessage(error)}`);
  }
}

/** Computes the replica count for a metric of any type. Returns a failure if the metric is unavailable. */
export function proposeForMetric(spec: MetricSpec, context: MetricsContext): MetricProposal | MetricFailure {
  const { type, resource, containerResource, object, pods, external } = spec;
  if (type === "Resource" && resource) return proposeForResource(resource, context);
  if (type === "ContainerResource" && containerResource)
    return proposeForResource(containerResource, context, containerResource.container);

  const response = context.adapterResponses?.get(spec);
  if (type === "Object" && object) return proposeForObject(object, response, context);
  if (type === "Pods" && pods) return proposeForPods(pods, response, context);
  if (type === "External" && external) return proposeForExternal(external, response, context);

  const message = `unknown metric source type ${JSON.stringify(type)}`;
  return { reason: "InvalidMetricSourceType", message, error: message };
}
