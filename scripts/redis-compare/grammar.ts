/**
 * Generates commands from templates. A word such as `$key` is a placeholder, `a|b` is a choice, `a,b` is two words, and
 * a final `?` makes a word optional.
 */
import type { SeededChoices } from "../compare/random.js";

/** Generated timestamps are later than this, and generated durations end before it. */
export const FAR_FUTURE_SECONDS = 4_000_000_000;
/** Stands for the milliseconds of an expiry that the sequence waits for. */
export const BRIEF = "(brief)";

const templates = (text: string): string[] => text.trim().split(/\s*[;\n]\s*/);

export const FILLS = templates(`
  SET $string $value; RPUSH $list $member $member $member; HSET $hash $member $value $member $integer
  SADD $set $member $member $member; ZADD $zset $float $member $float $member $float $member`);

const WRITES = templates(`
  SET $string $value NX|XX? GET|NX? $expiry? $expiry|KEEPTTL?; SETNX|GETSET|APPEND $string $value; GETDEL $string
  SETEX $string $seconds $value; PSETEX $string $ms $value; GETEX $string $expiry|PERSIST? $expiry?
  INCR|DECR $string; INCRBY|DECRBY $string $integer; INCRBYFLOAT $string $float; SETRANGE $string $index $value
  MSET|MSETNX $string $value $key,$value?; DEL|UNLINK $key $key?; PERSIST $key; RENAME|RENAMENX $key $key
  EXPIRE $key $seconds $condition? $condition?; PEXPIRE $key $ms $condition?
  EXPIREAT $key $time $condition?; PEXPIREAT $key $mstime $condition?
  LPUSH|RPUSH|LPUSHX|RPUSHX $list $member $member?; LPOP|RPOP $list $index?; LSET|LREM $list $index $member
  LINSERT $list BEFORE|after $member $member; LTRIM $list $index $index; RPOPLPUSH $list $list
  LMOVE $list $list LEFT|right left|RIGHT; BLPOP|BRPOP $list $list? 0.01|0.01|0.001|-1|x|inf
  HSET|HMSET|HSETNX $hash $member $value; HDEL $hash $member $member?; HINCRBY $hash $member $integer
  HINCRBYFLOAT $hash $member $float; SADD|SREM $set $member $member?; SMOVE $set $set $member
  SINTERSTORE|SUNIONSTORE|SDIFFSTORE $set $set $set?; ZINCRBY $zset $float $member; ZREM $zset $member $member?
  ZADD $zset NX|XX? GT|LT? CH|XX|GT? INCR? $float $member $float,$member?; ZPOPMIN|ZPOPMAX $zset $index?
  ZREMRANGEBYSCORE $zset $bound $bound`);

export const READS = templates(`
  GET|STRLEN $string; GETRANGE $string $index $index; MGET|EXISTS|TOUCH $key $key?; KEYS $pattern
  TYPE|TTL|PTTL|EXPIRETIME|PEXPIRETIME $key; SCAN 0 COUNT 1000 MATCH,$pattern? TYPE,string|TYPE,LIST|TYPE,x?
  LLEN $list; LINDEX $list $index; LRANGE $list $index $index; HGET|HEXISTS|HSTRLEN $hash $member
  HGETALL|HKEYS|HVALS|HLEN $hash; HMGET $hash $member $member?; HSCAN,$hash|SSCAN,$set 0 COUNT 1000 MATCH,$pattern?
  SCARD|SMEMBERS $set; SISMEMBER|SMISMEMBER $set $member; SINTER|SUNION|SDIFF $set $set? $set?
  SRANDMEMBER $set $index|$index|x|1,1?; ZCARD $zset; ZSCORE|ZRANK|ZREVRANK $zset $member; ZCOUNT $zset $bound $bound
  ZRANGE|ZREVRANGE $zset $index $index REV? withscores? $limit?; ZRANGE $zset $bound $bound BYSCORE REV? $limit? WITHSCORES?
  ZRANGEBYSCORE|ZREVRANGEBYSCORE $zset $bound $bound WITHSCORES? $limit?; PING|ECHO $value?; PUBLISH $member $value`);

export const DATA_COMMANDS = [...FILLS, ...FILLS, ...WRITES, ...READS];

/** These are not generated inside a transaction. */
export const SERVER_COMMANDS = templates(`
  SELECT 0|0|1|16; SELECT 0|1; HELLO 2|3|3|4? SETNAME,$value?; SPOP $set $index?; SPOP $set; DBSIZE|RANDOMKEY|TIME
  FLUSHDB|FLUSHALL SYNC|async?; SAVE|BGREWRITEAOF; BGSAVE SCHEDULE?; EXEC|DISCARD; NONSENSE $value? $value?
  CLIENT GETNAME|SETNAME,$value|NO-EVICT,on|NO-TOUCH,off|SETINFO,lib-name,$value; AUTH default? x
  READONLY|READWRITE|ASKING; WAIT x,0|0,x|0,-1; SHUTDOWN x|ABORT|SAVE,NOSAVE|NOW,ABORT
  CONFIG SET appendonly yes|no|YES; CONFIG SET save $rules; CONFIG GET|SET|REWRITE|RESETSTAT|SET,hz|SET,hz,100,x`);

