import { describe, expect, it } from "vitest";
import { EVERYTHING, parseSelection } from "../../../../server/pipeline/options/selection.js";
import { remove } from "../../../../server/pipeline/verbs/delete.js";
import { removeCollection } from "../../../../server/pipeline/verbs/deletecollection.js";
import { DEFAULT_LIST_PARAMETERS } from "../../../../server/pipeline/verbs/list.js";
import { createPipeline, podSpec, rejectionStatus, type TestPipeline } from "../test-pipeline.js";

const running = async (pipeline: TestPipeline, path = "pods/a", spec: object = podSpec) => {
  await pipeline.create(path, { spec });
  await pipeline.patch(`${path}/status`, { status: { phase: "Running" } });
  // an unscheduled pod is deleted immediately
  return pipeline.patch(path, { metadata: { labels: { bound: "yes" } } });
};
const bound = { ...podSpec, nodeName: "node-0" };

describe("pipeline: delete", () => {
  it("returns a Status or the deleted object, depending on the kind", async () => {
    const pipeline = await createPipeline();
    const map = await pipeline.create("configmaps/a", {});
    const account = await pipeline.create("serviceaccounts/a", {});
    expect(await pipeline.remove("configmaps/a")).toEqual({
      kind: "Status",
      apiVersion: "v1",
      metadata: {},
      status: "Success",
      details: { name: "a", kind: "configmaps", uid: map.metadata.uid },
    });
    expect((await pipeline.remove("serviceaccounts/a")).metadata.uid).toBe(account.metadata.uid);
    expect(await rejectionStatus(pipeline.remove("configmaps/a"))).toMatchObject({
      code: 404,
      message: 'configmaps "a" not found',
    });
  });

  it("sets a pod's grace period, only ever shortens it, and removes the pod at zero", async () => {
    const pipeline = await createPipeline();
    await running(pipeline, "pods/a", bound);
    const marked = await pipeline.remove("pods/a");
    expect([marked.metadata.deletionTimestamp, marked.metadata.deletionGracePeriodSeconds]).toEqual([
      "2026-01-02T03:04:35Z",
      30,
    ]);
    const before = pipeline.store.revision;
    await pipeline.remove("pods/a");
    await pipeline.remove("pods/a", { gracePeriodSeconds: 40 });
    expect(pipeline.store.revision).toBe(before);
    pipeline.clock.advance(2000);
    const shorter = await pipeline.remove("pods/a", { gracePeriodSeconds: 5 });
    expect([shorter.metadata.deletionTimestamp, shorter.metadata.deletionGracePeriodSeconds]).toEqual([
      "2026-01-02T03:04:10Z",
      5,
    ]);
    pipeline.clock.advance(20_000);
    const overdue = await pipeline.remove("pods/a", { gracePeriodSeconds: 3 });
    expect([overdue.metadata.deletionTimestamp, overdue.metadata.deletionGracePeriodSeconds]).toEqual([
      "2026-01-02T03:04:27Z",
      1,
    ]);
    const last = await pipeline.remove("pods/a", { gracePeriodSeconds: 0 });
    expect(last.metadata.deletionGracePeriodSeconds).toBe(0);
    expect(pipeline.has("pods/a")).toBe(false);
  });

  it("keeps an object until its last finalizer is removed, and ignores a repeated delete", async () => {
    const pipeline = await createPipeline();
    await pipeline.create("configmaps/a", { metadata: { finalizers: ["x.io/a"] } });
    const marked = await pipeline.remove("configmaps/a");
    expect(marked.metadata).toMatchObject({
      deletionGracePeriodSeconds: 0,
      deletionTimestamp: "2026-01-02T03:04:05Z",
      finalizers: ["x.io/a"],
    });
    const before = pipeline.store.revision;
    pipeline.clock.advance(60_000);
    await pipeline.remove("configmaps/a");
    expect(pipeline.store.revision).toBe(before);
    expect(await rejectionStatus(pipeline.create("configmaps/a", {}))).toMatchObject({
      code: 409,
      message: 'object is being deleted: configmaps "a" already exists',
    });
    const gone = await pipeline.patch("configmaps/a", { metadata: { finalizers: null } });
    expect(gone.metadata.finalizers).toBeUndefined();
    expect(pipeline.has("configmaps/a")).toBe(false);
  });

  it.each([
    ["Foreground", ["x.io/a", "foregroundDeletion"]],
    ["Orphan", ["x.io/a", "orphan"]],
    ["Background", ["x.io/a"]],
  ] as const)("sets the finalizers for propagationPolicy %s", async (propagationPolicy, finalizers) => {
    const pipeline = await createPipeline();
    await pipeline.create("configmaps/a", { metadata: { finalizers: ["x.io/a"] } });
    expect((await pipeline.remove("configmaps/a", { propagationPolicy })).metadata.finalizers).toEqual(finalizers);
  });

  it("increments generation once when marking an object for deletion", async () => {
    const pipeline = await createPipeline();
    const spec = {
      selector: { matchLabels: { a: "b" } },
      template: { metadata: { labels: { a: "b" } }, spec: podSpec },
    };
    await pipeline.create("replicasets/a", { metadata: { finalizers: ["x.io/a"] }, spec });
    expect((await pipeline.remove("replicasets/a")).metadata.generation).toBe(2);
    expect((await pipeline.remove("replicasets/a")).metadata.generation).toBe(2);
  });

  it("checks UID and resourceVersion preconditions", async () => {
    const pipeline = await createPipeline();
    const { metadata } = await pipeline.create("configmaps/a", {});
    expect(await rejectionStatus(pipeline.remove("configmaps/a", { preconditions: { uid: "other" } }))).toMatchObject({
      code: 409,
      message: `Operation cannot be fulfilled on ConfigMap "a": the UID in the precondition (other) does not match the UID in record (${metadata.uid}). The object might have been deleted and then recreated`,
      details: { name: "a", kind: "ConfigMap" },
    });
    expect(
      (await rejectionStatus(pipeline.remove("configmaps/a", { preconditions: { resourceVersion: "1" } }))).message,
    ).toContain("the ResourceVersion in the precondition (1)");
    await pipeline.remove("configmaps/a", {
      preconditions: { uid: metadata.uid, resourceVersion: metadata.resourceVersion },
    });
  });

  it("checks a namespace's preconditions before admission", async () => {
    const pipeline = await createPipeline();
    const { uid } = pipeline.get("namespaces/default").metadata;
    expect(await rejectionStatus(pipeline.remove("namespaces/default", { preconditions: { uid: "x" } }))).toMatchObject(
      {
        code: 409,
        message: `Operation cannot be fulfilled on namespaces "default": Precondition failed: UID in precondition: x, UID in object meta: ${uid}`,
      },
    );
    expect(await rejectionStatus(pipeline.remove("namespaces/default"))).toMatchObject({
      code: 403,
      message: 'namespaces "default" is forbidden: this namespace may not be deleted',
    });
  });

  it("returns the result of a dry run without writing", async () => {
    const pipeline = await createPipeline();
    await running(pipeline, "pods/a", bound);
    await pipeline.create("configmaps/a", { metadata: { finalizers: ["x.io/a"] } });
    const before = pipeline.store.revision;
    const now = await pipeline.remove("pods/a", { gracePeriodSeconds: 0 }, { dryRun: true });
    expect(now.metadata).toMatchObject({ deletionGracePeriodSeconds: 0, deletionTimestamp: "2026-01-02T03:04:05Z" });
    expect((await pipeline.remove("configmaps/a", {}, { dryRun: true })).metadata.deletionTimestamp).toBeDefined();
    expect((await pipeline.remove("serviceaccounts/default", {}, { dryRun: true })).metadata.name).toBe("default");
    expect(pipeline.store.revision).toBe(before);
  });

  it("returns 202 for orphanDependents=false while the object still exists", async () => {
    const pipeline = await createPipeline();
    await running(pipeline, "pods/a", bound);
    const removePod = async () =>
      (
        await remove(pipeline.services, pipeline.ctx(), pipeline.target("pods/a"), {
          orphanDependents: false,
          gracePeriodSeconds: 30,
        })
      ).code;
    expect([await removePod(), await removePod()]).toEqual([202, 202]);
    await pipeline.create("configmaps/a", {});
    expect(
      (await remove(pipeline.services, pipeline.ctx(), pipeline.target("configmaps/a"), { orphanDependents: false }))
        .code,
    ).toBe(200);
  });

  it("deletes a Service's Endpoints with it, except in a dry run", async () => {
    const pipeline = await createPipeline();
    await pipeline.create("services/a", { spec: { ports: [{ port: 80 }] } });
    await pipeline.create("endpoints/a", { subsets: [] });
    await pipeline.remove("services/a", {}, { dryRun: true });
    expect(pipeline.has("endpoints/a")).toBe(true);
    await pipeline.remove("services/a");
    expect(pipeline.has("endpoints/a")).toBe(false);
  });

  it("keeps a namespace Terminating until it is finalized", async () => {
    const pipeline = await createPipeline();
    await pipeline.create("namespaces/n", {});
    const marked = await pipeline.remove("namespaces/n");
    expect([marked.status.phase, marked.spec.finalizers, marked.metadata.deletionGracePeriodSeconds]).toEqual([
      "Terminating",
      ["kubernetes"],
      undefined,
    ]);
    const before = pipeline.store.revision;
    await pipeline.remove("namespaces/n");
    expect(pipeline.store.revision).toBe(before);
    expect((await rejectionStatus(pipeline.create("n:configmaps/a", {}))).message).toBe(
      'configmaps "a" is forbidden: unable to create new content in namespace n because it is being terminated',
    );
    await pipeline.put("namespaces/n/finalize", { ...marked, spec: { finalizers: [] } });
    await pipeline.remove("namespaces/n").catch(() => {});
    expect(pipeline.has("namespaces/n")).toBe(false);
  });

  it("honours selector and limit in a deletecollection", async () => {
    const pipeline = await createPipeline();
    for (const name of ["a", "b", "c"])
      await pipeline.create(`configmaps/${name}`, { metadata: { labels: { pick: name === "b" ? "no" : "yes" } } });
    const { kind } = pipeline.target("configmaps");
    const picked = await removeCollection(
      pipeline.services,
      pipeline.ctx(),
      { kind, namespace: "default", selection: parseSelection(kind, "pick=yes", "") },
      {},
      DEFAULT_LIST_PARAMETERS,
    );
    expect(picked.entries.map((e) => e.key.split("/").at(-1))).toEqual(["a", "c"]);
    expect(pipeline.has("configmaps/b")).toBe(true);
    for (const name of ["a", "c"]) await pipeline.create(`configmaps/${name}`, {});
    await removeCollection(
      pipeline.services,
      pipeline.ctx(),
      { kind, namespace: "default", selection: EVERYTHING },
      {},
      { ...DEFAULT_LIST_PARAMETERS, limit: 2 },
    );
    expect(["a", "b", "c"].filter((name) => pipeline.has(`configmaps/${name}`))).toEqual(["c"]);
  });
});

describe("pipeline: eviction", () => {
  const evict = (pipeline: TestPipeline, body: object, dryRun = false) =>
    pipeline.services.resourceHooks
      .get("/pods")
      ?.connect?.eviction?.(
        { metadata: { name: "a" }, ...body },
        pipeline.target("pods/a/eviction"),
        pipeline.ctx({ dryRun }),
        pipeline.services,
      );

  it("deletes the pod unless the query or deleteOptions ask for a dry run", async () => {
    const pipeline = await createPipeline();
    await running(pipeline, "pods/a", podSpec);
    await evict(pipeline, {}, true);
    await evict(pipeline, { deleteOptions: { dryRun: ["All"] } });
    expect(pipeline.has("pods/a")).toBe(true);
    await evict(pipeline, { deleteOptions: { gracePeriodSeconds: 0 } });
    expect(pipeline.has("pods/a")).toBe(false);
  });
});
