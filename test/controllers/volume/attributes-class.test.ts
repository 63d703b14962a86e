import { afterEach, beforeEach, describe, expect, it } from "vitest";
import {
  attributesClassProtectionController,
  claimClasses,
  planFinalizers,
} from "../../../controllers/volume/attributes-class/index.js";
import { type ControllerHarness, startControllers } from "../support/harness.js";

const FINALIZER = "kubernetes.io/vac-protection";

describe("VolumeAttributesClass protection", () => {
  let cluster: ControllerHarness;
  beforeEach(async () => {
    cluster = await startControllers(attributesClassProtectionController);
  });
  afterEach(() => cluster.stop());

  const claim = (volumeAttributesClassName?: string): Record<string, unknown> => ({
    spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } }, volumeAttributesClassName },
  });
  const gold = { driverName: "d.example.com", parameters: { iops: "1" } };

  it("adds a finalizer on creation, and removes it when an unused class is deleted", async () => {
    const created = await cluster.create("volumeattributesclasses/gold", gold);
    expect(created.metadata.finalizers).toEqual([FINALIZER]);
    await cluster.remove("volumeattributesclasses/gold");
    await cluster.settle();
    expect(cluster.has("volumeattributesclasses/gold")).toBe(false);
  });

  it("keeps a terminating class until its last PVC is deleted", async () => {
    await cluster.create("volumeattributesclasses/gold", gold);
    const { metadata } = await cluster.create("persistentvolumeclaims/c", claim("gold"));
    await cluster.remove("volumeattributesclasses/gold");
    await cluster.settle();
    expect(cluster.get("volumeattributesclasses/gold").metadata.deletionTimestamp).toBeDefined();
    await cluster.remove("persistentvolumeclaims/c");
    await cluster.put("persistentvolumeclaims/c", {
      ...claim("gold"),
      metadata: { name: "c", uid: metadata.uid, finalizers: [] },
    });
    await cluster.settle();
    expect(cluster.has("volumeattributesclasses/gold")).toBe(false);
  });

  it("restores a removed finalizer", async () => {
    await cluster.create("volumeattributesclasses/gold", gold);
    await cluster.patch("volumeattributesclasses/gold", { metadata: { finalizers: null } });
    await cluster.settle();
    expect(cluster.get("volumeattributesclasses/gold").metadata.finalizers).toEqual([FINALIZER]);
  });

  it("treats a PVC's requested, current and target classes as in use", () => {
    const status = {
      currentVolumeAttributesClassName: "a",
      modifyVolumeStatus: { status: "Pending", targetVolumeAttributesClassName: "b" },
    };
    expect(claimClasses({ spec: { volumeAttributesClassName: "b" }, status } as never)).toEqual(["b", "a"]);
    expect(
      planFinalizers({ metadata: { finalizers: [FINALIZER, "x"], deletionTimestamp: "t" } } as never, false),
    ).toEqual(["x"]);
    expect(
      planFinalizers({ metadata: { finalizers: [FINALIZER], deletionTimestamp: "t" } } as never, true),
    ).toBeUndefined();
  });
});
