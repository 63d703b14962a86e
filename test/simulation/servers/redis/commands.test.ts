import { describe, expect, it } from "vitest";
import { cluster, execute } from "../../containers.js";

/** Runs commands in a new server, one a line, and returns what redis-cli prints for people. */
async function answers(lines: readonly string[], image = "redis:7"): Promise<string[]> {
  const { container } = cluster().start({ image: `docker.io/library/${image}` });
  await container.whenIdle();
  const found: string[] = [];
  for (const line of lines)
    found.push((await execute(container, ["sh", "-c", `redis-cli --no-raw ${line}`])).out.trimEnd());
  container.kill();
  return found;
}

/** Commands, and what each of them says. */
const CASES: Readonly<Record<string, string>> = {
  strings: `
    SET greeting "hello world"            | OK
    GET greeting                          | "hello world"
    GETRANGE greeting 0 4                 | "hello"
    GETRANGE greeting -5 -1               | "world"
    APPEND greeting !                     | (integer) 12
    STRLEN greeting                       | (integer) 12
    GET missing                           | (nil)
    SET greeting x NX                     | (nil)
    SET greeting x XX GET                 | "hello world!"
    SETNX greeting y                      | (integer) 0
    MSET a 1 b 2                          | OK
    MGET a b c                            | 1) "1"\\n2) "2"\\n3) (nil)
    GETDEL a                              | "1"
    EXISTS a b                            | (integer) 1
    SET                                   | (error) ERR wrong number of arguments for 'set' command
    SET a 1 EX                            | (error) ERR syntax error
    SET a 1 EX 0                          | (error) ERR invalid expire time in 'set' command
    NONSENSE a b                          | (error) ERR unknown command 'NONSENSE', with args beginning with: 'a' 'b' 
  `,
  counters: `
    INCR visits                           | (integer) 1
    INCRBY visits 10                      | (integer) 11
    DECR visits                           | (integer) 10
    DECRBY visits 4                       | (integer) 6
    INCRBYFLOAT visits 0.5                | "6.5"
    INCR visits                           | (error) ERR value is not an integer or out of range
  `,
  keys: `
    SET a 1 EX 100                        | OK
    TTL a                                 | (integer) 100
    PERSIST a                             | (integer) 1
    TTL a                                 | (integer) -1
    TTL missing                           | (integer) -2
    EXPIRE a 50                           | (integer) 1
    EXPIRE a 10 GT                        | (integer) 0
    PTTL a                                | (integer) 50000
    RENAME a b                            | OK
    RENAME a b                            | (error) ERR no such key
    TYPE b                                | string
    KEYS *                                | 1) "b"
    SCAN 0                                | 1) "0"\\n2) 1) "b"
    DEL a b                               | (integer) 1
    DBSIZE                                | (integer) 0
  `,
  lists: `
    RPUSH jobs a b c                      | (integer) 3
    LPUSH jobs z y                        | (integer) 5
    LRANGE jobs 0 -1                      | 1) "y"\\n2) "z"\\n3) "a"\\n4) "b"\\n5) "c"
    LPOP jobs                             | "y"
    RPOP jobs 2                           | 1) "c"\\n2) "b"
    LLEN jobs                             | (integer) 2
    RPOPLPUSH jobs done                   | "a"
    LINSERT jobs AFTER z q                | (integer) 2
    LSET jobs 0 first                     | OK
    LSET jobs 7 x                         | (error) ERR index out of range
    LINDEX jobs -1                        | "q"
    LREM jobs 0 q                         | (integer) 1
    LTRIM jobs 1 -1                       | OK
    EXISTS jobs                           | (integer) 0
    BRPOP done 1                          | 1) "done"\\n2) "a"
    GET done                              | (nil)
  `,
  hashes: `
    HSET user name Ann age 40             | (integer) 2
    HSET user age 41                      | (integer) 0
    HGET user name                        | "Ann"
    HGETALL user                          | 1) "name"\\n2) "Ann"\\n3) "age"\\n4) "41"
    HINCRBY user age 1                    | (integer) 42
    HMGET user age city                   | 1) "42"\\n2) (nil)
    HDEL user name age                    | (integer) 2
    EXISTS user                           | (integer) 0
    HSET user name                        | (error) ERR wrong number of arguments for 'hset' command
  `,
  sets: `
    SADD a 1 2 3 3                        | (integer) 3
    SADD b 2 3 4                          | (integer) 3
    SINTER a b                            | 1) "2"\\n2) "3"
    SDIFF a b                             | 1) "1"
    SUNIONSTORE c a b                     | (integer) 4
    SCARD c                               | (integer) 4
    SISMEMBER a 2                         | (integer) 1
    SREM a 1 2 9                          | (integer) 2
    SPOP a                                | "3"
    SMEMBERS a                            | (empty array)
    GET b                                 | (error) WRONGTYPE Operation against a key holding the wrong kind of value
  `,
  "sorted sets": `
    ZADD high 10 ann 30 bob 20 cid        | (integer) 3
    ZINCRBY high 25 ann                   | "35"
    ZREVRANGE high 0 1 WITHSCORES         | 1) "ann"\\n2) "35"\\n3) "bob"\\n4) "30"
    ZRANGE high 0 -1                      | 1) "cid"\\n2) "bob"\\n3) "ann"
    ZRANGEBYSCORE high (20 +inf           | 1) "bob"\\n2) "ann"
    ZRANK high ann                        | (integer) 2
    ZSCORE high cid                       | "20"
    ZREM high cid                         | (integer) 1
  `,
  "infinite scores": `
    ZADD ends -inf low +inf high          | (integer) 2
    ZRANGEBYSCORE ends -inf +inf          | 1) "low"\\n2) "high"
    ZRANGEBYSCORE ends (-inf (+inf        | (empty array)
  `,
  server: `
    PING                                  | PONG
    PING hello                            | "hello"
    SELECT 99                             | (error) ERR DB index is out of range
    CONFIG GET maxmemory*                 | 1) "maxmemory"\\n2) "0"\\n3) "maxmemory-policy"\\n4) "noeviction"
    CONFIG SET maxmemory 2mb              | OK
    CONFIG GET maxmemory                  | 1) "maxmemory"\\n2) "2097152"
    CONFIG SET nonsense 1                 | (error) ERR the setting nonsense is not simulated by mockube, or does not exist
    ROLE                                  | 1) "master"\\n2) (integer) 0\\n3) (empty array)
    AUTH x                                | (error) ERR AUTH <password> called without any password configured for the default user. Are you sure your configuration is correct?
    EXEC                                  | (error) ERR EXEC without MULTI
  `,
};

