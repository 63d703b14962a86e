import { access, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from "vitest";
import type { VolumeDriver } from "../../../controllers/volume/driver/driver.js";
import { DriverError } from "../../../controllers/volume/driver/errors.js";
import { createSimulatedDrivers } from "../../../controllers/volume/driver/simulated.js";
import { createVolumeController } from "../../../controllers/volume/index.js";
import { createDirectories } from "../../../controllers/volume/provisioner/directory.js";
import { type ControllerHarness, startControllers } from "../support/harness.js";
import { volume } from "./support.js";

describe("a VolumeDriver", () => {
  let cluster: ControllerHarness;
  const calls: string[] = [];
  let refuses = false;
  const driver: VolumeDriver = {
    name: "real.example.com",
    podName: "real-0",
    isCsi: true,
    async provision({ name, claim }) {
      calls.push(`provision ${claim.metadata.name}`);
      if (refuses) throw new DriverError("ResourceExhausted", "no space");
      return { source: { csi: { driver: "real.example.com", volumeHandle: name } }, capacity: "2Gi" };
    },
    delete: async (volume) => void calls.push(`delete ${volume.spec.claimRef?.name}`),
    async expand({ size }) {
      calls.push(`expand ${size}`);
      return { capacity: "8Gi", needsNodeExpansion: false };
    },
  };
  beforeEach(async () => {
    calls.length = 0;
    refuses = false;
    const drivers = (name: string | undefined) => (name === driver.name ? driver : undefined);
    cluster = await startControllers(createVolumeController({ volumesDir: "/nowhere", drivers }));
    await cluster.create("storageclasses/real", { provisioner: driver.name, allowVolumeExpansion: true });
  });
  afterEach(() => cluster.stop());
  const make = async (): Promise<void> => {
    await cluster.create("persistentvolumeclaims/c", {
      spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } }, storageClassName: "real" },
    });
    await cluster.settle();
  };

  it("provisions, expands and deletes the volumes of its StorageClass", async () => {
    await make();
    const claim = cluster.get("persistentvolumeclaims/c");
    expect(claim.status).toMatchObject({ phase: "Bound", capacity: { storage: "2Gi" } });
    await cluster.patch("persistentvolumeclaims/c", { spec: { resources: { requests: { storage: "5Gi" } } } });
    await cluster.settle();
    expect(cluster.get("persistentvolumeclaims/c").status.capacity).toEqual({ storage: "8Gi" });
    const gone = claim.spec.volumeName;
    await cluster.remove("persistentvolumeclaims/c");
    await cluster.settle();
    expect(calls).toEqual(["provision c", "expand 5Gi", "delete c"]);
    expect(cluster.has(`persistentvolumes/${gone}`)).toBe(false);
  });

  it("is retried after a provisioning error, while the claim stays Pending", async () => {
    refuses = true;
    await make();
    expect(cluster.get("persistentvolumeclaims/c").status).toEqual({ phase: "Pending" });
    refuses = false;
    await cluster.clock.advance(60_000);
    await cluster.settle();
    expect(cluster.get("persistentvolumeclaims/c").status.phase).toBe("Bound");
  });

  it("rejects an unknown volume type on simulated EBS, for new and existing volumes", async () => {
    const dir = await mkdtemp(join(tmpdir(), "mockube-drivers-"));
    onTestFinished(() => rm(dir, { recursive: true }));
    const ebs = createSimulatedDrivers(createDirectories(dir))("ebs.csi.aws.com");
    const existing = volume("pvc-1", "1Gi");
    await ebs?.modify?.(existing, { type: "io2" });
    await expect(ebs?.modify?.(existing, { type: "gp9" })).rejects.toThrow(/InvalidArgument.*UnknownVolumeType/);
    const request = {
      claim: { metadata: { name: "c", namespace: "default" }, spec: {} },
      storageClass: { metadata: { name: "s" }, provisioner: "ebs.csi.aws.com" },
      parameters: { type: "gp9" },
      name: "pvc-2",
      node: undefined,
    };
    await expect(ebs?.provision(request)).rejects.toThrow("Unsupported volume type 'gp9'");
  });

  it("keeps a directory per volume when simulated, and attaches only block storage", async () => {
    const dir = await mkdtemp(join(tmpdir(), "mockube-drivers-"));
    const drivers = createSimulatedDrivers(createDirectories(dir));
    const disk = drivers("ebs.csi.aws.com");
    expect(drivers("ebs.csi.aws.com")).toBe(disk);
    const provisioned = await disk?.provision({
      claim: { metadata: { name: "c", namespace: "default" }, spec: {} },
      storageClass: { metadata: { name: "s" }, provisioner: "ebs.csi.aws.com" },
      name: "pvc-1",
      node: undefined,
    });
    await access(join(dir, "pvc-1"));
    const provisionedVolume = volume("pvc-1", "1Gi", { hostPath: undefined, ...provisioned?.source });
    expect(await disk?.attach?.({ volume: provisionedVolume, node: "n", readOnly: false })).toEqual({});
    await disk?.detach?.(provisionedVolume, "n");
    await disk?.delete(provisionedVolume);
    await expect(access(join(dir, "pvc-1"))).rejects.toThrow();
    expect(drivers("nfs.csi.k8s.io")?.attach).toBeUndefined();
    expect(drivers("rancher.io/local-path")?.attach).toBeUndefined();
    expect(drivers("nobody.example.com")).toBeUndefined();
    await rm(dir, { recursive: true, force: true });
  });
});
