import {
  type CommandGroup,
  formatFloat,
  parseCommandOptions,
  parseDouble,
  parseInteger,
  type RedisCall,
  type RedisHandler,
  syntaxError,
  toSliceRange,
} from "../command.js";
import { estimateBytes, type RedisKeyspace, RedisSortedSet } from "../keyspace.js";
import { RedisError, type RedisReply, TextReply } from "../protocol.js";

type ScoredMember = readonly [member: string, score: number];

/** Returns a sorted set's members, ordered by score and then by name. */
const sortedMembers = (db: RedisKeyspace, key: string): ScoredMember[] =>
  [...(db.getSortedSet(key) ?? [])].sort(
    ([nameA, scoreA], [nameB, scoreB]) => scoreA - scoreB || (nameA < nameB ? -1 : 1),
  );

const namesOf = (entries: readonly ScoredMember[]): string[] => entries.map(([member]) => member);

const scoreReply = (score: number): RedisReply => new TextReply("double", formatFloat(score));

const pairsOf = (entries: readonly ScoredMember[]): RedisReply[][] =>
  entries.map(([member, score]) => [member, scoreReply(score)]);

/** RESP3 has an array for each member and its score, where RESP2 alternates between them. */
function formatMembers(
  { protocol }: RedisCall["session"],
  entries: readonly ScoredMember[],
  withScores: boolean,
): RedisReply {
  if (!withScores) return namesOf(entries);
  return protocol === 3 ? pairsOf(entries) : pairsOf(entries).flat();
}

/** Sets a member's score, and returns whether the member is new. */
function setScore(db: RedisKeyspace, key: string, member: string, score: number): boolean {
  const scores = db.getSortedSet(key) ?? db.createCollection(key, new RedisSortedSet());
  const isNew = !scores.has(member);
  scores.set(member, score);
  db.recordChange(key, isNew ? estimateBytes([member, score]) : 0);
  return isNew;
}

type SortedSetAddOptions = ReadonlyMap<string, unknown>;

/** Parses the arguments of `ZADD`: flags, followed by pairs of a score and a member. */
function parseAddArguments(args: readonly string[]): { options: SortedSetAddOptions; entries: ScoredMember[] } {
  const pairsStart = args.findIndex((word) => !/^(?:nx|xx|gt|lt|ch|incr)$/i.test(word));
  const options = parseCommandOptions(args.slice(0, pairsStart), { NX: 0, XX: 0, GT: 0, LT: 0, CH: 0, INCR: 0 });
  const pairs = args.slice(pairsStart);
  if (pairsStart < 0 || pairs.length % 2 !== 0 || (options.has("INCR") && pairs.length !== 2)) throw syntaxError();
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
  db: RedisKeyspace,
  key: string,
  [member, increment]: ScoredMember,
  options: SortedSetAddOptions,
): RedisReply {
  const old = db.getSortedSet(key)?.get(member);
  const score = increment + (old ?? 0);
  if (shouldSetScore(options, old, score)) setScore(db, key, member, score);
  else if (score !== old || ["NX", "GT", "LT"].some((flag) => options.has(flag))) return null;
  return scoreReply(score);
}

function add({ db }: RedisCall, key: string, ...args: string[]): RedisReply {
  const { options, entries } = parseAddArguments(args);
  if (options.has("INCR")) return incrementScore(db, key, entries[0], options);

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
  const bound = parseDouble(isExclusive ? word.slice(1) : word, "ERR min or max is not a float");
  // Equal values are not subtracted, because `Infinity - Infinity` is NaN.
  const resultIfEqual = isExclusive ? Number.NaN : 0;
  return (score) => (score === bound ? resultIfEqual : score - bound);
}

function membersInScoreRange(db: RedisKeyspace, key: string, min: string, max: string): ScoredMember[] {
  const compareToMin = parseBound(min);
  const compareToMax = parseBound(max);
  return sortedMembers(db, key).filter(([, score]) => compareToMin(score) >= 0 && compareToMax(score) <= 0);
}

const rangeByScoreCommand =
  ({ isReversed = false } = {}): RedisHandler =>
  ({ db, session }, key, first, last, ...args) => {
    const options = parseCommandOptions(args, { WITHSCORES: 0, LIMIT: 2 });
    const entries = isReversed
      ? membersInScoreRange(db, key, last, first).reverse()
      : membersInScoreRange(db, key, first, last);
    const [offset, count] = (options.get("LIMIT") ?? ["0", "-1"]).map((word) => parseInteger(word));
    return formatMembers(
      session,
      entries.slice(offset, count < 0 ? undefined : offset + count),
      options.has("WITHSCORES"),
    );
  };

