import { describe, expect, it } from "vitest";
import type { Pod, ReplicaSet } from "../../../client/api.js";
import { formatTimestamp } from "../../../client/helpers/time.js";
import { replicaSetController, replicationControllerController } from "../../../controllers/replicaset/index.js";
import { plan } from "../../../controllers/replicaset/plan.js";
import { rankForDeletion } from "../../../controllers/replicaset/rank.js";
import { ApiError } from "../../../server/errors.js";
import { FakeCluster } from "../support/fake.js";
import { startControllers } from "../support/harness.js";
import { replicaSet } from "../support/objects.js";

const NOW = Date.UTC(2024, 0, 2);
interface PodOptions {
  node?: string;
  phase?: string;
  ready?: boolean;
  readyAgo?: number;
  age?: number;
  cost?: string;
  restarts?: number;
}
/** Times in seconds before NOW. */
function pod(
  name: string,
  { node = "n1", phase = "Running", ready = true, readyAgo = 100, age = 200, cost, restarts = 0 }: PodOptions = {},
): Pod {
  return {
    metadata: {
      name,
      uid: name,
      creationTimestamp: formatTimestamp(NOW - age * 1000),
      ...(cost === undefined ? {} : { annotations: { "controller.kubernetes.io/pod-deletion-cost": cost } }),
    },
    spec: { containers: [], ...(node ? { nodeName: node } : {}) },
    status: {
      phase,
      conditions: [
        { type: "Ready", status: ready ? "True" : "False", lastTransitionTime: formatTimestamp(NOW - readyAgo * 1000) },
      ],
      containerStatuses: [{ name: "c", restartCount: restarts, ready, image: "", imageID: "" }],
    },
  } as Pod;
}

describe("ReplicaSet scale-down order", () => {
  it.each<[string, PodOptions, PodOptions]>([
    ["deletes unscheduled pods first", { node: "", phase: "Running" }, { phase: "Pending", ready: false }],
    ["deletes Pending pods before Running ones", { phase: "Pending", ready: false, age: 9999 }, { ready: false }],
    ["deletes unready pods first", { ready: false, cost: "100" }, { cost: "-5" }],
    ["deletes pods with a lower pod-deletion-cost first", { cost: "-5", readyAgo: 9999 }, { readyAgo: 1 }],
    ["ignores a malformed pod-deletion-cost", { cost: "007", readyAgo: 1 }, { readyAgo: 100_000 }],
    ["deletes recently ready pods first", { readyAgo: 10, restarts: 0 }, { readyAgo: 10_000, restarts: 9 }],
    ["deletes pods with more restarts first", { restarts: 2, age: 9999 }, { restarts: 1, age: 1 }],
    ["deletes newer pods first", { age: 10 }, { age: 100_000 }],
  ])("%s", (_, first, second) => {
    const pods = [pod("b", second), pod("a", first)];
    expect(rankForDeletion(pods, [], NOW).map((p) => p.metadata.name)).toEqual(["a", "b"]);
    expect(rankForDeletion(pods.reverse(), [], NOW).map((p) => p.metadata.name)).toEqual(["a", "b"]);
  });
  it("deletes pods that share a node with related pods first", () => {
    const alone = pod("alone", { node: "n1", readyAgo: 1 });
    const crowded = pod("crowded", { node: "n2", readyAgo: 9999 });
    expect(
      rankForDeletion([alone, crowded], [alone, crowded, pod("sibling", { node: "n2" })], NOW)[0].metadata.name,
    ).toBe("crowded");
  });
  it("orders pods of similar age by UID", () => {
    expect(
      rankForDeletion([pod("b", { readyAgo: 1000 }), pod("a", { readyAgo: 1001 })], [], NOW).map(
        (p) => p.metadata.name,
      ),
    ).toEqual(["a", "b"]);
  });
});

