import { describe, expect, it } from "vitest";
import { sameJson } from "../../../api/kinds/go-fmt.js";
import { cloneJson } from "../../../api/machinery/exact.js";
import { generateName } from "../../../server/pipeline/write/names.js";
import { createPipeline, podSpec, rejectionStatus } from "./test-pipeline.js";

const workload = {
  selector: { matchLabels: { a: "b" } },
  template: { metadata: { labels: { a: "b" } }, spec: podSpec },
};

describe("pipeline: create", () => {
  it("sets system metadata and ignores the client's values", async () => {
    const pipeline = await createPipeline();
    const { metadata } = await pipeline.create("configmaps/a", {
      metadata: {
        uid: "mine",
        creationTimestamp: "2000-01-01T00:00:00Z",
        deletionTimestamp: "2000-01-01T00:00:00Z",
        selfLink: "/x",
        generation: 7,
      },
    });
    expect(metadata).toMatchObject({
      name: "a",
      namespace: "default",
      creationTimestamp: "2026-01-02T03:04:05Z",
      resourceVersion: String(pipeline.store.revision),
    });
    expect(metadata.uid).toMatch(/^[0-9a-f-]{36}$/);
    expect([metadata.deletionTimestamp, metadata.selfLink]).toEqual([undefined, undefined]);
  });

  it("requires the namespace to exist and match the path, and clears it for cluster-scoped kinds", async () => {
    const pipeline = await createPipeline();
    expect(
      (await rejectionStatus(pipeline.create("configmaps/a", { metadata: { namespace: "kube-system" } }))).message,
    ).toBe("the namespace of the provided object does not match the namespace sent on the request");
    expect(await rejectionStatus(pipeline.create("nowhere:configmaps/a", {}))).toMatchObject({
      code: 404,
      message: 'namespaces "nowhere" not found',
    });
    expect(
      (await pipeline.create("nodes/n", { metadata: { namespace: "default" } })).metadata.namespace,
    ).toBeUndefined();
  });

  it("rejects a non-zero numeric resourceVersion and a duplicate name", async () => {
    const pipeline = await createPipeline();
    expect(
      await rejectionStatus(pipeline.create("configmaps/a", { metadata: { resourceVersion: "5" } })),
    ).toMatchObject({
      code: 500,
      message: "resourceVersion should not be set on objects to be created",
    });
    await pipeline.create("configmaps/a", { metadata: { resourceVersion: "abc" } });
    await pipeline.create("configmaps/b", { metadata: { resourceVersion: "0" } });
    expect(await rejectionStatus(pipeline.create("configmaps/a", {}))).toMatchObject({
      code: 409,
      reason: "AlreadyExists",
      message: 'configmaps "a" already exists',
    });
    expect(await rejectionStatus(pipeline.create("configmaps/a", {}, { dryRun: true }))).toMatchObject({ code: 409 });
  });

  it("generates names, and returns 409 if every attempt collides", async () => {
    expect(generateName("x".repeat(80), () => 0)).toBe(`${"x".repeat(58)}bbbbb`);
    const pipeline = await createPipeline();
    const first = await pipeline.create("configmaps", { metadata: { generateName: "g-" } });
    expect(first.metadata.name).toMatch(/^g-[bcdfghjklmnpqrstvwxz2456789]{5}$/);
    const stuck = { ...pipeline.services, random: () => 0 };
    Object.assign(pipeline.services, { random: stuck.random });
    await pipeline.create("configmaps", { metadata: { generateName: "g-" } });
    expect(await rejectionStatus(pipeline.create("configmaps", { metadata: { generateName: "g-" } }))).toMatchObject({
      code: 409,
      message: 'configmaps "g-bbbbb" already exists, the server was not able to generate a unique name for the object',
      details: { retryAfterSeconds: 1 },
    });
  });

  it("stores nothing and returns no resourceVersion in a dry run", async () => {
    const pipeline = await createPipeline();
    const before = pipeline.store.revision;
    const { metadata } = await pipeline.create("configmaps/a", {}, { dryRun: true });
    expect([
      metadata.resourceVersion,
      metadata.uid !== undefined,
      pipeline.store.revision,
      pipeline.has("configmaps/a"),
    ]).toEqual([undefined, true, before, false]);
  });

  it("deduplicates ownerReferences with a warning", async () => {
    const pipeline = await createPipeline();
    const owner = { apiVersion: "v1", kind: "Pod", name: "p", uid: "u" };
    const { metadata } = await pipeline.create("configmaps/a", { metadata: { ownerReferences: [owner, owner] } });
    expect(metadata.ownerReferences).toEqual([owner]);
    expect(pipeline.warnings).toEqual([expect.stringContaining("duplicate UID(s) observed: u")]);
  });
});

