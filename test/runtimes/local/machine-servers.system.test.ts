import { existsSync } from "node:fs";
import { gzipSync } from "node:zlib";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { type Cluster, type ClusterOptions, startCluster } from "../../../cluster/index.js";
import { serviceFor } from "../../cluster/parity/scenario.js";
import { scratch } from "../../storage/helpers.js";
import { exitOf, ONCE, pod, probed, script, start, startPod, statusOf } from "../fixtures.js";
import { callRedis, envOf, PASSWORD, queryMysql, queryPostgres, RELEASES, SERVERS } from "./machine-servers.js";

/** Passes each connection on to a port of the Service `db`. */
const RELAY = `net.createServer((client) => stream.pipeline(client, net.connect(process.argv[1], "db"), client, () => {})).listen(7000)`;

const startWith = (image: string, options: ClusterOptions = {}) =>
  start(
    {},
    { run: [{ image }, { image: "relay", command: [process.execPath, "-e", RELAY], network: "pod" }], ...options },
  );

const CLAIM = {
  apiVersion: "v1",
  kind: "PersistentVolumeClaim",
  metadata: { name: "data" },
  spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
};
const SECRET = {
  apiVersion: "v1",
  kind: "Secret",
  metadata: { name: "db" },
  stringData: { password: `${PASSWORD}\n` },
};
const configMap = (name: string, fields: object) => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name },
  ...fields,
});

/** `files` maps a mount path to the name of a ConfigMap. */
function serverPod(name: string, { fields = {}, files = {}, hasClaim = true, tag = RELEASES[name], spec = {} } = {}) {
  const server = SERVERS[name];
  const mounts = [
    ["/secrets", { name: "secret", secret: { secretName: "db" } }],
    ...(hasClaim ? [[server.dataPath, { name: "data", persistentVolumeClaim: { claimName: "data" } }]] : []),
    ...Object.entries(files).map(([path, map]) => [path, { name: map, configMap: { name: map } }]),
  ] as [string, { name: string }][];
  const container = {
    image: `${name}:${tag}`,
    ports: [{ containerPort: server.port }],
    readinessProbe: { tcpSocket: { port: server.port }, periodSeconds: 1 },
    volumeMounts: mounts.map(([mountPath, volume]) => ({ name: volume.name, mountPath })),
    ...server.fields,
    ...fields,
  };
  return [SECRET, CLAIM, pod("db", container, { volumes: mounts.map(([, volume]) => volume), ...spec })];
}

async function forward(cluster: Cluster, name: string): Promise<number> {
  await cluster.wait("pod/db", "ready");
  return cluster.portForward("pod/db", SERVERS[name].port);
}

/** Prints the checksums of all files on the claim. */
async function describeClaim(cluster: Cluster, command = ""): Promise<string> {
  const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "data" } }];
  const text = `cd /v; ${command}\nfind . -type f | sort | xargs md5sum`;
  const fields = { image: "busybox", volumeMounts: [{ name: "data", mountPath: "/v" }], ...script(text) };
  await cluster.apply(pod("look", fields, { ...ONCE, volumes }));
  expect(await exitOf(cluster, "look")).toMatchObject({ exitCode: 0 });
  return cluster.logs("pod/look").finally(() => cluster.delete("pod/look"));
}

async function expectRefusal(cluster: Cluster, objects: object[], message: string): Promise<void> {
  await cluster.apply(objects);
  expect(await exitOf(cluster, "db")).toMatchObject({ reason: "Error" });
  expect(await cluster.logs("pod/db")).toContain(message);
  await cluster.delete("pod/db");
}

