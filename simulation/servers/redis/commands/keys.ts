import {
  assertCursor,
  type CommandGroup,
  parseScanOptions,
  type RedisCall,
  type RedisHandler,
  toExpiryTime,
} from "../command.js";
import { typeOf } from "../keyspace.js";
import { parseInt64 } from "../numbers.js";
import { compileKeyPattern } from "../pattern.js";
import { OK, RedisError, type RedisReply, StatusReply, syntaxError } from "../protocol.js";

const SECONDS = 1000;
const MILLISECONDS = 1;

/** Sets the expiry time of an existing key, or deletes the key if that time has passed. */
export function setExpiry(call: RedisCall, key: string, expiresAt: number): void {
  const hasExpired = call.db.hasExpired(expiresAt);
  if (hasExpired) call.db.drop(key);
  else call.db.expire(key, expiresAt);
  call.propagateAs = hasExpired ? ["DEL", key] : ["PEXPIREAT", key, String(expiresAt)];
}

function parseExpiryConditions(words: readonly string[]): ReadonlySet<string> {
  const unknown = words.find((word) => !/^(?:nx|xx|gt|lt)$/i.test(word));
  if (unknown !== undefined) throw new RedisError(`ERR Unsupported option ${unknown}`);
  const options = new Set(words.map((word) => word.toUpperCase()));
  if (options.has("NX") && options.size > 1)
    throw new RedisError("ERR NX and XX, GT or LT options at the same time are not compatible");
  if (options.has("GT") && options.has("LT"))
    throw new RedisError("ERR GT and LT options at the same time are not compatible");
  return options;
}

/** Whether one of the options NX, XX, GT and LT prevents a change of a key's expiry time. */
function isExpiryChangePrevented(
  options: ReadonlySet<string>,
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
    const options = parseExpiryConditions(args);
    const expiresAt = toExpiryTime(parseInt64(time), unitMs, isAbsolute ? 0 : db.now(), name);

    const item = db.find(key);
    if (!item || isExpiryChangePrevented(options, item.until, expiresAt)) return 0;
    setExpiry(call, key, expiresAt);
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
  if (key === newKey) return OK;
  db.countAs(1, () => {
    db.drop(key);
    db.put(newKey, item.data, item.until);
  });
  return onlyIfAbsent ? 1 : OK;
}

/** Deletes keys, and returns how many of them existed. */
const drop: RedisHandler = ({ db }, ...keys) => keys.filter((key) => db.drop(key)).length;

function assertFlushMode(args: readonly string[]): void {
  if (args.length > 1 || !/^a?sync$/i.test(args[0] ?? "sync")) throw syntaxError();
}

export const KEYS: CommandGroup = {
  reads: {
    DBSIZE: ({ db }) => db.entries().size,
    "EXISTS key ...": ({ db }, ...keys) => keys.filter((key) => db.find(key)).length,
    "EXPIRETIME key": timeToLiveCommand(SECONDS, { isAbsolute: true }),
    "KEYS pattern": ({ db }, pattern) => [...db.entries().keys()].filter(compileKeyPattern(pattern)),
    "PEXPIRETIME key": timeToLiveCommand(MILLISECONDS, { isAbsolute: true }),
    "PTTL key": timeToLiveCommand(MILLISECONDS),
    RANDOMKEY: ({ db, server }) => {
      const keys = [...db.entries().keys()];
      return keys[server.process.random.below(keys.length)] ?? null;
    },
    // The first reply has all keys, which the protocol allows. Its cursor "0" ends the iteration.
    "SCAN cursor ...": ({ db }, cursor, ...args) => {
      assertCursor(cursor);
      const { isSelected, type } = parseScanOptions(args, { TYPE: 1 });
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
    "FLUSHALL ...": (call, ...args) => {
      assertFlushMode(args);
      for (const db of call.server.databases) db.clear();
      // The keys must not come back from the last snapshot after a crash.
      if (call.server.config.get("save") !== "") call.server.persistence.save();
      call.propagateAs = ["FLUSHALL"];
      return OK;
    },
    "FLUSHDB ...": (call, ...args) => {
      assertFlushMode(args);
      call.db.clear();
      call.propagateAs = ["FLUSHDB"];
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
