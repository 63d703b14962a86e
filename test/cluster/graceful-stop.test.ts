import { readdirSync } from "node:fs";
import request from "supertest";
import { describe, expect, it, onTestFinished } from "vitest";
import { type Cluster, type ClusterOptions, startCluster } from "../../cluster/index.js";
import { createTemporaryFolder, removeTemporaryFolder } from "../../host/temporary/index.js";
import { pod } from "../runtimes/fixtures.js";

const volumeMounts = [{ name: "data", mountPath: "/data" }];
const volumes = [{ name: "data", emptyDir: {} }];
const shell = (script: string) => ({ image: "busybox", command: ["sh", "-c", script] });
const hook = (script: string) => ({ lifecycle: { preStop: { exec: { command: ["sh", "-c", script] } } } });
const writer = (name: string, container: object, spec: object = {}) =>
  pod(name, { name: "main", ...container, volumeMounts }, { volumes, ...spec });
const trap = (handler: string) => shell(`trap '${handler}' TERM; while true; do sleep 1; done`);

async function run(cluster: Cluster, name: string, script: string): Promise<string> {
  await cluster.wait(`pod/${name}`, "ready");
  return (await cluster.exec(`pod/${name}`, ["sh", "-c", script])).stdout.trim();
}

/** The clock is manual, so a stop that waited for a sleep would never end. */
async function start(objects: object[], options: ClusterOptions = {}) {
  const state = createTemporaryFolder();
  onTestFinished(() => removeTemporaryFolder(state));
  const notices: string[] = [];
  const open = async (): Promise<Cluster> => {
    const onNotice = (text: string): void => void notices.push(text);
    const opened = await startCluster({ state, environment: "kind", nodes: 1, clock: "manual", onNotice, ...options });
    onTestFinished(() => opened.stop());
    return opened;
  };
  const cluster = await open();
  await cluster.apply(objects);
  await cluster.time.advance(5000);
  const restart = (graceful = true): Promise<Cluster> => cluster.stop({ graceful }).then(open);
  return { cluster, notices, restart, state };
}

