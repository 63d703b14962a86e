import { describe, expect, it } from "vitest";
import { DEFAULT_RELEASE } from "../../../api/kinds/releases/index.js";
import type { Deployment, ReplicaSet } from "../../../client/api.js";
import { formatTimestamp } from "../../../client/helpers/time.js";
import {
  DESIRED_REPLICAS_ANNOTATION,
  MAX_REPLICAS_ANNOTATION,
  newSetAnnotations,
  REVISION_ANNOTATION,
  REVISION_HISTORY,
} from "../../../controllers/deployment/annotations.js";
import {
  isScalingEvent,
  planCleanup,
  planNewSet,
  planOldSets,
  planRecreate,
  planScaling,
  type ScaleStep,
  splitNewAndOld,
} from "../../../controllers/deployment/plan.js";
import { maxSurge, maxUnavailable, newSetSize } from "../../../controllers/deployment/replica-counts.js";
import { calculateRolloutStatus, nextProgressCheck } from "../../../controllers/deployment/status.js";
import { deployment, replicaSet } from "../support/objects.js";

const NOW = Date.UTC(2024, 0, 1);
const rolling = (surge: number | string, unavailable: number | string) => ({
  strategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: surge, maxUnavailable: unavailable } },
});

/** Builds a ReplicaSet. `age` is in seconds. */
function set(
  name: string,
  replicas: number,
  available = replicas,
  { age = 0, desired = -1, max = -1, image = "old" } = {},
): ReplicaSet {
  const set = replicaSet({ replicas }, name);
  Object.assign(set.metadata, {
    uid: name,
    creationTimestamp: formatTimestamp(NOW - age * 1000),
    annotations: {},
    generation: 1,
  });
  if (desired >= 0) set.metadata.annotations![DESIRED_REPLICAS_ANNOTATION] = String(desired);
  if (max >= 0) set.metadata.annotations![MAX_REPLICAS_ANNOTATION] = String(max);
  set.spec.template!.spec!.containers[0].image = image;
  set.status = { replicas, availableReplicas: available, observedGeneration: 1 };
  return set;
}
const show = (steps: readonly ScaleStep[]): string =>
  steps.map((s) => `${s.set.metadata.name}=${s.replicas}`).join(" ");

const { features } = DEFAULT_RELEASE;

describe("Deployment maxSurge and maxUnavailable", () => {
  it.each([
    [10, "25%", "25%", 3, 2],
    [7, 0, "12%", 0, 1],
    [0, 0, 0, 0, 0],
    [6, "5%", "15%", 1, 0],
    [9, "40%", 0, 4, 0],
    [3, 5, 9, 5, 3],
    [0, "25%", "25%", 0, 0],
    [4, "30%", "30%", 2, 1],
  ])(
    "resolves %i replicas with maxSurge %s and maxUnavailable %s to %i and %i",
    (replicas, surge, unavailable, s, u) => {
      const d = deployment({ replicas, ...rolling(surge, unavailable) });
      expect([maxSurge(d), maxUnavailable(d)]).toEqual([s, u]);
    },
  );
  it("resolves both to 0 for the Recreate strategy", () => {
    const d = deployment({ strategy: { type: "Recreate" } });
    expect([maxSurge(d), maxUnavailable(d)]).toEqual([0, 0]);
  });
  it.each([
    [3, 1, 3, 0, 1],
    [3, 1, 4, 1, 1],
    [3, 5, 3, 0, 3],
    [3, 1, 2, 2, 3],
    [3, 0, 2, 1, 2],
  ])(
    "sizes the new ReplicaSet for %i replicas, maxSurge %i, %i pods and %i updated pods at %i",
    (replicas, surge, total, current, want) =>
      expect(newSetSize(deployment({ replicas, ...rolling(surge, 1) }), total, current)).toBe(want),
  );
});

