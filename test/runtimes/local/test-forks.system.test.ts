import pg from "pg";
import { describe, expect, it } from "vitest";
import type { Cluster } from "../../../cluster/index.js";
import { serviceFor } from "../../cluster/parity/scenario.js";
import { hasNamespaces } from "../../support/tools.js";
import { pod, probed, start, startPod, statusOf } from "../fixtures.js";
import { envOf, PASSWORD, queryMysql, queryPostgres, RELEASES, SERVERS } from "./machine-servers.js";

const FOR_TEST = { isForTest: true };

/** Counts requests in memory. Like many programs, it crashes when it loses its connection to the database. */
const APP = `
const db = net.connect(5432, "db", () => http.createServer((_, response) => response.end(String(++count))).listen(8080));
let count = 0;
if (process.env.FRAGILE) db.on("close", () => process.exit(1)).resume();
else db.on("error", () => {});
`;

const startWith = (image: string) =>
  start({}, { run: [{ image }, { image: "app", command: [process.execPath, "-e", APP], network: "pod" }] });

function serverPod(image: string, fields: object = {}, name = "db") {
  const { port, fields: own } = SERVERS[image];
  const probe = { tcpSocket: { port }, periodSeconds: 1, failureThreshold: 1 };
  const probes = { startupProbe: { ...probe, failureThreshold: 100 }, readinessProbe: probe, livenessProbe: probe };
  const env = own.env?.map((variable) => {
    const { name: variableName } = variable as { name: string };
    return variableName.endsWith("_FILE") ? { name: variableName.replace("_FILE", ""), value: PASSWORD } : variable;
  });
  return pod(name, {
    image: `${image}:${RELEASES[image]}`,
    ports: [{ containerPort: port }],
    ...probes,
    env,
    ...fields,
  });
}

async function startServer(image: string, fields: object = {}) {
  const started = await startWith(image);
  await started.cluster.apply([serverPod(image, fields), serviceFor("db", SERVERS[image].port)]);
  await started.cluster.wait("pod/db", "ready", { timeoutMs: 60_000 });
  return started;
}

const sql = async (cluster: Cluster, text: string, name = "db") =>
  queryPostgres(await cluster.portForward(`pod/${name}`, 5432), text);
const countStarts = async (cluster: Cluster) => (await cluster.logs("pod/db")).split("Skipping initialization").length;
const count = async (cluster: Cluster, name: string) => (await cluster.fetch(`http://${name}:8080`)).text();

const SEED =
  "CREATE UNLOGGED TABLE visits (id serial); INSERT INTO visits DEFAULT VALUES; CREATE TABLE orders (id serial)";
const NEXT_ORDER = "INSERT INTO orders DEFAULT VALUES RETURNING id, (SELECT count(*)::int FROM visits) AS visits";

