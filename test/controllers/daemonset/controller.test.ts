import { describe, expect, it } from "vitest";
import type { KubeObject } from "../../../api/kinds/object.js";
import { daemonSetController } from "../../../controllers/daemonset/index.js";
import { type ControllerHarness, startControllers } from "../support/harness.js";

const template = (image = "i:1", spec: object = {}) => ({
  metadata: { labels: { app: "d" } },
  spec: { containers: [{ name: "c", image }], ...spec },
});
const body = (spec: object = {}) => ({
  spec: { selector: { matchLabels: { app: "d" } }, template: template(), ...spec },
});

const list = (pipeline: ControllerHarness, resource: string): KubeObject[] =>
  pipeline.services.store
    .list(`/registry/${resource}/`)
    .entries.map((entry) => JSON.parse(entry.bytes.toString("utf8")));
const pods = (pipeline: ControllerHarness): KubeObject[] => list(pipeline, "pods/default");
const nodeOf = (p: KubeObject): string =>
  p.spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[0].matchFields[0]
    .values[0];
const events = (pipeline: ControllerHarness): string[] =>
  list(pipeline, "events").map(
    (e) => `${e.source.component} ${e.type} ${e.reason} ${e.message.replace(/ds-[a-z0-9]{5}/, "POD")}`,
  );
const status = (pipeline: ControllerHarness) => pipeline.get("daemonsets/ds").status;

async function withNodes(...names: string[]): Promise<ControllerHarness> {
  const pipeline = await startControllers(daemonSetController);
  for (const name of names) await pipeline.create(`nodes/${name}`, {});
  // removes the not-ready taint of a new node
  for (const name of names) await pipeline.patch(`nodes/${name}`, { spec: { taints: null } });
  return pipeline;
}
/** Stands in for the scheduler and the kubelet: binds every pod and marks it Ready. */
async function run(pipeline: ControllerHarness): Promise<void> {
  await pipeline.settle();
  for (const p of pods(pipeline)) {
    const path = `pods/${p.metadata.name}`;
    if (p.metadata.deletionTimestamp) await pipeline.remove(path, { gracePeriodSeconds: 0 });
    else if (!p.spec.nodeName) {
      const connect = pipeline.services.resourceHooks.get("/pods")?.connect?.binding;
      await connect?.(
        { metadata: { name: p.metadata.name }, target: { kind: "Node", name: nodeOf(p) } } as KubeObject,
        pipeline.target(`${path}/binding`),
        pipeline.ctx(),
        pipeline.services,
      );
      const ready = { type: "Ready", status: "True", lastTransitionTime: new Date(pipeline.clock.now()).toISOString() };
      await pipeline.put(`${path}/status`, {
        ...pipeline.get(path),
        status: { phase: "Running", conditions: [ready] },
      });
    }
  }
  await pipeline.settle();
}
async function rollOut(pipeline: ControllerHarness): Promise<string[]> {
  const steps: string[] = [];
  for (let i = 0; i < 20; i++) {
    await run(pipeline);
    steps.push(
      pods(pipeline)
        .map((p) => `${nodeOf(p)}=${p.spec.containers[0].image}${p.metadata.deletionTimestamp ? "-" : ""}`)
        .sort()
        .join(" "),
    );
    if (steps.at(-1) === steps.at(-2)) break;
  }
  return [...new Set(steps)];
}

