import { describe, expect, it } from "vitest";
import { databases } from "./servers.js";

const SCRIPTS = "/docker-entrypoint-initdb.d";

describe("init scripts", () => {
  it.each([
    ["mysql:8.4", 3306],
    ["postgres:16", 5432],
  ])("of %s run before port %d opens", async (image, port) => {
    const { server, containers, clock } = databases();
    const { address, sql, container } = await server(image, { before: `echo sleep 10 > ${SCRIPTS}/a.sh` });
    await expect(containers.connect(address, port)).rejects.toMatchObject({ code: "ECONNREFUSED" });
    expect(await sql("SELECT 1")).toBe("1");
    clock.advance(10_000);
    await container.whenIdle();
    (await containers.connect(address, port)).destroy();
  });

  it.each(["mysql:8.4", "postgres:16"])("of %s may leave a loop running", async (image) => {
    const before = `echo 'while sleep 60; do :; done &' > ${SCRIPTS}/a.sh`;
    const { sql, log } = await databases().server(image, { before });
    expect(log()).not.toMatch(/lock/);
    expect(await sql("SELECT 1")).toBe("1");
  });

  it.each([
    ["postgres:16", "a.sh B.sh init_a.sh init.sh"],
    ["postgres:16-alpine", "B.sh a.sh init.sh init_a.sh"],
  ])("of %s run in the order of the image's locale", async (image, order) => {
    const before = `cd ${SCRIPTS}; touch init.sh init_a.sh B.sh a.sh; cd /`;
    const { log } = await databases().server(image, { before });
    expect(log().match(/(?<=initdb\.d\/)\S+/g)).toEqual(order.split(" "));
  });

  // Each script must leave only the row 1 in the table t.
  it.each([
    [
      "mysql:8.4",
      "USE",
      "CREATE VIEW v AS SELECT 1; USE other; INSERT INTO t VALUES (2); USE shop; INSERT INTO t VALUES (1);",
      "t",
    ],
    [
      "mysql:8.4",
      "RENAME",
      "INSERT INTO t VALUES (1); RENAME TABLE t TO old; CREATE TABLE t (a INT); INSERT INTO `t` VALUES (2);",
      "shop.t",
    ],
    [
      "mysql:8.4",
      "assignment",
      "SET @a = 2; SET @a = crc32('a'); INSERT INTO t VALUES (@a); SET @a = 1; INSERT INTO t VALUES (@a);",
      "shop.t",
    ],
    [
      "mysql:8.4",
      "parent row",
      "INSERT INTO t VALUES (1); REPLACE p SET a = 1; INSERT INTO t VALUES (LAST_INSERT_ID());",
      "shop.p, shop.t",
    ],
    [
      "postgres:16",
      "search_path",
      "SET search_path TO app; DROP TABLE t; INSERT INTO t VALUES (2); SET search_path = public, pg_catalog; INSERT INTO t VALUES (1);",
      "postgres.t",
    ],
    [
      "postgres:16",
      "default search_path",
      "ALTER DATABASE postgres SET search_path TO app; INSERT INTO t VALUES (1);\n\\c postgres\nDELETE FROM t;",
      "postgres.t",
    ],
    [
      "postgres:16",
      "column default",
      "ALTER TABLE t ADD s TEXT; ALTER TABLE t ALTER COLUMN s SET DEFAULT 'd'; INSERT INTO t (a) VALUES (2); INSERT INTO t VALUES (3, DEFAULT); INSERT INTO t (a, s) VALUES (1, 'default');",
      "postgres.t",
    ],
    [
      "postgres:16",
      "COPY",
      "COPY public.t (a) FROM stdin;\n; INSERT INTO t VALUES (2); it's\n\\.\nINSERT INTO t VALUES (1);",
      "postgres.t",
    ],
    [
      "postgres:16",
      "condition",
      "\\if :new\nINSERT INTO t VALUES (2);\n\\endif\nINSERT INTO t VALUES (1);",
      "postgres.t",
    ],
    [
      "postgres:16",
      "database",
      "INSERT INTO t VALUES (1); CREATE DATABASE d TABLESPACE a;\n\\c d\nDELETE FROM t;",
      `${SCRIPTS}/a.sql`,
    ],
    [
      "postgres:16",
      "statement in a transaction",
      "BEGIN; INSERT INTO t VALUES (1); CREATE VIEW v AS SELECT 1; COMMIT;",
      undefined,
    ],
  ])("of %s write only the right rows after a skipped %s", async (image, _skipped, script, incomplete) => {
    const env = { MYSQL_DATABASE: "shop", SCRIPT: `CREATE TABLE t (a INT);\n${script}` };
    const { sql, log } = await databases().server(image, { env, before: `printenv SCRIPT > ${SCRIPTS}/a.sql` });
    await expect.poll(log).toMatch(/init process .*ready (?:for|to accept) connections/s);
    const [row, ...notices] = (await sql(`SELECT a FROM ${image.startsWith("mysql") ? "shop.t" : "t"}`)).split("\n");
    expect([row, notices.every((line) => line.endsWith("may lack data"))]).toEqual(["1", true]);
    expect(/mockube skipped loading the rows of (.*)/.exec(log())?.[1]).toBe(incomplete);
  });
});
