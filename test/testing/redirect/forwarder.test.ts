import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import https from "node:https";
import { PassThrough } from "node:stream";
import { text } from "node:stream/consumers";
import { CoreV1Api, Exec, KubeConfig, makeInformer } from "@kubernetes/client-node";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { WebSocket } from "ws";
import { renderKubeconfig } from "../../../client/kubeconfig/render.js";
import { type Cluster, startCluster } from "../../../cluster/index.js";
import { type Forwarder, startForwarder } from "../../../testing/redirect/forwarder.js";

const CONFIGMAPS = "/api/v1/namespaces/default/configmaps";
const settings = (color: string) => ({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a" }, data: { color } });

let origin: Cluster;
let forwarder: Forwarder;
let agent: https.Agent;
let config: KubeConfig;
let defaultStarts: number;

beforeAll(async () => {
  origin = await startCluster({ nodes: 1 });
  await origin.settle();
});
afterAll(() => origin.stop());
beforeEach(async () => {
  defaultStarts = 0;
  forwarder = await startForwarder(() => {
    defaultStarts++;
    return origin.fork();
  });
  agent = new https.Agent({ keepAlive: true, ca: forwarder.endpoint.ca });
  config = new KubeConfig();
  config.loadFromString(renderKubeconfig({ ...forwarder.endpoint, server: forwarder.endpoint.url }));
});
afterEach(() => {
  agent.destroy();
  forwarder.close();
});

async function serve(cluster: Cluster, delayed = false): Promise<Cluster> {
  const { url, ca, token } = cluster;
  expect(await forwarder.select({ serve: "cluster", url, ca, token, delayed })).toEqual({});
  return cluster;
}
const beginTest = async (): Promise<Cluster> => serve(await origin.fork());
async function endTest(cluster: Cluster): Promise<void> {
  await forwarder.select({ serve: "nothing", reason: "no test runs" });
  await cluster.stop();
}

async function open(path: string, body?: object, extraHeaders = {}) {
  const { url, token } = forwarder.endpoint;
  const headers = { authorization: `Bearer ${token}`, "content-type": "application/json", ...extraHeaders };
  const request = https.request(url + path, { agent, headers, method: body ? "POST" : "GET" });
  const [response] = (await once(request.end(JSON.stringify(body)), "response")) as [IncomingMessage];
  return { request, response };
}
async function send(...args: Parameters<typeof open>) {
  const { request, response } = await open(...args);
  return { code: response.statusCode, body: JSON.parse(await text(response)), isReused: request.reusedSocket };
}

async function startInformer() {
  const core = config.makeApiClient(CoreV1Api);
  const informer = makeInformer(config, CONFIGMAPS, () => core.listNamespacedConfigMap({ namespace: "default" }));
  await informer.start();
  onTestFinished(() => informer.stop());
  return () => informer.get("a", "default")?.data?.color;
}

describe("the forwarder", () => {
  it("starts the default cluster once, at the first request", async () => {
    expect(defaultStarts).toBe(0);
    await Promise.all([send(CONFIGMAPS, settings("red")), send("/version")]);
    await beginTest();
    await forwarder.select({ serve: "default" });
    expect((await send(`${CONFIGMAPS}/a`)).code).toBe(200);
    expect(defaultStarts).toBe(1);
  });

  it("serves a request that a module began on import, although a test without a cluster follows at once", async () => {
    const sending = send(CONFIGMAPS, settings("red"));
    await forwarder.select({ serve: "nothing", reason: "no test runs" });
    expect((await sending).code).toBe(201);
  });

  it("takes the first write of a test over the last test's connection", async () => {
    const first = await beginTest();
    await send(CONFIGMAPS, settings("red"));
    await endTest(first);
    const second = await beginTest();
    expect(await send(CONFIGMAPS, settings("blue"))).toMatchObject({ code: 201, isReused: true });
    expect(second.requests().map(({ verb }) => verb)).toEqual(["create"]);
  });

  it("leaves other credentials to the cluster", async () => {
    await beginTest();
    expect((await send(CONFIGMAPS, undefined, { authorization: "Bearer wrong" })).code).toBe(401);
    expect((await send(CONFIGMAPS, undefined, { authorization: "" })).code).toBe(403);
  });

  it("refuses reads and writes with the reason", async () => {
    await endTest(await beginTest());
    const refusal = { code: 403, body: { message: "mockube: no test runs" } };
    expect([await send(CONFIGMAPS), await send(CONFIGMAPS, settings("red"))]).toMatchObject([refusal, refusal]);
  });

  it("holds a request until a delayed selection takes effect", async () => {
    const base = await serve(await origin.fork(), true);
    await send(CONFIGMAPS, settings("red"));
    expect((await base.get("configmap/a")).data).toEqual({ color: "red" });
  });

  it("refuses writes between tests, but serves reads", async () => {
    const { url, ca, token } = await beginTest();
    await forwarder.select({ serve: "later" });
    const early = send(CONFIGMAPS, settings("red"));
    await forwarder.select({ serve: "cluster", url, ca, token, betweenTests: true });
    expect(await early).toMatchObject({ code: 403, body: { message: expect.stringContaining("between tests") } });
    expect((await send(`${CONFIGMAPS}/a`)).code).toBe(404);

    await forwarder.select({ serve: "cluster", url, ca, token });
    expect((await send(CONFIGMAPS, settings("red"))).code).toBe(201);
  });

  it("passes on an oversized body's refusal, and lets the client finish sending", async () => {
    await beginTest();
    // A timer resets the connection soon after the response. On a busy machine, the client would still be sending.
    vi.useFakeTimers({ toFake: ["setTimeout"] });
    onTestFinished(() => void vi.useRealTimers());
    const { request, response } = await open(CONFIGMAPS, settings("x".repeat(16 << 20)));
    const [body] = await Promise.all([text(response), once(request, "close")]);
    expect([response.statusCode, JSON.parse(body).code]).toEqual([413, 413]);
  });

  it("passes on a reset, and the end of the cluster", async () => {
    const cluster = await beginTest();
    cluster.fault({ reset: true, times: 1 });
    await expect(send(CONFIGMAPS)).rejects.toMatchObject({ code: "ECONNRESET" });
    await cluster.stop();
    await expect.poll(() => send(CONFIGMAPS)).toMatchObject({ code: 502 });
  });

  it("expires a watch when the next cluster is served", async () => {
    const first = await beginTest();
    const watch = `${CONFIGMAPS}?watch=1&resourceVersion=${(await send(CONFIGMAPS)).body.metadata.resourceVersion}`;
    const { url, ca, token } = forwarder.endpoint;
    const webSocket = new WebSocket(url + watch, { ca, origin: url, headers: { authorization: `Bearer ${token}` } });
    await once(webSocket, "open");
    const { response } = await open(watch);
    const ends = Promise.all([text(response), once(webSocket, "message"), once(webSocket, "close")]);
    await endTest(first);
    // This one resumes between the tests.
    const resumed = send(watch);
    await beginTest();

    const [stream, [message], [closeCode]] = await ends;
    for (const event of [JSON.parse(stream), JSON.parse(message), (await resumed).body])
      expect(event).toMatchObject({ type: "ERROR", object: { code: 410, reason: "Expired" } });
    expect(closeCode).toBe(1000);
  });

  it("ends a watch at its timeout while no cluster is served", async () => {
    const cluster = await beginTest();
    const { response } = await open("/api/v1/secrets?watch=1&timeoutSeconds=1");
    await endTest(cluster);
    expect(await text(response)).toBe("");
  });

  it("keeps an informer current through tests that make the same writes, or none", async () => {
    let cluster = await beginTest();
    const cachedColor = await startInformer();
    for (const color of ["red", "green", "blue"]) {
      await cluster.apply(settings(color));
      await expect.poll(cachedColor).toBe(color);
      await endTest(cluster);
      cluster = await beginTest();
    }
    await endTest(cluster);
    expect((await send(CONFIGMAPS)).code).toBe(403);
    await (await beginTest()).apply(settings("white"));
    await expect.poll(cachedColor).toBe("white");
  });

  it("updates an informer whose object has the same version in an unrelated cluster", async () => {
    const clusters = await Promise.all([1, 2].map(() => startCluster({ nodes: 0, clock: "manual" })));
    onTestFinished(async () => void (await Promise.all(clusters.map((cluster) => cluster.stop()))));
    await Promise.all(clusters.map((cluster) => cluster.settle()));
    const [[red], [blue]] = [await clusters[0].apply(settings("red")), await clusters[1].apply(settings("blue"))];
    expect(blue.metadata.resourceVersion).toBe(red.metadata.resourceVersion);

    await serve(clusters[0]);
    const cachedColor = await startInformer();
    await serve(clusters[1]);
    await expect.poll(cachedColor).toBe("blue");
  });

  it("carries an exec in a renumbered cluster, whose snapshots and forks still work", async () => {
    await send("/version");
    const cluster = await beginTest();
    const empty = await cluster.snapshot();
    await cluster.apply(
      "{ apiVersion: v1, kind: Pod, metadata: { name: p }, spec: { containers: [{ name: c, image: nginx }] } }",
    );
    await cluster.wait("pod/p", "ready");
    const stdout = new PassThrough();
    await new Exec(config).exec("default", "p", "c", ["hostname"], stdout, null, null, false);
    expect(String(await once(stdout, "data"))).toBe("p\n");

    await cluster.restore(empty);
    expect(await (await cluster.fork()).list("pods")).toEqual([]);
  });
});
