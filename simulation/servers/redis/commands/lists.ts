import { type CommandGroup, parseIndexRange, type RedisCall, type RedisHandler } from "../command.js";
import { estimateBytes, type RedisKeyspace } from "../keyspace.js";
import { MAX_INT64, parseCount, parseDouble, parseInteger, parseSignedCount } from "../numbers.js";
import { arityError, NULL_ARRAY, OK, RedisError, type RedisReply, syntaxError } from "../protocol.js";

type ListEnd = "LEFT" | "RIGHT";

/**
 * The maximum number of values to spread into one call. It is safely below JavaScript's limit on function arguments.
 */
const MAX_SPREAD_ARGUMENTS = 10_000;

function parseListEnd(word: string): ListEnd {
  const end = word.toUpperCase();
  if (end !== "LEFT" && end !== "RIGHT") throw syntaxError();
  return end;
}

function push(db: RedisKeyspace, key: string, end: ListEnd, values: readonly string[]): number {
  const list = db.getList(key) ?? db.createCollection<string[]>(key, []);
  if (end === "RIGHT") {
    for (const value of values) list.push(value);
  } else if (values.length <= MAX_SPREAD_ARGUMENTS) {
    list.unshift(...values.toReversed());
  } else {
    // There are too many values to spread into `unshift`, so append them to the reversed list instead.
    list.reverse();
    for (const value of values) list.push(value);
    list.reverse();
  }
  db.recordChange(key, estimateBytes(values), values.length);
  return list.length;
}

function pop(db: RedisKeyspace, key: string, end: ListEnd): string | null {
  const list = db.getList(key);
  const value = end === "LEFT" ? list?.shift() : list?.pop();
  if (value === undefined) return null;
  db.recordChange(key, -estimateBytes([value]));
  return value;
}

const pushCommand =
  (end: ListEnd, { requiresExisting = false } = {}): RedisHandler =>
  ({ db }, key, ...values) =>
    requiresExisting && !db.getList(key) ? 0 : push(db, key, end, values);

const popCommand =
  (end: ListEnd): RedisHandler =>
  ({ db }, key, ...args) => {
    if (args.length === 0) return pop(db, key, end);
    if (args.length > 1) throw arityError(end === "LEFT" ? "lpop" : "rpop");
    const count = parseCount(args[0]);
    const list = db.getList(key);
    if (!list) return NULL_ARRAY;
    if (count === 0) return [];
    const values = end === "LEFT" ? list.splice(0, count) : list.splice(-count).reverse();
    db.recordChange(key, -estimateBytes(values), values.length);
    return values;
  };

function move({ db }: RedisCall, from: string, to: string, fromEnd: ListEnd, toEnd: ListEnd): string | null {
  const value = db.getList(from)?.at(fromEnd === "LEFT" ? 0 : -1);
  if (value === undefined) return null;
  // The push comes first: it can throw WRONGTYPE, and a list that rotates its only element must keep its expiry.
  db.countAs(1, () => {
    push(db, to, toEnd, [value]);
    pop(db, from, fromEnd);
  });
  return value;
}

/** Creates the handler for BLPOP or BRPOP. The last argument is a timeout in seconds, where 0 waits forever. */
const blockingPop =
  (end: ListEnd): RedisHandler =>
  ({ db, server, session }, ...args) => {
    const seconds = parseDouble(args.pop() ?? "", "ERR timeout is not a float or out of range");
    if (seconds < 0) throw new RedisError("ERR timeout is negative");
    if (seconds * 1000 > MAX_INT64) throw new RedisError("ERR timeout is out of range");
    const findList = (): string | undefined => args.find((candidate) => db.getList(candidate));
    // A key of another type is an error now, but does not wake a client that is already waiting.
    findList();
    return server.blockedClients.block(session, seconds * 1000, () => {
      const key = args.some((candidate) => Array.isArray(db.find(candidate)?.data)) ? findList() : undefined;
      if (key === undefined) return undefined;
      const value = server.run(session, [end === "LEFT" ? "LPOP" : "RPOP", key]) as RedisReply;
      return [key, value];
    });
  };

