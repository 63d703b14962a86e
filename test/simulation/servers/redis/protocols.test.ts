import { describe, expect, it } from "vitest";
import { cluster, execute } from "../../containers.js";

const IMAGE = "docker.io/library/redis";

/** Pipelines the commands, and returns the replies after `ECHO marker` with spaces for line ends. */
async function exchange(commands: string, tag = "7"): Promise<string> {
  const { start, containers } = cluster();
  const { container } = start({ image: `${IMAGE}:${tag}` });
  await container.whenIdle();
  const connection = await containers.connect("10.244.1.2", 6379);
  connection.write(`${commands}; QUIT; `.replaceAll("; ", "\r\n"));
  const text = String(Buffer.concat(await connection.toArray())).replaceAll("\r\n", " ");
  container.kill();
  return text.replace(/^.*marker | \+OK $/g, "");
}

describe("Redis protocols", () => {
  // The replies are those of Redis 7.4.7.
  it.each([
    ["GET none", "$-1", "_"],
    ["LPOP none 1", "*-1", "_"],
    ["MULTI; BLPOP none 1; EXEC", "+OK +QUEUED *1 *-1", "+OK +QUEUED *1 _"],
    ["HGETALL h", "*2 $1 f $1 v", "%1 $1 f $1 v"],
    ["CONFIG GET hz hz", "*2 $2 hz $2 10", "%1 $2 hz $2 10"],
    ["SMEMBERS s", "*1 $1 m", "~1 $1 m"],
    ["SPOP s 1", "*1 $1 m", "~1 $1 m"],
    ["ZSCORE z m", "$3 1.5", ",1.5"],
    ["ZRANGE z 0 -1 WITHSCORES", "*2 $1 m $3 1.5", "*1 *2 $1 m ,1.5"],
    ["ZADD z NX INCR 0 m", "$-1", "_"],
    ["ZPOPMIN z", "*2 $1 m $3 1.5", "*2 $1 m ,1.5"],
    ["ZPOPMIN z 1", "*2 $1 m $3 1.5", "*1 *2 $1 m ,1.5"],
    ["INFO cluster", "$30 # Cluster cluster_enabled:0 ", "=34 txt:# Cluster cluster_enabled:0 "],
    [
      "SUBSCRIBE a b; PING",
      "*3 $9 subscribe $1 a :1 *3 $9 subscribe $1 b :2 *2 $4 pong $0 ",
      ">3 $9 subscribe $1 a :1 >3 $9 subscribe $1 b :2 +PONG",
    ],
  ])("answers %s with the types of each version", async (commands, resp2, resp3) => {
    const script = `HSET h f v; SADD s m; ZADD z 1.5 m; ECHO marker; ${commands}`;
    expect([await exchange(script), await exchange(`HELLO 3; ${script}`)]).toEqual([resp2, resp3]);
  });

  it.each([
    ["HELLO 4; GET a", /^-NOPROTO .* \$-1$/],
    ["HELLO 3 AUTH nobody x; GET a", /^-WRONGPASS .* \$-1$/],
    ["HELLO 3 SETNAME app AUTH default x; CLIENT GETNAME", /^%7 .* app$/],
    ["HELLO 3; HELLO 2; GET a", /\*14 .* \$-1$/],
    ["SUBSCRIBE a; GET a", /-ERR Can't execute 'get'/],
    ["EVAL x 0", /not simulated by mockube/],
    ['NONSENSE "a\\nb"', /'a b' $/],
  ])("handles %s", async (commands, replies) => {
    expect(await exchange(commands)).toMatch(replies);
  });

  it("forgets a blocked client that hangs up", async () => {
    const { start, containers } = cluster();
    const { container } = start({ image: `${IMAGE}:7` });
    await container.whenIdle();
    const connection = await containers.connect("10.244.1.2", 6379);
    await connection.end("BLPOP jobs 0\r\n").toArray();
    const { out } = await execute(container, ["sh", "-c", "redis-cli RPUSH jobs a; redis-cli LPOP jobs"]);
    expect(out).toBe("1\na\n");
    container.kill();
  });

  it("has no HELLO before Redis 6", async () => {
    expect(await exchange("HELLO 3", "5")).toContain("unknown command");
  });

  it("prints RESP3 in redis-cli", async () => {
    const { container } = cluster().start({ image: `${IMAGE}:7` });
    await container.whenIdle();
    const script = "printf 'HELLO 3\nZINCRBY z 2 m\nSMEMBERS s\nGET a\n' | redis-cli --no-raw | tail -4";
    const { out } = await execute(container, ["sh", "-c", script]);
    expect(out).toBe('7# "modules" => (empty array)\n(double) 2\n(empty set)\n(nil)\n');
    container.kill();
  });
});
