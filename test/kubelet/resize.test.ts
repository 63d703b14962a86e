import { describe, expect, it } from "vitest";
import type { KubeObject } from "../../api/kinds/object.js";
import type { Fixture } from "../support/fixture.js";
import type { FakeControlPlane } from "./fake-control-plane.js";
import { onePod, PODS, restartKubelet, statusOf } from "./one-pod.js";

const both = (cpu: string, memory: string): object => ({ requests: { cpu, memory }, limits: { cpu, memory } });
const container = (resources: object, more: object = {}): object => ({ name: "c", image: "i:1", resources, ...more });
const start = (resources: object, more: object = {}): Promise<FakeControlPlane> =>
  onePod("brisk", { containers: [container(resources, more)] }, { uid: "p" }).then(settled);
const settled = async (cluster: FakeControlPlane): Promise<FakeControlPlane> => {
  await cluster.advance(2_000);
  return cluster;
};
const resize = async (cluster: FakeControlPlane, resources: object, name = "p"): Promise<void> => {
  await cluster.ctx.client.resource<Fixture>(PODS).modify("default", name, (pod) => ({
    ...pod,
    spec: { ...pod.spec, containers: [{ ...pod.spec.containers[0], resources }] },
  }));
  await cluster.settle();
};
type Condition = { type: string; reason?: string; message?: string; observedGeneration?: number };
const conditions = (cluster: FakeControlPlane, name = "p") =>
  ((cluster.store(PODS).get("default", name) as KubeObject).status.conditions as Condition[])
    .filter((c) => c.type.startsWith("PodResize"))
    .map(({ type, reason, message, observedGeneration }) =>
      [type, reason, message, observedGeneration].filter((part) => part !== undefined).join(" | "),
    );
const has = (cluster: FakeControlPlane) => {
  const [{ allocatedResources, resources, restartCount }] = statusOf(cluster).containerStatuses;
  return { promised: allocatedResources, has: resources, restartCount };
};
const resizeEvents = (cluster: FakeControlPlane, about = "p") =>
  cluster.events
    .filter((e) => e.about === `Pod/${about}` && /Resize|Killing/.test(e.reason))
    .map((e) => `${e.type} ${e.reason} ${e.message}`);
const add = async (cluster: FakeControlPlane, name: string, resources: object, spec: object = {}): Promise<void> => {
  const status = { phase: "Pending", conditions: [] };
  await cluster.add(PODS, {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, namespace: "default" },
    spec: { nodeName: "node-0", containers: [container(resources)], ...spec },
    status,
  });
  await settled(cluster);
};