describe("DaemonSet controller", () => {
  it("keeps one pod on each eligible node as nodes are added and tainted", async () => {
    const pipeline = await withNodes("a", "b");
    await pipeline.create("daemonsets/ds", body());
    await run(pipeline);
    expect(pods(pipeline).map(nodeOf).sort()).toEqual(["a", "b"]);
    expect(status(pipeline)).toEqual({
      currentNumberScheduled: 2,
      desiredNumberScheduled: 2,
      numberAvailable: 2,
      numberMisscheduled: 0,
      numberReady: 2,
      observedGeneration: 1,
      updatedNumberScheduled: 2,
    });
    expect(events(pipeline)).toEqual(Array(2).fill("daemonset-controller Normal SuccessfulCreate Created pod: POD"));
    await pipeline.create("nodes/c", {});
    await run(pipeline);
    // daemon pods do not tolerate a new node's not-ready:NoSchedule taint
    expect(pods(pipeline).map(nodeOf).sort()).toEqual(["a", "b"]);
    await pipeline.patch("nodes/c", { spec: { taints: null } });
    await run(pipeline);
    expect(pods(pipeline).map(nodeOf).sort()).toEqual(["a", "b", "c"]);
    await pipeline.patch("nodes/a", { spec: { taints: [{ key: "k", effect: "NoExecute" }] } });
    await run(pipeline);
    await run(pipeline);
    expect(pods(pipeline).map(nodeOf).sort()).toEqual(["b", "c"]);
    expect(status(pipeline)).toMatchObject({
      desiredNumberScheduled: 2,
      currentNumberScheduled: 2,
      numberMisscheduled: 0,
    });
    pipeline.stop();
  });

  it("records each template as a ControllerRevision, and reuses it on rollback", async () => {
    const pipeline = await withNodes("a");
    await pipeline.create("daemonsets/ds", body());
    await run(pipeline);
    const [first] = list(pipeline, "controllerrevisions");
    const hash = pods(pipeline)[0]?.metadata.labels?.["controller-revision-hash"];
    expect(first).toMatchObject({
      metadata: {
        name: `ds-${hash}`,
        labels: { app: "d", "controller-revision-hash": hash },
        annotations: { "deprecated.daemonset.template.generation": "1" },
        ownerReferences: [{ kind: "DaemonSet", name: "ds" }],
      },
      revision: 1,
      data: { spec: { template: { $patch: "replace", metadata: { labels: { app: "d" } } } } },
    });
    for (const image of ["i:2", "i:1"]) {
      await pipeline.patch("daemonsets/ds", { spec: { template: template(image) } });
      await rollOut(pipeline);
    }
    expect(
      list(pipeline, "controllerrevisions")
        .map((r) => [r.metadata.name === first?.metadata.name, r.revision])
        .sort(),
    ).toEqual([
      [false, 2],
      [true, 3],
    ]);
    expect(pods(pipeline)[0]?.metadata.labels).toMatchObject({
      "controller-revision-hash": hash,
      "pod-template-generation": "3",
    });
    pipeline.stop();
  });

  it("removes a duplicate ControllerRevision only at the next sync", async () => {
    const pipeline = await withNodes("a");
    await pipeline.create("daemonsets/ds", body());
    await run(pipeline);
    const { metadata, data } = list(pipeline, "controllerrevisions")[0] as KubeObject;
    const { labels, ownerReferences } = metadata;
    await pipeline.create("controllerrevisions/second", { metadata: { labels, ownerReferences }, data, revision: 2 });
    await pipeline.settle();
    expect(list(pipeline, "controllerrevisions")).toHaveLength(2);
    await pipeline.patch("daemonsets/ds", { metadata: { labels: { changed: "yes" } } });
    await pipeline.settle();
    expect(list(pipeline, "controllerrevisions").map((r) => r.metadata.name)).toEqual(["second"]);
  });
  it("deletes unused revisions beyond revisionHistoryLimit", async () => {
    const pipeline = await withNodes("a");
    await pipeline.create("daemonsets/ds", body({ revisionHistoryLimit: 1 }));
    for (const image of ["i:2", "i:3", "i:4"]) {
      await run(pipeline);
      await pipeline.patch("daemonsets/ds", { spec: { template: template(image) } });
      await rollOut(pipeline);
    }
    expect(
      list(pipeline, "controllerrevisions")
        .map((r) => r.revision)
        .sort(),
    ).toEqual([3, 4]);
    pipeline.stop();
  });

  it("updates pods according to maxUnavailable, maxSurge and OnDelete", async () => {
    const pipeline = await withNodes("a", "b");
    await pipeline.create("daemonsets/ds", body());
    await run(pipeline);
    await pipeline.patch("daemonsets/ds", { spec: { template: template("i:2") } });
    expect(await rollOut(pipeline)).toEqual(["a=i:2 b=i:1", "a=i:2 b=i:1-", "a=i:2 b=i:2"]);
    expect(status(pipeline)).toMatchObject({ updatedNumberScheduled: 2, observedGeneration: 2, numberAvailable: 2 });

    await pipeline.patch("daemonsets/ds", {
      spec: { updateStrategy: { rollingUpdate: { maxUnavailable: 0, maxSurge: 1 } }, template: template("i:3") },
    });
    const surged = await rollOut(pipeline);
    expect(surged.at(-1)).toBe("a=i:3 b=i:3");
    expect(surged.every((step) => step.split(" ").filter((p) => !p.endsWith("-")).length >= 2)).toBe(true);

    await pipeline.patch("daemonsets/ds", {
      spec: { updateStrategy: { type: "OnDelete", rollingUpdate: null }, template: template("i:4") },
    });
    expect(await rollOut(pipeline)).toEqual(["a=i:3 b=i:3"]);
    await pipeline.remove(`pods/${pods(pipeline).find((p) => nodeOf(p) === "a")?.metadata.name}`);
    expect((await rollOut(pipeline)).at(-1)).toBe("a=i:4 b=i:3");
    pipeline.stop();
  });

  it("replaces failed pods, adopts matching orphans and releases pods that stop matching", async () => {
    const pipeline = await withNodes("a");
    await pipeline.create("daemonsets/ds", body());
    await run(pipeline);
    const name = pods(pipeline)[0]?.metadata.name as string;
    await pipeline.put(`pods/${name}/status`, { ...pipeline.get(`pods/${name}`), status: { phase: "Failed" } });
    await run(pipeline);
    expect(events(pipeline)).toContain(
      `daemonset-controller Warning FailedDaemonPod Found failed daemon pod default/POD on node a, will try to kill it`,
    );
    await run(pipeline);
    const next = pods(pipeline)[0]?.metadata.name as string;
    expect(next).not.toBe(name);
    await pipeline.patch(`pods/${next}`, { metadata: { labels: { app: "other" } } });
    await run(pipeline);
    expect(pipeline.get(`pods/${next}`).metadata.ownerReferences).toBeUndefined();
    await pipeline.patch("daemonsets/ds", { spec: { template: { spec: { nodeSelector: { none: "such" } } } } });
    await run(pipeline);
    await run(pipeline);
    await pipeline.patch("daemonsets/ds", { spec: { template: { spec: { nodeSelector: null } } } });
    await pipeline.patch(`pods/${next}`, { metadata: { labels: { app: "d" } } });
    await run(pipeline);
    expect(pipeline.get(`pods/${next}`).metadata.ownerReferences).toMatchObject([{ kind: "DaemonSet", name: "ds" }]);
    pipeline.stop();
  });

  it("increments collisionCount when the revision name is taken", async () => {
    const pipeline = await withNodes("a");
    await pipeline.create("daemonsets/ds", body());
    await run(pipeline);
    const [first] = list(pipeline, "controllerrevisions") as [KubeObject];
    await pipeline.remove("daemonsets/ds", { propagationPolicy: "Orphan" });
    await pipeline.patch("daemonsets/ds", { metadata: { finalizers: null } });
    await pipeline.remove(`controllerrevisions/${first.metadata.name}`);
    await pipeline.create(`controllerrevisions/${first.metadata.name}`, { data: { other: 1 }, revision: 1 });
    await pipeline.create("daemonsets/ds", body());
    await pipeline.settle();
    pipeline.clock.advance(1000);
    await run(pipeline);
    expect(status(pipeline).collisionCount).toBe(1);
    expect(list(pipeline, "controllerrevisions")).toHaveLength(2);
    pipeline.stop();
  });
});
