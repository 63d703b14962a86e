/**
 * Applies stabilization windows and scaling policies, based on an autoscaler's recent recommendations and scale events.
 * Source: pkg/controller/podautoscaler/horizontal.go normalizeDesiredReplicas, normalizeDesiredReplicasWithBehaviors.
 */
import type { HorizontalPodAutoscalerBehavior, HPAScalingRules } from "../../api/kinds/schema/api/autoscaling.v2.js";

interface ScaleRecord {
  /** For a recommendation, the replica count. For a scale event, the number of replicas added or removed. */
  readonly replicas: number;
  /** Milliseconds since the epoch. */
  readonly at: number;
}

export interface ScaleHistory {
  /** The recommended replica counts, before limits. */
  readonly recommendations: readonly ScaleRecord[];
  /** Recent scale-up and scale-down events, which only `spec.behavior` uses. */
  readonly scaleUpEvents: readonly ScaleRecord[];
  readonly scaleDownEvents: readonly ScaleRecord[];
}

/** `now` is in milliseconds. The other numbers are replica counts. */
interface ScalingRequest {
  readonly now: number;
  readonly current: number;
  readonly desired: number;
  readonly min: number;
  readonly max: number;
  readonly behavior?: HorizontalPodAutoscalerBehavior;
}

interface ScalingReason {
  readonly reason: string;
  readonly message: string;
}

export interface NormalizedReplicas {
  readonly replicas: number;
  readonly history: ScaleHistory;
  /** The reason for the AbleToScale condition. */
  readonly ableToScale: ScalingReason;
  /** The reason for the ScalingLimited condition. */
  readonly scalingLimited: ScalingReason & { readonly isLimited: boolean };
  /** Whether a stabilization window or rate limit applied, so that a later sync may scale further. */
  readonly mayScaleLater: boolean;
}

/** --horizontal-pod-autoscaler-downscale-stabilization, in seconds. */
const STABILIZATION_SECONDS = 300;

/** Without `spec.behavior`, one step scales up to at most twice the current size, or to 4 if that is more. */
const DEFAULT_SCALE_UP = { factor: 2, minReplicas: 4 };

const READY: ScalingReason = { reason: "ReadyForNewScale", message: "recommended size matches current size" };
const SCALE_DOWN_STABILIZED: ScalingReason = {
  reason: "ScaleDownStabilized",
  message: "recent recommendations were higher than current one, applying the highest recent recommendation",
};
const SCALE_UP_STABILIZED: ScalingReason = {
  reason: "ScaleUpStabilized",
  message: "recent recommendations were lower than current one, applying the lowest recent recommendation",
};
const WITHIN_RANGE: ScalingReason = {
  reason: "DesiredWithinRange",
  message: "the desired count is within the acceptable range",
};
const TOO_MANY: ScalingReason = {
  reason: "TooManyReplicas",
  message: "the desired replica count is more than the maximum replica count",
};
const TOO_FEW: ScalingReason = {
  reason: "TooFewReplicas",
  message: "the desired replica count is less than the minimum replica count",
};
const SCALE_UP_LIMIT: ScalingReason = {
  reason: "ScaleUpLimit",
  message: "the desired replica count is increasing faster than the maximum scale rate",
};
const SCALE_DOWN_LIMIT: ScalingReason = {
  reason: "ScaleDownLimit",
  message: "the desired replica count is decreasing faster than the maximum scale rate",
};

/** Creates the history of a new autoscaler, with the current replica count as its first recommendation. */
export const beginHistory = (replicas: number, now: number): ScaleHistory => ({
  recommendations: [{ replicas, at: now }],
  scaleUpEvents: [],
  scaleDownEvents: [],
});

/**
 * Returns a copy of `records` with `record` added. It replaces the last record older than `since`, if there is one. As
 * upstream, other expired records are kept, so they count again if a longer period is used.
 */
function withRecord(records: readonly ScaleRecord[], since: number, record: ScaleRecord): readonly ScaleRecord[] {
  const expiredIndex = records.findLastIndex(({ at }) => at < since);
  return expiredIndex < 0 ? [...records, record] : records.with(expiredIndex, record);
}

