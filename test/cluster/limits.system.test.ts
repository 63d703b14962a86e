import { afterAll, afterEach, beforeEach, describe, expect, it } from "vitest";
import { type Cluster, startCluster } from "../../cluster/index.js";
import { scratch } from "../storage/helpers.js";

const HUGE = 2 ** 31 - 1;
const labels = { app: "huge" };
const spec = { containers: [{ name: "main", image: "nginx:1.27" }] };
const template = { metadata: { labels }, spec };
const replicated = { replicas: HUGE, selector: { matchLabels: labels }, template };
const job = { completions: HUGE, template: { spec: { ...spec, restartPolicy: "Never" } } };
const PODS = { group: "", version: "v1", resource: "pods" };
const EVENTS = { group: "", version: "v1", resource: "events" };

let cluster: Cluster;
beforeEach(async () => {
  cluster = await startCluster({
    dnsPort: false,
    nodes: 1,
    clock: "manual",
    maxPods: 3,
    programMemory: 2 * 1024 * 1024,
  });
});
afterEach(() => cluster.stop());

describe("a workload with a huge number of pods", () => {
  it.each([
    ["StatefulSet", "apps/v1", replicated],
    ["StatefulSet", "apps/v1", { ...replicated, podManagementPolicy: "Parallel", ordinals: { start: 1e9 } }],
    ["Deployment", "apps/v1", replicated],
    ["ReplicationController", "v1", { ...replicated, selector: labels }],
    ["Job", "batch/v1", { ...job, parallelism: HUGE }],
    ["Job", "batch/v1", { ...job, parallelism: 100_000, completionMode: "Indexed" }],
  ])("stops at the pod limit, and can be deleted: %s (%#)", async (kind, apiVersion, spec) => {
    const pods = async () => (await cluster.client.resource(PODS).list("default")).items;
    await cluster.apply({ apiVersion, kind, metadata: { name: "huge" }, spec });
    await cluster.settle();
    expect(await pods()).toHaveLength(3);
    expect((await cluster.client.resource(EVENTS).list("default")).items).toContainEqual(
      expect.objectContaining({
        reason: "FailedCreate",
        message: expect.stringContaining("this cluster can have at most 3 pods"),
      }),
    );
    const [version, group = ""] = apiVersion.split("/").reverse();
    await cluster.client
      .resource({ group, version, resource: `${kind.toLowerCase()}s` })
      .delete("default", "huge", { propagationPolicy: "Background" });
    await cluster.settle();
    expect(await pods()).toEqual([]);
  });
});

describe("a cluster with a huge ReplicaSet", () => {
  const folder = scratch();
  afterAll(() => folder.remove());

  it("restarts without waiting for all pods to be created", async () => {
    const options = { state: folder.path("state"), dnsPort: false, nodes: 0, clock: "manual" } as const;
    const first = await startCluster({ ...options, maxPods: 1 });
    await first.apply({ apiVersion: "apps/v1", kind: "ReplicaSet", metadata: { name: "huge" }, spec: replicated });
    await first.stop();
    const again = await startCluster({ ...options, maxPods: 3000 });
    const { length } = again.informers.informer(PODS).list();
    await again.stop();
    expect(length).toBeLessThan(3000);
  });
});

describe("a container that runs out of memory", () => {
  const pod = (command: string[], resources = {}) => ({
    ...{ apiVersion: "v1", kind: "Pod", metadata: { name: "hog" } },
    spec: { restartPolicy: "Never", containers: [{ name: "main", image: "busybox:1.36", command, resources }] },
  });
  const terminated = async () =>
    (await cluster.wait("pod/hog", ({ status }) => status?.phase === "Failed")).status?.containerStatuses?.[0].state
      ?.terminated;

  it("is OOMKilled at its memory limit", async () => {
    await cluster.apply(
      pod(["sh", "-c", "head -c 1500000 /dev/zero | tail > /dev/null"], { limits: { memory: "1Mi" } }),
    );
    expect(await terminated()).toMatchObject({ exitCode: 137, reason: "OOMKilled" });
  });

  it("fails an exec whose output exceeds 256 MiB", async () => {
    await cluster.apply(pod(["sleep", "infinity"]));
    await cluster.wait("pod/hog", "ready");
    await expect(cluster.exec("pod/hog", ["head", "-c", "300M", "/dev/zero"]).then(({ code }) => code)).rejects.toThrow(
      "more than 256 MiB of output",
    );
  });

  it("is OOMKilled without a limit, together with the exec that caused it", async () => {
    await cluster.apply(pod(["sleep", "infinity"]));
    await cluster.wait("pod/hog", "ready");
    expect(await cluster.exec("pod/hog", ["tail", "/dev/zero"])).toMatchObject({ code: 137 });
    expect(await terminated()).toMatchObject({ exitCode: 137, reason: "OOMKilled" });
  });
});
