/** Reads a command line as kube-apiserver does. Source: spf13/pflag flag.go, errors.go. */

import { APISERVER_FLAGS } from "../../api/kinds/releases/apiserver-flags.js";
import { getRelease, valuesInRelease } from "../../api/kinds/releases/index.js";
import { parseDuration } from "../../api/kinds/time.js";
import { parsePortRange } from "./port-range.js";

/** The values of each flag, in their order; a flag can be repeated. */
export type EnvtestFlags = ReadonlyMap<string, readonly string[]>;

/** Thrown for an invalid command line. */
export class ArgumentError extends Error {}

/** Matches the names of floating-point flags. */
const FLOAT_FLAGS = /^goaway-chance$|-throttle-qps$/;
/** Matches the values that Go's strconv.ParseBool accepts. */
const GO_BOOLEAN = /^(1|t|T|TRUE|true|True|0|f|F|FALSE|false|False)$/;
/** Matches a default value that is a duration, such as `1h0m0s`. */
const DURATION_DEFAULT = /^(\d+(h|m|s))+$/;
/** Captures the name and the optional value of `--name=value`. */
const LONG_FLAG = /^--([^=]*)(?:=(.*))?$/s;

type FlagDefaults = Readonly<Record<string, string>>;

/** Returns the flags of a version's kube-apiserver, with their defaults. */
export const getFlagDefaults = (version?: string): FlagDefaults =>
  valuesInRelease(APISERVER_FLAGS, getRelease(version));

const isBooleanFlag = (defaultValue: string): boolean => defaultValue === "true" || defaultValue === "false";

/** Returns an error message if a flag's value is invalid. The flag's type is inferred from its default value. */
function validateValue(name: string, value: string, defaultValue: string): string | undefined {
  if (isBooleanFlag(defaultValue))
    return GO_BOOLEAN.test(value) ? undefined : `strconv.ParseBool: parsing ${JSON.stringify(value)}: invalid syntax`;

  const isIntegerFlag = /^\d+$/.test(defaultValue) && !FLOAT_FLAGS.test(name);
  if (isIntegerFlag)
    return /^[-+]?\d+$/.test(value) ? undefined : `strconv.ParseInt: parsing ${JSON.stringify(value)}: invalid syntax`;

  try {
    if (name === "service-node-port-range") parsePortRange(value);
    else if (DURATION_DEFAULT.test(defaultValue)) parseDuration(value);
  } catch (error) {
    return (error as Error).message;
  }
}

interface ParsedEnvtestFlag {
  readonly name: string;
  readonly value: string;
  /** The flag's name in error messages. Default: `--name`. */
  readonly displayName?: string;
}

function addFlag(
  flags: Map<string, string[]>,
  { name, value, displayName = `--${name}` }: ParsedEnvtestFlag,
  defaults: FlagDefaults,
): void {
  const cause = validateValue(name, value, defaults[name]);
  if (cause)
    throw new ArgumentError(
      `invalid argument ${JSON.stringify(value)} for ${JSON.stringify(displayName)} flag: ${cause}`,
    );
  flags.set(name, [...(flags.get(name) ?? []), value]);
}

/** Parses the command line, treating `--help` as an ordinary flag. Throws ArgumentError. */
export function readArguments(args: readonly string[], version?: string): EnvtestFlags {
  const defaults = getFlagDefaults(version);
  const flags = new Map<string, string[]>();
  const positionals: string[] = [];
  const rest = [...args];
  for (let arg = rest.shift(); arg !== undefined; arg = rest.shift()) {
    if (arg === "--") positionals.push(...rest.splice(0));
    else if (arg.startsWith("--")) addFlag(flags, parseLongFlag(arg, rest, defaults), defaults);
    else if (/^-./.test(arg)) addFlag(flags, parseShortFlag(arg.slice(1), rest), defaults);
    else positionals.push(arg);
  }

  if (positionals.some(Boolean))
    throw new ArgumentError(
      `"kube-apiserver" does not take any arguments, got [${positionals.map((arg) => JSON.stringify(arg)).join(" ")}]`,
    );
  return flags;
}

/** Parses a long flag. If its value is a separate word, removes that word from `rest`. */
function parseLongFlag(arg: string, rest: string[], defaults: FlagDefaults): ParsedEnvtestFlag {
  const [, rawName = "", inlineValue] = LONG_FLAG.exec(arg) ?? [];
  if (rawName === "" || rawName.startsWith("-")) throw new ArgumentError(`bad flag syntax: ${arg}`);
  const name = rawName.replaceAll("_", "-");
  if (!Object.hasOwn(defaults, name)) throw new ArgumentError(`unknown flag: --${rawName}`);

  // A boolean flag does not take the next word as its value.
  const value = inlineValue ?? (isBooleanFlag(defaults[name]) ? "true" : rest.shift());
  if (value === undefined) throw new ArgumentError(`flag needs an argument: --${rawName}`);
  return { name, value };
}

/** Like `parseLongFlag`, for the letters after a single dash. kube-apiserver has only -v and -h. */
function parseShortFlag(letters: string, rest: string[]): ParsedEnvtestFlag {
  if (letters.startsWith("h")) return { name: "help", value: "true" };
  if (!letters.startsWith("v")) throw new ArgumentError(`unknown shorthand flag: '${letters[0]}' in -${letters}`);
  const value = letters.slice(1).replace(/^=/, "") || rest.shift();
  if (value === undefined) throw new ArgumentError(`flag needs an argument: 'v' in -${letters}`);
  return { name: "v", value, displayName: "-v, --v" };
}

/** Returns a flag's last value. */
export const getFlagValue = (flags: EnvtestFlags, name: string): string | undefined => flags.get(name)?.at(-1);
/** Returns all values of a repeatable, comma-separated flag. */
export const getFlagList = (flags: EnvtestFlags, name: string): readonly string[] | undefined =>
  flags.get(name)?.flatMap((text) => text.split(",").filter(Boolean));

export const getAuthorizationModes = (flags: EnvtestFlags): readonly string[] =>
  getFlagList(flags, "authorization-mode") ?? ["AlwaysAllow"];

/** Whether the value of a boolean flag is true. Source: strconv.ParseBool. */
export const isTrue = (value: string): boolean => /^(1|t|true)$/i.test(value.trim());
