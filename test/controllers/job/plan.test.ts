import { describe, expect, it } from "vitest";
import type { Job, Pod } from "../../../client/api.js";
import { formatTimestamp } from "../../../client/helpers/time.js";
import { NO_FAILURES, remainingBackoffMs, updateBackoffRecord } from "../../../controllers/job/backoff.js";
import { CompletionIndexSet } from "../../../controllers/job/intervals.js";
import { earlyFinishCondition, isComplete, plan } from "../../../controllers/job/plan.js";
import { COMPLETION_INDEX, FAILURE_COUNT_ANNOTATION, JOB_TRACKING_FINALIZER } from "../../../controllers/job/pods.js";
import { matchPodFailurePolicy, matchSuccessPolicy } from "../../../controllers/job/policies.js";
import { surveyPods } from "../../../controllers/job/survey.js";
import { countReleasedPods, planTracking } from "../../../controllers/job/track.js";
import { job } from "../support/objects.js";

const NOW = Date.UTC(2024, 0, 2);
interface PodOptions {
  phase?: string;
  index?: number;
  ready?: boolean;
  deleted?: boolean;
  tracked?: boolean;
  exitCode?: number;
  failures?: number;
  /** Seconds since it ended. */
  ago?: number;
  restarts?: number;
}
function pod(
  name: string,
  {
    phase = "Running",
    index,
    ready = false,
    deleted = false,
    tracked = true,
    exitCode,
    failures,
    ago = 100,
    restarts = 0,
  }: PodOptions = {},
): Pod {
  const at = formatTimestamp(NOW - ago * 1000);
  return {
    metadata: {
      name,
      namespace: "default",
      uid: name,
      creationTimestamp: formatTimestamp(NOW - 1000_000),
      ...(tracked ? { finalizers: [JOB_TRACKING_FINALIZER] } : {}),
      ...(deleted ? { deletionTimestamp: at, deletionGracePeriodSeconds: 0 } : {}),
      annotations: {
        ...(index === undefined ? {} : { [COMPLETION_INDEX]: String(index) }),
        ...(failures === undefined ? {} : { [FAILURE_COUNT_ANNOTATION]: String(failures) }),
      },
    },
    spec: { containers: [], nodeName: "n" },
    status: {
      phase,
      conditions: [{ type: "Ready", status: ready ? "True" : "False", lastTransitionTime: at }],
      containerStatuses: [
        {
          name: "c",
          ready,
          restartCount: restarts,
          image: "",
          imageID: "",
          ...(exitCode === undefined ? {} : { state: { terminated: { exitCode, finishedAt: at } } }),
        },
      ],
    },
  } as Pod;
}
const indexed = (spec: Partial<Job["spec"]> = {}): Job =>
  job({ completionMode: "Indexed", completions: 4, parallelism: 2, ...spec });
const names = (pods: readonly Pod[]): string[] => pods.map((p) => p.metadata.name ?? "");
const see = (of: Job, pods: Pod[]) => surveyPods(of, pods, NO_FAILURES);

describe("Job index sets", () => {
  it.each([
    ["an empty set", [], ""],
    ["a single index", [3], "3"],
    ["two adjacent indexes", [4, 3], "3,4"],
    ["ranges mixed with single indexes", [2, 8, 0, 6, 9, 7], "0,2,6-9"],
  ])("formats and parses %s", (_title, list, text) => {
    expect(String(CompletionIndexSet.of(list).union(CompletionIndexSet.NONE))).toBe(text);
    expect(String(CompletionIndexSet.parse(text, 10))).toBe(text);
  });
  it("drops out-of-range and malformed indexes when parsing", () => {
    expect(String(CompletionIndexSet.parse("0-2,4-9,12", 6))).toBe("0-2,4,5");
    expect(String(CompletionIndexSet.parse("x,1-y,3", 6))).toBe("3");
  });
  it("computes size, membership, missing indexes and overlap", () => {
    const set = CompletionIndexSet.parse("1-3,6", 10);
    expect([set.total, set.has(2), set.has(4), set.has(6)]).toEqual([4, true, false, true]);
    expect(set.firstMissing(4, 8)).toEqual([0, 4, 5, 7]);
    expect(set.firstMissing(2, 10)).toEqual([0, 4]);
    expect(set.countOverlap(CompletionIndexSet.parse("2-7", 10))).toBe(3);
  });
});

