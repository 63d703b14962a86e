import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { PERSISTENT_VOLUMES, VOLUME_ATTACHMENTS } from "../../../../client/api.js";
import { ExternalAttacher } from "../../../../controllers/volume/attachdetach/attacher.js";
import type { VolumeDriver } from "../../../../controllers/volume/driver/driver.js";
import { FakeVolumeCluster, volume } from "../support.js";

describe("the external attacher", () => {
  let cluster: FakeVolumeCluster;
  let failure: Error | undefined;
  const call = async (): Promise<undefined> => {
    if (failure) throw failure;
  };
  const driver = { name: "disk", attach: call, detach: call } as unknown as VolumeDriver;
  const sync = (used = driver): Promise<void> => {
    const { informers } = cluster.context;
    const attacher = new ExternalAttacher(
      cluster.context,
      { volumes: informers.informer(PERSISTENT_VOLUMES), attachments: informers.informer(VOLUME_ATTACHMENTS) },
      () => used,
    );
    return attacher.syncAttachment("a");
  };
  const status = () => cluster.get("volumeattachments", "a").status;

  beforeEach(() => {
    failure = undefined;
    cluster = new FakeVolumeCluster();
    cluster.create("persistentvolumes", volume("v"));
    cluster.create("volumeattachments", {
      metadata: { name: "a" },
      spec: { attacher: "disk", nodeName: "n", source: { persistentVolumeName: "v" } },
    });
  });
  afterEach(() => cluster.close());

  it("records the driver's error, and clears it when a retry succeeds", async () => {
    failure = new Error("too many disks");
    await expect(sync()).rejects.toBe(failure);
    expect(status()).toMatchObject({ attached: false, attachError: { message: "too many disks" } });
    failure = undefined;
    await sync();
    expect(status()).toEqual({ attached: true });
  });

  it("keeps the attachment until the driver has detached the volume", async () => {
    await sync();
    cluster.delete("volumeattachments", "a");
    failure = new Error("device is busy");
    await expect(sync()).rejects.toBe(failure);
    expect(status()).toMatchObject({ attached: true, detachError: { message: "device is busy" } });
    failure = undefined;
    await sync();
    expect(cluster.list("volumeattachments")).toEqual([]);
  });

  it("does not attach a volume that is being deleted", async () => {
    cluster.delete("persistentvolumes", "v");
    await expect(sync()).rejects.toThrow('PersistentVolume "v" is marked for deletion');
    expect(status().attached).toBe(false);
  });

  it("needs no finalizers for a driver that does not attach", async () => {
    await sync({ ...driver, attach: undefined });
    expect(status()).toEqual({ attached: true });
    expect(cluster.get("volumeattachments", "a").metadata.finalizers).toBeUndefined();
  });
});