describe.skipIf(!RELEASES.postgres)("a test's fork of PostgreSQL", () => {
  it("has unlogged rows and the next serial ID, and stops the server only once until the base is used", async () => {
    const { cluster, notices } = await startServer("postgres");
    await sql(cluster, SEED);
    await sql(cluster, NEXT_ORDER);
    for (let test = 0; test < 2; test++) {
      await cluster.settle();
      await using fork = await cluster.fork(FOR_TEST);
      expect(await sql(fork, NEXT_ORDER)).toEqual([{ id: 2, visits: 1 }]);
    }

    expect(await sql(cluster, NEXT_ORDER)).toEqual([{ id: 2, visits: 1 }]);
    expect(await countStarts(cluster)).toBe(2);
    await using later = await cluster.fork(FOR_TEST);
    expect(await sql(later, NEXT_ORDER)).toEqual([{ id: 3, visits: 1 }]);
    for (const each of [cluster, later])
      expect(await statusOf(each, "db")).toMatchObject({ ready: true, restartCount: 0 });
    expect((await cluster.events("pod/db")).filter(({ reason }) => reason === "Killing")).toEqual([]);
    expect(notices).toEqual([]);
  });

  it("keeps the base's programs and clients from noticing", async () => {
    const { cluster } = await startServer("postgres");
    await cluster.apply([serviceFor("sturdy", 8080), serviceFor("fragile", 8080)]);
    await startPod(cluster, "sturdy", { image: "app", ...probed() });
    await startPod(cluster, "fragile", { image: "app", ...probed(), ...envOf({ FRAGILE: "yes" }) });
    expect(await count(cluster, "sturdy")).toBe("1");
    const port = await cluster.portForward("pod/db", 5432);
    const client = new pg.Client({ host: "127.0.0.1", port, user: "shop", password: PASSWORD, database: "shop_db" });
    const errors: Error[] = [];
    await client.on("error", (error) => errors.push(error)).connect();

    await using fork = await cluster.fork(FOR_TEST);
    expect(await count(fork, "fragile")).toBe("1");
    expect(await count(cluster, "sturdy")).toBe("2");
    expect(await count(cluster, "fragile")).toBe("1");
    expect(await statusOf(cluster, "fragile")).toMatchObject({ ready: true, restartCount: 0 });
    await client.end();
    expect(errors).toEqual([]);
  });

  it("stops a server that a script has started in the background, and brings its replica back in step", async () => {
    const primary = `echo 'host replication all all trust' >/tmp/hba; echo 'host all all all trust' >>/tmp/hba; echo 'local all all trust' >>/tmp/hba
      docker-entrypoint.sh postgres -c hba_file=/tmp/hba & wait`;
    const replica = `[ -s $PGDATA/PG_VERSION ] || gosu postgres pg_basebackup -h db -U shop -D $PGDATA -R; exec docker-entrypoint.sh postgres`;
    const { cluster, notices } = await startServer("postgres", { command: ["bash", "-c", primary] });
    await cluster.apply(serverPod("postgres", { command: ["bash", "-ec", replica] }, "replica"));
    await cluster.wait("pod/replica", "ready");
    await sql(cluster, SEED);

    await using fork = await cluster.fork(FOR_TEST);
    expect(await sql(fork, "SELECT count(*)::int FROM orders", "replica")).toEqual([{ count: 0 }]);
    expect(await sql(fork, NEXT_ORDER)).toEqual([{ id: 1, visits: 1 }]);
    await expect.poll(() => sql(fork, "SELECT id FROM orders", "replica")).toEqual([{ id: 1 }]);
    expect(await fork.logs("pod/replica")).not.toContain("could not connect to the primary");
    expect(notices).toEqual(
      ["db", "replica"].map((name) => expect.stringContaining(`${name} will run its start script again`)),
    );
  });

  it("leaves the server running for any other copy, names what that loses, and syncs it only if it asks to", async () => {
    const { cluster, notices } = await startServer("postgres");
    await sql(cluster, SEED);
    await using fork = await cluster.fork();
    expect(await sql(fork, NEXT_ORDER)).toMatchObject([{ visits: 0 }]);
    expect(await countStarts(cluster)).toBe(1);
    expect(await sql(fork, "SHOW fsync")).toEqual([{ fsync: "off" }]);
    expect((await fork.exec("pod/db", ["sh", "-c", "grep ^fsync $PGDATA/*.conf"])).stdout).toBe("");
    await sql(cluster, "ALTER SYSTEM SET fsync = on");
    await using syncing = await cluster.fork();
    expect(await sql(syncing, "SHOW fsync")).toEqual([{ fsync: "on" }]);
    expect(notices).toEqual([expect.stringMatching(/pod default.db .* unlogged tables will be empty/)]);
  });

  it("lets the base be restored while its server is stopped", async () => {
    const { cluster } = await startServer("postgres");
    await sql(cluster, SEED);
    await using fork = await cluster.fork(FOR_TEST);
    await cluster.restore(await fork.snapshot());
    expect(await sql(cluster, NEXT_ORDER)).toEqual([{ id: 1, visits: 1 }]);
  });
});

describe.skipIf(!RELEASES.mariadb)("a test's fork of MariaDB", () => {
  it("has MyISAM tables that were closed", async () => {
    const { cluster, notices } = await startServer("mariadb");
    const query = async (target: Cluster, text: string) => queryMysql(await target.portForward("pod/db", 3306), text);
    await query(cluster, "CREATE TABLE teas ENGINE=MyISAM SELECT 'sencha' AS name");
    await using fork = await cluster.fork(FOR_TEST);
    expect(await query(fork, "CHECK TABLE teas")).toMatchObject([{ Msg_text: "OK" }]);
    expect(await query(cluster, "SELECT name FROM teas")).toEqual([{ name: "sencha" }]);
    expect(notices).toEqual([]);
  });
});