describe("redis: commands", () => {
  it.each(Object.entries(CASES))("returns Redis's replies for the command group '%s'", async (_, text) => {
    const cases = text.split("\n").flatMap((line) => {
      const [command, answer] = line.trimStart().split(/ *\| /);
      return answer === undefined ? [] : [{ command, answer: answer.replaceAll("\\n", "\n").trimEnd() }];
    });
    const found = await answers(cases.map(({ command }) => command.replace(/[*()<>]/g, "\\$&")));
    expect(cases.map(({ command }, i) => ({ command, answer: found[i] }))).toEqual(cases);
  });
});

describe("redis: memory limits", () => {
  it("names mockube's own limit, unless maxmemory is lower", async () => {
    const refusal = "(error) OOM command not allowed when used memory > 'maxmemory'.";
    const ownLimit = `${refusal} This is mockube's own limit of 64 MiB, which cannot be raised.`;
    const fill = ["a", "b", "c", "d", "e"].map((key) => `SETRANGE ${key} ${13 * 2 ** 20} x`);
    const writes = ["0", "1gb", "1mb"].flatMap((limit) => [`CONFIG SET maxmemory ${limit}`, "SET f x"]);
    const replies = await answers([...fill, ...writes]);
    expect(replies.slice(fill.length)).toEqual(["OK", ownLimit, "OK", ownLimit, "OK", refusal]);
  });
});
