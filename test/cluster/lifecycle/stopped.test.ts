import { expect, it } from "vitest";
import { type Cluster, type ClusterMethods, startCluster } from "../../../cluster/index.js";
import { expectStopToRejectPendingCalls } from "../methods/pending-calls.js";

const MAP = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "settings" } };

const methods = (cluster: Cluster): Record<keyof ClusterMethods, () => Promise<unknown>> => ({
  apply: () => cluster.apply(MAP),
  wait: () => cluster.wait(MAP, "created"),
  get: () => cluster.get(MAP),
  list: () => cluster.list("pods"),
  patch: () => cluster.patch(MAP, {}),
  scale: () => cluster.scale("deploy/web", 1),
  delete: () => cluster.delete(MAP),
  logs: () => cluster.logs("pod/web"),
  exec: () => cluster.exec("pod/web", ["true"]),
  fetch: () => cluster.fetch("http://web"),
  portForward: () => cluster.portForward("pod/web", 80),
  events: () => cluster.events(),
  diagnose: () => cluster.diagnose(),
  check: () => cluster.check(),
});

it("rejects every call on a stopped cluster or fork", async () => {
  const origin = await startCluster({ nodes: 1, dnsPort: false, clock: "manual" });
  await origin.apply(MAP);
  for (const cluster of [await origin.fork(), origin]) {
    const snapshot = await cluster.snapshot();
    const maps = cluster.client.resource({ group: "", version: "v1", resource: "configmaps" });
    const nodeFault = await cluster.fault({ node: "node-0" });
    const fault = cluster.fault({ error: 500 });
    await cluster.stop();
    const calls = [
      ...Object.values(methods(cluster)),
      () => cluster.logs("pod/web", { follow: true }).next(),
      () => cluster.why(MAP),
      () => cluster.settle(),
      () => cluster.fork(),
      () => cluster.fault({ node: "node-0" }),
      () => cluster.snapshot(),
      () => cluster.restore(snapshot),
      () => cluster.time.advance(1),
      () => cluster.time.settle(),
      () => maps.get("default", "settings"),
    ];
    for (const call of calls) await expect(call(), String(call)).rejects.toThrow("this cluster has stopped");
    const syncCalls = [() => cluster.user({ name: "jane" }), () => cluster.fault({ error: 500 }), cluster.requests];
    for (const call of syncCalls) expect(call).toThrow("this cluster has stopped");
    // cleanup code may run in any order
    await fault.end();
    await nodeFault.end();
    await cluster.stop();
  }
});

it.each(["cluster", "fork"])("stopping a cluster rejects the pending calls of the %s", async (subject) => {
  const origin = await startCluster({ nodes: 1, dnsPort: false, requests: true });
  await expectStopToRejectPendingCalls(subject === "fork" ? await origin.fork() : origin, origin.stop);
});

it("stopping a cluster rejects a pending advance of its clock, and lets a write in flight finish", async () => {
  const cluster = await startCluster({ nodes: 1, dnsPort: false, clock: "manual" });
  const maps = cluster.client.resource({ group: "", version: "v1", resource: "configmaps" });
  const [advance, write] = await Promise.allSettled([
    cluster.time.advance(60_000),
    maps.create("default", MAP),
    cluster.stop(),
  ]);
  expect(advance).toMatchObject({ reason: { message: "this cluster has stopped" } });
  expect(write).toMatchObject({ value: MAP });
});
