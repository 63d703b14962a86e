import { readdirSync, renameSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, it } from "vitest";
import { serverOnVolume } from "./restarts.js";

const RECORD = "required-files.mockube";
const env = { MYSQL_ROOT_PASSWORD: "secret", MYSQL_PWD: "secret", MYSQL_DATABASE: "d", POSTGRES_PASSWORD: "secret" };

/** Moves a file out of a volume, and returns the function that puts it back. */
function takeAway(folder: string, name: string): () => void {
  const kept = join(dirname(dirname(folder)), "kept");
  renameSync(join(folder, name), kept);
  return () => renameSync(kept, join(folder, name));
}

const sql = (client: string) => ({
  write: `${client} "CREATE TABLE t (n INT); INSERT INTO t VALUES (7)"`,
  read: `${client} "SELECT n FROM t"`,
});
const POSTGRES = {
  image: "postgres:17",
  path: "/var/lib/postgresql/data",
  args: [],
  ...sql("psql -U postgres -qtAc"),
  required: ["PG_VERSION", "mockube.json", "mockube.sqlite", "pg_hba.conf", "postgresql.conf"],
};
const MYSQL = {
  image: "mysql:8.4",
  path: "/var/lib/mysql",
  args: [],
  ...sql("mysql d -Ne"),
  required: ["ibdata1", "mockube.json", "mockube.sqlite", "mysql"],
};
// Without the folder `mysql`, MariaDB's entry point installs it again.
const MARIADB = { ...MYSQL, image: "mariadb:11", ...sql("mariadb d -Ne"), required: MYSQL.required.slice(0, -1) };
const MONGO = {
  image: "mongo:7",
  path: "/data/db",
  args: [],
  write: "mongosh --quiet --eval 'db.c.insertOne({n: 7})'",
  read: "mongosh --quiet --eval 'db.c.findOne().n'",
  required: ["changes.json"],
};
const REPLICA_SET = {
  ...MONGO,
  args: ["--replSet", "rs"],
  write: `mongosh --quiet --eval 'rs.initiate({_id: "rs", members: [{_id: 0, host: "localhost"}]})'; ${MONGO.write}`,
  required: ["changes.json", "replset.json"],
};

async function withData({ image, path, args, write }: typeof MONGO | typeof REPLICA_SET) {
  const { start, folder } = serverOnVolume(path);
  const first = await start(image, { env, args });
  await first.sh(write);
  first.container.kill();
  await first.container.exited;
  return { folder, restart: (config = {}) => start(image, { env, args, ...config }) };
}

describe("a data directory that has lost a file", () => {
  it.each([POSTGRES, MYSQL, MARIADB, MONGO, REPLICA_SET])(
    "stops $image $args until the file is back, unless the server can do without it",
    async (server) => {
      const { folder, restart } = await withData(server);
      const stoppedBy = [];
      for (const name of readdirSync(folder).sort()) {
        const putBack = takeAway(folder, name);
        const { container, sh } = await restart();
        if (await Promise.race([container.exited, container.whenIdle()])) {
          stoppedBy.push(name);
          putBack();
          expect(await (await restart()).sh(server.read), name).toBe("7");
        } else {
          expect(await sh(server.read), name).toBe("7");
          rmSync(join(folder, "../../kept"), { recursive: true });
        }
      }
      expect(stoppedBy).toEqual(server.required);
    },
  );

  it.each([
    [
      "its files with a pattern",
      ["mockube.json", "mockube.sqlite", "mockube.sqlite-journal"],
      "mockube.json, mockube.sqlite",
    ],
    ["the data of an earlier release", [RECORD, "mockube.sqlite"], "mockube.sqlite"],
    ["the seed of an earlier release", [RECORD, "mockube.json"], "mockube.json"],
  ])("stops a SQL server that has lost %s", async (_, names, lost) => {
    const { folder, restart } = await withData(POSTGRES);
    for (const name of names) rmSync(join(folder, name));
    const { log, container } = await restart();
    expect(log()).toContain(`error: the data directory ${POSTGRES.path} has lost ${lost}.`);
    expect(await container.exited).toBe(1);
  });

  it("stops a SQL server whose data was cut to nothing, but not one that never had a commit", async () => {
    const { folder, restart } = await withData(MYSQL);
    truncateSync(join(folder, "mockube.sqlite"));
    expect((await restart()).log()).toContain("has lost mockube.sqlite.");
    writeFileSync(join(folder, RECORD), "mockube.json\n");
    expect(await (await restart()).sh(`${MYSQL.write}; ${MYSQL.read}`)).toBe("7");
  });

  it("is initialized again once it is empty", async () => {
    const { restart } = await withData(MYSQL);
    const { sh } = await restart({ command: ["sh", "-c", "rm -r /var/lib/mysql/*; exec docker-entrypoint.sh mysqld"] });
    expect(await sh(`${MYSQL.write}; ${MYSQL.read}`)).toBe("7");
  });

  it("lets MongoDB start with a warning if an earlier release may never have had data", async () => {
    const { folder, restart } = await withData(MONGO);
    expect((await restart()).log()).not.toContain("starts empty");
    for (const name of [RECORD, "changes.json"]) rmSync(join(folder, name));
    const { log, sh } = await restart();
    expect(log()).toContain("mockube: warning: MongoDB starts empty: a server has used /data/db before");
    expect(await sh("mongosh --quiet --eval 'db.c.countDocuments()'")).toBe("0");
  });
});

