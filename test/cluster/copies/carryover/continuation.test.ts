/** Containers that continue in a copy, beyond the constructs of the shell that `generated.test.ts` draws. */
import { rmSync } from "node:fs";
import path from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { type Cluster, type ClusterOptions, manualClock, startCluster } from "../../../../cluster/index.js";
import { createStateFolder } from "../../faults/machines.js";
import { libraryTarget, must } from "../../parity/target.js";
import { MYSQL, pod, script, sh, statusOf, storedPod } from "./support.js";

async function start(objects: readonly object[], options: ClusterOptions = {}) {
  const notices: string[] = [];
  const onNotice = (notice: string) => void notices.push(notice);
  const cluster = await startCluster({ clock: manualClock(Date.UTC(2030, 0)), nodes: 1, onNotice, ...options });
  onTestFinished(() => cluster.stop());
  if (objects.length > 0) await cluster.apply(objects);
  await cluster.time.advance(20_000);
  return { cluster, notices };
}

const app = (text: string, container: object = {}) => storedPod("app", { ...script(text), ...container }, "/d");
const hook = (text: string) => ({ exec: { command: ["sh", "-c", text] } });
const inImage = (image: string, text: string) => app(text, { image });
const POSTGRES = { image: "postgres:17", env: [{ name: "POSTGRES_HOST_AUTH_METHOD", value: "trust" }] };

const COPIES = {
  "a fork of a fork": async (cluster: Cluster) => (await cluster.fork()).fork(),
  async "a saved snapshot"(cluster: Cluster) {
    await must(libraryTarget(cluster), "POST", "/mockube/snapshots?name=saved");
    await must(libraryTarget(cluster), "POST", "/mockube/snapshots/restore?name=saved");
    return cluster;
  },
};

interface Case {
  readonly name: string;
  readonly pod: object;
  /** A client's script, which runs before the copy. */
  readonly before?: string;
  /** A client's script, which runs a minute after the copy. */
  readonly after: string;
  readonly expected: string;
}

