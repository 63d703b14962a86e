import { describe, expect, it } from "vitest";
import { DEFAULT_RELEASE, getRelease } from "../../../api/kinds/releases/index.js";
import type { MetricSpec } from "../../../api/kinds/schema/api/autoscaling.v2.js";
import { notServedMessage } from "../../../controllers/horizontalpodautoscaler/custom-metrics.js";
import { proposeForMetric } from "../../../controllers/horizontalpodautoscaler/metrics.js";
import {
  type Autoscaler,
  plan,
  planAfterRescale,
  planWithoutScale,
} from "../../../controllers/horizontalpodautoscaler/plan.js";
import { formatLabelSelectorAsGo } from "../../../controllers/runtime/format-selector.js";

const NOW = Date.parse("2024-05-01T10:00:00Z");
const NOW_TEXT = "2024-05-01T10:00:00Z";
const CPU = {
  type: "Resource",
  resource: { name: "cpu", target: { type: "Utilization", averageUtilization: 50 } },
} as MetricSpec;
const autoscaler = (spec: object = {}, status: object = {}): Autoscaler =>
  ({
    metadata: { name: "h", namespace: "ns" },
    spec: {
      minReplicas: 2,
      maxReplicas: 5,
      scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "d" },
      metrics: [CPU],
      ...spec,
    },
    status: { desiredReplicas: 0, ...status },
  }) as unknown as Autoscaler;
const UNSERVED = { pods: [], metrics: notServedMessage("pods.metrics.k8s.io") };
const target = (replicas: number, more: object = {}) => ({
  features: DEFAULT_RELEASE.features,
  replicas,
  selector: "app=d",
  ...UNSERVED,
  ...more,
});
const brief = (conditions: readonly { type: string; status: string; reason?: string }[] | undefined) =>
  (conditions ?? []).map((c) => `${c.type}=${c.status} ${c.reason}`);

describe("HPA planning", () => {
  it.each([
    [6, 5, "Current number of replicas above Spec.MaxReplicas"],
    [1, 2, "Current number of replicas below Spec.MinReplicas"],
  ])("clamps %d replicas to %d, and reports the result of the rescale", (now, then, reason) => {
    const result = plan(autoscaler(), target(now), NOW);
    expect(result.rescale).toEqual({ replicas: then, reason });
    const done = planAfterRescale(autoscaler(), result, undefined, NOW, DEFAULT_RELEASE.features);
    expect(done.events).toEqual([
      { type: "Normal", reason: "SuccessfulRescale", message: `New size: ${then}; reason: ${reason}` },
    ]);
    expect(done.status).toEqual({
      lastScaleTime: NOW_TEXT,
      currentReplicas: now,
      desiredReplicas: then,
      conditions: [
        {
          type: "AbleToScale",
          status: "True",
          reason: "SucceededRescale",
          message: `the HPA controller was able to update the target scale to ${then}`,
          lastTransitionTime: NOW_TEXT,
        },
      ],
    });
    const refused = planAfterRescale(autoscaler(), result, "no", NOW, DEFAULT_RELEASE.features);
    expect([brief(refused.status.conditions), refused.status.desiredReplicas, refused.events[0]?.message]).toEqual([
      ["AbleToScale=False FailedUpdateScale"],
      0,
      `New size: ${then}; reason: ${reason}; error: no`,
    ]);
  });

  it("reports ScalingDisabled for a target scaled to zero", () => {
    const { status, events, rescale } = plan(autoscaler(), target(0), NOW);
    expect([brief(status.conditions), events, rescale]).toEqual([
      ["AbleToScale=True SucceededGetScale", "ScalingActive=False ScalingDisabled"],
      [],
      undefined,
    ]);
  });

  it("emits an Event for each unavailable metric, and puts the first in the condition", () => {
    const pods = {
      type: "Pods",
      pods: { metric: { name: "qps" }, target: { type: "AverageValue", averageValue: "10" } },
    } as MetricSpec;
    const { status, events } = plan(
      autoscaler({ metrics: [pods, CPU] }, { desiredReplicas: 4, lastScaleTime: NOW_TEXT }),
      target(3),
      NOW + 60_000,
    );
    expect([status.currentReplicas, status.desiredReplicas, status.lastScaleTime, status.currentMetrics]).toEqual([
      3,
      4,
      NOW_TEXT,
      [{ type: "" }, { type: "" }],
    ]);
    expect(brief(status.conditions)).toEqual([
      "AbleToScale=True SucceededGetScale",
      "ScalingActive=False FailedGetPodsMetric",
    ]);
    expect(events.map((e) => e.reason)).toEqual([
      "FailedGetPodsMetric",
      "FailedGetResourceMetric",
      "FailedComputeMetricsReplicas",
    ]);
    expect(events[2]?.message).toBe(
      "invalid metrics (2 invalid out of 2), first error is: failed to get pods metric value: unable to get metric qps: unable to fetch metrics from custom metrics API: no custom metrics API (custom.metrics.k8s.io) registered",
    );
  });

  it.each([
    [
      "an empty selector",
      { selector: "" },
      "InvalidSelector",
      ["SelectorRequired selector is required", "FailedComputeMetricsReplicas selector is required"],
    ],
    [
      "an ambiguous selector",
      { selectorFault: { reason: "AmbiguousSelector" as const, message: "two" } },
      "AmbiguousSelector",
      ["AmbiguousSelector two", "FailedComputeMetricsReplicas two"],
    ],
  ])("sets ScalingActive to False for %s", (_title, more, reason, expected) => {
    const { status, events } = plan(autoscaler(), target(3, more), NOW);
    expect([brief(status.conditions)[1], status.currentMetrics, events.map((e) => `${e.reason} ${e.message}`)]).toEqual(
      [`ScalingActive=False ${reason}`, undefined, expected],
    );
  });

  it("keeps the replica counts and lastTransitionTime while the scale cannot be read", () => {
    const before = {
      currentReplicas: 3,
      desiredReplicas: 3,
      conditions: [{ type: "AbleToScale", status: "False", reason: "X", lastTransitionTime: "2024-01-01T00:00:00Z" }],
    };
    const { status, events } = planWithoutScale(autoscaler({}, before), "gone", NOW);
    expect(status).toEqual({
      ...before,
      conditions: [
        {
          type: "AbleToScale",
          status: "False",
          reason: "FailedGetScale",
          message: "the HPA controller was unable to get the target's current scale: gone",
          lastTransitionTime: "2024-01-01T00:00:00Z",
        },
      ],
    });
    expect(events).toEqual([{ type: "Warning", reason: "FailedGetScale", message: "gone" }]);
  });
});

