/**
 * Computes the replica count for a resource metric. The "usage ratio" is the measured value divided by the target
 * value, so a ratio above 1 calls for more replicas. Sources: pkg/controller/podautoscaler/replica_calculator.go,
 * metrics/utilization.go.
 */

import type { Features } from "../../api/kinds/releases/types.js";
import type { Pod } from "../../client/api.js";
import { isPodReady, isPodTerminal, podCondition } from "../../client/helpers/pod-util.js";
import { sumBy } from "../runtime/collections.js";
import type { AutoscalerSample, PodAmounts, Samples } from "./samples.js";

/**
 * The CPU usage of an unready pod is ignored for this long after its start
 * (--horizontal-pod-autoscaler-cpu-initialization-period).
 */
const INITIALIZATION_MS = 5 * 60_000;
/**
 * The period after a pod's start in which readiness changes count as initial
 * (--horizontal-pod-autoscaler-initial-readiness-delay).
 */
const READINESS_DELAY_MS = 30_000;

/** How far a metric may be from its target before the autoscaler reacts. */
export interface Tolerances {
  readonly up: number;
  readonly down: number;
}

const isWithinTolerance = ({ up, down }: Tolerances, usageRatio: number): boolean =>
  1 - down <= usageRatio && usageRatio <= 1 + up;

/** The target's pods and their metrics. */
export interface CalculatorInput {
  readonly features: Features;
  readonly resource: string;
  readonly replicas: number;
  readonly pods: readonly Pod[];
  readonly samples: Samples;
  readonly tolerances: Tolerances;
  readonly now: number;
}

export interface ReplicaProposal {
  readonly replicas: number;
  /** The metric's average over the measured pods, in milli-units. */
  readonly averageMilliValue: number;
  /** The average usage, as a percentage of the pods' resource requests. */
  readonly utilization?: number;
}

const parseTimestamp = (text: string | null | undefined): number => Date.parse(text ?? "");

const NO_PODS = "no pods returned by selector while calculating replica count";

/** Whether a CPU sample may show the cost of the pod's start rather than its load. */
function isPremature(pod: Pod, sample: AutoscalerSample, now: number): boolean {
  const ready = podCondition(pod, "Ready");
  const startedAt = parseTimestamp(pod.status?.startTime);
  if (!ready || Number.isNaN(startedAt)) return true;
  const changedAt = parseTimestamp(ready.lastTransitionTime);
  const isYoung = now - startedAt < INITIALIZATION_MS;
  if (ready.status === "False") return isYoung || changedAt - startedAt < READINESS_DELAY_MS;
  return isYoung && sample.timestampMs - sample.windowMs < changedAt;
}

/** What is known about a pod's usage. A `silent` pod should have a sample, but has none. */
type PodMetricState = "gone" | "starting" | "silent" | "measured";

function metricStateOf(pod: Pod, { features, resource, samples, now }: CalculatorInput): PodMetricState {
  const hasEnded = features.HPARevisedMetrics ? isPodTerminal(pod) : pod.status?.phase === "Failed";
  if (hasEnded || pod.metadata.deletionTimestamp) return "gone";
  if (pod.status?.phase === "Pending") return "starting";
  const sample = samples.get(pod.metadata.name ?? "");
  if (!sample) return "silent";
  return resource === "cpu" && isPremature(pod, sample, now) ? "starting" : "measured";
}

/** The measured or assumed usage of a pod. */
interface UsageReading {
  readonly pod: string;
  readonly value: number;
}

interface UsageSurvey {
  readonly measurements: readonly UsageReading[];
  /** The names of the pods in a state. */
  podsIn(state: PodMetricState): string[];
}

/** Throws if there is no usable sample. */
function surveyUsage(input: CalculatorInput): UsageSurvey {
  if (input.pods.length === 0) throw new Error(NO_PODS);
  const byState = Map.groupBy(input.pods, (pod) => metricStateOf(pod, input));
  const podsIn = (state: PodMetricState): string[] => byState.get(state)?.map((pod) => pod.metadata.name ?? "") ?? [];
  const unusable = new Set([...podsIn("gone"), ...podsIn("starting")]);
  const measurements = [...input.samples]
    .filter(([pod]) => !unusable.has(pod))
    .map(([pod, { value }]) => ({ pod, value }));
  if (measurements.length === 0) throw new Error("did not receive metrics for targeted pods (pods might be unready)");
  return { measurements, podsIn };
}

/** A target that applies to each pod. */
interface UsageTarget {
  usageRatio(readings: readonly UsageReading[]): number;
  /** The usage of a fully loaded pod. */
  fullUse(pod: string): number;
}

/** For the pods without a measurement, assumes the usage that argues against the change that `ratio` calls for. */
function cautiousReadings({ podsIn }: UsageSurvey, target: UsageTarget, ratio: number): UsageReading[] {
  if (ratio === 1) return [];
  if (ratio < 1) return podsIn("silent").map((pod) => ({ pod, value: target.fullUse(pod) }));
  // The ratio is NaN if both usage and target are 0.
  const idle = Number.isNaN(ratio) ? podsIn("silent") : [...podsIn("silent"), ...podsIn("starting")];
  return idle.map((pod) => ({ pod, value: 0 }));
}

