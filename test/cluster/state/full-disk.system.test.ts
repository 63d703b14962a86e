import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { type ClusterOptions, startCluster } from "../../../cluster/index.js";
import { SqliteLog } from "../../../storage/sqlite/log.js";
import { FileReserve } from "../../../storage/sqlite/reserve.js";
import { failEachWrite, failWrite, reportFreeSpace } from "../../support/full-disk.js";
import { HttpClient } from "../../support/http.js";

const MIB = 2 ** 20;

const claim = (name: string, dataSource?: object) =>
  JSON.stringify({
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name },
    spec: {
      storageClassName: "now",
      accessModes: ["ReadWriteOnce"],
      resources: { requests: { storage: "1Gi" } },
      dataSource,
    },
  });

const cache = (args: string[] = [], securityContext = {}) => `
{ apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: { name: now }, provisioner: pd.csi.storage.gke.io }
---
${claim("data")}
---
apiVersion: v1
kind: Pod
metadata: { name: cache }
spec:
  securityContext: ${JSON.stringify(securityContext)}
  terminationGracePeriodSeconds: 1
  volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }]
  containers: [{ name: redis, image: "redis:7", args: ${JSON.stringify(args)}, volumeMounts: [{ name: data, mountPath: /data }] }]
`;

function stateFolder(): string {
  const state = fs.mkdtempSync(path.join(os.tmpdir(), "full-disk-"));
  onTestFinished(() => fs.rmSync(state, { recursive: true, force: true }));
  return state;
}

async function start(state: string, options: ClusterOptions = {}) {
  const notices: string[] = [];
  const onNotice = (notice: string) => void notices.push(notice);
  const cluster = await startCluster({ state, environment: "gke", nodes: 1, pace: "instant", onNotice, ...options });
  onTestFinished(() => cluster.stop());
  const api = new HttpClient(cluster.url, cluster);
  const post = (route: string) => api.request("POST", `/mockube/${route}`);
  const sh = async (script: string) => {
    await cluster.wait("pod/cache", "ready");
    const { stdout, stderr } = await cluster.exec("pod/cache", ["sh", "-c", script]);
    return (stdout + stderr).trim();
  };
  const redis = async (command: string) => {
    await expect.poll(() => sh("redis-cli echo up")).toBe("up");
    return sh(`redis-cli ${command}`);
  };
  return { cluster, api, post, sh, redis, notices };
}

describe("the store's headroom", () => {
  it("is closed to files, logs, clones and snapshots, and lets the pod be deleted", async () => {
    const state = stateFolder();
    const { cluster, sh, post } = await start(state);
    await cluster.apply(cache());
    await sh("head -c 2000000 /dev/zero > /data/old");
    const log = await cluster.logs("pod/cache");

    let freeBytes = 33 * MIB;
    reportFreeSpace(() => freeBytes);
    expect(await sh("echo fits > /data/small && cat /data/small")).toBe("fits");
    expect((await post("snapshots?name=a")).body.message).toBe(
      "the snapshot was not saved: no space left on the device",
    );
    await cluster.apply(claim("clone", { kind: "PersistentVolumeClaim", name: "data" }));
    await expect.poll(async () => JSON.stringify(await cluster.list("events"))).toContain("no space left on device");
    expect(fs.readdirSync(path.join(state, "volumes")).filter((name) => !name.endsWith(".owners"))).toHaveLength(1);
    await cluster.delete("pvc/clone");

    freeBytes = 32 * MIB;
    expect(await sh("echo more | cat >> /data/small")).toContain("No space left on device");
    await sh("echo dropped > /proc/1/fd/1");
    expect(await cluster.logs("pod/cache")).toBe(log);
    expect(await sh("touch /data/empty && rm /data/old && ls /data")).toContain("empty");
    freeBytes = 15 * MIB;
    expect(await sh("mkdir /data/folder")).toContain("No space left on device");

    await cluster.delete("pod/cache");
    await cluster.delete("pvc/data");
    await expect.poll(() => fs.readdirSync(path.join(state, "volumes"))).toEqual([]);
  });

  it("includes inodes", async () => {
    const { cluster, sh } = await start(stateFolder());
    await cluster.apply(cache());
    await sh("true");
    reportFreeSpace(() => 500 * MIB, { files: 100_000, ffree: 255 });
    expect(await sh("touch /data/new")).toContain("No space left on device");
  });
});

