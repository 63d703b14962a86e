import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { Kind } from "../../../../api/kinds/kind.js";
import type { KubeObject } from "../../../../api/kinds/object.js";
import { cloneJson } from "../../../../api/machinery/exact.js";
import { badRequest } from "../../../../server/errors.js";
import { PendingDecision } from "../../../../server/objects/pending.js";
import { allOrderedPlugins, createAdmissionChain } from "../../../../server/pipeline/admission/chain.js";
import type { AdmissionPlugin } from "../../../../server/pipeline/contracts/admission.js";
import type { DecisionServices, Services } from "../../../../server/pipeline/contracts/types.js";
import { create } from "../../../../server/pipeline/verbs/create.js";
import { patch } from "../../../../server/pipeline/verbs/patch.js";
import { putScale } from "../../../../server/pipeline/verbs/scale.js";
import { modify, put } from "../../../../server/pipeline/verbs/update.js";
import type { Fixture } from "../../../support/fixture.js";
import { committingLater } from "../stores.js";
import { createPipeline, podSpec, rejectionStatus, type TestPipeline } from "../test-pipeline.js";

let pipeline: TestPipeline;
beforeEach(async () => {
  pipeline = await createPipeline();
});
afterEach(() => pipeline.store.close());

describe("writes in the same event loop turn", () => {
  it("lets a pod use a PriorityClass created just before it", async () => {
    const [, pod] = await Promise.all([
      pipeline.create("priorityclasses/high", { value: 1000 }),
      pipeline.create("pods/a", { spec: { ...podSpec, priorityClassName: "high" } }),
    ]);
    expect(pod.spec.priority).toBe(1000);
  });

  it("rejects content for a namespace that has just become Terminating", async () => {
    await pipeline.create("namespaces/short", { spec: { finalizers: ["kubernetes"] } });
    const removed = pipeline.remove("namespaces/short");
    expect(await rejectionStatus(pipeline.create("short:configmaps/late", {}))).toMatchObject({
      code: 403,
      message:
        'configmaps "late" is forbidden: unable to create new content in namespace short because it is being terminated',
    });
    expect((await removed).status.phase).toBe("Terminating");
    expect(pipeline.has("short:configmaps/late")).toBe(false);
  });

  it("applies RBAC grants and revocations immediately", async () => {
    const user = { name: "ann", groups: ["system:authenticated"] };
    const apply = (name: string) =>
      pipeline.patch(
        `configmaps/${name}`,
        { apiVersion: "v1", kind: "ConfigMap", metadata: { name } },
        "application/apply-patch+yaml",
        {
          user,
          fieldManager: "test",
        },
      );
    await pipeline.create("roles/maker", {
      rules: [{ verbs: ["create"], apiGroups: [""], resources: ["configmaps"] }],
    });
    expect(await rejectionStatus(apply("early"))).toMatchObject({ code: 403 });
    const bound = pipeline.create("rolebindings/ann", {
      roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "Role", name: "maker" },
      subjects: [{ apiGroup: "rbac.authorization.k8s.io", kind: "User", name: "ann" }],
    });
    expect((await apply("right")).metadata.name).toBe("right");
    await bound;
    const unbound = pipeline.remove("rolebindings/ann");
    expect(await rejectionStatus(apply("late"))).toMatchObject({ code: 403 });
    await unbound;
  });
});

/** An admission plugin that makes an external call for every ConfigMap and Service. `answer` handles the call. */
function asking(answer: (object: KubeObject) => Promise<string>) {
  const asked: KubeObject[] = [];
  const question = (object: KubeObject) => ({
    cacheKey: JSON.stringify(object),
    run: () => {
      asked.push(object);
      return answer(object);
    },
  });
  const concerns = (object: KubeObject | undefined): object is KubeObject =>
    ["ConfigMap", "Service"].includes(object?.kind ?? "");
  const plugin: AdmissionPlugin = {
    name: "Asking",
    validate({ object }, _ctx, services: DecisionServices) {
      if (!concerns(object)) return;
      const [output] = services.callExternal([question(object)]);
      if (output !== "yes") throw badRequest(`not admitted: ${output}`);
    },
  };
  const services: Services = { ...pipeline.services, admission: createAdmissionChain(allOrderedPlugins([plugin])) };
  const make = async (path: string, object: Record<string, unknown>) =>
    (
      await create(services, pipeline.ctx(), { ...pipeline.target(path), name: "" }, {
        metadata: { name: pipeline.target(path).name },
        ...object,
      } as KubeObject)
    ).object;
  return { asked, make };
}