describe("Job pod planning", () => {
  it.each<[string, Job, Pod[], number, string[]]>([
    ["creates pods up to parallelism", job({ parallelism: 3, completions: 5 }), [], 3, []],
    [
      "creates no more pods than remaining completions",
      job({ parallelism: 3, completions: 5 }),
      [pod("a", { phase: "Succeeded" }), pod("b", { phase: "Succeeded" }), pod("c", { phase: "Succeeded" })],
      2,
      [],
    ],
    ["fills parallelism when completions is unset", job({ parallelism: 2, completions: undefined }), [pod("a")], 1, []],
    [
      "stops creating pods after one success when completions is unset",
      job({ parallelism: 2, completions: undefined }),
      [pod("a"), pod("b", { phase: "Succeeded" })],
      0,
      [],
    ],
    [
      "deletes surplus Pending pods before Running ones",
      job({ parallelism: 1, completions: 5 }),
      [pod("run", { ready: true }), pod("wait", { phase: "Pending" })],
      0,
      ["wait"],
    ],
    [
      "deletes active pods when suspended",
      job({ suspend: true }),
      [pod("a"), pod("b", { phase: "Succeeded" })],
      0,
      ["a"],
    ],
    ["creates at most 500 pods at once", job({ parallelism: 730, completions: 730 }), [], 500, []],
    ["replaces a terminating pod", job(), [pod("a", { deleted: true })], 1, []],
    [
      "waits for a terminating pod with podReplacementPolicy Failed",
      job({ podReplacementPolicy: "Failed" }),
      [pod("a", { deleted: true })],
      0,
      [],
    ],
    ["creates pods for indexes without one", indexed(), [pod("a", { index: 0 })], 1, []],
    [
      "deletes pods with a duplicate or missing index",
      indexed(),
      [pod("a", { index: 0, ready: true }), pod("b", { index: 0 }), pod("c")],
      0,
      ["c", "b"],
    ],
  ])("%s", (_, of, pods, create, condemned) => {
    // late enough for any backoff to have expired
    const { podsToDelete: gone, ...rest } = plan(of, see(of, pods), NOW + 1_000_000);
    expect([rest.createCount, names(gone)]).toEqual([create, condemned]);
  });
  it("skips completed, active and failed indexes", () => {
    const of = indexed({ completions: 6, parallelism: 3, backoffLimitPerIndex: 0 });
    of.status = { completedIndexes: "0", failedIndexes: "2" };
    expect(plan(of, see(of, [pod("a", { index: 1 })]), NOW).indexes).toEqual([3, 4]);
  });
  it("delays the replacement of a failed pod by the backoff", () => {
    const pods = [pod("a", { phase: "Failed", exitCode: 1, ago: 4 })];
    expect(plan(job(), see(job(), pods), NOW)).toMatchObject({ createCount: 0, waitMs: 6000 });
    expect(plan(job(), see(job(), pods), NOW + 6001)).toMatchObject({ createCount: 1 });
  });
  it("backs off each index separately with backoffLimitPerIndex", () => {
    const of = indexed({ backoffLimitPerIndex: 3 });
    const pods = [pod("a", { index: 0, phase: "Failed", failures: 1, exitCode: 1, ago: 4 })];
    expect(plan(of, see(of, pods), NOW)).toMatchObject({ createCount: 1, indexes: [1] });
    const both = [...pods, pod("b", { index: 1, phase: "Failed", failures: 0, exitCode: 1, ago: 4 })];
    expect(plan(of, see(of, both), NOW)).toMatchObject({ createCount: 0, waitMs: 6000 });
  });
});

describe("Job backoff", () => {
  it.each([
    [0, 0],
    [1, 10_000],
    [2, 20_000],
    [6, 320_000],
    [7, 600_000],
    [50, 600_000],
  ])("delays the next pod after %i failures by %i ms", (failures, ms) => {
    expect(remainingBackoffMs({ failures, lastFailure: NOW }, NOW)).toBe(ms);
  });
  it("resets the failure count after a success", () => {
    const failed = [
      pod("a", { phase: "Failed", exitCode: 1, ago: 50 }),
      pod("b", { phase: "Failed", exitCode: 1, ago: 5 }),
    ];
    expect(updateBackoffRecord({ failures: 3, lastFailure: 0 }, [], failed)).toEqual({
      failures: 5,
      lastFailure: NOW - 5000,
    });
    expect(
      updateBackoffRecord({ failures: 3 }, [pod("c", { phase: "Succeeded", exitCode: 0, ago: 20 })], failed),
    ).toEqual({
      failures: 1,
      lastFailure: NOW - 5000,
    });
    expect(
      updateBackoffRecord({ failures: 3 }, [pod("c", { phase: "Succeeded", exitCode: 0, ago: 1 })], failed),
    ).toEqual({
      failures: 0,
    });
  });
});

const failed = (name: string, more: PodOptions = {}): Pod => pod(name, { phase: "Failed", exitCode: 1, ...more });
const startedAt = (seconds: number) => ({ startTime: formatTimestamp(NOW - seconds * 1000) });

