/** The type of commands, and functions that parse their arguments. */
import { compileWildcard } from "../../shell/wildcard.js";
import type { RedisKeyspace } from "./keyspace.js";
import { RedisError, type RedisReply } from "./protocol.js";
import type { RedisServer } from "./server.js";
import type { RedisSession } from "./session.js";
import { isRealOption, unsimulatedError } from "./unsimulated.js";

export interface RedisCall {
  /** The database that the client has selected. */
  readonly db: RedisKeyspace;
  readonly server: RedisServer;
  readonly session: RedisSession;
  /**
   * A handler sets this to replace the command that is sent to replicas and the AOF. The replacement must be
   * deterministic, without relative times or random choices.
   */
  propagateAs?: readonly string[];
}

/** A handler's reply, or undefined if the command sends none. */
export type RedisResult = RedisReply | undefined | Promise<RedisReply>;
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

export const syntaxError = (): RedisError => new RedisError("ERR syntax error");

export function parseInteger(text: string, errorMessage = "ERR value is not an integer or out of range"): number {
  const number = Number(text);
  if (/^-?\d+$/.test(text) && Number.isSafeInteger(number)) return number;
  throw new RedisError(errorMessage);
}

export function parseDouble(text: string, errorMessage = "ERR value is not a valid float"): number {
  const isInfinite = /^[+-]?inf(?:inity)?$/i.test(text);
  if (isInfinite) return text.startsWith("-") ? Number.NEGATIVE_INFINITY : Number.POSITIVE_INFINITY;

  const number = Number(text);
  if (text.trim() !== "" && !Number.isNaN(number)) return number;
  throw new RedisError(errorMessage);
}

export const formatFloat = (number: number): string => {
  if (Number.isFinite(number)) return String(number);
  return number > 0 ? "inf" : "-inf";
};

/** Converts an inclusive Redis range to `slice` arguments. Negative numbers count from the end. */
export function toSliceRange(length: number, first: string, last: string): [from: number, to: number] {
  const [from, to] = [first, last].map((text) => {
    const at = parseInteger(text);
    return at < 0 ? at + length : at;
  });
  return [Math.max(0, from), Math.max(0, to + 1)];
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

/**
 * Returns the MATCH filter of a `SCAN`-style command. The cursor is only validated, because mockube returns all matches
 * in the first reply, as the protocol allows.
 */
export function scanFilter(cursor: string, words: readonly string[]): (name: string) => boolean {
  parseInteger(cursor, "ERR invalid cursor");
  return compileWildcard(parseCommandOptions(words, { MATCH: 1, COUNT: 1 }).get("MATCH")?.[0] ?? "*");
}

/** Splits `field value field value` into pairs. */
export function toPairs(words: readonly string[], command: string): [string, string][] {
  if (words.length % 2 !== 0) throw new RedisError(`ERR wrong number of arguments for '${command}' command`);
  return Array.from({ length: words.length / 2 }, (_, i) => [words[2 * i], words[2 * i + 1]]);
}
