import {
  type CommandGroup,
  parseCommandOptions,
  parseIndexRange,
  type RedisCall,
  type RedisHandler,
} from "../command.js";
import { estimateBytes, type RedisKeyspace, RedisSortedSet } from "../keyspace.js";
import { formatScore, parseCount, parseDouble, parseInteger, parseRoundedDouble } from "../numbers.js";
import { arityError, RedisError, type RedisReply, syntaxError, TextReply } from "../protocol.js";

type ScoredMember = readonly [member: string, score: number];

/** Returns a sorted set's members, ordered by score and then by name. */
const sortedMembers = (db: RedisKeyspace, key: string): ScoredMember[] =>
  [...(db.getSortedSet(key) ?? [])].sort(
    ([nameA, scoreA], [nameB, scoreB]) => scoreA - scoreB || (nameA < nameB ? -1 : 1),
  );

const namesOf = (entries: readonly ScoredMember[]): string[] => entries.map(([member]) => member);

const scoreReply = ({ server }: RedisCall, score: number): RedisReply =>
  new TextReply("double", formatScore(score, server.isVersionAtLeast(7, 2)));

const pairsOf = (call: RedisCall, entries: readonly ScoredMember[]): RedisReply[][] =>
  entries.map(([member, score]) => [member, scoreReply(call, score)]);

/** RESP3 has an array for each member and its score, where RESP2 alternates between them. */
function formatMembers(call: RedisCall, entries: readonly ScoredMember[], withScores: boolean): RedisReply {
  if (!withScores) return namesOf(entries);
  return call.session.protocol === 3 ? pairsOf(call, entries) : pairsOf(call, entries).flat();
}

/** Sets a member's score, and returns whether the member is new. */
function setScore(db: RedisKeyspace, key: string, member: string, score: number): boolean {
  const scores = db.getSortedSet(key) ?? db.createCollection(key, new RedisSortedSet());
  const isNew = !scores.has(member);
  // A negative zero is stored as zero.
  scores.set(member, score + 0);
  db.recordChange(key, isNew ? estimateBytes([member, score]) : 0);
  return isNew;
}

type SortedSetAddOptions = ReadonlyMap<string, unknown>;

/** Parses the arguments of `ZADD`: flags, followed by pairs of a score and a member. */
function parseAddArguments(args: readonly string[]): { options: SortedSetAddOptions; entries: ScoredMember[] } {
  const pairsStart = args.findIndex((word) => !/^(?:nx|xx|gt|lt|ch|incr)$/i.test(word));
  const options = parseCommandOptions(args.slice(0, pairsStart), { NX: 0, XX: 0, GT: 0, LT: 0, CH: 0, INCR: 0 });
  const pairs = args.slice(pairsStart);
  if (pairsStart < 0 || pairs.length % 2 !== 0) throw syntaxError();
  if (options.has("NX") && options.has("XX"))
    throw new RedisError("ERR XX and NX options at the same time are not compatible");
  if (["NX", "GT", "LT"].filter((flag) => options.has(flag)).length > 1)
    throw new RedisError("ERR GT, LT, and/or NX options at the same time are not compatible");
  if (options.has("INCR") && pairs.length > 2)
    throw new RedisError("ERR INCR option supports a single increment-element pair");
  const entries = Array.from(
    { length: pairs.length / 2 },
    (_, i): ScoredMember => [pairs[2 * i + 1], parseDouble(pairs[2 * i])],
  );
  return { options, entries };
}

/** Whether `ZADD` writes a score, given its flags and the member's old score. */
function shouldSetScore(options: SortedSetAddOptions, old: number | undefined, score: number): boolean {
  if (old === undefined) return !options.has("XX");
  if (options.has("NX")) return false;
  if (options.has("GT") && score <= old) return false;
  if (options.has("LT") && score >= old) return false;
  return score !== old;
}

/** `ZADD` with INCR. Returns the resulting score, or null if a flag has prevented the change. */
function incrementScore(
  call: RedisCall,
  key: string,
  [member, increment]: ScoredMember,
  options: SortedSetAddOptions,
): RedisReply {
  const { db } = call;
  const old = db.getSortedSet(key)?.get(member);
  const score = old === undefined ? increment : old + increment;
  if (Number.isNaN(score) && !options.has("NX")) throw new RedisError("ERR resulting score is not a number (NaN)");
  if (shouldSetScore(options, old, score)) setScore(db, key, member, score);
  else if (score !== old || ["NX", "GT", "LT"].some((flag) => options.has(flag))) return null;
  return scoreReply(call, score);
}

function add(call: RedisCall, key: string, ...args: string[]): RedisReply {
  const { db } = call;
  const { options, entries } = parseAddArguments(args);
  if (options.has("INCR")) return incrementScore(call, key, entries[0], options);

  let addedCount = 0;
  let updatedCount = 0;
  for (const [member, score] of entries) {
    if (!shouldSetScore(options, db.getSortedSet(key)?.get(member), score)) continue;
    const isNew = setScore(db, key, member, score);
    if (isNew) addedCount++;
    else updatedCount++;
  }
  return options.has("CH") ? addedCount + updatedCount : addedCount;
}

/**
 * Parses a score bound such as `5`, or the exclusive `(5`. Returns a comparator that gives `score - bound`. For a score
 * equal to an exclusive bound it gives NaN, which fails both `>= 0` and `<= 0`.
 */
