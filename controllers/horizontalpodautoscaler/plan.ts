/**
 * Decides whether and how an autoscaler resizes its target. Source: pkg/controller/podautoscaler/horizontal.go
 * reconcileAutoscaler.
 */

import type { Features } from "../../api/kinds/releases/types.js";
import type {
  HorizontalPodAutoscaler,
  HorizontalPodAutoscalerCondition,
  HorizontalPodAutoscalerStatus,
} from "../../api/kinds/schema/api/autoscaling.v2.js";
import { scaledValue } from "../../api/machinery/quantity.js";
import type { Pod } from "../../client/api.js";
import { formatTimestamp } from "../../client/helpers/time.js";
import type { PlannedEvent } from "../runtime/planned-event.js";
import { isRecentlyReady, type Tolerances } from "./calculator.js";
import {
  beginHistory,
  type NormalizedReplicas,
  normalizeDesiredReplicas,
  recordScaleEvent,
  type ScaleHistory,
} from "./history.js";
import { proposeForMetric } from "./metrics.js";
import type { MetricFailure, MetricProposal, MetricsContext } from "./proposal.js";

export type Autoscaler = HorizontalPodAutoscaler;
export type AutoscalerStatus = HorizontalPodAutoscalerStatus;

/** The target, as its scale subresource describes it. */
export interface ScaleTarget {
  /** The features of the target's cluster. */
  readonly features: Features;
  readonly replicas: number;
  readonly selector: string;
  /** Set if the selector is invalid, or if another autoscaler selects the same pods. */
  readonly selectorFault?: { readonly reason: "AmbiguousSelector" | "InvalidSelector"; readonly message: string };
  /** The pods that the selector matches. */
  readonly pods: readonly Pod[];
  /** The pods' resource usage, or an error message. Fetched only if `needsMetrics` is true. */
  readonly metrics: MetricsContext["metrics"];
  /** The responses of the custom and external metrics APIs. */
  readonly answers?: MetricsContext["adapterResponses"];
  /** `status.replicas`. Defaults to `spec.replicas`. */
  readonly running?: number;
}

export interface AutoscalerPlan {
  readonly status: AutoscalerStatus;
  readonly events: readonly PlannedEvent[];
  /** Absent if the target keeps its size. */
  readonly rescale?: { readonly replicas: number; readonly reason: string };
  /** Absent if the history is unchanged. */
  readonly history?: ScaleHistory;
  /** Whether a later sync may decide differently even if no object changes. */
  readonly mayChangeLater?: boolean;
}

type AutoscalerConditions = readonly HorizontalPodAutoscalerCondition[];
/** A condition to set. */
type ConditionUpdate = readonly [type: string, status: "True" | "False", reason: string, message: string];

/** The relative deviation from the target that causes no scaling (--horizontal-pod-autoscaler-tolerance). */
const TOLERANCE = 0.1;

/** Sets a condition. Its transition time changes only with its status. */
function setCondition(
  conditions: AutoscalerConditions,
  [type, status, reason, message]: ConditionUpdate,
  now: number,
): AutoscalerConditions {
  const old = conditions.find((condition) => condition.type === type);
  const lastTransitionTime = old?.status === status ? old.lastTransitionTime : formatTimestamp(now);
  const next: HorizontalPodAutoscalerCondition = {
    type,
    status,
    ...(lastTransitionTime ? { lastTransitionTime } : {}),
    reason,
    message,
  };
  return old ? conditions.map((condition) => (condition === old ? next : condition)) : [...conditions, next];
}

const warning = (reason: string, message: string): PlannedEvent => ({ type: "Warning", reason, message });
const removeCondition = (conditions: AutoscalerConditions, type: string): AutoscalerConditions =>
  conditions.filter((condition) => condition.type !== type);

/** Builds a status without observedGeneration, which the reconciler adds if autoscalers have generations. */
function buildStatus(
  hpa: Autoscaler,
  currentReplicas: number,
  desiredReplicas: number,
  conditions: AutoscalerConditions,
  currentMetrics?: readonly object[] | null,
): AutoscalerStatus {
  const lastScaleTime = hpa.status?.lastScaleTime;
  return {
    ...(lastScaleTime ? { lastScaleTime } : {}),
    ...(currentReplicas ? { currentReplicas } : {}),
    desiredReplicas,
    ...(currentMetrics ? { currentMetrics } : {}),
    conditions,
  } as AutoscalerStatus;
}

