import { execFileSync, execSync } from "node:child_process";
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import os from "node:os";
import path from "node:path";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { type Cluster, startCluster } from "../../../cluster/index.js";
import { manifest } from "../../controllers/gateway/objects.js";
import { failWrite } from "../../support/full-disk.js";
import { HttpClient } from "../../support/http.js";

let state: string;
let cluster: Cluster;
let notices: string[];
const at = (name: string) => path.join(state, name);
const advance = async (seconds = 130) => cluster.time?.advance(seconds * 1000);

async function start(): Promise<void> {
  notices = [];
  const onNotice = (notice: string) => void notices.push(notice);
  cluster = await startCluster({ state, nodes: 1, environment: "gke", clock: "manual", onNotice });
}
async function restart(between = () => {}): Promise<void> {
  await cluster.stop();
  between();
  await start();
}
beforeEach(() => {
  state = fs.mkdtempSync(path.join(os.tmpdir(), "missing-volumes-"));
  return start();
});
afterEach(async () => {
  await cluster.stop();
  fs.rmSync(state, { recursive: true });
});

function unmount(): void {
  fs.renameSync(at("volumes"), at("disk"));
  fs.mkdirSync(at("volumes"));
}
function breakLink(): void {
  fs.renameSync(at("volumes"), at("disk"));
  fs.symlinkSync(at("nowhere"), at("volumes"));
}
function mount(): void {
  fs.renameSync(at("volumes"), at("hidden"));
  fs.renameSync(at("disk"), at("volumes"));
}

const accessModes = ["ReadWriteOnce"];
const nfs = { server: "files", path: "/shop" };
const claim = (name: string, more?: object) =>
  manifest("PersistentVolumeClaim", name, { accessModes, resources: { requests: { storage: "1Gi" } }, ...more }, "v1");
const STATIC = [
  manifest("PersistentVolume", "share", { accessModes, capacity: { storage: "1Gi" }, nfs }, "v1"),
  claim("data", { storageClassName: "", volumeName: "share" }),
];
const usingClaim = (claimName: string) => ({ persistentVolumeClaim: { claimName } });

function pod(name: string, source: object = usingClaim("data")) {
  const volumeMounts = [{ name: "data", mountPath: "/data" }];
  const shell = (role: string, text: string) => ({
    name: role,
    image: "busybox",
    command: ["sh", "-c", text],
    volumeMounts,
  });
  const spec = {
    restartPolicy: "Never",
    terminationGracePeriodSeconds: 0,
    initContainers: [
      { ...shell("sidecar", "sleep 9999"), restartPolicy: "Always" },
      shell("seed", "echo row >>/data/rows"),
    ],
    containers: [shell("main", "sleep 9999")],
    volumes: [{ name: "data", ...source }],
  };
  return manifest("Pod", name, spec, "v1");
}
async function apply(...objects: ReturnType<typeof manifest>[]): Promise<void> {
  await cluster.apply(objects);
  await advance(10);
}
const statusOf = async (name: string) => (await cluster.get(`pod/${name}`)).status;
const isReady = async (name: string) =>
  (await statusOf(name))?.conditions?.some(({ type, status }) => type === "Ready" && status === "True");
const rowsOf = async (name: string) => (await cluster.exec(`pod/${name}`, ["cat", "/data/rows"])).stdout;

