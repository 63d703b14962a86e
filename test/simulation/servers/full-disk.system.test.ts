import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { failEachWrite } from "../../support/full-disk.js";
import { execute } from "../containers.js";
import { databases } from "./sql/servers.js";

const env = { MYSQL_ROOT_PASSWORD: "secret", MYSQL_PWD: "secret", POSTGRES_PASSWORD: "secret" };
const sql = (client: string) => ({
  write: `${client} "CREATE TABLE IF NOT EXISTS t (n INT)" && ${client} "INSERT INTO t VALUES (7)"`,
  read: `${client} "SELECT max(n) FROM t"`,
});
const redis = { write: "redis-cli set n 7 | grep OK && redis-cli save | grep OK", read: "redis-cli get n" };

type Server = { name: string; image: string; path: string; args?: string[]; more?: object } & typeof redis;

const SERVERS: Server[] = [
  { name: "PostgreSQL", image: "postgres:17", path: "/var/lib/postgresql/data", ...sql("psql -U postgres -qtAc") },
  { name: "MySQL", image: "mysql:8.4", path: "/var/lib/mysql", more: { MYSQL_DATABASE: "d" }, ...sql("mysql d -Ne") },
  { name: "Redis", image: "redis:7", path: "/data", ...redis },
  { name: "Redis with an append-only file", image: "redis:7", path: "/data", args: ["--appendonly", "yes"], ...redis },
  {
    name: "MongoDB",
    image: "mongo:7",
    path: "/data/db",
    write: "mongosh --quiet --eval 'db.c.insertOne({n: 7})'",
    read: "mongosh --quiet --eval 'db.c.findOne().n'",
  },
];

describe("a database whose disk fills up", () => {
  it.each(SERVERS)("starts $name again with what it acknowledged, whichever write fails", async (server) => {
    const { image, path, args, more, read, write } = server;
    const { start, state } = databases();
    let count = 0;
    await failEachWrite(async (fill) => {
      const mounts = [{ path, source: { kind: "folder", folder: join(state, `volumes/v${count++}`) } }] as const;
      const run = async (...scripts: string[]) => {
        const { container, out, error } = start({
          image: `docker.io/library/${image}`,
          args,
          mounts,
          env: { ...env, ...more },
        });
        try {
          await container.whenIdle();
          const results = [];
          for (const script of scripts) results.push(await execute(container, ["sh", "-c", script]));
          return { results, log: out.text + error.text };
        } finally {
          container.kill();
          await container.exited;
        }
      };

      const disk = fill(state);
      const isAcknowledged = await run(write).then(
        ({ results }) => results[0].code === 0,
        () => false,
      );
      disk.free();

      const { results, log } = await run(...(isAcknowledged ? [read, write] : [write]), read);
      expect(results.at(-1)?.out, log).toBe("7\n");
      if (isAcknowledged) expect(results[0].out).toBe("7\n");
      expect(log).not.toContain("earlier mockube release");
      if (image.startsWith("mysql")) {
        const [uuid] = (await run('mysql -Ne "SELECT @@server_uuid"')).results;
        expect(uuid.out).toMatch(/^[0-9a-f-]{36}\n$/);
      }
    });
  });
});
