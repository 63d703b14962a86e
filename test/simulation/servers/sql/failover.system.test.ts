import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gunzipSync } from "node:zlib";
import { describe, expect, it } from "vitest";
import { REPLICATING_IMAGES, topology } from "./topology.js";

const TABLES = `USE d; CREATE TABLE t (id INT AUTO_INCREMENT PRIMARY KEY, n INT); CREATE TABLE keyless (a LONGTEXT);
  CREATE TABLE child (p INT, FOREIGN KEY (p) REFERENCES t (id) ON DELETE CASCADE ON UPDATE CASCADE);
  INSERT INTO t (n) VALUES (10); INSERT INTO keyless VALUES ('a')`;

/** A primary with three tables, and a replica that has caught up. */
async function pair(image = "mysql:8.4") {
  const sandbox = topology(image);
  const [a, b] = [await sandbox.member(1), await sandbox.member(2)];
  await a.sql(TABLES);
  await sandbox.follow(b, a);
  expect(await sandbox.settle(b, a)).toBeUndefined();
  return { ...sandbox, a, b };
}

describe("row-based replication", () => {
  it.each([
    [
      "equal rows without a key",
      "INSERT INTO keyless VALUES ('A'), ('a'), (NULL), (''); UPDATE keyless SET a = uuid()",
      "keyless",
    ],
    [
      "cascades",
      "INSERT INTO t VALUES (2, 0); INSERT INTO child VALUES (1), (2); UPDATE t SET id = 7 WHERE id = 2; DELETE FROM t WHERE id = 1",
      "child",
    ],
    [
      "unchecked foreign keys",
      "SET foreign_key_checks = 0; CREATE TABLE u (p INT, FOREIGN KEY (p) REFERENCES later (id)); INSERT INTO child VALUES (1), (9); DELETE FROM t",
      "child",
    ],
    [
      "a table that refers to itself",
      "CREATE TABLE u (id INT PRIMARY KEY, p INT, FOREIGN KEY (p) REFERENCES u (id) ON DELETE CASCADE); INSERT INTO u VALUES (1, NULL), (2, 1), (3, 2), (4, 4); DELETE FROM u WHERE id < 3",
      "u",
    ],
    [
      "a composite key in another order",
      "CREATE TABLE u (f DOUBLE, a BIGINT, b VARCHAR(9), PRIMARY KEY (b, a)); INSERT INTO u VALUES (1, 9007199254740993, '1'), (2, 5, 'x'); UPDATE u SET a = a + 2; UPDATE u SET f = 3; DELETE FROM u WHERE a = 7",
      "u",
    ],
    [
      "extreme values",
      "CREATE TABLE u (a BIGINT, f DOUBLE, s TEXT, n INT); INSERT INTO u VALUES (9223372036854775807, 1e30, '차''🍵', 0), (-1, rand(), '007', 0); UPDATE u SET n = 1",
      "u",
    ],
    [
      "changed definitions",
      "ALTER TABLE t ADD COLUMN s VARCHAR(9) DEFAULT 'x'; ALTER TABLE t DROP COLUMN n; UPDATE t SET s = 'y'",
      "t",
    ],
    [
      "more rows than the log takes",
      "CREATE TABLE u (id INT AUTO_INCREMENT PRIMARY KEY, k INT UNIQUE, s LONGTEXT); INSERT IGNORE INTO u (k) VALUES (1), (1); INSERT INTO u (s) VALUES (repeat('x', 3000000)); UPDATE u SET s = uuid()",
      "u",
    ],
  ])("copies %s", async (_name, sql, table) => {
    const { a, b, settle } = await pair();
    expect(await a.sql(`USE d; ${sql}`)).toBe("");
    expect(await settle(b, a)).toBeUndefined();
    expect(await b.sql(`SELECT * FROM d.${table}`)).toBe(await a.sql(`SELECT * FROM d.${table}`));
  });

  it("leaves out a statement that failed in a committed transaction", async () => {
    const { a, b, settle } = await pair();
    const script = "BEGIN;\nINSERT INTO t VALUES (2, 0), (1, 0);\nINSERT INTO t VALUES (3, 0);\nCOMMIT;";
    await a.sh(`echo '${script}' | mysql -psecret --force d`);
    await settle(b, a);
    expect(await b.sql("SELECT id FROM d.t")).toBe("1\n3");
  });

  it("writes the source's result, and touches no other row", async () => {
    const { a, b, settle } = await pair();
    await b.sql("UPDATE d.t SET n = 0; INSERT INTO d.t VALUES (5, 5)");
    await a.sql("UPDATE d.t SET n = n + 1");
    await settle(b, a);
    expect(await b.sql("SELECT n FROM d.t")).toBe("11\n5");
  });

  it.each([
    [
      "DELETE FROM t",
      "UPDATE t SET n = 1",
      "Update_rows event on table d.t; Can't find record in 't', Error_code: 1032",
    ],
    ["UPDATE keyless SET a = 'A'", "DELETE FROM keyless", "Delete_rows event on table d.keyless; Can't find record"],
    ["DELETE FROM t", "INSERT INTO child VALUES (1)", "a foreign key constraint fails, Error_code: 1452"],
    ["DROP TABLE keyless", "DELETE FROM keyless", "Error executing row event: 'Table 'd.keyless' doesn't exist'"],
    ["CREATE DATABASE e", "CREATE DATABASE e", "Error 'Can't create database 'e'; database exists' on query"],
    ["CREATE USER x", "CREATE USER x IDENTIFIED BY 'p'", "Query: 'CREATE USER x IDENTIFIED BY <secret>'"],
    ["ALTER TABLE t ADD m INT", "DELETE FROM t", "different columns is not simulated"],
    ["UPDATE keyless SET a = 'b'", "UPDATE keyless SET a = repeat(a, 3000000)", "rows differ from the source's"],
  ])("stops after %s on the replica and %s on the source", async (stray, sql, error) => {
    const { a, b, settle } = await pair();
    await b.sql(`USE d; ${stray}`);
    await a.sql(`USE d; ${sql}`);
    expect(await settle(b, a)).toContain(error);
  });

  it("applies definitions idempotently in MariaDB", async () => {
    const { a, b, settle } = await pair("mariadb:10.11");
    await b.sql("CREATE DATABASE e; CREATE TABLE e.u (old TEXT); DROP TABLE d.child");
    await a.sql("CREATE DATABASE e; CREATE TABLE e.u (n INT); DROP TABLE d.child, d.t; INSERT INTO e.u VALUES (1)");
    expect(await settle(b, a)).toBeUndefined();
    expect(await b.sql("SELECT n FROM e.u; SHOW TABLES FROM d")).toBe("1\nkeyless");
  });

  it("after a binary log purge, an up-to-date replica continues and a new replica gets an error", async () => {
    const { a, b, member, follow, settle } = await pair();
    for (let i = 0; i < 11; i++) {
      await a.sql(`UPDATE d.keyless SET a = repeat('${i % 2}', 1000000)`);
      await settle(b, a);
    }
    const c = await member(3);
    for (const replica of [b, c]) await follow(replica, a);
    expect(await settle(b, a)).toBeUndefined();
    expect(await settle(c, a)).toContain("the source purged required binary logs");
  });

  it("repeats transactions from a chosen position if GTIDs are off", async () => {
    const { a, b, settle } = await pair("mariadb:10.11");
    await b.sql("STOP ALL SLAVES; DROP TABLE d.keyless; CHANGE MASTER TO MASTER_LOG_POS=4; START ALL SLAVES");
    expect(await settle(b, a)).toBeUndefined();
    expect(await b.sql("SELECT a FROM d.keyless")).toBe("a");
  });

  it("does not commit a transaction after the server has become read-only", async () => {
    const { a } = await pair();
    expect(await a.sql("BEGIN; DELETE FROM d.t; SET GLOBAL super_read_only = ON; COMMIT")).toContain("ERROR");
    expect(await a.sql("SELECT n FROM d.t")).toBe("10");
  });
});