describe("Deployment planning", () => {
  const d = (replicas: number, surge: number | string = 1, unavailable: number | string = 0): Deployment =>
    deployment({ replicas, ...rolling(surge, unavailable) });
  const old = (steps: (newSet: ReplicaSet) => ScaleStep[], newSet: ReplicaSet): string => show(steps(newSet));

  it("scales the new ReplicaSet within maxSurge and spec.replicas", () => {
    const n = set("new", 0);
    expect(show(planNewSet(d(3), n, { newSet: n, oldSets: [set("a", 3)] }))).toBe("new=1");
    expect(show(planNewSet(d(3, 1, 1), n, { newSet: n, oldSets: [set("a", 4)] }))).toBe("");
    const big = set("new", 5);
    expect(show(planNewSet(d(3), big, { newSet: big, oldSets: [] }))).toBe("new=3");
  });

  it.each<[string, Deployment, ReplicaSet, ReplicaSet[], string]>([
    ["does not scale down before a new pod is available", d(3), set("new", 1, 0), [set("a", 3)], ""],
    ["removes one old pod for each available new pod", d(3), set("new", 1, 1), [set("a", 3)], "a=2"],
    ["scales down by maxUnavailable immediately", d(4, 0, 2), set("new", 0), [set("a", 4)], "a=2"],
    [
      "keeps unhealthy old pods while unavailable new pods use up the budget",
      d(10, 3, 2),
      set("new", 5, 0),
      [set("b", 4, 4, { age: 1 }), set("a", 4, 2, { age: 2 })],
      "",
    ],
    [
      "removes unhealthy old pods first, within the budget",
      d(10, 3, 2),
      set("new", 3, 3),
      [set("b", 5, 5, { age: 1 }), set("a", 5, 2, { age: 2 })],
      "a=2 a=0",
    ],
    [
      "stops at a ReplicaSet whose status lags behind its size",
      d(6, 3, 2),
      set("new", 4),
      [set("a", 3, 2, { age: 9 }), set("b", 1, 2)],
      "a=2",
    ],
    ["ignores empty ReplicaSets", d(3), set("new", 3), [set("a", 0)], ""],
    ["skips a ReplicaSet with more available than desired replicas", d(3, 1, 1), set("new", 3), [set("a", 1, 3)], ""],
  ])("%s", (_, dep, newSet, oldSets, want) =>
    expect(old((n) => planOldSets(dep, n, { newSet: n, oldSets }), newSet)).toBe(want),
  );

  it("scales all old ReplicaSets to zero for Recreate", () => {
    expect(show(planRecreate({ newSet: set("new", 0), oldSets: [set("a", 3), set("b", 0)] }))).toBe("a=0");
  });

  it("picks the oldest ReplicaSet with a matching template as the new one, ignoring the hash label", () => {
    const dep = deployment();
    const [young, elder] = [set("young", 0, 0, { image: "img:1" }), set("elder", 0, 0, { age: 9, image: "img:1" })];
    for (const s of [young, elder]) s.spec.template!.metadata!.labels = { app: "d", "pod-template-hash": "x" };
    const sets = splitNewAndOld(dep, [young, set("other", 1), elder]);
    expect(sets.newSet?.metadata.name).toBe("elder");
    expect(sets.oldSets.map((s) => s.metadata.name).sort()).toEqual(["other", "young"]);
  });

  it("detects a scaling event from the desired-replicas annotation of active ReplicaSets", () => {
    expect(isScalingEvent(d(4), { newSet: set("new", 3, 3, { desired: 3 }), oldSets: [] })).toBe(true);
    expect(
      isScalingEvent(d(3), { newSet: set("new", 3, 3, { desired: 3 }), oldSets: [set("a", 0, 0, { desired: 1 })] }),
    ).toBe(false);
  });

  it.each<[string, Deployment, ReplicaSet | undefined, ReplicaSet[], string]>([
    ["the only active ReplicaSet to the full count", d(5), set("new", 0), [set("a", 3)], "a=5"],
    ["the new ReplicaSet when none is active", d(5), set("new", 0), [set("a", 0)], "new=5"],
    [
      "the latest ReplicaSet when there is no new one",
      d(5),
      undefined,
      [set("b", 0, 0, { age: 1 }), set("a", 0, 0, { age: 9 })],
      "b=5",
    ],
    [
      "old ReplicaSets to zero when the new one is saturated",
      d(3),
      set("new", 3, 3, { desired: 3 }),
      [set("a", 2)],
      "a=0",
    ],
    [
      "up proportionally",
      d(8, "25%", "25%"),
      set("new", 2, 0, { max: 5 }),
      [set("a", 3, 3, { age: 9, max: 5 })],
      "a=6 new=4",
    ],
    [
      "down proportionally",
      d(5, 0, 1),
      set("new", 5, 5, { max: 10 }),
      [set("a", 5, 5, { age: 9, max: 10 })],
      "a=2 new=3",
    ],
    [
      "the newer of two equal ReplicaSets when their former total is unknown",
      d(8),
      set("new", 3, 0),
      [set("a", 3, 3, { age: 9 })],
      "new=6 a=3",
    ],
    ["all ReplicaSets to zero", d(0), set("new", 2, 0, { max: 5 }), [set("a", 3, 3, { max: 5 })], "a=0 new=0"],
    [
      "nothing when the sizes already add up",
      d(4, 1, 0),
      set("new", 2, 0, { max: 5 }),
      [set("a", 3, 3, { max: 5 })],
      "a=3 new=2",
    ],
  ])("scales %s", (_, dep, newSet, oldSets, want) => expect(show(planScaling(dep, { newSet, oldSets }))).toBe(want));

  it("deletes the oldest ReplicaSets beyond revisionHistoryLimit, unless they have pods", () => {
    const revision = (n: number, more: Partial<ReplicaSet["status"]> = {}): ReplicaSet => {
      const s = set(`r${n}`, 0);
      s.metadata.annotations![REVISION_ANNOTATION] = String(n);
      Object.assign(s.status!, more);
      return s;
    };
    const oldSets = [revision(10), revision(9), revision(2), revision(3, { replicas: 1 })];
    const names = (limit: number) =>
      planCleanup(deployment({ revisionHistoryLimit: limit }), { newSet: undefined, oldSets }).map(
        (s) => s.metadata.name,
      );
    expect(names(3)).toEqual(["r2"]);
    expect(names(2)).toEqual(["r2"]);
    expect(names(1)).toEqual(["r2", "r9"]);
    expect(names(4)).toEqual([]);
  });
});