describe("a graceful stop of simulated containers", () => {
  it("runs the hook, then signals the main container, then the sidecar, and records no exit", async () => {
    const sidecar = { name: "side", restartPolicy: "Always", volumeMounts, ...trap("echo side >>/data/log; exit") };
    const main = { ...trap("sleep 5; echo main >>/data/log; exit 1"), ...hook("sleep 20; echo hook >>/data/log") };
    const { restart, notices } = await start([
      writer("app", main, { initContainers: [sidecar], restartPolicy: "Never" }),
    ]);
    expect([await run(await restart(), "app", "cat /data/log"), notices]).toEqual(["hook\nmain\nside", []]);
  });

  it("lets a hook sleep beyond shutdownSeconds, and names that limit if it ends a loop", async () => {
    const spec = { terminationGracePeriodSeconds: 300 };
    const { restart, notices } = await start([
      writer("a", { image: "nginx", ...hook("sleep 100; touch /data/saved") }, spec),
      writer("b", trap("true"), spec),
    ]);
    expect(await run(await restart(), "a", "ls /data")).toBe("saved");
    expect(notices).toEqual([expect.stringMatching(/^container main of pod default\/b .* shutdownSeconds/)]);
  });

  it("is not part of a quick stop", async () => {
    const { restart } = await start([writer("app", { ...trap("touch /data/a"), ...hook("touch /data/b") })]);
    expect(await run(await restart(false), "app", "ls /data")).toBe("");
  });

  it("keeps what a hook saves in a frozen server, and expires no key during its sleep", async () => {
    const redis = { image: "redis:7", args: ["--save", ""], ...hook("sleep 25; redis-cli save") };
    const { cluster, restart } = await start([writer("db", redis)]);
    await run(cluster, "db", "redis-cli set tea sencha ex 20");
    await cluster.fault({ freeze: "db" });
    expect(await run(await restart(), "db", "redis-cli get tea")).toBe("sencha");
  });

  it("lets the hook of a deferred container write to another pod, whose shell ignores the signal", async () => {
    const db = writer("db", { ...shell("redis-server & wait"), image: "redis:7" });
    const { restart, notices } = await start([
      { ...db, metadata: { name: "db", labels: { app: "db" } } },
      {
        apiVersion: "v1",
        kind: "Service",
        metadata: { name: "db" },
        spec: { selector: { app: "db" }, ports: [{ port: 6379 }] },
      },
      writer("app", { image: "redis:7", command: ["sleep", "infinity"], ...hook("sleep 3; redis-cli -h db incr n") }),
    ]);
    expect([await run(await restart(), "db", "redis-cli get n"), notices]).toEqual(["1", []]);
  });

  it("waits for a user's module that answers a hook in real time", async () => {
    const fetch = () => new Promise<Response>((resolve) => setTimeout(() => resolve(new Response("late")), 300));
    const client = { name: "main", volumeMounts, ...shell("sleep 999"), ...hook("wget -qO /data/reply localhost:80") };
    const app = pod("app", {}, { volumes, containers: [client, { name: "api", image: "api" }] });
    const { restart } = await start([app], { programs: { api: { port: 80, fetch } } });
    expect(await run(await restart(), "app", "cat /data/reply")).toBe("late");
  });

  it("names the hooks and handlers that fail or outlast the grace period", async () => {
    const { restart, notices } = await start([
      writer("a", { image: "nginx", ...hook("echo secret; exit 3") }),
      writer("b", { ...trap("touch /data/signalled; exit"), ...hook("sleep 60; touch /data/late") }),
      writer("c", trap("true")),
    ]);
    expect(await run(await restart(), "b", "ls /data")).toBe("signalled");
    expect(notices.join().split("; ")).toEqual([
      "container main of pod default/a failed its preStop hook (exited with 3)",
      "container main of pod default/b did not finish its preStop hook within its grace period",
      "container main of pod default/c was killed, because it did not exit within its grace period",
    ]);
  });

  it("promotes no replica of a Redis Cluster", async () => {
    const names = ["a", "b", "c", "d", "e", "f"];
    const node = {
      image: "redis:7",
      args: ["--cluster-enabled", "yes"],
      ...hook("redis-cli cluster failover; sleep 20"),
    };
    const { cluster, restart } = await start(names.map((name) => writer(name, node)));
    const askAll = (target: Cluster, script: string) => Promise.all(names.map((name) => run(target, name, script)));
    const addresses = (await askAll(cluster, "echo $(hostname -i):6379")).join(" ");
    await run(
      cluster,
      "a",
      `redis-cli --cluster create ${addresses} --cluster-replicas 1 --cluster-yes >/dev/null 2>&1 &`,
    );
    await cluster.time.advance(10_000);
    const roles = await askAll(await restart(), "redis-cli role | head -1");
    expect(roles).toEqual(["master", "master", "master", "slave", "slave", "slave"]);
  });

  it("holds no election in a MongoDB replica set", async () => {
    const names = ["a", "b", "c"];
    const member = {
      image: "mongo:7",
      args: ["--replSet=rs0", "--bind_ip_all", "--dbpath=/data"],
      ...hook(
        "mongosh --eval 'rs.stepDown()'; for i in 1 2 3 4 5; do sleep 4; done; mongosh --eval 'Number(rs.status().term)' >/data/term",
      ),
    };
    const { cluster, restart } = await start(names.map((name) => writer(name, member)));
    const members = await Promise.all(
      names.map(async (name, _id) => ({ _id, host: await run(cluster, name, "hostname -i") })),
    );
    await run(
      cluster,
      "a",
      `mongosh --eval 'rs.initiate(${JSON.stringify({ _id: "rs0", members })})' >/dev/null 2>&1 &`,
    );
    await cluster.time.advance(10_000);
    const term = await run(cluster, "a", "mongosh --eval 'Number(rs.status().term)'");
    expect(Number(term)).toBeGreaterThan(0);
    const resumed = await restart();
    for (const name of names) expect(await run(resumed, name, "cat /data/term")).toBe(term);
  });

  it("saves Redis's data before it waits for anything", async () => {
    const { cluster, state } = await start([writer("db", { image: "redis:7" })]);
    await run(cluster, "db", "redis-cli set tea sencha");
    const stopped = cluster.stop({ graceful: true });
    expect(readdirSync(`${state}/pods`, { recursive: true }).join()).toContain("dump.rdb");
    await stopped;
  });
});

