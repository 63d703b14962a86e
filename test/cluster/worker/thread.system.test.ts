import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { pathToFileURL } from "node:url";
import type { Worker } from "node:worker_threads";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { ThreadCluster } from "../../../cluster/index.js";
import { buildOnce } from "../../cli/mockube.js";
import { WAIT_MS } from "../../support/wait-for.js";
import { expectStopToRejectPendingCalls } from "../methods/pending-calls.js";

// worker threads need JavaScript files, so this uses the built library
let library: typeof import("../../../cluster/index.js");
let file: string;
let origin: ThreadCluster;
let worker: Worker;
beforeAll(async () => {
  file = path.join(buildOnce(), "../dist/cluster/index.js");
  library = await import(pathToFileURL(file).href);
  const began = new Promise<Worker>((resolve) => process.once("worker", resolve));
  origin = await library.startClusterInThread({ nodes: 1, clock: "manual" });
  worker = await began;
}, 180_000);
afterAll(() => origin.stop());

const POD = {
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "web" },
  spec: { containers: [{ name: "web", image: "nginx" }] },
};
const settings = (colour: string) => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name: "settings" },
  data: { colour },
});
/** Sends a request from a child process while this thread is blocked. */
const request = ({ url, token }: ThreadCluster, route: string) =>
  JSON.parse(
    execFileSync(
      process.execPath,
      [
        "-e",
        `fetch("${url}${route}", { headers: { authorization: "Bearer ${token}" } }).then((reply) => reply.text()).then(console.log)`,
      ],
      {
        encoding: "utf8",
        timeout: WAIT_MS,
        stdio: ["ignore", "pipe", "ignore"],
        env: { ...process.env, NODE_TLS_REJECT_UNAUTHORIZED: "0" },
      },
    ),
  );

