import { describe, expect, it } from "vitest";
import { APPS_DEFAULT, CORE_DEFAULT, failure, itRejects, useTestServer } from "./support.js";

const server = useTestServer({ nodes: 0, environment: "none" });
const { request, get200, create } = server;
const STATUSES = "/api/v1/componentstatuses";
const DEPRECATED = '299 - "v1 ComponentStatus is deprecated in v1.19+"';

describe("ComponentStatuses", () => {
  it("serves computed objects without resourceVersion, with a deprecation warning", async () => {
    const { body, headers } = await request("get", STATUSES);
    expect(headers.warning).toBe(DEPRECATED);
    expect([body.kind, body.metadata, body.items.map((i: { metadata: object }) => i.metadata)]).toEqual([
      "ComponentStatusList",
      {},
      [{ name: "controller-manager" }, { name: "etcd-0" }, { name: "scheduler" }],
    ]);
    expect(await get200(`${STATUSES}/scheduler`)).toEqual({
      kind: "ComponentStatus",
      apiVersion: "v1",
      metadata: { name: "scheduler" },
      conditions: [{ type: "Healthy", status: "True", message: "ok" }],
    });
    expect((await get200(`${STATUSES}?fieldSelector=metadata.name%3Detcd-0`)).items).toHaveLength(1);
    expect((await get200(`${STATUSES}?labelSelector=a%3Db`)).items).toEqual([]);
    const table = await get200(`${STATUSES}/etcd-0`, { accept: "application/json;as=Table;v=v1;g=meta.k8s.io" });
    expect(table.rows[0].cells).toEqual(["etcd-0", "Healthy", "ok", ""]);
  });

  itRejects(server, [
    [
      "an unknown name",
      "get",
      `${STATUSES}/x`,
      failure(404, "NotFound", 'componentstatus "x" not found', { name: "x", kind: "componentstatus" }),
    ],
    [
      "a watch",
      "get",
      `${STATUSES}?watch=1`,
      failure(405, "MethodNotAllowed", 'watch is not supported on resources of kind "componentstatuses"', {
        kind: "componentstatuses",
      }),
    ],
    [
      "a create",
      "post",
      STATUSES,
      failure(405, "MethodNotAllowed", "the server does not allow this method on the requested resource", {}),
      { body: {} },
    ],
  ]);

  it("sends no deprecation warning for an unsupported method", async () => {
    expect((await request("delete", `${STATUSES}/x`)).headers.warning).toBeUndefined();
  });
});

describe("Bindings", () => {
  const pod = (name: string) => ({
    metadata: { name },
    spec: { schedulerName: "nobody", containers: [{ name: "c", image: "i" }] },
  });
  const binding = (name: string, target: object = { kind: "Node", name: "n" }) => ({ metadata: { name }, target });

  it("binds the pod named in the body to a node", async () => {
    await create(`${CORE_DEFAULT}/pods`, pod("a"));
    const { code, body } = await request("post", `${CORE_DEFAULT}/bindings`, {
      body: { ...binding("a"), metadata: { name: "a", uid: "wiped", labels: { by: "me" } } },
    });
    expect([code, body]).toEqual([
      201,
      { kind: "Status", apiVersion: "v1", metadata: {}, status: "Success", code: 201 },
    ]);
    const { spec, metadata } = await get200(`${CORE_DEFAULT}/pods/a`);
    expect([spec.nodeName, metadata.labels]).toEqual(["n", { by: "me" }]);
  });

  itRejects(server, [
    [
      "a binding for a missing pod",
      "post",
      `${CORE_DEFAULT}/bindings`,
      failure(404, "NotFound", 'pods "b" not found', { name: "b", kind: "pods" }),
      { body: binding("b") },
    ],
    [
      "a binding without a name",
      "post",
      `${CORE_DEFAULT}/bindings`,
      failure(400, "BadRequest", "Name parameter required."),
      { body: { target: { name: "n" } } },
    ],
    [
      "a binding without a target",
      "post",
      `${CORE_DEFAULT}/bindings`,
      failure(500, undefined, "target.name: Required value"),
      { body: binding("b", {}) },
    ],
    [
      "a binding in a missing namespace",
      "post",
      "/api/v1/namespaces/none/bindings",
      failure(404, "NotFound", 'namespaces "none" not found', { name: "none", kind: "namespaces" }),
      { body: binding("b") },
    ],
    [
      "a GET",
      "get",
      `${CORE_DEFAULT}/bindings`,
      failure(405, "MethodNotAllowed", "the server does not allow this method on the requested resource", {}),
    ],
  ]);
});

describe("Scale as a Table", () => {
  it("shows desired and available replicas", async () => {
    const template = { metadata: { labels: { a: "b" } }, spec: { containers: [{ name: "c", image: "i" }] } };
    await create(`${APPS_DEFAULT}/replicasets`, {
      metadata: { name: "r" },
      spec: { replicas: 0, selector: { matchLabels: { a: "b" } }, template },
    });
    const { columnDefinitions, rows } = await get200(`${APPS_DEFAULT}/replicasets/r/scale`, {
      accept: "application/json;as=Table;v=v1;g=meta.k8s.io",
    });
    expect(columnDefinitions.map((c: { name: string; format: string }) => [c.name, c.format])).toEqual([
      ["Name", ""],
      ["Desired", ""],
      ["Available", ""],
      ["Age", ""],
    ]);
    expect(rows[0].cells.slice(0, 3)).toEqual(["r", 0, 0]);
    expect((await request("get", `${APPS_DEFAULT}/replicasets/none/scale`)).body.message).toBe(
      'replicasets.apps "none" not found',
    );
    const body = { apiVersion: "autoscaling/v1", kind: "Scale", metadata: { name: "none" }, spec: { replicas: 1 } };
    expect((await request("put", `${APPS_DEFAULT}/replicasets/none/scale`, { body })).body.message).toBe(
      'replicasets.apps "none" not found',
    );
  });
});
