import { createSocket } from "node:dgram";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Cluster, startCluster } from "../../../cluster/index.js";

const AGNHOST = "registry.k8s.io/e2e-test-images/agnhost:2.57";
const pod = (name: string, container: object, more: object = {}) => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name, labels: { app: name } },
  spec: { ...more, containers: [{ name, ...container }] },
});
const service = {
  apiVersion: "v1",
  kind: "Service",
  metadata: { name: "web" },
  spec: { selector: { app: "web" }, ports: [{ port: 80 }] },
};
const TOOLS = { image: "nicolaka/netshoot", command: ["sleep", "infinity"] };

/** Starts a cluster that serves `page`. The seed gives every cluster the same pod IPs. */
async function start(page: string): Promise<Cluster> {
  const cluster = await startCluster({ nodes: 1, environment: "kind", seed: 1 });
  await cluster.apply([service, pod("web", { image: "nginx" })]);
  await cluster.wait("pod/web", "ready");
  await cluster.apply([pod("tools", TOOLS), pod("host", TOOLS, { hostNetwork: true })]);
  for (const name of ["tools", "host"] as const) await cluster.wait(`pod/${name}`, "ready");
  await write(cluster, page);
  return cluster;
}
const write = (cluster: Cluster, page: string) =>
  cluster.exec("pod/web", ["sh", "-c", `echo ${page} > /usr/share/nginx/html/index.html`]);
const run = (cluster: Cluster, script: string, name = "tools") => cluster.exec(`pod/${name}`, ["sh", "-c", script]);

let clusters: Cluster[];
beforeAll(async () => {
  clusters = await Promise.all(["one", "two"].map(start));
});
afterAll(async () => {
  for (const cluster of clusters ?? []) await cluster.stop();
});

describe("pod network", () => {
  it("isolates two clusters that use the same pod IPs", async () => {
    const address = (await clusters[0].get("pod/web")).status?.podIP;
    expect((await clusters[1].get("pod/web")).status?.podIP).toBe(address);
    const pages = (host = "") =>
      Promise.all(clusters.map(async (cluster) => (await run(cluster, `curl -s ${host}`)).stdout));
    expect([await pages("web"), await pages(address)]).toEqual(Array(2).fill(["one\n", "two\n"]));
    await clusters[1].client
      .resource({ group: "", version: "v1", resource: "pods" })
      .delete("default", "web", { gracePeriodSeconds: 0 });
    // The container outlives a forced deletion for a moment.
    await expect.poll(async () => (await run(clusters[1], `curl -s -m 2 ${address}`)).stdout).toBe("");
    expect((await run(clusters[0], `curl -s ${address}`)).stdout).toBe("one\n");
  });

  it("isolates forks from each other and from their origin", async () => {
    const forks = await Promise.all([clusters[0].fork(), clusters[0].fork()]);
    try {
      for (const [i, fork] of forks.entries()) await write(fork, `fork-${i}`);
      const pages = await Promise.all(
        [...forks, clusters[0]].map(async (cluster) => (await run(cluster, "curl -s web")).stdout),
      );
      expect(pages).toEqual(["fork-0\n", "fork-1\n", "one\n"]);
    } finally {
      for (const fork of forks) await fork.stop();
    }
  });

  it("does not let pods reach the host's loopback ports", async () => {
    const met: string[] = [];
    const [http, udp] = [createServer((_, response) => void response.end("the machine")), createSocket("udp4")];
    http.on("connection", () => met.push("tcp"));
    udp.on("message", () => met.push("udp"));
    await Promise.all([
      new Promise<void>((resolve) => http.listen(0, "127.0.0.1", resolve)),
      new Promise<void>((resolve) => udp.bind(0, "127.0.0.1", resolve)),
    ]);
    const [port, datagrams] = [(http.address() as AddressInfo).port, udp.address().port];
    try {
      for (const name of ["tools", "host"])
        for (const host of ["127.0.0.1", "localhost"])
          for (const script of [
            `curl -s -m 1 ${host}:${port}`,
            `curl -sk -m 1 https://${host}:${port}`,
            `wget -qO- -T 1 ${host}:${port}`,
            `echo | nc -w 1 ${host} ${port}`,
            `echo | nc -u -w 1 ${host} ${datagrams}`,
          ])
            expect([script, (await run(clusters[0], script, name)).stdout]).toEqual([script, ""]);
      expect(met).toEqual([]);
    } finally {
      http.close();
      udp.close();
    }
  });

  it("serves DNS at the kube-dns Service over UDP and TCP", async () => {
    for (const flags of ["-zvu", "-zv"])
      expect(await run(clusters[0], `nc ${flags} kube-dns.kube-system 53`)).toMatchObject({ code: 0 });
    expect((await run(clusters[0], "dig +short web.default.svc.cluster.local @kube-dns.kube-system")).stdout).toMatch(
      /^10\.96\.\d+\.\d+\n$/,
    );
  });
  it("routes UDP through a Service", async () => {
    const udp = {
      apiVersion: "v1",
      kind: "Service",
      metadata: { name: "udp" },
      spec: { selector: { app: "udp" }, ports: [{ port: 53, targetPort: 8081, protocol: "UDP" }] },
    };
    await clusters[0].apply([udp, pod("udp", { image: AGNHOST, args: ["netexec"] })]);
    await clusters[0].wait("pod/udp", "ready");
    await clusters[0].settle();
    expect((await run(clusters[0], "echo hostname | nc -u -w 1 udp 53")).stdout).toBe("udp");
  });
});