/** Builds the plan for when the target's scale subresource cannot be read. The plan only reports the error. */
export function planWithoutScale(hpa: Autoscaler, error: string, now: number): AutoscalerPlan {
  const message = `the HPA controller was unable to get the target's current scale: ${error}`;
  const conditions = setCondition(
    hpa.status?.conditions ?? [],
    ["AbleToScale", "False", "FailedGetScale", message],
    now,
  );
  return {
    status: { ...hpa.status, conditions: [...conditions] } as AutoscalerStatus,
    events: [warning("FailedGetScale", error)],
  };
}

/** The rescale that is needed if the replica count is outside minReplicas and maxReplicas. */
function rescaleIntoBounds({ spec }: Autoscaler, currentReplicas: number): AutoscalerPlan["rescale"] {
  const { maxReplicas, minReplicas = 1 } = spec;
  if (currentReplicas > maxReplicas)
    return { replicas: maxReplicas, reason: "Current number of replicas above Spec.MaxReplicas" };
  // A target with zero replicas is not raised to minReplicas here. Its metrics decide instead, and may propose more
  // than the minimum.
  return currentReplicas > 0 && currentReplicas < minReplicas
    ? { replicas: minReplicas, reason: "Current number of replicas below Spec.MinReplicas" }
    : undefined;
}

/**
 * Whether autoscaling is off because the target has zero replicas. It stays on if the autoscaler itself scaled the
 * target to zero.
 */
function isScalingDisabled({ status }: Autoscaler, replicas: number, features: Features): boolean {
  if (replicas !== 0) return false;
  const wasScaledToZeroByAutoscaler =
    features.HPAScaleToZero &&
    status?.conditions?.some((condition) => condition.type === "ScaledToZero" && condition.status === "True");
  return !wasScaledToZeroByAutoscaler;
}

/** Whether the decision depends on metrics. */
export const needsMetrics = (
  hpa: Autoscaler,
  {
    features,
    replicas,
    selector,
    selectorFault,
  }: Pick<ScaleTarget, "features" | "replicas" | "selector" | "selectorFault">,
): boolean =>
  !isScalingDisabled(hpa, replicas, features) && !rescaleIntoBounds(hpa, replicas) && selector !== "" && !selectorFault;

/** Plans one sync. The replica bounds are checked first, as they need no metrics. */
export function plan(
  hpa: Autoscaler,
  target: ScaleTarget,
  now: number,
  previousHistory?: ScaleHistory,
): AutoscalerPlan {
  const currentReplicas = target.replicas;
  const history = previousHistory ?? beginHistory(currentReplicas, now);
  const baseConditions = setCondition(
    hpa.status?.conditions ?? [],
    ["AbleToScale", "True", "SucceededGetScale", "the HPA controller was able to get the target's current scale"],
    now,
  );

  if (isScalingDisabled(hpa, currentReplicas, target.features)) {
    const message = "scaling is disabled since the replica count of the target is zero";
    const inactiveConditions = setCondition(
      baseConditions,
      ["ScalingActive", "False", "ScalingDisabled", message],
      now,
    );
    const conditions = target.features.HPAScaleToZero
      ? inactiveConditions
      : removeCondition(inactiveConditions, "ScaledToZero");
    return { status: buildStatus(hpa, 0, 0, conditions), events: [], history };
  }

  const boundsRescale = rescaleIntoBounds(hpa, currentReplicas);
  if (boundsRescale)
    return {
      status: buildStatus(hpa, currentReplicas, hpa.status?.desiredReplicas ?? 0, baseConditions),
      events: [],
      rescale: boundsRescale,
      history,
    };

  const invalidSelectorPlan = planInvalidSelector(hpa, target, baseConditions, now);
  return { history, ...(invalidSelectorPlan ?? planMetrics(hpa, target, baseConditions, now, history)) };
}

/** Builds the plan for a failed sync, which keeps the replica count and adds a warning Event. */
const planFailure = (
  hpa: Autoscaler,
  status: AutoscalerStatus,
  events: readonly PlannedEvent[],
  error: string,
): AutoscalerPlan => ({
  status: { ...status, desiredReplicas: hpa.status?.desiredReplicas ?? 0 },
  events: [...events, warning("FailedComputeMetricsReplicas", error)],
});

/**
 * Builds a failure plan if the target's selector is missing, invalid or ambiguous. Returns undefined if the selector is
 * usable.
 */