for (const [name, { write, read, port: podPort }] of Object.entries(SERVERS)) {
  describe.skipIf(!RELEASES[name])(`the machine's server for ${name}`, () => {
    it("keeps a driver's write in a fork and after its pod is deleted, and accepts other pods", async () => {
      const { cluster, notices } = await startWith(name);
      await cluster.apply([...serverPod(name), serviceFor("db", podPort)]);
      const port = await forward(cluster, name);
      await write(port, "sencha");
      const fork = await cluster.fork();
      expect(await read(await forward(fork, name))).toEqual(["sencha"]);
      await fork.stop();

      await write(port, "matcha");
      await cluster.delete("pod/db");
      await cluster.apply(serverPod(name));
      await startPod(cluster, "relay", { image: "relay", args: [`${podPort}`], ...probed(7000) });
      await cluster.wait("pod/db", "ready");
      const relayed = await cluster.portForward("pod/relay", 7000);
      expect(await read(relayed)).toEqual(["sencha", "matcha"]);
      await expect(read(relayed, "wrong")).rejects.toThrow(/password|denied|Authentication/i);
      expect(notices).toEqual(podPort === 6379 ? [] : [expect.stringContaining("will start as after a crash")]);
    });

    // No simulated server stands for Valkey.
    if (name === "valkey/valkey") return;
    it("refuses the simulated server's data, also without its entry point", async () => {
      const folder = scratch();
      onTestFinished(() => folder.remove());
      const state = folder.path("state");
      const simulated = await startCluster({ environment: "kind", nodes: 1, state });
      await simulated.apply(serverPod(name));
      await simulated.wait("pod/db", "ready");
      await simulated.delete("pod/db");
      await simulated.stop();

      const { cluster } = await startWith(name, { state });
      const before = await describeClaim(cluster);
      const program = {
        postgres: "postgres",
        redis: "redis-server",
        mysql: "mysqld",
        mariadb: "mariadbd",
        mongo: "mongod",
      }[name];
      for (const fields of [{}, script(`exec ${program}`)])
        await expectRefusal(
          cluster,
          serverPod(name, { fields, spec: ONCE }),
          "has the data of mockube's simulated server",
        );
      expect(await describeClaim(cluster)).toBe(before);
    });
  });
}

// MySQL has the script of MariaDB, and takes much longer.
describe.each(["postgres", "mariadb", "mongo"])("a first start of %s that is killed", (name) => {
  it.skipIf(!RELEASES[name])("is named by why, until the user removes its mark", async () => {
    const { cluster } = await startWith(name);
    await cluster.apply(configMap("init", { data: { "1.sh": "echo seeding; sleep 600" } }));
    const objects = serverPod(name, {
      files: { "/docker-entrypoint-initdb.d": "init" },
      spec: { terminationGracePeriodSeconds: 0 },
    });
    await cluster.apply(objects);
    await expect.poll(() => cluster.logs("pod/db").catch(String), { timeout: 120_000 }).toMatch(/^seeding$/m);
    await cluster.delete("pod/db");
    await cluster.apply(objects);
    await cluster.wait("pod/db", "ready");

    const { text } = await cluster.why("pod/db");
    expect(text).toContain("the first start of the server in container main of pod db did not finish");
    const [mark] = /\S+unfinished-setup/.exec(text)!;
    expect(await cluster.exec("pod/db", ["rm", mark])).toMatchObject({ code: 0 });
    await expect.poll(async () => (await cluster.why("pod/db")).text).not.toContain("did not finish");
  });
});

describe("data of another release", () => {
  it.for([
    { name: "postgres", files: "mkdir data; echo 9.6 >data/PG_VERSION", writer: "PostgreSQL 9.6", tag: "15" },
    { name: "redis", files: "printf 'REDIS0009\\372\\011redis-ver\\0055.0.7' >dump.rdb", writer: "Redis 5.0" },
    { name: "valkey/valkey", files: "printf 'REDIS0011\\372\\011redis-ver\\0057.2.4' >dump.rdb", writer: "Redis 7.2" },
    { name: "mysql", files: "mkdir mysql; printf '0123456789abcdefMySQL 5.7.44' >ib_logfile0", writer: "MySQL 5.7" },
    {
      name: "mariadb",
      files: "mkdir mysql; printf '0123456789abcdefMariaDB 10.3.9' >ib_logfile0",
      writer: "MariaDB 10.3",
    },
    { name: "mongo", files: "touch WiredTiger", writer: "an unknown release" },
  ])("stops $name, and stays unchanged", async ({ name, files, writer, tag }, { skip }) => {
    skip(!RELEASES[name]);
    const { cluster } = await startWith(name);
    await cluster.apply(CLAIM);
    const before = await describeClaim(cluster, files);
    await expectRefusal(cluster, serverPod(name, { tag, spec: ONCE }), `has the data of ${writer}, and this machine's`);
    expect(await describeClaim(cluster)).toBe(before);
  });
});

