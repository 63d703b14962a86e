import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { KubeObject } from "../../../api/kinds/object.js";
import type { PersistentVolume, PersistentVolumeClaim } from "../../../client/api.js";
import { createClient } from "../../../client/index.js";
import { schedulerController } from "../../../controllers/scheduler/index.js";
import type { VolumeDriver } from "../../../controllers/volume/driver/driver.js";
import { DriverError, type GrpcCode } from "../../../controllers/volume/driver/errors.js";
import { markResizeStarted, planResize } from "../../../controllers/volume/expansion/plan.js";
import { Resizer } from "../../../controllers/volume/expansion/resizer.js";
import { RETRY_MAX_MS, RETRY_START_MS } from "../../../controllers/volume/expansion/slow-set.js";
import { createVolumeController } from "../../../controllers/volume/index.js";
import { createKubelet } from "../../../kubelet/index.js";
import { nodeExpansionSize } from "../../../kubelet/volume-manager/expansion.js";
import type { Fixture } from "../../support/fixture.js";
import { type ControllerHarness, startControllers } from "../support/harness.js";
import { claim, FakeVolumeCluster, pod, volume, withClaim } from "./support.js";

interface State {
  asks: string;
  has: string;
  holds: string;
  allocated?: string;
  state?: string;
  pending?: boolean;
}
const asClaim = ({ asks, has, allocated, state, pending }: State): PersistentVolumeClaim => ({
  ...claim("c", asks, { volumeName: "v" }),
  metadata: { name: "c", namespace: "default", uid: "u" },
  status: {
    phase: "Bound",
    capacity: { storage: has },
    ...(allocated && { allocatedResources: { storage: allocated } }),
    ...(state && { allocatedResourceStatuses: { storage: state } }),
    ...(pending && { conditions: [{ type: "FileSystemResizePending", status: "True" }] }),
  },
});
const asVolume = (holds: string): PersistentVolume =>
  ({
    ...volume("v", holds, {
      hostPath: undefined,
      csi: { driver: "d", volumeHandle: "h" },
      claimRef: { namespace: "default", name: "c", uid: "u" },
    }),
  }) as PersistentVolume;