describe.each([
  ["an RDB file", []],
  ["an append-only file", ["--appendonly", "yes"]],
])("Redis with %s on a full disk", (_, args) => {
  const UNSAVED = "the data of pod default/cache (No space left on device) could not be saved";

  it("keeps its keys in every snapshot that is reported as saved", async () => {
    const state = stateFolder();
    const { cluster, api, post, redis } = await start(state);
    await cluster.apply(cache(args));
    const messages = new Set<string>();
    await failEachWrite(async (fill) => {
      await redis("ping");
      const disk = fill(state);
      await redis("incr n");
      const value = await redis("get n");
      const { code, body } = await post("snapshots?name=a");
      disk.free();
      if (code !== 200) {
        messages.add(body.message);
        expect(
          fs.existsSync(path.join(state, "snapshots")) ? fs.readdirSync(path.join(state, "snapshots")) : [],
        ).toEqual([]);
        expect((await post("snapshots?name=a")).code).toBe(200);
      }
      await post("snapshots/restore?name=a");
      expect(await redis("get n")).toBe(value);
      await api.request("DELETE", "/mockube/snapshots?name=a");
    });
    expect(messages).toEqual(
      new Set([`the snapshot was not saved: ${UNSAVED}`, "the snapshot was not saved: no space left on the device"]),
    );
  });

  it.each(["cluster.stop()", "a stop request", "the deletion of its pod"])(
    "saves with 20 MiB free at %s",
    async (way) => {
      const state = stateFolder();
      const lifecycle = { status: async () => ({}), stop: async (stopPods: () => void) => stopPods() };
      const { cluster, post, redis, notices } = await start(state, { lifecycle });
      await cluster.apply(cache(args));
      await redis("ping");
      const restore = reportFreeSpace(() => 20 * MIB);
      await redis("set n 1");
      await expect(cluster.snapshot()).rejects.toThrow(UNSAVED);
      if (way === "a stop request") expect(await post("stop")).toMatchObject({ code: 200, body: {} });
      if (way === "the deletion of its pod") await cluster.delete("pod/cache");
      await cluster.stop();
      restore();
      expect(notices).toEqual([]);
      const again = await start(state);
      await again.cluster.apply(cache(args));
      expect(await again.redis("get n")).toBe("1");
    },
  );

  it("keeps its earlier save, and is named, if half of the headroom is too little for a deleted pod", async () => {
    const { cluster, redis, notices } = await start(stateFolder());
    await cluster.apply(cache(args));
    await redis("set n 1");
    await redis("save");
    const restore = reportFreeSpace(() => 16 * MIB);
    await redis("set n 2");
    await cluster.delete("pod/cache");
    expect(notices).toEqual([`${UNSAVED} when its server was told to exit`]);
    restore();
    await cluster.apply(cache(args));
    expect(await redis("get n")).toBe("1");
  });

  it("keeps its keys through a stop, or is named", async () => {
    const state = stateFolder();
    let running = await start(state);
    await running.cluster.apply(cache(args));
    await failEachWrite(async (fill) => {
      await running.redis("ping");
      const disk = fill(state);
      await running.redis("incr n");
      const value = await running.redis("get n");
      await running.cluster.stop();
      disk.free();
      const { notices } = running;
      running = await start(state);
      if ((await running.redis("get n")) !== value) expect(notices).toEqual([UNSAVED]);
      else expect(notices).toEqual([]);
    });
  });

  it("refuses a fork, a snapshot and a stop request until there is space", async () => {
    const state = stateFolder();
    const lifecycle = { status: async () => ({}), stop: async (stopPods: () => void) => stopPods() };
    const { cluster, post, redis, notices } = await start(state, { lifecycle });
    await cluster.apply(cache(args));
    await redis("ping");
    const disk = failWrite(state, 0, true);
    await redis("set n 1");
    await expect(cluster.fork()).rejects.toThrow(UNSAVED);
    await expect(cluster.snapshot()).rejects.toThrow(UNSAVED);
    expect((await post("stop")).body.message).toContain(UNSAVED);

    disk.free();
    expect(await post("stop")).toMatchObject({ code: 200, body: {} });
    await cluster.stop();
    expect(notices).toEqual([]);
    expect(await (await start(state)).redis("get n")).toBe("1");
  });
});