const CASES: readonly Case[] = [
  {
    name: "a fixture that has replaced the command's file",
    pod: app("echo default > /d/f; sleep inf"),
    before: "echo fixture > /d/f",
    after: "cat /d/f",
    expected: "fixture",
  },
  {
    name: "the limits of ulimit",
    pod: app("ulimit -n 700 2> /dev/null; sleep 40; ulimit -n > /d/f; sleep inf"),
    after: "cat /d/f",
    expected: "700",
  },
  {
    name: "the position of getopts in the caller of a running function",
    pod: app("f() { getopts q o; sleep 40; }; set -- -vx; getopts vx o; f -q; getopts vx o; echo $o > /d/f; sleep inf"),
    after: "cat /d/f",
    expected: "x",
  },
  {
    name: "a client's file that the command has moved",
    pod: app("until [ -f /tmp/in ]; do sleep 1; done; mv /tmp/in /tmp/out; sleep inf"),
    before: "echo x > /tmp/in; sleep 0",
    after: "ls /tmp",
    expected: "out",
  },
  {
    name: "the end of a job that a client has killed",
    pod: app("sleep 9999 & echo $! > /tmp/pid; wait $!; echo $? >> /d/f; sleep inf"),
    before: "kill $(cat /tmp/pid)",
    after: "cat /d/f; pidof sleep | wc -w",
    expected: "143 1",
  },
  {
    name: "a server in the background, with the row that was seeded into it",
    pod: inImage(
      "redis:7",
      "redis-server --save '' & until redis-cli ping; do sleep 1; done; redis-cli rpush l a; wait",
    ),
    before: "redis-cli rpush l b",
    after: "redis-cli lrange l 0 -1",
    expected: "a b",
  },
  {
    name: "a daemon with its PID",
    pod: inImage("nginx:1.27", "nginx; sleep 1; cat /run/nginx.pid >> /d/f; sleep inf"),
    after: "cmp /d/f /run/nginx.pid && kill -0 $(cat /d/f) && curl -so /dev/null -w '%{http_code}' localhost",
    expected: "200",
  },
  {
    name: "a server that has replaced its script",
    pod: inImage("nginx:1.27", "echo a >> /usr/share/nginx/html/f; echo b >> /d/f; exec nginx -g 'daemon off;'"),
    after: "curl -s localhost/f; cat /d/f",
    expected: "a b",
  },
  {
    name: "the place of tail -F",
    pod: app("echo a > /d/in; tail -F /d/in >> /d/out"),
    before: "echo b >> /d/in",
    after: "cat /d/out",
    expected: "a b",
  },
  {
    name: "a lock that the script holds",
    pod: app("exec 9> /tmp/lock; flock 9; echo a >> /d/f; sleep inf"),
    after: "flock -n /tmp/lock true || cat /d/f",
    expected: "a",
  },
  {
    name: "a command under flock, and then frees the lock",
    pod: app("flock /tmp/lock sh -c 'echo a >> /d/f; sleep 30; echo b >> /d/f'; echo c >> /d/f; sleep inf"),
    after: "flock -n /tmp/lock cat /d/f",
    expected: "a b c",
  },
  {
    name: "a flock that waits for its lock",
    pod: app(
      "touch /tmp/l; flock /tmp/l sh -c 'sleep 30; echo a >> /d/f' & sleep 1; flock /tmp/l echo b >> /d/f; sleep inf",
    ),
    after: "flock -n /tmp/l cat /d/f",
    expected: "a b",
  },
  {
    name: "the commands that xargs has run, and their failure",
    pod: app("echo a b b c | xargs -n1 sh -c 'echo $0 >> /d/f; sleep 9; test $0 != a'; echo $? >> /d/f; sleep inf"),
    after: "cat /d/f",
    expected: "a b b c 123",
  },
  {
    name: "the commands that find has run",
    pod: app("cd /tmp; touch a b c d; find . -type f -exec sh -c 'echo $0 >> /d/f; sleep 9' {} ';'; sleep inf"),
    after: "sort /d/f",
    expected: "./a ./b ./c ./d",
  },
  {
    name: "all output of a listener that starts again",
    pod: app("nc -lk -p 90 >> /d/f"),
    before: "echo old-line | nc localhost 90",
    after: "echo the-new-line | nc localhost 90; cat /d/f",
    expected: "old-line the-new-line",
  },
  {
    name: "a MongoDB that has forked",
    pod: inImage("mongo:7", "mongod --fork --logpath /tmp/log; sleep inf"),
    before: "mongosh --quiet --eval 'db.t.insertOne({ n: 41 })'",
    after: "mongosh --quiet --eval 'db.t.findOne().n'",
    expected: "41",
  },
  {
    name: "the jobs of crond",
    pod: app("mkdir /c; echo '@reboot sleep 30; echo a >> /d/f' > /c/root; exec crond -f -c /c"),
    after: "cat /d/f",
    expected: "a",
  },
  {
    name: "a script that has skipped a program",
    pod: inImage("example.com/shop:1", "shop migrate; echo a >> /d/f; sleep 30; echo b >> /d/f; sleep inf"),
    after: "cat /d/f",
    expected: "a b",
  },
  {
    name: "a script that a placeholder has replaced",
    pod: inImage("example.com/shop:1", "echo a >> /d/f; exec shop serve"),
    after: "cat /d/f",
    expected: "a",
  },
  {
    name: "the effects of a postStart hook",
    pod: app("sleep inf", { lifecycle: { postStart: hook("echo a >> /d/f; echo b >> /tmp/f") } }),
    after: "cat /d/f /tmp/f",
    expected: "a b",
  },
  {
    name: "the keys of a Redis without a volume",
    pod: pod("app", { image: "redis:7" }),
    before: "redis-cli set a 41",
    after: "redis-cli get a",
    expected: "41",
  },
  {
    name: "the keys of a Redis without persistence",
    pod: storedPod("app", { image: "redis:7", args: ["--save", ""] }, "/data"),
    before: "redis-cli set a 41",
    after: "redis-cli get a; ls /data",
    expected: "41",
  },
  {
    name: "the keys that a Redis without persistence has saved, and the later ones",
    pod: storedPod("app", { image: "redis:7", args: ["--save", ""] }, "/data"),
    before: "redis-cli mset a 1 b 2; redis-cli save; redis-cli del b; redis-cli set c 3",
    after: "redis-cli exists b; redis-cli mget a c",
    expected: "0 1 3",
  },
  {
    name: "the rows of a PostgreSQL without a volume",
    pod: pod("app", POSTGRES),
    before: "psql -U postgres -c 'create table t (n int)' -c 'insert into t values (41)'",
    after: "psql -U postgres -tAc 'select n from t'",
    expected: "41",
  },
  {
    name: "an empty table of a PostgreSQL without a volume",
    pod: pod("app", POSTGRES),
    before: "psql -U postgres -c 'create table t (n int)'",
    after: "psql -U postgres -tAc 'select count(*) from t'",
    expected: "0",
  },
  {
    name: "a user of a MySQL without a volume",
    pod: pod("app", MYSQL),
    before: "mysql -e \"create user ann identified by 'x'\"",
    after: "mysql -uann -px -Ne 'select 41' 2>/dev/null",
    expected: "41",
  },
  {
    name: "a role of a PostgreSQL without a volume",
    pod: pod("app", POSTGRES),
    before: "psql -U postgres -c 'create user ann'",
    after: "psql -U ann postgres -tAc 'select 41'",
    expected: "41",
  },
  {
    name: "an empty collection of a MongoDB without a volume",
    pod: pod("app", { image: "mongo:8" }),
    before: "mongosh --quiet --eval 'db.createCollection(\"t\")'",
    after: "mongosh --quiet --eval 'db.getCollectionNames()'",
    expected: "[ 't' ]",
  },
  {
    name: "the rows of a MySQL without a volume",
    pod: pod("app", MYSQL),
    before: "mysql -e 'create database s; create table s.t (n int); insert into s.t values (41)'",
    after: "mysql -Ne 'select n from s.t'",
    expected: "41",
  },
  {
    name: "the documents of a MongoDB without a volume",
    pod: pod("app", { image: "mongo:8" }),
    before: "mongosh --quiet --eval 'db.t.insertOne({ n: 41 })'",
    after: "mongosh --quiet --eval 'db.t.findOne().n'",
    expected: "41",
  },
];