const replicasOf = ({ replicas }: ScaleRecord): number => replicas;

interface StabilizedRecommendation {
  readonly replicas: number;
  readonly recommendations: readonly ScaleRecord[];
  /** Set if stabilization overrode the desired replica count. */
  readonly held?: ScalingReason;
}

/**
 * Raises the desired replica count to the highest recommendation in the default stabilization window, and records the
 * new recommendation.
 */
function stabilize({ recommendations }: ScaleHistory, { now, desired }: ScalingRequest): StabilizedRecommendation {
  const since = now - STABILIZATION_SECONDS * 1000;
  const replicas = Math.max(desired, ...recommendations.filter(({ at }) => at >= since).map(replicasOf));
  return {
    replicas,
    recommendations: withRecord(recommendations, since, { replicas: desired, at: now }),
    held: replicas === desired ? undefined : SCALE_DOWN_STABILIZED,
  };
}

/**
 * Applies the separate scale-up and scale-down windows of `spec.behavior`. The replica count moves in a direction only
 * as far as every recommendation in that direction's window allows.
 */
function stabilizeWithBehavior(
  { recommendations }: ScaleHistory,
  { now, current, desired }: ScalingRequest,
  up: HPAScalingRules,
  down: HPAScalingRules,
): StabilizedRecommendation {
  const windowStart = ({ stabilizationWindowSeconds = 0 }: HPAScalingRules): number =>
    now - stabilizationWindowSeconds * 1000;
  const recommendedSince = (cutoff: number): number[] =>
    recommendations.filter(({ at }) => at > cutoff).map(replicasOf);
  const upWindowStart = windowStart(up);
  const downWindowStart = windowStart(down);

  const lowestInUpWindow = Math.min(desired, ...recommendedSince(upWindowStart));
  const highestInDownWindow = Math.max(desired, ...recommendedSince(downWindowStart));
  const replicas = Math.min(Math.max(current, lowestInUpWindow), highestInDownWindow);

  const held = desired >= current ? SCALE_UP_STABILIZED : SCALE_DOWN_STABILIZED;
  const updatedRecommendations = withRecord(recommendations, Math.min(upWindowStart, downWindowStart), {
    replicas: desired,
    at: now,
  });
  return { replicas, recommendations: updatedRecommendations, held: replicas === desired ? undefined : held };
}

const replicaChangeInPeriod = (changes: readonly ScaleRecord[], seconds: number, now: number): number =>
  changes.filter(({ at }) => at > now - seconds * 1000).reduce((sum, { replicas }) => sum + replicas, 0);

/** Returns the replica limit that the scaling policies allow. */
function policyLimit(
  { scaleUpEvents, scaleDownEvents }: ScaleHistory,
  { current, now }: ScalingRequest,
  { selectPolicy, policies = [] }: HPAScalingRules,
  direction: "up" | "down",
): number {
  if (selectPolicy === "Disabled") return current;

  const isUp = direction === "up";
  const limits = policies.map(({ type, value, periodSeconds }) => {
    const replicasAtPeriodStart =
      current -
      replicaChangeInPeriod(scaleUpEvents, periodSeconds, now) +
      replicaChangeInPeriod(scaleDownEvents, periodSeconds, now);
    const allowedChange = isUp ? value : -value;
    if (type === "Pods") return replicasAtPeriodStart + allowedChange;
    const percentLimit = replicasAtPeriodStart * (1 + allowedChange / 100);
    return isUp ? Math.ceil(percentLimit) : Math.trunc(percentLimit);
  });

  // Choose the limit that allows the largest change, or the smallest change if the policy is "Min".
  const lowest = Math.min(...limits);
  const highest = Math.max(...limits);
  if (isUp) return Math.max(selectPolicy === "Min" ? lowest : highest, current);
  return Math.min(selectPolicy === "Min" ? highest : lowest, current);
}

type LimitedReplicaCount = Pick<NormalizedReplicas, "replicas" | "scalingLimited">;