describe("interrupted work", () => {
  const job = (name: string, script: string) => ({
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: { name },
    spec: { template: { spec: { restartPolicy: "Never", containers: [{ name: "main", ...shell(script) }] } } },
  });

  it("is named by a stop, by a copy that cannot continue it, and by why afterwards", async () => {
    const app = pod(
      "app",
      { image: "nginx" },
      { initContainers: [{ name: "seed", ...shell("exec 3> /tmp/row; rm /tmp/row; sleep 60") }] },
    );
    const { cluster, notices, restart } = await start([
      job("load", "touch /tmp/row; sleep 60"),
      job("done", "date"),
      job("nap", "sleep 60"),
      app,
    ]);
    const findRepeated = async (copy: Cluster): Promise<boolean[]> => {
      const hasRunAgain = async (name: string) => JSON.stringify(await copy.why(name)).includes("ran again");
      return Promise.all(["job/load", "pod/app", "job/done"].map(hasRunAgain));
    };
    await cluster.fork();
    const fork = await cluster.fork();
    await fork.time.advance(70_000);
    expect(await findRepeated(fork)).toEqual([false, true, false]);
    expect(await findRepeated(cluster)).toEqual([false, false, false]);
    await cluster.snapshot();
    const resumed = await restart();
    const seed = "init container seed of pod default/app";
    expect(notices).toEqual(
      [
        `in the fork: ${seed}`,
        `when the snapshot is restored: ${seed}`,
        `when the cluster resumes: Job default/load, ${seed}`,
      ].map((rest) => `unfinished work will run again from its beginning ${rest}`),
    );
    await resumed.time.advance(70_000);
    expect(await findRepeated(resumed)).toEqual([true, true, false]);
  });

  it.each([
    ["redis:7", "/data", "redis-cli set tea sencha", "redis-cli get tea"],
    ["mongo:8", "/data/db", `mongosh --eval 'db.t.insertOne({tea: "sencha"})'`, "mongosh --eval 'db.t.find()'"],
    [
      "postgres:17",
      "/var/lib/postgresql/data",
      "psql -U postgres -c \"INSERT INTO t VALUES ('sencha')\"",
      "psql -U postgres -c 'SELECT * FROM t'",
    ],
    [
      "mysql:8.4",
      "/var/lib/mysql",
      "mysql -px x -e \"INSERT INTO t VALUES ('sencha')\"",
      "mysql -px x -e 'SELECT * FROM t'",
    ],
  ])("does not include the data of %s, even without a volume", async (image, mountPath, write, read) => {
    const env = ["POSTGRES_PASSWORD", "MYSQL_ROOT_PASSWORD", "MYSQL_DATABASE"].map((name) => ({ name, value: "x" }));
    const seed = { name: "seed", mountPath: "/docker-entrypoint-initdb.d" };
    const spec = { volumes: [...volumes, { name: "seed", configMap: { name: "seed" } }] };
    const { cluster, notices } = await start([
      {
        apiVersion: "v1",
        kind: "ConfigMap",
        metadata: { name: "seed" },
        data: { "1.sql": "CREATE TABLE t (tea text);" },
      },
      pod("bare", { image, env, volumeMounts: [seed] }, spec),
      pod("kept", { image, env, volumeMounts: [seed, { name: "data", mountPath }] }, spec),
    ]);
    await run(cluster, "bare", read);
    await run(cluster, "kept", write);
    expect([await run(await cluster.fork(), "kept", read), notices]).toEqual([expect.stringContaining("sencha"), []]);
    await run(cluster, "bare", write);
    expect([await run(await cluster.fork(), "bare", read), notices]).toEqual([expect.stringContaining("sencha"), []]);
  });

  it("is named in the response to the first save of a snapshot", async () => {
    const { cluster, notices } = await start([pod("app", shell("sleep inf"))]);
    await run(cluster, "app", "sleep 999 >/dev/null 2>&1 &");
    const save = async (name: string) => (await request(cluster.app).post(`/mockube/snapshots?name=${name}`)).body;
    expect((await save("first")).notices).toEqual([expect.stringMatching(/^the process sleep, /)]);
    expect(await save("second")).toEqual({ name: "second", revision: expect.anything(), created: expect.anything() });
    expect(notices).toHaveLength(1);
  });
});
