import { describe, expect, it } from "vitest";
import { execute } from "../../containers.js";
import { databases } from "./servers.js";

const FOLLOW = "CHANGE MASTER TO MASTER_HOST='10.244.1.1', MASTER_USER='root', MASTER_PASSWORD='secret'";
const STATUS = "mysql -psecret -e 'SHOW SLAVE STATUS\\G' 2>&1 | grep -E 'Running|Error' | tr -s ' '";

async function pair(options = {}, args = ["--log-bin"]) {
  const sandbox = databases(options);
  const primary = await sandbox.server("mysql:5.7", { args, env: { MYSQL_DATABASE: "d" } });
  await primary.sql("CREATE TABLE d.t (id INT AUTO_INCREMENT PRIMARY KEY, a TEXT); INSERT INTO d.t (a) VALUES ('old')");
  const startReplica = () =>
    sandbox.server("mysql:5.7", { volume: "replica", args: ["--server-id=2", "--super-read-only"] });
  return { ...sandbox, primary, startReplica };
}

describe("a MySQL replica", () => {
  it("gets identical rows, only committed ones, and refuses writes of its own", async () => {
    const { primary, startReplica } = await pair();
    const replica = await startReplica();
    await replica.sql(`${FOLLOW}; START SLAVE`);
    await primary.sql(
      "BEGIN; DELETE FROM d.t; ROLLBACK; INSERT INTO d.t (a) VALUES (uuid()), (rand()), (now()), (@@server_id)",
    );
    await expect.poll(() => replica.sql("SELECT * FROM d.t")).toBe(await primary.sql("SELECT * FROM d.t"));
    expect(await replica.sql("DELETE FROM d.t")).toContain("ERROR 1290 (HY000)");
    expect(await replica.sql(FOLLOW)).toContain("run STOP SLAVE first");
  });

  it("catches up after an interruption of the network, and after a restart", async () => {
    let isOpen = true;
    const { primary, startReplica, clock } = await pair({ isAllowedByPolicy: () => isOpen });
    const replica = await startReplica();
    await replica.sql(`${FOLLOW}; START SLAVE`);
    await expect.poll(() => replica.sql("SELECT a FROM d.t")).toBe("old");
    await Promise.all([replica.container.whenIdle(), primary.container.whenIdle()]);
    isOpen = false;
    await primary.sql("INSERT INTO d.t (a) VALUES ('late')");
    const later = (read: () => Promise<string>) => expect.poll(() => Promise.resolve(clock.advance(5000)).then(read));
    await later(() => replica.sh(STATUS)).toContain("Slave_IO_Running: Connecting");
    expect(await replica.sql("SELECT a FROM d.t")).toBe("old");
    isOpen = true;
    await later(() => replica.sql("SELECT a FROM d.t")).toBe("old\nlate");
    await replica.stop();
    await primary.sql("UPDATE d.t SET a = concat(a, '!')");
    const again = await startReplica();
    await expect.poll(() => again.sql("SELECT a FROM d.t")).toBe("old!\nlate!");
  });

  it.each([
    ["a wrong password", FOLLOW.replace("secret", "wrong"), ["--log-bin"], "Access denied for user 'root'"],
    ["a primary without a binary log", FOLLOW, [], "Binary log is not open"],
    ["equal server IDs", FOLLOW, ["--log-bin", "--server-id=2"], "equal MySQL server ids"],
    ["an impossible log position", `${FOLLOW}, MASTER_LOG_POS=999999`, ["--log-bin"], "impossible position"],
    [
      "a conflicting table",
      `SET GLOBAL read_only=0; CREATE DATABASE d; CREATE TABLE d.t (a INT); ${FOLLOW}`,
      ["--log-bin"],
      "Slave_SQL_Running: No",
    ],
  ])("reports %s in its status", async (_name, sql, args, text) => {
    const replica = await (await pair({}, args)).startReplica();
    await replica.sql(`${sql}; START SLAVE`);
    await expect.poll(() => replica.sh(STATUS)).toContain(text);
  });

  it("continues from the position of an xtrabackup copy", async () => {
    const { primary, startReplica, start, state } = await pair();
    const mount = (path: string, folder: string) => ({ path, source: { kind: "folder", folder } }) as const;
    const { container } = start({
      image: "gcr.io/google-samples/xtrabackup:1.0",
      command: ["sleep", "1000"],
      address: primary.address,
      mounts: [mount("/var/lib/mysql", primary.folder), mount("/copy", `${state}/volumes/replica`)],
    });
    const copy =
      "xtrabackup --backup --stream=xbstream -h 127.0.0.1 --password=secret | xbstream -x -C /copy && xtrabackup --prepare --target-dir=/copy";
    const { out } = await execute(container, ["sh", "-c", `${copy} && cut -f2 /copy/xtrabackup_binlog_info`]);
    container.kill();
    await primary.sql("INSERT INTO d.t (a) VALUES ('new')");
    const replica = await startReplica();
    expect(await replica.sql("SELECT a FROM d.t")).toBe("old");
    await replica.sql(`${FOLLOW}, MASTER_LOG_POS=${out}; START SLAVE`);
    await expect.poll(() => replica.sql("SELECT a FROM d.t")).toBe("old\nnew");
  });
});