describe.skipIf(!RELEASES.mongo)("a test's fork of MongoDB", () => {
  it("starts from a clean shutdown", async () => {
    const { cluster, notices } = await startServer("mongo");
    const { write, read, port } = SERVERS.mongo;
    await write(await cluster.portForward("pod/db", port), "sencha");
    await using fork = await cluster.fork(FOR_TEST);
    expect(await read(await fork.portForward("pod/db", port))).toEqual(["sencha"]);
    expect(await fork.logs("pod/db")).not.toContain("Detected unclean shutdown");
    expect(notices).toEqual([]);
  });
});

for (const image of ["redis", "valkey/valkey"]) {
  describe.skipIf(!RELEASES[image])(`a fork of ${image}`, () => {
    const cli = async (cluster: Cluster, name: string, ...words: string[]) =>
      (await cluster.exec(`pod/${name}`, ["redis-cli", ...words])).stdout.trim();

    async function startPair(args: string[]) {
      const started = await startServer(image, { args });
      await started.cluster.apply(serverPod(image, { args: [...args, "--replicaof", "db", "6379"] }, "replica"));
      await started.cluster.wait("pod/replica", "ready");
      return started;
    }

    it("keeps a promotion, settings and users, also in a fork of the fork", async () => {
      const { cluster, notices } = await startPair([]);
      await cli(cluster, "replica", "REPLICAOF", "NO", "ONE");
      await cli(cluster, "replica", "CONFIG", "SET", "maxmemory", "9999999", "appendonly", "yes");
      await cli(cluster, "replica", "ACL", "SETUSER", "reader", "on", ">secret", "~tea", "+get");
      await cli(cluster, "replica", "SET", "tea", "sencha");
      await expect.poll(() => cli(cluster, "replica", "INFO", "persistence")).toContain("aof_base_size");
      await using first = await cluster.fork();
      await using fork = await first.fork(FOR_TEST);

      expect(await cli(fork, "replica", "ROLE")).toMatch(/^master/);
      expect(await cli(fork, "replica", "CONFIG", "GET", "maxmemory")).toContain("9999999");
      expect(await cli(fork, "replica", "--user", "reader", "--pass", "secret", "GET", "tea")).toBe("sencha");
      expect(notices).toEqual([]);
    });

    it("has a cache's keys and a replica in step, and still loses the keys in a crash", async () => {
      const { cluster, notices } = await startPair(["--save", "", "--repl-diskless-sync-delay", "100"]);
      await cli(cluster, "db", "SET", "tea", "sencha");
      await using fork = await cluster.fork();

      expect(await cli(fork, "replica", "GET", "tea")).toBe("sencha");
      expect(await cli(fork, "db", "CONFIG", "GET", "repl-diskless-sync-delay")).toContain("100");
      for (const each of [cluster, fork]) expect((await each.exec("pod/db", ["ls", "-A", "/data"])).stdout).toBe("");
      expect(notices).toEqual([]);
    });
  });
}

describe.skipIf(!hasNamespaces())("a fork of a program behind a headless Service", () => {
  // MongoDB leaves its replica set for good if it cannot resolve its own name as it starts.
  const MEMBER = `dns.lookup("member.default.svc", (error) => http.createServer((_, response) => response.end(error?.code ?? "found")).listen(8080))`;

  it("resolves the program's name before that is ready again, also after a restore", async () => {
    const { cluster } = await start({ command: [process.execPath, "-e", MEMBER] });
    const service = serviceFor("member", 8080);
    await cluster.apply({ ...service, spec: { ...service.spec, clusterIP: "None" } });
    await startPod(cluster, "member", { image: "app", ...probed() });
    await using fork = await cluster.fork();
    expect(await count(fork, "member")).toBe("found");
    await cluster.restore(await cluster.snapshot());
    expect(await count(cluster, "member")).toBe("found");
  });
});
