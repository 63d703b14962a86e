/** Decides which changes `CONFIG SET` accepts, and in which form their values are stored. */
import { resultOrError } from "../../../api/machinery/unless-throws.js";
import { BYTES_PER_UNIT, hasDefault, normalizeName, type RedisConfig } from "./config.js";
import { MAX_INT32, MAX_INT64, parseInt64 } from "./numbers.js";
import { RedisError } from "./protocol.js";
import { unknownError, unsimulatedError } from "./unsimulated.js";

/** Returns the value to store, or throws a RedisError with only the reason. */
type SettingParser = (text: string) => string;

const oneOf =
  (choices: string, reason = `argument(s) must be one of the following: ${choices}`): SettingParser =>
  (text) => {
    if (!choices.split(", ").includes(text.toLowerCase())) throw new RedisError(reason);
    return text.toLowerCase();
  };
const yesOrNo = oneOf("yes, no", "argument must be 'yes' or 'no'");

const integer =
  (min = 0n, max = MAX_INT32): SettingParser =>
  (text) => {
    const value = parseInt64(text, "argument couldn't be parsed into an integer");
    if (value < min || value > max) throw new RedisError(`argument must be between ${min} and ${max} inclusive`);
    return text;
  };
const port = integer(0n, 65_535n);

function size(text: string): string {
  const match = /^(\d{0,20})([kmg]?b?)$/.exec(text.toLowerCase());
  if (!match) throw new RedisError("argument must be a memory value");
  return String(BigInt(match[1]) * BigInt(BYTES_PER_UNIT[match[2]]));
}

function saveRules(text: string): string {
  const numbers = text === "" ? [] : text.split(" ").map((word) => (/^\d*$/.test(word) ? Number(word) : -1));
  const isValid = numbers.length % 2 === 0 && numbers.every((number, i) => number >= (i % 2 === 0 ? 1 : 0));
  if (!isValid) throw new RedisError("Invalid save parameters");
  return numbers.join(" ");
}

export const PARSERS: Readonly<Record<string, SettingParser>> = {
  "aof-load-truncated": yesOrNo,
  appendfsync: oneOf("everysec, always, no"),
  appendonly: yesOrNo,
  "auto-aof-rewrite-percentage": integer(),
  "cluster-announce-bus-port": port,
  "cluster-announce-port": port,
  "cluster-node-timeout": integer(0n, MAX_INT64),
  "cluster-replica-no-failover": yesOrNo,
  "cluster-require-full-coverage": yesOrNo,
  daemonize: yesOrNo,
  hz: (text) => String(Math.min(500, Number(integer()(text)) || 1)),
  loglevel: oneOf("debug, verbose, notice, warning, nothing"),
  maxclients: integer(1n, 2n ** 32n - 1n),
  maxmemory: size,
  "maxmemory-policy": oneOf(
    "volatile-lru, volatile-lfu, volatile-random, volatile-ttl, allkeys-lru, allkeys-lfu, allkeys-random, noeviction",
  ),
  "min-replicas-max-lag": integer(),
  "min-replicas-to-write": integer(),
  port,
  "protected-mode": yesOrNo,
  "repl-backlog-size": (text) => String(Math.max(16_384, Number(integer(1n, MAX_INT64)(size(text))))),
  "repl-timeout": integer(1n),
  "replica-priority": integer(),
  "replica-read-only": yesOrNo,
  "replica-serve-stale-data": yesOrNo,
  save: saveRules,
  "stop-writes-on-bgsave-error": yesOrNo,
  "tcp-keepalive": integer(),
  timeout: integer(),
};
const IMMUTABLE =
  /^(?:aclfile|daemonize|append(?:dir|file)name|cluster-(?:config-file|enabled|port)|databases|enable-.*|pidfile|replicaof|unixsocket(?:perm)?)$/;
const PROTECTED = new Set(["dbfilename", "dir"]);
/** A real server applies these at once, but the simulated one reads them only at its start. */
const READ_AT_START = new Set(["bind", "dir", "port"]);

export const settingError = (name: string, reason: string): RedisError =>
  new RedisError(`ERR CONFIG SET failed (possibly related to argument '${name}') - ${reason}`);

function parseValue(word: string, text: string): string {
  // Redis 8.8 has these policies, which 7.4 lacks.
  if (normalizeName(word) === "maxmemory-policy" && /-lrm$/i.test(text)) throw unsimulatedError(`the policy ${text}`);
  const value = resultOrError(RedisError, () => PARSERS[normalizeName(word)]?.(text) ?? text);
  if (value instanceof RedisError) throw settingError(word.toLowerCase(), value.message);
  return value;
}

/** Checks all names and then all values, so that a refused command changes nothing. Throws RedisError. */
export function planSettings(
  config: RedisConfig,
  pairs: readonly [string, string][],
  mayChangePaths: boolean,
): [name: string, value: string][] {
  const seen = new Set<string>();
  for (const [word] of pairs) {
    const name = normalizeName(word);
    if (!config.has(name)) throw unknownError(`the setting ${word}`);
    if (IMMUTABLE.test(name)) throw settingError(word, "can't set immutable config");
    if (PROTECTED.has(name) && !mayChangePaths) throw settingError(word, "can't set protected config");
    if (seen.has(word.toLowerCase())) throw settingError(word, "duplicate parameter");
    seen.add(word.toLowerCase());
  }
  return pairs.map(([word, text]) => {
    const [name, value] = [normalizeName(word), parseValue(word, text)];
    const isAnnounced = name.startsWith("cluster-announce-") && config.get("cluster-enabled") === "yes";
    const lacksEffect = READ_AT_START.has(name) || isAnnounced || !hasDefault(name);
    if (lacksEffect && value !== config.get(name)) throw unsimulatedError(`CONFIG SET ${name}`);
    return [name, value];
  });
}
