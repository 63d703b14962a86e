import { describe, expect, it } from "vitest";
import { remove } from "../../../server/pipeline/delete.js";
import { removeCollection } from "../../../server/pipeline/deletecollection.js";
import { DEFAULT_LIST_PARAMETERS } from "../../../server/pipeline/list.js";
import { EVERYTHING, parseSelection } from "../../../server/pipeline/selection.js";
import { podSpec, refusal, type World, world } from "./world.js";

const running = async (made: World, path = "pods/a", spec: object = podSpec) => {
  await made.create(path, { spec });
  await made.patch(`${path}/status`, { status: { phase: "Running" } });
  // an unscheduled pod is deleted immediately
  return made.patch(path, { metadata: { labels: { bound: "yes" } } });
};
const bound = { ...podSpec, nodeName: "node-0" };

describe("pipeline: delete", () => {
  it("returns a Status or the deleted object, depending on the kind", async () => {
    const made = await world();
    const map = await made.create("configmaps/a", {});
    const account = await made.create("serviceaccounts/a", {});
    expect(await made.remove("configmaps/a")).toEqual({
      kind: "Status",
      apiVersion: "v1",
      metadata: {},
      status: "Success",
      details: { name: "a", kind: "configmaps", uid: map.metadata.uid },
    });
    expect((await made.remove("serviceaccounts/a")).metadata.uid).toBe(account.metadata.uid);
    expect(await refusal(made.remove("configmaps/a"))).toMatchObject({
      code: 404,
      message: 'configmaps "a" not found',
    });
  });

  it("sets a pod's grace period, only ever shortens it, and removes the pod at zero", async () => {
    const made = await world();
    await running(made, "pods/a", bound);
    const marked = await made.remove("pods/a");
    expect([marked.metadata.deletionTimestamp, marked.metadata.deletionGracePeriodSeconds]).toEqual([
      "2026-01-02T03:04:35Z",
      30,
    ]);
    const before = made.store.revision;
    await made.remove("pods/a");
    await made.remove("pods/a", { gracePeriodSeconds: 40 });
    expect(made.store.revision).toBe(before);
    made.clock.advance(2000);
    const shorter = await made.remove("pods/a", { gracePeriodSeconds: 5 });
    expect([shorter.metadata.deletionTimestamp, shorter.metadata.deletionGracePeriodSeconds]).toEqual([
      "2026-01-02T03:04:10Z",
      5,
    ]);
    made.clock.advance(20_000);
    const overdue = await made.remove("pods/a", { gracePeriodSeconds: 3 });
    expect([overdue.metadata.deletionTimestamp, overdue.metadata.deletionGracePeriodSeconds]).toEqual([
      "2026-01-02T03:04:27Z",
      1,
    ]);
    const last = await made.remove("pods/a", { gracePeriodSeconds: 0 });
    expect(last.metadata.deletionGracePeriodSeconds).toBe(0);
    expect(made.has("pods/a")).toBe(false);
  });

  it("keeps an object until its last finalizer is removed, and ignores a repeated delete", async () => {
    const made = await world();
    await made.create("configmaps/a", { metadata: { finalizers: ["x.io/a"] } });
    const marked = await made.remove("configmaps/a");
    expect(marked.metadata).toMatchObject({
      deletionGracePeriodSeconds: 0,
      deletionTimestamp: "2026-01-02T03:04:05Z",
      finalizers: ["x.io/a"],
    });
    const before = made.store.revision;
    made.clock.advance(60_000);
    await made.remove("configmaps/a");
    expect(made.store.revision).toBe(before);
    expect(await refusal(made.create("configmaps/a", {}))).toMatchObject({
      code: 409,
      message: 'object is being deleted: configmaps "a" already exists',
    });
    const gone = await made.patch("configmaps/a", { metadata: { finalizers: null } });
    expect(gone.metadata.finalizers).toBeUndefined();
    expect(made.has("configmaps/a")).toBe(false);
  });

  it.each([
    ["Foreground", ["x.io/a", "foregroundDeletion"]],
    ["Orphan", ["x.io/a", "orphan"]],
    ["Background", ["x.io/a"]],
  ] as const)("sets the finalizers for propagationPolicy %s", async (propagationPolicy, finalizers) => {
    const made = await world();
    await made.create("configmaps/a", { metadata: { finalizers: ["x.io/a"] } });
    expect((await made.remove("configmaps/a", { propagationPolicy })).metadata.finalizers).toEqual(finalizers);
  });

  it("increments generation once when marking an object for deletion", async () => {
    const made = await world();
    const spec = {
      selector: { matchLabels: { a: "b" } },
      template: { metadata: { labels: { a: "b" } }, spec: podSpec },
    };
    await made.create("replicasets/a", { metadata: { finalizers: ["x.io/a"] }, spec });
    expect((await made.remove("replicasets/a")).metadata.generation).toBe(2);
    expect((await made.remove("replicasets/a")).metadata.generation).toBe(2);
  });

  it("checks UID and resourceVersion preconditions", async () => {
    const made = await world();
    const { metadata } = await made.create("configmaps/a", {});
    expect(await refusal(made.remove("configmaps/a", { preconditions: { uid: "other" } }))).toMatchObject({
      code: 409,
      message: `Operation cannot be fulfilled on ConfigMap "a": the UID in the precondition (other) does not match the UID in record (${metadata.uid}). The object might have been deleted and then recreated`,
      details: { name: "a", kind: "ConfigMap" },
    });
    expect((await refusal(made.remove("configmaps/a", { preconditions: { resourceVersion: "1" } }))).message).toContain(
      "the ResourceVersion in the precondition (1)",
    );
    await made.remove("configmaps/a", {
      preconditions: { uid: metadata.uid, resourceVersion: metadata.resourceVersion },
    });
  });

  it("checks a namespace's preconditions before admission", async () => {
    const made = await world();
    const { uid } = made.get("namespaces/default").metadata;
    expect(await refusal(made.remove("namespaces/default", { preconditions: { uid: "x" } }))).toMatchObject({
      code: 409,
      message: `Operation cannot be fulfilled on namespaces "default": Precondition failed: UID in precondition: x, UID in object meta: ${uid}`,
    });
    expect(await refusal(made.remove("namespaces/default"))).toMatchObject({
      code: 403,
      message: 'namespaces "default" is forbidden: this namespace may not be deleted',
    });
  });

  it("returns the result of a dry run without writing", async () => {
    const made = await world();
    await running(made, "pods/a", bound);
    await made.create("configmaps/a", { metadata: { finalizers: ["x.io/a"] } });
    const before = made.store.revision;
    const now = await made.remove("pods/a", { gracePeriodSeconds: 0 }, { dryRun: true });
    expect(now.metadata).toMatchObject({ deletionGracePeriodSeconds: 0, deletionTimestamp: "2026-01-02T03:04:05Z" });
    expect((await made.remove("configmaps/a", {}, { dryRun: true })).metadata.deletionTimestamp).toBeDefined();
    expect((await made.remove("serviceaccounts/default", {}, { dryRun: true })).metadata.name).toBe("default");
    expect(made.store.revision).toBe(before);
  });

  it("returns 202 for orphanDependents=false while the object still exists", async () => {
    const made = await world();
    await running(made, "pods/a", bound);
    const ask = async () =>
      (
        await remove(made.services, made.ctx(), made.target("pods/a"), {
          orphanDependents: false,
          gracePeriodSeconds: 30,
        })
      ).code;
    expect([await ask(), await ask()]).toEqual([202, 202]);
    await made.create("configmaps/a", {});
    expect(
      (await remove(made.services, made.ctx(), made.target("configmaps/a"), { orphanDependents: false })).code,
    ).toBe(200);
  });

  it("deletes a Service's Endpoints with it, except in a dry run", async () => {
    const made = await world();
    await made.create("services/a", { spec: { ports: [{ port: 80 }] } });
    await made.create("endpoints/a", { subsets: [] });
    await made.remove("services/a", {}, { dryRun: true });
    expect(made.has("endpoints/a")).toBe(true);
    await made.remove("services/a");
    expect(made.has("endpoints/a")).toBe(false);
  });

  it("keeps a namespace Terminating until it is finalized", async () => {
    const made = await world();
    await made.create("namespaces/n", {});
    const marked = await made.remove("namespaces/n");
    expect([marked.status.phase, marked.spec.finalizers, marked.metadata.deletionGracePeriodSeconds]).toEqual([
      "Terminating",
      ["kubernetes"],
      undefined,
    ]);
    const before = made.store.revision;
    await made.remove("namespaces/n");
    expect(made.store.revision).toBe(before);
    expect((await refusal(made.create("n:configmaps/a", {}))).message).toBe(
      'configmaps "a" is forbidden: unable to create new content in namespace n because it is being terminated',
    );
    await made.put("namespaces/n/finalize", { ...marked, spec: { finalizers: [] } });
    await made.remove("namespaces/n").catch(() => {});
    expect(made.has("namespaces/n")).toBe(false);
  });

  it("honours selector and limit in a deletecollection", async () => {
    const made = await world();
    for (const name of ["a", "b", "c"])
      await made.create(`configmaps/${name}`, { metadata: { labels: { pick: name === "b" ? "no" : "yes" } } });
    const { kind } = made.target("configmaps");
    const picked = await removeCollection(
      made.services,
      made.ctx(),
      { kind, namespace: "default", selection: parseSelection(kind, "pick=yes", "") },
      {},
      DEFAULT_LIST_PARAMETERS,
    );
    expect(picked.entries.map((e) => e.key.split("/").at(-1))).toEqual(["a", "c"]);
    expect(made.has("configmaps/b")).toBe(true);
    for (const name of ["a", "c"]) await made.create(`configmaps/${name}`, {});
    await removeCollection(
      made.services,
      made.ctx(),
      { kind, namespace: "default", selection: EVERYTHING },
      {},
      { ...DEFAULT_LIST_PARAMETERS, limit: 2 },
    );
    expect(["a", "b", "c"].filter((name) => made.has(`configmaps/${name}`))).toEqual(["c"]);
  });
});

describe("pipeline: eviction", () => {
  const evict = (made: World, body: object, dryRun = false) =>
    made.services.resourceHooks
      .get("/pods")
      ?.connect?.eviction?.(
        { metadata: { name: "a" }, ...body },
        made.target("pods/a/eviction"),
        made.ctx({ dryRun }),
        made.services,
      );

  it("deletes the pod unless the query or deleteOptions ask for a dry run", async () => {
    const made = await world();
    await running(made, "pods/a", podSpec);
    await evict(made, {}, true);
    await evict(made, { deleteOptions: { dryRun: ["All"] } });
    expect(made.has("pods/a")).toBe(true);
    await evict(made, { deleteOptions: { gracePeriodSeconds: 0 } });
    expect(made.has("pods/a")).toBe(false);
  });
});
