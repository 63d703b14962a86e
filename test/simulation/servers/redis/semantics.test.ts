/** Small cases of the differences that scripts/redis-compare looks for, with the results of Redis 7.4. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { encode } from "../../../../simulation/servers/redis/protocol.js";
import { cluster, execute, START } from "../../containers.js";

const [PRIMARY, REPLICA] = ["10.244.1.2", "10.244.1.3"];
const AOF = ["--appendonly", "yes"];
const FOLLOW = ["--replicaof", PRIMARY, "6379"];

/** Each address has a volume. Starting a server kills the previous one at its address. */
function servers(image = "redis:7.4") {
  const state = mkdtempSync(join(tmpdir(), "redis-"));
  const sandbox = cluster(state);
  const running = new Map<string, { kill(): void }>();
  onTestFinished(() => {
    for (const container of running.values()) container.kill();
    rmSync(state, { recursive: true });
  });
  async function start(args: readonly string[] = [], address = PRIMARY) {
    running.get(address)?.kill();
    const { container, out } = sandbox.start({
      image: `docker.io/library/${image}`,
      address,
      args: ["redis-server", ...args],
      mounts: [{ path: "/data", source: { kind: "folder", folder: join(state, "volumes", address) } }],
    });
    running.set(address, container);
    await container.whenIdle();
    const print = (text: string, target: string) => execute(container, ["sh", "-c", `printf %s "$0" ${target}`, text]);
    /** Runs commands on one connection, and returns their replies in one line. */
    const run = async (commands: string): Promise<string> =>
      (await print(`${commands.replaceAll("; ", "\n")}\n`, "| redis-cli")).out.trim().replace(/\n+/g, " ");
    return { container, out, print, run };
  }
  return { ...sandbox, start };
}

describe("redis: replies", () => {
  it.each([
    ["SET n 9007199254740992; INCR n", "OK 9007199254740993"],
    ["HSET h n 9223372036854775807; HINCRBY h n 1", "1 ERR increment or decrement would overflow"],
    ["SET n 007; INCR n", "OK ERR value is not an integer or out of range"],
    ["INCRBYFLOAT a 0.1; INCRBYFLOAT a 0.2; INCRBYFLOAT b 1000.1", "0.1 0.3 1000.09999999999999998"],
    ["INCRBYFLOAT a inf", "ERR increment would produce NaN or Infinity"],
    ["ZINCRBY z 5e18 a; ZINCRBY z 25e-7 b; ZINCRBY z 25e-6 c", "5e+18 2.5e-6 0.000025"],
    ["ZADD z inf a; ZINCRBY z -inf a", "1 ERR resulting score is not a number (NaN)"],
    ["ZADD z NX XX 1 a", "ERR XX and NX options at the same time are not compatible"],
    ["ZADD z 1 a; ZRANGEBYSCORE z 0 5 LIMIT -1 5", "1"],
    ["SET s hello; GETRANGE s 0 -20", "OK h"],
    ["RPUSH l a; EXPIRE l 50; RPOPLPUSH l l; TTL l", "1 1 a 50"],
    ["SADD s a; EXPIRE s 50; SMOVE s s a; TTL s", "1 1 1 50"],
    ["MSET a 1 b 1; KEYS [!a]; KEYS [z-b", "OK a b"],
    ["SET a 1; FLUSHALL x; SHUTDOWN x; GET a", "OK ERR syntax error ERR syntax error 1"],
    ["MULTI; MULTI; INCR n; EXEC", "OK ERR MULTI calls can not be nested QUEUED 1"],
    ["MULTI; BGSAVE; EXEC", "OK QUEUED Background saving scheduled"],
    ["CONFIG SET requirepass secret; PING", "OK PONG"],
    ["CONFIG SET appendonly YES; CONFIG GET appendonly", "OK appendonly yes"],
    [
      "CONFIG SET hz 20 maxmemory 1.5gb; CONFIG GET hz",
      "ERR CONFIG SET failed (possibly related to argument 'maxmemory') - argument must be a memory value hz 10",
    ],
    ["CONFIG SET dir /tmp", "ERR CONFIG SET failed (possibly related to argument 'dir') - can't set protected config"],
    [
      "SET a 1; CONFIG SET maxmemory 1; MULTI; DEL a; SET b 1; EXEC",
      "OK OK OK QUEUED OOM command not allowed when used memory > 'maxmemory'. EXECABORT Transaction discarded because of previous errors.",
    ],
  ])("answers %s", async (commands, replies) => {
    expect(await (await servers().start()).run(commands)).toBe(replies);
  });

  it.each(["CONFIG SET port 7000", "CONFIG SET bind 127.0.0.1", "PEXPIREAT a 9223372036854775807"])(
    "refuses %s",
    async (command) => {
      expect(await (await servers().start()).run(command)).toContain("is not simulated");
    },
  );

  it("serves a blocked client only after a transaction, and only from a list", async () => {
    const { run, container } = await servers().start();
    const popped = run("BLPOP jobs 0");
    await container.whenIdle();
    expect(await run("SET jobs x; DEL jobs")).toBe("OK 1");
    expect(await run("MULTI; LPUSH jobs a; LPUSH jobs b; EXEC")).toBe("OK QUEUED QUEUED 1 2");
    expect(await popped).toBe("jobs b");
  });
});

