import { existsSync, readdirSync, statSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { type Cluster, startCluster } from "../../../cluster/index.js";
import { createTemporaryFolder, removeTemporaryFolder } from "../../../host/temporary/index.js";
import { mockube } from "../../cli/mockube.js";
import { container, DATA_MOUNT, DATA_VOLUME, script, start, startPod, workload } from "../../runtimes/fixtures.js";
import { hasNamespaces } from "../../support/tools.js";
import { replaceCp } from "./attributes.js";
import { SLOW_SERVER, testUnprobedServers } from "./unprobed-servers.js";
import { testVolumeSnapshots } from "./volume-snapshots.js";

const LISTEN = `${process.execPath} -e 'net.createServer().listen(8080)'`;

function createHome(): string {
  const home = createTemporaryFolder();
  onTestFinished(() => removeTemporaryFolder(home));
  onTestFinished(() => void vi.unstubAllEnvs());
  return home;
}

/** Finds a file in the volumes of pods. */
function statInPods({ volumesDir }: Cluster, name: string) {
  const pods = path.join(volumesDir, "../pods");
  const files = existsSync(pods) ? readdirSync(pods, { recursive: true, encoding: "utf8" }) : [];
  const file = files.find((each) => each.endsWith(`/${name}`));
  return file === undefined ? undefined : statSync(`${pods}/${file}`, { throwIfNoEntry: false });
}

describe.skipIf(!hasNamespaces())("the copy of a local program's volume", () => {
  testVolumeSnapshots("example.com/app:1", async (options) => (await start({}, options)).cluster);
  testUnprobedServers("example.com/app:1", LISTEN, async (options) => (await start({}, options)).cluster);

  it("waits until the program of `mockube run` listens", async () => {
    const { cluster, notices } = await start({}, { run: [] });
    const spec = { ...DATA_VOLUME, terminationGracePeriodSeconds: 0, containers: [container(SLOW_SERVER.fields)] };
    const template = { metadata: { labels: { app: "db" } }, spec };
    await cluster.apply(workload("Deployment", "db", {}, { replicas: 1, template }));
    const flags = ["--kubeconfig", cluster.kubeconfigFile, "--network", "pod"];
    const command = mockube(["run", ...flags, "deployment/db", "--", "sh", "-ec", SLOW_SERVER.script(LISTEN)]);
    onTestFinished(async () => {
      command.kill("SIGTERM");
      await command.ended;
    });
    await command.shows(/initialising/);
    const [fork] = await Promise.all([cluster.fork(), cluster.exec("deployment/db", ["touch", "/data/go"])]);
    expect([statInPods(fork, "rows")?.size, notices]).toEqual([4, [expect.stringContaining("does not serve forks")]]);
  });

  it("pauses `mockube run` for a workload, and keeps its named pipes after a restart without it", async () => {
    const home = createHome();
    const options = { nodes: 1, state: `${home}/state` };
    const cluster = await startCluster(options);
    onTestFinished(() => cluster.stop());
    const spec = { ...DATA_VOLUME, terminationGracePeriodSeconds: 0, containers: [container(DATA_MOUNT)] };
    const template = { metadata: { labels: { app: "db" } }, spec };
    await cluster.apply(workload("Deployment", "db", {}, { replicas: 1, template }));
    const text = "cd /data; mkfifo pipe; echo writing; while :; do echo >>journal; sleep 0.01; done";
    const command = mockube(["run", "--kubeconfig", cluster.kubeconfigFile, "deployment/db", "--", "sh", "-ec", text]);
    onTestFinished(async () => {
      command.kill("SIGTERM");
      await command.ended;
    });
    await command.shows(/writing/);
    await expect.poll(() => statInPods(cluster, "journal")).toBeDefined();

    const measure = `cat ${home}/state/pods/*/volumes/data/journal | wc -c >>${home}/sizes`;
    replaceCp(
      home,
      `${measure}; sleep 0.2; ${measure}; [ $(sort -u ${home}/sizes | wc -l) = 1 ] || touch ${home}/written`,
    );
    await cluster.snapshot();
    expect([existsSync(`${home}/sizes`), existsSync(`${home}/written`)]).toEqual([true, false]);
    const size = statInPods(cluster, "journal")?.size;
    await expect.poll(() => statInPods(cluster, "journal")?.size).not.toBe(size);

    vi.unstubAllEnvs();
    await cluster.stop();
    await using restarted = await startCluster(options);
    expect(statInPods(await restarted.fork(), "pipe")?.isFIFO()).toBe(true);
  });
});

it.skipIf(process.platform === "win32").each(["is attached", "has just been killed"])(
  "restores a volume only after the end of a program whose `mockube run` %s",
  async (launcher) => {
    const home = createHome();
    await using cluster = await startCluster({ nodes: 1 });
    const containers = [container({ ...DATA_MOUNT, env: [{ name: "DATA", value: "/data" }] })];
    const spec = { ...DATA_VOLUME, terminationGracePeriodSeconds: 0, containers };
    const template = { metadata: { labels: { app: "db" } }, spec };
    await cluster.apply(workload("Deployment", "db", {}, { replicas: 1, template }));
    const text = `exec 2>&-; trap 'sleep 0.3; touch "$DATA/late" ${home}/ended; exit' TERM; echo serving
      until [ -e ${home}/copied ]; do sleep 0.01; done; echo continued; sleep 99 & wait`;
    const flags = ["--kubeconfig", cluster.kubeconfigFile, "--no-mounts"];
    const command = mockube(["run", ...flags, "deployment/db", "--", "sh", "-c", text]);
    await command.shows(/serving/);
    const snapshot = await cluster.snapshot();
    writeFileSync(`${home}/copied`, "");
    await command.shows(/continued/);
    if (launcher !== "is attached") command.kill("SIGKILL");
    await cluster.restore(snapshot);
    expect(existsSync(`${home}/ended`)).toBe(true);
    expect(statInPods(cluster, "late")).toBeUndefined();
  },
);

it("copies the volumes of simulated programs without a process", async () => {
  const home = createHome();
  await using cluster = await startCluster({ nodes: 1 });
  await startPod(cluster, "app", { image: "busybox", ...DATA_MOUNT, ...script("sleep 999") }, DATA_VOLUME);
  await cluster.exec("pod/app", ["touch", "/data/file"]);
  replaceCp(home, `touch ${home}/started`);
  await cluster.restore(await cluster.snapshot());
  expect(statInPods(await cluster.fork(), "file")).toBeDefined();
  expect(existsSync(`${home}/started`)).toBe(false);
});