describe("Job completion and failure", () => {
  const policy = (action: string) => ({ rules: [{ action, onExitCodes: { operator: "In", values: [1] } }] });
  it.each<[string, Job, Pod[], string | undefined]>([
    ["continues within backoffLimit", job({ backoffLimit: 1 }), [failed("a")], undefined],
    [
      "fails above backoffLimit",
      job({ backoffLimit: 0 }),
      [failed("a")],
      "FailureTarget BackoffLimitExceeded Job has reached the specified backoff limit",
    ],
    [
      "counts a deleted pod as a failure",
      job({ backoffLimit: 0 }),
      [pod("a", { deleted: true })],
      "FailureTarget BackoffLimitExceeded Job has reached the specified backoff limit",
    ],
    [
      "counts container restarts with restartPolicy OnFailure",
      job({ backoffLimit: 2, template: { spec: { restartPolicy: "OnFailure", containers: [] } } }),
      [pod("a", { restarts: 2 })],
      "FailureTarget BackoffLimitExceeded Job has reached the specified backoff limit",
    ],
    [
      "fails at activeDeadlineSeconds",
      { ...job({ activeDeadlineSeconds: 10 }), status: startedAt(10) },
      [],
      "FailureTarget DeadlineExceeded Job was active longer than specified deadline",
    ],
    [
      "ignores activeDeadlineSeconds while suspended",
      { ...job({ activeDeadlineSeconds: 10, suspend: true }), status: startedAt(10) },
      [],
      undefined,
    ],
    [
      "fails on a matching FailJob rule",
      job({ podFailurePolicy: policy("FailJob") }),
      [failed("a")],
      "FailureTarget PodFailurePolicy Container c for pod default/a failed with exit code 1 matching FailJob rule at index 0",
    ],
    [
      "does not count failures that match an Ignore rule",
      job({ backoffLimit: 0, podFailurePolicy: policy("Ignore") }),
      [failed("a")],
      undefined,
    ],
    [
      "fails above maxFailedIndexes",
      indexed({ backoffLimitPerIndex: 0, maxFailedIndexes: 0 }),
      [failed("a", { index: 0 })],
      "FailureTarget MaxFailedIndexesExceeded Job has exceeded the specified maximal number of failed indexes",
    ],
    [
      "fails when all indexes have finished and some failed",
      indexed({ completions: 2, backoffLimitPerIndex: 0, backoffLimit: 9 }),
      [failed("a", { index: 0 }), pod("b", { index: 1, phase: "Succeeded" })],
      "FailureTarget FailedIndexes Job has failed indexes",
    ],
    [
      "succeeds on a matching successPolicy rule",
      indexed({ successPolicy: { rules: [{ succeededIndexes: "3" }, { succeededCount: 1 }] } }),
      [pod("b", { index: 1, phase: "Succeeded" })],
      "SuccessCriteriaMet SuccessPolicy Matched rules at index 1",
    ],
    [
      "turns an existing FailureTarget into Failed",
      { ...job(), status: { conditions: [{ type: "FailureTarget", status: "True", reason: "R", message: "m" }] } },
      [],
      "Failed R m",
    ],
  ])("%s", (_, of, pods, want) => {
    const c = earlyFinishCondition(of, see(of, pods), NOW);
    expect(c && `${c.type} ${c.reason} ${c.message}`).toBe(want);
  });
  it.each<[string, Job, number, number, boolean]>([
    ["is complete when completions is reached", job({ completions: 2 }), 2, 0, true],
    ["is incomplete while a pod is active", job({ completions: 2 }), 2, 1, false],
    ["is incomplete below completions", job({ completions: 2 }), 1, 0, false],
    ["is complete immediately with zero completions", job({ completions: 0 }), 0, 0, true],
    ["is complete after one success when completions is unset", job({ completions: undefined }), 1, 0, true],
    ["is incomplete without a success when completions is unset", job({ completions: undefined }), 0, 0, false],
  ])("%s", (_title, of, succeeded, active, want) => expect(isComplete(of, succeeded, active)).toBe(want));
  it("evaluates podFailurePolicy rules in order, on exit codes and pod conditions", () => {
    const rules = [
      { action: "Ignore", onPodConditions: [{ type: "DisruptionTarget", status: "True" }] },
      { action: "FailIndex", onExitCodes: { operator: "NotIn", values: [1], containerName: "c" } },
      { action: "Count", onExitCodes: { operator: "In", values: [1], containerName: "other" } },
      { action: "FailJob", onPodConditions: [{ type: "Ready", status: "False" }] },
    ];
    expect(matchPodFailurePolicy({ rules }, failed("a", { exitCode: 2 }))).toEqual({
      countsTowardLimit: true,
      failsIndex: true,
    });
    expect(matchPodFailurePolicy({ rules }, failed("a")).jobFailureMessage).toBe(
      "Pod default/a has condition Ready matching FailJob rule at index 3",
    );
    expect(matchPodFailurePolicy({ rules: rules.slice(0, 3) }, failed("a"))).toEqual({
      countsTowardLimit: true,
      failsIndex: false,
    });
  });
  it("matches successPolicy rules by succeededIndexes and succeededCount", () => {
    const done = CompletionIndexSet.of([0, 2]);
    expect(matchSuccessPolicy({ rules: [{ succeededIndexes: "0-2" }] }, 4, done)).toBeUndefined();
    expect(matchSuccessPolicy({ rules: [{ succeededIndexes: "0-2", succeededCount: 2 }] }, 4, done)).toBe(
      "Matched rules at index 0",
    );
    expect(matchSuccessPolicy({ rules: [{ succeededCount: 0 }] }, 4, CompletionIndexSet.NONE)).toBeUndefined();
  });
});