function planInvalidSelector(
  hpa: Autoscaler,
  target: ScaleTarget,
  baseConditions: AutoscalerConditions,
  now: number,
): AutoscalerPlan | undefined {
  const inactiveConditionsFor = (reason: string, message: string): AutoscalerConditions =>
    setCondition(baseConditions, ["ScalingActive", "False", reason, message], now);
  const fault = target.selectorFault;
  if (target.selector === "") {
    const conditions = inactiveConditionsFor("InvalidSelector", "the HPA target's scale is missing a selector");
    return planFailure(
      hpa,
      buildStatus(hpa, target.replicas, 0, conditions),
      [warning("SelectorRequired", "selector is required")],
      "selector is required",
    );
  }
  if (!fault) return undefined;
  const conditions = inactiveConditionsFor(fault.reason, fault.message);
  return planFailure(
    hpa,
    buildStatus(hpa, target.replicas, 0, conditions),
    [warning(fault.reason, fault.message)],
    fault.message,
  );
}

function readTolerances({ spec }: Autoscaler): Tolerances {
  /** Converts a quantity such as "50m" to a number, by way of nano-units. */
  const parseTolerance = (configured: string | undefined): number =>
    configured === undefined ? TOLERANCE : scaledValue(configured, -9) / 1e9;
  return {
    up: parseTolerance(spec.behavior?.scaleUp?.tolerance),
    down: parseTolerance(spec.behavior?.scaleDown?.tolerance),
  };
}

/** Calculates a proposal or a failure for each entry of `spec.metrics`. */
function evaluateMetrics(hpa: Autoscaler, target: ScaleTarget, now: number): (MetricProposal | MetricFailure)[] {
  const { replicas: currentReplicas, pods, metrics, answers, running } = target;
  const context: MetricsContext = {
    features: target.features,
    namespace: hpa.metadata.namespace ?? "",
    replicas: currentReplicas,
    statusReplicas: running,
    pods,
    metrics,
    adapterResponses: answers,
    tolerances: readTolerances(hpa),
    now,
  };
  return (hpa.spec.metrics ?? []).map((spec) => proposeForMetric(spec, context));
}

/** Finds the first proposal with the most replicas, or the last one if all propose zero. */
function findHighestProposal(proposals: readonly MetricProposal[]): MetricProposal | undefined {
  const start = proposals.findIndex(({ replicas }) => replicas !== 0);
  if (start < 0) return proposals.at(-1);
  return proposals.slice(start).reduce((highest, next) => (next.replicas > highest.replicas ? next : highest));
}

/** Sets the conditions that report which metric decided the replica count, and what limited the count. */
function setActiveConditions(
  baseConditions: AutoscalerConditions,
  metricName: string,
  { ableToScale, scalingLimited }: NormalizedReplicas,
  now: number,
): AutoscalerConditions {
  const activeMessage = `the HPA was able to successfully calculate a replica count from ${metricName}`;
  let conditions = setCondition(baseConditions, ["ScalingActive", "True", "ValidMetricFound", activeMessage], now);
  conditions = setCondition(conditions, ["AbleToScale", "True", ableToScale.reason, ableToScale.message], now);
  return setCondition(
    conditions,
    ["ScalingLimited", scalingLimited.isLimited ? "True" : "False", scalingLimited.reason, scalingLimited.message],
    now,
  );
}

function rescaleReason(highest: MetricProposal, currentReplicas: number, wasRaisedToMinimum: boolean): string {
  if (highest.replicas > currentReplicas) return `${highest.description} above target`;
  if (highest.replicas < currentReplicas) return "All metrics below target";
  return wasRaisedToMinimum ? "Current number of replicas below Spec.MinReplicas" : "";
}

/**
 * Plans a sync from the highest replica count that any metric proposes. If some metrics are unavailable, the target may
 * scale up but not down.
 */