describe("a missing volume", () => {
  it.each([
    { name: "a provisioned volume", objects: [claim("data"), pod("db")], lose: unmount },
    { name: "a static volume behind a dangling link", objects: [...STATIC, pod("db")], lose: breakLink },
    { name: "an inline export", objects: [pod("db", { nfs })], lose: unmount },
  ])("holds the pod of $name until the disk is back", async ({ objects, lose }) => {
    await apply(...objects);
    const podIP = (await statusOf("db"))?.podIP;
    await restart(lose);
    expect(await isReady("db")).toBe(false);
    await restart();
    await advance(10);
    expect(await isReady("db")).toBe(false);
    expect(notices).toEqual([expect.stringMatching(/^volumes are missing from .* Mount the disk/)]);
    await expect(cluster.fork()).rejects.toThrow("volumes are missing");
    await expect(cluster.snapshot()).rejects.toThrow("volumes are missing");

    mount();
    await advance();
    expect(await isReady("db")).toBe(true);
    expect(await statusOf("db")).toMatchObject({ podIP, containerStatuses: [{ restartCount: 0 }] });
    expect(await rowsOf("db")).toBe("row\n");
  });

  it("delays its clone, but not the pod of a volume that was never used", async () => {
    const immediate = { storageClassName: "standard" };
    await apply(claim("data"), pod("db"), claim("unused", immediate));
    await restart(unmount);
    const dataSource = { kind: "PersistentVolumeClaim", name: "data" };
    await apply(pod("new", usingClaim("unused")), claim("clone", { dataSource }), pod("copy", usingClaim("clone")));
    expect(await isReady("new")).toBe(true);
    expect((await cluster.get("pvc/clone")).status?.phase).toBe("Pending");
    mount();
    await advance();
    expect(await rowsOf("copy")).toBe("row\nrow\n");
  });

  it("is deleted only when the disk is back, so that its files do not stay", async () => {
    await apply(claim("data"), pod("db"));
    await restart(unmount);
    await cluster.delete("pod/db");
    await cluster.delete("pvc/data");
    await advance(10);
    expect(await cluster.list("persistentvolumes")).toMatchObject([{ status: { phase: "Released" } }]);
    mount();
    await advance();
    expect(await cluster.list("persistentvolumes")).toEqual([]);
    expect([...fs.readdirSync(at("volumes")), ...fs.readdirSync(at("nodes/.used-volumes"))]).toEqual([]);
  });

  it("is replaced by a restore", async () => {
    await apply(claim("data"), pod("db"));
    const snapshot = await cluster.snapshot();
    unmount();
    await cluster.restore(snapshot);
    expect(await rowsOf("db")).toBe("row\n");
    expect(notices).toEqual([expect.stringContaining("restore it again")]);
  });

  it("is noticed in an earlier release's state folder that has been opened once", async () => {
    await apply(claim("data"), pod("db"));
    await cluster.delete("pod/db");
    await restart(() => fs.rmSync(at("nodes/.used-volumes"), { recursive: true }));
    expect(notices).toEqual([]);
    unmount();
    await apply(pod("db"));
    expect(await isReady("db")).toBe(false);
  });

  it("is not mistaken for an empty volume, or an empty folder of MySQL, that a copy has dropped", async () => {
    const server = (name: string, image: string) => {
      const env = [{ name: "MYSQL_ALLOW_EMPTY_PASSWORD", value: "1" }];
      const containers = [{ name, image, env, volumeMounts: [{ name, mountPath: "/var/lib/mysql", subPath: "sub" }] }];
      return [claim(name), manifest("Pod", name, { containers, volumes: [{ name, ...usingClaim(name) }] }, "v1")];
    };
    await apply(...server("web", "nginx"), ...server("db", "mysql:8.4"));
    await cluster.exec("pod/db", ["mysql", "-e", "CREATE DATABASE shop"]);
    await cluster.exec("pod/web", ["sh", "-c", "cd /var/lib/mysql; touch file; rm file"]);
    await restart(() => execFileSync("find", [state, "-type", "d", "-empty", "-delete"]));
    expect([await isReady("web"), notices]).toEqual([true, []]);
    expect((await cluster.exec("pod/db", ["mysql", "-e", "SHOW DATABASES"])).stdout).toContain("shop");
  });

  it("is noticed from its first file on, without a stop in between", async () => {
    await apply(claim("data"), pod("db"));
    unmount();
    await expect(cluster.fork()).rejects.toThrow("volumes are missing");
  });

  it("is not mistaken for a static volume that was reclaimed by hand", async () => {
    await apply(...STATIC, pod("db"));
    await cluster.delete("pod/db");
    fs.rmSync(at("volumes/share"), { recursive: true });
    await apply(pod("next"));
    expect(await rowsOf("next")).toBe("row\n");
  });
});

/** Leaves what `cp -a` does of folders that it cannot read. */
const dropFiles = (folder = "volumes"): void =>
  void execFileSync("find", [at(folder), "-type", "f", "-name", "rows", "-delete"]);