describe.each(Object.entries(COPIES))("%s", (_, copy) => {
  it.each(CASES)("keeps $name", async ({ pod, before, after, expected }) => {
    const { cluster, notices } = await start([pod], { state: createStateFolder() });
    if (before) await sh(cluster, "app", before);
    await cluster.time.advance(1500);
    const copied = await copy(cluster);
    await copied.time.advance(60_000);
    expect(await sh(copied, "app", after)).toBe(expected);
    expect(await statusOf(copied, "app")).toMatchObject({ ready: true, restartCount: 0 });
    expect(notices).toEqual([]);
  });

  it("finishes an init container and a Job where they were", async () => {
    const volumeMounts = [{ name: "d", mountPath: "/d" }];
    const first = { name: "first", ...script("echo a >> /d/f; sleep 30; echo b >> /d/f"), volumeMounts };
    const main = { ...script("cat /d/f; sleep 30; echo c; exit 3"), volumeMounts };
    const spec = { initContainers: [first], volumes: [{ name: "d", emptyDir: {} }], restartPolicy: "Never" };
    const { cluster, notices } = await start([pod("app", main, spec)], { state: createStateFolder() });
    const inInit = await copy(cluster);
    await inInit.time.advance(20_000);
    const inMain = await inInit.fork();
    await inMain.time.advance(25_000);
    expect(await inMain.logs("pod/app")).toBe("a\nb\nc\n");
    expect((await statusOf(inMain, "app")).state).toMatchObject({ terminated: { exitCode: 3 } });
    expect(notices).toEqual([]);
  });

  it("fails a Helm test that had skipped a program before the copy", async () => {
    const test = pod(
      "app",
      { ...script("shop check; sleep 30"), image: "example.com/shop:1" },
      { restartPolicy: "Never" },
    );
    const metadata = { name: "app", annotations: { "helm.sh/hook": "test" } };
    const { cluster } = await start([{ ...test, metadata }], { state: createStateFolder() });
    const copied = await copy(cluster);
    await copied.time.advance(60_000);
    expect((await statusOf(copied, "app")).state).toMatchObject({
      terminated: { exitCode: 1, message: expect.stringContaining("shop did not run") },
    });
  });

  it("gives a terminating pod only the rest of its grace period", async () => {
    const { cluster } = await start([app("trap : TERM; while :; do sleep 1; done")], { state: createStateFolder() });
    await cluster.delete("pod/app", { wait: false });
    await cluster.time.advance(20_000);
    const copied = await copy(cluster);
    await copied.time.advance(9000);
    expect(await copied.list("pods")).toHaveLength(1);
    await copied.time.advance(2000);
    expect(await copied.list("pods")).toEqual([]);
  });

  it.each([
    ["its preStop hook", 5000],
    ["its trap", 15_000],
  ])("lets a terminating pod go on in %s", async (_, elapsedMs) => {
    const text =
      "echo start >> /d/f; trap 'echo term >> /d/f; sleep 10; echo end >> /d/f' TERM; sleep inf & wait; sleep inf";
    const lifecycle = { preStop: hook("echo hook >> /d/f; sleep 10; echo hooked >> /d/f") };
    const { cluster, notices } = await start([app(text, { lifecycle })], { state: createStateFolder(), pace: "real" });
    await cluster.delete("pod/app", { wait: false });
    await cluster.time.advance(elapsedMs);
    const copied = await copy(cluster);
    await copied.time.advance(22_000 - elapsedMs);
    expect(await sh(copied, "app", "cat /d/f")).toBe("start hook hooked term end");
    expect(notices).toEqual([]);
  });
});

it("runs the command again after a restart of mockube, and after a restart of the container", async () => {
  const state = createStateFolder();
  const { cluster } = await start([app("echo a >> /d/f; sleep inf")], { state });
  const fork = await cluster.fork();
  await fork.fault({ kill: "pod/app" });
  await fork.time.advance(20_000);
  expect(await sh(fork, "app", "cat /d/f")).toBe("a a");
  await cluster.stop();
  expect(await sh((await start([], { state })).cluster, "app", "cat /d/f")).toBe("a a");
});