describe.each([
  ["redis:7.4", "appendonlydir/appendonly.aof.1.base.rdb"],
  ["redis:6.2", "appendonly.aof"],
])("the AOF of %s", (image, firstFile) => {
  it("replays each command on the keys that were alive when it ran", async () => {
    const { start, clock } = servers(image);
    const { run } = await start(AOF);
    await run(
      "SET a 1 EX 3; EXPIRE a 99; SET b 2 EX 3; PERSIST b; SET c 3 EX 3; RENAME c d; SET gone 1 EX 3; INCR gone",
    );
    await run("SET again 7 EX 3; SET list x EX 3");
    clock.advance(4000);
    await run("INCR again; RPUSH list y");
    expect(await (await start(AOF)).run("MGET a b again; EXISTS c d gone; LPOP list")).toBe("1 2 1 0 y");
  });

  it("drops all of a transaction whose end is missing, and keeps later writes", async () => {
    const { start } = servers(image);
    const { run, container } = await start(AOF);
    await run("MULTI; INCR a; INCR b; EXEC; MULTI; INCR a; INCR b; EXEC");
    const file = firstFile.replace("base.rdb", "incr.aof");
    await execute(container, ["sh", "-c", `head -c -3 ${file} >cut && mv cut ${file}`]);
    await (await start(AOF)).run("SET c 5");
    expect(await (await start(AOF)).run("MGET a b c")).toBe("1 1 5");
  });

  it("records each change once if a transaction rewrites the file", async () => {
    const { start } = servers(image);
    await (await start(AOF)).run("MULTI; INCR a; INCR a; BGREWRITEAOF; INCR a; EXEC");
    expect(await (await start(AOF)).run("GET a")).toBe("3");
  });

  it("keeps a write in its database after a PUBLISH", async () => {
    const { start } = servers(image);
    await (await start(AOF)).run("SELECT 1; PUBLISH news x; SET a 1");
    expect(await (await start(AOF)).run("SELECT 1; GET a")).toBe("OK 1");
  });

  it("loads and continues a file of mockube 1.7, which has no records of expiry and laxer arguments", async () => {
    const { start, clock } = servers(image);
    const expired = `PXAT ${START - 1}`;
    const commands = `SET old 1; FLUSHALL x; SET a 7 ${expired}; INCR a; SET l x ${expired}; RPUSH l y; SET b 2 ${expired}; PERSIST b; SET c 007; INCR c; INCRBYFLOAT d 1000.1; ZADD z NX GT 5 m; SET e 1 PXAT ${START + 3000}`;
    await (await start(AOF)).print(
      commands
        .split("; ")
        .map((line) => encode(line.split(" ")))
        .join(""),
      `> ${firstFile}`,
    );
    await (await start(AOF)).run("INCR e; PERSIST e");
    clock.advance(4000);
    expect(await (await start(AOF)).run("EXISTS old; MGET a b c d e; LPOP l; ZSCORE z m")).toBe("0 1 2 8 1000.1 2 y 5");
  });
});

