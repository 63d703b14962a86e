import { describe, expect, it } from "vitest";
import { databases } from "./servers.js";

const start = (image: string) => databases().server(image, { env: { MYSQL_DATABASE: "d" } });

describe("the value of a setting", () => {
  it.each([
    ["mysql:8.4", "", "gtid_mode", "OFF", "OFF"],
    ["mysql:8.4", "--gtid-mode=on --enforce-gtid-consistency", "gtid_mode", "ON", "ON"],
    ["mysql:8.4", "--gtid-mode=1", "gtid_mode", "OFF_PERMISSIVE", "OFF_PERMISSIVE"],
    ["mysql:8.4", "--enforce-gtid-consistency=true", "enforce_gtid_consistency", "ON", "ON"],
    [
      "mysql:8.4",
      "--transaction-isolation=read-committed",
      "transaction_isolation",
      "READ-COMMITTED",
      "READ-COMMITTED",
    ],
    ["mysql:8.4", "--event-scheduler=1", "event_scheduler", "ON", "ON"],
    ["mysql:8.4", "--general-log=on", "general_log", "1", "ON"],
    ["mysql:8.4", "--skip-name-resolve", "skip_name_resolve", "1", "ON"],
    ["mysql:8.4", "--skip-log-replica-updates", "log_replica_updates", "0", "OFF"],
    ["mysql:8.4", "--enable-slow-query-log", "slow_query_log", "1", "ON"],
    ["mysql:8.4", "--read-only=yes", "read_only", "0", "OFF"],
    ["mysql:8.4", "--sync-binlog=1", "sync_binlog", "1", "1"],
    ["mysql:8.4", "--max-allowed-packet=16M", "max_allowed_packet", "16777216", "16777216"],
    ["mysql:8.4", "--innodb-doublewrite=0", "innodb_doublewrite", "OFF", "OFF"],
    ["mariadb:10.11", "--innodb-doublewrite=0", "innodb_doublewrite", "0", "OFF"],
    ["mariadb:10.11", "--binlog-format=row", "binlog_format", "ROW", "ROW"],
    ["mariadb:10.11", "--query-cache-type=2", "query_cache_type", "DEMAND", "DEMAND"],
  ])("in %s %s has its type's spelling: %s", async (image, flags, name, selected, shown) => {
    const { sql } = await databases().server(image, { args: [flags] });
    expect(await sql(`SELECT @@${name}; SHOW VARIABLES LIKE '${name}'`)).toBe(`${selected}\n${name}\t${shown}`);
  });

  it.each([
    ["fsync", "0", "off"],
    ["hot_standby", "true", "on"],
    ["synchronous_commit", "no", "off"],
    ["wal_level", "LOGICAL", "logical"],
    ["max_wal_senders", "1", "1"],
  ])("in PostgreSQL has its type's spelling: %s=%s", async (name, value, shown) => {
    const { sql } = await databases().server("postgres:16", { args: ["-c", `${name}=${value}`] });
    expect(await sql(`SHOW ${name}`)).toBe(shown);
  });
});

describe("SET", () => {
  it.each([
    ["mysql:8.4", "sql_mode = 'STRICT_ALL_TABLES,ANSI_QUOTES'", "sql_mode=ANSI_QUOTES"],
    ["mariadb:10.11", "sql_mode = concat(@@sql_mode, ',ONLY_FULL_GROUP_BY')", "sql_mode=ONLY_FULL_GROUP_BY"],
    ["mysql:8.4", "NAMES latin1", "character_set_client=latin1"],
    ["mysql:8.4", "NAMES utf8mb4 COLLATE utf8mb4_bin", "collation_connection=utf8mb4_bin"],
    ["mysql:8.4", "wait_timeout = 5", "wait_timeout=5"],
    ["postgres:16", "statement_timeout TO '5s'", "statement_timeout=5s"],
    ["postgres:16", "client_encoding = 'LATIN1'", "client_encoding=LATIN1"],
  ])("in %s warns that %s has no effect", async (image, assignment, setting) => {
    const { sql, log } = await start(image);
    const warning = `mockube ignores ${setting}: it is not simulated`;
    expect(await sql(`SET ${assignment}`)).toContain(warning);
    expect(log()).toContain(warning);
  });

  it.each([
    ["mysql:8.4", "SET NAMES utf8; SET @old = @@sql_mode, sql_mode = 'NO_AUTO_VALUE_ON_ZERO'; SET sql_mode = @old", ""],
    ["mysql:8.4", "SET GLOBAL server_id = 7, read_only = ON; SELECT @@server_id, @@read_only", "7\t1"],
    ["mysql:8.4", "SET autocommit = 0; SHOW GLOBAL VARIABLES LIKE 'autocommit'", "autocommit\tON"],
    ["postgres:16", "SET lock_timeout = 0; SET TIME ZONE 'UTC'; SET search_path TO public", ""],
    ["postgres:16", "SET client_min_messages = warning; DROP TABLE IF EXISTS t", ""],
  ])("in %s applies %s", async (image, text, output) => {
    expect(await (await start(image)).sql(text)).toBe(output);
  });

  it.each([
    ["SET GLOBAL read_only = 5", "ERROR 1231"],
    ["BEGIN; SET sql_log_bin = 0", "ERROR 1694"],
    ["SET auto_increment_increment = 2", "not simulated"],
    ["SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO'; INSERT INTO t VALUES ('long')", "not simulated"],
    ["SET sql_mode = 'TRADITIONAL'; SELECT a, count(*) FROM t", "not simulated"],
  ])("refuses %s", async (text, error) => {
    const { sql } = await start("mysql:8.4");
    expect(await sql(`USE d; CREATE TABLE t (a CHAR(1)); ${text}`)).toContain(error);
  });

  it("applies innodb_lock_wait_timeout", async () => {
    const { server, clock } = databases();
    const { sql, sh, container } = await server("mysql:8.4", { env: { MYSQL_DATABASE: "d" } });
    await sql("CREATE TABLE d.t (a INT); INSERT INTO d.t VALUES (1)");
    const holder = sh("(echo 'BEGIN; DELETE FROM d.t; SELECT 7;'; sleep 3600) | mysql -psecret -N >/tmp/holder");
    await expect.poll(() => sh("cat /tmp/holder")).toBe("7");
    const waiter = sh("mysql -psecret -Ne 'SET innodb_lock_wait_timeout = 2; SELECT 7; DELETE FROM d.t' >/tmp/waiter");
    await expect.poll(() => sh("cat /tmp/waiter")).toBe("7");
    // a later query finishes only after the DELETE has been parsed
    await sql("SELECT a FROM d.t");
    await container.whenIdle();
    await clock.advance(3000);
    expect(await waiter).toContain("Lock wait timeout exceeded");
    await clock.advance(3_600_000);
    await holder;
  });
});
