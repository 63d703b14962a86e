import { Resolver } from "node:dns/promises";
import { cpSync, writeFileSync } from "node:fs";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { startCluster } from "../../../cluster/index.js";
import { openStore } from "../../../storage/index.js";
import { scratch } from "../../storage/helpers.js";

const folder = scratch();
afterAll(() => folder.remove());

const deployment = (name: string) => ({
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name },
  spec: {
    selector: { matchLabels: { name } },
    template: { metadata: { labels: { name } }, spec: { containers: [{ name, image: "nginx" }] } },
  },
});

/** Copies a state folder that has a Deployment and enough pods to trigger a deferred start. */
function largeState(name: string): string {
  cpSync(folder.path("made"), folder.path(name), { recursive: true });
  return folder.path(name);
}

beforeAll(async () => {
  const state = folder.path("made");
  const first = await startCluster({ state });
  await first.apply(deployment("old"));
  await first.wait("deployment/old", "ready");
  await first.apply({
    apiVersion: "v1",
    kind: "Service",
    metadata: { name: "old" },
    spec: { selector: { name: "old" }, ports: [{ port: 80 }] },
  });
  await first.apply({ apiVersion: "v1", kind: "Endpoints", metadata: { name: "left" } });
  await first.stop();
  const store = openStore({ file: path.join(state, "store.db") });
  const ended = (name: string, revision: number): string =>
    JSON.stringify({
      metadata: { name, namespace: "kube-public", uid: name, resourceVersion: String(revision) },
      spec: { containers: [{ name: "a", image: "a" }] },
      status: { phase: "Succeeded" },
    });
  const names = Array.from({ length: 10_000 }, (_, i) => `ended-${i}`);
  await Promise.all(
    names.map((name) =>
      store.write(`/registry/pods/kube-public/${name}`, () => ({
        action: "put",
        encode: (at) => ({ bytes: ended(name, at) }),
      })),
    ),
  );
  await store.close();
});

describe("restart of a large cluster", () => {
  it("serves requests before the controllers start, which then catch up", async () => {
    const cluster = await startCluster({ state: largeState("used") });
    try {
      await cluster.apply(deployment("new"));
      expect((await cluster.get("deployment/new")).status?.replicas).toBeUndefined();
      await cluster.settle();
      expect((await cluster.get("deployment/new")).status?.readyReplicas).toBe(1);
      expect((await cluster.get("deployment/old")).status?.readyReplicas).toBe(1);
    } finally {
      await cluster.stop();
    }
  });

  it("assigns a new pod its node's host IP and pod CIDR before the kubelets have synced", async () => {
    const cluster = await startCluster({ state: largeState("addresses") });
    try {
      const node = await cluster.get("node/node-2");
      await cluster.apply({
        apiVersion: "v1",
        kind: "Pod",
        metadata: { name: "a" },
        spec: { nodeName: "node-2", containers: [{ name: "a", image: "nginx" }] },
      });
      await cluster.wait("pod/a", "ready");
      const { hostIP, podIP = "" } = (await cluster.get("pod/a")).status ?? {};
      expect([hostIP, podIP.replace(/\d+$/, "0/24")]).toEqual([node.status?.addresses?.[0].address, node.spec.podCIDR]);
    } finally {
      await cluster.stop();
    }
  });

  it("resolves Services immediately and eventually reconciles existing objects", async () => {
    const cluster = await startCluster({ state: largeState("old") });
    try {
      const resolver = new Resolver();
      resolver.setServers([`127.0.0.1:${cluster.dnsPort}`]);
      expect(await resolver.resolve4("old.default.svc.cluster.local")).toEqual([
        (await cluster.get("service/old")).spec.clusterIP,
      ]);
      await cluster.client.resource({ group: "apps", version: "v1", resource: "deployments" }).delete("default", "old");
      await cluster.apply({
        apiVersion: "v1",
        kind: "Endpoints",
        metadata: { name: "elected", annotations: { "control-plane.alpha.kubernetes.io/leader": "a" } },
      });
      await cluster.settle();
      expect(await cluster.list("pods")).toEqual([]);
      expect((await cluster.list("endpoints")).map(({ metadata }) => metadata.name)).toEqual([
        "elected",
        "kubernetes",
        "old",
      ]);
    } finally {
      await cluster.stop();
    }
  });

  it("starts its controllers first if it imports objects that need them", async () => {
    const from = folder.path("new.json");
    const pod = {
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name: "a", namespace: "new" },
      spec: { containers: [{ name: "a", image: "nginx" }] },
    };
    writeFileSync(
      from,
      JSON.stringify({
        apiVersion: "v1",
        kind: "List",
        items: [{ apiVersion: "v1", kind: "Namespace", metadata: { name: "new" } }, pod],
      }),
    );
    const cluster = await startCluster({ state: largeState("importing"), from });
    try {
      expect((await cluster.get("pod/a", { namespace: "new" })).status?.phase).toBe("Running");
    } finally {
      await cluster.stop();
    }
  });

  it("stops cleanly before the controllers have started", async () => {
    const errors: unknown[] = [];
    const log = { debug() {}, info() {}, warn() {}, error: (...args: unknown[]) => void errors.push(args) };
    const cluster = await startCluster({ state: largeState("stopped"), log });
    const settled = expect(cluster.settle()).rejects.toThrow("this cluster has stopped");
    await cluster.stop();
    await settled;
    expect(errors).toEqual([]);
  });
});
