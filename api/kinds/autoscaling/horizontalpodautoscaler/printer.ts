/** Columns of `kubectl get hpa`. Source: pkg/printers/internalversion printHorizontalPodAutoscaler. */
import type { Printer } from "../../kind.js";
import { AGE_COLUMN, column, objectPrinter } from "../../printing.js";
import type {
  HorizontalPodAutoscaler,
  MetricSpec,
  MetricStatus,
  MetricTarget,
  MetricValueStatus,
} from "../../schema/api/autoscaling.v2.js";

const UNKNOWN = "<unknown>";
const MAX_PRINTED_METRICS = 2;

/** Formats an optional quantity. Go prints a nil pointer as `<nil>`. */
const formatOptionalQuantity = (text: string | undefined): string => text ?? "<nil>";

const formatCurrent = (current: MetricValueStatus | undefined, field: "value" | "averageValue"): string =>
  current ? formatOptionalQuantity(current[field]) : UNKNOWN;

/** Formats a resource metric as `name: current/target`, such as `cpu: 20%/80%`. */
function formatUtilization(
  name: string | undefined,
  target: MetricTarget,
  current: MetricValueStatus | undefined,
): string {
  if (target.averageValue !== undefined)
    return `${name}: ${formatCurrent(current, "averageValue")}/${target.averageValue}`;
  const currentText = current?.averageUtilization === undefined ? UNKNOWN : `${current.averageUtilization}%`;
  const targetText = target.averageUtilization === undefined ? "<auto>" : `${target.averageUtilization}%`;
  return `${name}: ${currentText}/${targetText}`;
}

function formatValue(target: MetricTarget, current: MetricValueStatus | undefined): string {
  if (target.averageValue !== undefined) return `${current?.averageValue ?? UNKNOWN}/${target.averageValue} (avg)`;
  return `${formatCurrent(current, "value")}/${formatOptionalQuantity(target.value)}`;
}

function formatMetric(spec: MetricSpec, status: MetricStatus | undefined): string {
  switch (spec.type) {
    case "External":
      return formatValue(spec.external?.target as MetricTarget, status?.external?.current);
    case "Object":
      return formatValue(spec.object?.target as MetricTarget, status?.object?.current);
    case "Pods": {
      const current = status?.pods?.current;
      return `${formatCurrent(current, "averageValue")}/${formatOptionalQuantity(spec.pods?.target?.averageValue)}`;
    }
    case "Resource":
      return formatUtilization(spec.resource?.name, spec.resource?.target as MetricTarget, status?.resource?.current);
    case "ContainerResource":
      return formatUtilization(
        spec.containerResource?.name,
        spec.containerResource?.target as MetricTarget,
        status?.containerResource?.current,
      );
    default:
      return "<unknown type>";
  }
}

function formatMetrics(specs: readonly MetricSpec[], statuses: readonly MetricStatus[]): string {
  if (specs.length === 0) return "<none>";
  const list = specs.map((spec, i) => formatMetric(spec, statuses[i]));
  return list.length > MAX_PRINTED_METRICS
    ? `${list.slice(0, MAX_PRINTED_METRICS).join(", ")} + ${list.length - MAX_PRINTED_METRICS} more...`
    : list.join(", ");
}

const DESCRIPTIONS = {
  reference:
    "scaleTargetRef points to the target resource to scale, and is used to the pods for which metrics should be collected, as well as to actually change the replica count.",
  metrics:
    "metrics contains the specifications for which to use to calculate the desired replica count (the maximum replica count across all metrics will be used).  The desired replica count is calculated multiplying the ratio between the target value and the current value by the current number of pods.  Ergo, metrics used must decrease as the pod count is increased, and vice-versa.  See the individual metric source types for more information about how each type of metric must respond. If not set, the default metric will be set to 80% average CPU utilization.",
  min: "minReplicas is the lower limit for the number of replicas to which the autoscaler can scale down.  It defaults to 1 pod.  minReplicas is allowed to be 0 if the alpha feature gate HPAScaleToZero is enabled and at least one Object or External metric is configured.  Scaling is active as long as at least one metric value is available.",
  max: "maxReplicas is the upper limit for the number of replicas to which the autoscaler can scale up. It cannot be less that minReplicas.",
  replicas:
    "currentReplicas is current number of replicas of pods managed by this autoscaler, as last seen by the autoscaler.",
};

export const autoscalerPrinter: Printer<HorizontalPodAutoscaler> = objectPrinter(
  [
    column("Reference", "string", DESCRIPTIONS.reference),
    column("Targets", "string", DESCRIPTIONS.metrics),
    column("MinPods", "string", DESCRIPTIONS.min),
    column("MaxPods", "string", DESCRIPTIONS.max),
    column("Replicas", "string", DESCRIPTIONS.replicas),
    AGE_COLUMN,
  ],
  (autoscaler) => {
    const { scaleTargetRef: ref, metrics, minReplicas, maxReplicas } = autoscaler.spec ?? {};
    return [
      `${ref?.kind ?? ""}/${ref?.name ?? ""}`,
      formatMetrics(metrics ?? [], autoscaler.status?.currentMetrics ?? []),
      minReplicas === undefined ? "<unset>" : String(minReplicas),
      maxReplicas ?? 0,
      autoscaler.status?.currentReplicas ?? 0,
    ];
  },
);
