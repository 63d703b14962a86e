import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { resourcePath } from "../../client/paths.js";
import { startTestServer, type TestServer } from "../support/cluster.js";
import { ControlClient } from "../support/control.js";

const NODES = { group: "", version: "v1", resource: "nodes" };
const NAMES = ["", ".", "..", "a/b", "../saved", "a?x"];

let server: TestServer;
let control: ControlClient;
const inventory = async () => [
  (await server.cluster.list("nodes")).length,
  (await server.cluster.list("secrets")).length,
  (await server.api.get("/mockube/snapshots")).body.snapshots.length,
  (await server.api.get("/mockube/forks")).body.forks.length,
  (await server.api.get("/mockube/faults")).body.faults.length,
];

beforeAll(async () => {
  server = await startTestServer({ environment: "none", control: { port: 0 } });
  control = new ControlClient(`127.0.0.1:${server.cluster.controlPort}`, server.cluster.ca, server.cluster.token);
  await server.api.request("POST", "/mockube/snapshots?name=saved");
  await server.api.request("POST", "/mockube/forks");
  await server.cluster.fault({ resource: "cronjobs", error: 500 });
  await server.cluster.apply("{ apiVersion: v1, kind: Secret, metadata: { name: kept } }");
});
afterEach(async () => expect(await inventory()).toEqual([3, 1, 1, 1, 1]));
afterAll(async () => {
  control.close();
  await server.stop();
});

describe.each(NAMES)("the invalid name '%s'", (name) => {
  it.each([
    ["POST snapshots", "SaveSnapshot", "name"],
    ["POST snapshots/restore", "RestoreSnapshot", "name"],
    ["DELETE snapshots", "DeleteSnapshot", "name"],
    ["DELETE forks", "DeleteFork", "id"],
    ["DELETE faults", "RemoveFault", "id"],
    ["POST faults", "AddFault", "node"],
    ["GET why", "Why", "object"],
  ])("is refused by %s and %s", async (route, rpc, field) => {
    const [method, at] = route.split(" ");
    expect([400, 404]).toContain(
      (await server.api.request(method, `/mockube/${at}?${new URLSearchParams({ [field]: name })}`)).code,
    );
    await expect(control.call(rpc, { [field]: name })).rejects.toThrow(/INVALID_ARGUMENT|NOT_FOUND/);
  });

  it("matches no object in the library", async () => {
    const { cluster } = server;
    await expect(cluster.client.resource(NODES).delete("", name)).rejects.toThrow();
    await expect(cluster.get(`node/${name}`)).rejects.toThrow();
    await expect(cluster.list(name)).rejects.toThrow("the server doesn't have a resource type");
  });
});

describe("an invalid object reference", () => {
  it.each([
    ["secret/", undefined, "must have a single resource and name"],
    ["/kept", undefined, "must have a single resource and name"],
    ["secret/..", undefined, `invalid resource name "..": [may not be '..']`],
    ["secret/kept", "..", `invalid namespace "..": [may not be '..']`],
    ["secret/kept", "default/", `invalid namespace "default/": [may not contain '/']`],
  ])("does not count as deleted: %s in %s", async (object, namespace, message) => {
    await expect(server.cluster.wait(object, "deleted", { namespace })).rejects.toThrow(message);
    const query = new URLSearchParams({ object, for: "deleted", namespace: namespace ?? "" });
    expect((await server.api.request("POST", `/mockube/wait?${query}`)).body).toMatchObject({
      code: 400,
      message: expect.stringContaining(message),
    });
  });

  it.each(["..", "a/b"])("is rejected by resourcePath for the namespace %s", (namespace) => {
    expect(() => resourcePath(NODES, namespace, "a")).toThrow("invalid namespace");
  });
});

it("an empty namespace means the default one, as for kubectl", async () => {
  const { cluster } = server;
  await cluster.apply("{ apiVersion: v1, kind: Secret, metadata: { name: kept } }", { namespace: "" });
  expect((await cluster.get("secret/kept", { namespace: "" })).metadata.namespace).toBe("default");
  await expect(cluster.wait("secret/kept", "deleted", { namespace: "", timeoutMs: 1 })).rejects.toThrow(
    "secret/kept in namespace default",
  );
});
