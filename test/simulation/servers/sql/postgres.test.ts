import { describe, expect, it } from "vitest";
import { databases } from "./servers.js";

const REFUSAL = "replication is not simulated by mockube: run a real server";

describe("a PostgreSQL replica", () => {
  it.each([
    ["16", "gosu postgres pg_basebackup -h main -D $PGDATA -PR", "t"],
    ["11", "pg_basebackup --pgdata=/tmp/copy --write-recovery-conf; cp /tmp/copy/* $PGDATA", "t"],
    ["16", "pg_basebackup -h main -D $PGDATA", "f"],
    ["16", "touch $PGDATA/standby.signal", "t"],
    ["11", "echo standby_mode=on >$PGDATA/recovery.conf", "t"],
  ])("starts, but serves no data (%s, after %s)", async (version, before, isInRecovery) => {
    const { sql, sh, log } = await databases().server(`postgres:${version}`, { before });
    expect(await sql("SELECT pg_is_in_recovery()")).toBe(isInRecovery);
    expect(await sql("SELECT CASE WHEN pg_is_in_recovery() THEN 't' ELSE 'f' END")).toBe(isInRecovery);
    expect(await sql("CREATE TABLE cups (n int)")).toContain(REFUSAL);
    expect(await sql("SELECT * FROM cups")).toContain(REFUSAL);
    expect(await sh("psql -U postgres shop -c 'SELECT 1'")).toContain(REFUSAL);
    expect(log()).toContain("mockube skipped replication");
  });

  it("serves its own data again once standby.signal is gone", async () => {
    const { server } = databases();
    const runAfter = async (before: string, statements: string): Promise<string> => {
      const { sql, stop } = await server("postgres:16", { volume: "a", before });
      return sql(statements).finally(stop);
    };
    await runAfter(":", "CREATE TABLE cups (n int); INSERT INTO cups VALUES (7)");
    expect(await runAfter("touch $PGDATA/standby.signal", "DELETE FROM cups")).toContain(REFUSAL);
    expect(await runAfter("rm $PGDATA/standby.signal", "SELECT n FROM cups")).toBe("7");
  });
});

describe("a PostgreSQL table without columns", () => {
  it("can be counted, and can get a column", async () => {
    const { sql } = await databases().server("postgres:16");
    expect(await sql("CREATE TABLE t (); SELECT count(*) FROM t")).toBe("0");
    expect(await sql("SELECT * FROM t")).toContain("a result without columns is not simulated");
    expect(await sql("ALTER TABLE t ADD n int; INSERT INTO t VALUES (7); SELECT * FROM t")).toBe("7");
    expect(await sql("ALTER TABLE t DROP COLUMN n; SELECT count(*) FROM t")).toBe("1");
  });
});
