import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { readBuffered } from "../../../support/streams.js";
import { databases } from "./servers.js";

const TABLE = { "mysql:8.4": "CREATE DATABASE d; CREATE TABLE d.t", "postgres:16": "CREATE TABLE t" };
const NAME = { "mysql:8.4": "d.t", "postgres:16": "t" };
const BOTH = ["mysql:8.4", "postgres:16"] as const;

/** A client with a terminal. `type` resolves to what it shows until its next prompt. */
async function session(server: Awaited<ReturnType<ReturnType<typeof databases>["server"]>>, ...command: string[]) {
  const [stdin, stdout] = [new PassThrough(), new PassThrough()];
  let shown = "";
  stdout.on("data", (bytes) => (shown += bytes));
  const { exited } = server.container.exec(command, { stdin, stdout }, { columns: 200, rows: 40 });
  const prompt = () => expect.poll(() => shown).toMatch(/[>#:] $/);
  await prompt();
  const send = (line: string): void => {
    shown = "";
    stdin.write(`${line}\r`);
  };
  const answer = () => prompt().then(() => shown.replaceAll("\r\n", "\n").replace(/^.*\n/, ""));
  return {
    exited,
    send,
    type(line: string) {
      send(line);
      return answer();
    },
  };
}

describe("everyday statements", () => {
  it("keeps PostgreSQL roles from exceeding their privileges", async () => {
    const { sql, sh } = await databases().server("postgres:15");
    await sql("CREATE USER manager CREATEROLE; CREATE USER ann");
    const runAs = (user: string, statement: string) => sh(`psql -U ${user} -d postgres -c "${statement}"`);
    expect.soft(await runAs("manager", "CREATE USER bob")).toBe("CREATE ROLE");
    expect.soft(await runAs("manager", "CREATE USER boss SUPERUSER")).toContain("permission denied to create role");
    expect.soft(await runAs("manager", "ALTER USER postgres PASSWORD 'new'")).toContain("permission denied");
    expect.soft(await runAs("manager", "ALTER USER manager SUPERUSER")).toContain("permission denied");
    expect.soft(await runAs("ann", "ALTER USER ann PASSWORD 'new'")).toBe("ALTER ROLE");
    expect.soft(await runAs("ann", "ALTER USER ann NOLOGIN")).toContain("permission denied");
    expect.soft(await runAs("postgres", "ALTER USER bob SUPERUSER")).toBe("ALTER ROLE");
  });

  // docs/databases.md lists how these outputs differ from those of the real servers
  it.each([
    ["mysql", "mariadb:10.11", "mariadb -psecret --table --force"],
    ["postgres", "postgres:15", "psql -U postgres"],
  ])("matches the recorded output of %s.sql", async (name, image, client) => {
    const { container } = await databases().server(image);
    const [stdin, stdout] = [new PassThrough(), new PassThrough({ highWaterMark: 1e6 })];
    stdin.end(readFileSync(new URL(`${name}.sql`, import.meta.url)));
    await container.exec(["sh", "-c", `${client} 2>&1`], { stdin, stdout }).exited;
    await expect(String(readBuffered(stdout))).toMatchFileSnapshot(`${name}.out`);
  });

  it.each([
    ["mysql:8.4", "SELECT a, count(*) FROM (SELECT 1 AS a) x", "with a derived table is not simulated"],
    ["mysql:8.4", "SELECT substr('hello', -2), substr('hello', 0), 'a' = 'A'", "lo\t\t1"],
    ["mysql:8.4", "SELECT (SELECT 1 UNION SELECT 2)", "Subquery returns more than 1 row"],
    ["mysql:8.4", "SET GLOBAL read_only = ON; SHOW VARIABLES LIKE 'read_o%'", "read_only\tON"],
    [
      "mysql:5.7",
      "GRANT ALL PRIVILEGES ON d.* TO a IDENTIFIED BY 'b'; SELECT user FROM mysql.user",
      "a\nmysql.session\nmysql.sys\nroot",
    ],
    ["postgres:16", "\\l", "template1|postgres|UTF8"],
    ["mysql:8.4", "SELECT user FROM mysql.user", "mysql.infoschema\nmysql.session\nmysql.sys\nroot"],
    ["postgres:16", "\\du", "postgres|Superuser"],
    ["postgres:16", "\\x", "not simulated by mockube"],
    ["postgres:16", "SELECT 1 NOT IN (2), 'a' NOT LIKE 'A', 1 NOT BETWEEN 0 AND 2, 5.5 % 2", "t|t|f|1.5"],
    ["postgres:16", "SELECT substr('hello', 0, 3), 'a' || true", "he|atrue"],
    ["postgres:16", "SELECT 2147483647 + 1", "integer out of range"],
    ["postgres:16", "SELECT 10 / 3.0", "3.3333333333333333"],
  ])("%s gives the expected result for %s", async (image, sql, output) => {
    expect(await (await databases().server(image)).sql(sql)).toContain(output);
  });

  it.each(BOTH)("%s reports unsimulated statements and cannot access host files", async (image) => {
    const { server, state } = databases();
    const { sql } = await server(image);
    await sql(`${TABLE[image]} (a INT PRIMARY KEY)`);
    const file = join(state, "escape");
    for (const text of [
      "CREATE VIEW v AS SELECT 1",
      "SELECT soundex('a')",
      "SELECT now() + 1",
      "SELECT 7 DIV 2",
      "SELECT 1 <=> 1",
      "SELECT y.b FROM (SELECT 1 AS a) x FULL JOIN (SELECT 1 AS b) y ON a = b",
      "SELECT 1 EXCEPT SELECT 1",
      "SELECT group_concat(DISTINCT 'a' ORDER BY 1)",
      "WITH a AS (SELECT 1) SELECT * FROM a",
      `INSERT INTO ${NAME[image]} VALUES (1) ON DUPLICATE KEY UPDATE a = 2`,
      `INSERT INTO ${NAME[image]} VALUES (1) ON CONFLICT (a) DO UPDATE SET a = 2`,
      `REPLACE INTO ${NAME[image]} VALUES (1)`,
      `VACUUM INTO '${file}'`,
      `SELECT 1 INTO OUTFILE '${file}'`,
    ]) {
      const isInvalid = image.startsWith("postgres") && /DIV|DUPLICATE|REPLACE|VACUUM|OUTFILE/.test(text);
      expect(await sql(text), text).toContain(isInvalid ? "ERROR:  syntax error at" : "not simulated by mockube");
    }
    for (const text of [`ATTACH '${file}' AS x`, "PRAGMA table_list"]) expect(await sql(text)).toMatch(/syntax/);
    expect(existsSync(file)).toBe(false);
  });

  it.each(["LOCK TABLES d.t READ", "FLUSH TABLES WITH READ LOCK"])("%s blocks the session's writes", async (lock) => {
    const { sql } = await databases().server("mysql:8.4");
    await sql("CREATE DATABASE d; CREATE TABLE d.t (a INT)");
    expect(await sql(`${lock}; INSERT INTO d.t VALUES (1)`)).toContain("conflicting read lock");
    await sql(`${lock}; UNLOCK TABLES; INSERT INTO d.t VALUES (2); LOCK TABLES d.t WRITE; INSERT INTO d.t VALUES (3)`);
    // starting a transaction releases table locks, but not the global lock
    await sql(`${lock}; BEGIN; INSERT INTO d.t VALUES (4); COMMIT`);
    expect(await sql("SELECT a FROM d.t")).toBe(lock.startsWith("LOCK") ? "2\n3\n4" : "2\n3");
  });

  it("PostgreSQL accepts the settings of a dump, but not those that change transactions", async () => {
    const { sql } = await databases().server("postgres:16");
    const dump = ["tablespace = ''", "table_access_method = heap", "with_oids = false", "transaction_read_only = off"];
    expect(await sql(dump.map((setting) => `SET default_${setting};`).join(" "))).toBe("");
    for (const setting of ["read_only = on", "isolation = 'serializable'"])
      expect(await sql(`SET default_transaction_${setting}`)).toContain("not simulated by mockube");
  });

  it.each([
    ["mysql:8.4", "SELECT user, plugin FROM mysql.user"],
    ["postgres:16", "SELECT rolname FROM pg_roles r WHERE EXISTS (SELECT 1 WHERE r.rolsuper)"],
  ])("%s reports a missing system table column as not simulated", async (image, text) => {
    const { sql } = await databases().server(image);
    expect(await sql(text)).toContain("not simulated by mockube");
    expect(await sql("SELECT b FROM (SELECT 1 AS a) x")).not.toContain("not simulated");
  });

  it.each([
    ["mysql:8.4", "DEFAULT_GENERATED on update CURRENT_TIMESTAMP"],
    ["mysql:5.7", "on update CURRENT_TIMESTAMP"],
  ])("%s describes a generated default", async (image, extra) => {
    const { sql } = await databases().server(image);
    await sql("CREATE DATABASE d; CREATE TABLE d.t (a DATETIME DEFAULT CURRENT_TIMESTAMP ON UPDATE CURRENT_TIMESTAMP)");
    expect((await sql("DESCRIBE d.t")).split("\t").at(-1)).toBe(extra);
  });

  it("reads files with a BOM and CRLF, and names UTF-16", async () => {
    const { sh } = await databases().server("postgres:16");
    expect(await sh(String.raw`printf '\xef\xbb\xbfSELECT\r\n  '"'a;b'"';\r\n' | psql -U postgres -tA`)).toBe("a;b");
    expect(await sh(String.raw`printf 'S\0E\0;\0' | psql -U postgres`)).toContain("UTF-16");
  });
});

describe.each(BOTH)("limits of %s", (image) => {
  const endless = Array.from({ length: 40 }, (_, i) => `(SELECT 1 AS n UNION SELECT 2) t${i}`).join();
  it.each([
    ["a runaway join", `SELECT count(*) FROM ${endless}`, "CPU time"],
    ["a huge result", `SELECT repeat('x', 100000) FROM ${endless}`, "8 MiB"],
    ["a huge value", "SELECT repeat('x', 2000000000)", "8 MiB"],
    ["excessive nesting", `SELECT ${"(".repeat(20_000)}1${")".repeat(20_000)}`, "nesting"],
  ])("abort a statement with %s", async (_name, text, limit) => {
    const { sql } = await databases().server(image);
    expect(await sql(text)).toMatch(new RegExp(`mockube limits .*${limit}`));
    expect(await sql("SELECT 1 + 1")).toBe("2");
  });

  it("refuse more data than a server may hold, and keep the rest", async () => {
    // On a slow machine, such large statements come close to the limit on CPU time.
    const usage = vi.spyOn(process, "cpuUsage").mockReturnValue({ user: 0, system: 0 });
    onTestFinished(() => usage.mockRestore());
    const { sql } = await databases().server(image);
    await sql(`${TABLE[image]} (a ${image.startsWith("mysql") ? "LONGTEXT" : "TEXT"})`);
    const results = [];
    for (let i = 0; i < 10; i++) results.push(await sql(`INSERT INTO ${NAME[image]} VALUES (repeat('x', 7000000))`));
    expect(results.at(-1), results.join("\n")).toContain("64 MiB");
    expect(await sql(`SELECT count(*) FROM ${NAME[image]}`)).toBe("9");
  });
});

describe("interactive sessions", () => {
  it("mysql asks for the password, continues lines and counts rows", async () => {
    const server = await databases().server("mysql:8.4", { env: { MYSQL_DATABASE: "d" } });
    const { type, send, exited } = await session(server, "mysql", "-p");
    expect(await type("secret")).toMatch(/Welcome to the MySQL monitor.*mysql> $/s);
    expect(await type("use d")).toBe("Database changed\nmysql> ");
    expect(await type("CREATE TABLE t")).toBe("    -> ");
    await type("(a INT);");
    expect(await type("INSERT INTO t VALUES (1), (2);")).toContain("Query OK, 2 rows affected (0.00 sec)\nRecords: 2");
    expect(await type("UPDATE t SET a = 2;")).toContain("Rows matched: 2  Changed: 1");
    expect(await type("SELECT * FROM u;")).toBe("ERROR 1146 (42S02): Table 'd.u' doesn't exist\nmysql> ");
    send("exit");
    expect(await exited).toBe(0);
  });

  it("a transaction is invisible until it commits, makes other writers wait, and ends with its client", async () => {
    const server = await databases().server("postgres:16");
    await server.sql("CREATE TABLE t (a INT)");
    const { type, send } = await session(server, "psql", "-U", "postgres");
    expect(await type("BEGIN; INSERT INTO t VALUES (1);")).toBe("BEGIN\nINSERT 0 1\npostgres=*# ");
    expect(await server.sql("SELECT count(*) FROM t")).toBe("0");
    const waiting = server.sql("INSERT INTO t VALUES ((SELECT count(*) + 10 FROM t))");
    await server.container.whenIdle();
    await type("COMMIT;");
    await waiting;
    await type("BEGIN; DELETE FROM t;");
    send("\\q");
    await server.sql("INSERT INTO t VALUES (3)");
    expect(await server.sql("SELECT a FROM t")).toBe("1\n11\n3");
  });
});