describe("volume expansion planning", () => {
  const grown = { asks: "3Gi", has: "1Gi", holds: "3Gi" };
  const small = { asks: "3Gi", has: "1Gi", holds: "1Gi" };
  const half = { asks: "3Gi", has: "1Gi", holds: "2Gi" };
  const resize = (size: string, isNewSize: boolean) => ({ do: "resize", size, isNewSize });
  it.each<[string, State, { isFinalError?: boolean; isRetryDelayed?: boolean }, object]>([
    ["starts the first expansion", small, {}, resize("3Gi", true)],
    ["starts another expansion after a completed one", { ...small, allocated: "1Gi" }, {}, resize("3Gi", true)],
    [
      "retries the allocated size while the outcome is uncertain",
      { ...small, allocated: "2Gi", state: "ControllerResizeInProgress" },
      {},
      resize("2Gi", false),
    ],
    [
      "switches to the requested size after a final error",
      { ...small, allocated: "2Gi", state: "ControllerResizeInProgress" },
      { isFinalError: true },
      resize("3Gi", true),
    ],
    [
      "recovers when an infeasible request is lowered",
      { ...small, allocated: "9Ti", state: "ControllerResizeInfeasible" },
      { isRetryDelayed: true, isFinalError: true },
      resize("3Gi", true),
    ],
    [
      "retries an infeasible expansion once",
      { ...small, allocated: "3Gi", state: "ControllerResizeInfeasible" },
      {},
      resize("3Gi", false),
    ],
    [
      "backs off from a repeatedly infeasible expansion",
      { ...small, allocated: "3Gi", state: "ControllerResizeInfeasible" },
      { isRetryDelayed: true },
      { do: "wait" },
    ],
    [
      "waits during NodeResizePending",
      { ...half, allocated: "2Gi", state: "NodeResizePending" },
      {},
      { do: "nothing" },
    ],
    [
      "waits during NodeResizeInProgress",
      { ...half, allocated: "2Gi", state: "NodeResizeInProgress" },
      {},
      { do: "nothing" },
    ],
    [
      "retries the allocated size after NodeResizeInfeasible",
      { ...half, allocated: "2Gi", state: "NodeResizeInfeasible" },
      {},
      resize("2Gi", false),
    ],
    [
      "does nothing when only node expansion remains",
      { ...grown, allocated: "3Gi", state: "NodeResizePending" },
      {},
      { do: "nothing" },
    ],
    [
      "repeats a finished expansion missing from the status",
      { ...grown, allocated: "3Gi", state: "ControllerResizeInProgress" },
      {},
      resize("3Gi", false),
    ],
    ["does nothing with only a FileSystemResizePending condition", { ...grown, pending: true }, {}, { do: "nothing" }],
    [
      "moves on to a request that the driver had rounded the last one up to",
      { asks: "5Gi", has: "5G", holds: "5Gi", allocated: "5G" },
      {},
      resize("5Gi", true),
    ],
    ["resizes a claim whose PV already exceeds the request", { ...grown, holds: "4Gi" }, {}, resize("3Gi", true)],
  ])("%s", (_, state, memory, expected) =>
    expect(
      planResize(asClaim(state), asVolume(state.holds), { isFinalError: false, isRetryDelayed: false, ...memory }),
    ).toEqual(expected),
  );

  it("clears the resize error only for a new size, and keeps unrelated conditions", () => {
    const conditions = ["Other", "ControllerResizeError", "Resizing"].map((type) => ({ type, status: "True" }));
    const before = asClaim(small);
    const types = (isNewSize: boolean) =>
      markResizeStarted(
        { ...before, status: { ...before.status, conditions } },
        { do: "resize", size: "3Gi", isNewSize },
        "t",
      ).status?.conditions?.map((c) => c.type);
    expect(types(true)).toEqual(["Other", "Resizing"]);
    expect(types(false)).toEqual(["Other", "ControllerResizeError", "Resizing"]);
  });

  it.each<[string, State, string | undefined]>([
    [
      "expands on the node to the allocated size",
      { asks: "3Gi", has: "1Gi", holds: "4Gi", allocated: "3Gi", state: "NodeResizePending" },
      "3Gi",
    ],
    [
      "skips node expansion during controller expansion",
      { asks: "3Gi", has: "1Gi", holds: "4Gi", allocated: "3Gi", state: "ControllerResizeInProgress" },
      undefined,
    ],
    ["skips node expansion when the capacity is current", { asks: "3Gi", has: "4Gi", holds: "4Gi" }, undefined],
    ["expands on the node to the PV's size without a resize status", { asks: "3Gi", has: "1Gi", holds: "4Gi" }, "4Gi"],
    [
      "skips node expansion after NodeResizeInfeasible",
      { asks: "3Gi", has: "1Gi", holds: "4Gi", allocated: "3Gi", state: "NodeResizeInfeasible" },
      undefined,
    ],
  ])("%s", (_, state, expected) => expect(nodeExpansionSize(asClaim(state), asVolume(state.holds))).toBe(expected));
});

