/** The type of commands, and functions that parse their arguments. */

import type { BlockedClients } from "./blocked-clients.js";
import type { ClusterBus } from "./cluster/bus.js";
import type { RedisKeyspace } from "./keyspace.js";
import type { ReplicationHost, ReplicationLink } from "./master-link.js";
import { fitsInt64, parseInteger } from "./numbers.js";
import { compileKeyPattern } from "./pattern.js";
import { arityError, RedisError, type RedisResult, syntaxError } from "./protocol.js";
import type { RedisSession } from "./session.js";
import { isRealOption, unsimulatedError } from "./unsimulated.js";

/** What commands need of their server. */
export interface CommandHost extends ReplicationHost {
  readonly masterLink: ReplicationLink;
  readonly cluster: ClusterBus | undefined;
  readonly blockedClients: BlockedClients;
  readonly sessions: ReadonlySet<RedisSession>;
  readonly totalConnections: number;
  totalCommandsReceived: number;
  readonly knownCommandCount: number;
  run(session: RedisSession, argv: readonly string[]): RedisResult;
  propagate(db: number, words: readonly string[]): void;
  propagateTogether<T>(session: RedisSession, transaction: () => T): T;
}

export interface RedisCall {
  /** The database that the client has selected. */
  readonly db: RedisKeyspace;
  readonly server: CommandHost;
  readonly session: RedisSession;
  /**
   * A handler sets this to replace the command that is sent to replicas and the AOF. The replacement must be
   * deterministic, without relative times or random choices. It is sent even if no data has changed.
   */
  propagateAs?: readonly string[];
}

export type RedisHandler = (call: RedisCall, ...words: string[]) => RedisResult;

/**
 * Command handlers, keyed by a usage string such as `"SET key value ..."`, where `...` allows any further arguments.
 */
type RedisHandlers = Readonly<Record<string, RedisHandler>>;

export interface CommandGroup {
  readonly reads?: RedisHandlers;
  /** Commands that change data. Replicas accept them only from their master. */
  readonly writes?: RedisHandlers;
  /** Commands that need no password. */
  readonly open?: RedisHandlers;
}

export interface RedisCommand {
  readonly name: string;
  /** The minimum and maximum numbers of arguments. */
  readonly minArgs: number;
  readonly maxArgs: number;
  readonly kind: keyof CommandGroup;
  /** Whether the command's first argument is a key. */
  readonly hasKey: boolean;
  readonly run: RedisHandler;
}

const KEY_PARAMETER = /^(?:key|source|destination)$/;

function commandFromUsage(usage: string, kind: keyof CommandGroup, run: RedisHandler): RedisCommand {
  const [name, ...words] = usage.split(" ");
  const isVariadic = words.at(-1) === "...";
  const minArgs = isVariadic ? words.length - 1 : words.length;
  return {
    name,
    minArgs,
    maxArgs: isVariadic ? Number.POSITIVE_INFINITY : minArgs,
    kind,
    hasKey: KEY_PARAMETER.test(words[0] ?? ""),
    run,
  };
}

export function buildCommandTable(groups: readonly CommandGroup[]): ReadonlyMap<string, RedisCommand> {
  const commands = new Map<string, RedisCommand>();
  for (const group of groups) {
    for (const kind of ["reads", "writes", "open"] as const) {
      for (const [usage, run] of Object.entries(group[kind] ?? {})) {
        const command = commandFromUsage(usage, kind, run);
        commands.set(command.name, command);
      }
    }
  }
  return commands;
}

export const expiryError = (command: string): RedisError =>
  new RedisError(`ERR invalid expire time in '${command}' command`);

/** Returns the time that is `count` units after `start`, in milliseconds. */
export function toExpiryTime(count: bigint, unitMs: number, start: number, command: string): number {
  const duration = count * BigInt(unitMs);
  const time = duration + BigInt(Math.floor(start));
  if (!fitsInt64(duration) || !fitsInt64(time)) throw expiryError(command);
  if (time > Number.MAX_SAFE_INTEGER) throw unsimulatedError("an expiry time beyond 2^53 milliseconds");
  return Number(time);
}

/**
 * Parses an inclusive range, in which negative numbers count from the end. The result converts it to `slice` arguments
 * for a length.
 */
export function parseIndexRange(first: string, last: string): (length: number) => [from: number, to: number] {
  const indexes = [parseInteger(first), parseInteger(last)];
  return (length) => {
    const [from, to] = indexes.map((index) => (index < 0 ? index + length : index));
    return [Math.max(0, from), Math.max(0, to + 1)];
  };
}

/**
 * Parses the options after a command's fixed arguments. `arities` maps each option to its number of values. Throws a
 * syntax error for an unknown option.
 */
export function parseCommandOptions(
  words: readonly string[],
  arities: Readonly<Record<string, number>>,
): ReadonlyMap<string, readonly string[]> {
  const found = new Map<string, readonly string[]>();
  for (let i = 0; i < words.length; i++) {
    const name = words[i].toUpperCase();
    if (!Object.hasOwn(arities, name))
      throw isRealOption(name) ? unsimulatedError(`the option ${name}`) : syntaxError();

    const valueCount = arities[name];
    if (i + valueCount >= words.length) throw syntaxError();
    found.set(name, words.slice(i + 1, i + 1 + valueCount));
    i += valueCount;
  }
  return found;
}

/** A cursor is only validated, because mockube returns all matches in the first reply, as the protocol allows. */
export function assertCursor(cursor: string): void {
  if (!/^\d+$/.test(cursor)) throw new RedisError("ERR invalid cursor");
}

/** Parses the options of a `SCAN`-style command. */
export function parseScanOptions(
  words: readonly string[],
  extraArities: Readonly<Record<string, number>> = {},
): { isSelected: (name: string) => boolean; type: string | undefined } {
  const options = parseCommandOptions(words, { MATCH: 1, COUNT: 1, ...extraArities });
  if (parseInteger(options.get("COUNT")?.[0] ?? "1") < 1) throw syntaxError();
  return { isSelected: compileKeyPattern(options.get("MATCH")?.[0]), type: options.get("TYPE")?.[0].toLowerCase() };
}

/** Splits `field value field value` into pairs. */
export function toPairs(words: readonly string[], command: string): [string, string][] {
  if (words.length % 2 !== 0) throw arityError(command);
  return Array.from({ length: words.length / 2 }, (_, i) => [words[2 * i], words[2 * i + 1]]);
}