describe("ReplicaSet planning", () => {
  it.each([
    [3, 0, 3, 0],
    [3, 3, 0, 0],
    [1, 3, 0, 2],
    [0, 2, 0, 2],
    [2000, 0, 500, 0],
    [0, 600, 0, 500],
  ])("reconciles %i desired and %i existing pods by creating %i and deleting %i", (replicas, there, create, remove) => {
    const pods = Array.from({ length: there }, (_, i) => pod(`p${i}`));
    const p = plan(replicaSet({ replicas }), pods, () => [], NOW);
    expect([p.createCount, p.podsToDelete.length]).toEqual([create, remove]);
  });
  it("does nothing while the set is being deleted", () => {
    const set = replicaSet();
    set.metadata.deletionTimestamp = formatTimestamp(NOW);
    expect(plan(set, [], () => [], NOW)).toEqual({ createCount: 0, podsToDelete: [] });
  });
});

async function started(spec: Partial<ReplicaSet["spec"]> = {}): Promise<FakeCluster> {
  const cluster = new FakeCluster();
  cluster.start(replicaSetController);
  cluster.add("replicasets", replicaSet(spec));
  await cluster.run();
  return cluster;
}
const status = (cluster: FakeCluster): ReplicaSet["status"] => cluster.get<ReplicaSet>("replicasets", "rs")?.status;

describe("ReplicaSet controller", () => {
  it("creates pods, and reports them in the status and Events", async () => {
    const cluster = await started();
    expect(status(cluster)).toEqual({
      replicas: 3,
      fullyLabeledReplicas: 3,
      readyReplicas: 3,
      availableReplicas: 3,
      terminatingReplicas: 0,
      observedGeneration: 1,
    });
    const names = cluster.names("pods");
    expect(names.every((name) => /^rs-[bcdfghjklmnpqrstvwxz2456789]{5}$/.test(name))).toBe(true);
    expect(cluster.events("rs").sort()).toEqual(
      names.map((name) => `Normal SuccessfulCreate Created pod: ${name}`).sort(),
    );
    expect(cluster.list("pods")[0].metadata).toMatchObject({
      generateName: "rs-",
      labels: { app: "a" },
      ownerReferences: [{ kind: "ReplicaSet", name: "rs" }],
    });
  });
  it("replaces deleted and failed pods, and reports terminatingReplicas", async () => {
    const cluster = await started({ replicas: 2 });
    const [first, second] = cluster.names("pods");
    await cluster.context.client.resource({ group: "", version: "v1", resource: "pods" }).delete("default", first);
    cluster.patch("pods", second, { status: { phase: "Failed" } });
    await cluster.settle();
    expect(status(cluster)).toMatchObject({ replicas: 2, terminatingReplicas: 1 });
    await cluster.run();
    expect(status(cluster)).toMatchObject({ replicas: 2, readyReplicas: 2, terminatingReplicas: 0 });
    // A failed pod is left for the pod garbage collector.
    expect(cluster.get("pods", second)?.status.phase).toBe("Failed");
  });
  it("scales down and emits SuccessfulDelete", async () => {
    const cluster = await started();
    cluster.patch("replicasets", "rs", { spec: { replicas: 1 } });
    await cluster.run();
    expect(status(cluster)).toEqual({
      replicas: 1,
      fullyLabeledReplicas: 1,
      readyReplicas: 1,
      availableReplicas: 1,
      terminatingReplicas: 0,
      observedGeneration: 2,
    });
    expect(cluster.events("rs").filter((e) => e.startsWith("Normal SuccessfulDelete Deleted pod: rs-"))).toHaveLength(
      2,
    );
  });
  it("adopts matching pods, and releases and replaces relabelled ones", async () => {
    const cluster = new FakeCluster();
    cluster.add("pods", { metadata: { name: "mine", labels: { app: "a" } }, spec: { containers: [] } });
    cluster.start(replicaSetController);
    cluster.add("replicasets", replicaSet({ replicas: 2 }));
    await cluster.run();
    expect(cluster.names("pods")).toHaveLength(2);
    expect(cluster.get("pods", "mine")?.metadata.ownerReferences?.[0].name).toBe("rs");
    cluster.patch("pods", "mine", { metadata: { labels: { app: "other" } } });
    await cluster.run();
    expect(cluster.get("pods", "mine")?.metadata.ownerReferences).toBeUndefined();
    expect(cluster.names("pods")).toHaveLength(3);
  });
  it("sets ReplicaFailure until pods can be created again", async () => {
    const cluster = new FakeCluster();
    const denied = new ApiError({
      kind: "Status",
      apiVersion: "v1",
      metadata: {},
      status: "Failure",
      reason: "Forbidden",
      code: 403,
      message: "exceeded quota",
    });
    cluster.fail = (call) => (call.resource === "pods" ? denied : undefined);
    cluster.start(replicaSetController);
    cluster.add("replicasets", replicaSet({ replicas: 10 }));
    await cluster.settle();
    expect(cluster.events("rs")[0]).toMatch(/^Warning FailedCreate Error creating: exceeded quota/);
    expect(status(cluster)).toEqual({
      replicas: 0,
      terminatingReplicas: 0,
      observedGeneration: 1,
      conditions: [
        {
          type: "ReplicaFailure",
          status: "True",
          lastTransitionTime: "2024-01-01T00:00:00Z",
          reason: "FailedCreate",
          message: "exceeded quota",
        },
      ],
    });
    cluster.fail = () => undefined;
    cluster.clock.advance(1000);
    await cluster.run();
    expect(status(cluster)?.conditions).toBeUndefined();
    expect(status(cluster)?.readyReplicas).toBe(10);
  });
  it("counts pods as available after minReadySeconds", async () => {
    const cluster = await started({ minReadySeconds: 30 });
    expect(status(cluster)).toMatchObject({ readyReplicas: 3 });
    expect(status(cluster)?.availableReplicas).toBeUndefined();
    cluster.clock.advance(30_000);
    await cluster.settle();
    expect(status(cluster)).toMatchObject({ availableReplicas: 3 });
  });
});