describe("Redis that may not write to its volume", () => {
  it("is forked with a notice, and stopped only by force", async () => {
    const lifecycle = { status: async () => ({}), stop: async (stopPods: () => void) => stopPods() };
    const { cluster, post, redis, notices } = await start(stateFolder(), { lifecycle });
    await cluster.apply(cache([], { runAsUser: 1234 }));
    await redis("set n 1");
    const message = "the data of pod default/cache (Permission denied) could not be saved";
    await cluster.fork();
    expect(notices).toEqual([message]);
    expect((await post("stop")).body.message).toContain("add --force");
    expect((await post("stop?force=true")).body).toEqual({ warning: message, discards: [] });
  });
});

describe("copies on a full disk", () => {
  it("restores a snapshot completely or not at all", async () => {
    const state = stateFolder();
    let { cluster, post, sh } = await start(state);
    await cluster.apply(cache());
    await sh("echo old > /data/word; chmod 777 /data/word");
    await post("snapshots?name=a");
    const entries = fs.readdirSync(state).filter((name) => !name.startsWith("store.db"));
    await failEachWrite(async (fill) => {
      await sh("echo new > /data/word; chmod 666 /data/word");
      const disk = fill(state);
      const { code, body } = await post("snapshots/restore?name=a");
      disk.free();
      // If the old files cannot be moved back either, the next start does that.
      if (body.message?.includes("until the cluster is restarted")) {
        await cluster.stop();
        ({ cluster, post, sh } = await start(state));
      }
      // The container has to restart if it was resumed while the disk was full.
      await expect.poll(() => sh("echo up")).toBe("up");
      expect(await sh("cat /data/word; stat -c %a /data/word"), body.message).toBe(
        code === 200 ? "old\n777" : "new\n666",
      );
      expect(fs.readdirSync(state).filter((name) => !name.startsWith("store.db"))).toEqual(entries);
    });
  });

  it("removes a snapshot", async () => {
    const state = stateFolder();
    const { post, api } = await start(state);
    await post("snapshots?name=a");
    failWrite(state, 0, true);
    expect((await api.request("DELETE", "/mockube/snapshots?name=a")).code).toBe(200);
    expect(fs.readdirSync(path.join(state, "snapshots"))).toEqual([]);
  });
});

describe("a restart on a full disk", () => {
  it("serves the objects, and leaves a kubeconfig with the new port, whichever write fails", async () => {
    const state = stateFolder();
    const first = await start(state);
    await first.cluster.apply(cache());
    await first.redis("set n 1");
    await first.cluster.stop();
    const entries = fs.readdirSync(state).filter((name) => !name.startsWith("store.db"));
    await failEachWrite(async (fill) => {
      const disk = fill(state);
      const { cluster, redis } = await start(state);
      expect(fs.readFileSync(path.join(state, "kubeconfig"), "utf8")).toContain(cluster.url);
      disk.free();
      expect(await redis("get n")).toBe("1");
      await cluster.stop();
      expect(fs.readdirSync(state).filter((name) => !name.startsWith("store.db"))).toEqual(entries);
    });
  });

  it("succeeds although the store cannot write, and updates the API server's endpoints later", async () => {
    const state = stateFolder();
    const { cluster: first } = await start(state);
    await first.stop();
    const append = vi.spyOn(SqliteLog.prototype, "append").mockImplementation(() => {
      throw Object.assign(new Error("database or disk is full"), { code: "SQLITE_FULL" });
    });
    const refill = vi.spyOn(FileReserve.prototype, "refill").mockReturnValue(false);
    const free = (): void => [append, refill].forEach((spy) => void spy.mockRestore());
    onTestFinished(free);

    const { cluster, notices } = await start(state);
    const port = async () => (await cluster.get("endpoints/kubernetes")).subsets?.[0].ports?.[0].port;
    expect(await port()).toBe(first.port);
    expect(notices).toEqual([expect.stringContaining("the disk is full")]);
    free();
    await expect.poll(port).toBe(cluster.port);
  });
});