describe("a cluster in a thread", () => {
  it("adds and ends a fault of the network", async () => {
    const cluster = await origin.fork();
    const fault = await cluster.fault({ partition: "node/node-0", from: "apiserver" });
    expect(await cluster.diagnose()).toContain("a partition separates node/node-0 from the API server");
    await fault.end();
    expect(await cluster.diagnose()).not.toContain("partition");
    await expect(cluster.fault({ freeze: "nope" })).rejects.toThrow('pods "nope" not found');
    await cluster.stop();
  });

  it("serves requests while the main thread is blocked", async () => {
    const cluster = await origin.fork();
    const fault = cluster.fault({ verb: "get", resource: "pods", error: 409, times: 1 });
    expect([request(cluster, "/api/v1/namespaces/default/pods/web").code, fault.hits]).toEqual([409, 1]);
    expect(request(cluster, "/api/v1/namespaces/default/pods/web").code).toBe(404);
    expect(
      cluster.requests({ verb: "get", resource: "pods" }).map(({ responseStatus }) => responseStatus?.code),
    ).toEqual([409, 404]);
    cluster.requests.clear();
    expect([cluster.requests(), cluster.requests.dropped]).toEqual([[], 0]);
    await fault.end();
    await cluster.stop();
  });
  it("supports apply, wait, list, exec, logs, events, why and user", async () => {
    const cluster = await origin.fork();
    const [created] = await cluster.apply([POD, "{ apiVersion: v1, kind: ConfigMap, metadata: { name: one } }"]);
    const pod = await cluster.wait("pod/web", "ready");
    expect(pod.status?.phase).toBe("Running");
    expect(await cluster.wait("pod/web", ({ status }) => status?.phase === "Running")).toEqual(
      await cluster.get(created),
    );
    expect((await cluster.list("pods")).map(({ metadata }) => metadata.name)).toEqual(["web"]);
    expect(await cluster.exec("pod/web", ["cat"], { stdin: Buffer.from("hello") })).toEqual({
      stdout: "hello",
      stderr: "",
      code: 0,
    });
    const log = await cluster.logs("pod/web");
    for await (const line of cluster.logs("pod/web", { follow: true })) {
      expect(log.startsWith(`${line}\n`)).toBe(true);
      break;
    }
    expect((await cluster.events("pod/web")).map(({ reason }) => reason)).toContain("Started");
    expect((await cluster.why("pod/web")).text).toContain("is ready");
    expect(cluster.user({ name: "jane" }).kubeconfig).toContain(cluster.url);
    expect(cluster.dnsPort).toBeGreaterThan(0);
    await cluster.stop();
  });
  it("supports the manual clock and snapshots", async () => {
    const cluster = await origin.fork();
    const before = cluster.time?.now() ?? 0;
    await cluster.time?.advance(60_000);
    expect(cluster.time?.now()).toBe(before + 60_000);
    await cluster.apply(settings("red"));
    const red = await cluster.snapshot();
    await cluster.apply(settings("blue"));
    const copy = await cluster.fork();
    expect((await copy.get("configmap/settings")).data).toEqual({ colour: "blue" });
    await cluster.restore(red);
    expect((await cluster.get("configmap/settings")).data).toEqual({ colour: "red" });
    await expect(copy.restore(red)).rejects.toThrow("restore expects a snapshot taken from the same cluster");
    const fault = cluster.fault({ verb: "get", error: 500 });
    await cluster.stop();
    await fault.end();
    await expect(cluster.get("configmap/settings")).rejects.toThrow("this cluster has stopped");
  });
  it("patches, scales, deletes and waits by labels", async () => {
    const cluster = await origin.fork();
    const labels = { app: "shop" };
    await cluster.apply(settings("red"));
    await cluster.patch("configmap/settings", { metadata: { labels } });
    expect(await cluster.wait("configmaps", ({ data }) => data?.colour === "red", { labels })).toHaveLength(1);
    await expect(cluster.scale("configmap/settings", 2)).rejects.toThrow("cannot be scaled");
    await cluster.delete("configmap/settings");
    expect([await cluster.list("configmaps", { labels }), await cluster.diagnose()]).toEqual([[], ""]);
    await cluster.stop();
  });
  it("reaches pods with fetch and portForward", async () => {
    const fork = await origin.fork();
    await fork.apply(POD);
    const { status } = await fork.wait("pod/web", "ready");
    expect(await (await fork.fetch(`http://${status?.podIP}`)).text()).toContain("Welcome to nginx");
    expect((await fork.fetch("https://kubernetes/version")).status).toBe(200);
    await expect(fork.fetch("http://missing")).rejects.toMatchObject({ cause: { code: "ENOTFOUND" } });
    expect((await fetch(`http://127.0.0.1:${await fork.portForward(POD, 80)}`)).status).toBe(200);
    await fork.stop();
  });

  it("passes a seed to fork(), and rejects other options", async () => {
    const uids = [];
    for (const seed of [1, 2]) {
      const seeded = await origin.fork({ seed });
      const [created] = await seeded.apply({ apiVersion: "v1", kind: "Secret", metadata: { name: "seeded" } });
      uids.push(created.metadata.uid);
      await seeded.stop();
    }
    expect(uids[0]).not.toBe(uids[1]);
    const fork: (options: object) => Promise<unknown> = origin.fork;
    await expect(fork({ clock: "manual" })).rejects.toThrow('fork has no option "clock". It has seed.');
  });
  it("stops its forks when it stops", async () => {
    const cluster = await library.startClusterInThread({ nodes: 0, dnsPort: false });
    const fork = await cluster.fork();
    const inner = await fork.fork();
    const begun = fork.fork();
    await fork.stop();
    await Promise.allSettled([begun]);
    for (const stopped of [inner, fork]) await expect(stopped.list("pods")).rejects.toThrow("this cluster has stopped");
    await expect(fork.fork()).rejects.toThrow("this cluster has stopped");
    const last = await cluster.fork();
    await Promise.all([cluster.stop(), cluster.stop()]);
    await expect(last.list("pods")).rejects.toThrow("this cluster has stopped");
    await last.stop();
  });
  it("applies file URLs, Buffers and objects with toJSON", async () => {
    const cluster = await origin.fork();
    const manifest = new URL("../../../examples/statefulset/web.yaml", import.meta.url);
    const own = { toJSON: () => settings("own") };
    const applied = await cluster.apply([manifest, Buffer.from(JSON.stringify(POD)), own]);
    expect(applied.map(({ kind }) => kind)).toEqual(["Service", "StatefulSet", "Pod", "ConfigMap"]);
    const circle: { itself?: object } = {};
    circle.itself = circle;
    await expect(cluster.apply(circle)).rejects.toThrow();
    await cluster.stop();
  });
  it("preserves error classes and the caller's stack", async () => {
    const refused = await origin.get("pod/none").catch((error) => error);
    expect(refused).toBeInstanceOf(library.ApiError);
    expect(refused).toMatchObject({ code: 404, reason: "NotFound" });
    expect(refused.stack.split("\n")[1]).toContain("thread.system.test.ts");
    const waited = await origin.wait("pod/none", "ready", { timeoutMs: 10 }).catch((error) => error);
    expect(waited).toBeInstanceOf(library.WaitError);
    expect(() => origin.requests({ verbs: "get" } as object)).toThrow(/verbs/);
    const mine = new RangeError("mine");
    await expect(
      origin.wait("namespace/default", () => {
        throw mine;
      }),
    ).rejects.toBe(mine);
  });
  it("keeps kubeconfig files readable after a fork stops", async () => {
    const cluster = await origin.fork();
    const jane = cluster.user({ name: "jane" });
    const { kubeconfigFile } = cluster;
    await cluster.stop();
    for (const file of [kubeconfigFile, jane.kubeconfigFile])
      expect(readFileSync(file, "utf8")).toContain("current-context: none-because-the-fork-has-stopped");
  });
  it("rejects a custom clock and misspelt options", async () => {
    const clock = library.manualClock(0) as unknown as "manual";
    await expect(library.startClusterInThread({ clock })).rejects.toThrow(
      "custom clocks cannot be passed to another thread",
    );
    await expect(library.startClusterInThread({ nods: 1 } as object)).rejects.toThrow(
      'startClusterInThread has no option "nods". Did you mean "nodes"?',
    );
  });
  it("rejects with the original error if the start fails", () =>
    expect(library.startClusterInThread({ port: origin.port })).rejects.toMatchObject({
      code: "EADDRINUSE",
      port: origin.port,
    }));
  it.each([
    ["normally", ""],
    ["with process.exit()", "process.exit()"],
    ["with an uncaught error", "throw new Error()"],
  ])("lets the process end %s without stop(), and leaves no folder", (_name, end) => {
    const folder = mkdtempSync(path.join(os.tmpdir(), "mockube-thread-"));
    try {
      const program = `require(${JSON.stringify(file.replace(/js$/, "cjs"))}).startClusterInThread().then(async (one) => { (await one.fork()).kubeconfigFile; console.log("up"); ${end} });`;
      const { stdout, status } = spawnSync(process.execPath, ["-e", program], {
        encoding: "utf8",
        timeout: WAIT_MS,
        env: { ...process.env, TMPDIR: folder },
      });
      expect({ stdout, status }).toEqual({ stdout: "up\n", status: end.startsWith("throw") ? 1 : 0 });
      expect(readdirSync(folder)).toEqual([]);
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  });
  it("rejects pending and later calls if the thread dies", async () => {
    const folder = path.dirname(origin.volumesDir);
    const waiting = origin.wait("pod/none", "ready");
    const ended = "the cluster's thread has exited";
    await Promise.all([expect(waiting).rejects.toThrow(ended), worker.terminate()]);
    await expect(origin.list("pods")).rejects.toThrow(ended);
    expect(() => origin.requests()).toThrow(ended);
    await origin.stop();
    expect(existsSync(folder)).toBe(false);
  });
});

it("stopping a cluster in a thread rejects its pending calls, and those of a fork", async () => {
  const cluster = await library.startClusterInThread({ nodes: 1, dnsPort: false, requests: true });
  for (const subject of [await cluster.fork(), cluster]) await expectStopToRejectPendingCalls(subject, subject.stop);
});
