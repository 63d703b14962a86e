import { readdir, writeFile } from "node:fs/promises";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { EXPORT_INDEX_FILE } from "../../../../cluster/copies/import-export/index.js";
import type { Cluster, ClusterOptions } from "../../../../cluster/index.js";
import {
  claim,
  defaultStorageClass,
  deployment,
  exported,
  object,
  pod,
  podLabelPolicy,
  podsOf,
  quota,
  saved,
  start,
  validating,
} from "./support.js";

/** Applies each step a few seconds after the last, and starts a second cluster from an export of the result. */
async function copyOf(steps: object[], options: ClusterOptions = {}) {
  const origin = await start(options);
  for (const step of steps) {
    await origin.apply(step);
    await origin.time.advance(5000);
  }
  const folder = await exported(origin);
  return { origin, folder, copy: await start({ ...options, from: folder }) };
}

const SNAPSHOT = "snapshot.storage.k8s.io/v1";
const DRIVER = "pd.csi.storage.gke.io";
const snapshotApp = [
  object(SNAPSHOT, "VolumeSnapshotClass", "nightly", { driver: DRIVER, deletionPolicy: "Delete" }),
  claim("data", { storageClassName: "standard-rwo" }),
  pod("db", { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] }),
];
const snapshotSpec = { volumeSnapshotClassName: "nightly", source: { persistentVolumeClaimName: "data" } };

async function expectOneReadySnapshot(cluster: Cluster): Promise<void> {
  const { metadata, status } = await cluster.get("volumesnapshot/first");
  expect(status.readyToUse).toBe(true);
  expect(await cluster.list("volumesnapshotcontents")).toMatchObject([
    { metadata: { name: status.boundVolumeSnapshotContentName }, spec: { volumeSnapshotRef: { uid: metadata.uid } } },
  ]);
}

describe("a cluster that starts from an export", () => {
  it("applies each policy to the workloads that are newer than it", async () => {
    const { origin, copy } = await copyOf([
      deployment("a-old", 1, "httpd"),
      podLabelPolicy,
      deployment("b-between", 2, "httpd"),
      validating("pods", "object.spec.containers[0].image != 'httpd'"),
      deployment("c-refused", 1, "httpd"),
      quota({ pods: "4" }),
      deployment("d-limited", 3),
    ]);
    // b-between is newer than the mutating policy, but older than the validating one that refuses its image.
    expect(await podsOf(origin)).toEqual([
      "a-old",
      "b-between (mutated)",
      "b-between (mutated)",
      "d-limited (mutated)",
    ]);
    expect(await podsOf(copy)).toEqual(await podsOf(origin));
  });
  it("keeps the pods that are older than a policy through a second export", async () => {
    const rule = validating("pods", "object.spec.containers[0].image != 'httpd'");
    const { copy } = await copyOf([deployment("old", 2, "httpd"), rule, quota({ pods: "1" }), deployment("new")]);
    expect(await podsOf(await start({ from: await exported(copy) }))).toEqual(["old", "old"]);
  });
  it("has the pods that are older than the rules of their namespace", async () => {
    const { copy } = await copyOf([
      pod("old", { hostPID: true, containers: [{ name: "app", image: "nginx", resources: { limits: { cpu: "2" } } }] }),
      object("v1", "LimitRange", "small", { spec: { limits: [{ type: "Container", max: { cpu: "1" } }] } }),
      object("scheduling.k8s.io/v1", "PriorityClass", "usual", { value: 3, globalDefault: true }),
      object("v1", "Namespace", "default", {}, { labels: { "pod-security.kubernetes.io/enforce": "baseline" } }),
      quota({ pods: "0" }),
    ]);
    expect(await podsOf(copy)).toEqual(["old"]);
    await expect(copy.apply(pod("new", { hostPID: true }))).rejects.toThrow(/violates PodSecurity/);
  });
  it("keeps the node that an author chose, but not the scheduler's", async () => {
    const { folder, copy } = await copyOf([pod("pinned", { nodeName: "node-2" }), pod("free")]);
    expect((await copy.get("pod/pinned")).spec.nodeName).toBe("node-2");
    const withoutScheduler = await start({ from: folder, controllers: false });
    expect((await withoutScheduler.list("pods")).map(({ spec }) => spec.nodeName)).toEqual([undefined, "node-2"]);
  });
  it("has a user's objects of kinds that controllers also create, and none of the controllers' own", async () => {
    const origin = await start();
    const [{ metadata }] = await origin.apply(deployment("web"));
    const owner = { apiVersion: "apps/v1", kind: "Deployment", name: "web", uid: metadata.uid, controller: true };
    const own = [
      object("coordination.k8s.io/v1", "Lease", "lock", { spec: { holderIdentity: "me" } }),
      object("apps/v1", "ControllerRevision", "history", { revision: 1, data: { a: "b" } }),
      object("resource.k8s.io/v1", "ResourceSlice", "rack", {
        spec: { driver: "example.com", allNodes: true, pool: { name: "a", generation: 1, resourceSliceCount: 1 } },
      }),
      object("v1", "ConfigMap", "owned", {}, { ownerReferences: [owner] }),
    ];
    await origin.apply([
      ...own,
      object("v1", "Service", "web", { spec: { selector: { app: "web" }, ports: [{ port: 80 }] } }),
    ]);
    await origin.time.advance(60_000);
    const folder = await exported(origin);
    expect([
      ...(await readdir(path.join(folder, "_cluster"))),
      ...(await readdir(path.join(folder, "default"))),
    ]).toEqual([
      "nodes",
      "resourceslices.resource.k8s.io",
      "storageclasses.storage.k8s.io",
      "configmaps",
      "controllerrevisions.apps",
      "deployments.apps",
      "leases.coordination.k8s.io",
      "services",
    ]);
    const copy = await start({ from: folder });
    for (const item of own) await expect(copy.get(item)).resolves.toMatchObject({ kind: item.kind });
  });
  it("keeps the default StorageClass", async () => {
    const { copy } = await copyOf([defaultStorageClass("zonal")]);
    expect(await copy.apply(claim("files"))).toMatchObject([{ spec: { storageClassName: "zonal" } }]);
  });
  it("takes a volume snapshot again", async () => {
    const snapshot = object(SNAPSHOT, "VolumeSnapshot", "first", { spec: snapshotSpec });
    await expectOneReadySnapshot((await copyOf([snapshotApp, snapshot], { environment: "gke" })).copy);
  });
  it("ignores the status and content of a snapshot in an export of 1.1.0", async () => {
    const status = { readyToUse: true, boundVolumeSnapshotContentName: "snapcontent-1" };
    const file = await saved([
      ...snapshotApp,
      object(SNAPSHOT, "VolumeSnapshot", "first", { spec: snapshotSpec, status }, { namespace: "default" }),
      object(SNAPSHOT, "VolumeSnapshotContent", "snapcontent-1", {
        spec: {
          driver: DRIVER,
          deletionPolicy: "Delete",
          source: { volumeHandle: "old" },
          volumeSnapshotRef: { name: "first", namespace: "default", uid: "1" },
        },
        status: { readyToUse: true, snapshotHandle: "old" },
      }),
    ]);
    await writeFile(path.join(path.dirname(file), EXPORT_INDEX_FILE), `${"0".repeat(16)}  app.json\n`);
    await expectOneReadySnapshot(await start({ environment: "gke", from: path.dirname(file) }));
  });
});
