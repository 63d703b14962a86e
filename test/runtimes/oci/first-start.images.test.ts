import request from "supertest";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import type { Cluster, ClusterOptions } from "../../../cluster/index.js";
import { testUnprobedServers } from "../../cluster/copies/unprobed-servers.js";
import { DATA_MOUNT, DATA_VOLUME, pod, script, statusOf } from "../fixtures.js";
import { SERVING, SMALL, shell, startWithImages } from "./fixtures.js";

/** Like a database, it takes any existing folder for a complete one. It initialises until it can read its rows. */
const DATABASE = {
  ...SMALL,
  ...DATA_MOUNT,
  ...script(`
    mkfifo /tmp/rows
    if mkdir /data/db; then echo initialising; cat /tmp/rows >/data/db/rows; fi
    touch /tmp/ready
    exec sleep 999`),
  readinessProbe: { exec: { command: ["ls", "/tmp/ready"] }, periodSeconds: 1, timeoutSeconds: 30 },
};

/** Each copies the cluster, and returns the function that opens the copy. */
const COPIES = {
  async fork(cluster: Cluster) {
    const fork = await cluster.fork();
    return async () => fork;
  },
  async snapshot(cluster: Cluster) {
    const snapshot = await cluster.snapshot();
    return () => cluster.restore(snapshot).then(() => cluster);
  },
  async "named snapshot"(cluster: Cluster) {
    const post = (path: string) => request(cluster.app).post(`/mockube/snapshots${path}?name=first`);
    expect((await post("")).ok).toBe(true);
    return async () => {
      expect((await post("/restore")).ok).toBe(true);
      return cluster;
    };
  },
};

async function startInitialising(options: ClusterOptions) {
  const notices: string[] = [];
  const cluster = await startWithImages({ ...options, onNotice: (notice) => notices.push(notice) });
  await cluster.apply(pod("app", DATABASE, DATA_VOLUME));
  await expect.poll(() => cluster.logs("pod/app")).toContain("initialising");
  return { cluster, notices };
}

describe.each(Object.entries(COPIES))("a %s of a real server", (_, copy) => {
  it.each([{}, { clock: "manual" as const }])("waits until its volume is initialised, with %j", async (options) => {
    const { cluster, notices } = await startInitialising(options);
    const finish = () => shell(cluster, "app", "echo all >/tmp/rows").then(() => cluster.wait("pod/app", "ready"));
    const [open] = await Promise.all([copy(cluster), finish()]);

    const copied = await open();
    await copied.wait("pod/app", "ready");
    expect(await shell(copied, "app", "cat /data/db/rows")).toBe("all\n");
    expect(notices).toEqual([]);
  });

  it("gives a notice after 30 seconds of real time, and leaves a manual clock alone", async () => {
    const { cluster, notices } = await startInitialising({ clock: "manual" });
    const before = cluster.time.now();
    const copying = copy(cluster);
    const now = performance.now.bind(performance);
    const later = vi.spyOn(performance, "now").mockImplementation(() => now() + 30_000);
    onTestFinished(() => later.mockRestore());
    await copying;
    expect(notices).toEqual([expect.stringMatching(/^pod default\/app was .* while it was not ready/)]);
    expect(cluster.time.now()).toEqual(before);
  });
});

describe("the copy of a real server", () => testUnprobedServers(SMALL.image, "httpd -f -p 8080", startWithImages));

it("forks a real server with a notice if it is still unready after a restart", async () => {
  const notices: string[] = [];
  const cluster = await startWithImages({ onNotice: (notice) => notices.push(notice) });
  const fields = { ...SERVING, ...DATA_MOUNT, ...script("if mkdir /data/db; then exit 1; fi; exec sleep 999") };
  await cluster.apply(pod("app", fields, DATA_VOLUME));
  await expect.poll(() => statusOf(cluster, "app")).toMatchObject({ restartCount: 1, started: true });
  await cluster.fork();
  expect(notices).toEqual([expect.stringContaining("pod default/app was forked while it was not ready")]);
});