const NO_API =
  "unable to fetch metrics from resource metrics API: the server could not find the requested resource (get pods.metrics.k8s.io)";
const NO_CUSTOM =
  "unable to fetch metrics from custom metrics API: no custom metrics API (custom.metrics.k8s.io) registered";
const describedObject = { kind: "Ingress", name: "i" };

describe("HPA metric errors", () => {
  it.each<[string, object, string, string]>([
    [
      "unavailable CPU utilization",
      CPU,
      "FailedGetResourceMetric",
      `failed to get cpu utilization: unable to get metrics for resource cpu: ${NO_API}`,
    ],
    [
      "unavailable memory usage",
      { type: "Resource", resource: { name: "memory", target: { type: "AverageValue", averageValue: "1Gi" } } },
      "FailedGetResourceMetric",
      `failed to get memory usage: unable to get metrics for resource memory: ${NO_API}`,
    ],
    [
      "an unavailable ContainerResource metric",
      {
        type: "ContainerResource",
        containerResource: { name: "cpu", container: "c", target: { type: "Utilization", averageUtilization: 1 } },
      },
      "FailedGetContainerResourceMetric",
      `failed to get cpu utilization: unable to get metrics for resource cpu: ${NO_API}`,
    ],
    [
      "an unavailable Object metric",
      { type: "Object", object: { describedObject, metric: { name: "r" }, target: { type: "Value", value: "1" } } },
      "FailedGetObjectMetric",
      `unable to get metric r: Ingress on ns i/${NO_CUSTOM}`,
    ],
    [
      "an Object metric without a value target",
      {
        type: "Object",
        object: { describedObject, metric: { name: "r" }, target: { type: "Utilization", averageValue: "1" } },
      },
      "FailedGetObjectMetric",
      "invalid object metric source: neither a value target nor an average value target was set",
    ],
    [
      "an unavailable External metric",
      {
        type: "External",
        external: {
          metric: { name: "q", selector: { matchLabels: { b: "2", a: "1" } } },
          target: { type: "Value", value: "1" },
        },
      },
      "FailedGetExternalMetric",
      "unable to get external metric ns/q/&LabelSelector{MatchLabels:map[string]string{a: 1,b: 2,},MatchExpressions:[]LabelSelectorRequirement{},}: unable to fetch metrics from external metrics API: the server could not find the requested resource (get q.external.metrics.k8s.io)",
    ],
  ])("reports %s", (_title, spec, reason, message) => {
    const known = {
      features: DEFAULT_RELEASE.features,
      ...UNSERVED,
      namespace: "ns",
      replicas: 1,
      tolerances: { up: 0.1, down: 0.1 },
      now: NOW,
    };
    expect(proposeForMetric(spec as MetricSpec, known)).toMatchObject({ reason, message });
  });

  it("prints selectors as Go does", () => {
    expect(formatLabelSelectorAsGo(undefined)).toBe("nil");
    expect(formatLabelSelectorAsGo({ matchExpressions: [{ key: "k", operator: "In", values: ["a", "b"] }] })).toBe(
      "&LabelSelector{MatchLabels:map[string]string{},MatchExpressions:[]LabelSelectorRequirement{LabelSelectorRequirement{Key:k,Operator:In,Values:[a b],},},}",
    );
  });
});

describe("scaling to zero", () => {
  const { features } = getRelease("1.37");
  const queue: MetricSpec = {
    type: "External",
    external: { metric: { name: "jobs" }, target: { type: "Value", value: "10" } },
  };
  const spec = { minReplicas: 0, metrics: [queue] };
  const planAtZero = (hpa: Autoscaler, jobs: number) =>
    plan(hpa, target(0, { features, answers: new Map([[queue, [{ name: "", value: jobs * 1000 }]]]) }), NOW);
  const scaleDown = { status: autoscaler().status!, events: [], rescale: { replicas: 0, reason: "" } };
  const { status } = planAfterRescale(autoscaler(spec), scaleDown, undefined, NOW, features);

  it("scales up again when the metric rises", () => {
    expect(brief(status.conditions)).toContain("ScaledToZero=True ScaledToZero");
    expect(planAtZero(autoscaler(spec, status), 0).rescale).toBeUndefined();
    expect(planAtZero(autoscaler(spec, status), 25).rescale?.replicas).toBe(3);
  });

  it("scales up to a raised minReplicas", () => {
    expect(planAtZero(autoscaler({ ...spec, minReplicas: 2 }, status), 0).rescale?.replicas).toBe(2);
  });

  it("leaves a target at zero if a user has scaled it down", () => {
    const planned = planAtZero(autoscaler(spec), 25);
    expect(planned.rescale).toBeUndefined();
    expect(brief(planned.status.conditions)).toContain("ScalingActive=False ScalingDisabled");
  });
});