describe("pipeline: update", () => {
  it("rejects a stale resourceVersion, and a missing one if the kind requires it", async () => {
    const pipeline = await createPipeline();
    const map = await pipeline.create("configmaps/a", { data: { k: "1" } });
    const put = (resourceVersion: string | undefined, k: string) =>
      pipeline.put("configmaps/a", { ...map, metadata: { name: "a", resourceVersion }, data: { k } });
    await put(map.metadata.resourceVersion, "2");
    expect(await rejectionStatus(put(map.metadata.resourceVersion, "3"))).toMatchObject({
      code: 409,
      message:
        'Operation cannot be fulfilled on configmaps "a": the object has been modified; please apply your changes to the latest version and try again',
    });
    await put(undefined, "4");
    await put("0", "5");
    expect(await rejectionStatus(put("abc", "6"))).toMatchObject({
      code: 500,
      message: 'strconv.ParseUint: parsing "abc": invalid syntax',
    });
    await pipeline.create("leases/l", { spec: {} });
    expect((await rejectionStatus(pipeline.put("leases/l", { metadata: { name: "l" }, spec: {} }))).message).toBe(
      'leases.coordination.k8s.io "l" is invalid: metadata.resourceVersion: Invalid value: 0: must be specified for an update',
    );
  });

  it("skips a no-op update, including managedFields timestamps", async () => {
    const pipeline = await createPipeline();
    const map = await pipeline.create("configmaps/a", { data: { k: "1" } });
    pipeline.clock.advance(60_000);
    const same = await pipeline.put("configmaps/a", { ...map, metadata: { ...map.metadata } });
    expect(same.metadata).toEqual(map.metadata);
    expect((await pipeline.patch("configmaps/a", { data: { k: "1" } })).metadata.resourceVersion).toBe(
      map.metadata.resourceVersion,
    );
  });

  it("detects changes to keys such as constructor", async () => {
    expect(sameJson({}, { constructor: "x" })).toBe(false);
    expect(sameJson({ a: undefined }, {})).toBe(true);
    const odd = JSON.parse('{"__proto__":{"a":1}}');
    expect(Object.keys(cloneJson(odd))).toEqual(["__proto__"]);
    const pipeline = await createPipeline();
    await pipeline.create("configmaps/a", { data: { k: "1" } });
    expect(
      (await pipeline.put("configmaps/a", { metadata: { name: "a" }, data: { k: "1", constructor: "2" } })).data,
    ).toEqual({ constructor: "2", k: "1" });
  });

  it("creates on PUT only if the kind allows it, and rejects a mismatched UID", async () => {
    const pipeline = await createPipeline();
    expect(await rejectionStatus(pipeline.put("configmaps/a", { metadata: { name: "a" } }))).toMatchObject({
      code: 404,
    });
    expect((await pipeline.put("leases/l", { metadata: { name: "l" }, spec: {} })).metadata.uid).toBeDefined();
    await pipeline.create("configmaps/a", {});
    expect(
      (await rejectionStatus(pipeline.put("configmaps/a", { metadata: { name: "a", uid: "other" } }))).message,
    ).toContain(
      "StorageError: invalid object, Code: 4, Key: /registry/configmaps/default/a, ResourceVersion: 0, AdditionalErrorMsg: Precondition failed: UID in precondition: other",
    );
  });

  it("requires the name in the body to match the path", async () => {
    const pipeline = await createPipeline();
    await pipeline.create("configmaps/a", {});
    expect(
      (await rejectionStatus(Promise.resolve().then(() => pipeline.put("configmaps/a", { metadata: { name: "b" } }))))
        .message,
    ).toBe("the name of the object (b) does not match the name on the URL (a)");
    expect(
      (await rejectionStatus(Promise.resolve().then(() => pipeline.put("configmaps/a", { metadata: {} })))).message,
    ).toBe("the name of the object (a based on URL) was undeterminable: name must be provided");
  });

  it("increments generation only for spec changes", async () => {
    const pipeline = await createPipeline();
    await pipeline.create("replicasets/a", { spec: workload });
    const generation = async (body: object, path = "replicasets/a") =>
      (await pipeline.patch(path, body)).metadata.generation;
    expect(await generation({ metadata: { labels: { x: "y" } } })).toBe(1);
    expect(await generation({ spec: { replicas: 3 } })).toBe(2);
    expect(await generation({ status: { replicas: 3 } }, "replicasets/a/status")).toBe(2);
    expect(await generation({ metadata: { generation: 9 } })).toBe(2);
  });

  it("updates only status through /status, and everything else through the main resource", async () => {
    const pipeline = await createPipeline();
    await pipeline.create("replicasets/a", { spec: workload });
    const status = await pipeline.patch("replicasets/a/status", { spec: { replicas: 5 }, status: { replicas: 2 } });
    expect([status.spec.replicas, status.status.replicas]).toEqual([1, 2]);
    const whole = await pipeline.patch("replicasets/a", { spec: { replicas: 5 }, status: { replicas: 9 } });
    expect([whole.spec.replicas, whole.status.replicas]).toEqual([5, 2]);
  });

  it("returns the updated object when removing the last finalizer deletes it", async () => {
    const pipeline = await createPipeline();
    await pipeline.create("configmaps/a", { metadata: { finalizers: ["x.io/a"] }, data: { k: "1" } });
    await pipeline.remove("configmaps/a");
    const body = { metadata: { finalizers: null }, data: { k: "2" } };
    const shown = await pipeline.patch("configmaps/a", body, "application/merge-patch+json", { dryRun: true });
    expect([shown.data.k, shown.metadata.finalizers, pipeline.has("configmaps/a")]).toEqual(["2", undefined, true]);
    expect((await pipeline.patch("configmaps/a", body)).data.k).toBe("2");
    expect(pipeline.has("configmaps/a")).toBe(false);
  });
});
