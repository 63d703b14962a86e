/** The tests of VolumeSnapshots and clones that real images and local programs share. */
import { existsSync, readdirSync, statSync, writeFileSync } from "node:fs";
import { expect, it, onTestFinished, vi } from "vitest";
import type { Cluster, ClusterOptions } from "../../../cluster/index.js";
import { createTemporaryFolder, removeTemporaryFolder } from "../../../host/temporary/index.js";
import { DATA_MOUNT, pod, script } from "../../runtimes/fixtures.js";
import { replaceCp } from "./attributes.js";

const SNAPSHOT_API = "snapshot.storage.k8s.io/v1";
const SNAPSHOT_CLASS = {
  apiVersion: SNAPSHOT_API,
  kind: "VolumeSnapshotClass",
  metadata: { name: "backup" },
  driver: "pd.csi.storage.gke.io",
  deletionPolicy: "Delete",
};
const SNAPSHOT = {
  apiVersion: SNAPSHOT_API,
  kind: "VolumeSnapshot",
  metadata: { name: "backup" },
  spec: { volumeSnapshotClassName: "backup", source: { persistentVolumeClaimName: "db" } },
};
const claim = (name: string, dataSource?: object) => ({
  apiVersion: "v1",
  kind: "PersistentVolumeClaim",
  metadata: { name },
  spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } }, dataSource },
});
const CLONE = claim("clone", { kind: "PersistentVolumeClaim", name: "db" });

export function testVolumeSnapshots(image: string, start: (options: ClusterOptions) => Promise<Cluster>): void {
  /** The pod appends to a file that is named after it. */
  const writer = (name: string, claimName: string) =>
    pod(
      name,
      {
        image,
        ...DATA_MOUNT,
        ...script(`cd /data; [ -e pipe ] || mkfifo pipe; while :; do echo >>${name}; sleep 0.02; done`),
      },
      {
        securityContext: { fsGroup: 1000 },
        terminationGracePeriodSeconds: 0,
        volumes: [{ name: "data", persistentVolumeClaim: { claimName } }],
      },
    );

  /** Each `cp` runs `beforeCopy` first, in which `$home` is a folder for the test's files. */
  async function startDatabase(beforeCopy: string) {
    const home = createTemporaryFolder();
    onTestFinished(() => removeTemporaryFolder(home));
    const cluster = await start({ environment: "gke" });
    await cluster.apply([SNAPSHOT_CLASS, claim("db"), writer("db", "db")]);
    await cluster.wait("pod/db", "ready");
    const statOf = async (claimName: string, file: string) => {
      const { spec } = await cluster.get(`pvc/${claimName}`);
      return statSync(`${cluster.volumesDir}/${spec.volumeName}/${file}`, { throwIfNoEntry: false });
    };
    const sizeOf = async (claimName: string, file = claimName) => (await statOf(claimName, file))?.size ?? 0;
    const expectWrites = async (claimName: string, file = claimName) => {
      const before = await sizeOf(claimName, file);
      await expect.poll(() => sizeOf(claimName, file)).toBeGreaterThan(before + 3);
    };
    await expectWrites("db");
    replaceCp(home, `home=${home}; ${beforeCopy}`);
    onTestFinished(() => void vi.unstubAllEnvs());
    const isReady = async () =>
      ((await cluster.get("volumesnapshot/backup")).status as { readyToUse?: boolean })?.readyToUse;
    return { cluster, home, statOf, sizeOf, expectWrites, isReady };
  }

  it("pauses only the users of the claim, including those that start meanwhile", async () => {
    const { cluster, home, sizeOf, expectWrites, isReady } = await startDatabase(
      `touch $home/held; until [ -e $home/released ]; do sleep 0.02; done`,
    );
    // `apply` and `get` do not wait for the controllers, which are busy with the copy.
    await cluster.apply(SNAPSHOT);
    await expect.poll(() => existsSync(`${home}/held`)).toBe(true);
    const size = await sizeOf("db");
    await cluster.apply([writer("late", "db"), claim("other"), writer("other", "other")]);
    await expectWrites("other");
    expect([await sizeOf("db"), await sizeOf("db", "late")]).toEqual([size, 0]);
    expect(await isReady()).not.toBe(true);

    writeFileSync(`${home}/released`, "");
    await expect.poll(isReady).toBe(true);
    await Promise.all([expectWrites("db"), expectWrites("db", "late")]);
    const source = { apiGroup: "snapshot.storage.k8s.io", kind: "VolumeSnapshot", name: "backup" };
    await cluster.apply([claim("restored", source), writer("reader", "restored")]);
    await expectWrites("restored", "reader");
    expect([await sizeOf("restored", "db"), await sizeOf("restored", "late")]).toEqual([size, 0]);
  });

  it("reports a copy that fails, leaves nothing of it, and tries again", async () => {
    const { cluster, home, statOf, expectWrites, isReady } = await startDatabase(
      `[ -e $home/repaired ] || { cp "$@"; echo "cp: error reading 'db': Input/output error" >&2; exit 1; }`,
    );
    const reader = pod(
      "reader",
      { image: "nginx" },
      { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "clone" } }] },
    );
    await cluster.apply([SNAPSHOT, CLONE, reader]);
    await expect
      .poll(async () => (await cluster.get("volumesnapshot/backup")).status)
      .toMatchObject({ readyToUse: false, error: { message: expect.stringContaining("Input/output error") } });
    await expect
      .poll(async () => JSON.stringify(await cluster.events("pvc/clone")))
      .toMatch(/code = Internal.*Input\/output error/);
    await expectWrites("db");
    await expect
      .poll(() => readdirSync(cluster.volumesDir).filter((name) => !/\.(owners|disks)$/.test(name)))
      .toHaveLength(1);

    writeFileSync(`${home}/repaired`, "");
    await expect.poll(isReady).toBe(true);
    await cluster.wait("pod/reader", "ready");
    expect((await statOf("clone", "pipe"))?.isFIFO()).toBe(true);
  });
}