const limited = (replicas: number, reason: ScalingReason): LimitedReplicaCount => ({
  replicas,
  scalingLimited: { ...reason, isLimited: true },
});
const unlimited = (replicas: number): LimitedReplicaCount => ({
  replicas,
  scalingLimited: { ...WITHIN_RANGE, isLimited: false },
});

function limitScaleUp(desired: number, max: number, rateLimit: number): LimitedReplicaCount {
  if (desired > Math.min(max, rateLimit))
    return max > rateLimit ? limited(rateLimit, SCALE_UP_LIMIT) : limited(max, TOO_MANY);
  return unlimited(desired);
}

function limitScaleDown(desired: number, min: number, rateLimit: number): LimitedReplicaCount {
  if (desired < Math.max(min, rateLimit))
    return min < rateLimit ? limited(rateLimit, SCALE_DOWN_LIMIT) : limited(min, TOO_FEW);
  return unlimited(desired);
}

function applyDefaultLimits(desired: number, { current, min, max }: ScalingRequest): LimitedReplicaCount {
  if (desired < min) return limited(min, TOO_FEW);
  const rateLimit = Math.max(DEFAULT_SCALE_UP.factor * current, DEFAULT_SCALE_UP.minReplicas);
  return limitScaleUp(desired, max, rateLimit);
}

function applyBehaviorLimits(
  history: ScaleHistory,
  desired: number,
  request: ScalingRequest,
  up: HPAScalingRules,
  down: HPAScalingRules,
): LimitedReplicaCount {
  const { current, min, max } = request;
  if (desired > current) return limitScaleUp(desired, max, policyLimit(history, request, up, "up"));
  if (desired < current) return limitScaleDown(desired, min, policyLimit(history, request, down, "down"));
  return unlimited(desired);
}

/** Applies stabilization and scaling limits to the replica count that the metrics propose. */
export function normalizeDesiredReplicas(history: ScaleHistory, request: ScalingRequest): NormalizedReplicas {
  const { behavior } = request;
  const up = behavior?.scaleUp ?? {};
  const down = { stabilizationWindowSeconds: STABILIZATION_SECONDS, ...behavior?.scaleDown };

  const {
    replicas: stabilized,
    recommendations,
    held,
  } = behavior ? stabilizeWithBehavior(history, request, up, down) : stabilize(history, request);
  const { replicas, scalingLimited } = behavior
    ? applyBehaviorLimits(history, stabilized, request, up, down)
    : applyDefaultLimits(stabilized, request);

  const { selectPolicy } = stabilized > request.current ? up : down;
  const isRateLimited =
    (scalingLimited.reason === SCALE_UP_LIMIT.reason || scalingLimited.reason === SCALE_DOWN_LIMIT.reason) &&
    selectPolicy !== "Disabled";
  return {
    replicas,
    history: { ...history, recommendations },
    ableToScale: held ?? READY,
    scalingLimited,
    mayScaleLater: held !== undefined || isRateLimited,
  };
}

/**
 * Returns the history with a scale-up or scale-down event added. Events are only recorded if the autoscaler has
 * `spec.behavior`.
 */
export function recordScaleEvent(
  history: ScaleHistory,
  behavior: HorizontalPodAutoscalerBehavior | undefined,
  from: number,
  to: number,
  now: number,
): ScaleHistory {
  if (!behavior) return history;
  const addEvent = (changes: readonly ScaleRecord[], rules: HPAScalingRules | undefined): readonly ScaleRecord[] => {
    const longestPeriodSeconds = Math.max(0, ...(rules?.policies ?? []).map(({ periodSeconds }) => periodSeconds));
    return withRecord(changes, now - longestPeriodSeconds * 1000, { replicas: Math.abs(to - from), at: now });
  };
  return to > from
    ? { ...history, scaleUpEvents: addEvent(history.scaleUpEvents, behavior.scaleUp) }
    : { ...history, scaleDownEvents: addEvent(history.scaleDownEvents, behavior.scaleDown) };
}
