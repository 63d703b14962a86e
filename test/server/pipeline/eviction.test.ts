import { describe, expect, it } from "vitest";
import type { KubeObject } from "../../../api/kinds/object.js";
import { evict } from "../../../server/pipeline/resources/eviction.js";
import type { Fixture } from "../../support/fixture.js";
import { createPipeline, podSpec, rejectionStatus, type TestPipeline } from "./test-pipeline.js";

const CONDITION = {
  type: "DisruptionTarget",
  status: "True",
  reason: "EvictionByEvictionAPI",
  message: "Eviction API: evicting",
};
const eviction = (pipeline: TestPipeline, pod = "a", options?: object, dryRun = false): Promise<unknown> => {
  const body: KubeObject = {
    apiVersion: "policy/v1",
    kind: "Eviction",
    metadata: { name: pod },
    ...(options ? { deleteOptions: options } : {}),
  };
  return evict(body, pipeline.target(`pods/${pod}/eviction`) as Fixture, pipeline.ctx({ dryRun }), pipeline.services);
};

async function withPod(status: object = {}, name = "a"): Promise<TestPipeline> {
  const pipeline = await createPipeline();
  await pipeline.create(`pods/${name}`, {
    metadata: { labels: { app: "x" } },
    spec: { ...podSpec, nodeName: "node-0" },
  });
  await pipeline.patch(`pods/${name}/status`, {
    status: { phase: "Running", conditions: [{ type: "Ready", status: "True" }], ...status },
  });
  return pipeline;
}
async function withBudget(status: object, spec: object = {}, pod: object = {}): Promise<TestPipeline> {
  const pipeline = await withPod(pod);
  await pipeline.create("poddisruptionbudgets/b", {
    spec: { selector: { matchLabels: { app: "x" } }, minAvailable: 1, ...spec },
  });
  await pipeline.patch("poddisruptionbudgets/b/status", { status: { observedGeneration: 1, ...status } });
  return pipeline;
}
const UNREADY = { conditions: [{ type: "Ready", status: "False" }] };
const refused = async (pipeline: TestPipeline) => {
  const { code, message, details } = await rejectionStatus(eviction(pipeline));
  expect(message).toBe("Cannot evict pod as it would violate the pod's disruption budget.");
  expect(details?.causes?.[0]?.reason).toBe("DisruptionBudget");
  return [code, details?.retryAfterSeconds, details?.causes?.[0]?.message];
};

