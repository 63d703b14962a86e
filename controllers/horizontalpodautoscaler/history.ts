/**
 * Applies stabilization windows and scaling policies, based on an autoscaler's recent recommendations and scale events.
 * Source: pkg/controller/podautoscaler/horizontal.go normalizeDesiredReplicas, normalizeDesiredReplicasWithBehaviors.
 */
import type { HorizontalPodAutoscalerBehavior, HPAScalingRules } from "../../api/kinds/schema/api/autoscaling.v2.js";

interface ScaleRecord {
  readonly replicas: number;
  /** Milliseconds since the epoch. */
  readonly at: number;
}

export interface ScaleHistory {
  /** The recommended replica counts, before limits. */
  readonly recommendations: readonly ScaleRecord[];
  /** Recent scale-up and scale-down events, which only `spec.behavior` uses. */
  readonly grown: readonly ScaleRecord[];
  readonly shrunk: readonly ScaleRecord[];
}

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

export interface Allowed {
  readonly replicas: number;
  readonly history: ScaleHistory;
  /** For the condition AbleToScale. */
  readonly able: ScalingReason;
  /** For the condition ScalingLimited. */
  readonly limit: ScalingReason & { readonly isLimited: boolean };
  /** Whether the limit relaxes over time. */
  readonly waits: boolean;
}

/** --horizontal-pod-autoscaler-downscale-stabilization, in seconds. */
const STABILIZATION = 300;

/** Without `spec.behavior`, one step scales up to at most twice the current size, or to 4 if that is more. */
const GROWTH = { factor: 2, least: 4 };