describe("ReplicationController controller", () => {
  const rc = {
    spec: {
      replicas: 2,
      template: { metadata: { labels: { app: "a" } }, spec: { containers: [{ name: "c", image: "i" }] } },
    },
  };
  it("creates, adopts and releases pods by its equality selector, and reports them in the status", async () => {
    const pipeline = await startControllers(replicationControllerController);
    await pipeline.create("pods/mine", { metadata: { labels: { app: "a", extra: "x" } }, spec: rc.spec.template.spec });
    await pipeline.create("replicationcontrollers/rc", rc);
    await pipeline.settle();
    expect(pipeline.get("replicationcontrollers/rc").status).toEqual({
      replicas: 2,
      fullyLabeledReplicas: 2,
      observedGeneration: 1,
    });
    const own = {
      apiVersion: "v1",
      kind: "ReplicationController",
      name: "rc",
      controller: true,
      blockOwnerDeletion: true,
    };
    expect(pipeline.get("pods/mine").metadata.ownerReferences).toMatchObject([own]);
    await pipeline.patch("pods/mine", { metadata: { labels: { app: "b" } } });
    await pipeline.settle();
    expect(pipeline.get("pods/mine").metadata.ownerReferences).toBeUndefined();
    expect(pipeline.get("replicationcontrollers/rc").status.replicas).toBe(2);
    const events = pipeline.services.store
      .list("/registry/events/")
      .entries.map((entry) => JSON.parse(entry.bytes.toString()));
    expect(
      events.map((e) => [e.source.component, e.involvedObject.kind, e.involvedObject.apiVersion, e.reason]),
    ).toEqual(Array(2).fill(["replication-controller", "ReplicationController", "v1", "SuccessfulCreate"]));
    pipeline.stop();
  });
});