describe("redis: settings and versions", () => {
  it.each([
    ["allkeys-lru", "a c"],
    ["allkeys-lfu", "a b"],
    ["volatile-ttl", "b c"],
  ])("evicts by %s", async (policy, kept) => {
    const { run } = await servers().start(["--maxmemory-policy", policy]);
    await run(
      "SETRANGE b 99999 x; SETRANGE c 99999 x; SETRANGE a 99999 x; EXPIRE b 90; TOUCH b b c a; EXPIRE a 50; TTL b",
    );
    await run("CONFIG SET maxmemory 1250000");
    expect((await run("KEYS *")).split(" ").sort().join(" ")).toBe(kept);
  });

  it("frees the memory of an expired key that nobody reads", async () => {
    const { start, clock } = servers();
    const { run } = await start();
    await run("SET a 1 EX 1");
    clock.advance(2000);
    expect(await run("INFO memory")).toContain("used_memory_dataset:0");
  });

  it("refuses a client beyond maxclients, and times out only an idle one", async () => {
    const { start, clock, containers } = servers();
    const { run, container } = await start(["--maxclients", "2", "--timeout", "5"]);
    const popped = run("BLPOP jobs 0");
    await containers.connect(PRIMARY, 6379);
    await container.whenIdle();
    expect(await run("PING")).toBe("ERR max number of clients reached");
    clock.advance(6000);
    expect(await run("RPUSH jobs a")).toBe("1");
    expect(await popped).toBe("jobs a");
  });

  it.each(["redis-server --sentinel", "redis-sentinel"])("tells the clients of %s what to do", async (command) => {
    const { container } = cluster().start({ image: "docker.io/library/redis:7.4", command: command.split(" ") });
    onTestFinished(() => container.kill());
    await container.whenIdle();
    const { out, error } = await execute(container, ["redis-cli", "-p", "26379", "ROLE"]);
    expect(out + error).toMatch(/not simulated by mockube.*: run a real server/);
  });

  it("omits notices at the log level warning", async () => {
    const { run, out } = await servers().start(["--loglevel", "warning"]);
    await run("SAVE; CONFIG SET loglevel notice; SAVE");
    expect(out.text).toMatch(/^[^\n]* DB saved on disk\n$/);
  });

  it.each([
    ["6.2", "EXPIRETIME a", "ERR unknown command `EXPIRETIME`, with args beginning with: `a`,"],
    ["6.2", "EXPIRE a 5 NX", "ERR wrong number of arguments for 'expire' command"],
    ["7.2", "CONFIG SET maxmemory 1; MULTI; GET a", "OK OK OOM command not allowed when used memory > 'maxmemory'."],
  ])("answers as Redis %s to %s", async (version, commands, replies) => {
    expect(await (await servers(`redis:${version}`).start()).run(commands)).toBe(replies);
  });
});

describe("redis: snapshots", () => {
  it("writes one at a checkpoint after CONFIG SET has turned on the AOF", async () => {
    const { start, containers } = servers();
    const { run } = await start();
    await run("SET a 1; CONFIG SET appendonly yes");
    expect(containers.saveData()).toEqual([]);
    expect(await (await start()).run("GET a")).toBe("1");
  });

  it.each([
    ["SET a 1; SAVE; FLUSHALL", [], "0"],
    ["SET a 1; BGREWRITEAOF; SET b 1", AOF, "1"],
  ])("stores the result of %s", async (commands, args, size) => {
    const { start } = servers();
    await (await start()).run(commands);
    expect(await (await start(args)).run("DBSIZE")).toBe(size);
  });

  it("counts each changed key or element once", async () => {
    const { run } = await servers().start();
    expect(await run("SET a 1; SET a 2; RENAME a b; RPUSH l x y z; INFO persistence")).toContain("since_last_save:6\r");
  });
});

describe("redis: a replica", () => {
  it("catches up in the right database, on a key whose first expiry has passed", async () => {
    const { start, clock } = servers();
    const primary = await start();
    const first = await start(FOLLOW, REPLICA);
    await primary.run("SELECT 1; SET a 1 EX 3; SET b 1 EX 3; WAIT 1 0");
    await first.run("SAVE");
    first.container.kill();
    await primary.run("SELECT 1; INCR a; PERSIST a");
    clock.advance(4000);
    const second = await start(FOLLOW, REPLICA);
    expect(await second.run("SELECT 1; GET a; EXISTS b")).toBe("OK 2 0");
    expect(second.out.text).toContain("Successful partial resynchronization");
  });

  it("keeps the snapshot of its full synchronization", async () => {
    const { start } = servers();
    await (await start()).run("SET a 1");
    await start(FOLLOW, REPLICA);
    expect(await (await start([], REPLICA)).run("GET a")).toBe("1");
  });

  it("does not count its own writes in the replication offset", async () => {
    const { start } = servers();
    await start();
    const { run } = await start([...FOLLOW, "--replica-read-only", "no"], REPLICA);
    expect(await run("SET a 1; ROLE")).toBe(`OK slave ${PRIMARY} 6379 connected 0`);
  });
});
