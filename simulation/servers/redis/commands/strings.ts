import {
  type CommandGroup,
  expiryError,
  parseCommandOptions,
  parseIndexRange,
  type RedisCall,
  toExpiryTime,
  toPairs,
} from "../command.js";
import type { RedisKeyspace } from "../keyspace.js";
import { addExtendedFloats, addInt64, fitsInt64, parseExtendedFloat, parseInt64, parseInteger } from "../numbers.js";
import { OK, RedisError, type RedisReply, syntaxError } from "../protocol.js";
import { setExpiry } from "./keys.js";

/** The longest value that a server accepts. */
const MAX_VALUE_LENGTH = 64 * 1024 * 1024;
const MS_PER_UNIT = { EX: 1000, PX: 1, EXAT: 1000, PXAT: 1 } as const;
type ExpiryUnit = keyof typeof MS_PER_UNIT;

const EXPIRY_UNITS = Object.keys(MS_PER_UNIT) as ExpiryUnit[];
type StringOptions = ReadonlyMap<string, readonly string[]>;

/** Parses the options of SET or GETEX, of which at most one may decide the expiry. */
function parseOptions(args: readonly string[], flags: Readonly<Record<string, number>>): StringOptions {
  const options = parseCommandOptions(args, { EX: 1, PX: 1, EXAT: 1, PXAT: 1, ...flags });
  if ([...EXPIRY_UNITS, "KEEPTTL", "PERSIST"].filter((name) => options.has(name)).length > 1) throw syntaxError();
  return options;
}

/** Computes the expiry time from a command's options, or returns undefined if they set none. */
function expiryOf(db: RedisKeyspace, options: StringOptions, command: string): number | undefined {
  const unit = EXPIRY_UNITS.find((name) => options.has(name));
  if (!unit) return undefined;
  const count = parseInt64(options.get(unit)?.[0] ?? "");
  if (count <= 0n) throw expiryError(command);
  return toExpiryTime(count, MS_PER_UNIT[unit], unit.endsWith("AT") ? 0 : db.now(), command);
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
  const options = parseOptions(args, { NX: 0, XX: 0, GET: 0, KEEPTTL: 0 });
  if (options.has("NX") && options.has("XX")) throw syntaxError();
  const expiresAt = expiryOf(db, options, "set");
  const old = options.has("GET") ? (db.getString(key) ?? null) : null;

  const exists = db.find(key) !== undefined;
  const isConditionUnmet = (options.has("NX") && exists) || (options.has("XX") && !exists);
  if (isConditionUnmet) return old;

  if (options.has("KEEPTTL")) putKeepingExpiry(db, key, value);
  else put(call, key, value, expiresAt);
  return options.has("GET") ? old : OK;
}

function incrementBy(db: RedisKeyspace, key: string, by: bigint): RedisReply {
  const sum = addInt64(parseInt64(db.getString(key) ?? "0"), by);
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
      const range = parseIndexRange(start, end);
      const text = db.getString(key) ?? "";
      if (Number(end) < Number(start) && Number(start) < 0) return "";
      const [from, to] = range(text.length);
      // Unlike in a list, an end before the first character selects that character.
      return text.slice(from, Math.max(1, to));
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
    "DECR key": ({ db }, key) => incrementBy(db, key, -1n),
    "DECRBY key decrement": ({ db }, key, by) => {
      const increment = -parseInt64(by);
      if (!fitsInt64(increment)) throw new RedisError("ERR decrement would overflow");
      return incrementBy(db, key, increment);
    },
    "GETDEL key": ({ db }, key) => {
      const old = db.getString(key) ?? null;
      db.drop(key);
      return old;
    },
    "GETEX key ...": (call, key, ...args) => {
      const { db } = call;
      const options = parseOptions(args, { PERSIST: 0 });
      const old = db.getString(key);
      if (old === undefined) return null;
      const expiresAt = expiryOf(db, options, "getex");
      if (expiresAt !== undefined) setExpiry(call, key, expiresAt);
      else if (options.has("PERSIST") && db.find(key)?.until !== undefined) {
        db.expire(key, undefined);
        call.propagateAs = ["PERSIST", key];
      }
      return old;
    },
    "GETSET key value": ({ db }, key, value) => {
      const old = db.getString(key) ?? null;
      db.put(key, value);
      return old;
    },
    "INCR key": ({ db }, key) => incrementBy(db, key, 1n),
    "INCRBY key increment": ({ db }, key, by) => incrementBy(db, key, parseInt64(by)),
    "INCRBYFLOAT key increment": (call, key, by) => {
      const sum = addExtendedFloats(parseExtendedFloat(call.db.getString(key) ?? "0"), parseExtendedFloat(by));
      putKeepingExpiry(call.db, key, sum);
      call.propagateAs = ["SET", key, sum, "KEEPTTL"];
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
      const text = db.getString(key) ?? "";
      if (value === "") return text.length;
      if (start + value.length > MAX_VALUE_LENGTH)
        throw new RedisError("ERR string exceeds maximum allowed size (proto-max-bulk-len)");
      const padded = text.padEnd(start, "\0");
      const changed = padded.slice(0, start) + value + padded.slice(start + value.length);
      putKeepingExpiry(db, key, changed);
      return changed.length;
    },
  },
};
