/** A driver creates a disk before its PersistentVolume. If the claim is deleted in between, no object names the disk. */
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { type Cluster, startCluster } from "../../../cluster/index.js";

const CLASS = `{ apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: { name: now },
  provisioner: pd.csi.storage.gke.io, reclaimPolicy: Retain }`;
const CLAIM = `{ apiVersion: v1, kind: PersistentVolumeClaim, metadata: { name: data },
  spec: { storageClassName: now, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } } }`;

type Interceptor = Parameters<Cluster["interceptWrites"]>[0];

/** Creates a claim while the writes that `isRefused` selects fail. */
async function claimWhileRefusing(isRefused: Interceptor) {
  const state = mkdtempSync(path.join(os.tmpdir(), "mockube-unfinished-"));
  const start = () => startCluster({ state, environment: "gke", clock: "manual" });
  const run = { cluster: await start(), start };
  onTestFinished(async () => {
    await run.cluster.stop();
    rmSync(state, { recursive: true, force: true });
  });
  const disks = () => readdirSync(path.join(state, "volumes")).filter((name) => name.startsWith("pvc-"));
  run.cluster.interceptWrites(isRefused);
  await run.cluster.apply([CLASS, CLAIM]);
  await run.cluster.settle();
  expect(disks()).toHaveLength(1);
  return { run, disks };
}

const refuseVolumes: Interceptor = ({ after }) => (after?.kind === "PersistentVolume" ? "fail" : undefined);

it("removes the disk of a claim that is deleted before its volume could be stored", async () => {
  const { run, disks } = await claimWhileRefusing(refuseVolumes);
  await run.cluster.delete("pvc/data");
  await run.cluster.settle();
  expect(disks()).toEqual([]);
});

it("removes that disk if the claim's deletion ends after a restart", async () => {
  const { run, disks } = await claimWhileRefusing(refuseVolumes);
  await run.cluster.patch("pvc/data", { metadata: { finalizers: ["example.com/hold"] } });
  await run.cluster.delete("pvc/data", { wait: false });
  await run.cluster.stop();
  run.cluster = await run.start();
  await run.cluster.patch("pvc/data", { metadata: { finalizers: null } });
  await run.cluster.settle();
  expect(disks()).toEqual([]);
});

it("keeps the disk of a volume that exists, although its claim was never bound", async () => {
  const { run, disks } = await claimWhileRefusing(({ after }) => (after?.spec?.volumeName ? "fail" : undefined));
  expect((await run.cluster.get("pvc/data")).spec.volumeName).toBeUndefined();
  await run.cluster.delete("pvc/data");
  await run.cluster.settle();
  expect(disks()).toEqual((await run.cluster.list("pv")).map(({ metadata }) => metadata.name));
  expect(disks()).toHaveLength(1);
});
