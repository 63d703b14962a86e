import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { type Cluster, startCluster } from "../../../cluster/index.js";
import { SystemError } from "../../../simulation/errors.js";
import { OpenFile } from "../../../simulation/files/handle.js";
import { problems, start } from "../../diagnosis/support.js";
import { HttpClient } from "../../support/http.js";
import { execute } from "../containers.js";
import { databases } from "./sql/servers.js";

const podWithClaim = (path: string, container: object): string => `
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: data }
spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
---
apiVersion: v1
kind: Pod
metadata: { name: db }
spec:
  volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }]
  containers: [${JSON.stringify({ name: "db", volumeMounts: [{ name: "data", mountPath: path }], ...container })}]
`;

/** Returns a function that kills the previous server and starts another one on the same volume. */
function restartable(image: string, path: string, args: string[] = []) {
  const { start, state } = databases();
  const mounts = [{ path, source: { kind: "folder", folder: join(state, "volumes/data") } }] as const;
  let kill = (): void => {};
  onTestFinished(() => kill());
  return async () => {
    kill();
    const { container } = start({ image: `docker.io/library/${image}`, args, mounts });
    kill = () => container.kill();
    await container.whenIdle();
    return async (script: string): Promise<string> => {
      const { out, error } = await execute(container, ["sh", "-c", script]);
      await container.whenIdle();
      return (out + error).trim();
    };
  };
}

/** Makes writes fail halfway, as on a full host disk. Returns a function that frees the disk. */
function fillDisk(): () => void {
  const { write } = OpenFile.prototype;
  const spy = vi.spyOn(OpenFile.prototype, "write").mockImplementation(function (this: OpenFile, bytes) {
    write.call(this, bytes.subarray(0, bytes.length / 2));
    throw new SystemError("ENOSPC");
  });
  const free = (): void => spy.mockRestore();
  onTestFinished(free);
  return free;
}

describe("Redis", () => {
  it("keeps unsaved keys through a fork, snapshots and a restart of the cluster", async () => {
    const state = mkdtempSync(join(tmpdir(), "redis-"));
    onTestFinished(() => rmSync(state, { recursive: true }));
    let cluster = await startCluster({ state, environment: "kind" });
    onTestFinished(() => cluster.stop());
    const increment = async (target: Cluster): Promise<number> => {
      await target.wait("pod/db", "ready");
      await expect.poll(async () => (await target.exec("pod/db", ["redis-cli", "ping"])).stdout).toBe("PONG\n");
      return Number((await target.exec("pod/db", ["redis-cli", "incr", "n"])).stdout);
    };
    await cluster.apply(podWithClaim("/data", { image: "redis:7" }));
    await increment(cluster);
    expect(await increment(await cluster.fork())).toBe(2);
    await increment(cluster);
    await cluster.restore(await cluster.snapshot());
    expect(await increment(cluster)).toBe(3);
    const api = new HttpClient(cluster.url, cluster);
    onTestFinished(() => api.close());
    await api.request("POST", "/mockube/snapshots?name=named");
    await increment(cluster);
    await api.request("POST", "/mockube/snapshots/restore?name=named");
    expect(await increment(cluster)).toBe(4);
    await cluster.stop();
    cluster = await startCluster({ state });
    expect(await increment(cluster)).toBe(5);
  });

  it.each(["redis:6", "redis:7"])(
    "%s keeps acknowledged writes through a full disk and a truncated AOF",
    async (image) => {
      const restart = restartable(image, "/data", ["--appendonly", "yes"]);
      let sh = await restart();
      await sh("redis-cli set a 1");
      const freeDisk = fillDisk();
      expect(await sh("redis-cli set failed 1")).toContain("MISCONF Errors writing to the AOF file");
      await sh("redis-cli bgrewriteaof");
      freeDisk();
      await sh(String.raw`redis-cli set b 2; printf '*3\r\n$3\r\nSET\r\n$90\r\nab' >> $(find /data -name '*.aof')`);
      sh = await restart();
      await sh("redis-cli set c 3");
      sh = await restart();
      expect(await sh("redis-cli mget a b c")).toBe("1\n2\n3");
    },
  );

  it("refuses writes from a failed background save until a save succeeds", async () => {
    const sh = await restartable("redis:7", "/data")();
    const freeDisk = fillDisk();
    await sh("redis-cli bgsave");
    expect(await sh("redis-cli set a 1")).toContain("MISCONF Redis is configured to save RDB snapshots");
    freeDisk();
    expect(await sh("ls /data; redis-cli save; redis-cli set a 1")).toBe("OK\nOK");
  });
});

describe("MongoDB", () => {
  it("keeps acknowledged writes through a full disk, also one under an earlier release", async () => {
    const restart = restartable("mongo:7", "/data/db");
    const insert = "mongosh --quiet --eval 'db.c.insertOne({})'";
    let sh = await restart();
    await sh(insert);
    const freeDisk = fillDisk();
    expect(await sh(`mongosh --quiet --eval 'db.c.insertMany([{}, {}, {}])'`)).toContain("No space left");
    freeDisk();
    await sh(`${insert}; printf '{"id":"ab","coll' >> $(grep -l collection /data/db/*); ${insert}`);
    sh = await restart();
    expect(await sh("mongosh --quiet --eval 'db.c.countDocuments()'")).toBe("3");
  });
});

describe("a table that lost rows in an init script", () => {
  it("is a warning in check, also for the claim's next pod", async () => {
    const cluster = await start({ environment: "kind" });
    const script = `echo "COPY orders FROM '/a.csv';" > /docker-entrypoint-initdb.d/a.sql; exec docker-entrypoint.sh postgres`;
    const manifest = podWithClaim("/var/lib/postgresql/data", {
      image: "postgres:16",
      command: ["sh", "-c", script],
      env: [{ name: "POSTGRES_PASSWORD", value: "secret" }],
    });
    const warning = {
      severity: "warning",
      code: "IncompleteData",
      message: expect.stringContaining("postgres.orders"),
    };
    await cluster.apply(manifest);
    await expect.poll(() => problems(cluster)).toMatchObject([warning]);
    await cluster.delete("pod/db");
    await cluster.apply(manifest);
    await expect.poll(() => problems(cluster)).toMatchObject([warning]);
  });
});
