import { describe, expect, it } from "vitest";
import { execute } from "../../containers.js";
import { databases } from "./servers.js";

const REMOVED_OPTION = "--default-authentication-plugin=mysql_native_password";
const SUBDIRECTORY = { PGDATA: "/var/lib/postgresql/data/18/pg" };
const optionFile = (group: string, line: string) => `printf '[${group}]\\n${line}\\n' > /etc/mysql/conf.d/a.cnf`;
const postgresConfig = (text: string) => ({
  before: `cat > /tmp/pg.conf <<'EOF'\n${text}\nEOF\nexec docker-entrypoint.sh postgres -c config_file=/tmp/pg.conf`,
});
const MAKE_DIRECTORY_OLD = `sed -i -E 's/,"(enforcesStartupRules|enforcesSettings|checksMode)":true//g' \${PGDATA:-/var/lib/mysql}/mockube.json`;

describe("startup rules", () => {
  describe.each([
    ["mysql:8.4", "unknown variable 'default-authentication-plugin=", { args: [REMOVED_OPTION] }],
    ["mysql:8.4", "unknown option '--skip-host-cache'", { before: optionFile("mysqld", "skip-host-cache") }],
    ["mysql:8.0", 'MYSQL_USER="root"', { env: { MYSQL_USER: "root" } }],
    ["mysql:5.7", `unknown option '--"'`, { env: { MYSQL_ROOT_PASSWORD: "secret\n" } }],
    ["mariadb:11", "mysqld", { before: "exec docker-entrypoint.sh mysqld" }],
    ["postgres:16", '"root" execution', { before: "exec postgres" }],
    ["postgres:16", "could not change permissions", { uid: 1000 }],
    ["postgres:16", 'line 2, near token """', postgresConfig(`# a comment\nlog_statement = "ddl"`)],
    ["postgres:16", "line 1, near end of line", postgresConfig("max_connections =")],
  ])("%s with %s", (image, message, mistake) => {
    it("fails on a new volume", async () => {
      const { container, log } = await databases().server(image, mistake);
      expect(await container.exited).toBeGreaterThan(0);
      expect(log()).toContain(message);
    });

    it("only warns on a data directory of an earlier release", async () => {
      const { server } = databases();
      const old = await server(image, { volume: "data" });
      await old.sh(`${MAKE_DIRECTORY_OLD}; chmod -R a+rwX /var/lib/*sql`);
      await old.stop();
      const { sql, log } = await server(image, { volume: "data", ...mistake });
      expect(await sql("SELECT 1")).toBe("1");
      expect(log().match(/^mockube: warning: .*/gm)).toContainEqual(expect.stringContaining(message));
    });
  });

  it.each([
    ["mysql:8.0", { args: [REMOVED_OPTION] }],
    [`mysql@sha256:${"0".repeat(64)}`, { args: [REMOVED_OPTION] }],
    [`mariadb@sha256:${"0".repeat(64)}`, { before: "exec docker-entrypoint.sh mysqld" }],
    ["mysql:8.4", { args: ["--loose-query-cache-size=0"] }],
    ["mysql:8.4", { before: optionFile("mariadb", "query_cache_size=0") }],
    ["mariadb:10.11", { before: "exec docker-entrypoint.sh mysqld --query-cache-size=0" }],
    ["postgres:16", { uid: 1000, env: SUBDIRECTORY }],
    ["postgres:16", postgresConfig("listen_addresses '*' # all\r\nwork_mem=4MB\nauto.x = 'it''s #1'\ncost = -1.5e3")],
    ["postgres:16-alpine", { uid: 70, path: "/unused" }],
  ])("let %s start with a configuration that the real image accepts (case %#)", async (image, options) => {
    const { sql } = await databases().server(image, options);
    expect(await sql("SELECT 1")).toBe("1");
  });

  it("restart MySQL without its database after a newline in the root password", async () => {
    const { server } = databases();
    const options = { volume: "data", env: { MYSQL_ROOT_PASSWORD: "secret\n", MYSQL_DATABASE: "shop" } };
    await server("mysql:8.4", options);
    const { sh } = await server("mysql:8.4", options);
    expect(await sh('mysql -p"$MYSQL_ROOT_PASSWORD" shop')).toContain("Unknown database 'shop'");
  });

  it("use the first line of PostgreSQL's password", async () => {
    const { sh, address } = await databases().server("postgres:16", { env: { POSTGRES_PASSWORD: "tea\n" } });
    expect(await sh(`PGPASSWORD=tea psql -U postgres -h ${address} -tAc 'SELECT 1'`)).toBe("1");
  });
});

