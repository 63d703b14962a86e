import {
  type CommandGroup,
  formatFloat,
  parseDouble,
  parseInteger,
  type RedisCall,
  scanFilter,
  toPairs,
} from "../command.js";
import { estimateBytes, Hash, type RedisKeyspace } from "../keyspace.js";
import { OK } from "../protocol.js";

/** Sets a hash field, and returns whether the field is new. */
function setField(db: RedisKeyspace, key: string, field: string, value: string): boolean {
  const hash = db.hash(key) ?? db.createCollection(key, new Hash());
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
    "HEXISTS key field": ({ db }, key, field) => Number(db.hash(key)?.has(field) ?? false),
    "HGET key field": ({ db }, key, field) => db.hash(key)?.get(field) ?? null,
    "HGETALL key": ({ db }, key) => [...(db.hash(key) ?? [])].flat(),
    "HKEYS key": ({ db }, key) => [...(db.hash(key)?.keys() ?? [])],
    "HLEN key": ({ db }, key) => db.hash(key)?.size ?? 0,
    "HMGET key field ...": ({ db }, key, ...fields) => fields.map((field) => db.hash(key)?.get(field) ?? null),
    "HSCAN key cursor ...": ({ db }, key, cursor, ...args) => {
      const isSelected = scanFilter(cursor, args);
      // All fields are returned at once. The cursor "0" tells the client that the scan is complete.
      return ["0", [...(db.hash(key) ?? [])].filter(([field]) => isSelected(field)).flat()];
    },
    "HSTRLEN key field": ({ db }, key, field) => db.hash(key)?.get(field)?.length ?? 0,
    "HVALS key": ({ db }, key) => [...(db.hash(key)?.values() ?? [])],
  },
  writes: {
    "HDEL key field ...": ({ db }, key, ...fields) => {
      const hash = db.hash(key);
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
      const sum =
        parseInteger(db.hash(key)?.get(field) ?? "0", "ERR hash value is not an integer") + parseInteger(increment);
      setField(db, key, field, String(sum));
      return sum;
    },
    "HINCRBYFLOAT key field increment": ({ db }, key, field, increment) => {
      const sum = formatFloat(
        parseDouble(db.hash(key)?.get(field) ?? "0", "ERR hash value is not a float") + parseDouble(increment),
      );
      setField(db, key, field, sum);
      return sum;
    },
    "HMSET key field value ...": (call, key, ...args) => {
      setFields(call, key, args, "hmset");
      return OK;
    },
    "HSET key field value ...": (call, key, ...args) => setFields(call, key, args, "hset"),
    "HSETNX key field value": ({ db }, key, field, value) => {
      if (db.hash(key)?.has(field)) return 0;
      setField(db, key, field, value);
      return 1;
    },
  },
};