/** Deep-freezes a value, so that any mutation throws. */
function frozen<T>(value: T): T {
  if (typeof value === "object" && value !== null) for (const part of Object.values(Object.freeze(value))) frozen(part);
  return value;
}

describe("request bodies", () => {
  const template = { metadata: { labels: { app: "a" } }, spec: podSpec };
  const deployment = {
    apiVersion: "apps/v1",
    kind: "Deployment",
    spec: { replicas: 2, selector: { matchLabels: { app: "a" } }, template },
  };
  const service = { apiVersion: "v1", kind: "Service", spec: { type: "NodePort", ports: [{ port: 80 }] } };
  const owner = { apiVersion: "v1", kind: "Node", name: "n", uid: "u" };

  it.each<[path: string, object: Record<string, unknown>]>([
    ["pods/a", { apiVersion: "v1", kind: "Pod", spec: podSpec }],
    ["services/a", service],
    ["deployments/a", deployment],
    ["namespaces/a", { apiVersion: "v1", kind: "Namespace" }],
    ["configmaps/a", { apiVersion: "v1", kind: "ConfigMap", data: { a: "b" } }],
  ])("are not mutated by POST, PUT, patch or apply on %s", async (path, object) => {
    const name = path.split("/")[1];
    const { services } = pipeline;
    const target = pipeline.target(path);
    const body = frozen({ ...object, metadata: { name, uid: "mine", ownerReferences: [owner, owner] } }) as KubeObject;
    const first = (await create(services, pipeline.ctx(), { ...target, name: "" }, body)).object;
    const next = frozen({ ...cloneJson(first), metadata: { ...cloneJson(first.metadata), labels: { a: "b" } } });
    expect((await put(services, pipeline.ctx(), target, next)).object.metadata.labels).toMatchObject({ a: "b" });
    const merge = frozen({ metadata: { labels: { a: "c" } } });
    for (const type of ["application/merge-patch+json", "application/strategic-merge-patch+json"] as const)
      expect(
        (await patch(services, pipeline.ctx(), target, { type, body: merge })).object.metadata.labels,
      ).toMatchObject({
        a: "c",
      });
    const applied = frozen({ ...object, metadata: { name, labels: { b: "d" } } });
    const answer = await patch(services, pipeline.ctx(), target, {
      type: "application/apply-patch+yaml",
      body: applied,
      manager: "test",
      force: true,
    });
    expect(answer.object.metadata.labels).toMatchObject({ a: "c", b: "d" });
  });

  it("are not mutated by PUT on /scale", async () => {
    await pipeline.create("deployments/a", deployment);
    const scale = frozen({
      apiVersion: "autoscaling/v1",
      kind: "Scale",
      metadata: { name: "a" },
      spec: { replicas: 5 },
    });
    await putScale(pipeline.services, pipeline.ctx(), pipeline.target("deployments/a/scale"), scale);
    expect(pipeline.get("deployments/a").spec.replicas).toBe(5);
  });
});

describe("a store with optimistic concurrency", () => {
  const decisions = { count: 0 };
  beforeEach(async () => {
    await pipeline.store.close();
    pipeline = await createPipeline({ store: (store) => committingLater(store, decisions) });
    decisions.count = 0;
  });

  it("retries a write only if something that it read has changed", async () => {
    const ports = [{ port: 80 }];
    const spec = { clusterIP: "10.96.0.77", ports };
    const [first, ...others] = await Promise.allSettled([
      pipeline.create("services/a", { spec }),
      pipeline.create("services/b", { spec }),
      pipeline.create("services/c", { spec: { ports } }),
      pipeline.create("configmaps/untouched", {}),
    ]);
    expect([first, ...others].map(({ status }) => status)).toEqual(["fulfilled", "rejected", "fulfilled", "fulfilled"]);
    // once each, and b again: the others have read nothing that changed
    expect(decisions.count).toBe(5);
    const reason = (others[0] as PromiseRejectedResult).reason as Error;
    expect(reason.message).toContain("failed to allocate IP 10.96.0.77: provided IP is already allocated");
  });

  it("charges a quota once per object and never exceeds it", async () => {
    await pipeline.create("resourcequotas/few", { spec: { hard: { configmaps: "2" } } });
    await pipeline.patch("resourcequotas/few/status", {
      status: { hard: { configmaps: "2" }, used: { configmaps: "0" } },
    });
    const all = await Promise.allSettled(["a", "b", "c"].map((name) => pipeline.create(`configmaps/${name}`, {})));
    expect(all.map(({ status }) => status)).toEqual(["fulfilled", "fulfilled", "rejected"]);
    expect(pipeline.get("resourcequotas/few").status.used).toEqual({ configmaps: "2" });
  });
});