describe("annotations of a Deployment's new ReplicaSet", () => {
  const annotated = (annotations: Record<string, string>): Deployment => {
    const d = deployment();
    d.metadata.annotations = annotations;
    return d;
  };
  it("copies the Deployment's annotations, except revision and last-applied-configuration", () => {
    const d = annotated({
      why: "because",
      "kubectl.kubernetes.io/last-applied-configuration": "{}",
      [REVISION_ANNOTATION]: "9",
    });
    expect(newSetAnnotations(d, undefined, 1, features)).toEqual({ why: "because", [REVISION_ANNOTATION]: "1" });
    expect(newSetAnnotations(d, { why: "because", [REVISION_ANNOTATION]: "1" }, 1, features)).toBeUndefined();
  });
  it("appends the previous revision to revision-history on rollback", () => {
    expect(newSetAnnotations(annotated({}), { [REVISION_ANNOTATION]: "1" }, 3, features)).toEqual({
      [REVISION_ANNOTATION]: "3",
      [REVISION_HISTORY]: "1",
    });
    expect(
      newSetAnnotations(annotated({}), { [REVISION_ANNOTATION]: "3", [REVISION_HISTORY]: "1" }, 5, features),
    ).toEqual({
      [REVISION_ANNOTATION]: "5",
      [REVISION_HISTORY]: "1,3",
    });
    expect(newSetAnnotations(annotated({}), { [REVISION_ANNOTATION]: "7" }, 5, features)).toBeUndefined();
  });
  it("leaves a ReplicaSet with a malformed revision alone", () => {
    expect(newSetAnnotations(annotated({ team: "a" }), { [REVISION_ANNOTATION]: "two" }, 3, features)).toBeUndefined();
  });
  it("limits revision-history to 2,000 characters", () => {
    const long = Array.from({ length: 400 }, (_, i) => 1000 + i).join(",");
    const next = newSetAnnotations(
      annotated({}),
      { [REVISION_ANNOTATION]: "1400", [REVISION_HISTORY]: long },
      1401,
      features,
    )![REVISION_HISTORY];
    expect(next.length).toBeLessThanOrEqual(2000);
    expect(next.startsWith("1001,")).toBe(true);
    expect(next.endsWith(",1399,1400")).toBe(true);
  });
});

