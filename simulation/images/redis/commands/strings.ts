import {
  type CommandGroup,
  formatFloat,
  parseCommandOptions,
  parseDouble,
  parseInteger,
  type RedisCall,
  syntaxError,
  toPairs,
  toSliceRange,
} from "../command.js";
import type { RedisKeyspace } from "../keyspace.js";
import { OK, RedisError, type RedisReply } from "../protocol.js";

/** The longest value that a server accepts. */
const MAX_VALUE_LENGTH = 64 * 1024 * 1024;
const MS_PER_UNIT = { EX: 1000, PX: 1, EXAT: 1000, PXAT: 1 } as const;
type ExpiryUnit = keyof typeof MS_PER_UNIT;

/** Computes the expiry time from a command's options, or returns undefined if they set none. */
function expiryOf(
  db: RedisKeyspace,
  options: ReadonlyMap<string, readonly string[]>,
  command: string,
): number | undefined {
  const given = (Object.keys(MS_PER_UNIT) as ExpiryUnit[]).filter((unit) => options.has(unit));
  if (given.length === 0) return undefined;
  if (given.length > 1 || options.has("KEEPTTL") || options.has("PERSIST")) throw syntaxError();

  const [unit] = given;
  const count = parseInteger(options.get(unit)?.[0] ?? "");
  const isAbsolute = unit.endsWith("AT");
  const expiresAt = count * MS_PER_UNIT[unit] + (isAbsolute ? 0 : db.now());
  if (count <= 0 || !Number.isSafeInteger(expiresAt))
    throw new RedisError(`ERR invalid expire time in '${command}' command`);
  return expiresAt;
}

/** Stores a string. If it expires, the command is propagated with an absolute expiry time. */
function put(call: RedisCall, key: string, value: string, expiresAt?: number): void {
  call.db.put(key, value, expiresAt);
  if (expiresAt !== undefined) call.propagateAs = ["SET", key, value, "PXAT", String(expiresAt)];
}

function putKeepingExpiry(db: RedisKeyspace, key: string, value: string): void {
  db.put(key, value, db.find(key)?.until);
}

/** Implements SET. NX requires that the key is missing, XX requires that it exists, and GET returns the old value. */
function set(call: RedisCall, key: string, value: string, ...args: string[]): RedisReply {
  const { db } = call;
  const options = parseCommandOptions(args, { NX: 0, XX: 0, GET: 0, KEEPTTL: 0, EX: 1, PX: 1, EXAT: 1, PXAT: 1 });
  if (options.has("NX") && options.has("XX")) throw syntaxError();
  const expiresAt = expiryOf(db, options, "set");
  const old = options.has("GET") ? (db.getString(key) ?? null) : null;

  const exists = db.find(key) !== undefined;
  const isConditionUnmet = (options.has("NX") && exists) || (options.has("XX") && !exists);
  if (isConditionUnmet) return old;

  put(call, key, value, options.has("KEEPTTL") ? db.find(key)?.until : expiresAt);
  return options.has("GET") ? old : OK;
}

function incrementBy(db: RedisKeyspace, key: string, by: number): RedisReply {
  const sum = parseInteger(db.getString(key) ?? "0") + by;
  if (!Number.isSafeInteger(sum)) throw new RedisError("ERR increment or decrement would overflow");
  putKeepingExpiry(db, key, String(sum));
  return sum;
}

function setWithExpiry(unit: ExpiryUnit, command: string) {
  return (call: RedisCall, key: string, time: string, value: string): RedisReply => {
    put(call, key, value, expiryOf(call.db, new Map([[unit, [time]]]), command));
    return OK;
  };
}

export const STRINGS: CommandGroup = {
  reads: {
    "GET key": ({ db }, key) => db.getString(key) ?? null,
    "GETRANGE key start end": ({ db }, key, start, end) => {
      const text = db.getString(key) ?? "";
      return text.slice(...toSliceRange(text.length, start, end));
    },
    "MGET key ...": ({ db }, ...keys) =>
      keys.map((key) => {
        const data = db.find(key)?.data;
        return typeof data === "string" ? data : null;
      }),
    "STRLEN key": ({ db }, key) => db.getString(key)?.length ?? 0,
  },
  writes: {
    "APPEND key value": ({ db }, key, value) => {
      const text = (db.getString(key) ?? "") + value;
      putKeepingExpiry(db, key, text);
      return text.length;
    },
    "DECR key": ({ db }, key) => incrementBy(db, key, -1),
    "DECRBY key decrement": ({ db }, key, by) => incrementBy(db, key, -parseInteger(by)),
    "GETDEL key": ({ db }, key) => {
      const old = db.getString(key) ?? null;
      db.drop(key);
      return old;
    },
    "GETEX key ...": (call, key, ...args) => {
      const { db } = call;
      const options = parseCommandOptions(args, { PERSIST: 0, EX: 1, PX: 1, EXAT: 1, PXAT: 1 });
      const old = db.getString(key);
      const expiresAt = expiryOf(db, options, "getex");
      if (old !== undefined && options.size > 0) db.expire(key, expiresAt);
      call.propagateAs = expiresAt === undefined ? ["PERSIST", key] : ["PEXPIREAT", key, String(expiresAt)];
      return old ?? null;
    },
    "GETSET key value": ({ db }, key, value) => {
      const old = db.getString(key) ?? null;
      db.put(key, value);
      return old;
    },
    "INCR key": ({ db }, key) => incrementBy(db, key, 1),
    "INCRBY key increment": ({ db }, key, by) => incrementBy(db, key, parseInteger(by)),
    "INCRBYFLOAT key increment": ({ db }, key, by) => {
      const sum = formatFloat(parseDouble(db.getString(key) ?? "0") + parseDouble(by));
      putKeepingExpiry(db, key, sum);
      return sum;
    },
    "MSET key value ...": ({ db }, ...args) => {
      for (const [key, value] of toPairs(args, "mset")) db.put(key, value);
      return OK;
    },
    "MSETNX key value ...": ({ db }, ...args) => {
      const pairs = toPairs(args, "msetnx");
      if (pairs.some(([key]) => db.find(key))) return 0;
      for (const [key, value] of pairs) db.put(key, value);
      return 1;
    },
    "PSETEX key milliseconds value": setWithExpiry("PX", "psetex"),
    "SET key value ...": set,
    "SETEX key seconds value": setWithExpiry("EX", "setex"),
    "SETNX key value": ({ db }, key, value) => {
      if (db.find(key)) return 0;
      db.put(key, value);
      return 1;
    },
    "SETRANGE key offset value": ({ db }, key, offset, value) => {
      const start = parseInteger(offset);
      if (start < 0) throw new RedisError("ERR offset is out of range");
      if (start + value.length > MAX_VALUE_LENGTH)
        throw new RedisError("ERR string exceeds maximum allowed size (proto-max-bulk-len)");
      const text = db.getString(key) ?? "";
      if (value === "") return text.length;
      const padded = text.padEnd(start, "\0");
      const changed = padded.slice(0, start) + value + padded.slice(start + value.length);
      putKeepingExpiry(db, key, changed);
      return changed.length;
    },
  },
};
