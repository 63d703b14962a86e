import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import request from "supertest";
import { describe, expect, it, onTestFinished } from "vitest";
import { readKubeconfig } from "../../../client/kubeconfig/server-access.js";
import { connect, requireSuccess } from "../../../client/remote/cluster-api.js";
import { type Cluster, type ClusterOptions, manualClock, startCluster } from "../../../cluster/index.js";

const SYSTEM = { namespace: "kube-system" };

async function start(options: ClusterOptions = {}): Promise<Cluster> {
  const cluster = await startCluster({ environment: "kind-full", nodes: 1, ...options });
  onTestFinished(() => cluster.stop());
  return cluster;
}

function createFolder(): string {
  const folder = mkdtempSync(path.join(tmpdir(), "mockube-addons-"));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** Returns the user of a kubeconfig's client certificate, after checking that it may read Secrets. */
async function logIn(file: string): Promise<string> {
  const { url, ca = "", cert = "", key = "", token } = await readKubeconfig(file);
  expect(token).toBeUndefined();
  const agent = request.agent(url).ca(ca).cert(cert).key(key);
  await agent.get("/api/v1/secrets").expect(200);
  const { body } = await agent.post("/apis/authentication.k8s.io/v1/selfsubjectreviews").send({});
  return body.status.userInfo.username;
}

describe("the kind-full environment", () => {
  it.each<ClusterOptions>([
    { pace: "real", clock: "manual" },
    { strict: true, kubernetesVersion: "1.34" },
    { containers: "opaque" },
  ])("is ready when its system pods are, with %j", async (options) => {
    const cluster = await start(options);
    expect((await cluster.get("deploy/coredns", SYSTEM)).status?.readyReplicas).toBe(2);
    expect((await cluster.get("ds/kube-proxy", SYSTEM)).status?.numberReady).toBe(1);
    expect((await cluster.get("endpoints/kube-dns", SYSTEM)).subsets?.[0].addresses).toHaveLength(2);
    expect(await cluster.logs("ds/kube-proxy", SYSTEM)).toContain("built into mockube");
    expect(await cluster.logs("deploy/coredns", SYSTEM)).toContain("CoreDNS");
    expect(await cluster.diagnose()).toBe("");
  });

  it("has kind's StorageClass and no metrics API, and starts without nodes", async () => {
    const cluster = await start({ nodes: 0 });
    expect((await cluster.get("sc/standard")).provisioner).toBe("rancher.io/local-path");
    await request(cluster.app).get("/apis/metrics.k8s.io/v1beta1/nodes").expect(404);
    await expect(cluster.get("clusterrole/system:aggregated-metrics-reader")).rejects.toMatchObject({ code: 404 });
  });

  it("logs in as kubernetes-admin, also in a fork and at any cluster time", async () => {
    const cluster = await start({ clock: manualClock(Date.UTC(2001, 0)) });
    expect(await logIn(cluster.kubeconfigFile)).toBe("kubernetes-admin");
    expect(await logIn((await cluster.fork()).kubeconfigFile)).toBe("kubernetes-admin");
    const { body } = await request(cluster.app).post("/mockube/forks");
    expect(body.kubeconfig).toContain("client-key-data");
  });

  it("keeps its kubeconfig entry, and deleted add-ons deleted, after a restart", async () => {
    const folder = createFolder();
    const options = { state: path.join(folder, "state"), kubeconfig: path.join(folder, "config") };
    const first = await start(options);
    await first.delete("ds/kube-proxy", SYSTEM);
    await first.delete("clusterrolebinding/kubeadm:cluster-admins");
    const api = await connect(options.kubeconfig);
    await expect(requireSuccess(api.request("POST", "/mockube/check"))).rejects.toThrow(
      /needs the built-in ClusterRoleBinding kubeadm:cluster-admins .* start it again/,
    );
    await first.stop();
    const second = await start(options);
    expect(await second.list("ds", SYSTEM)).toEqual([]);
    expect(await logIn(options.kubeconfig)).toBe("kubernetes-admin");
    await second.stop();
    rmSync(options.state, { recursive: true });
    await start({ kubeconfig: options.kubeconfig });
    expect(readFileSync(options.kubeconfig, "utf8").match(/client-key-data/g)).toHaveLength(1);
  });

  it("leaves DNS and the nodes' ports to the built-in servers", async () => {
    const cluster = await start();
    const containers = [{ name: "shell", image: "busybox", command: ["sleep", "3600"] }];
    await cluster.apply({ apiVersion: "v1", kind: "Pod", metadata: { name: "shell" }, spec: { containers } });
    const { status } = await cluster.wait("pod/shell", "ready");
    const run = async (script: string) => (await cluster.exec("pod/shell", ["sh", "-c", `${script} 2>&1`])).stdout;
    expect(await run("nslookup missing.test 10.96.0.10")).toContain("NXDOMAIN");
    expect(await run(`wget -qO- ${status?.hostIP}:10256/healthz`)).toContain("lastUpdated");
    expect(await run(`wget -qO- ${status?.hostIP}:1234`)).toContain("refused");
  });
});