describe("Deployment Progressing condition", () => {
  const progressing = (reason: string, ago: number, status = "True") => ({
    type: "Progressing",
    status,
    reason,
    message: "",
    lastUpdateTime: formatTimestamp(NOW - ago * 1000),
    lastTransitionTime: formatTimestamp(NOW - 5000_000),
  });
  const judge = (reason: string, ago: number, was: object = {}, available = 1) => {
    const d = deployment({ replicas: 3, progressDeadlineSeconds: 10 });
    const n = set("new", 3, available);
    d.status = {
      replicas: 3,
      updatedReplicas: 3,
      availableReplicas: available,
      conditions: [progressing(reason, ago)],
      ...was,
    };
    const status = calculateRolloutStatus(d, [n], n, NOW);
    return { d, status, progress: status.conditions?.find((c) => c.type === "Progressing") };
  };
  it("times out strictly after the deadline", () => {
    expect(judge("ReplicaSetUpdated", 10).progress?.reason).toBe("ReplicaSetUpdated");
    expect(judge("ReplicaSetUpdated", 11).progress).toMatchObject({
      status: "False",
      reason: "ProgressDeadlineExceeded",
      message: 'ReplicaSet "new" has timed out progressing.',
      lastTransitionTime: formatTimestamp(NOW),
    });
    expect(judge("NewReplicaSetAvailable", 11, { replicas: 4 }).progress?.reason).toBe("NewReplicaSetAvailable");
  });
  it("updates lastUpdateTime but keeps lastTransitionTime on progress", () => {
    expect(judge("ReplicaSetUpdated", 8, { availableReplicas: 0 }).progress).toMatchObject({
      reason: "ReplicaSetUpdated",
      message: 'ReplicaSet "new" is progressing.',
      lastUpdateTime: formatTimestamp(NOW),
      lastTransitionTime: formatTimestamp(NOW - 5000_000),
    });
  });
  it("reports NewReplicaSetAvailable when all replicas are updated and available", () => {
    expect(judge("ReplicaSetUpdated", 1, {}, 3).progress).toMatchObject({
      reason: "NewReplicaSetAvailable",
      message: 'ReplicaSet "new" has successfully progressed.',
    });
  });
  it("requeues just after the progress deadline", () => {
    const at = (ago: number): number | undefined => {
      const { d, status } = judge("ReplicaSetUpdated", ago);
      return nextProgressCheck(d, status, NOW);
    };
    expect(at(4)).toBe(7000);
    expect(at(10)).toBe(1);
    // a rollout that has timed out or completed is not requeued, even if it loses pods
    for (const over of ["ProgressDeadlineExceeded", "NewReplicaSetAvailable"]) {
      const { d, status } = judge(over, 99);
      expect(nextProgressCheck(d, status, NOW)).toBeUndefined();
    }
  });
});