describe.each(REPLICATING_IMAGES)("failover of %s", (image) => {
  const resetLog = image.startsWith("mysql") ? "RESET BINARY LOGS AND GTIDS" : "RESET MASTER";

  it("stops before a transaction with a duplicate key, and resumes when the stray row is gone", async () => {
    const { a, b, settle, status } = await pair(image);
    await b.sql("INSERT INTO d.t (n) VALUES (77)");
    await a.sql("BEGIN; UPDATE d.t SET n = 11; INSERT INTO d.t (n) VALUES (20); COMMIT");
    expect(await settle(b, a)).toMatch(/^Could not execute Write_rows(_v1)? event on table d.t; Duplicate entry '2'/);
    expect(await b.sql("STOP REPLICA; SELECT n FROM d.t")).toBe("10\n77");
    expect(await status(b)).toContain("Last_SQL_Errno: 1062");
    await b.sql("DELETE FROM d.t WHERE id = 2; START REPLICA");
    expect(await settle(b, a)).toBeUndefined();
    expect(await b.sql("SELECT n FROM d.t")).toBe("11\n20");
  });

  it.each(["", resetLog])("repoints a replica and the old primary to a promoted replica %s", async (reset) => {
    const { a, b, member, follow, settle } = await pair(image);
    const c = await member(3);
    await follow(c, a);
    await a.sql("INSERT INTO d.t (n) VALUES (20); DELETE FROM d.t WHERE id = 2");
    for (const replica of [b, c]) await settle(replica, a);
    expect(await b.sql(`STOP REPLICA IO_THREAD; STOP REPLICA; RESET REPLICA ALL; ${reset}`)).toBe("");
    await b.sql("INSERT INTO d.t (n) VALUES (30)");
    for (const replica of [a, c]) {
      await follow(replica, b);
      expect(await settle(replica, b)).toBeUndefined();
      expect(await replica.sql("SELECT * FROM d.t")).toBe("1\t10\n3\t30");
    }
  });

  it("applies each transaction once between two primaries", async () => {
    const { a, b, follow, settle } = await pair(image);
    await follow(a, b);
    for (const server of [a, b]) await server.sql("INSERT INTO d.keyless VALUES ('b')");
    await expect.poll(() => b.sql("SELECT count(*) FROM d.keyless")).toBe("3");
    expect([await settle(a, b), await settle(b, a)]).toEqual([undefined, undefined]);
    for (const server of [a, b]) expect(await server.sql("SELECT count(*) FROM d.keyless")).toBe("3");
  });

  it("finds its place when another server takes over the source's address", async () => {
    const { a, b, member, follow, settle, server } = await pair(image);
    const c = await member(3);
    await c.sql("CREATE DATABASE shifts_positions");
    await follow(c, a);
    await settle(c, a);
    await c.sql("STOP REPLICA; RESET REPLICA ALL; INSERT INTO d.t (n) VALUES (20)");
    await Promise.all([a.stop(), c.stop()]);
    const moved = await server(image, { volume: "server-3", address: a.address, args: ["--server-id=3", "--log-bin"] });
    expect(await settle(b, moved)).toBeUndefined();
    expect(await b.sql("SELECT n FROM d.t")).toBe("10\n20");
  });

  it("refuses a source that was restored to an earlier state", async () => {
    const { a, b, member, settle } = await pair(image);
    cpSync(a.folder, `${a.folder}-backup`, { recursive: true });
    await a.sql("DELETE FROM d.t");
    await settle(b, a);
    await a.stop();
    rmSync(a.folder, { recursive: true });
    cpSync(`${a.folder}-backup`, a.folder, { recursive: true });
    expect(await settle(b, await member(1))).toMatch(/fatal error 1236.*(more GTIDs|not in the master's binlog)/);
  });
});

it("MariaDB does not replay what a promoted replica ran before it joined", async () => {
  const { a, b, member, follow, settle } = await pair("mariadb:10.11");
  const c = await member(3);
  await c.sql("CREATE TABLE d.keyless (a LONGTEXT)");
  await follow(c, a);
  await settle(c, a);
  await follow(b, c);
  expect(await settle(b, c)).toBeUndefined();
  expect(await b.sql("SELECT a FROM d.keyless")).toBe("a");
});

it("MariaDB refuses a promoted replica that was behind", async () => {
  const { a, b, member, follow, settle } = await pair("mariadb:10.11");
  await b.sql("STOP SLAVE; RESET SLAVE ALL");
  await a.sql("DELETE FROM d.t");
  await a.sql(`CHANGE MASTER TO MASTER_HOST='${b.address}', MASTER_USER='root', MASTER_PASSWORD='secret',
    MASTER_DEMOTE_TO_SLAVE=1; START SLAVE`);
  const c = await member(3);
  await follow(c, a);
  await settle(c, a);
  await follow(c, b);
  for (const replica of [a, c]) expect(await settle(replica, b)).toContain("not in the master's binlog");
});

describe("data directories with statement-based logs", () => {
  /**
   * The fixture has the files that mockube 4895254 wrote for four mysql:8.4 servers. Server 1 inserted 1, 2 and 3 into
   * d.t (id, n, token). Server 2 replicated all rows. Servers 3 and 4 have only the first, and 4 has no binary log.
   */
  function upgraded() {
    const sandbox = topology("mysql:8.4");
    const archive = gunzipSync(readFileSync(new URL("statement-logs.json.gz", import.meta.url)));
    for (const [name, content] of Object.entries<string>(JSON.parse(String(archive)))) {
      const path = join(sandbox.state, "volumes", name);
      mkdirSync(join(dirname(path), "mysql"), { recursive: true });
      writeFileSync(path, content, "base64");
    }
    return sandbox;
  }

  it("let current, lagging and new replicas continue", async () => {
    const { member, follow, settle } = upgraded();
    const primary = await member(1);
    expect(await primary.sql("UPDATE d.t SET n = n * 10; SELECT n FROM d.t")).toBe("10\n20\n30");
    const replicas = [await member(2), await member(3), await member(4, "--skip-log-bin"), await member(5)];
    for (const replica of replicas.slice(2)) await follow(replica, primary);
    for (const replica of replicas) {
      expect(await settle(replica, primary)).toBeUndefined();
      expect(await replica.sql("SELECT * FROM d.t")).toBe(await primary.sql("SELECT * FROM d.t"));
    }
  });

  it("allow a failover", async () => {
    const { member, follow, settle } = upgraded();
    const promoted = await member(2);
    await promoted.sql("STOP REPLICA; RESET REPLICA ALL; INSERT INTO d.t (n) VALUES (4)");
    for (const id of [3, 1]) {
      const replica = await member(id);
      await follow(replica, promoted);
      expect(await settle(replica, promoted)).toBeUndefined();
      expect(await replica.sql("SELECT n FROM d.t")).toBe("1\n2\n3\n4");
    }
  });
});

describe("the manual's steps for a failover", () => {
  it.each([
    ["mysql:8.4", "gtid_executed", /^[\da-f-]{36}:1-(\d+)$/],
    ["mariadb:10.11", "gtid_current_pos", /^0-1-(\d+)$/],
  ])("find and promote the most advanced replica of %s", async (image, variable, format) => {
    const { a, b, member, follow, settle } = await pair(image);
    const c = await member(3);
    await follow(c, a);
    await b.sql("STOP REPLICA");
    await a.sql("INSERT INTO d.t (n) VALUES (20)");
    await settle(c, a);
    const executed = (server: typeof a) => server.sql(`SELECT @@${variable}`);
    expect(await executed(c)).toBe(await executed(a));
    await a.stop();

    const [behind, ahead] = [await executed(b), await executed(c)].map((text) => Number(format.exec(text)?.[1]));
    expect(ahead).toBe(behind + 1);
    await c.sql("STOP REPLICA; RESET REPLICA ALL; INSERT INTO d.t (n) VALUES (30)");
    await follow(b, c);
    expect(await settle(b, c)).toBeUndefined();
    expect(await b.sql("SELECT n FROM d.t")).toBe("10\n20\n30");
    expect(await executed(b)).toBe(await executed(c));
    expect(await executed(b)).toMatch(image.startsWith("mysql") ? /^\S+,\\n\S+$/ : new RegExp(`^0-3-${ahead + 1}$`));
  });

  it("show the same set in the status, and none without gtid_mode", async () => {
    const { b, status, server } = await pair();
    expect(await status(b)).toContain(`Executed_Gtid_Set: ${await b.sql("SELECT @@GLOBAL.gtid_executed")}`);
    const plain = await server("mysql:8.4", { address: "10.244.1.9" });
    expect(await plain.sql("CREATE DATABASE d; SELECT @@gtid_executed, 1")).toBe("\t1");
    expect(await plain.sql("CHANGE REPLICATION SOURCE TO SOURCE_AUTO_POSITION=1")).toContain("ERROR 1777");
  });
});
