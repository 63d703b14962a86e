import { X509Certificate } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { get } from "node:https";
import os from "node:os";
import path from "node:path";
import { afterEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { type Cluster, type ClusterOptions, manualClock, startCluster } from "../../../cluster/index.js";
import { ControlClient } from "../../support/control.js";
import { HttpClient } from "../../support/http.js";
import { certificateRequest } from "../../support/pki.js";

const LONG_AGO = "2020-01-02T03:04:05.678Z";
const POD_SPEC = { containers: [{ name: "c", image: "nginx" }] };
const POD = { apiVersion: "v1", kind: "Pod", metadata: { name: "a" }, spec: POD_SPEC };

afterEach(() => void vi.unstubAllEnvs());

async function start(options: ClusterOptions = {}): Promise<Cluster> {
  const cluster = await startCluster({ nodes: 1, clock: "manual", ...options });
  onTestFinished(() => cluster.stop());
  return cluster;
}

function connect(cluster: { url: string; ca: string; token: string }): HttpClient {
  const client = new HttpClient(cluster.url, cluster);
  onTestFinished(() => client.close());
  return client;
}

const reportOf = (cluster: Cluster): Promise<string> => cluster.diagnose({ failure: "failed" });

async function play(cluster: Cluster) {
  const [{ metadata }] = await cluster.apply(POD);
  await cluster.wait("pod/a", "ready");
  const { stdout } = await cluster.exec("pod/a", ["cat", "/proc/sys/kernel/random/uuid"]);
  return { uid: metadata.uid, stdout, now: cluster.clock.now() };
}

describe("MOCKUBE_REPLAY", () => {
  it("repeats a fork without the forks that came before it", async () => {
    const base = await start();
    await base.time.advance(1000);
    await play(await base.fork());
    const fork = await base.fork();
    const original = await play(fork);
    expect(await fork.diagnose()).toBe("");
    vi.stubEnv("MOCKUBE_REPLAY", (await reportOf(fork)).split("MOCKUBE_REPLAY=")[1]);

    const replayed = await start();
    await replayed.time.advance(1000);
    expect(await play(await replayed.fork())).toEqual(original);
  });

  it("issues working tokens and certificates years later, which expire on the cluster's clock", async () => {
    vi.stubEnv("MOCKUBE_REPLAY", `7@${LONG_AGO}`);
    const cluster = await (await start()).fork();
    expect((await play(cluster)).now).toBe(Date.parse(LONG_AGO));
    const script = `cd /var/run/secrets/kubernetes.io/serviceaccount
      curl -sS --cacert ca.crt -H "Authorization: Bearer $(cat token)" https://kubernetes.default/api`;
    expect((await cluster.exec("pod/a", ["sh", "-c", script])).stdout).toContain("APIVersions");

    const { key, request } = certificateRequest("CN=jane");
    const signerName = "kubernetes.io/kube-apiserver-client";
    const [csr] = await cluster.apply({
      apiVersion: "certificates.k8s.io/v1",
      kind: "CertificateSigningRequest",
      metadata: { name: "jane" },
      spec: { request, signerName, usages: ["client auth"], expirationSeconds: 600 },
    });
    await connect(cluster).request("PUT", "/apis/certificates.k8s.io/v1/certificatesigningrequests/jane/approval", {
      body: { ...csr, status: { conditions: [{ type: "Approved", status: "True" }] } },
    });
    const { status } = await cluster.wait("csr/jane", (object) => Boolean(object.status?.certificate));
    const users = [{ key, cert: atob(status?.certificate ?? "") }, cluster.user({ name: "joe", seconds: 600 })];
    for (const { cert } of users) expect(Date.parse(new X509Certificate(cert).validTo)).toBeGreaterThan(Date.now());

    const statusFor = (user: (typeof users)[number]) =>
      new Promise((resolve, reject) => {
        const options = { ca: cluster.ca, cert: user.cert, key: user.key, agent: false };
        get(`${cluster.url}/api`, options, (response) => resolve(response.resume().statusCode)).on("error", reject);
      });
    expect(await Promise.all(users.map(statusFor))).toEqual([200, 200]);
    await cluster.time.advance(602_000);
    expect(await Promise.all(users.map(statusFor))).toEqual([401, 401]);
  });

  it("gives way to the seed option and to the caller's own clock", async () => {
    vi.stubEnv("MOCKUBE_REPLAY", "7@2020-01-02T03:04:05Z");
    expect(await reportOf(await start({ seed: 8 }))).toContain("MOCKUBE_REPLAY=8@2020-01-02T03:04:05.000Z");
    expect(await reportOf(await start({ clock: manualClock(1e12) }))).toContain(
      "start its clock with manualClock(1000000000000), and set MOCKUBE_REPLAY=7@",
    );
  });

  it("leaves running clocks and existing clusters alone", async () => {
    const state = mkdtempSync(path.join(os.tmpdir(), "mockube-replay-"));
    onTestFinished(() => rmSync(state, { recursive: true, force: true }));
    await (await start({ state, controllers: false })).stop();
    vi.stubEnv("MOCKUBE_REPLAY", `7@${LONG_AGO}`);
    for (const options of [{ state }, { clock: "real" }, { clock: "skipping" }] as const) {
      const cluster = await start({ ...options, controllers: false });
      expect(cluster.clock.now()).toBeGreaterThan(Date.parse("2021"));
      expect(await reportOf(cluster)).not.toContain("MOCKUBE_REPLAY");
    }
  });

  it.each(["7", `@${LONG_AGO}`, `4294967296@${LONG_AGO}`, "7@2020-02-30T00:00:00Z", "7@2020-01-02T03:04:05"])(
    "rejects %s",
    async (value) => {
      vi.stubEnv("MOCKUBE_REPLAY", value);
      await expect(start()).rejects.toThrow(new RegExp(`^MOCKUBE_REPLAY must be a seed .* but is "${value}"`));
    },
  );
});

describe("a fork", () => {
  it("makes the choices of its own seed, and never repeats its origin's UIDs", async () => {
    const base = await start({ seed: 0 });
    const first = await play(await base.fork({ seed: 0 }));
    expect(await play(await base.fork({ seed: 0 }))).toEqual(first);
    for (const options of [{ seed: 1 }, {}]) {
      const { uid, stdout } = await play(await base.fork(options));
      expect(uid).not.toBe(first.uid);
      expect(stdout).not.toBe(first.stdout);
    }
    const fork = await base.fork({ seed: 0 });
    expect((await play(await fork.fork({ seed: 0 }))).uid).not.toBe(first.uid);
    expect(() => base.fork({ seed: 0.5 })).toThrow("fork: seed must be a non-negative integer, not 0.5");
  });

  it("takes its seed over HTTP and gRPC", async () => {
    const base = await start({ control: { port: 0 } });
    const grpc = new ControlClient(`127.0.0.1:${base.controlPort}`, base.ca, base.token);
    onTestFinished(() => grpc.close());
    const post = (seed: string) => connect(base).request("POST", `/mockube/forks?seed=${seed}`);
    const [expected] = await (await base.fork({ seed: 0 })).apply(POD);
    for (const fork of [(await post("0")).body, await grpc.call("CreateFork", { seed: 0 })]) {
      const { body } = await connect(fork).request("POST", "/api/v1/namespaces/default/pods", { body: POD });
      expect(body.metadata.uid).toBe(expected.metadata.uid);
    }
    expect((await post("x")).body.message).toBe("seed must be a non-negative integer");
  });

  it("of the control API waits until its origin has reacted to the setup", async () => {
    const base = await start();
    const client = connect(base);
    await client.get("/mockube/forks");
    const template = { metadata: { labels: { a: "b" } }, spec: POD_SPEC };
    const spec = { replicas: 20, selector: { matchLabels: { a: "b" } }, template };
    await base.apply({ apiVersion: "apps/v1", kind: "StatefulSet", metadata: { name: "a" }, spec });
    const { body: fork } = await client.request("POST", "/mockube/forks");
    expect((await base.get("statefulset/a")).status?.readyReplicas).toBe(20);
    expect((await connect(fork).get("/api/v1/namespaces/default/pods")).body.items).toHaveLength(20);
  });
});