describe("volume expansion with driver errors", () => {
  let cluster: FakeVolumeCluster;
  let resizer: Resizer;
  let answer: GrpcCode | undefined;
  const asked: string[] = [];
  const driver: VolumeDriver = {
    name: "d",
    podName: "d-0",
    isCsi: false,
    provision: async () => ({ source: {}, capacity: "0" }),
    delete: async () => {},
    async expand({ size }) {
      asked.push(size);
      if (answer) throw new DriverError(answer, "no");
      return { capacity: size, needsNodeExpansion: false };
    },
  };
  beforeEach(async () => {
    cluster = new FakeVolumeCluster();
    const { informers } = cluster.context;
    const of = <T extends KubeObject>(resource: string) =>
      informers.informer<T>({ group: "", version: "v1", resource });
    const pods = of<never>("pods");
    pods.addIndex("volume.claim", (p: KubeObject) =>
      (p.spec.volumes ?? []).map(
        (v: { persistentVolumeClaim: { claimName: string } }) => `default/${v.persistentVolumeClaim.claimName}`,
      ),
    );
    resizer = new Resizer(
      cluster.context,
      {
        claims: of("persistentvolumeclaims"),
        volumes: of("persistentvolumes"),
        pods,
        classes: of("storageclasses"),
        attributesClasses: of("volumeattributesclasses"),
      },
      () => driver,
    );
    asked.length = 0;
    answer = undefined;
    const { metadata } = cluster.create("persistentvolumeclaims", claim("c", "2Gi", { volumeName: "v" }));
    cluster.create(
      "persistentvolumes",
      volume("v", "1Gi", { claimRef: { namespace: "default", name: "c", uid: metadata.uid } }),
    );
    cluster.change("persistentvolumeclaims", "c", (c) =>
      Object.assign(c, { status: { phase: "Bound", capacity: { storage: "1Gi" } } }),
    );
  });
  afterEach(() => cluster.close());
  const sync = () => resizer.syncClaim("default/c");
  const status = () => cluster.get("persistentvolumeclaims", "c").status;
  const requestSize = (storage: string) =>
    cluster.change("persistentvolumeclaims", "c", (c) => Object.assign(c.spec.resources.requests, { storage }));
  const resizeFailures = (): string[] => cluster.events("c").filter((e) => e.startsWith("VolumeResizeFailed"));

  it("retries the original size after a timeout, even if the request is lowered", async () => {
    answer = "DeadlineExceeded";
    requestSize("5Gi");
    expect(await sync()).toEqual({ requeueAfterMs: RETRY_START_MS });
    expect(status().allocatedResourceStatuses).toEqual({ storage: "ControllerResizeInProgress" });
    expect(status().conditions.map((c: { type: string }) => c.type)).toEqual(["Resizing"]);
    requestSize("2Gi");
    expect(await sync()).toEqual({ requeueAfterMs: 2 * RETRY_START_MS });
    expect(asked).toEqual(["5Gi", "5Gi"]);
    await cluster.settle();
    expect(resizeFailures()).toEqual([
      'VolumeResizeFailed: resize volume "v" by resizer "d" failed: rpc error: code = DeadlineExceeded desc = no',
    ]);
  });

  it("sets ControllerResizeError after a final error, and retries with the current request", async () => {
    answer = "Internal";
    requestSize("5Gi");
    await sync();
    expect(status()).toMatchObject({
      allocatedResourceStatuses: { storage: "ControllerResizeInProgress" },
      allocatedResources: { storage: "5Gi" },
    });
    expect(status().conditions[1]).toMatchObject({
      type: "ControllerResizeError",
      message: "failed to expand pvc with rpc error: code = Internal desc = no",
    });
    requestSize("2Gi");
    answer = undefined;
    expect(await sync()).toBeUndefined();
    expect(asked).toEqual(["5Gi", "2Gi"]);
    expect(status()).toEqual({ phase: "Bound", capacity: { storage: "2Gi" }, allocatedResources: { storage: "2Gi" } });
  });

  it("tries an infeasible size twice, then every five minutes", async () => {
    answer = "OutOfRange";
    await sync();
    expect(status().allocatedResourceStatuses).toEqual({ storage: "ControllerResizeInfeasible" });
    expect(await sync()).toEqual({ requeueAfterMs: 2 * RETRY_START_MS });
    expect(await sync()).toEqual({ requeueAfterMs: RETRY_MAX_MS });
    expect(asked).toHaveLength(2);
    await cluster.clock.advance(RETRY_MAX_MS);
    await sync();
    expect(asked).toHaveLength(3);
  });

  it("waits for the pod's deletion if the driver only supports offline expansion", async () => {
    answer = "FailedPrecondition";
    cluster.create("pods", pod("p", withClaim("c")));
    await sync();
    answer = undefined;
    await sync();
    await cluster.settle();
    expect(asked).toHaveLength(1);
    expect(resizeFailures()[1]).toBe(
      "VolumeResizeFailed: Unable to expand default/c because CSI driver d only supports offline expansion and volume is currently in-use",
    );
    cluster.delete("pods", "p");
    await sync();
    expect(status().capacity).toEqual({ storage: "2Gi" });
  });
});

