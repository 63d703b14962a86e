import { describe, expect, it } from "vitest";
import { kindOf } from "../../../api/kinds/apiextensions/kind.js";
import { toStructural } from "../../../api/kinds/apiextensions/structural.js";
import type { Kind } from "../../../api/kinds/kind.js";
import type { KubeObject } from "../../../api/kinds/object.js";
import { column, NAME_COLUMN, printer } from "../../../api/kinds/printing.js";
import { createControllerContext, silentLog } from "../../../client/controller/context.js";
import { createClient, createInformers } from "../../../client/index.js";
import { servedResources } from "../../../cluster/assembly/controllers.js";
import { createGarbageCollector } from "../../../controllers/gc/index.js";
import { createNamespaceController } from "../../../controllers/namespace/index.js";
import { createResourceQuotaController } from "../../../controllers/resourcequota/index.js";
import { decodeEntry, encodeAtRevision } from "../../../server/objects/entries.js";
import type { Fixture } from "../../support/fixture.js";
import { createApp, createPipeline } from "./test-pipeline.js";

const wheels = {
  type: "array",
  items: { type: "object", properties: { at: { type: "string" }, size: { type: "integer" } } },
};

/** A made-up kind, as a definition would bring it. */
const bus: Kind = {
  group: "traffic.example.com",
  version: "v1",
  kind: "Bus",
  resource: "buses",
  singular: "bus",
  shortNames: ["bs"],
  namespaced: true,
  storagePath: "traffic.example.com/buses",
  schema: {
    builtIn: false,
    name: "com.example.traffic.v1.Bus",
    structural: toStructural({
      type: "object",
      properties: {
        spec: {
          type: "object",
          properties: { wheels: { ...wheels, "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": ["at"] } },
        },
        status: { type: "object" },
      },
    }),
  },
  generation: "spec",
  status: true,
  printer: printer([NAME_COLUMN, column("Wheels", "integer", "")], (o) => [
    o.metadata.name ?? "",
    (o as Fixture).spec?.wheels?.length ?? 0,
  ]),
};
const ROOT = "/apis/traffic.example.com/v1";
const BUSES = `${ROOT}/namespaces/default/buses`;
const newBus = (name: string, rest: object = {}) => ({
  apiVersion: "traffic.example.com/v1",
  kind: "Bus",
  metadata: { name },
  ...rest,
});