it("refuses a snapshot that has lost a pod's emptyDir", async () => {
  const state = createStateFolder();
  const { cluster } = await start([app("echo a >> /d/f; sleep inf")], { state });
  const post = (route: string) => must(libraryTarget(cluster), "POST", `/mockube/${route}?name=saved`);
  await post("snapshots");
  rmSync(path.join(state, "snapshots/saved/pods"), { recursive: true });
  await expect(post("snapshots/restore")).rejects.toThrow(/its pods\/.* is missing/);
  expect(await sh(cluster, "app", "cat /d/f")).toBe("a");
});

describe("what cannot be continued", () => {
  const privileged = { securityContext: { privileged: true } };
  const RERUN = "^container main of pod default/app will run its command again .* because ";

  it.each([
    ["a mount", app("mount -t tmpfs none /tmp; echo a >> /d/f; sleep inf", privileged), "it has changed a mount"],
    ["too many files", app("truncate -s 65M /tmp/f; echo a >> /d/f; sleep inf"), "more than 10,000 paths or 64 MiB"],
    ["a removed file", app("exec 3> /tmp/f; rm /tmp/f; echo a >> /d/f; sleep 999; true"), "its script has a socket or"],
  ])("runs again with one notice, if it has %s and has written to a volume", async (_, object, reason) => {
    const { cluster, notices } = await start([object]);
    await cluster.fork();
    expect(await sh(await cluster.fork(), "app", "cat /d/f")).toBe("a a");
    expect(notices).toEqual([expect.stringMatching(RERUN + reason)]);
  });

  it("runs again without a notice if it has had no effects outside the container", async () => {
    const { cluster, notices } = await start([
      app("mount -t tmpfs none /tmp; echo a >> /tmp/f; sleep inf", privileged),
    ]);
    expect(await sh(await cluster.fork(), "app", "cat /tmp/f; grep -c ' /tmp tmpfs' /proc/mounts")).toBe("a 1");
    expect(notices).toEqual([]);
  });

  it("names a half-done psql -f", async () => {
    const text = "sleep 10; { echo 'create table t (n int);'; sleep 999; } | psql -h localhost -U postgres -f -";
    const client = { name: "client", ...POSTGRES, command: ["sh", "-c", text] };
    const { cluster, notices } = await start([pod("app", {}, { containers: [{ name: "main", ...POSTGRES }, client] })]);
    await cluster.fork();
    expect(notices).toEqual([
      expect.stringMatching(/^psql, which is running in container client of pod default\/app,/),
    ]);
  });

  it("names a subscriber, which misses no later message", async () => {
    const text = "redis-server & sleep 1; redis-cli subscribe news >> /d/f";
    const { cluster, notices } = await start([inImage("redis:7", text)]);
    await sh(cluster, "app", "redis-cli publish news old");
    const fork = await cluster.fork();
    await sh(fork, "app", "redis-cli publish news important");
    expect(await sh(fork, "app", "cat /d/f")).toMatch(/ old .* message news important$/);
    expect(notices).toEqual([expect.stringMatching(/^redis-cli, which is running/)]);
  });

  it.each([
    ["ping", "ping -c 99 127.0.0.1; sleep inf"],
    ["awk", `awk 'BEGIN { system("echo a >> /d/f; exec true"); system("sleep 99") }'; sleep inf`],
    // A copy keeps the results of only 1,000 commands.
    ["xargs", "seq 1002 | xargs -n1 sh -c 'echo $0 >> /d/f; test $0 != 1002 || sleep 999'; sleep inf"],
  ])("names %s, which has had effects and starts again", async (name, text) => {
    const { cluster, notices } = await start([app(text)]);
    await cluster.fork();
    expect(notices).toEqual([expect.stringMatching(`^${name}, which is running`)]);
  });

  it("names a command that has read more input than it can get again", async () => {
    const { cluster, notices } = await start([app("{ seq 30000; sleep 999; } | sort > /d/f")]);
    await cluster.fork();
    expect(notices).toEqual([expect.stringMatching(/^sort, .* without the input that it has read so far/)]);
  });
});

it("does not repeat the initial delay of a liveness probe in a fork", async () => {
  const livenessProbe = {
    ...hook("test ! -e /tmp/sick"),
    initialDelaySeconds: 15,
    periodSeconds: 1,
    failureThreshold: 1,
  };
  const { cluster } = await start([app("trap exit TERM; while :; do sleep 1; done", { livenessProbe })]);
  const fork = await cluster.fork();
  await fork.exec("pod/app", ["touch", "/tmp/sick"]);
  await fork.time.advance(10_000);
  expect((await fork.get("pod/app")).status?.containerStatuses?.[0].restartCount).toBe(1);
});