describe.skipIf(!RELEASES.postgres)("the entry point of PostgreSQL", () => {
  const files = { "/docker-entrypoint-initdb.d": "init" };

  it("runs each kind of init script once, in order, and applies the container's arguments", async () => {
    const { cluster } = await startWith("postgres");
    const init = configMap("init", {
      data: {
        "1.sql": "CREATE TABLE teas (name text); INSERT INTO teas VALUES ('sql')",
        "2.sh": `docker_process_sql <<<"INSERT INTO teas VALUES ('sourced')"\npsql -U "$POSTGRES_USER" -d "$POSTGRES_DB" -c "INSERT INTO teas VALUES ('psql')"`,
        "4.txt": "ignored",
      },
      binaryData: { "3.sql.gz": gzipSync("INSERT INTO teas VALUES ('gzip');").toString("base64") },
    });
    const objects = serverPod("postgres", { files, fields: { args: ["-c", "max_connections=17"] } });
    await cluster.apply([init, ...objects]);
    await forward(cluster, "postgres");
    await cluster.delete("pod/db");
    await cluster.apply(objects);
    const port = await forward(cluster, "postgres");
    expect(await SERVERS.postgres.read(port)).toEqual(["sql", "sourced", "psql", "gzip"]);
    expect(await queryPostgres(port, "SHOW max_connections")).toEqual([{ max_connections: "17" }]);
    expect((await cluster.why("pod/db")).text).toContain("docker-entrypoint.sh -c max_connections=17");
  });

  it("stops at a failed init script, a missing password, two passwords, and the old path of version 18", async () => {
    const { cluster } = await startWith("postgres");
    await cluster.apply(configMap("init", { data: { "1.sql": "CREATE DATABASE IF NOT EXISTS shop;" } }));
    const once = (options: object) => serverPod("postgres", { hasClaim: false, spec: ONCE, ...options });
    await expectRefusal(cluster, once({ files }), 'syntax error at or near "NOT"');
    await expectRefusal(cluster, once({ fields: { env: [] } }), "superuser password is not specified");
    const both = envOf({ POSTGRES_PASSWORD: "a", POSTGRES_PASSWORD_FILE: "/secrets/password" });
    await expectRefusal(cluster, once({ fields: both }), "are set (but are exclusive)");
    const volumeMounts = [{ name: "data", mountPath: "/var/lib/postgresql/data" }];
    const fields = { volumeMounts, ...envOf({ POSTGRES_PASSWORD: "a" }) };
    await expectRefusal(
      cluster,
      once({ hasClaim: true, tag: "18", fields }),
      "/var/lib/postgresql/data (unused mount/volume)",
    );
  });

  it("is not probed before its time while only its temporary server runs", async () => {
    const { cluster } = await startWith("postgres");
    const readinessProbe = { exec: { command: ["pg_isready"] }, initialDelaySeconds: 200 };
    const init = configMap("init", { data: { "1.sql": "SELECT pg_sleep(3); CREATE TABLE teas (name text)" } });
    await cluster.apply([init, ...serverPod("postgres", { files, fields: { readinessProbe } })]);
    await cluster.wait("pod/db", "ready");
    expect(await cluster.logs("pod/db")).toContain("init process complete");
  });

  it("lets root's script switch to the server's user", async () => {
    const { cluster } = await startWith("postgres");
    const fields = script(
      "id -un; chown -R 999:999 /var/lib/postgresql; su postgres -c 'id -un'; gosu postgres id -u; exec docker-entrypoint.sh postgres",
    );
    await cluster.apply(serverPod("postgres", { fields }));
    await forward(cluster, "postgres");
    expect(await cluster.logs("pod/db")).toMatch(/^root\npostgres\n999\n/m);
  });

  it("keeps data without a volume in a fork, but not in the next container", async () => {
    const { cluster } = await startWith("postgres");
    await cluster.apply(serverPod("postgres", { hasClaim: false }));
    await SERVERS.postgres.write(await forward(cluster, "postgres"), "sencha");
    const fork = await cluster.fork();
    expect(await SERVERS.postgres.read(await forward(fork, "postgres"))).toEqual(["sencha"]);
    await fork.fault({ kill: "db" });
    await expect(SERVERS.postgres.read(await forward(fork, "postgres"))).rejects.toThrow("does not exist");
  });

  it("runs a copy of the image from another registry, and stops it although a client is connected", async () => {
    const { cluster } = await startWith("postgres");
    const fields = { image: "registry.test/postgres:15" };
    await cluster.apply(serverPod("postgres", { fields, spec: { terminationGracePeriodSeconds: 3600 } }));
    const port = await forward(cluster, "postgres");
    const sleeping = queryPostgres(port, "SELECT pg_sleep(3600)").catch(({ message }) => message);
    await expect
      .poll(() => queryPostgres(port, "SELECT FROM pg_stat_activity WHERE wait_event = 'PgSleep'"))
      .toHaveLength(1);
    await cluster.delete("pod/db");
    expect(await sleeping).toContain("administrator command");
  });

  it("names both releases if the tag's is not the machine's", async () => {
    const { cluster, notices } = await startWith("postgres");
    await cluster.apply(serverPod("postgres", { tag: "9.5-alpine" }));
    await cluster.wait("pod/db", "ready");
    const both = new RegExp(`9\\.5-alpine.*PostgreSQL ${RELEASES.postgres}`);
    for (const text of [notices.join(), await cluster.logs("pod/db"), (await cluster.why("pod/db")).text])
      expect(text).toMatch(both);
  });
});

