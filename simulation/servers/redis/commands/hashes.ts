import { assertCursor, type CommandGroup, parseScanOptions, type RedisCall, toPairs } from "../command.js";
import { estimateBytes, Hash, type RedisKeyspace } from "../keyspace.js";
import { addExtendedFloats, addInt64, parseExtendedFloat, parseInt64 } from "../numbers.js";
import { AggregateReply, OK, RedisError } from "../protocol.js";

/** Sets a hash field, and returns whether the field is new. */
function setField(db: RedisKeyspace, key: string, field: string, value: string): boolean {
  const hash = db.getHash(key) ?? db.createCollection(key, new Hash());
  const old = hash.get(field);
  hash.set(field, value);
  db.recordChange(key, old === undefined ? estimateBytes([field, value]) : value.length - old.length);
  return old === undefined;
}

/** Sets each field-value pair, and returns the number of new fields. */
function setFields({ db }: RedisCall, key: string, args: readonly string[], command: string): number {
  let added = 0;
  for (const [field, value] of toPairs(args, command)) {
    const isNew = setField(db, key, field, value);
    if (isNew) added++;
  }
  return added;
}

export const HASHES: CommandGroup = {
  reads: {
    "HEXISTS key field": ({ db }, key, field) => Number(db.getHash(key)?.has(field) ?? false),
    "HGET key field": ({ db }, key, field) => db.getHash(key)?.get(field) ?? null,
    "HGETALL key": ({ db }, key) => new AggregateReply("map", [...(db.getHash(key) ?? [])].flat()),
    "HKEYS key": ({ db }, key) => [...(db.getHash(key)?.keys() ?? [])],
    "HLEN key": ({ db }, key) => db.getHash(key)?.size ?? 0,
    "HMGET key field ...": ({ db }, key, ...fields) => fields.map((field) => db.getHash(key)?.get(field) ?? null),
    "HSCAN key cursor ...": ({ db }, key, cursor, ...args) => {
      assertCursor(cursor);
      const { isSelected } = parseScanOptions(db.getHash(key) ? args : []);
      // All fields are returned at once. The cursor "0" tells the client that the scan is complete.
      return ["0", [...(db.getHash(key) ?? [])].filter(([field]) => isSelected(field)).flat()];
    },
    "HSTRLEN key field": ({ db }, key, field) => db.getHash(key)?.get(field)?.length ?? 0,
    "HVALS key": ({ db }, key) => [...(db.getHash(key)?.values() ?? [])],
  },
  writes: {
    "HDEL key field ...": ({ db }, key, ...fields) => {
      const hash = db.getHash(key);
      let removed = 0;
      for (const field of fields) {
        const value = hash?.get(field);
        if (value === undefined) continue;
        hash?.delete(field);
        db.recordChange(key, -estimateBytes([field, value]));
        removed++;
      }
      return removed;
    },
    "HINCRBY key field increment": ({ db }, key, field, increment) => {
      const by = parseInt64(increment);
      const sum = addInt64(parseInt64(db.getHash(key)?.get(field) ?? "0", "ERR hash value is not an integer"), by);
      setField(db, key, field, String(sum));
      return sum;
    },
    "HINCRBYFLOAT key field increment": (call, key, field, increment) => {
      const by = parseExtendedFloat(increment);
      if (!by) throw new RedisError("ERR value is NaN or Infinity");
      const old = parseExtendedFloat(call.db.getHash(key)?.get(field) ?? "0", "ERR hash value is not a float");
      const sum = addExtendedFloats(old, by);
      setField(call.db, key, field, sum);
      call.propagateAs = ["HSET", key, field, sum];
      return sum;
    },
    "HMSET key field value ...": (call, key, ...args) => {
      setFields(call, key, args, "hmset");
      return OK;
    },
    "HSET key field value ...": (call, key, ...args) => setFields(call, key, args, "hset"),
    "HSETNX key field value": ({ db }, key, field, value) => {
      if (db.getHash(key)?.has(field)) return 0;
      setField(db, key, field, value);
      return 1;
    },
  },
};
