import { describe, expect, it } from "vitest";
import { cluster, execute } from "../containers.js";

const TABLE = ["+-------------+", "| @@server_id |", "+-------------+", "|         102 |", "+-------------+", ""].join(
  "\n",
);

describe("mysql client", () => {
  it.each([
    ["selects the configured server_id", "SELECT @@server_id", [], 0, "@@server_id\n102\n"],
    ["prints a table with -t", "SELECT @@server_id", ["-t"], 0, TABLE],
    [
      "selects the hostname and literals",
      "select @@hostname, 'a, b', 1;",
      [],
      0,
      "@@hostname\ta, b\t1\nweb-0\ta, b\t1\n",
    ],
    [
      "selects NOW() from the cluster clock",
      "SELECT @@server_id,NOW()",
      [],
      0,
      "@@server_id\tNOW()\n102\t2026-01-02 03:04:05\n",
    ],
    ["fails for an unknown table", "SELECT * FROM messages", [], 1, ""],
    ["fails for an unknown column", "SELECT 1, message", [], 1, ""],
    ["fails for --xml", "SELECT 1", ["--xml"], 1, ""],
  ])("%s", async (_name, statement, flags, code, out) => {
    const command = ["sh", "-c", "echo server-id=102 > /etc/mysql/conf.d/id.cnf; exec docker-entrypoint.sh mysqld"];
    const { container } = cluster().start({
      image: "docker.io/library/mysql:5.7",
      command,
      env: { MYSQL_ALLOW_EMPTY_PASSWORD: "1" },
    });
    await container.whenIdle();
    expect(await execute(container, ["mysql", "-h", "127.0.0.1", ...flags, "-e", statement])).toMatchObject({
      code,
      out,
    });
  });

  it("answers SELECT 1 if the port accepts connections but sends no greeting", async () => {
    const { clock, start } = cluster();
    const other = start({ image: "docker.io/library/redis:7", command: ["redis-server", "--port", "3306"] });
    const { container } = start({ image: "docker.io/library/mysql:5.7", command: ["sleep", "1000"] });
    await other.container.whenIdle();
    const done = execute(container, ["mysql", "-h", "127.0.0.1", "-e", "SELECT 1"]);
    await container.whenIdle();
    clock.advance(1000);
    expect(await done).toMatchObject({ code: 0, out: "1\n1\n" });
  });
});

describe("sh in the images of MySQL and MariaDB", () => {
  it.each([
    ["mysql:8.4", "12\n"],
    ["mysql:8.0", "12\n"],
    ["mysql:9", "12\n"],
    ["mariadb:11-ubi", "12\n"],
    ["mysql:8.0-debian", ""],
    ["mysql:5.6", ""],
    ["mariadb:11", ""],
  ])("is bash unless %s is built on Debian or Ubuntu", async (image, out) => {
    const { container } = cluster().start({ image: `docker.io/library/${image}`, command: ["sleep", "1000"] });
    const script = `[[ db-12 =~ ([0-9]+)$ ]] && echo \${BASH_REMATCH[1]}`;
    expect((await execute(container, ["/bin/sh", "-c", script])).out).toBe(out);
  });
});
