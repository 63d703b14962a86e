/**
 * Applies stabilization windows and scaling policies, based on an autoscaler's recent recommendations and scale events.
 * Source: pkg/controller/podautoscaler/horizontal.go.
 */

import type { HorizontalPodAutoscalerBehavior } from "../../api/kinds/schema/api/autoscaling.v2.js";
import { sumBy } from "../runtime/collections.js";

/** Replica counts with their times in milliseconds, in no particular order. */
type ReplicaLog = readonly { readonly at: number; readonly replicas: number }[];

export interface ScaleHistory {
  readonly recommendations: ReplicaLog;
  /** The changes in size, which are positive. */
  readonly scaleUp: ReplicaLog;
  /** The changes in size, which are negative. */
  readonly scaleDown: ReplicaLog;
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

/** Everything in which scaling up and scaling down differ. `sign` turns "further in this direction" into "greater". */
const DIRECTIONS = {
  scaleUp: { sign: 1, round: Math.ceil, defaultWindow: 0, end: "max", atEnd: TOO_MANY, tooFast: SCALE_UP_LIMIT },
  scaleDown: {
    sign: -1,
    round: Math.trunc,
    defaultWindow: STABILIZATION_SECONDS,
    end: "min",
    atEnd: TOO_FEW,
    tooFast: SCALE_DOWN_LIMIT,
  },
} as const;
type ScaleDirection = keyof typeof DIRECTIONS;

const directionOf = (from: number, to: number): ScaleDirection => (to > from ? "scaleUp" : "scaleDown");

const windowSeconds = ({ behavior }: ScalingRequest, direction: ScaleDirection): number =>
  behavior?.[direction]?.stabilizationWindowSeconds ?? DIRECTIONS[direction].defaultWindow;

const youngerThan = (log: ReplicaLog, seconds: number, now: number): ReplicaLog =>
  log.filter(({ at }) => now - at < seconds * 1000);

/** Adds an entry in place of at most one expired entry. As in Kubernetes, the others count again if a window grows. */
function remember(log: ReplicaLog, entry: ReplicaLog[number], keepSeconds: number): ReplicaLog {
  const slot = log.findLastIndex(({ at }) => entry.at - at > keepSeconds * 1000);
  return slot < 0 ? [...log, entry] : log.with(slot, entry);
}

/** Moves toward the desired count only as far as all recent recommendations agree. */
function stabilize({ recommendations }: ScaleHistory, request: ScalingRequest): number {
  const { now, current, desired } = request;
  if (!request.behavior) {
    const recent = recommendations.filter(({ at }) => now - at <= STABILIZATION_SECONDS * 1000);
    return recent.reduce((highest, { replicas }) => Math.max(highest, replicas), desired);
  }
  const direction = directionOf(current, desired);
  const { sign } = DIRECTIONS[direction];
  const recent = youngerThan(recommendations, windowSeconds(request, direction), now);
  const mostCautious = recent.reduce(
    (count, { replicas }) => (sign * replicas < sign * count ? replicas : count),
    desired,
  );
  return sign * mostCautious < sign * current ? current : mostCautious;
}

/** The number of replicas that the scaling policies allow to be added or removed now. */
function permittedDistance(
  history: ScaleHistory,
  { now, current, behavior }: ScalingRequest,
  direction: ScaleDirection,
): number {
  const rules = behavior?.[direction];
  if (rules?.selectPolicy === "Disabled") return 0;
  const { sign, round } = DIRECTIONS[direction];
  const changes = [...history.scaleUp, ...history.scaleDown];
  const distances = (rules?.policies ?? []).map(({ type, value, periodSeconds }) => {
    const base = current - sumBy(youngerThan(changes, periodSeconds, now), ({ replicas }) => replicas);
    const furthest = type === "Pods" ? base + sign * value : round(base * (1 + (sign * value) / 100));
    return sign * (furthest - current);
  });
  const select = rules?.selectPolicy === "Min" ? Math.min : Math.max;
  return Math.max(0, select(...distances));
}

interface ReplicaBound {
  readonly replicas: number;
  readonly cause: ScalingReason;
  /** Whether the bound loosens over time. */
  readonly isTemporary?: boolean;
}

/** Finds the tightest bound that `wanted` violates. */
function violatedBound(history: ScaleHistory, request: ScalingRequest, wanted: number): ReplicaBound | undefined {
  const { current, min, behavior } = request;
  if (!behavior && wanted < min) return { replicas: min, cause: TOO_FEW };
  if (behavior && wanted === current) return undefined;

  // Without a behavior, only scaling up has a rate.
  const direction = behavior ? directionOf(current, wanted) : "scaleUp";
  const { sign, end, atEnd, tooFast } = DIRECTIONS[direction];
  const reachable = behavior
    ? current + sign * permittedDistance(history, request, direction)
    : Math.max(current * DEFAULT_SCALE_UP.factor, DEFAULT_SCALE_UP.minReplicas);
  const bounds: ReplicaBound[] = [
    { replicas: request[end], cause: atEnd },
    { replicas: reachable, cause: tooFast, isTemporary: behavior?.[direction]?.selectPolicy !== "Disabled" },
  ];
  return bounds
    .sort((a, b) => sign * (a.replicas - b.replicas))
    .find(({ replicas }) => sign * wanted > sign * replicas);
}

/** Creates the history of a new autoscaler, with the current replica count as its first recommendation. */
export const beginHistory = (replicas: number, now: number): ScaleHistory => ({
  recommendations: [{ at: now, replicas }],
  scaleUp: [],
  scaleDown: [],
});

/** Applies stabilization and scaling limits to the replica count that the metrics propose. */
export function normalizeDesiredReplicas(history: ScaleHistory, request: ScalingRequest): NormalizedReplicas {
  const { now, current, desired, behavior } = request;
  const stabilized = stabilize(history, request);
  const bound = violatedBound(history, request, stabilized);
  const isHeldBack = stabilized !== desired;
  const heldBackReason = behavior && desired >= current ? SCALE_UP_STABILIZED : SCALE_DOWN_STABILIZED;
  const keepSeconds = Math.max(windowSeconds(request, "scaleUp"), windowSeconds(request, "scaleDown"));
  const recommendations = remember(history.recommendations, { at: now, replicas: desired }, keepSeconds);
  return {
    replicas: bound?.replicas ?? stabilized,
    history: { ...history, recommendations },
    ableToScale: isHeldBack ? heldBackReason : READY,
    scalingLimited: { ...(bound?.cause ?? WITHIN_RANGE), isLimited: bound !== undefined },
    mayScaleLater: isHeldBack || bound?.isTemporary === true,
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
  const direction = directionOf(from, to);
  const periods = behavior[direction]?.policies?.map((policy) => policy.periodSeconds) ?? [];
  const log = remember(history[direction], { at: now, replicas: to - from }, Math.max(0, ...periods));
  return { ...history, [direction]: log };
}
