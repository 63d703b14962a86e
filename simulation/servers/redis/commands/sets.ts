import type { RandomStream } from "../../../../api/machinery/random-stream.js";
import { assertCursor, type CommandGroup, parseScanOptions, type RedisCall, type RedisHandler } from "../command.js";
import { estimateBytes, type RedisKeyspace } from "../keyspace.js";
import { parseCount, parseSignedCount } from "../numbers.js";
import { type RedisReply, setReply, syntaxError } from "../protocol.js";
import { unsimulatedError } from "../unsimulated.js";

/** Limits the reply to SRANDMEMBER with a negative count. */
const MAX_RANDOM_MEMBERS = 1_000_000;
/** The cursor that tells a client that a scan is complete. */
const FINAL_CURSOR = "0";

function add(db: RedisKeyspace, key: string, members: readonly string[]): number {
  const set = db.getSet(key) ?? db.createCollection(key, new Set<string>());
  const before = set.size;
  for (const member of members) {
    if (set.has(member)) continue;
    set.add(member);
    db.recordChange(key, estimateBytes([member]));
  }
  return set.size - before;
}

function remove(db: RedisKeyspace, key: string, members: readonly string[]): number {
  const set = db.getSet(key);
  const removed: string[] = [];
  for (const member of members) {
    const wasMember = set?.delete(member);
    if (wasMember) removed.push(member);
  }
  if (removed.length > 0) db.recordChange(key, -estimateBytes(removed), removed.length);
  return removed.length;
}

/** Picks `count` distinct members at random. */
function randomMembers(set: ReadonlySet<string>, count: number, random: RandomStream): string[] {
  const members = [...set];
  const chosen: string[] = [];
  while (chosen.length < count && members.length > 0) {
    const index = random.below(members.length);
    chosen.push(members[index]);
    // Remove the chosen member by moving the last one into its place.
    members[index] = members[members.length - 1];
    members.pop();
  }
  return chosen;
}

type RedisSetOperation = (first: Set<string>, others: readonly Set<string>[]) => string[];

const intersection: RedisSetOperation = (first, others) =>
  [...first].filter((member) => others.every((other) => other.has(member)));
const union: RedisSetOperation = (first, others) => [...new Set([first, ...others].flatMap((set) => [...set]))];
const difference: RedisSetOperation = (first, others) =>
  [...first].filter((member) => !others.some((other) => other.has(member)));

const combineSets = (db: RedisKeyspace, combine: RedisSetOperation, keys: readonly string[]): string[] => {
  const empty = new Set<string>();
  const [first, ...others] = keys.map((key) => db.getSet(key) ?? empty);
  return combine(first, [...new Set(others)]);
};

const combineCommand =
  (combine: RedisSetOperation): RedisHandler =>
  ({ db }, ...keys) =>
    setReply(combineSets(db, combine, keys));

const combineAndStoreCommand =
  (combine: RedisSetOperation): RedisHandler =>
  ({ db }, target, ...keys) => {
    const members = combineSets(db, combine, keys);
    if (members.length > 0) db.put(target, new Set(members));
    else db.drop(target);
    return members.length;
  };

function pop(call: RedisCall, key: string, ...args: string[]): RedisReply {
  const { db } = call;
  if (args.length > 1) throw syntaxError();
  const count = parseCount(args[0] ?? "1");
  const chosen = randomMembers(db.getSet(key) ?? new Set(), count, call.server.process.random);
  remove(db, key, chosen);
  if (chosen.length > 0) call.propagateAs = ["SREM", key, ...chosen];
  return args.length > 0 ? setReply(chosen) : (chosen[0] ?? null);
}

export const SETS: CommandGroup = {
  reads: {
    "SCARD key": ({ db }, key) => db.getSet(key)?.size ?? 0,
    "SDIFF key ...": combineCommand(difference),
    "SINTER key ...": combineCommand(intersection),
    "SISMEMBER key member": ({ db }, key, member) => Number(db.getSet(key)?.has(member) ?? false),
    "SMEMBERS key": ({ db }, key) => setReply(db.getSet(key) ?? []),
    "SMISMEMBER key member ...": ({ db }, key, ...members) =>
      members.map((member) => Number(db.getSet(key)?.has(member) ?? false)),
    "SRANDMEMBER key ...": ({ db, server }, key, ...args) => {
      if (args.length > 1) throw syntaxError();
      const count = parseSignedCount(args[0] ?? "1");
      const { random } = server.process;
      const set = db.getSet(key) ?? new Set<string>();
      if (args.length === 0) return randomMembers(set, 1, random)[0] ?? null;
      if (count >= 0) return randomMembers(set, count, random);
      if (set.size === 0) return [];
      if (-count > MAX_RANDOM_MEMBERS) throw unsimulatedError("SRANDMEMBER with more than a million members");
      // A negative count allows the same member to be returned more than once.
      const members = [...set];
      return Array.from({ length: -count }, () => members[random.below(members.length)]);
    },
    "SSCAN key cursor ...": ({ db }, key, cursor, ...args) => {
      assertCursor(cursor);
      const set = db.getSet(key);
      return [FINAL_CURSOR, set ? [...set].filter(parseScanOptions(args).isSelected) : []];
    },
    "SUNION key ...": combineCommand(union),
  },
  writes: {
    "SADD key member ...": ({ db }, key, ...members) => add(db, key, members),
    "SDIFFSTORE destination key ...": combineAndStoreCommand(difference),
    "SINTERSTORE destination key ...": combineAndStoreCommand(intersection),
    "SMOVE source destination member": ({ db }, from, to, member) => {
      const source = db.getSet(from);
      if (!source) return 0;
      if (from === to) return Number(source.has(member));
      // This lookup throws WRONGTYPE if the destination is not a set. Do it first, so that the source stays unchanged
      // in that case.
      db.getSet(to);
      if (remove(db, from, [member]) === 0) return 0;
      add(db, to, [member]);
      return 1;
    },
    "SPOP key ...": pop,
    "SREM key member ...": ({ db }, key, ...members) => remove(db, key, members),
    "SUNIONSTORE destination key ...": combineAndStoreCommand(union),
  },
};
