import { describe, expect, it } from "vitest";
import type { HorizontalPodAutoscalerBehavior, HPAScalingRules } from "../../../api/kinds/schema/api/autoscaling.v2.js";
import {
  beginHistory,
  normalizeDesiredReplicas,
  recordScaleEvent,
  type ScaleHistory,
} from "../../../controllers/horizontalpodautoscaler/history.js";

/**
 * The time in seconds and the proposed replicas, then the expected replicas and the reasons of AbleToScale and
 * ScalingLimited.
 */
type Step = readonly [second: number, desired: number, replicas: number, able: string, limit: string];

function play(
  begin: number,
  steps: readonly Step[],
  behavior?: HorizontalPodAutoscalerBehavior,
  [min, max] = [1, 20],
): void {
  let current = begin;
  let history: ScaleHistory = beginHistory(begin, 0);
  for (const [second, desired, ...expected] of steps) {
    const now = second * 1000;
    const allowed = normalizeDesiredReplicas(history, { now, current, desired, min, max, behavior });
    expect([second, allowed.replicas, allowed.ableToScale.reason, allowed.scalingLimited.reason]).toEqual([
      second,
      ...expected,
    ]);
    history =
      allowed.replicas === current
        ? allowed.history
        : recordScaleEvent(allowed.history, behavior, current, allowed.replicas, now);
    current = allowed.replicas;
  }
}

const READY = "ReadyForNewScale";
const FINE = "DesiredWithinRange";
const HELD = "ScaleDownStabilized";
const policy = (type: string, value: number, periodSeconds: number) => ({ type, value, periodSeconds });
const AT_ONCE: HPAScalingRules = {
  stabilizationWindowSeconds: 0,
  selectPolicy: "Max",
  policies: [policy("Percent", 100, 15)],
};

describe("HPA scaling behavior", () => {
  it("at most doubles per sync and delays scale-down for five minutes by default", () =>
    play(2, [
      [15, 15, 4, READY, "ScaleUpLimit"],
      [30, 15, 8, READY, "ScaleUpLimit"],
      [45, 30, 16, READY, "ScaleUpLimit"],
      [60, 30, 20, READY, "TooManyReplicas"],
      [75, 3, 20, HELD, "TooManyReplicas"],
      [360, 3, 20, HELD, "TooManyReplicas"],
      [375, 0, 3, HELD, FINE],
      [700, 0, 1, READY, "TooFewReplicas"],
    ]));

  it("applies stabilization windows in both directions", () =>
    play(
      5,
      [
        [15, 9, 5, "ScaleUpStabilized", FINE],
        [45, 8, 5, "ScaleUpStabilized", FINE],
        [61, 9, 8, "ScaleUpStabilized", FINE],
        [70, 2, 8, HELD, FINE],
        [101, 2, 2, READY, FINE],
      ],
      {
        scaleUp: { ...AT_ONCE, stabilizationWindowSeconds: 60 },
        scaleDown: { ...AT_ONCE, stabilizationWindowSeconds: 30 },
      },
    ));

  it("limits the change per period according to the policies", () =>
    play(
      4,
      [
        [15, 20, 8, READY, "ScaleUpLimit"],
        [30, 20, 8, READY, "ScaleUpLimit"],
        [76, 20, 12, READY, "ScaleUpLimit"],
        [107, 2, 10, READY, "ScaleDownLimit"],
        [120, 2, 10, READY, "ScaleDownLimit"],
        [138, 2, 8, READY, "ScaleDownLimit"],
      ],
      {
        scaleUp: { ...AT_ONCE, policies: [policy("Pods", 4, 60), policy("Percent", 50, 60)] },
        scaleDown: { ...AT_ONCE, selectPolicy: "Min", policies: [policy("Pods", 2, 30), policy("Percent", 50, 30)] },
      },
    ));

  it("names maxReplicas when the rate allows exactly as many", () =>
    play(3, [[15, 11, 6, READY, "TooManyReplicas"]], undefined, [1, 6]));

  it("measures a policy from before the scale events of both directions", () =>
    play(
      6,
      [
        [15, 3, 3, READY, FINE],
        [30, 12, 7, READY, "ScaleUpLimit"],
      ],
      { scaleUp: { ...AT_ONCE, policies: [policy("Pods", 1, 60)] }, scaleDown: AT_ONCE },
    ));

  it("neither scales down nor waits with selectPolicy Disabled", () => {
    const behavior = { scaleUp: AT_ONCE, scaleDown: { ...AT_ONCE, selectPolicy: "Disabled" } };
    const allowed = normalizeDesiredReplicas(beginHistory(5, 0), {
      now: 15_000,
      current: 5,
      desired: 1,
      min: 1,
      max: 9,
      behavior,
    });
    expect([allowed.replicas, allowed.scalingLimited.reason, allowed.mayScaleLater]).toEqual([
      5,
      "ScaleDownLimit",
      false,
    ]);
  });
});