describe.each(["mysql", "mariadb"])("the entry point of %s", (name) => {
  it.skipIf(!RELEASES[name])("runs init scripts, and reads option files and arguments", async () => {
    const { cluster } = await startWith(name);
    const files = { "/docker-entrypoint-initdb.d": "init", "/etc/mysql/conf.d": "options" };
    const env = [...SERVERS[name].fields.env!, { name: "MYSQL_INITDB_SKIP_TZINFO", value: "1" }];
    await cluster.apply([
      configMap("init", { data: { "1.sql": "CREATE TABLE teas (name text); INSERT INTO teas VALUES ('sql');" } }),
      configMap("options", { data: { "my.cnf": "[mysqld]\nmax_connections=17\n" } }),
      ...serverPod(name, { files, hasClaim: false, fields: { env, args: ["--wait-timeout=99"] } }),
    ]);
    const port = await forward(cluster, name);
    // Commands run as root, as in the image, and so does a client that is given no user.
    const client = [name, `-p${PASSWORD}`, "-Ne", "SELECT CURRENT_USER()"];
    expect((await cluster.exec("pod/db", client)).stdout).toBe("root@localhost\n");
    const sql = "SELECT name, @@max_connections AS max, @@global.wait_timeout AS wait FROM teas";
    expect(await queryMysql(port, sql, { user: "root" })).toEqual([{ name: "sql", max: 17, wait: 99 }]);
  });
});

describe.skipIf(!RELEASES.redis)("the entry point of Redis", () => {
  it("accepts other pods without a password, unless its file says otherwise", async () => {
    const { cluster } = await startWith("redis");
    const ping = async (args: string[]): Promise<string> => {
      await cluster.apply(serverPod("redis", { fields: { args }, files: { "/conf": "conf" } }));
      const { status } = await cluster.wait("pod/db", "ready");
      const { stdout } = await cluster.exec("pod/db", ["redis-cli", "-h", status?.podIP ?? "", "ping"]);
      await cluster.delete("pod/db");
      return stdout;
    };
    await cluster.apply(configMap("conf", { data: { "redis.conf": "protected-mode yes\r\n" } }));
    expect(await ping([])).toBe("PONG\n");
    expect(await ping(["/conf/redis.conf"])).toContain("DENIED");
  });

  it("says so if a fork lacks the latest writes", async () => {
    const { cluster, notices } = await startWith("redis");
    await cluster.apply(serverPod("redis"));
    await callRedis(await forward(cluster, "redis"), ["CONFIG", "SET", "requirepass", "other"]);
    await cluster.snapshot();
    expect(notices).toEqual([expect.stringMatching(/pod db could not save its data \(.*AUTH/)]);
  });

  it("leaves another publisher's image to its simulation", async () => {
    const { cluster } = await startWith("redis");
    await startPod(cluster, "db", { image: "bitnami/redis", ...envOf({ REDIS_PASSWORD: "a" }) });
    expect((await cluster.exec("pod/db", ["sh", "-c", "redis-cli ping || true"])).stdout).toContain("NOAUTH");
  });
});

it.skipIf(process.platform !== "linux" || existsSync("/usr/bin/mongod"))(
  "names the package of a server that the machine lacks",
  async () => {
    vi.stubEnv("PATH", "/nowhere");
    onTestFinished(() => void vi.unstubAllEnvs());
    const { cluster, notices } = await startWith("mongo");
    expect(notices).toEqual([expect.stringContaining("containers with image mongo cannot start")]);
    await cluster.apply(pod("db", { image: "mongo" }, ONCE));
    expect((await exitOf(cluster, "db"))?.message).toContain("Install mongodb from conda-forge");
  },
);

it.skipIf(!RELEASES.postgres)("starts a program in a fork or a restore only when the servers are back", async () => {
  const code = `net.connect(5432, "db").on("data", () => http.createServer().listen(8080)).write("0000000804d2162f", "hex")`;
  const { cluster } = await start(
    {},
    { run: [{ image: "postgres" }, { image: "app", command: [process.execPath, "-e", code], network: "pod" }] },
  );
  await cluster.apply([...serverPod("postgres"), serviceFor("db", 5432)]);
  await cluster.wait("pod/db", "ready");
  await startPod(cluster, "app", probed());
  const fork = await cluster.fork();
  await cluster.restore(await cluster.snapshot());
  for (const copy of [fork, cluster]) {
    await copy.wait("pod/app", "ready");
    expect(await statusOf(copy, "app")).toMatchObject({ restartCount: 0 });
  }
});
