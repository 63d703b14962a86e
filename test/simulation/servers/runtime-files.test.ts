import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { type ContainerSettings, execute } from "../containers.js";
import { databases } from "./sql/servers.js";

const ENV = { MYSQL_ROOT_PASSWORD: "x", MYSQL_PWD: "x", POSTGRES_PASSWORD: "x", PGDATA: "/data/db/pg" };
const READ_ONLY = { isRootReadOnly: true };

/** Returns a function that starts containers in one pod. Mounts with the same path share a volume. */
function createPod() {
  const { start, state } = databases();
  return async (image: string, paths: readonly string[], config: ContainerSettings = {}) => {
    const mounts = ["/data/db", "/var/lib/mysql", ...paths].map((path) => ({
      path,
      source: { kind: "folder" as const, folder: join(state, "volumes", path.replaceAll("/", "_")) },
    }));
    const { container, out, error } = start({ image: `docker.io/library/${image}`, env: ENV, mounts, ...config });
    const stop = (signal: "TERM" | "KILL"): Promise<number> => {
      if (signal === "KILL") container.kill();
      else container.signal(signal);
      return container.exited;
    };
    onTestFinished(async () => void (await stop("KILL")));
    await container.whenIdle();
    const sh = async (script: string) => (await execute(container, ["sh", "-c", `exec 2>&1; ${script}`])).out.trim();
    return { container, stop, sh, log: () => out.text + error.text };
  };
}

describe("runtime files of databases", () => {
  it.each([
    ["postgres:16", ["/tmp"], READ_ONLY, 1, '.s.PGSQL.5432.lock": Read-only file system'],
    ["postgres:16", ["/var/run"], { ...READ_ONLY, uid: 1000 }, 1, "mktemp: failed"],
    ["mysql:8.4", ["/tmp"], READ_ONLY, 1, "Could not create unix socket lock file"],
    ["mysql:8.4", ["/var/run"], READ_ONLY, 1, "(OS errno 30 - Read-only file system)"],
    ["mariadb:11", ["/var/run"], {}, 1, "Bind on unix socket: No such file or directory"],
    ["mariadb:11", [], { uid: 999, args: ["--pid-file=/etc/pid"] }, 1, "PID file: Permission denied"],
    ["mongo:7", [], READ_ONLY, 48, "setup bind :: caused by :: Read-only file system"],
    ["redis:7", [], { args: ["--unixsocket", "/none/s"] }, 1, "Failed opening Unix socket"],
  ])("stops %s with volumes on %j and %j", async (image, paths, config, code, message) => {
    const { container, log } = await createPod()(image, paths, config);
    expect(log()).toContain(message);
    expect(await container.exited).toBe(code);
  });

  it.each([
    ["postgres:16-alpine", [], "/run/postgresql/.s.PGSQL.5432", "psql -U postgres -tAc 'SELECT 1'"],
    ["postgres:16", ["-k", "/tmp"], "/tmp/.s.PGSQL.5432", "psql -h /tmp -U postgres -tAc 'SELECT 1'"],
    [
      "mysql:8.4",
      ["--port=3307"],
      "/run/mysqld/mysqld.sock",
      "mysql -uroot -S /var/lib/mysql/mysql.sock -Ne 'SELECT 1'",
    ],
    ["mariadb:11", ["--socket=/tmp/s", "--pid-file=pid"], "/tmp/s", "mariadb -uroot -S /tmp/s -Ne 'SELECT 1'"],
    ["mongo:7", [], "/tmp/mongodb-27017.sock", "mongosh --quiet --eval 'db.stats().ok'"],
    ["redis:7", ["--unixsocket", "/tmp/s", "--pidfile", "/pid"], "/tmp/s", "redis-cli -s /tmp/s INCR n"],
  ])("replaces the stale socket of %s %j, shares it, and removes it", async (image, args, socket, query) => {
    const start = createPod();
    const paths = ["/tmp", "/var/run"];
    const config = { ...READ_ONLY, uid: 1000 };
    const sidecar = await start(image, paths, { ...config, command: ["sleep", "1000"] });
    await (await start(image, paths, { ...config, args })).stop("KILL");
    expect(await sidecar.sh(`test -S ${socket} && ! test -f ${socket} && stat -c %F ${socket}`)).toBe("socket");
    const server = await start(image, paths, { ...config, args });
    expect(await sidecar.sh(query)).toBe("1");
    expect(await sidecar.sh("find /tmp /run -type s")).toBe(socket);
    await server.stop("TERM");
    expect(await sidecar.sh("find /tmp /run ! -type d")).toBe("");
  });

  it.each([
    ["mariadb:11", { args: ["--socket=/tmp/s"] }, "mariadb-admin ping", "mysqld.sock' (2)"],
    ["postgres:16", { uid: 1000 }, "pg_isready; pg_isready -h /tmp", "connections\n/tmp:5432 - no response"],
    ["mariadb:11-ubi", READ_ONLY, "mariadb-admin -S /run/mariadb/mariadb.sock ping", "is alive"],
    ["mongo:7", { ...READ_ONLY, args: ["--nounixsocket"] }, "mongosh --eval 'db.adminCommand(\"ping\")'", "ok: 1"],
    ["mysql:8.4", { uid: 999 }, "USER=root mysql", "Access denied for user 'mysql'@'localhost'"],
    ["mysql:8.4", { uid: 1000 }, "mysql", "Access denied for user 'UNKNOWN_USER'@'localhost'"],
  ])("answers a client of %s with %j", async (image, config, script, output) => {
    const { sh } = await createPod()(image, [], config);
    expect(await sh(script)).toContain(output);
  });

  it("logs the unknown role and database of pg_isready, which succeeds", async () => {
    const { sh, log } = await createPod()("postgres:16", []);
    const script = "pg_isready -q && pg_isready -qU postgres -d shop && pg_isready -qh 10.244.1.2; echo $?";
    expect(await sh(script)).toBe("0");
    expect(log().match(/FATAL.*/g)).toEqual([
      'FATAL:  role "root" does not exist',
      'FATAL:  database "shop" does not exist',
    ]);
  });
});
