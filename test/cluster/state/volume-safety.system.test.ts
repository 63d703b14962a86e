import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import os from "node:os";
import path from "node:path";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { type Cluster, startCluster } from "../../../cluster/index.js";
import { rollBackFiles, stageFiles } from "../../../cluster/state/staging.js";
import { openStore } from "../../../storage/index.js";
import { manifest } from "../../controllers/gateway/objects.js";
import { HttpClient } from "../../support/http.js";

let state: string;
let cluster: Cluster;
const at = (name: string) => path.join(state, name);
beforeEach(() => {
  state = fs.mkdtempSync(path.join(os.tmpdir(), "volume-safety-"));
});
afterEach(async () => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
  await cluster?.stop();
  fs.rmSync(state, { recursive: true });
});

async function control(method: string, route: string) {
  const api = new HttpClient(cluster.url, cluster);
  return JSON.parse((await api.request(method, `/mockube/${route}`).finally(() => api.close())).text);
}

/** Records inodes, because a file may be renamed after it is flushed. */
function recordFlushes(): number[] {
  const inodes: number[] = [];
  vi.spyOn(fs, "fsyncSync").mockImplementation((descriptor) => void inodes.push(fs.fstatSync(descriptor).ino));
  syncBuiltinESMExports();
  return inodes;
}
const inodeOf = (name: string) => fs.statSync(at(name)).ino;
const tree = (name: string) => [
  name,
  ...fs.readdirSync(at(name), { recursive: true }).map((file) => `${name}/${file}`),
];

const claim = (name: string, more?: object) =>
  manifest(
    "PersistentVolumeClaim",
    name,
    { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } }, storageClassName: "disk", ...more },
    "v1",
  );
async function startDatabase(fsync: boolean): Promise<void> {
  cluster = await startCluster({ state, fsync, nodes: 1 });
  const container = {
    name: "db",
    image: "postgres:16",
    env: [{ name: "POSTGRES_PASSWORD", value: "a" }],
    readinessProbe: { exec: { command: ["pg_isready", "-h", "127.0.0.1"] }, periodSeconds: 1 },
    volumeMounts: [{ name: "data", mountPath: "/var/lib/postgresql/data" }],
  };
  const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "data" } }];
  await cluster.apply([
    {
      apiVersion: "storage.k8s.io/v1",
      kind: "StorageClass",
      metadata: { name: "disk" },
      provisioner: "hostpath.csi.k8s.io",
    },
    claim("data"),
    manifest("Pod", "db", { containers: [container], volumes }, "v1"),
  ]);
  await cluster.wait("pod/db", "ready");
  expect(await sql(cluster, "create table t (a int)")).toBe("CREATE TABLE\n");
}
async function sql(target: Cluster, statement: string): Promise<string> {
  const { stdout, stderr } = await target.exec("pod/db", ["psql", "-U", "postgres", "-c", statement]);
  return stdout + stderr;
}

describe("fsync", () => {
  it("flushes a data directory, its commits, its clone, its snapshot and its restored copy", async () => {
    const flushed = recordFlushes();
    const unflushed = (names: string[]) => names.filter((name) => !flushed.includes(inodeOf(name)));
    await startDatabase(true);
    expect(unflushed([".", ...tree("volumes")])).toEqual([]);

    flushed.length = 0;
    await sql(cluster, "insert into t values (1)");
    const journal = tree("volumes").find((name) => name.endsWith("-journal")) ?? "";
    expect(flushed.slice(-3)).toEqual([journal, journal.replace("-journal", ""), journal].map(inodeOf));

    await cluster.apply(claim("clone", { dataSource: { kind: "PersistentVolumeClaim", name: "data" } }));
    await cluster.settle();
    const clone = tree(`volumes/${(await cluster.get("pvc/clone")).spec.volumeName}`);
    expect([clone.length > 3, unflushed(clone)]).toEqual([true, []]);

    await control("POST", "snapshots?name=a");
    expect(unflushed(tree("snapshots/a/volumes"))).toEqual([]);
    flushed.length = 0;
    await control("POST", "snapshots/restore?name=a");
    expect(unflushed(tree("volumes"))).toEqual([]);
  });

  it("does not acknowledge a commit that cannot be flushed, and does not apply to a fork", async () => {
    await startDatabase(true);
    vi.spyOn(fs, "fsyncSync").mockImplementation(() => {
      throw Object.assign(new Error("I/O error"), { code: "EIO" });
    });
    syncBuiltinESMExports();
    expect(await sql(await cluster.fork(), "insert into t values (1)")).toBe("INSERT 0 1\n");
    expect(await sql(cluster, "insert into t values (1)")).toMatch(/^ERROR/);
  });

  it("is off by default", async () => {
    const flushed = recordFlushes();
    await startDatabase(false);
    expect(tree("volumes").filter((name) => flushed.includes(inodeOf(name)))).toEqual([]);
  });
});