/**
 * Implements LREM. A positive `count` removes that many matches starting at the head, and a negative one starts at the
 * tail. A count of 0 removes all matches.
 */
function remove({ db }: RedisCall, key: string, count: string, value: string): number {
  const signedCount = parseSignedCount(count);
  const list = db.getList(key) ?? [];
  let removalsLeft = Math.abs(signedCount) || list.length;

  if (signedCount < 0) list.reverse();
  const kept: string[] = [];
  for (const element of list) {
    if (element === value && removalsLeft > 0) removalsLeft--;
    else kept.push(element);
  }
  const removed = list.length - kept.length;

  list.length = 0;
  for (const element of kept) list.push(element);
  if (signedCount < 0) list.reverse();
  if (removed > 0) db.recordChange(key, -removed * estimateBytes([value]), removed);
  return removed;
}

/** Implements LINSERT. Returns the new length, 0 if the list does not exist, or -1 if it lacks `pivot`. */
function insert({ db }: RedisCall, key: string, side: string, pivot: string, value: string): number {
  const place = side.toUpperCase();
  if (place !== "BEFORE" && place !== "AFTER") throw syntaxError();
  const list = db.getList(key);
  if (!list) return 0;
  const pivotIndex = list.indexOf(pivot);
  if (pivotIndex < 0) return -1;

  list.splice(place === "AFTER" ? pivotIndex + 1 : pivotIndex, 0, value);
  db.recordChange(key, estimateBytes([value]));
  return list.length;
}

export const LISTS: CommandGroup = {
  reads: {
    "BLPOP key timeout ...": blockingPop("LEFT"),
    "BRPOP key timeout ...": blockingPop("RIGHT"),
    "LINDEX key index": ({ db }, key, index) => db.getList(key)?.at(parseInteger(index)) ?? null,
    "LLEN key": ({ db }, key) => db.getList(key)?.length ?? 0,
    "LRANGE key start stop": ({ db }, key, start, stop) => {
      const range = parseIndexRange(start, stop);
      const list = db.getList(key) ?? [];
      return list.slice(...range(list.length));
    },
  },
  writes: {
    "LINSERT key place pivot element": insert,
    "LMOVE source destination from to": (call, from, to, fromEnd, toEnd) =>
      move(call, from, to, parseListEnd(fromEnd), parseListEnd(toEnd)),
    "LPOP key ...": popCommand("LEFT"),
    "LPUSH key element ...": pushCommand("LEFT"),
    "LPUSHX key element ...": pushCommand("LEFT", { requiresExisting: true }),
    "LREM key count element": remove,
    "LSET key index element": ({ db }, key, index, element) => {
      const list = db.getList(key);
      if (!list) throw new RedisError("ERR no such key");
      const signedIndex = parseInteger(index);
      const position = signedIndex < 0 ? signedIndex + list.length : signedIndex;
      const old = list[position];
      if (old === undefined) throw new RedisError("ERR index out of range");
      list[position] = element;
      db.recordChange(key, element.length - old.length);
      return OK;
    },
    "LTRIM key start stop": ({ db }, key, start, stop) => {
      const range = parseIndexRange(start, stop);
      const list = db.getList(key);
      if (!list) return OK;
      const [from, to] = range(list.length);
      const removed = [...list.splice(Math.max(from, to)), ...list.splice(0, from)];
      db.recordChange(key, -estimateBytes(removed), removed.length);
      return OK;
    },
    "RPOP key ...": popCommand("RIGHT"),
    "RPOPLPUSH source destination": (call, from, to) => move(call, from, to, "RIGHT", "LEFT"),
    "RPUSH key element ...": pushCommand("RIGHT"),
    "RPUSHX key element ...": pushCommand("RIGHT", { requiresExisting: true }),
  },
};
