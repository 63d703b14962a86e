import { type ServiceError, status } from "@grpc/grpc-js";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { CONTROL_METHODS } from "../../../cluster/listeners/grpc/methods.js";
import { projectFiles, read } from "../../repository/files.js";
import { pollUntil, startTestServer, type TestServer } from "../../support/cluster.js";
import { ControlClient } from "../../support/control.js";
import { HttpClient, type Json } from "../../support/http.js";
import { waitFor } from "../../support/wait-for.js";

let server: TestServer;
let control: ControlClient;
const clients: { close(): void }[] = [];
const clientOf = (address: string, token = server.cluster.token): ControlClient => {
  const client = new ControlClient(address, server.cluster.ca, token);
  clients.push(client);
  return client;
};
const configMap = (name: string): string => `{ apiVersion: v1, kind: ConfigMap, metadata: { name: ${name} } }`;
const WEB_POD =
  "{ apiVersion: v1, kind: Pod, metadata: { name: web }, spec: { containers: [{ name: c, image: nginx }] } }";

beforeEach(async () => {
  server = await startTestServer({
    nodes: 1,
    environment: "none",
    clock: "manual",
    control: { port: 0 },
    tokens: new Map([["janes", { name: "jane", groups: [] }]]),
    dnsPort: 0,
  });
  control = clientOf(`127.0.0.1:${server.cluster.controlPort}`);
});
afterEach(async () => {
  for (const client of clients.splice(0)) client.close();
  await server.stop();
});

