import { describe, expect, it } from "vitest";
import { databases } from "./servers.js";

describe("common spellings in init scripts", () => {
  it("MySQL accepts national strings, date separators, a first ID and INSERT … SELECT", async () => {
    const { sql } = await databases().server("mysql:8.4");
    const output = await sql(`CREATE DATABASE d; USE d;
      CREATE TABLE plain (a INT, b INT, KEY (a), UNIQUE (a, b)) AUTO_INCREMENT=5;
      CREATE TABLE t (id INT AUTO_INCREMENT PRIMARY KEY, word NVARCHAR(9), day DATE);
      ALTER TABLE t AUTO_INCREMENT = 101;
      INSERT INTO t (word, day) VALUES (N'tea', '2020.03.04');
      INSERT INTO t (word, day) SELECT upper(word), '2021/1/2' FROM t;
      SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO';
      INSERT INTO t (id) VALUES (0);
      SELECT * FROM t`);
    expect(output).toBe("0\tNULL\tNULL\n101\ttea\t2020-03-04\n102\tTEA\t2021-01-02");
  });

  it("PostgreSQL accepts national strings, date separators, bytea and INSERT … SELECT", async () => {
    const { sql } = await databases().server("postgres:16");
    const output = await sql(`CREATE TABLE t (word TEXT, day DATE, data BYTEA, id SERIAL);
      INSERT INTO t VALUES (N'a\\b', '2020/3/4', '\\xAB');
      INSERT INTO t SELECT word, day, 'hi' FROM t;
      SELECT * FROM t`);
    expect(output).toBe("a\\b|2020-03-04|\\xab|1\na\\b|2020-03-04|\\x6869|2");
  });
});

describe("a statement that is not simulated", () => {
  it.each([
    ["mysql:8.4", "SHOW REPLICAS", "SHOW REPLICAS"],
    ["mysql:8.4", "show full processlist", "SHOW FULL PROCESSLIST"],
    ["mysql:8.4", "SHOW GLOBAL STATUS LIKE 'Uptime'", "SHOW GLOBAL STATUS"],
    ["mysql:8.4", "SHOW GRANTS FOR root", "SHOW GRANTS"],
    ["mysql:8.4", "SET DEFAULT ROLE ALL TO a", "SET DEFAULT ROLE"],
    ["mysql:8.4", "CLONE INSTANCE FROM a@b:3306 IDENTIFIED BY 'c'", "CLONE"],
    ["mariadb:11", "FLUSH LOGS", "FLUSH"],
    ["postgres:16", "CREATE OR REPLACE VIEW v AS SELECT 1", "CREATE OR REPLACE VIEW"],
    ["postgres:16", "REVOKE ALL ON SCHEMA public FROM PUBLIC", "REVOKE"],
    ["postgres:16", "CHECKPOINT", "CHECKPOINT"],
  ])("is named by %s, and not called a syntax error: %s", async (image, statement, name) => {
    const output = await (await databases().server(image)).sql(statement);
    expect(output).toContain(` ${name} is not simulated by mockube`);
    expect(output).not.toMatch(/syntax/i);
  });

  it.each([
    ["SHOW REPLICAZ", "or the syntax is not simulated"],
    ["SHOW SLAVE STATUS", "check the manual"],
    ["CREATE EXTENSION citext", "or the syntax is not simulated"],
  ])("is told from one that may be invalid in MySQL 8.4: %s", async (statement, message) => {
    expect(await (await databases().server("mysql:8.4")).sql(statement)).toContain(message);
  });
});
