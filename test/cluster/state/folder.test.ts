import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import os from "node:os";
import path from "node:path";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { connect, requireSuccess } from "../../../client/remote/cluster-api.js";
import { type Cluster, type ClusterOptions, startCluster } from "../../../cluster/index.js";
import { deleteCluster } from "../../../cluster/state/delete.js";
import { removeStaging, rollBackFiles, stageFiles } from "../../../cluster/state/staging.js";
import type { Process } from "../../../simulation/kernel/program.js";
import { openStore } from "../../../storage/index.js";
import { defaultSqliteDriver } from "../../../storage/sqlite/driver.js";
import { hashFiles } from "../../support/hash-files.js";

let home: string;
let state: string;
const clusters: Cluster[] = [];
beforeEach(() => {
  home = fs.realpathSync(fs.mkdtempSync(path.join(os.tmpdir(), "state-folder-")));
  state = path.join(home, "state");
});
afterEach(async () => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
  for (const cluster of clusters.splice(0)) await cluster.stop();
  fs.rmSync(home, { recursive: true });
});

const configMap = (name: string) => ({ apiVersion: "v1", kind: "ConfigMap", metadata: { name } });
const systemError = (code: string) => Object.assign(new Error(code), { code });

async function start(options: ClusterOptions = {}) {
  const cluster = await startCluster({ state, environment: "kind", nodes: 1, ...options });
  clusters.push(cluster);
  return cluster;
}

/** Starts a cluster with a pod that has a claim at /data, and returns the pod's process too. */
async function startWithPod(options: ClusterOptions = {}) {
  let pod!: Process;
  const app = (process: Process) => {
    pod ??= process;
    return process.until(new Promise<number>(() => {}));
  };
  const cluster = await start({ ...options, programs: { app } });
  await cluster.apply([
    {
      apiVersion: "v1",
      kind: "PersistentVolumeClaim",
      metadata: { name: "data" },
      spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
    },
    {
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name: "app" },
      spec: {
        containers: [{ name: "app", image: "app", volumeMounts: [{ name: "data", mountPath: "/data" }] }],
        volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }],
      },
    },
  ]);
  await cluster.wait("pod/app", "ready");
  await cluster.settle();
  return { cluster, pod };
}

describe("a cluster that loses its state folder", () => {
  it("stops while idle and says why, and other clusters keep running", async () => {
    const onNotice = vi.fn();
    const [cluster, other] = [await start({ onNotice }), await start({ state: path.join(home, "other") })];
    fs.rmSync(state, { recursive: true });
    const reason = `${path.join(state, "store.db")} was removed or moved while it was in use`;
    await expect.poll(() => onNotice.mock.calls).toEqual([[expect.stringContaining(reason)]]);
    await expect(cluster.list("pods")).rejects.toThrow(`this cluster has stopped, because ${reason}`);
    await other.apply(configMap("kept"));
    expect(fs.existsSync(state)).toBe(false);
  });

  it("changes nothing in a copy that has replaced the folder", async () => {
    const onStateLost = vi.fn();
    const { cluster, pod } = await startWithPod({ onStateLost, etcd: { port: 0 } });
    fs.renameSync(state, `${state}-moved`);
    fs.cpSync(`${state}-moved`, state, { recursive: true });
    const before = hashFiles(state);
    void pod.stdout.write("a first line of the log\n");
    expect(() => pod.files.makeFolder("/data/late")).toThrow("Input/output error");
    await expect(cluster.apply(configMap("late"))).rejects.toThrow(/was replaced|stopped/);
    await expect.poll(() => onStateLost).toHaveBeenCalledOnce();
    expect(hashFiles(state)).toEqual(before);
  });

  it("fails to start, and does not clean up the files of its successor", async () => {
    const onProgress = (step: string) => {
      if (step !== "Starting DNS") return;
      fs.renameSync(state, `${state}-moved`);
      fs.cpSync(`${state}-moved`, state, { recursive: true });
    };
    await expect(start({ onProgress })).rejects.toThrow("was replaced");
    expect(fs.readdirSync(state)).toEqual(expect.arrayContaining(["store.db", "store.db-wal", "process.json"]));
  });

  it("names the loss as the reason of a failed start, and not the write that it broke", async () => {
    const rename = fs.renameSync;
    vi.spyOn(fs, "renameSync").mockImplementation((from, to) => {
      if (String(to).endsWith("credentials.json")) {
        fs.renameSync(state, `${state}-moved`);
        fs.cpSync(`${state}-moved`, state, { recursive: true, filter: (file) => !file.includes("credentials.json") });
      }
      return rename(from, to);
    });
    syncBuiltinESMExports();
    await expect(start({ nodes: 0 })).rejects.toThrow("was replaced");
  });
});