function replicasFor({ replicas, tolerances }: CalculatorInput, survey: UsageSurvey, target: UsageTarget): number {
  const measuredRatio = target.usageRatio(survey.measurements);
  const assumptions = cautiousReadings(survey, target, measuredRatio);
  const isCertain = assumptions.length === 0 && survey.podsIn("silent").length === 0;
  const readings = [...survey.measurements, ...assumptions];
  const ratio = isCertain ? measuredRatio : target.usageRatio(readings);
  if (isWithinTolerance(tolerances, ratio)) return replicas;
  if (isCertain) return Math.ceil(ratio * survey.podsIn("measured").length);

  // Assumptions may dampen a change, but not reverse it.
  const proposal = Math.ceil(ratio * readings.length);
  const opposesRatio = (change: number): boolean => change * (ratio - 1) < 0;
  return opposesRatio(measuredRatio - 1) || opposesRatio(proposal - replicas) ? replicas : proposal;
}

const totalUsage = (readings: readonly UsageReading[]): number => sumBy(readings, ({ value }) => value);
const averageUsage = (readings: readonly UsageReading[]): number => Math.trunc(totalUsage(readings) / readings.length);

/** Proposes replicas for a Utilization target. `getRequests` throws if a pod has no resource request. */
export function proposeForUtilization(
  input: CalculatorInput,
  targetPercent: number,
  getRequests: () => PodAmounts,
): ReplicaProposal {
  const survey = surveyUsage(input);
  const requests = getRequests();
  const hasRequest = ({ pod }: UsageReading): boolean => requests.has(pod);
  const totalRequest = (readings: readonly UsageReading[]): number =>
    sumBy(readings, ({ pod }) => requests.get(pod) ?? 0);
  const utilizationOf = (readings: readonly UsageReading[]): number =>
    Math.trunc((totalUsage(readings.filter(hasRequest)) * 100) / totalRequest(readings));
  if (totalRequest(survey.measurements) === 0) throw new Error("no metrics returned matched known pods");

  const target: UsageTarget = {
    usageRatio: (readings) => utilizationOf(readings) / targetPercent,
    fullUse: (pod) => Math.trunc(((requests.get(pod) ?? 0) * Math.max(100, targetPercent)) / 100),
  };
  return {
    replicas: replicasFor(input, survey, target),
    averageMilliValue: averageUsage(survey.measurements.filter(hasRequest)),
    utilization: utilizationOf(survey.measurements),
  };
}

/** Proposes replicas for an AverageValue target, given in milli-units. */
export function proposeForAverageValue(input: CalculatorInput, targetAverage: number): ReplicaProposal {
  const survey = surveyUsage(input);
  const target: UsageTarget = {
    usageRatio: (readings) => averageUsage(readings) / targetAverage,
    fullUse: () => targetAverage,
  };
  return { replicas: replicasFor(input, survey, target), averageMilliValue: averageUsage(survey.measurements) };
}

/**
 * Proposes replicas for a Value target, such as a queue length. Values are in milli-units. Source:
 * getUsageRatioReplicaCount.
 */
export function proposeForValue(
  { replicas, pods, tolerances }: Pick<CalculatorInput, "replicas" | "pods" | "tolerances">,
  value: number,
  targetValue: number,
): number {
  const ratio = value / targetValue;
  if (replicas === 0) return Math.ceil(ratio);
  if (isWithinTolerance(tolerances, ratio)) return replicas;
  if (pods.length === 0) throw new Error(`unable to calculate ready pods: ${NO_PODS}`);
  const serving = pods.filter((pod) => pod.status?.phase === "Running" && isPodReady(pod));
  return Math.ceil(ratio * serving.length);
}

/**
 * Proposes replicas for an Object or External metric with an AverageValue target. `running` is the current number of
 * pods. Source: GetExternalPerPodMetricReplicas.
 */
export function proposeForPerPodValue(
  running: number,
  tolerances: Tolerances,
  value: number,
  targetPerPod: number,
): ReplicaProposal {
  const replicas = isWithinTolerance(tolerances, value / (targetPerPod * running))
    ? running
    : Math.ceil(value / targetPerPod);
  return { replicas, averageMilliValue: running === 0 ? 0 : Math.ceil(value / running) };
}

/** How long after becoming ready a pod may still lack usable metrics. */
const SETTLING_MS = 45_000;

/** Whether the pod became ready so recently that its metrics may only become usable at a later sync. */
export const isRecentlyReady = (pod: Pod, now: number): boolean =>
  isPodReady(pod) && parseTimestamp(podCondition(pod, "Ready")?.lastTransitionTime) + SETTLING_MS > now;