describe("external calls during a write", () => {
  it("stores the same generated values that the external call saw", async () => {
    const { asked, make } = asking(async () => {
      pipeline.clock.advance(5_000);
      return "yes";
    });
    const service = await make("services/web", { spec: { ports: [{ port: 80 }] } });
    expect(asked).toHaveLength(1);
    const { resourceVersion: _, ...metadata } = service.metadata;
    expect({ ...service, metadata }).toEqual(asked[0]);
    expect(pipeline.get(`ipaddresses/${(service as Fixture).spec.clusterIP}`).spec.parentRef.name).toBe("web");
  });

  it("retries the write after a conflicting write during the call", async () => {
    const { asked, make } = asking(async (object) => {
      if (asked.length === 1)
        await pipeline.create("services/other", { spec: { clusterIP: object.spec.clusterIP, ports: [{ port: 80 }] } });
      return "yes";
    });
    const service = await make("services/web", { spec: { ports: [{ port: 80 }] } });
    const other = pipeline.get("services/other");
    expect(asked.map((object) => object.spec.clusterIP)).toEqual([
      other.spec.clusterIP,
      (service as Fixture).spec.clusterIP,
    ]);
    expect((service as Fixture).spec.clusterIP).not.toBe(other.spec.clusterIP);
  });

  it("rejects the write after a state change, a denial or a failed call", async () => {
    await pipeline.create("namespaces/short", { spec: { finalizers: ["kubernetes"] } });
    const late = asking(async () => {
      await pipeline.remove("namespaces/short");
      return "yes";
    });
    expect(await rejectionStatus(late.make("short:configmaps/a", {}))).toMatchObject({
      code: 403,
      message: expect.stringContaining("is being terminated"),
    });
    expect(await rejectionStatus(asking(async () => "no").make("configmaps/a", {}))).toMatchObject({
      code: 400,
      message: "not admitted: no",
    });
    const broken = asking(() => Promise.reject(badRequest("nobody is there")));
    expect(await rejectionStatus(broken.make("configmaps/a", {}))).toMatchObject({ message: "nobody is there" });
    expect([pipeline.has("configmaps/a"), pipeline.has("short:configmaps/a")]).toEqual([false, false]);
  });

  it("supports asynchronous conversion to and from the stored version", async () => {
    const stored = pipeline.target("configmaps").kind;
    const known = new Map<string, KubeObject>();
    const calls: string[] = [];
    /** Reverses the data asynchronously, like a conversion webhook. */
    const convert = (way: string) => (object: KubeObject) => {
      const text = way + JSON.stringify(object);
      const found = known.get(text);
      if (found) return found;
      throw new PendingDecision(async () => {
        calls.push(way);
        known.set(text, { ...object, data: { text: [...object.data.text].reverse().join("") } });
      });
    };
    const kind: Kind = { ...stored, storedAs: { kind: stored, toStored: convert("to"), fromStored: convert("from") } };
    const target = { ...pipeline.target("configmaps/a"), kind };
    const answer = await create(pipeline.services, pipeline.ctx(), target, {
      metadata: { name: "a" },
      data: { text: "abc" },
    } as Fixture);
    expect([(answer.object as Fixture).data, pipeline.get("configmaps/a").data, calls]).toEqual([
      { text: "abc" },
      { text: "cba" },
      ["to", "from"],
    ]);
    const next = await modify(pipeline.services, pipeline.ctx(), target, (current) => ({
      ...current,
      data: { text: `${(current as Fixture).data.text}d` },
    }));
    expect([(next.object as Fixture).data, pipeline.get("configmaps/a").data]).toEqual([
      { text: "abcd" },
      { text: "dcba" },
    ]);
  });

  it("returns 504 if the call's input changes on every retry", async () => {
    let n = 0;
    const restless: AdmissionPlugin = {
      name: "Restless",
      validate: (_attributes, _ctx, services) =>
        void services.callExternal([{ cacheKey: String(n++), run: async () => "yes" }]),
    };
    const services: Services = { ...pipeline.services, admission: createAdmissionChain([restless]) };
    expect(
      await rejectionStatus(
        create(services, pipeline.ctx(), pipeline.target("configmaps"), { metadata: { name: "a" } }),
      ),
    ).toMatchObject({ code: 504, reason: "Timeout" });
  });
});