describe("volume expansion end to end", () => {
  let cluster: ControllerHarness;
  let dir: string;
  beforeEach(async () => {
    dir = await mkdtemp(join(tmpdir(), "mockube-expansion-"));
    cluster = await startControllers(
      createVolumeController({ volumesDir: dir }),
      schedulerController,
      createKubelet({ pace: "instant" }),
    );
    await cluster.create("nodes/node-0", { metadata: { labels: { "kubernetes.io/hostname": "node-0" } } });
    // No node lifecycle controller runs here to remove the not-ready taint.
    await cluster.patch("nodes/node-0", { spec: { taints: null } });
    await cluster.patch("nodes/node-0/status", { status: { allocatable: { cpu: "4", memory: "8Gi", pods: "110" } } });
    for (const [name, provisioner] of [
      ["device", "hostpath.csi.k8s.io"],
      ["disk", "ebs.csi.aws.com"],
      ["share", "nfs.csi.k8s.io"],
      ["in-tree", "kubernetes.io/aws-ebs"],
      ["local", "k8s.io/minikube-hostpath"],
    ])
      await cluster.create(`storageclasses/${name}`, { provisioner, allowVolumeExpansion: true });
    await cluster.create("storageclasses/fixed", { provisioner: "hostpath.csi.k8s.io" });
  });
  afterEach(async () => {
    cluster.stop();
    await rm(dir, { recursive: true, force: true });
  });
  const make = async (name: string, storageClassName: string, storage = "1Gi", spec: object = {}): Promise<void> => {
    await cluster.create(`persistentvolumeclaims/${name}`, {
      spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage } }, storageClassName, ...spec },
    });
    await cluster.settle();
  };
  const grow = async (name: string, storage: string): Promise<void> => {
    await cluster.patch(`persistentvolumeclaims/${name}`, { spec: { resources: { requests: { storage } } } });
    await cluster.settle();
  };
  const run = async (name: string, claimName: string): Promise<void> => {
    await cluster.create(`pods/${name}`, {
      spec: {
        containers: [{ name: "c", image: "x", volumeMounts: [{ name: "v", mountPath: "/v" }] }],
        ...withClaim(claimName),
      },
    });
    await cluster.settle();
  };
  const claimOf = (name: string): KubeObject => cluster.get(`persistentvolumeclaims/${name}`);
  const volumeOf = (name: string): KubeObject => cluster.get(`persistentvolumes/${claimOf(name).spec.volumeName}`);
  const events = async (about: string): Promise<string[]> => {
    const { items } = await createClient(cluster.services)
      .resource<Fixture>({ group: "", version: "v1", resource: "events" })
      .list("default");
    return items
      .filter((e) => e.involvedObject.name === about)
      .map((e) => `${e.source.component}: ${e.reason}: ${e.message}`);
  };

  it("expands an unused PV immediately, and the PVC when a pod mounts it", async () => {
    await make("c", "device");
    await grow("c", "3Gi");
    expect(claimOf("c").status).toEqual({
      phase: "Bound",
      accessModes: ["ReadWriteOnce"],
      capacity: { storage: "1Gi" },
      allocatedResources: { storage: "3Gi" },
      allocatedResourceStatuses: { storage: "NodeResizePending" },
      conditions: [
        { type: "Resizing", status: "True", lastProbeTime: null, lastTransitionTime: "2026-01-02T03:04:05Z" },
        {
          type: "FileSystemResizePending",
          status: "True",
          lastProbeTime: null,
          lastTransitionTime: "2026-01-02T03:04:05Z",
          message: "Waiting for user to (re-)start a pod to finish file system resize of volume on node.",
        },
      ],
    });
    expect(volumeOf("c").spec.capacity).toEqual({ storage: "3Gi" });
    expect(volumeOf("c").metadata.annotations).toMatchObject({
      "volume.alpha.kubernetes.io/pre-resize-capacity": "1Gi",
    });
    const name = volumeOf("c").metadata.name;
    expect((await events("c")).slice(-3)).toEqual([
      "volume_expand: ExternalExpanding: waiting for an external controller to expand this PVC",
      `external-resizer hostpath.csi.k8s.io: Resizing: External resizer is resizing volume ${name}`,
      "external-resizer hostpath.csi.k8s.io: FileSystemResizeRequired: Require file system resize of volume on node",
    ]);
    await run("p", "c");
    expect(cluster.get("pods/p").status.phase).toBe("Running");
    expect(claimOf("c").status).toEqual({
      phase: "Bound",
      accessModes: ["ReadWriteOnce"],
      capacity: { storage: "3Gi" },
      allocatedResources: { storage: "3Gi" },
    });
    expect(volumeOf("c").metadata.annotations).not.toHaveProperty(["volume.alpha.kubernetes.io/pre-resize-capacity"]);
    const resizedEvent = `kubelet: FileSystemResizeSuccessful: MountVolume.NodeExpandVolume succeeded for volume "${name}" node-0`;
    expect((await events("c")).at(-1)).toBe(resizedEvent);
    // After scheduling, and before any container starts.
    expect((await events("p")).indexOf(resizedEvent)).toBe(1);
    // The Event is not repeated.
    expect((await events("c")).filter((e) => e.includes("ExternalExpanding"))).toHaveLength(1);
  });

  it("expands a mounted volume repeatedly", async () => {
    await make("c", "device");
    await run("p", "c");
    await grow("c", "2Gi");
    expect(claimOf("c").status).toMatchObject({ capacity: { storage: "2Gi" }, allocatedResources: { storage: "2Gi" } });
    await grow("c", "4Gi");
    expect(claimOf("c").status).toMatchObject({ capacity: { storage: "4Gi" }, allocatedResources: { storage: "4Gi" } });
    expect(claimOf("c").status).not.toHaveProperty("conditions");
  });

  it("reports the driver's rounded size on the PV and the requested size on the PVC", async () => {
    await make("c", "disk");
    await run("p", "c");
    await grow("c", "1500Mi");
    expect(volumeOf("c").spec.capacity).toEqual({ storage: "2Gi" });
    expect(claimOf("c").status.capacity).toEqual({ storage: "1500Mi" });
  });

  it("finishes a request for the size that the driver had already rounded up to", async () => {
    await make("c", "disk");
    await run("p", "c");
    await grow("c", "1500Mi");
    await grow("c", "2Gi");
    expect(claimOf("c").status.capacity).toEqual({ storage: "2Gi" });
    expect(claimOf("c").status).not.toHaveProperty("conditions");
    expect(volumeOf("c").metadata.annotations).not.toHaveProperty(["volume.alpha.kubernetes.io/pre-resize-capacity"]);
  });

  it.each([
    ["a network filesystem", "share", {}],
    ["a raw block volume", "device", { volumeMode: "Block" }],
  ])("skips node expansion for %s", async (_, storageClassName, spec) => {
    await make("c", storageClassName, "1Gi", spec);
    await grow("c", "2Gi");
    expect(claimOf("c").status).toMatchObject({ capacity: { storage: "2Gi" }, allocatedResources: { storage: "2Gi" } });
    expect(claimOf("c").status).not.toHaveProperty("allocatedResourceStatuses");
    expect(claimOf("c").metadata.annotations).toMatchObject({
      "volume.kubernetes.io/node-expansion-not-required": "true",
    });
    expect((await events("c")).at(-1)).toMatch(
      /^external-resizer .*: VolumeResizeSuccessful: Resize volume succeeded$/,
    );
  });

  it("hands a migrated in-tree volume to its CSI resizer", async () => {
    await make("c", "in-tree");
    await grow("c", "2Gi");
    expect(claimOf("c").metadata.annotations).toMatchObject({
      "volume.kubernetes.io/storage-resizer": "ebs.csi.aws.com",
    });
    expect((await events("c")).filter((e) => e.startsWith("volume_expand"))).toEqual([
      "volume_expand: ExternalExpanding: CSI migration enabled for kubernetes.io/aws-ebs; waiting for external resizer to expand the pvc",
    ]);
    await run("p", "c");
    expect(claimOf("c").status.capacity).toEqual({ storage: "2Gi" });
  });

  it("reports an infeasible size, and recovers when the request is lowered", async () => {
    await make("c", "device");
    await run("p", "c");
    await grow("c", "2Ti");
    expect(claimOf("c").status).toMatchObject({
      capacity: { storage: "1Gi" },
      allocatedResourceStatuses: { storage: "ControllerResizeInfeasible" },
    });
    const error =
      "rpc error: code = OutOfRange desc = Requested capacity 2199023255552 exceeds maximum allowed 1099511627776";
    expect(claimOf("c").status.conditions[1]).toMatchObject({
      type: "ControllerResizeError",
      status: "True",
      message: `failed to expand pvc with ${error}`,
    });
    expect((await events("c")).at(-1)).toBe(
      `external-resizer hostpath.csi.k8s.io: VolumeResizeFailed: resize volume "${volumeOf("c").metadata.name}" by resizer "hostpath.csi.k8s.io" failed: ${error}`,
    );
    await expect(grow("c", "1Gi")).rejects.toThrow("field can not be less than status.capacity");
    await grow("c", "5Gi");
    expect(claimOf("c").status).toEqual({
      phase: "Bound",
      accessModes: ["ReadWriteOnce"],
      capacity: { storage: "5Gi" },
      allocatedResources: { storage: "5Gi" },
    });
  });

  it("rejects a class without allowVolumeExpansion, and only emits ExternalExpanding without a resizer", async () => {
    await make("f", "fixed");
    await expect(grow("f", "2Gi")).rejects.toThrow("the storageclass that provisions the pvc must support resize");
    await make("l", "local");
    await grow("l", "2Gi");
    expect(claimOf("l").status).toEqual({
      phase: "Bound",
      accessModes: ["ReadWriteOnce"],
      capacity: { storage: "1Gi" },
    });
    expect((await events("l")).at(-1)).toBe(
      "volume_expand: ExternalExpanding: waiting for an external controller to expand this PVC",
    );
  });
});