describe("custom resource storage", () => {
  it("stores keys sorted, and decodes metadata in struct order", () => {
    const { bytes } = encodeAtRevision(
      { ...newBus("a", { spec: {} }), metadata: { annotations: { b: "c" }, generation: 1, name: "a" } },
      5,
      bus.schema,
    );
    expect(bytes.toString()).toMatch(/^{"apiVersion":"[^"]*","kind":"Bus","metadata":{"annotations":/);
    const parsed = decodeEntry(
      { key: "", revision: 5, created: 5, bytes: Buffer.from(bytes as Buffer), memo: undefined },
      { ...bus, storedAs: undefined },
    );
    expect(JSON.stringify(parsed.metadata)).toBe(
      '{"name":"a","resourceVersion":"5","generation":1,"annotations":{"b":"c"}}',
    );
  });
});

describe("a custom kind registered at run time", () => {
  const begin = async () => {
    const pipeline = await createPipeline();
    await pipeline.server.start();
    const { app, internal } = createApp(pipeline);
    const request = async (
      method: "GET" | "POST" | "PUT" | "PATCH" | "DELETE",
      url: string,
      payload?: object,
      headers: Record<string, string> = {},
    ) => {
      const response = await app.inject({
        method,
        url,
        payload,
        headers: { ...(payload ? { "content-type": "application/json" } : {}), ...headers },
      });
      expect(internal).toEqual([]);
      return {
        code: response.statusCode,
        body: response.headers["content-type"]?.toString().startsWith("application/json")
          ? response.json()
          : response.body,
      };
    };
    return { pipeline, kinds: pipeline.services.kinds, request };
  };

  it("serves every verb", async () => {
    const { kinds, request } = await begin();
    expect(await request("GET", BUSES)).toEqual({ code: 404, body: "404 page not found\n" });
    kinds.change({ added: [bus] });
    const created = await request(
      "POST",
      `${BUSES}?fieldManager=maker`,
      newBus("red", { spec: { wheels: [{ at: "front", size: 2 }] } }),
    );
    expect([created.code, created.body]).toMatchObject([
      201,
      { kind: "Bus", metadata: { name: "red", generation: 1 }, spec: { wheels: [{ at: "front", size: 2 }] } },
    ]);
    const applied = (manager: string, at: string) =>
      request("PATCH", `${BUSES}/red?fieldManager=${manager}`, newBus("red", { spec: { wheels: [{ at, size: 4 }] } }), {
        "content-type": "application/apply-patch+yaml",
      });
    // items are merged by the key that the schema names
    expect((await applied("ann", "back")).body.spec.wheels.map((w: { at: string }) => w.at)).toEqual(["front", "back"]);
    expect((await applied("ann", "front")).body.message).toContain(
      'conflict with "maker" using traffic.example.com/v1: .spec.wheels[at="front"].size',
    );
    const merged = await request(
      "PATCH",
      `${BUSES}/red`,
      { metadata: { labels: { a: "b" } } },
      { "content-type": "application/merge-patch+json" },
    );
    expect([merged.code, merged.body.metadata.generation]).toEqual([200, 2]);
    expect(
      await request("PATCH", `${BUSES}/red`, {}, { "content-type": "application/strategic-merge-patch+json" }),
    ).toMatchObject({
      code: 415,
      body: {
        message:
          "the body of the request was in an unknown format - accepted media types include: application/json-patch+json, application/merge-patch+json, application/apply-patch+yaml",
      },
    });
    const table = await request("GET", `${ROOT}/buses`, undefined, {
      accept: "application/json;as=Table;v=v1;g=meta.k8s.io",
    });
    expect([table.body.kind, table.body.rows[0].cells]).toEqual(["Table", ["red", 2]]);
    expect((await request("GET", BUSES, undefined, { accept: "application/vnd.kubernetes.protobuf" })).code).toBe(406);
    const strict = await request("POST", `${BUSES}?fieldValidation=Strict`, {
      ...newBus("odd"),
      metadata: { name: "odd", size: 1 },
    });
    expect([strict.code, strict.body.message]).toEqual([
      400,
      'Bus in version "v1" cannot be handled as a Bus: strict decoding error: unknown field "metadata.size"',
    ]);
    expect((await request("GET", BUSES)).body).toMatchObject({
      kind: "BusList",
      metadata: { continue: "" },
      items: [{ kind: "Bus", apiVersion: "traffic.example.com/v1" }],
    });
    expect((await request("DELETE", `${BUSES}/red`)).body).toMatchObject({
      kind: "Status",
      status: "Success",
      details: { group: "traffic.example.com", kind: "buses" },
    });
  });

  it("returns the errors specific to custom resources", async () => {
    const { kinds, request } = await begin();
    kinds.change({ added: [bus, { ...bus, kind: "Depot", resource: "depots", namespaced: false }] });
    const summarize = async (method: "GET" | "POST", url: string, body?: object): Promise<unknown[]> => {
      const answer = await request(method, url, body);
      return [answer.code, answer.body.message ?? answer.body];
    };
    const nothing = [404, "404 page not found\n"];
    for (const path of ["cars", "namespaces/default/cars/a", "namespaces/default/depots", "buses/red"])
      expect(await summarize("GET", `${ROOT}/${path}`)).toEqual(nothing);
    expect(await summarize("GET", "/apis/traffic.example.com/v9")).toEqual(nothing);
    expect(await summarize("POST", `${ROOT}/buses`, newBus("a"))).toEqual(nothing);
    expect(await summarize("GET", `${BUSES}/a/scale`)).toEqual([404, 'buses.traffic.example.com "a" not found']);
    expect(await summarize("POST", BUSES, { ...newBus("a"), kind: "Car" })).toEqual([
      422,
      'Car.traffic.example.com "a" is invalid: kind: Invalid value: "Car": must be Bus',
    ]);
    expect(await summarize("POST", BUSES, { ...newBus("a"), apiVersion: "traffic.example.com/v2" })).toEqual([
      400,
      "the API version in the data (traffic.example.com/v2) does not match the expected API version (traffic.example.com/v1)",
    ]);
    expect(await summarize("POST", BUSES, { metadata: { name: "a" } })).toEqual([
      400,
      `the object provided is unrecognized (must be of type Bus): Object 'Kind' is missing in '{"metadata":{"name":"a"}}' ({"metadata":{"name":"a"}})`,
    ]);
  });

  it("is added to and removed from discovery, OpenAPI and APIServices", async () => {
    const { pipeline, kinds, request } = await begin();
    const seen = async () => {
      const groups = (await request("GET", "/apis")).body.groups.map((g: { name: string }) => g.name);
      const aggregated = await request("GET", "/apis", undefined, {
        accept: "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList",
      });
      const items = aggregated.body.items.map((g: { metadata: { name: string } }) => g.metadata.name);
      const documents = Object.keys(JSON.parse((await request("GET", "/openapi/v3")).body).paths);
      return [groups.at(-1), items.at(-1), documents.includes(ROOT.slice(1)), (await request("GET", ROOT)).code];
    };
    const before = await seen();
    expect(before).toEqual(["flowcontrol.apiserver.k8s.io", "flowcontrol.apiserver.k8s.io", false, 404]);
    kinds.change({ added: [bus] });
    expect(await seen()).toEqual(["traffic.example.com", "traffic.example.com", true, 200]);
    const registered = (): boolean => pipeline.has("apiservices/v1.traffic.example.com");
    await expect.poll(registered).toBe(true);
    const service = pipeline.get("apiservices/v1.traffic.example.com");
    expect([service.metadata.labels, service.spec]).toEqual([
      { "kube-aggregator.kubernetes.io/automanaged": "true" },
      { group: "traffic.example.com", version: "v1", groupPriorityMinimum: 1000, versionPriority: 100 },
    ]);
    // a deleted APIService is recreated
    await pipeline.remove("apiservices/v1.traffic.example.com");
    await expect.poll(registered).toBe(true);
    kinds.change({ removed: [bus] });
    await expect.poll(registered).toBe(false);
    expect(await seen()).toEqual(before);
    await pipeline.server.stop();
  });

  it("is handled by quotas, garbage collection and namespace deletion", async () => {
    const { pipeline, kinds } = await begin();
    const { services, clock } = pipeline;
    const client = createClient(services);
    const informers = createInformers(services);
    const context = createControllerContext({ client, informers, clock, log: silentLog, random: services.random });
    const served = servedResources(kinds);
    const running = [
      createResourceQuotaController(served),
      createGarbageCollector(served),
      createNamespaceController(served, { delayMs: 0 }),
    ].map((c) => c.start(context));
    const settled = async (): Promise<void> => {
      for (let i = 0; i < 20; i++) {
        await context.activity.whenIdle();
        clock.advance(1000);
      }
      await context.activity.whenIdle();
    };
    await pipeline.create("resourcequotas/few", { spec: { hard: { "count/buses.traffic.example.com": "2" } } });
    await pipeline.create("configmaps/garage", {});
    await settled();
    kinds.change({ added: [bus] });
    await settled();
    const garage = pipeline.get("configmaps/garage").metadata.uid as string;
    await pipeline.create(
      "buses/red",
      newBus("red", {
        metadata: { ownerReferences: [{ apiVersion: "v1", kind: "ConfigMap", name: "garage", uid: garage }] },
      }),
    );
    await pipeline.create("buses/blue", newBus("blue"));
    await expect(pipeline.create("buses/green", newBus("green"))).rejects.toThrow(
      "exceeded quota: few, requested: count/buses.traffic.example.com=1, used: ",
    );
    await pipeline.remove("configmaps/garage");
    await settled();
    const used = (): unknown => (pipeline.get("resourcequotas/few") as KubeObject).status.used;
    expect([pipeline.has("buses/red"), pipeline.has("buses/blue"), used()]).toEqual([
      false,
      true,
      { "count/buses.traffic.example.com": "1" },
    ]);
    await pipeline.create("namespaces/away", {});
    await pipeline.create("away:buses/one", newBus("one"));
    await pipeline.remove("namespaces/away");
    await settled();
    expect([pipeline.has("away:buses/one"), pipeline.has("namespaces/away")]).toEqual([false, false]);
    // the controllers also pick up the same resource when it is registered again
    await pipeline.remove("buses/blue");
    kinds.change({ removed: [bus] });
    expect(() => informers.informer<Fixture>(bus)).toThrow("not served");
    kinds.change({ added: [{ ...bus, version: "v2" }] });
    await pipeline.create("buses/late", newBus("late", { apiVersion: "traffic.example.com/v2" }));
    await settled();
    await pipeline.remove("buses/late");
    await settled();
    expect(used()).toEqual({ "count/buses.traffic.example.com": "0" });
    for (const controller of running) controller.stop();
    informers.stop();
    await pipeline.server.stop();
  });

  it("prunes and defaults stored objects on read after a schema change", async () => {
    const { pipeline, kinds, request } = await begin();
    const version = (spec: object): Kind =>
      kindOf(
        { spec: { ...definition, versions: [{ ...v1, schema: { openAPIV3Schema: root(spec) } }] } } as never,
        "v1",
      );
    const definition = { group: "traffic.example.com", scope: "Namespaced", names: { plural: "trams", kind: "Tram" } };
    const v1 = { name: "v1", served: true, storage: true };
    const root = (spec: object) => ({ type: "object", properties: { spec: { type: "object", properties: spec } } });
    const [first, second] = [
      version({ old: { type: "string" }, kept: { type: "string" } }),
      version({ kept: { type: "string" }, doors: { type: "integer", default: 4 } }),
    ];
    const url = `${ROOT}/namespaces/default/trams`;
    kinds.change({ added: [first] });
    await request("POST", url, {
      apiVersion: "traffic.example.com/v1",
      kind: "Tram",
      metadata: { name: "t" },
      spec: { old: "a", kept: "b" },
    });
    expect((await request("GET", `${url}/t`)).body.spec).toEqual({ old: "a", kept: "b" });
    kinds.change({ removed: [first], added: [second] });
    const spec = { kept: "b", doors: 4 };
    expect((await request("GET", `${url}/t`)).body.spec).toEqual(spec);
    expect((await request("GET", url)).body.items[0].spec).toEqual(spec);
    expect(createInformers(pipeline.services).informer<Fixture>(second).get("default", "t")?.spec).toEqual(spec);
    // the next write persists the change
    const { body } = await request(
      "PATCH",
      `${url}/t`,
      { metadata: { labels: { a: "b" } } },
      { "content-type": "application/merge-patch+json" },
    );
    expect([
      body.spec,
      JSON.parse(pipeline.store.get("/registry/traffic.example.com/trams/default/t")?.bytes.toString() as string).spec,
    ]).toEqual([spec, spec]);
  });
});