describe("Redis that has lost a file", () => {
  const AOF = { args: ["--appendonly", "yes"] };

  it.each([
    ["7.4", "appendonly.aof.1.base.rdb"],
    ["7.4", "appendonly.aof.1.incr.aof"],
    ["6.2", "appendonly.aof"],
    ["6.2", "appendonly.aof.1.incr.aof"],
  ])("exits if the manifest of an AOF that %s began lists %s", async (version, name) => {
    const { start, folder } = serverOnVolume("/data");
    await (await start(`redis:${version}`, AOF)).sh("redis-cli set a 1");
    await (await start("redis:7.4", AOF)).sh("redis-cli set b 2");
    const putBack = takeAway(folder, `appendonlydir/${name}`);
    const { container, log } = await start("redis:7.4", AOF);
    expect(log()).toContain(`# Unable to obtain the AOF file ${name} length. stat: No such file or directory`);
    expect(await container.exited).toBe(1);
    putBack();
    expect(await (await start("redis:7.4", AOF)).sh("redis-cli mget a b")).toBe("1\n2");
  });

  it("opens a migration that mockube 2.0.0 left without its incremental file", async () => {
    const { start, folder } = serverOnVolume("/data");
    await (await start("redis:6.2", AOF)).sh("redis-cli set a 1; mkdir appendonlydir; mv appendonly.aof appendonlydir");
    writeFileSync(
      join(folder, "appendonlydir/appendonly.aof.manifest"),
      "file appendonly.aof seq 1 type b\nfile appendonly.aof.1.incr.aof seq 1 type i\n",
    );
    expect(await (await start("redis:7.4", AOF)).sh("redis-cli get a")).toBe("1");
  });

  it.each([
    ["7.4", "appendonlydir/appendonly.aof.manifest", AOF, "the files in appendonlydir, because"],
    ["7.4", "appendonlydir", AOF, "dump.rdb with appendonly yes"],
    ["6.2", "appendonly.aof", AOF, "dump.rdb with appendonly yes"],
    ["7.4", "dump.rdb", {}, "appendonlydir without appendonly yes"],
  ])("says why %s starts empty without %s, and keeps the other files", async (version, name, config, unread) => {
    const { start, folder } = serverOnVolume("/data");
    await (await start(`redis:${version}`, AOF)).sh("redis-cli set a 1; redis-cli save");
    const putBack = takeAway(folder, name);
    const { sh, log } = await start(`redis:${version}`, config);
    expect(await sh("redis-cli dbsize")).toBe("0");
    expect(log()).toContain(`starts empty, as a real one does: it does not read ${unread}`);
    rmSync(join(folder, name), { recursive: true, force: true });
    putBack();
    expect(await (await start(`redis:${version}`, config)).sh("redis-cli get a")).toBe("1");
  });
});
