import { wildcard } from "../../../shell/wildcard.js";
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

/**
 * Creates the handler for `EXPIRE` or a variant. `unitMs` is 1000 if the time argument is in seconds, and 1 for
 * milliseconds. With `isAbsolute`, the argument is a timestamp instead of a duration.
 */
const expireCommand =
  (name: string, unitMs: number, isAbsolute = false): RedisHandler =>
  (call, key, time, ...args) => {
    const { db } = call;
    const options = parseCommandOptions(args, { NX: 0, XX: 0, GT: 0, LT: 0 });
    const expiresAt = parseInteger(time) * unitMs + (isAbsolute ? 0 : db.now());
    if (!Number.isSafeInteger(expiresAt)) throw new RedisError(`ERR invalid expire time in '${name}' command`);
    const item = db.find(key);
    const oldExpiry = item?.until;
    const isConditionUnmet =
      (options.has("NX") && oldExpiry !== undefined) ||
      (options.has("XX") && oldExpiry === undefined) ||
      (options.has("GT") && expiresAt <= (oldExpiry ?? Number.POSITIVE_INFINITY)) ||
      (options.has("LT") && expiresAt >= (oldExpiry ?? Number.POSITIVE_INFINITY));
    if (!item || isConditionUnmet) return 0;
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
  (unitMs: number, isAbsolute = false): RedisHandler =>
  ({ db }, key) => {
    const item = db.find(key);
    if (!item) return -2;
    return item.until === undefined ? -1 : Math.round((item.until - (isAbsolute ? 0 : db.now())) / unitMs);
  };

function rename({ db }: RedisCall, key: string, newKey: string, onlyIfAbsent: boolean): RedisReply {
  const item = db.find(key);
  if (!item) throw new RedisError("ERR no such key");
  if (onlyIfAbsent && db.find(newKey)) return 0;
  db.drop(key);
  db.put(newKey, item.data, item.until);
  return onlyIfAbsent ? 1 : OK;
}

const drop: RedisHandler = ({ db }, ...keys) => keys.filter((key) => db.drop(key)).length;

export const KEYS: CommandGroup = {
  reads: {
    DBSIZE: ({ db }) => db.entries().size,
    "EXISTS key ...": ({ db }, ...keys) => keys.filter((key) => db.find(key)).length,
    "EXPIRETIME key": timeToLiveCommand(1000, true),
    "KEYS pattern": ({ db }, pattern) => [...db.entries().keys()].filter(wildcard(pattern)),
    "PEXPIRETIME key": timeToLiveCommand(1, true),
    "PTTL key": timeToLiveCommand(1),
    RANDOMKEY: ({ db }) => {
      const keys = [...db.entries().keys()];
      return keys[Math.floor(Math.random() * keys.length)] ?? null;
    },
    // the first reply has all keys, which the protocol allows
    "SCAN cursor ...": ({ db }, cursor, ...args) => {
      if (!/^\d+$/.test(cursor)) throw new RedisError("ERR invalid cursor");
      const options = parseCommandOptions(args, { MATCH: 1, COUNT: 1, TYPE: 1 });
      if (parseInteger(options.get("COUNT")?.[0] ?? "1") < 1) throw syntaxError();
      const [type] = options.get("TYPE") ?? [];
      const isSelected = wildcard(options.get("MATCH")?.[0] ?? "*");
      return [
        "0",
        [...db.entries()]
          .filter(([key, { data }]) => isSelected(key) && (type === undefined || type === typeOf(data)))
          .map(([key]) => key),
      ];
    },
    "TOUCH key ...": ({ db }, ...keys) => keys.filter((key) => db.find(key)).length,
    "TTL key": timeToLiveCommand(1000),
    "TYPE key": ({ db }, key) => {
      const item = db.find(key);
      return new StatusReply(item ? typeOf(item.data) : "none");
    },
  },
  writes: {
    "DEL key ...": drop,
    "EXPIRE key seconds ...": expireCommand("expire", 1000),
    "EXPIREAT key seconds ...": expireCommand("expireat", 1000, true),
    "FLUSHALL ...": ({ server }) => {
      for (const db of server.databases) db.clear();
      return OK;
    },
    "FLUSHDB ...": ({ db }) => {
      db.clear();
      return OK;
    },
    "PERSIST key": ({ db }, key) => Number(db.find(key)?.until !== undefined && db.expire(key, undefined)),
    "PEXPIRE key milliseconds ...": expireCommand("pexpire", 1),
    "PEXPIREAT key milliseconds ...": expireCommand("pexpireat", 1, true),
    "RENAME key newkey": (call, key, newKey) => rename(call, key, newKey, false),
    "RENAMENX key newkey": (call, key, newKey) => rename(call, key, newKey, true),
    "UNLINK key ...": drop,
  },
};
