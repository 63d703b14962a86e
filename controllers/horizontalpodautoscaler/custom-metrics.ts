/**
 * Computes replica counts for Pods, Object and External metrics, whose values come from an adapter. Sources:
 * pkg/controller/podautoscaler/horizontal.go computeStatusFor…Metric, replica_calculator.go, metrics/client.go.
 */
import { labelSelectorAsSelector } from "../../api/kinds/labels.js";
import type { MetricSpec, MetricValueStatus } from "../../api/kinds/schema/api/autoscaling.v2.js";
import { formatQuantity, quantityMilliValue } from "../../api/machinery/quantity.js";
import { errorMessage } from "../../client/errors.js";
import { formatLabelSelectorAsGo } from "../runtime/format-selector.js";
import { proposeForAverageValue, proposeForPerPodValue, proposeForValue } from "./calculator.js";
import type { AdapterResponse, MetricFailure, MetricProposal, MetricReading, MetricsContext } from "./proposal.js";

type MetricOutcome = MetricProposal | MetricFailure;

/** Returns client-go's error message for a resource that the server does not serve. */
export const notServedMessage = (resource: string): string =>
  `the server could not find the requested resource (get ${resource})`;

const formatMilliValue = (value: number): string =>
  formatQuantity({ unscaled: BigInt(value), scale: -3, format: "DecimalSI" });

/** Returns the readings in an adapter's response. Throws if the response is an error or empty. */
function requireReadings(response: AdapterResponse, api: "custom" | "external"): readonly MetricReading[] {
  if (typeof response === "string") throw new Error(`unable to fetch metrics from ${api} metrics API: ${response}`);
  if (response.length === 0) throw new Error(`no metrics returned from ${api} metrics API`);
  return response;
}

const NO_CUSTOM_METRICS = "no custom metrics API (custom.metrics.k8s.io) registered";

/** Adds a prefix to the errors of `work`. */
function withErrorPrefix<T>(prefix: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw new Error(`${prefix}${errorMessage(error)}`);
  }
}

/** Runs `propose`, and turns an error into a failure with this reason and message prefix. */
function tryProposal(reason: string, prefix: string, propose: () => MetricProposal): MetricOutcome {
  try {
    return propose();
  } catch (error) {
    return { reason, message: errorMessage(error), error: `${prefix}${errorMessage(error)}` };
  }
}

export const proposeForPods = (
  { metric, target }: NonNullable<MetricSpec["pods"]>,
  response: AdapterResponse = NO_CUSTOM_METRICS,
  metricsContext: MetricsContext,
): MetricOutcome =>
  tryProposal("FailedGetPodsMetric", "failed to get pods metric value: ", () => {
    // Throws if the selector is invalid.
    labelSelectorAsSelector(metric.selector);
    const samples = withErrorPrefix(
      `unable to get metric ${metric.name}: `,
      () => new Map(requireReadings(response, "custom").map((reading) => [reading.name, reading])),
    );
    const { replicas, averageMilliValue } = proposeForAverageValue(
      { ...metricsContext, resource: "", samples },
      quantityMilliValue(target.averageValue ?? "0"),
    );
    return {
      replicas,
      description: `pods metric ${metric.name}`,
      status: { type: "Pods", pods: { metric, current: { averageValue: formatMilliValue(averageMilliValue) } } },
    };
  });

/** A proposed replica count, with the metric's current value for the autoscaler's status. */
interface ReplicasForMetricValue {
  readonly replicas: number;
  readonly current: MetricValueStatus;
}

/** Compares a metric's value, in milli-units, with a `value` target. */
function proposeForValueTarget(metricsContext: MetricsContext, total: number, target: string): ReplicasForMetricValue {
  const replicas = proposeForValue(metricsContext, total, quantityMilliValue(target));
  return { replicas, current: { value: formatMilliValue(total) } };
}