describe("the control API over gRPC", () => {
  it("has exactly one method for each HTTP route", () => {
    // the routes of `mockube status`, `down` and `run` are only for the CLI, `renumber` for the forwarder,
    // `problems` for the web UI, `disk` for labs, and `assumptions` and `notices` for what the test helpers print
    const sources = projectFiles().filter((file) =>
      /^cluster\/control\/(?!lifecycle|run|renumber|problems|disk|assumptions|notices)\w+\.ts$/.test(file),
    );
    const routes = sources.flatMap((file) =>
      [...read(file).matchAll(/"((?:GET|POST|DELETE) [\w/-]+)"(?=[(:])/g)].map(([, route]) => route),
    );
    // `POST why` is `GET why` with logs, which a client of the RPC gets from `Check`
    expect(routes.filter((route) => route !== "POST why").sort()).toEqual(
      Object.values(CONTROL_METHODS)
        .map(({ route }) => route)
        .sort(),
    );
  });
  it("creates forks that have their own gRPC port", async () => {
    const fork = await control.call("CreateFork", { idle: "60s" });
    expect(fork).toMatchObject({
      id: "fork-1",
      token: server.cluster.token,
      dns: expect.stringMatching(/^127/),
      control: expect.stringMatching(/^127/),
    });
    const inner = clientOf(fork.control);
    await inner.call("Load", { manifests: configMap("there") });
    const api = new HttpClient(fork.url, fork);
    clients.push(api);
    expect((await api.get("/api/v1/namespaces/default/configmaps/there")).code).toBe(200);
    expect((await server.api.get("/api/v1/namespaces/default/configmaps/there")).code).toBe(404);
    expect(await control.call("ListForks")).toEqual({ forks: [fork] });
    expect(await control.call("DeleteFork", { id: fork.id })).toEqual({});
    await expect(inner.call("GetClock")).rejects.toMatchObject({ code: status.UNAVAILABLE });
  });
  it("keeps an idle fork alive while a client is connected", async () => {
    const fork = await control.call("CreateFork", { idle: "2s" });
    const inner = clientOf(fork.control);
    const other = await control.call("CreateFork", { idle: "2.5s" });
    await inner.call("GetClock");
    const ids = async (): Promise<string[]> =>
      ((await control.call("ListForks")).forks ?? []).map(({ id }: Json) => id);
    await pollUntil(ids, (there) => !there.includes(other.id));
    expect(await ids()).toContain(fork.id);
    inner.close();
    await pollUntil(ids, (there) => there.length === 0);
  });
  it("saves, restores, lists and deletes snapshots", async () => {
    const result = await control.call("SaveSnapshot", { name: "empty" });
    expect(result).toMatchObject({
      name: "empty",
      revision: expect.stringMatching(/^\d+$/),
      created: expect.stringMatching(/Z$/),
    });
    await control.call("Load", { manifests: configMap("new"), namespace: "kube-public" });
    expect(await control.call("RestoreSnapshot", { name: "empty" })).toEqual(result);
    expect(await control.call("RestoreSnapshot", { name: "empty", withoutContainers: true })).toEqual(result);
    expect((await server.api.get("/api/v1/namespaces/kube-public/configmaps/new")).code).toBe(404);
    expect(await control.call("ListSnapshots")).toEqual({ snapshots: [result] });
    await control.call("DeleteSnapshot", { name: "empty" });
  });
  it("advances and settles the clock", async () => {
    const before = await control.call("GetClock");
    const after = await control.call("AdvanceClock", { by: "90.5s" });
    expect([before.clock, Date.parse(after.now) - Date.parse(before.now)]).toEqual(["manual", 90_500]);
    expect(await control.call("SettleClock", { within: "60s" })).toMatchObject({ now: expect.any(String) });
  });
  it("waits for objects and explains why they are not ready", async () => {
    expect(await control.call("Load", { manifests: WEB_POD })).toEqual({
      objects: [{ apiVersion: "v1", kind: "Pod", namespace: "default", name: "web" }],
    });
    const { object } = await control.call("Wait", { object: "pod/web", until: "ready" });
    expect(JSON.parse(object)).toMatchObject({ kind: "Pod", status: { phase: "Running" } });
    // on a busy machine, the response can arrive after the deadline
    await waitFor(async () => {
      const late = control.call("Wait", { object: "pod/none", until: "ready" }, Date.now() + 1000);
      await expect(late).rejects.toMatchObject({
        code: status.DEADLINE_EXCEEDED,
        details: expect.stringMatching(/^pod\/none .*there is no such object/s),
      });
    });
    await control.call("Load", {
      manifests: WEB_POD.replace("name: web", "name: far").replace("spec: {", "spec: { nodeSelector: { zone: mars },"),
    });
    await control.call("SettleClock");
    const why = await control.call("Why", { object: "pod/far" });
    expect(why).toMatchObject({
      text: expect.stringContaining("far is not scheduled"),
      reasons: [{ about: { kind: "Pod", name: "far" } }],
    });
  });
  it("settles, lists Events and fetches", async () => {
    await control.call("Load", { manifests: WEB_POD });
    expect(await control.call("Settle", { within: "60s" })).toMatchObject({ idle: true });
    const { objects } = await control.call("ListEvents", { object: "pod/web" });
    expect(objects.map((text: string) => JSON.parse(text).reason)).toContain("Scheduled");
    const headers = [`Authorization: Bearer ${server.cluster.token}`];
    const response = await control.call("Fetch", { url: "https://kubernetes/api/v1/namespaces/default", headers });
    expect(response.headers).toContainEqual({ name: "content-type", value: "application/json" });
    expect(JSON.parse(Buffer.from(response.body, "base64").toString())).toMatchObject({ kind: "Namespace" });
  });
  it("manages faults and lists recorded requests", async () => {
    await control.call("ClearRequests");
    const { id } = await control.call("AddFault", {
      verb: ["get", "list"],
      resource: ["secrets"],
      error: 503,
      times: 1,
      delay: "0.010s",
    });
    expect((await server.api.get("/api/v1/secrets")).code).toBe(503);
    const options = { verb: ["get", "list"], resource: ["secrets"], error: 503, times: 1, delay: "0.010s" };
    expect(await control.call("ListFaults")).toEqual({ faults: [{ id, hits: 1, options }] });
    await control.call("RemoveFault", { id });
    const { requests } = await control.call("ListRequests", { resource: ["secrets"] });
    expect(requests).toMatchObject([
      { verb: "list", user: "admin", resource: "secrets", code: 503, uri: "/api/v1/secrets" },
    ]);
    expect(JSON.parse(requests[0].event)).toMatchObject({ kind: "Event", responseStatus: { code: 503 } });
  });
  it("streams requests with WatchRequests", async () => {
    const stream = control.stream("WatchRequests");
    const cancelled = new Promise((resolve) => stream.on("error", ({ code }: ServiceError) => resolve(code)));
    await new Promise((resolve) => stream.once("metadata", resolve));
    const first = new Promise<Json>((resolve) =>
      stream.on("data", (event: Json) => event.resource === "deployments.apps" && resolve(event)),
    );
    await server.api.get("/apis/apps/v1/namespaces/default/deployments/web");
    expect(await first).toMatchObject({ verb: "get", namespace: "default", name: "web", code: 404 });
    stream.cancel();
    expect(await cancelled).toBe(status.CANCELLED);
  });
  it("accepts kubectl's resource names in faults and filters", async () => {
    const { id } = await control.call("AddFault", { resource: ["cj"], error: 503 });
    const stream = control.stream("WatchRequests", { resource: ["CronJob", "job"] });
    stream.on("error", () => {});
    await new Promise((resolve) => stream.once("metadata", resolve));
    const first = new Promise<Json>((resolve) => stream.once("data", resolve));
    await server.api.get("/api/v1/nodes");
    expect((await server.api.get("/apis/batch/v1/cronjobs")).code).toBe(503);
    expect(await first).toMatchObject({ resource: "cronjobs.batch", code: 503 });
    stream.cancel();
    expect((await control.call("ListRequests", { resource: ["cronjob"] })).requests).toHaveLength(1);
    await control.call("RemoveFault", { id });
  });
  it("creates users and resolves DNS names", async () => {
    const user = await control.call("CreateUser", { name: "anna", groups: ["dev"], lifetime: "3600s" });
    expect(user).toMatchObject({
      name: "anna",
      groups: ["dev"],
      cert: expect.stringContaining("BEGIN CERTIFICATE"),
      key: expect.stringContaining("KEY"),
    });
    expect(await control.call("GetDns")).toEqual({
      address: "127.0.0.1",
      port: server.cluster.dnsPort,
      domain: "cluster.local",
    });
    const answer = await control.call("QueryDns", { name: "kubernetes", client: "default" });
    expect(answer).toMatchObject({
      name: "kubernetes.default.svc.cluster.local",
      rcode: "NOERROR",
      answers: [expect.stringContaining("10.96.0.1")],
    });
  });
  it("reads and deletes objects, and runs commands in pods", async () => {
    const inner = clientOf((await control.call("CreateFork", {})).control);
    const spec = {
      containers: [{ name: "main", image: "busybox", command: ["sh", "-c", "echo a; echo b; sleep 999"] }],
    };
    await inner.call("Load", {
      manifests: JSON.stringify({ apiVersion: "v1", kind: "Pod", metadata: { name: "box" }, spec }),
    });
    const object = "pod/box";
    await inner.call("Wait", { object, until: "ready", within: "60s" });
    expect(JSON.parse((await inner.call("GetObject", { object })).object).kind).toBe("Pod");
    expect((await inner.call("ListObjects", { kind: "pods", fields: "metadata.name=box" })).objects).toHaveLength(1);
    expect((await inner.call("GetLogs", { object, tail: 1 })).text).toBe("b\n");
    expect((await inner.call("Exec", { object, command: ["cat", "-"], stdin: "in" })).stdout).toBe("in");
    const patch = JSON.stringify({ metadata: { labels: { app: "box" }, finalizers: ["example.com/keep"] } });
    expect((await inner.call("PatchObject", { object, patch })).object).toContain('"app":"box"');
    expect(
      (await inner.call("WaitAll", { kind: "pods", until: "ready", labels: "app=box", count: 1 })).objects,
    ).toHaveLength(1);
    await expect(inner.call("ScaleObject", { object, replicas: 0 })).rejects.toThrow("cannot be scaled");
    expect((await inner.call("PortForward", { object, port: "80" })).port).toBeGreaterThan(0);
    await inner.call("Load", {
      manifests: JSON.stringify({
        apiVersion: "v1",
        kind: "Pod",
        metadata: { name: "a" },
        spec: { ...spec, nodeSelector: { disk: "none" } },
      }),
    });
    await inner.call("Wait", { object: "pod/a", until: "condition=PodScheduled=False", within: "60s" });
    expect((await inner.call("Diagnose", {})).text).toContain("a is not scheduled");
    await inner.call("DeleteObject", { object, noWait: true });
    expect(JSON.parse((await inner.call("GetObject", { object })).object).metadata.deletionTimestamp).toBeDefined();
  });
});

describe("gRPC authorization and errors", () => {
  it.each<[string, string, Json, string, number, string]>([
    ["an invalid token", "GetClock", {}, "wrong", status.UNAUTHENTICATED, "Unauthorized"],
    [
      "a call without a token",
      "GetClock",
      {},
      "",
      status.PERMISSION_DENIED,
      'forbidden: User "system:anonymous" cannot get path "/mockube/clock"',
    ],
    [
      "a non-admin token",
      "CreateFork",
      {},
      "janes",
      status.PERMISSION_DENIED,
      'forbidden: User "jane" cannot post path "/mockube/forks"',
    ],
    ["an unknown fork", "DeleteFork", { id: "none" }, "", status.NOT_FOUND, 'forks.mockube.dev "none" not found'],
    ["a missing field", "SaveSnapshot", {}, "", status.INVALID_ARGUMENT, "parameter name is required"],
    [
      "an invalid fault",
      "AddFault",
      { error: 200 },
      "",
      status.INVALID_ARGUMENT,
      "error must be a whole number, from 400 to 599",
    ],
  ])("rejects %s", async (title, method, fields, token, code, details) => {
    const client = title.includes("token") ? clientOf(`127.0.0.1:${server.cluster.controlPort}`, token) : control;
    await expect(client.call(method, fields)).rejects.toMatchObject({ code, details });
  });
  it("returns ALREADY_EXISTS for a duplicate snapshot name", async () => {
    await control.call("SaveSnapshot", { name: "twice" });
    await expect(control.call("SaveSnapshot", { name: "twice" })).rejects.toMatchObject({
      code: status.ALREADY_EXISTS,
    });
  });
  it("audits a call like the equivalent HTTP request", async () => {
    const lines = new Promise<Json>((resolve) => {
      const stream = control.stream("WatchRequests");
      stream.on("error", () => {});
      stream.on("data", (event: Json) => {
        if (!event.uri.startsWith("/mockube/why")) return;
        stream.cancel();
        resolve(event);
      });
      stream.once("metadata", () => void control.call("Why", { object: "pod/nobody" }).catch(() => {}));
    });
    expect(await lines).toMatchObject({
      uri: "/mockube/why?object=pod%2Fnobody",
      verb: "get",
      user: "admin",
      code: 404,
    });
  });
});