describe("in-place pod resize", () => {
  it("allocates and then applies new resources without a restart", async () => {
    const cluster = await start(both("1", "1Gi"));
    await resize(cluster, both("2", "1Gi"));
    expect(conditions(cluster)).toEqual(["PodResizeInProgress | 2"]);
    expect(has(cluster)).toEqual({ promised: { cpu: "2", memory: "1Gi" }, has: both("1", "1Gi"), restartCount: 0 });
    expect(statusOf(cluster)).toMatchObject({
      observedGeneration: 2,
      allocatedResources: { cpu: "2" },
      resources: { requests: { cpu: "1" } },
    });
    await cluster.advance(1_000);
    expect(conditions(cluster)).toEqual([]);
    expect(has(cluster)).toEqual({ promised: { cpu: "2", memory: "1Gi" }, has: both("2", "1Gi"), restartCount: 0 });
    const what =
      '{"containers":[{"name":"c","resources":{"limits":{"cpu":"2","memory":"1Gi"},"requests":{"cpu":"2","memory":"1Gi"}}}],"generation":2}';
    expect(resizeEvents(cluster)).toEqual([
      `Normal ResizeStarted Pod resize started: ${what}`,
      `Normal ResizeCompleted Pod resize completed: ${what}`,
    ]);
  });

  it("restarts the container only for a resource with the RestartContainer policy", async () => {
    const cluster = await start(both("1", "1Gi"), {
      resizePolicy: [{ resourceName: "memory", restartPolicy: "RestartContainer" }],
    });
    await resize(cluster, both("2", "1Gi"));
    await cluster.advance(1_000);
    expect(has(cluster).restartCount).toBe(0);
    await resize(cluster, both("2", "2Gi"));
    await settled(cluster);
    expect(has(cluster)).toEqual({ promised: { cpu: "2", memory: "2Gi" }, has: both("2", "2Gi"), restartCount: 1 });
    expect(statusOf(cluster).containerStatuses[0].state.running).toBeDefined();
    expect(resizeEvents(cluster)).toContain("Normal Killing Container c resize requires restart");
  });

  it.each<[string, object, string]>([
    ["an init container that runs", { command: ["sleep", "600"] }, "running"],
    ["an init container that is done", { command: ["true"] }, "terminated"],
    ["a sidecar", { restartPolicy: "Always", command: ["sleep", "600"] }, "running"],
  ])("resizes %s", async (_what, more, state) => {
    const first = (resources: object) => ({ name: "i", image: "busybox:1.36", resources, ...more });
    const cluster = await onePod(
      "brisk",
      { initContainers: [first(both("1", "1Gi"))], containers: [container({})] },
      { uid: "p" },
    ).then(settled);
    const seen = () => {
      const [{ allocatedResources, resources, restartCount, ...status }] = statusOf(cluster).initContainerStatuses;
      return { promised: allocatedResources, has: resources, restartCount, state: Object.keys(status.state)[0] };
    };
    await cluster.ctx.client
      .resource<Fixture>(PODS)
      .modify("default", "p", (pod) => ({ ...pod, spec: { ...pod.spec, initContainers: [first(both("2", "1Gi"))] } }));
    await cluster.settle();
    expect([conditions(cluster), seen()]).toEqual([
      ["PodResizeInProgress | 2"],
      { promised: { cpu: "2", memory: "1Gi" }, has: both("1", "1Gi"), restartCount: 0, state },
    ]);
    await cluster.advance(1_000);
    expect([conditions(cluster), seen()]).toEqual([
      [],
      { promised: { cpu: "2", memory: "1Gi" }, has: both("2", "1Gi"), restartCount: 0, state },
    ]);
    expect(resizeEvents(cluster).map((event) => event.split(" ")[1])).toEqual(["ResizeStarted", "ResizeCompleted"]);
  });

  it("defers a resize that does not fit, and retries in priority order", async () => {
    const cluster = await start(both("10", "1Gi"));
    await add(cluster, "q", both("10", "1Gi"), { priority: 100 });
    await add(cluster, "r", both("10", "1Gi"));
    await resize(cluster, both("20", "1Gi"));
    await resize(cluster, both("20", "1Gi"), "q");
    const why = "Node didn't have enough resource: cpu, requested: 20000, used: 20000, capacity: 32000";
    expect(conditions(cluster)).toEqual([`PodResizePending | Deferred | ${why} | 2`]);
    expect(resizeEvents(cluster)[0]).toMatch(/^Warning ResizeDeferred Pod resize OutOfcpu: /);
    await cluster.ctx.client.resource<Fixture>(PODS).delete("default", "r", { gracePeriodSeconds: 1 });
    await settled(cluster);
    expect([conditions(cluster, "q"), conditions(cluster)]).toEqual([[], [`PodResizePending | Deferred | ${why} | 2`]]);
    // downsizing another pod also frees resources
    await resize(cluster, both("5", "1Gi"), "q");
    await settled(cluster);
    expect([conditions(cluster), has(cluster).has]).toEqual([[], both("20", "1Gi")]);
  });

  it("keeps allocations and deferred resizes across a kubelet restart", async () => {
    const cluster = await start(both("10", "1Gi"));
    await add(cluster, "q", both("20", "1Gi"));
    await resize(cluster, both("20", "1Gi"));
    await restartKubelet(cluster, "brisk");
    await settled(cluster);
    expect([conditions(cluster).length, has(cluster).has, resizeEvents(cluster).length]).toEqual([
      1,
      both("10", "1Gi"),
      1,
    ]);
    await cluster.ctx.client.resource<Fixture>(PODS).delete("default", "q", { gracePeriodSeconds: 1 });
    await settled(cluster);
    expect([conditions(cluster), has(cluster)]).toEqual([
      [],
      { promised: { cpu: "20", memory: "1Gi" }, has: both("20", "1Gi"), restartCount: 0 },
    ]);
  });

  it("restarts a container with its allocated resources, not an infeasible request", async () => {
    const cluster = await start(both("1", "1Gi"));
    await resize(cluster, both("1000", "1Gi"));
    await cluster.ctx.client.resource<Fixture>(PODS).modify("default", "p", (pod) => ({
      ...pod,
      spec: { ...pod.spec, containers: [{ ...pod.spec.containers[0], image: "i:2" }] },
    }));
    await cluster.advance(5_000);
    expect([statusOf(cluster).containerStatuses[0].image, has(cluster).has]).toEqual([
      "docker.io/library/i:2",
      both("1", "1Gi"),
    ]);
  });
});