describe("eviction", () => {
  it("adds DisruptionTarget and deletes gracefully if there is no PodDisruptionBudget", async () => {
    const pipeline = await withPod();
    expect(await eviction(pipeline)).toMatchObject({ code: 201, object: { status: "Success" } });
    const { metadata, status } = pipeline.get("pods/a");
    expect(metadata.deletionGracePeriodSeconds).toBe(30);
    expect(status.conditions.find((c: { type: string }) => c.type === "DisruptionTarget")).toMatchObject(CONDITION);
  });
  it("decrements disruptionsAllowed and records the pod in disruptedPods", async () => {
    const pipeline = await withBudget({ disruptionsAllowed: 1, currentHealthy: 2, desiredHealthy: 1, expectedPods: 2 });
    await eviction(pipeline, "a", { gracePeriodSeconds: 3 });
    const { status, metadata } = pipeline.get("poddisruptionbudgets/b");
    expect(status).toMatchObject({
      disruptionsAllowed: 0,
      disruptedPods: { a: "2026-01-02T03:04:05Z" },
      conditions: [{ type: "DisruptionAllowed", status: "False", reason: "InsufficientPods", observedGeneration: 1 }],
    });
    expect(metadata.managedFields?.map((m) => `${m.manager}/${m.subresource ?? ""}`)).toContain(
      "kube-apiserver/status",
    );
    expect(pipeline.get("pods/a").metadata.deletionGracePeriodSeconds).toBe(3);
  });
  it.each<[string, object, unknown[]]>([
    [
      "needs all healthy pods",
      { currentHealthy: 1, desiredHealthy: 1 },
      [429, undefined, "The disruption budget b needs 1 healthy pods and has 1 currently"],
    ],
    [
      "has a stale observedGeneration",
      { observedGeneration: 0, disruptionsAllowed: 1 },
      [429, 10, "The disruption budget b is still being processed by the server."],
    ],
    [
      "failed to sync",
      {
        conditions: [
          {
            type: "DisruptionAllowed",
            status: "False",
            reason: "SyncFailed",
            message: "why",
            lastTransitionTime: "2026-01-01T00:00:00Z",
          },
        ],
      },
      [429, undefined, "The disruption budget b does not allow evicting pods currently because it failed sync: why"],
    ],
    [
      "disallows disruptions for another reason",
      {
        currentHealthy: 2,
        desiredHealthy: 1,
        conditions: [
          {
            type: "DisruptionAllowed",
            status: "False",
            reason: "Odd",
            message: "why",
            lastTransitionTime: "2026-01-01T00:00:00Z",
          },
        ],
      },
      [429, undefined, "The disruption budget b does not allow evicting pods currently (Odd): why"],
    ],
    [
      "disallows disruptions without a condition",
      { currentHealthy: 2, desiredHealthy: 1 },
      [429, undefined, "The disruption budget b does not allow evicting pods currently"],
    ],
  ])("returns 429 if the budget %s", async (_, status, want) => {
    const pipeline = await withBudget(status);
    expect(await refused(pipeline)).toEqual(want);
    expect(pipeline.get("pods/a").metadata.deletionTimestamp).toBeUndefined();
  });
  it.each<[string, object, object, boolean]>([
    ["evicts an unready pod while the budget is met", {}, { currentHealthy: 1, desiredHealthy: 1 }, true],
    ["keeps an unready pod while the budget is violated", {}, { currentHealthy: 0, desiredHealthy: 1 }, false],
    ["keeps an unready pod if desiredHealthy is 0", {}, { currentHealthy: 0, desiredHealthy: 0 }, false],
    [
      "evicts an unready pod under AlwaysAllow",
      { unhealthyPodEvictionPolicy: "AlwaysAllow" },
      { currentHealthy: 0, desiredHealthy: 1 },
      true,
    ],
  ])("%s", async (_, spec, status, goes) => {
    const pipeline = await withBudget(status, spec, UNREADY);
    if (goes) {
      await eviction(pipeline);
      expect(pipeline.get("pods/a").metadata.deletionTimestamp).toBeDefined();
      expect(pipeline.get("poddisruptionbudgets/b").status.disruptedPods).toBeUndefined();
    } else expect((await rejectionStatus(eviction(pipeline))).code).toBe(429);
  });
  it.each(["Pending", "Succeeded", "Failed"])("ignores the budget for a %s pod", async (phase) => {
    const pipeline = await withBudget({}, {}, { phase });
    await eviction(pipeline);
    expect(!pipeline.has("pods/a") || pipeline.get("pods/a").metadata.deletionTimestamp !== undefined).toBe(true);
  });
  it("returns 500 if two budgets select the pod", async () => {
    const pipeline = await withBudget({ disruptionsAllowed: 1 });
    await pipeline.create("poddisruptionbudgets/c", { spec: { selector: {} } });
    expect(await rejectionStatus(eviction(pipeline))).toEqual({
      kind: "Status",
      apiVersion: "v1",
      metadata: {},
      status: "Failure",
      message: "This pod has more than one PodDisruptionBudget, which the eviction subresource does not support.",
      code: 500,
    });
  });
  it("checks the budget but writes nothing in a dry run", async () => {
    const pipeline = await withBudget({ disruptionsAllowed: 1 });
    const before = pipeline.store.revision;
    await eviction(pipeline, "a", { dryRun: ["All"] });
    await eviction(pipeline, "a", undefined, true);
    expect(pipeline.store.revision).toBe(before);
    await pipeline.patch("poddisruptionbudgets/b/status", { status: { disruptionsAllowed: 0 } });
    expect((await rejectionStatus(eviction(pipeline, "a", { dryRun: ["All"] }))).code).toBe(429);
  });
  it("rejects a wrong name, failed preconditions and invalid options", async () => {
    const pipeline = await withPod();
    expect(
      await rejectionStatus(
        evict(
          { metadata: { name: "other" } },
          pipeline.target("pods/a/eviction") as Fixture,
          pipeline.ctx(),
          pipeline.services,
        ),
      ),
    ).toMatchObject({
      code: 400,
      message: "name in URL does not match name in Eviction object",
    });
    expect((await rejectionStatus(eviction(pipeline, "none"))).code).toBe(404);
    expect((await rejectionStatus(eviction(pipeline, "a", { preconditions: { uid: "x" } }))).message).toMatch(
      /^Operation cannot be fulfilled on Pod "a": the UID in the precondition \(x\) does not match the UID in record/,
    );
    expect((await rejectionStatus(eviction(pipeline, "a", { preconditions: { resourceVersion: "1" } }))).code).toBe(
      409,
    );
    expect(
      await rejectionStatus(eviction(pipeline, "a", { ignoreStoreReadErrorWithClusterBreakingPotential: true })),
    ).toMatchObject({
      code: 422,
      message:
        'Eviction.policy "a" is invalid: deleteOptions.ignoreStoreReadErrorWithClusterBreakingPotential: Invalid value: true: can not be set for pod eviction, try after removing the option',
    });
    expect(pipeline.get("pods/a").status.conditions).toHaveLength(1);
    // DeleteOptions are validated last, after the condition was added
    const bad = await rejectionStatus(eviction(pipeline, "a", { propagationPolicy: "Bad" }));
    expect(bad.message).toMatch(
      /^DeleteOptions\.meta\.k8s\.io "" is invalid: propagationPolicy: Unsupported value: "Bad"/,
    );
    expect(pipeline.get("pods/a").status.conditions).toHaveLength(2);
    expect((await rejectionStatus(eviction(pipeline, "a", { dryRun: ["X"] }))).message).toBe(
      'DeleteOptions.meta.k8s.io "" is invalid: dryRun: Unsupported value: ["X"]: supported values: "All"',
    );
    expect((await rejectionStatus(eviction(pipeline, "a", { dryRun: ["X"] }, true))).message).toBe(
      "Non-matching dry-run options in request and content: [All] and [X]",
    );
    const { resourceVersion = "" } = pipeline.get("pods/a").metadata;
    await eviction(pipeline, "a", { preconditions: { resourceVersion } });
    expect(pipeline.get("pods/a").metadata.deletionTimestamp).toBeDefined();
  });
});