function planMetrics(
  hpa: Autoscaler,
  target: ScaleTarget,
  baseConditions: AutoscalerConditions,
  now: number,
  previousHistory: ScaleHistory,
): AutoscalerPlan {
  const { replicas: currentReplicas, pods } = target;
  const outcomes = evaluateMetrics(hpa, target, now);
  const failures = outcomes.filter((result): result is MetricFailure => "error" in result);
  const proposals = outcomes.filter((result): result is MetricProposal => "status" in result);
  const highest = findHighestProposal(proposals);
  // A failed metric gets an empty entry, so that the statuses line up with `spec.metrics`.
  const statuses = outcomes.map((result) => ("status" in result ? result.status : { type: "" }));
  const events = failures.map(({ reason, message }) => warning(reason, message));
  const hasSettlingPods = pods.some((pod) => isRecentlyReady(pod, now));

  const [firstFailure] = failures;
  if (!highest || (firstFailure && highest.replicas < currentReplicas)) {
    const message = `the HPA was unable to compute the replica count: ${firstFailure?.message}`;
    const conditions = firstFailure
      ? setCondition(baseConditions, ["ScalingActive", "False", firstFailure.reason, message], now)
      : baseConditions;
    const error = `invalid metrics (${failures.length} invalid out of ${outcomes.length}), first error is: ${firstFailure?.error}`;
    return {
      ...planFailure(hpa, buildStatus(hpa, currentReplicas, 0, conditions, statuses), events, error),
      mayChangeLater: hasSettlingPods,
    };
  }

  const normalized = normalizeDesiredReplicas(previousHistory, {
    now,
    current: currentReplicas,
    desired: highest.replicas,
    min: hpa.spec.minReplicas ?? 1,
    max: hpa.spec.maxReplicas,
    behavior: hpa.spec.behavior,
  });
  // A stabilization window or a percentage policy must not hold the target at zero after minReplicas was raised.
  const replicas =
    currentReplicas === 0 ? Math.max(normalized.replicas, hpa.spec.minReplicas ?? 1) : normalized.replicas;
  const wasRaisedToMinimum = replicas > normalized.replicas;

  const conditions = setActiveConditions(baseConditions, highest.description, normalized, now);
  const reason = rescaleReason(highest, currentReplicas, wasRaisedToMinimum);
  return {
    status: buildStatus(hpa, currentReplicas, currentReplicas, conditions, statuses),
    events,
    ...(replicas === currentReplicas ? {} : { rescale: { replicas, reason } }),
    history: normalized.history,
    mayChangeLater: hasSettlingPods || normalized.mayScaleLater,
  };
}

/** Updates a plan with the outcome of resizing the target. `error` is set if the resize failed. */
export function planAfterRescale(
  hpa: Autoscaler,
  rescalePlan: AutoscalerPlan,
  error: string | undefined,
  now: number,
  features: Features,
): AutoscalerPlan {
  const { replicas = 0, reason = "" } = rescalePlan.rescale ?? {};
  const { conditions = [], currentReplicas = 0, currentMetrics } = rescalePlan.status;
  const withEvent = (type: PlannedEvent["type"], eventReason: string, message: string): readonly PlannedEvent[] => [
    ...rescalePlan.events,
    { type, reason: eventReason, message },
  ];

  if (error !== undefined) {
    const message = `the HPA controller was unable to update the target scale: ${error}`;
    const failureConditions = setCondition(
      conditions ?? [],
      ["AbleToScale", "False", "FailedUpdateScale", message],
      now,
    );
    return {
      ...rescalePlan,
      status: buildStatus(hpa, currentReplicas, hpa.status?.desiredReplicas ?? 0, failureConditions, currentMetrics),
      events: withEvent("Warning", "FailedRescale", `New size: ${replicas}; reason: ${reason}; error: ${error}`),
    };
  }

  const message = `the HPA controller was able to update the target scale to ${replicas}`;
  const successConditions = setCondition(conditions ?? [], ["AbleToScale", "True", "SucceededRescale", message], now);
  const scaledToZero: ConditionUpdate =
    replicas === 0
      ? ["ScaledToZero", "True", "ScaledToZero", "the HPA controller scaled the workload to zero"]
      : ["ScaledToZero", "False", "NotScaledToZero", "the HPA controller did not scale the workload to zero"];
  const finalConditions = features.HPAScaleToZero
    ? setCondition(successConditions, scaledToZero, now)
    : removeCondition(successConditions, "ScaledToZero");
  return {
    status: {
      ...buildStatus(hpa, currentReplicas, replicas, finalConditions, currentMetrics),
      lastScaleTime: formatTimestamp(now),
    },
    events: withEvent("Normal", "SuccessfulRescale", `New size: ${replicas}; reason: ${reason}`),
    history:
      rescalePlan.history && recordScaleEvent(rescalePlan.history, hpa.spec.behavior, currentReplicas, replicas, now),
  };
}
