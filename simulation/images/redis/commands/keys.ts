import { compileWildcard } from "../../../shell/wildcard.js";
import {
  type CommandGroup,
  parseCommandOptions,
  parseInteger,
  type RedisCall,
  type RedisHandler,
  syntaxError,
} from "../command.js";
import { typeOf } from "../keyspace.js";
import { OK, RedisError, type RedisReply, StatusReply } from "../protocol.js";

const SECONDS = 1000;
const MILLISECONDS = 1;

/** Whether one of the options NX, XX, GT and LT prevents a change of a key's expiry time. */
function isExpiryChangePrevented(
  options: ReadonlyMap<string, unknown>,
  oldExpiry: number | undefined,
  expiresAt: number,
): boolean {
  return (
    (options.has("NX") && oldExpiry !== undefined) ||
    (options.has("XX") && oldExpiry === undefined) ||
    (options.has("GT") && expiresAt <= (oldExpiry ?? Number.POSITIVE_INFINITY)) ||
    (options.has("LT") && expiresAt >= (oldExpiry ?? Number.POSITIVE_INFINITY))
  );
}

/**
 * Creates the handler for `EXPIRE` or a variant. `unitMs` is the unit of the time argument. With `isAbsolute`, that
 * argument is a timestamp instead of a duration.
 */
const expireCommand =
  (name: string, unitMs: number, { isAbsolute = false } = {}): RedisHandler =>
  (call, key, time, ...args) => {
    const { db } = call;
    const options = parseCommandOptions(args, { NX: 0, XX: 0, GT: 0, LT: 0 });
    const expiresAt = parseInteger(time) * unitMs + (isAbsolute ? 0 : db.now());
    if (!Number.isSafeInteger(expiresAt)) throw new RedisError(`ERR invalid expire time in '${name}' command`);

    const item = db.find(key);
    if (!item || isExpiryChangePrevented(options, item.until, expiresAt)) return 0;
    if (expiresAt > db.now()) db.expire(key, expiresAt);
    else db.drop(key);
    call.propagateAs = ["PEXPIREAT", key, String(expiresAt)];
    return 1;
  };

/**
 * Creates the handler for `TTL` or a variant. The handler returns -2 if the key does not exist, and -1 if it does not
 * expire.
 */
const timeToLiveCommand =
  (unitMs: number, { isAbsolute = false } = {}): RedisHandler =>
  ({ db }, key) => {
    const item = db.find(key);
    if (!item) return -2;
    if (item.until === undefined) return -1;
    const ms = isAbsolute ? item.until : item.until - db.now();
    return Math.round(ms / unitMs);
  };

function rename({ db }: RedisCall, key: string, newKey: string, { onlyIfAbsent = false } = {}): RedisReply {
  const item = db.find(key);
  if (!item) throw new RedisError("ERR no such key");
  if (onlyIfAbsent && db.find(newKey)) return 0;
  db.drop(key);
  db.put(newKey, item.data, item.until);
  return onlyIfAbsent ? 1 : OK;
}

/** Deletes keys, and returns how many of them existed. */
const drop: RedisHandler = ({ db }, ...keys) => keys.filter((key) => db.drop(key)).length;

export const KEYS: CommandGroup = {
  reads: {
    DBSIZE: ({ db }) => db.entries().size,
    "EXISTS key ...": ({ db }, ...keys) => keys.filter((key) => db.find(key)).length,
    "EXPIRETIME key": timeToLiveCommand(SECONDS, { isAbsolute: true }),
    "KEYS pattern": ({ db }, pattern) => [...db.entries().keys()].filter(compileWildcard(pattern)),
    "PEXPIRETIME key": timeToLiveCommand(MILLISECONDS, { isAbsolute: true }),
    "PTTL key": timeToLiveCommand(MILLISECONDS),
    RANDOMKEY: ({ db, server }) => {
      const keys = [...db.entries().keys()];
      return keys[server.process.random.below(keys.length)] ?? null;
    },
    // The first reply has all keys, which the protocol allows. Its cursor "0" ends the iteration.
    "SCAN cursor ...": ({ db }, cursor, ...args) => {
      if (!/^\d+$/.test(cursor)) throw new RedisError("ERR invalid cursor");
      const options = parseCommandOptions(args, { MATCH: 1, COUNT: 1, TYPE: 1 });
      if (parseInteger(options.get("COUNT")?.[0] ?? "1") < 1) throw syntaxError();
      const [type] = options.get("TYPE") ?? [];
      const isSelected = compileWildcard(options.get("MATCH")?.[0] ?? "*");
      return [
        "0",
        [...db.entries()]
          .filter(([key, { data }]) => isSelected(key) && (type === undefined || type === typeOf(data)))
          .map(([key]) => key),
      ];
    },
    "TOUCH key ...": ({ db }, ...keys) => keys.filter((key) => db.find(key)).length,
    "TTL key": timeToLiveCommand(SECONDS),
    "TYPE key": ({ db }, key) => {
      const item = db.find(key);
      return new StatusReply(item ? typeOf(item.data) : "none");
    },
  },
  writes: {
    "DEL key ...": drop,
    "EXPIRE key seconds ...": expireCommand("expire", SECONDS),
    "EXPIREAT key seconds ...": expireCommand("expireat", SECONDS, { isAbsolute: true }),
    "FLUSHALL ...": ({ server }) => {
      for (const db of server.databases) db.clear();
      return OK;
    },
    "FLUSHDB ...": ({ db }) => {
      db.clear();
      return OK;
    },
    "PERSIST key": ({ db }, key) => {
      if (db.find(key)?.until === undefined) return 0;
      return Number(db.expire(key, undefined));
    },
    "PEXPIRE key milliseconds ...": expireCommand("pexpire", MILLISECONDS),
    "PEXPIREAT key milliseconds ...": expireCommand("pexpireat", MILLISECONDS, { isAbsolute: true }),
    "RENAME key newkey": (call, key, newKey) => rename(call, key, newKey),
    "RENAMENX key newkey": (call, key, newKey) => rename(call, key, newKey, { onlyIfAbsent: true }),
    "UNLINK key ...": drop,
  },
};
