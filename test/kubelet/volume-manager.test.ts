import { describe, expect, it } from "vitest";
import type { KubeObject } from "../../api/kinds/object.js";
import type { Volume } from "../../api/kinds/schema/api/core.v1.js";
import { NODES, PERSISTENT_VOLUME_CLAIMS, PERSISTENT_VOLUMES, type Pod } from "../../client/api.js";
import { CONTROLLER_MANAGED_ATTACH_ANNOTATION } from "../../client/helpers/attachable-volumes.js";
import { createVolumeManager } from "../../kubelet/volume-manager/index.js";
import { FakeControlPlane } from "./fake-control-plane.js";

const podWith = (volume: Omit<Volume, "name">): Pod => ({
  metadata: { namespace: "a", name: "p", uid: "u" },
  spec: {
    nodeName: "n",
    containers: [{ name: "c", volumeMounts: [{ name: "v", mountPath: "/v" }] }],
    volumes: [{ name: "v", ...volume }],
  },
});
const claimed = podWith({ persistentVolumeClaim: { claimName: "data" } });
const claim = (phase: string, volumeName = "pv"): KubeObject => ({
  metadata: { namespace: "a", name: "data", uid: "claim" },
  spec: { volumeName },
  status: { phase },
});
const volume = (spec: object = {}): KubeObject => ({
  metadata: { name: "pv" },
  spec: { claimRef: { uid: "claim" }, ...spec },
});

/** The manager of a cluster that has these objects, and on each node a file `/data/file`. */
async function managerOf(objects: readonly KubeObject[] = []) {
  const cluster = new FakeControlPlane();
  const woken: string[] = [];
  const refOf = ({ metadata: { namespace }, spec }: KubeObject) =>
    namespace ? PERSISTENT_VOLUME_CLAIMS : spec.claimRef ? PERSISTENT_VOLUMES : NODES;
  for (const object of objects) await cluster.add(refOf(object), object);
  const manager = createVolumeManager(cluster.ctx, {
    pace: "instant",
    nodeIP: () => "",
    client: () => cluster.ctx.client,
    recorder: (node) => cluster.ctx.recorder("kubelet", node),
    configLookup: (namespace) => (_, name) =>
      namespace === "a" && name === "there" ? { metadata: { name }, data: { key: "1" } } : undefined,
    isPrepared: () => true,
    fileKindOnNode: (_, path) => (path === "/data/file" ? "file" : undefined),
    podRecordOf: () => ({ areVolumesMounted: false, terminated: false }),
    findPodRecord: () => undefined,
    wake: (key) => woken.push(key),
  });
  return { manager, cluster, woken };
}

describe("the volume manager", () => {
  it.each<[string, KubeObject[], string | undefined]>([
    ["reports a missing PVC", [], 'failed to fetch PVC from API server: persistentvolumeclaims "data" not found'],
    ["reports an unbound PVC", [claim("Pending")], "PVC is not bound"],
    [
      "reports a missing PV",
      [claim("Bound")],
      'failed to fetch PV pv from API server: persistentvolumes "pv" not found',
    ],
    ["accepts a bound PVC", [claim("Bound"), volume()], undefined],
  ])("%s", async (_, objects, fault) => {
    const { manager } = await managerOf(objects);
    expect(manager.unprocessed(claimed).map((f) => f.message)).toEqual(
      fault === undefined ? [] : [`error processing PVC a/data: ${fault}`],
    );
    expect(manager.areReady(claimed)).toBe(fault === undefined);
    expect(manager.blockersOf(claimed).unbound).toEqual(objects[0]?.status.phase === "Bound" ? [] : ["data"]);
  });
  it.each<[string, Omit<Volume, "name">, string | undefined]>([
    ["mounts an existing ConfigMap", { configMap: { name: "there" } }, undefined],
    ["reports a missing ConfigMap", { configMap: { name: "gone" } }, 'configmap "gone" not found'],
    [
      "reports a missing ConfigMap key",
      { configMap: { name: "there", items: [{ key: "other", path: "x" }] } },
      "configmap references non-existent config key: other",
    ],
    ["accepts a missing optional Secret", { secret: { secretName: "gone", optional: true } }, undefined],
    ["mounts a hostPath file", { hostPath: { path: "/data/file", type: "File" } }, undefined],
    [
      "reports a hostPath type mismatch",
      { hostPath: { path: "/data/file", type: "Directory" } },
      "hostPath type check failed: /data/file is not a directory",
    ],
  ])("%s", async (_, source, fault) => {
    const { manager } = await managerOf();
    const faults = manager.setUpFailures(podWith(source)).map((f) => f.event.message);
    expect(faults).toEqual(fault === undefined ? [] : [`MountVolume.SetUp failed for volume "v" : ${fault}`]);
  });
  it("requeues a waiting pod once its volume is attached", async () => {
    const node = {
      metadata: { name: "n", annotations: { [CONTROLLER_MANAGED_ATTACH_ANNOTATION]: "true" } },
      spec: {},
      status: {},
    };
    const { manager, cluster, woken } = await managerOf([
      node,
      claim("Bound"),
      volume({ csi: { driver: "d", volumeHandle: "h" } }),
    ]);
    expect([manager.areReady(claimed), manager.unattached(claimed), manager.blockersOf(claimed).unattached]).toEqual([
      false,
      ["v"],
      ["pv"],
    ]);
    const status = { volumesAttached: [{ name: "kubernetes.io/csi/d^h", devicePath: "" }] };
    await cluster.ctx.client.resource(NODES).modify("", "n", (now) => ({ ...now, status }));
    await cluster.settle();
    expect([manager.areReady(claimed), woken]).toEqual([true, ["a/p"]]);
    manager.stop();
  });
});