const follow = (text: string): void => void execSync(/run `([^`]+)`/.exec(text)?.[1] ?? "false");
const volumeOf = async (name: string) => `volumes/${(await cluster.get(`pvc/${name}`)).spec?.volumeName}`;

/** Starts from the files as they are now, without the steps of a stop. */
async function crash(): Promise<void> {
  execFileSync("cp", ["-a", state, `${state}-crashed`]);
  await restart(() => {
    fs.rmSync(state, { recursive: true });
    fs.renameSync(`${state}-crashed`, state);
  });
}

describe("a volume that has lost its files since a clean stop", () => {
  it.each([
    { name: "a provisioned volume", objects: [claim("data"), pod("db")], lose: () => dropFiles() },
    { name: "an inline export", objects: [pod("db", { nfs })], lose: () => dropFiles() },
    {
      name: "a static volume without a folder",
      objects: [...STATIC, pod("db")],
      lose: () => fs.rmSync(at("volumes/share"), { recursive: true }),
    },
  ])("holds the pod of $name through restarts, until the advised command accepts it", async ({ objects, lose }) => {
    await apply(...objects);
    await restart(lose);
    for (const next of [restart, crash, async () => {}]) {
      await advance(10);
      expect(await isReady("db")).toBe(false);
      expect(notices).toEqual([expect.stringContaining("have lost their files")]);
      await next();
    }
    await expect(cluster.fork()).rejects.toThrow("have lost their files");
    await expect(cluster.snapshot()).rejects.toThrow("have lost their files");

    follow(notices[0]);
    await advance();
    expect(await isReady("db")).toBe(true);
    await restart();
    expect([await isReady("db"), notices]).toEqual([true, []]);
  });

  it("is noticed with subfolders and links left, and accepted by the command of why", async () => {
    await apply(claim("data"), pod("db"));
    await cluster.exec("pod/db", ["sh", "-c", "cd /data; mkdir -p pgdata/base; mv rows pgdata; ln -s /run/db socket"]);
    await restart(dropFiles);
    await advance(10);
    const { text } = await cluster.why("pod/db");
    expect(text).toContain("had files when the cluster was stopped, but has none now");
    follow(text);
    await advance();
    expect(await isReady("db")).toBe(true);
  });

  it("is noticed in a copy, but not in the original, if mockube could not read its folder either", async () => {
    await apply(claim("data", { storageClassName: "standard" }));
    const folder = at(await volumeOf("data"));
    fs.writeFileSync(path.join(folder, "rows"), "");
    // Root can read any folder.
    const { readdirSync } = fs;
    const denial = vi.spyOn(fs, "readdirSync").mockImplementation((...args) => {
      if (args[0] === folder) throw Object.assign(new Error("permission denied"), { code: "EACCES" });
      return readdirSync(...args);
    });
    syncBuiltinESMExports();
    try {
      await restart();
      expect(notices).toEqual([]);
      await cluster.stop();
    } finally {
      denial.mockRestore();
      syncBuiltinESMExports();
    }
    await restart(dropFiles);
    expect(notices).toEqual([expect.stringContaining("have lost their files")]);
  });

  it("starts its pod when the files are back, which may then remove them", async () => {
    await apply(claim("data"), pod("db"));
    const volume = await volumeOf("data");
    await restart(dropFiles);
    await advance(10);
    expect(await isReady("db")).toBe(false);
    fs.writeFileSync(at(`${volume}/rows`), "back\n");
    await advance();
    expect(await rowsOf("db")).toBe("back\n");
    await cluster.exec("pod/db", ["rm", "/data/rows"]);
    await (await cluster.fork()).stop();
  });

  it.each([
    { name: "stop", end: restart },
    { name: "crash", end: crash },
  ])("is not one that a later run has emptied before a $name", async ({ end }) => {
    await apply(claim("data"), pod("db"));
    await restart();
    await cluster.exec("pod/db", ["rm", "/data/rows"]);
    await end();
    expect([await isReady("db"), notices]).toEqual([true, []]);
  });

  it("is not one that was emptied after a stop and a start on a full disk", async () => {
    await apply(claim("data"), pod("db"));
    await restart();
    const disk = failWrite(at("nodes"), 0, true);
    await restart();
    disk.free();
    await restart(() => failWrite(at("nodes"), 0, true));
    await cluster.exec("pod/db", ["rm", "/data/rows"]);
    await crash();
    expect([await isReady("db"), notices]).toEqual([true, []]);
  });

  it("needs only mkdir if its folder is missing too", async () => {
    await apply(claim("data"), pod("db"));
    await restart(unmount);
    await advance(10);
    follow((await cluster.why("pod/db")).text);
    await advance();
    expect(await isReady("db")).toBe(true);
  });

  it("is not cloned, and is replaced by a restore", async () => {
    await apply(claim("data"), pod("db"));
    await control("snapshots?name=a");
    await restart(dropFiles);
    const dataSource = { kind: "PersistentVolumeClaim", name: "data" };
    await apply(claim("clone", { dataSource }), pod("copy", usingClaim("clone")));
    expect((await cluster.get("pvc/clone")).status?.phase).toBe("Pending");
    await control("snapshots/restore?name=a");
    expect(await rowsOf("db")).toBe("row\n");
  });
});

async function control(route: string): Promise<string> {
  const api = new HttpClient(cluster.url, cluster);
  return (await api.request("POST", `/mockube/${route}`).finally(() => api.close())).text;
}

describe("a copy of a volume that has lost its files", () => {
  beforeEach(async () => {
    await apply(claim("data"), pod("db"));
    await cluster.exec("pod/db", ["sh", "-c", "cd /data; mkdir pgdata; mv rows pgdata"]);
  });

  it("is not restored from a saved snapshot", async () => {
    await control("snapshots?name=a");
    dropFiles("snapshots");
    expect(await control("snapshots/restore?name=a")).toContain("is damaged: its volumes/pvc-");
    expect((await cluster.exec("pod/db", ["cat", "/data/pgdata/rows"])).stdout).toBe("row\n");
  });

  it("is not restored from a VolumeSnapshot", async () => {
    const apiVersion = "snapshot.storage.k8s.io/v1";
    const driver = "pd.csi.storage.gke.io";
    await cluster.apply({
      apiVersion,
      kind: "VolumeSnapshotClass",
      metadata: { name: "a" },
      driver,
      deletionPolicy: "Delete",
    });
    const source = { persistentVolumeClaimName: "data" };
    await apply(manifest("VolumeSnapshot", "a", { volumeSnapshotClassName: "a", source }, apiVersion));
    dropFiles();
    const dataSource = { apiGroup: "snapshot.storage.k8s.io", kind: "VolumeSnapshot", name: "a" };
    await apply(claim("restored", { dataSource }), pod("copy", usingClaim("restored")));
    expect((await cluster.get("pvc/restored")).status?.phase).toBe("Pending");
    expect((await cluster.why("pvc/restored")).text).toContain("had files when it was taken, but has none now");
  });
});