function parseBound(word: string): (score: number) => number {
  const isExclusive = word.startsWith("(");
  const text = (isExclusive ? word.slice(1) : word) || "0";
  const bound = parseRoundedDouble(text.trimStart(), "ERR min or max is not a float");
  // Equal values are not subtracted, because `Infinity - Infinity` is NaN.
  const resultIfEqual = isExclusive ? Number.NaN : 0;
  return (score) => (score === bound ? resultIfEqual : score - bound);
}

function membersInScoreRange(db: RedisKeyspace, key: string, min: string, max: string): ScoredMember[] {
  const compareToMin = parseBound(min);
  const compareToMax = parseBound(max);
  return sortedMembers(db, key).filter(([, score]) => compareToMin(score) >= 0 && compareToMax(score) <= 0);
}

/** Only `ZRANGE`, which implies no options, takes REV and BYSCORE as arguments, and each only once. */
function parseRangeOptions(
  args: readonly string[],
  implied?: readonly string[],
): ReadonlyMap<string, readonly string[]> {
  const modes = args.map((word) => word.toUpperCase()).filter((word) => word === "REV" || word === "BYSCORE");
  if (modes.length > (implied ? 0 : new Set(modes).size)) throw syntaxError();
  return parseCommandOptions([...(implied ?? []), ...args], { WITHSCORES: 0, LIMIT: 2, REV: 0, BYSCORE: 0 });
}

/** Creates the handler for `ZRANGE`, or for an older command whose name implies some of its options. */
const rangeCommand =
  (implied?: readonly ("REV" | "BYSCORE")[]): RedisHandler =>
  (call, key, first, last, ...args) => {
    const options = parseRangeOptions(args, implied);
    const [offset, count] = (options.get("LIMIT") ?? ["0", "-1"]).map((word) => parseInteger(word));
    const reply = (entries: readonly ScoredMember[]): RedisReply =>
      formatMembers(call, entries, options.has("WITHSCORES"));

    if (options.has("BYSCORE")) {
      const entries = options.has("REV")
        ? membersInScoreRange(call.db, key, last, first).reverse()
        : membersInScoreRange(call.db, key, first, last);
      return reply(offset < 0 ? [] : entries.slice(offset, count < 0 ? undefined : offset + count));
    }
    if (count !== -1)
      throw new RedisError("ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX");
    const range = parseIndexRange(first, last);
    const entries = sortedMembers(call.db, key);
    if (options.has("REV")) entries.reverse();
    return reply(entries.slice(...range(entries.length)));
  };

const rankCommand =
  ({ isReversed = false } = {}): RedisHandler =>
  ({ db }, key, member, ...args) => {
    if (args.length > 1) throw arityError(isReversed ? "zrevrank" : "zrank");
    // No options are supported, so this rejects any extra argument.
    parseCommandOptions(args, {});
    const entries = sortedMembers(db, key);
    const index = entries.findIndex(([name]) => name === member);
    if (index < 0) return null;
    return isReversed ? entries.length - 1 - index : index;
  };

const popCommand =
  (end: "highest" | "lowest"): RedisHandler =>
  (call, key, ...args) => {
    const { db } = call;
    if (args.length > 1) throw syntaxError();
    const count = parseCount(args[0] ?? "1");
    const entries = sortedMembers(db, key);
    const chosen = (end === "highest" ? entries.reverse() : entries).slice(0, count);
    remove(db, key, namesOf(chosen));
    return args.length > 0 ? formatMembers(call, chosen, true) : pairsOf(call, chosen).flat();
  };

function remove(db: RedisKeyspace, key: string, members: readonly string[]): number {
  const scores = db.getSortedSet(key);
  const removed = members.filter((member) => scores?.delete(member));
  if (removed.length > 0)
    db.recordChange(key, -estimateBytes(removed.flatMap((member) => [member, 0])), removed.length);
  return removed.length;
}

export const SORTED_SETS: CommandGroup = {
  reads: {
    "ZCARD key": ({ db }, key) => db.getSortedSet(key)?.size ?? 0,
    "ZCOUNT key min max": ({ db }, key, min, max) => membersInScoreRange(db, key, min, max).length,
    "ZRANGE key start stop ...": rangeCommand(),
    "ZRANGEBYSCORE key min max ...": rangeCommand(["BYSCORE"]),
    "ZRANK key member ...": rankCommand(),
    "ZREVRANGE key start stop ...": rangeCommand(["REV"]),
    "ZREVRANGEBYSCORE key max min ...": rangeCommand(["REV", "BYSCORE"]),
    "ZREVRANK key member ...": rankCommand({ isReversed: true }),
    "ZSCORE key member": (call, key, member) => {
      const score = call.db.getSortedSet(key)?.get(member);
      return score === undefined ? null : scoreReply(call, score);
    },
  },
  writes: {
    "ZADD key score member ...": add,
    "ZINCRBY key increment member": (call, key, by, member) => add(call, key, "INCR", by, member),
    "ZPOPMAX key ...": popCommand("highest"),
    "ZPOPMIN key ...": popCommand("lowest"),
    "ZREM key member ...": ({ db }, key, ...members) => remove(db, key, members),
    "ZREMRANGEBYSCORE key min max": ({ db }, key, min, max) =>
      remove(db, key, namesOf(membersInScoreRange(db, key, min, max))),
  },
};