/** Each setting has valid and invalid values. */
export const SETTINGS = templates(`
  appendonly yes|no|Yes|true|; save $rules; appendfsync always|EVERYSEC|no|x; dbfilename other.rdb; dir .
  maxmemory 0|1gb|900MB|1g|1.5gb|-1|1tb|x|; maxmemory-policy noeviction|allkeys-LRU|volatile-ttl|lru
  hz|HZ 100|200|600|-1|x; loglevel notice|Warning|verbose|nothing|info; timeout|tcp-keepalive 0|900|-1|x|3000000000
  repl-timeout 60|900|0|x; repl-backlog-size 1mb|2m|100|0|x; replica-priority|slave-priority 0|50|-1|05
  replica-read-only|slave-read-only|stop-writes-on-bgsave-error|cluster-require-full-coverage yes|NO|1
  auto-aof-rewrite-percentage|cluster-node-timeout 0|5000|-1|x; cluster-replica-no-failover yes|no|x
  cluster-announce-port|cluster-announce-bus-port 0|7000|70000; databases|cluster-port|unixsocketperm 4
  appendfilename|appenddirname|cluster-config-file|cluster-enabled|pidfile|replicaof no`);

export const SUBSCRIBER_COMMANDS = templates(`
  SUBSCRIBE $member $member?; SUBSCRIBE a b; UNSUBSCRIBE $member; PUNSUBSCRIBE $pattern?; GET $string; PING $value?`);

export const BRIEF_EXPIRIES = templates(
  `SET $string $integer PX ${BRIEF}; PEXPIRE $key ${BRIEF}; PEXPIRE $key ${BRIEF}`,
);
export const EXPIRY_CHANGES = templates("PERSIST $key; EXPIRE $key $seconds; INCR $string; RENAME $key $key");

const KEY_TYPES = ["string", "list", "hash", "set", "zset"];
const INT64_EDGES = ["9223372036854775807", "-9223372036854775808", "9223372036854775808"];
/** None of these is a small positive integer, which could become an expiry that nothing waits for. */
const ODD_WORDS = [
  "",
  "x",
  "0",
  "-1",
  "-0",
  "007",
  "+5",
  " 1",
  "1 ",
  "1.5",
  "1e3",
  "0x10",
  "0b1",
  "nan",
  "inf",
  "1e999",
  ...INT64_EDGES,
];
/** A wrong argument could make these block, stop the server, or return an endless reply. */
const NEVER_MUTATED = /^(?:B[LR]POP|WAIT|SHUTDOWN|SRANDMEMBER|CONFIG)$/;

const PLACEHOLDERS: Readonly<Record<string, string>> = {
  key: KEY_TYPES.map((type) => `$${type}`).join("|"),
  member: "a|a|b|b|c|B|1|10||\xff",
  value: "$member|$integer|$integer|$float|hello world|line\r\nbreak",
  integer: `0|1|2|7|-3|100|1|2|9007199254740993|${INT64_EDGES[0]}`,
  float: "0|1|1|2|-1|1.5|0.1|0.2|$decimal|$decimal|$scientific|$rarefloat",
  rarefloat: "inf|-inf|+inf|-0|.5|5.|1700000000123",
  index: "0|0|1|2|3|-1|-1|-2|-4|20|-20",
  bound: "-inf|+inf|-inf|+inf|$float|(1|(0|(inf",
  limit: "LIMIT,$index,$index",
  pattern: "*|*1|s*|?|[a-c]*|[^s]*|[!s]*|[z-h]*|\\a|[ab|*[]1]|[a-]|",
  condition: "NX|XX|gt|LT",
  expiry: "EX,$seconds|px,$ms|EXAT,$time|PXAT,$mstime",
  rules: "||3600 1|900 1 300 10|900|x 1|0 1|900 -1",
};

export class CommandGenerator {
  constructor(readonly random: SeededChoices) {}

  private fill(name: string): string {
    const { random } = this;
    if (KEY_TYPES.includes(name)) return (random.chance(90) ? name : random.pick(KEY_TYPES)) + random.pick([1, 1, 2]);
    // Durations are far apart, so that GT and LT do not depend on when a command ran.
    const seconds = random.integer(10, 1_000_000) * 100;
    switch (name) {
      case "seconds":
        return String(seconds);
      case "ms":
        return String(seconds * 1000);
      case "time":
        return String(random.chance(15) ? 1000 : FAR_FUTURE_SECONDS + random.integer(0, 3));
      case "mstime":
        return this.fill("time") + random.pick(["000", "499", "500"]);
      case "decimal":
        return String(random.integer(-9999, 999_999) / 100);
      case "scientific":
        return `${random.pick([1, -25, 12_345, 123_456_789])}e${random.integer(-22, 22)}`;
      default:
        return PLACEHOLDERS[name];
    }
  }

  private expandChoice(choice: string): string[] {
    const words = this.random.pick(choice.split("|")).split(",");
    return words.flatMap((word) => (word.startsWith("$") ? this.expandChoice(this.fill(word.slice(1))) : word));
  }

  expand(template: string): string[] {
    return template.split(" ").flatMap((word) => {
      if (!word.endsWith("?")) return this.expandChoice(word);
      return this.random.chance(35) ? this.expandChoice(word.slice(0, -1)) : [];
    });
  }

  /** Expands one of the templates, and sometimes drops, adds or spoils an argument. */
  command(choices: readonly string[]): string[] {
    const { random } = this;
    const words = this.expand(random.pick(choices));
    if (NEVER_MUTATED.test(words[0]) || random.chance(85)) return words;
    if (words.length === 1 || random.chance(20)) return [...words, random.pick(ODD_WORDS)];
    if (random.chance(20)) return words.slice(0, -1);
    const position = random.integer(1, words.length - 1);
    // The result for a cursor that the server has not returned is undefined, and a huge COUNT overflows.
    const isScanNumber = words[0].endsWith("SCAN") && /^\d+$/.test(words[position]);
    return words.with(position, random.pick(isScanNumber ? ["x", "0"] : ODD_WORDS));
  }
}
