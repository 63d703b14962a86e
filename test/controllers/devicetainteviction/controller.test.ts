import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { KubeObject } from "../../../api/kinds/object.js";
import { deviceTaintEvictionController } from "../../../controllers/devicetainteviction/index.js";
import type { Fixture } from "../../support/fixture.js";
import { DRIVER, device, slice } from "../scheduler/allocator/support.js";
import { type ControllerHarness, startControllers } from "../support/harness.js";

let pipeline: ControllerHarness;
beforeEach(async () => {
  pipeline = await startControllers(deviceTaintEvictionController);
});
afterEach(() => pipeline.stop());

/** Creates a scheduled pod that uses device `a` and tolerates its taints for `seconds`. */
async function makeUser(seconds?: number) {
  await pipeline.create("resourceslices", slice("pool", ["a"]) as Fixture);
  await pipeline.create("pods", {
    metadata: { name: "p" },
    spec: {
      nodeName: "node-1",
      containers: [{ name: "c", image: "i" }],
      resourceClaims: [{ name: "gpu", resourceClaimName: "c" }],
    },
  });
  const tolerations =
    seconds === undefined ? [] : [{ operator: "Exists", effect: "NoExecute", tolerationSeconds: seconds }];
  await pipeline.create("resourceclaims", {
    metadata: { name: "c" },
    spec: { devices: { requests: [{ name: "r", exactly: { deviceClassName: "gpu" } }] } },
  });
  const results = [{ request: "r", driver: DRIVER, pool: "pool", device: "a", tolerations }];
  const reservedFor = [{ resource: "pods", name: "p", uid: pipeline.get("pods/p").metadata.uid }];
  await pipeline.put("resourceclaims/c/status", {
    ...pipeline.get("resourceclaims/c"),
    status: { allocation: { devices: { results } }, reservedFor },
  } as KubeObject);
  await pipeline.settle();
}
const taint = async (...keys: string[]) => {
  await pipeline.patch("resourceslices/pool", {
    spec: { devices: [device("a", {}, { taints: keys.map((key) => ({ key, effect: "NoExecute" })) })] },
  });
  await pipeline.settle();
};
const isLeaving = () => pipeline.get("pods/p").metadata.deletionTimestamp !== undefined;

describe("device taint eviction controller", () => {
  it("evicts a pod whose device is tainted, and sets DisruptionTarget", async () => {
    await makeUser();
    expect(isLeaving()).toBe(false);
    await taint("broken");
    expect(isLeaving()).toBe(true);
    expect(pipeline.get("pods/p").status.conditions).toMatchObject([
      { type: "DisruptionTarget", reason: "DeletionByDeviceTaintManager" },
    ]);
  });

  it("delays the eviction by the claim's tolerationSeconds", async () => {
    await makeUser(60);
    await taint("broken");
    pipeline.clock.advance(59_000);
    await pipeline.settle();
    expect(isLeaving()).toBe(false);
    pipeline.clock.advance(2_000);
    await pipeline.settle();
    expect(isLeaving()).toBe(true);
  });

  it("cancels the eviction when the taint is removed", async () => {
    await makeUser(60);
    await taint("broken");
    await taint();
    pipeline.clock.advance(100_000);
    await pipeline.settle();
    expect(isLeaving()).toBe(false);
  });
});