/** Divides a metric's value, in milli-units, among the pods, and compares it with an `averageValue` target. */
function proposeForAverageTarget(
  metricsContext: MetricsContext,
  total: number,
  target: string,
): ReplicasForMetricValue {
  const { replicas, averageMilliValue } = proposeForPerPodValue(
    metricsContext.statusReplicas ?? metricsContext.replicas,
    metricsContext.tolerances,
    total,
    quantityMilliValue(target),
  );
  return { replicas, current: { averageValue: formatMilliValue(averageMilliValue) } };
}

export function proposeForObject(
  { describedObject, metric, target }: NonNullable<MetricSpec["object"]>,
  response: AdapterResponse = NO_CUSTOM_METRICS,
  metricsContext: MetricsContext,
): MetricOutcome {
  const { type, value, averageValue } = target;
  const isPerPod = type === "AverageValue" && averageValue !== undefined;
  const errorPrefix = `failed to get object metric value: ${isPerPod ? `failed to get ${metric.name} object metric: ` : ""}`;
  return tryProposal("FailedGetObjectMetric", errorPrefix, () => {
    // Throws if the selector is invalid.
    labelSelectorAsSelector(metric.selector);
    const hasValueTarget = type === "Value" && value !== undefined;
    if (!isPerPod && !hasValueTarget)
      throw new Error("invalid object metric source: neither a value target nor an average value target was set");

    // Without HPARewordedErrors, the slash comes after the name instead of before it. Upstream's older message does the
    // same.
    const fetchErrorPrefix = metricsContext.features.HPARewordedErrors
      ? `unable to get metric ${metric.name} on ${describedObject.kind} ${metricsContext.namespace}/${describedObject.name}: `
      : `unable to get metric ${metric.name}: ${describedObject.kind} on ${metricsContext.namespace} ${describedObject.name}/`;
    const [reading] = withErrorPrefix(fetchErrorPrefix, () => requireReadings(response, "custom"));

    const { replicas, current } = isPerPod
      ? proposeForAverageTarget(metricsContext, reading.value, averageValue)
      : proposeForValueTarget(metricsContext, reading.value, value ?? "0");
    // Older versions call an Object metric with an average target an "external metric".
    const description =
      isPerPod && !metricsContext.features.HPARevisedMetrics
        ? `external metric ${metric.name}(${formatLabelSelectorAsGo(metric.selector)})`
        : `${describedObject.kind} metric ${metric.name}`;
    return { replicas, description, status: { type: "Object", object: { describedObject, metric, current } } };
  });
}

export function proposeForExternal(
  { metric, target }: NonNullable<MetricSpec["external"]>,
  response: AdapterResponse | undefined,
  metricsContext: MetricsContext,
): MetricOutcome {
  const { name, selector } = metric;
  const { value, averageValue } = target;
  let errorPrefix: string;
  if (averageValue !== undefined) errorPrefix = `failed to get ${name} external metric: `;
  else if (value !== undefined) errorPrefix = `failed to get external metric ${name}: `;
  else errorPrefix = "";

  return tryProposal("FailedGetExternalMetric", `failed to get ${name} external metric value: ${errorPrefix}`, () => {
    if (averageValue === undefined && value === undefined)
      throw new Error("invalid external metric source: neither a value target nor an average value target was set");
    // Throws if the selector is invalid.
    labelSelectorAsSelector(selector);
    const readings = withErrorPrefix(
      `unable to get external metric ${metricsContext.namespace}/${name}/${formatLabelSelectorAsGo(selector)}: `,
      () => requireReadings(response ?? notServedMessage(`${name}.external.metrics.k8s.io`), "external"),
    );

    const sum = readings.reduce((total, reading) => total + reading.value, 0);
    const description = `external metric ${name}(${formatLabelSelectorAsGo(selector)})`;
    const { replicas, current } =
      averageValue === undefined
        ? proposeForValueTarget(metricsContext, sum, value ?? "0")
        : proposeForAverageTarget(metricsContext, sum, averageValue);
    return { replicas, description, status: { type: "External", external: { metric, current } } };
  });
}