describe("a volumes folder that links to another mount", () => {
  let disk: string;
  beforeEach(() => {
    disk = path.join(home, "disk");
    for (const folder of [state, disk]) fs.mkdirSync(folder);
    fs.symlinkSync(disk, path.join(state, "volumes"));
    const rename = fs.renameSync;
    const isOnDisk = (file: fs.PathLike) => fs.realpathSync(path.dirname(String(file))).startsWith(disk);
    vi.spyOn(fs, "renameSync").mockImplementation((from, to) => {
      if (isOnDisk(from) !== isOnDisk(to)) throw systemError("EXDEV");
      rename(from, to);
    });
    syncBuiltinESMExports();
  });

  it("holds the files of pods through a restore, and is emptied with the cluster", async () => {
    const { cluster, pod } = await startWithPod();
    pod.files.makeFolder("/data/saved");
    const snapshot = await cluster.snapshot();
    const before = hashFiles(disk);
    expect(Object.keys(before)).toContainEqual(expect.stringMatching(/^pvc-.*saved$/));
    pod.files.makeFolder("/data/later");
    await cluster.restore(snapshot);
    expect(hashFiles(disk)).toEqual(before);
    await cluster.stop();
    await deleteCluster(state, []);
    expect(fs.readdirSync(disk)).toEqual([]);
  });

  it("gets its files back after a restore that was not committed", async () => {
    const store = openStore({ file: ":memory:" });
    fs.writeFileSync(path.join(disk, `pvc-${"0".repeat(36)}`), "current");
    const before = hashFiles(disk);
    stageFiles({ folder: state, store }, { folder: path.join(home, "empty"), store }).swap();
    expect(hashFiles(disk)).not.toMatchObject(before);
    rollBackFiles(state, store);
    await removeStaging(state, store);
    expect(hashFiles(disk)).toEqual(before);
  });
});

describe("a state folder in a lower layer of overlayfs", () => {
  /** Refuses to rename the folders that exist now, until they are removed. */
  function makeLowerLayer(beforeRename = () => {}) {
    const identify = (file: fs.PathLike) => {
      const stats = fs.lstatSync(file, { bigint: true, throwIfNoEntry: false });
      return stats?.isDirectory() ? `${stats.ino} ${stats.birthtimeNs} ${file}` : undefined;
    };
    const names = fs.readdirSync(state, { recursive: true, encoding: "utf8" });
    const lower = new Set(names.flatMap((name) => identify(path.join(state, name)) ?? []));
    const rename = fs.renameSync;
    vi.spyOn(fs, "renameSync").mockImplementation((from, to) => {
      beforeRename();
      if (lower.has(identify(from) ?? "")) throw systemError("EXDEV");
      rename(from, to);
    });
    syncBuiltinESMExports();
  }

  it("restores and removes a snapshot", async () => {
    const { cluster, pod } = await startWithPod();
    const api = await connect(cluster.kubeconfigFile);
    pod.files.makeFolder("/data/saved");
    await requireSuccess(api.request("POST", "/mockube/snapshots?name=a"));
    const before = hashFiles(path.join(state, "volumes"));
    pod.files.makeFolder("/data/later");
    makeLowerLayer();
    await requireSuccess(api.request("POST", "/mockube/snapshots/restore?name=a"));
    expect(hashFiles(path.join(state, "volumes"))).toEqual(before);
    await requireSuccess(api.request("DELETE", "/mockube/snapshots?name=a"));
    expect(fs.readdirSync(path.join(state, "snapshots"))).toEqual([]);
  });

  it("deletes a volume", async () => {
    const { cluster, pod } = await startWithPod();
    pod.files.makeFolder("/data/saved");
    makeLowerLayer();
    await cluster.delete("pod/app");
    await cluster.delete("pvc/data");
    await expect.poll(() => cluster.list("pv")).toEqual([]);
    expect(fs.readdirSync(path.join(state, "volumes"))).toEqual([]);
  });

  it.each([1, 2, 3, 4, 5, 6])("gets its files back if a restore stops at rename %i", async (step) => {
    const volume = path.join(state, "volumes", `pvc-${"0".repeat(36)}`);
    fs.mkdirSync(path.join(volume, "b"), { recursive: true, mode: 0o750 });
    for (const name of ["a", "b/c", "d"]) fs.writeFileSync(path.join(volume, name), name);
    const before = hashFiles(state);
    const store = openStore({ file: ":memory:" });
    const staged = stageFiles({ folder: state, store }, { folder: path.join(home, "empty"), store });
    let remaining = step;
    makeLowerLayer(() => {
      if (--remaining === 0) throw systemError("EIO");
    });
    expect(() => staged.swap()).toThrow("EIO");
    remaining = 3;
    try {
      rollBackFiles(state, store);
    } catch {
      rollBackFiles(state, store);
    }
    await removeStaging(state, store);
    expect(hashFiles(state)).toEqual(before);
    expect(fs.statSync(path.join(volume, "b")).mode & 0o777).toBe(0o750);
  });
});

describe("on a full disk", () => {
  function fillDisk(isFull: () => boolean) {
    const { open } = defaultSqliteDriver();
    vi.spyOn(defaultSqliteDriver(), "open").mockImplementation((file, options) => {
      if (!options?.readOnly && isFull()) throw systemError("SQLITE_FULL");
      return open(file, options);
    });
  }

  it("deletes a cluster whose store cannot be opened", async () => {
    await (await startWithPod()).cluster.stop();
    fillDisk(() => true);
    await deleteCluster(state, []);
    expect(fs.existsSync(state)).toBe(false);
  });

  it("starts a cluster by freeing its reserve file", async () => {
    await (await start()).stop();
    const reserve = path.join(state, "store.db-reserve");
    fs.writeFileSync(reserve, "");
    fillDisk(() => fs.existsSync(reserve));
    expect((await start()).isNew).toBe(false);
  });

  it("drops a container's output and keeps it running", async () => {
    const { cluster, pod } = await startWithPod();
    const write = vi.spyOn(fs, "writevSync").mockImplementationOnce(() => {
      throw systemError("ENOSPC");
    });
    syncBuiltinESMExports();
    await pod.stdout.write("dropped\n");
    await expect.poll(() => write).toHaveBeenCalled();
    await pod.stdout.write("kept\n");
    expect(await cluster.logs("pod/app")).toBe("kept\n");
  });
});
