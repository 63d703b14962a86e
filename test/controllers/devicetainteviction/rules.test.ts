import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { DEVICE_TAINT_RULES } from "../../../api/kinds/resources.js";
import { type ManualClock, manualClock } from "../../../client/clock/clock.js";
import { type Cluster, startCluster } from "../../../cluster/index.js";
import { DRIVER, slice } from "../scheduler/allocator/support.js";

const apiVersion = "resource.k8s.io/v1";

let cluster: Cluster;
let clock: ManualClock;
beforeEach(async () => {
  clock = manualClock(Date.now());
  cluster = await startCluster({ kubernetesVersion: "1.37", nodes: 1, dnsPort: false, pace: "instant", clock });
  await cluster.apply([
    { apiVersion, kind: "DeviceClass", metadata: { name: "gpu" }, spec: {} },
    { ...slice("pool", ["a", "b"], { allNodes: true }), apiVersion, kind: "ResourceSlice" },
  ]);
});
afterEach(() => cluster.stop());

async function advance(seconds: number): Promise<void> {
  await cluster.settle();
  clock.advance(seconds * 1000);
  await cluster.settle();
}

async function createPod(tolerations: object[] = []): Promise<void> {
  const metadata = { name: "p" };
  const requests = [{ name: "r", exactly: { deviceClassName: "gpu", tolerations } }];
  const spec = {
    containers: [{ name: "c", image: "nginx" }],
    resourceClaims: [{ name: "gpu", resourceClaimName: "p" }],
  };
  await cluster.apply([
    { apiVersion, kind: "ResourceClaim", metadata, spec: { devices: { requests } } },
    { apiVersion: "v1", kind: "Pod", metadata, spec },
  ]);
  await cluster.settle();
}

async function applyRule(effect: string, deviceSelector?: object): Promise<void> {
  await cluster.apply({
    apiVersion,
    kind: "DeviceTaintRule",
    metadata: { name: "rule" },
    spec: { deviceSelector, taint: { key: "broken", effect } },
  });
  await cluster.settle();
}

const condition = async () =>
  (await cluster.client.resource(DEVICE_TAINT_RULES).get("", "rule")).status?.conditions?.[0];
const allocatedDevice = async () =>
  (await cluster.get("resourceclaim/p")).status?.allocation?.devices?.results?.[0].device;
const isEvicted = async () => (await cluster.list("pods")).every(({ metadata }) => metadata.deletionTimestamp);
const FOR_20_SECONDS = [{ operator: "Exists", effect: "NoExecute", tolerationSeconds: 20 }];

describe("DeviceTaintRule", () => {
  it("keeps the scheduler from allocating the selected devices", async () => {
    await applyRule("NoSchedule", {});
    await createPod();
    expect(await allocatedDevice()).toBeUndefined();
    await applyRule("NoSchedule", { driver: DRIVER, device: "a" });
    await advance(10);
    expect(await allocatedDevice()).toBe("b");
    expect(await condition()).toMatchObject({ reason: "OtherEffect", observedGeneration: 2 });
  });

  it("previews an eviction, and counts tolerationSeconds from the change to NoExecute", async () => {
    await createPod(FOR_20_SECONDS);
    await applyRule("None", { pool: "pool" });
    expect((await condition())?.message).toContain(
      "2 published devices selected. 1 allocated device selected. 1 pod would be evicted in 1 namespace",
    );
    await advance(30);
    await applyRule("NoExecute", { pool: "pool" });
    await advance(18);
    expect(await condition()).toMatchObject({ status: "True", message: "1 pod needs to be evicted in 1 namespace." });
    expect(await isEvicted()).toBe(false);
    await advance(2);
    expect(await isEvicted()).toBe(true);
    await advance(10);
    expect(await condition()).toMatchObject({
      reason: "Completed",
      message: "1 pod evicted since starting the controller.",
    });
  });

  it("selects nothing without a selector, and cancels its evictions when it is deleted", async () => {
    await createPod(FOR_20_SECONDS);
    await applyRule("NoExecute");
    expect((await condition())?.reason).toBe("NotStarted");
    await applyRule("NoExecute", {});
    expect((await condition())?.reason).toBe("PodsPendingEviction");
    await cluster.delete("devicetaintrule/rule");
    await advance(30);
    expect(await isEvicted()).toBe(false);
  });
});