const rangeByRank = (
  { db, session }: RedisCall,
  key: string,
  first: string,
  last: string,
  how: { readonly isReversed: boolean; readonly withScores: boolean },
): RedisReply => {
  const entries = sortedMembers(db, key);
  if (how.isReversed) entries.reverse();
  return formatMembers(session, entries.slice(...toSliceRange(entries.length, first, last)), how.withScores);
};

const rankCommand =
  ({ isReversed = false } = {}): RedisHandler =>
  ({ db }, key, member, ...args) => {
    // No options are supported, so this rejects any extra argument.
    parseCommandOptions(args, {});
    const entries = sortedMembers(db, key);
    const index = entries.findIndex(([name]) => name === member);
    if (index < 0) return null;
    return isReversed ? entries.length - 1 - index : index;
  };

const popCommand =
  (end: "highest" | "lowest"): RedisHandler =>
  ({ db, session }, key, ...args) => {
    const count = parseInteger(args[0] ?? "1");
    if (count < 0) throw new RedisError("ERR value is out of range, must be positive");
    const entries = sortedMembers(db, key);
    const chosen = (end === "highest" ? entries.reverse() : entries).slice(0, count);
    remove(db, key, namesOf(chosen));
    return args.length > 0 ? formatMembers(session, chosen, true) : pairsOf(chosen).flat();
  };

function remove(db: RedisKeyspace, key: string, members: readonly string[]): number {
  const scores = db.getSortedSet(key);
  const removed = members.filter((member) => scores?.delete(member));
  if (removed.length > 0) db.recordChange(key, -estimateBytes(removed.flatMap((member) => [member, 0])));
  return removed.length;
}

export const SORTED_SETS: CommandGroup = {
  reads: {
    "ZCARD key": ({ db }, key) => db.getSortedSet(key)?.size ?? 0,
    "ZCOUNT key min max": ({ db }, key, min, max) => membersInScoreRange(db, key, min, max).length,
    "ZRANGE key start stop ...": (call, key, first, last, ...args) => {
      const options = parseCommandOptions(args, { REV: 0, WITHSCORES: 0, BYSCORE: 0, LIMIT: 2 });
      if (!options.has("BYSCORE"))
        return rangeByRank(call, key, first, last, {
          isReversed: options.has("REV"),
          withScores: options.has("WITHSCORES"),
        });
      const rangeByScore = rangeByScoreCommand({ isReversed: options.has("REV") });
      const otherArgs = args.filter((word) => !/^(?:rev|byscore)$/i.test(word));
      return rangeByScore(call, key, first, last, ...otherArgs);
    },
    "ZRANGEBYSCORE key min max ...": rangeByScoreCommand(),
    "ZRANK key member ...": rankCommand(),
    "ZREVRANGE key start stop ...": (call, key, first, last, ...args) =>
      rangeByRank(call, key, first, last, {
        isReversed: true,
        withScores: parseCommandOptions(args, { WITHSCORES: 0 }).has("WITHSCORES"),
      }),
    "ZREVRANGEBYSCORE key max min ...": rangeByScoreCommand({ isReversed: true }),
    "ZREVRANK key member ...": rankCommand({ isReversed: true }),
    "ZSCORE key member": ({ db }, key, member) => {
      const score = db.getSortedSet(key)?.get(member);
      return score === undefined ? null : scoreReply(score);
    },
  },
  writes: {
    "ZADD key score member ...": add,
    "ZINCRBY key increment member": ({ db }, key, by, member) => {
      const score = parseDouble(by) + (db.getSortedSet(key)?.get(member) ?? 0);
      setScore(db, key, member, score);
      return scoreReply(score);
    },
    "ZPOPMAX key ...": popCommand("highest"),
    "ZPOPMIN key ...": popCommand("lowest"),
    "ZREM key member ...": ({ db }, key, ...members) => remove(db, key, members),
    "ZREMRANGEBYSCORE key min max": ({ db }, key, min, max) =>
      remove(db, key, namesOf(membersInScoreRange(db, key, min, max))),
  },
};