describe("a state folder", () => {
  it("closes its new folders to other users, also after a restore, and keeps the modes of existing ones", async () => {
    fs.mkdirSync(at("logs"));
    for (const name of [".", "logs"]) fs.chmodSync(at(name), 0o755);
    await startDatabase(false);
    await control("POST", "snapshots?name=a");
    await control("POST", "snapshots/restore?name=a");
    const names = [".", "logs", "nodes", "pods", "volumes", "snapshots/a"];
    expect(names.filter((name) => fs.statSync(at(name)).mode & 0o077)).toEqual([".", "logs"]);
  });

  it("names the damaged files of a snapshot, and keeps the others usable", async () => {
    cluster = await startCluster({ state, nodes: 0 });
    for (const name of ["a", "b"]) await control("POST", `snapshots?name=${name}`);
    for (const damaged of ["", "null", '{"revision": 3}']) {
      fs.writeFileSync(at("snapshots/b/snapshot.json"), damaged);
      const problem = expect.stringContaining(`${at("snapshots/b/snapshot.json")} is damaged`);
      expect((await control("GET", "snapshots")).snapshots).toMatchObject([{ name: "a" }, { name: "b", problem }]);
    }
    const restore = () => control("POST", "snapshots/restore?name=b&withoutContainers=true");
    expect(await restore()).toMatchObject({ name: "b" });
    fs.truncateSync(at("snapshots/b/store.db"), 10_000);
    expect((await restore()).message).toContain(at("snapshots/b"));
    await control("DELETE", "snapshots?name=b");
    expect(fs.readdirSync(at("snapshots"))).toEqual(["a"]);
  });

  it("does not restore a snapshot that has lost a volume", async () => {
    await startDatabase(false);
    await control("POST", "snapshots?name=a");
    fs.rmSync(at("snapshots/a/volumes"), { recursive: true });
    expect((await control("POST", "snapshots/restore?name=a")).message).toContain("is damaged: its volumes/pvc-");
    expect(await sql(cluster, "insert into t values (1)")).toBe("INSERT 0 1\n");
  });

  it("rolls back a restore whose list of added files is damaged", async () => {
    const file = `volumes/pvc-${"0".repeat(36)}`;
    const store = openStore({ file: ":memory:" });
    for (const side of ["now", "saved"]) fs.mkdirSync(at(`${side}/${file}/${side}`), { recursive: true });
    stageFiles({ folder: at("now"), store }, { folder: at("saved"), store }).swap();
    fs.truncateSync(at(tree("now").find((name) => name.endsWith("added.json")) ?? ""));
    rollBackFiles(at("now"), store);
    expect(fs.readdirSync(at(`now/${file}`))).toEqual(["now"]);
    await store.close();
  });

  it("repairs a truncated kubeconfig", async () => {
    await (await startCluster({ state, nodes: 0 })).stop();
    fs.truncateSync(at("kubeconfig"), 500);
    cluster = await startCluster({ state, nodes: 0 });
    expect(fs.readFileSync(at("kubeconfig"), "utf8").match(/server: .*/g)).toEqual([`server: ${cluster.url}`]);
  });
});
