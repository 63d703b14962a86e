import { existsSync, readdirSync, rmSync } from "node:fs";
import request from "supertest";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { createTemporaryFolder, removeTemporaryFolder } from "../../../host/temporary/index.js";
import { replaceCp } from "../../cluster/copies/attributes.js";
import { testVolumeSnapshots } from "../../cluster/copies/volume-snapshots.js";
import { container, countProcesses, DATA_MOUNT, DATA_VOLUME, script, startPod } from "../fixtures.js";
import { SERVING, shell, startWithImages } from "./fixtures.js";

/** Starts a cluster with a large volume. Its `cp` does not exit before `release` is called. */
async function startWithHeldCopies() {
  const home = createTemporaryFolder();
  onTestFinished(() => removeTemporaryFolder(home));
  const cluster = await startWithImages({ state: `${home}/state`, fsync: true });
  const simulated = container({ name: "simulated", image: "busybox", ...DATA_MOUNT, ...script("sleep 9999") });
  await startPod(
    cluster,
    "app",
    {},
    { ...DATA_VOLUME, containers: [container({ ...SERVING, ...DATA_MOUNT }), simulated] },
  );
  await shell(cluster, "app", "cd /data; mkdir many; echo early >note; chmod 666 note; cd many; touch $(seq 200)");

  // Only a precopy has `-t`.
  const hold = `cp "$@"; : >${home}/held; while [ -e ${home}/held ]; do sleep 0.05; done; exit`;
  replaceCp(home, `case "$*" in *" -t "*/state/pods*) ${hold};; esac`);
  onTestFinished(() => void vi.unstubAllEnvs());
  const whenHeld = async () => await expect.poll(() => existsSync(`${home}/held`)).toBe(true);
  return { cluster, home, whenHeld, release: () => rmSync(`${home}/held`) };
}

describe("the copy of a real container's large volume", () => {
  it("leaves the API working, captures one instant, and comes before a restore", async () => {
    const { cluster, home, whenHeld, release } = await startWithHeldCopies();
    const saving = request(cluster.app).post("/mockube/snapshots?name=early");
    await Promise.all([saving, whenHeld().then(release)]);
    expect(readdirSync(`${home}/state/snapshots`)).toEqual(["early"]);

    const forking = cluster.fork();
    await whenHeld();
    const restoring = request(cluster.app)
      .post("/mockube/snapshots/restore?name=early")
      .then(({ ok }) => ok);
    await shell(cluster, "app", "echo late >/data/note", "simulated");
    await cluster.patch("pod/app", { metadata: { labels: { note: "late" } } });
    release();
    const fork = await forking;
    expect(await restoring).toBe(true);

    const read = "cat /data/note; stat -c %u /data/many/200";
    expect((await fork.wait("pod/app", "ready")).metadata.labels?.note).toBe("late");
    expect(await shell(fork, "app", read)).toBe("late\n1001\n");
    await cluster.wait("pod/app", "ready");
    expect(await shell(cluster, "app", read)).toBe("early\n1001\n");
  });

  it("ends when the cluster stops", async () => {
    const { cluster, home, whenHeld } = await startWithHeldCopies();
    await Promise.all([expect(cluster.fork()).rejects.toThrow("stopped"), whenHeld().then(() => cluster.stop())]);
    expect(countProcesses(`${home}/bin/cp`)).toBe(0);
  });
});

describe("a VolumeSnapshot or clone of a real container's claim", () => {
  testVolumeSnapshots("small:1", startWithImages);
});
