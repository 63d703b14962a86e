import { appendFileSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import type { ContainerConfig, RunningContainer } from "../../../../containers/contract/index.js";
import { encode } from "../../../../simulation/servers/redis/protocol.js";
import { cluster, execute, type Started } from "../../containers.js";

const state = mkdtempSync(join(tmpdir(), "redis-"));
afterAll(() => rmSync(state, { recursive: true }));

const [MAIN, REPLICA] = ["10.244.1.2", "10.244.1.3"];

/** A cluster whose redis servers have a volume each. */
function servers(image = "redis:7") {
  const sandbox = cluster(state);
  const volume = (name: string): Pick<ContainerConfig, "mounts"> => ({
    mounts: [{ path: "/data", source: { kind: "folder", folder: join(state, "volumes", name) } }],
  });
  return {
    clock: sandbox.clock,
    sandbox,
    volume,
    async start(address: string, name: string, ...args: readonly string[]): Promise<Started> {
      const started = sandbox.start({
        image: `docker.io/library/${image}`,
        address,
        args: ["redis-server", ...args],
        ...volume(name),
      });
      await started.container.whenIdle();
      return started;
    },
  };
}

const redisCli = async (container: RunningContainer, line: string): Promise<string> => {
  const { out, error } = await execute(container, ["sh", "-c", `redis-cli ${line}`]);
  return (out + error).trimEnd();
};
const end = async ({ container }: Started): Promise<void> => {
  container.signal("TERM");
  await container.exited;
};

describe("redis: replication", () => {
  it("syncs a replica fully, streams changes and keeps it read-only", async () => {
    const { start } = servers();
    const main = await start(MAIN, "follow-0");
    await redisCli(main.container, "SET before 1");
    const replica = await start(REPLICA, "follow-1", "--replicaof", MAIN, "6379");
    expect(await redisCli(replica.container, "GET before")).toBe("1");
    await redisCli(main.container, "-n 3 SET color blue EX 100");
    await redisCli(main.container, "SADD set a b c");
    await redisCli(main.container, "SPOP set");
    expect(await redisCli(main.container, "WAIT 1 0")).toBe("1");
    expect(await redisCli(replica.container, "-n 3 GET color")).toBe("blue");
    expect(await redisCli(replica.container, "-n 3 TTL color")).toBe("100");
    expect(await redisCli(replica.container, "SMEMBERS set")).toBe(await redisCli(main.container, "SMEMBERS set"));
    expect(await redisCli(replica.container, "SET x 1")).toBe("READONLY You can't write against a read only replica.");
    const offset = Number(/master_repl_offset:(\d+)/.exec(await redisCli(main.container, "INFO replication"))?.[1]);
    expect(await redisCli(main.container, "INFO replication")).toContain(
      `role:master\r\nconnected_slaves:1\r\nslave0:ip=${REPLICA},port=6379,state=online,offset=${offset},lag=0\r\n`,
    );
    expect(await redisCli(replica.container, "INFO replication")).toMatch(
      /^# Replication\r\nrole:slave\r\nmaster_host:10\.244\.1\.2\r\nmaster_port:6379\r\nmaster_link_status:up\r\n/,
    );
    expect(await redisCli(replica.container, "ROLE")).toBe(`slave\n${MAIN}\n6379\nconnected\n${offset}`);
    expect(main.out.text).toContain(` * Synchronization with replica ${REPLICA}:6379 succeeded\n`);
    expect(replica.out.text).toMatch(/^1:S .* \* MASTER <-> REPLICA sync: Finished with success$/m);
    main.container.kill();
    replica.container.kill();
  });
  it("resumes with a partial resync after the primary restarts", async () => {
    const { start, clock } = servers();
    const first = await start(MAIN, "back-0");
    const replica = await start(REPLICA, "back-1");
    expect(await redisCli(replica.container, `REPLICAOF ${MAIN} 6379`)).toBe("OK");
    await replica.container.whenIdle();
    await redisCli(first.container, "SET color blue");
    await end(first);
    expect(first.out.text).toContain(" * 1 of 1 replicas are in sync when shutting down.\n");
    await replica.container.whenIdle();
    expect(await redisCli(replica.container, "INFO replication")).toContain("master_link_status:down");
    expect(replica.out.text).toContain("# Error condition on socket for SYNC: Connection refused\n");
    const second = await start(MAIN, "back-0");
    expect(await redisCli(second.container, "GET color")).toBe("blue");
    clock.advance(1000);
    await replica.container.whenIdle();
    await redisCli(second.container, "SET color red");
    expect(await redisCli(second.container, "WAIT 1 0")).toBe("1");
    expect(await redisCli(replica.container, "GET color")).toBe("red");
    expect(replica.out.text).toContain("* Successful partial resynchronization with master.\n");
    await redisCli(replica.container, "REPLICAOF NO ONE");
    expect(await redisCli(replica.container, "SET color green")).toBe("OK");
    expect(await redisCli(second.container, "GET color")).toBe("red");
    expect(replica.out.text).toMatch(/^1:M .* \* MASTER MODE enabled \(user request from 'id=\d+ addr=/m);
    second.container.kill();
    replica.container.kill();
  });
  it("enforces requirepass for clients and replicas", async () => {
    const { start } = servers();
    const main = await start(MAIN, "word-0", "--requirepass", "secret");
    expect(await redisCli(main.container, "GET a")).toBe("NOAUTH Authentication required.");
    expect(await redisCli(main.container, "-a secret SET a 1")).toContain("OK\nWarning: Using a password with '-a'");
    expect(await redisCli(main.container, "-a wrong --no-auth-warning GET a")).toContain(
      "AUTH failed: WRONGPASS invalid username-password pair or user is disabled.",
    );
    const stranger = await start("10.244.1.9", "word-9", "--replicaof", MAIN, "6379");
    expect(stranger.out.text).toContain(
      "# MASTER aborted replication with an error: NOAUTH Authentication required.\n",
    );
    const replica = await start(REPLICA, "word-1", "--replicaof", MAIN, "6379", "--masterauth", "secret");
    expect(await redisCli(replica.container, "GET a")).toBe("1");
    for (const { container } of [main, stranger, replica]) container.kill();
  });
});

describe("redis: persistence", () => {
  it.each([
    ["the AOF after a kill", "redis:7", ["--appendonly", "yes"], "kill"],
    ["the AOF of Redis 6.2 after a kill", "redis:6.2", ["--appendonly", "yes"], "kill"],
    ["the RDB file after a shutdown", "redis:7", [], "end"],
    ["the AOF of Redis 8 after a shutdown", "redis:8", ["--save", "", "--appendonly", "yes"], "end"],
  ])("restores all data from %s", async (_name, image, args, how) => {
    const { start } = servers(image);
    const name = `kept-${image}-${args.length}-${how}`.replace(":", "-");
    const first = await start(MAIN, name, ...args);
    const fill = [
      "SET text 'a b'",
      "RPUSH list 1 2 3",
      "HSET hash k v",
      "SADD set m",
      "ZADD scores 1.5 m",
      "-n 2 SET there 1",
      "SET brief 1 EX 5",
      "LPOP list",
    ];
    for (const line of fill) await redisCli(first.container, line);
    if (how === "kill") first.container.kill();
    else await end(first);
    const second = await start(MAIN, name, ...args);
    const read = [
      "GET text",
      "LRANGE list 0 -1",
      "HGETALL hash",
      "SMEMBERS set",
      "ZRANGE scores 0 -1 WITHSCORES",
      "-n 2 GET there",
      "TTL brief",
    ];
    const found: string[] = [];
    for (const line of read) found.push(await redisCli(second.container, line));
    expect(found).toEqual(["a b", "2\n3", "k\nv", "m", "m\n1.5", "1", "5"]);
    expect(second.out.text).toContain(
      args.includes("--appendonly") ? "* DB loaded from append only file: " : "* DB loaded from disk: ",
    );
    second.container.kill();
  });
  it("saves in the background when a rule is met", async () => {
    const { start, clock } = servers();
    const { container, out } = await start(MAIN, "rules", "--save", "60", "2");
    await redisCli(container, "SET a 1");
    clock.advance(100_000);
    expect(out.text).not.toContain("Saving...");
    await redisCli(container, "SET b 1");
    clock.advance(1);
    await container.whenIdle();
    expect(out.text).toContain("* 2 changes in 60 seconds. Saving...\n");
    expect(out.text).toMatch(/^\d+:C .* \* DB saved on disk$/m);
    expect(out.text).toContain("* Background saving terminated with success\n");
    expect(await redisCli(container, "BGSAVE")).toBe("Background saving started");
    expect(await redisCli(container, "INFO persistence")).toContain("rdb_changes_since_last_save:0\r\n");
    container.kill();
  });
  it("keeps running on a read-only volume", async () => {
    const volume = { path: "/data", source: { kind: "files", files: () => [] } } as const;
    const { container, out } = cluster().start({ image: "docker.io/library/redis:7", mounts: [volume] });
    await container.whenIdle();
    expect(await redisCli(container, "CONFIG SET appendonly yes")).toContain("Unable to turn on AOF");
    expect(await redisCli(container, "SAVE")).toBe("ERR");
    expect(await redisCli(container, "BGSAVE")).toBe("Background saving started");
    expect(await redisCli(container, "SET a 1")).toMatch(/^MISCONF /);
    await redisCli(container, "CONFIG SET stop-writes-on-bgsave-error no");
    expect(await redisCli(container, "SET a 1")).toBe("OK");
    expect(out.text).toContain(
      "# Failed opening the temp RDB file temp-1.rdb (in server root dir /data) for saving: Read-only file system\n",
    );
    expect(out.text).toContain("# Background saving error\n");
    container.kill();
  });
  it("does not report the RDB file of a real server as corrupt", async () => {
    const { start } = servers();
    const first = await start(MAIN, "real");
    // A real server writes this field's value, 64, as an integer.
    await execute(first.container, ["sh", "-c", String.raw`printf 'REDIS0011\372\012redis-bits\300\100' > dump.rdb`]);
    first.container.kill();
    const { container, out } = await start(MAIN, "real");
    expect(await container.exited).toBe(1);
    expect(out.text).toContain("is not simulated by mockube: run the server that wrote it");
  });
  it("exits on a corrupt RDB file", async () => {
    const { start } = servers();
    const first = await start(MAIN, "broken");
    await execute(first.container, ["sh", "-c", "echo nonsense > dump.rdb"]);
    first.container.kill();
    const { container, out } = await start(MAIN, "broken");
    expect(await container.exited).toBe(1);
    expect(out.text).toContain("# Wrong signature trying to load DB from file\n");
  });
});

describe.each([
  ["redis:7", "appendonlydir/appendonly.aof.1.incr.aof"],
  ["redis:6", "appendonly.aof"],
])("%s with a long append-only file", (image, file) => {
  const AOF = ["--appendonly", "yes"];
  const round = [["MULTI"], ["INCR", "n"], ["SET", "text", "x".repeat(900)], ["EXEC"]].map(encode).join("");
  const kilobytesOf = async ({ container }: Started): Promise<number> =>
    Number((await execute(container, ["sh", "-c", "find . -type f | xargs cat | wc -c"])).out) / 1024;

  /** Returns while the server is loading. */
  async function startLoading(test: string) {
    const { start, sandbox, volume } = servers(image);
    const name = `${test}-${image.at(-1)}`;
    (await start(MAIN, name, ...AOF)).container.kill();
    const path = join(state, "volumes", name, file);
    appendFileSync(path, round.repeat(3000) + round.slice(0, -20));
    const started = await new Promise<Started>((resolve) => {
      const onListen = (): void => resolve(server);
      const server = sandbox.start({
        image: `docker.io/library/${image}`,
        address: MAIN,
        args: AOF,
        onListen,
        ...volume(name),
      });
    });
    return { started, path, restart: () => start(MAIN, name, ...AOF) };
  }

  it("answers probes and delays other commands while it loads, and then shrinks the file", async () => {
    const { started, restart } = await startLoading("long");
    const replies = await Promise.all(["PING", "INCR n"].map((line) => redisCli(started.container, line)));
    expect(replies).toEqual([expect.stringMatching(/^LOADING/), "3001"]);
    expect(await kilobytesOf(started)).toBeLessThan(10);
    started.container.kill();
    const { container } = await restart();
    expect(await redisCli(container, "GET n")).toBe("3001");
    container.kill();
  });

  it("changes nothing if it is stopped while it loads", async () => {
    const { started, path } = await startLoading("stopped");
    await end(started);
    expect(readFileSync(path, "latin1").endsWith(round.repeat(3000) + round.slice(0, -20))).toBe(true);
    expect(started.out.text).not.toContain("DB saved");
  });

  it("rewrites the file while it runs, and loads a large base with the commands after it", async () => {
    const { start } = servers(image);
    const name = `busy-${image.at(-1)}`;
    const first = await start(MAIN, name, ...AOF);
    for (let i = 0; i < 30; i++) await redisCli(first.container, `SET text ${"x".repeat(100_000)}; redis-cli INCR n`);
    expect(await kilobytesOf(first)).toBeLessThan(1100);
    first.container.kill();
    const { container } = await start(MAIN, name, ...AOF);
    expect(await redisCli(container, "GET n; redis-cli STRLEN text")).toBe("30\n100000");
    container.kill();
  });
});

describe("redis: refusals", () => {
  it.each(["no", "yes"])("exits on the data of a newer format, with appendonly %s", async (appendonly) => {
    const start = (tag: string) =>
      servers(`redis:${tag}`).start(MAIN, `downgrade-${appendonly}`, "--appendonly", appendonly);
    const newer = await start("8.2");
    await redisCli(newer.container, "SET a 1");
    await end(newer);
    const older = await start("7.2");
    expect([await older.container.exited, older.out.text]).toEqual([
      1,
      expect.stringContaining("RDB format version 12"),
    ]);
    const { container } = await start("7.4");
    expect(await redisCli(container, "GET a")).toBe("1");
    container.kill();
  });

  it("does not synchronize with a master that has a newer format", async () => {
    const { start, sandbox } = servers();
    const main = await start(MAIN, "newer-master");
    const replica = sandbox.start({
      image: "docker.io/library/redis:6",
      address: REPLICA,
      args: ["--replicaof", MAIN, "6379"],
    });
    await expect.poll(() => replica.out.text).toContain("Can't handle RDB format version 12");
    expect(await redisCli(replica.container, "INFO replication")).toContain("master_link_status:down");
    for (const { container } of [main, replica]) container.kill();
  });

  it.each(["POST / HTTP/1.1", "PUT / HTTP/1.1\\r\\nHost: db"])("does not run the body of %s", async (head) => {
    const { container, out } = await servers("redis:7-alpine").start(MAIN, "http");
    const sent = await execute(container, [
      "sh",
      "-c",
      `printf '${head}\\r\\n\\r\\nSET a 1\\r\\n' | nc localhost 6379`,
    ]);
    expect([sent.out, await redisCli(container, "EXISTS a")]).toEqual(["", "0"]);
    expect(out.text).toContain("Possible SECURITY ATTACK detected.");
    container.kill();
  });
});