describe("Job pod tracking", () => {
  it("lists a pod in uncountedTerminatedPods until its finalizer is removed, then counts it", () => {
    const pods = [
      pod("a", { phase: "Succeeded" }),
      failed("b"),
      pod("c"),
      pod("d", { phase: "Succeeded", tracked: false }),
    ];
    const { status, podsToRelease: release } = planTracking(
      job({ backoffLimit: 9 }),
      { succeeded: 1 },
      see(job(), pods),
      undefined,
      NOW,
    );
    expect(status).toEqual({ succeeded: 1, uncountedTerminatedPods: { succeeded: ["a"], failed: ["b"] } });
    expect(names(release)).toEqual(["a", "b"]);
    expect(countReleasedPods(status, new Set(["b"]))).toEqual({
      succeeded: 2,
      failed: 0,
      uncountedTerminatedPods: { failed: ["b"] },
    });
    expect(countReleasedPods(status, new Set(["a", "b"]))).toBe(status);
  });
  it("keeps the finalizer of a failed indexed pod until its replacement exists", () => {
    const of = indexed({ backoffLimitPerIndex: 1 });
    const pods = [failed("a", { index: 0 })];
    expect(names(planTracking(of, {}, see(of, pods), undefined, NOW).podsToRelease)).toEqual([]);
    expect(
      names(
        planTracking(of, {}, see(of, [...pods, pod("b", { index: 0, failures: 1 })]), undefined, NOW).podsToRelease,
      ),
    ).toEqual(["a"]);
  });
  it("records completedIndexes instead of UIDs for an Indexed Job", () => {
    const of = indexed();
    const pods = [
      pod("b", { index: 2, phase: "Succeeded" }),
      pod("a", { index: 1, phase: "Succeeded" }),
      pod("x", { index: 9, phase: "Succeeded" }),
    ];
    const { status, podsToRelease: release } = planTracking(
      of,
      { completedIndexes: "0", succeeded: 1 },
      see({ ...of, status: { completedIndexes: "0" } }, pods),
      undefined,
      NOW,
    );
    expect(status).toEqual({ succeeded: 3, completedIndexes: "0-2", uncountedTerminatedPods: {} });
    expect(names(release)).toEqual(["a", "b", "x"]);
  });
  it.each([
    ["FailureTarget", "Failed", ["a"]],
    ["SuccessCriteriaMet", "Complete", undefined],
  ])("releases a running pod on %s, and plans the %s condition", (type, terminalType, failedUids) => {
    const tracking = planTracking(job(), {}, see(job(), [pod("a")]), { type, status: "True" }, NOW);
    expect(names(tracking.podsToRelease)).toEqual(["a"]);
    expect(tracking.status.uncountedTerminatedPods?.failed).toEqual(failedUids);
    expect(tracking.terminalCondition?.type).toBe(terminalType);
  });
  it("keeps only the latest failed pod of an index", () => {
    const of = indexed({ backoffLimitPerIndex: 5 });
    const pods = [failed("late", { index: 2, failures: 1, ago: 3 }), failed("early", { index: 2 })];
    expect(names(planTracking(of, {}, see(of, pods), undefined, NOW).podsToRelease)).toEqual(["early"]);
  });
  it("removes at most 500 finalizers per sync", () => {
    const pods = Array.from({ length: 600 }, (_, i) => pod(`p${i}`, { phase: "Succeeded" }));
    const { podsToRelease: release, mayHaveMorePods: more } = planTracking(
      job({ completions: 600 }),
      {},
      see(job(), pods),
      undefined,
      NOW,
    );
    expect([release.length, more]).toEqual([500, true]);
  });
});