describe("the mode of PostgreSQL's data directory", () => {
  const restartAfter = async (image: string, script: string, before: string) => {
    const { server } = databases();
    const first = await server(image, { volume: "data" });
    await first.sh(script);
    await first.stop();
    return server(image, { volume: "data", uid: 999, before });
  };

  it.each([
    ["postgres:16", "2770", "has invalid permissions"],
    ["postgres:16", "701", "has invalid permissions"],
    ["postgres:10", "750", "has group or world access"],
  ])("stops %s if it is %s", async (image, mode, message) => {
    const { container, log } = await restartAfter(image, `chmod ${mode} $PGDATA`, "exec postgres");
    expect(log()).toContain(message);
    expect(await container.exited).toBe(1);
  });

  it.each([
    ["is as initdb left it", ":", "exec postgres"],
    ["lets the group read", "chmod 750 $PGDATA", "exec postgres"],
    ["is reset by the entry point", "chmod 2770 $PGDATA", ":"],
    ["may be reset by a skipped program", "chmod 2770 $PGDATA", "pg_resetwal; exec postgres"],
    [
      "comes from an earlier release",
      `sed -i 's/,"checksMode":true//' $PGDATA/mockube.json; chmod 777 $PGDATA`,
      "exec postgres",
    ],
  ])("lets the server start if it %s", async (_title, script, before) => {
    const { sql } = await restartAfter("postgres:16", script, before);
    expect(await sql("SELECT 1")).toBe("1");
  });
});

describe("data written after a start as root", () => {
  it.each([
    ["mysql:8.4", 999],
    ["postgres:16", 999],
    ["postgres:16-alpine", 70],
  ])("is usable by %s as user %d", async (image, uid) => {
    const { server } = databases();
    const first = await server(image, { volume: "data", env: SUBDIRECTORY });
    await first.sql("CREATE DATABASE shop");
    await first.stop();
    const { sql } = await server(image, { volume: "data", env: SUBDIRECTORY, uid });
    expect(await sql("DROP DATABASE shop")).toBe("");
  });

  it.each([
    ["redis:7", "redis-cli save", "/data/dump.rdb"],
    ["mongo:7", "true", "/data/db/mongod.lock"],
  ])("belongs to the user of %s", async (image, write, path) => {
    const { container } = databases().start({ image: `docker.io/library/${image}` });
    await container.whenIdle();
    expect((await execute(container, ["sh", "-c", `${write} >&2; stat -c %u ${path}`])).out).toBe("999\n");
    container.kill();
  });
});

describe("server settings", () => {
  const includedFile = `echo sync_binlog=0 > /tmp/b; ${optionFile("mysqld", "!include /tmp/b\\n!includedir /etc/mysql/conf.d")}`;
  it.each([
    ["mysql:8.4", undefined, { args: ["--server-id=2", "--binlog-format=ROW"], env: { TZ: "UTC" } }],
    ["mysql:8.4", "sync_binlog, replicate_ignore_db", { args: ["--replicate-ignore-db=a"], before: includedFile }],
    [
      "mariadb:11",
      "MARIADB_MASTER_HOST, TZ",
      {
        env: {
          MARIADB_MASTER_HOST: "a",
          MARIADB_REPLICATION_USER: "copier",
          MARIADB_REPLICATION_PASSWORD: "x",
          TZ: "Asia/Seoul",
        },
      },
    ],
    ["postgres:16", undefined, {}],
    ["postgres:16", "datestyle, -e", { args: ["-c", "DateStyle=German", "-e"] }],
  ])("of %s are logged as not simulated: %s", async (image, names, options) => {
    const { log } = await databases().server(image, options);
    expect(/not simulated by mockube, and ignored: (.*)/.exec(log())?.[1]).toBe(names);
  });

  it("include the port from PostgreSQL's configuration file", async () => {
    const before = `printf "#port = 1\\nport = '5544' # comment\\n" > /tmp/a.conf`;
    const { sh } = await databases().server("postgres:16", { before, args: ["-c", "config_file=/tmp/a.conf"] });
    expect(await sh("pg_isready -h localhost -p 5544")).toContain("accepting connections");
  });
});