const READY: ScalingReason = { reason: "ReadyForNewScale", message: "recommended size matches current size" };
const HELD_UP: ScalingReason = {
  reason: "ScaleDownStabilized",
  message: "recent recommendations were higher than current one, applying the highest recent recommendation",
};
const HELD_DOWN: ScalingReason = {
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
const TOO_FAST_UP: ScalingReason = {
  reason: "ScaleUpLimit",
  message: "the desired replica count is increasing faster than the maximum scale rate",
};
const TOO_FAST_DOWN: ScalingReason = {
  reason: "ScaleDownLimit",
  message: "the desired replica count is decreasing faster than the maximum scale rate",
};

/** The first recommendation of a new autoscaler is the current size. */
export const beginHistory = (replicas: number, now: number): ScaleHistory => ({
  recommendations: [{ replicas, at: now }],
  grown: [],
  shrunk: [],
});

/**
 * Records an entry, overwriting the last one older than `since`. As upstream, other old entries remain, and a longer
 * period may still count them.
 */
function withRecord(all: readonly ScaleRecord[], since: number, record: ScaleRecord): readonly ScaleRecord[] {
  const old = all.findLastIndex(({ at }) => at < since);
  return old < 0 ? [...all, record] : all.with(old, record);
}

const replicasOf = ({ replicas }: ScaleRecord): number => replicas;

interface Steady {
  readonly replicas: number;
  readonly recommendations: readonly ScaleRecord[];
  readonly held?: ScalingReason;
}

/** The highest recommendation in the stabilization window. */
function stabilize({ recommendations }: ScaleHistory, { now, desired }: ScalingRequest): Steady {
  const since = now - STABILIZATION * 1000;
  const replicas = Math.max(desired, ...recommendations.filter(({ at }) => at >= since).map(replicasOf));
  return {
    replicas,
    recommendations: withRecord(recommendations, since, { replicas: desired, at: now }),
    held: replicas === desired ? undefined : HELD_UP,
  };
}

/** Stabilizes with a window for each direction: the size changes only if all recommendations in the window agree. */
function stabilizeWithBehavior(
  { recommendations }: ScaleHistory,
  { now, current, desired }: ScalingRequest,
  up: HPAScalingRules,
  down: HPAScalingRules,
): Steady {
  const since = ({ stabilizationWindowSeconds = 0 }: HPAScalingRules): number =>
    now - stabilizationWindowSeconds * 1000;
  const within = (cutoff: number): number[] => recommendations.filter(({ at }) => at > cutoff).map(replicasOf);
  const [upSince, downSince] = [since(up), since(down)];
  const replicas = Math.min(
    Math.max(current, Math.min(desired, ...within(upSince))),
    Math.max(desired, ...within(downSince)),
  );
  const held = desired >= current ? HELD_DOWN : HELD_UP;
  const recommended = withRecord(recommendations, Math.min(upSince, downSince), { replicas: desired, at: now });
  return { replicas, recommendations: recommended, held: replicas === desired ? undefined : held };
}

const changed = (changes: readonly ScaleRecord[], seconds: number, now: number): number =>
  changes.filter(({ at }) => at > now - seconds * 1000).reduce((sum, { replicas }) => sum + replicas, 0);

/** How far the policies of one direction allow the target to scale; `sign` 1: up, -1: down. */
function policyLimit(
  { grown, shrunk }: ScaleHistory,
  { current, now }: ScalingRequest,
  { selectPolicy, policies = [] }: HPAScalingRules,
  sign: 1 | -1,
): number {
  if (selectPolicy === "Disabled") return current;
  const ends = policies.map(({ type, value, periodSeconds }) => {
    const before = current - changed(grown, periodSeconds, now) + changed(shrunk, periodSeconds, now);
    if (type === "Pods") return before + sign * value;
    const share = before * (1 + (sign * value) / 100);
    return sign > 0 ? Math.ceil(share) : Math.trunc(share);
  });
  // the largest change, unless the policy selects the smallest
  const end = (selectPolicy === "Min") === sign > 0 ? Math.min(...ends) : Math.max(...ends);
  return sign > 0 ? Math.max(end, current) : Math.min(end, current);
}

const limited = (replicas: number, finding: ScalingReason) => ({ replicas, limit: { ...finding, isLimited: true } });
const unlimited = (replicas: number) => ({ replicas, limit: { ...WITHIN_RANGE, isLimited: false } });

function bounded(desired: number, { current, min, max }: ScalingRequest) {
  const fastest = Math.max(GROWTH.factor * current, GROWTH.least);
  if (desired < min) return limited(min, TOO_FEW);
  if (desired > Math.min(max, fastest)) return max > fastest ? limited(fastest, TOO_FAST_UP) : limited(max, TOO_MANY);
  return unlimited(desired);
}

function boundedBy(
  history: ScaleHistory,
  desired: number,
  wanted: ScalingRequest,
  up: HPAScalingRules,
  down: HPAScalingRules,
) {
  const { current, min, max } = wanted;
  if (desired > current) {
    const fastest = policyLimit(history, wanted, up, 1);
    if (desired > Math.min(max, fastest)) return max > fastest ? limited(fastest, TOO_FAST_UP) : limited(max, TOO_MANY);
  } else if (desired < current) {
    const fastest = policyLimit(history, wanted, down, -1);
    if (desired < Math.max(min, fastest))
      return min < fastest ? limited(fastest, TOO_FAST_DOWN) : limited(min, TOO_FEW);
  }
  return unlimited(desired);
}

/** Applies stabilization and scaling limits to the replica count that the metrics propose. */
export function allow(history: ScaleHistory, wanted: ScalingRequest): Allowed {
  const { behavior } = wanted;
  const up = behavior?.scaleUp ?? {};
  const down = { stabilizationWindowSeconds: STABILIZATION, ...behavior?.scaleDown };
  const {
    replicas: settled,
    recommendations,
    held,
  } = behavior ? stabilizeWithBehavior(history, wanted, up, down) : stabilize(history, wanted);
  const { replicas, limit } = behavior ? boundedBy(history, settled, wanted, up, down) : bounded(settled, wanted);
  const { selectPolicy } = settled > wanted.current ? up : down;
  const isTooFast =
    (limit.reason === TOO_FAST_UP.reason || limit.reason === TOO_FAST_DOWN.reason) && selectPolicy !== "Disabled";
  return {
    replicas,
    history: { ...history, recommendations },
    able: held ?? READY,
    limit,
    waits: held !== undefined || isTooFast,
  };
}

/** The history after the target was resized. */
export function remember(
  history: ScaleHistory,
  behavior: HorizontalPodAutoscalerBehavior | undefined,
  from: number,
  to: number,
  now: number,
): ScaleHistory {
  if (!behavior) return history;
  const keep = (changes: readonly ScaleRecord[], rules: HPAScalingRules | undefined): readonly ScaleRecord[] => {
    const longest = Math.max(0, ...(rules?.policies ?? []).map(({ periodSeconds }) => periodSeconds));
    return withRecord(changes, now - longest * 1000, { replicas: Math.abs(to - from), at: now });
  };
  return to > from
    ? { ...history, grown: keep(history.grown, behavior.scaleUp) }
    : { ...history, shrunk: keep(history.shrunk, behavior.scaleDown) };
}
