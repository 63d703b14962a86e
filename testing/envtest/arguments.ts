/** Reads a command line as kube-apiserver does. Source: spf13/pflag flag.go, errors.go. */
import { parseDuration } from "../../api/kinds/time.js";
import { FLAGS } from "../../server/http/flags.js";
import { parsePortRange } from "./port-range.js";

/** The values of each flag, in their order; a flag can be repeated. */
export type EnvtestFlags = ReadonlyMap<string, readonly string[]>;

/** Thrown for an invalid command line. */
export class ArgumentError extends Error {}

/** Matches the names of floating-point flags. */
const FLOAT_FLAGS = /^goaway-chance$|-throttle-qps$/;

/** Returns an error message if a flag's value is invalid. The flag's type is inferred from its default value. */
function validateValue(name: string, value: string): string | undefined {
  const defaultValue = FLAGS[name];
  if (defaultValue === "true" || defaultValue === "false")
    return /^(1|t|T|TRUE|true|True|0|f|F|FALSE|false|False)$/.test(value)
      ? undefined
      : `strconv.ParseBool: parsing ${JSON.stringify(value)}: invalid syntax`;
  if (/^\d+$/.test(defaultValue) && !FLOAT_FLAGS.test(name))
    return /^[-+]?\d+$/.test(value) ? undefined : `strconv.ParseInt: parsing ${JSON.stringify(value)}: invalid syntax`;
  try {
    if (name === "service-node-port-range") parsePortRange(value);
    else if (/^(\d+(h|m|s))+$/.test(defaultValue)) parseDuration(value);
  } catch (error) {
    return (error as Error).message;
  }
}

/** Parses the command line, treating `--help` as an ordinary flag. Throws ArgumentError. */
export function readArguments(args: readonly string[]): EnvtestFlags {
  const flags = new Map<string, string[]>();
  const positionals: string[] = [];
  const rest = [...args];
  const setFlag = (name: string, value: string, displayName = `--${name}`): void => {
    const cause = validateValue(name, value);
    if (cause)
      throw new ArgumentError(
        `invalid argument ${JSON.stringify(value)} for ${JSON.stringify(displayName)} flag: ${cause}`,
      );
    flags.set(name, [...(flags.get(name) ?? []), value]);
  };
  for (let arg = rest.shift(); arg !== undefined; arg = rest.shift()) {
    if (arg === "--") {
      positionals.push(...rest.splice(0));
    } else if (arg.startsWith("--")) {
      const [, rawName = "", value] = /^--([^=]*)(?:=(.*))?$/s.exec(arg) ?? [];
      if (rawName === "" || rawName.startsWith("-")) throw new ArgumentError(`bad flag syntax: ${arg}`);
      const name = rawName.replaceAll("_", "-");
      if (!Object.hasOwn(FLAGS, name)) throw new ArgumentError(`unknown flag: --${rawName}`);
      // a boolean flag does not take the next word as its value
      const flagValue = value ?? (isBooleanFlag(name) ? "true" : rest.shift());
      if (flagValue === undefined) throw new ArgumentError(`flag needs an argument: --${rawName}`);
      setFlag(name, flagValue);
    } else if (/^-./.test(arg)) {
      parseShortFlags(arg.slice(1), rest, setFlag);
    } else positionals.push(arg);
  }
  if (positionals.some(Boolean))
    throw new ArgumentError(
      `"kube-apiserver" does not take any arguments, got [${positionals.map((arg) => JSON.stringify(arg)).join(" ")}]`,
    );
  return flags;
}

const isBooleanFlag = (name: string): boolean => FLAGS[name] === "true" || FLAGS[name] === "false";

/** Parses short flags. kube-apiserver has only -v and -h. */
function parseShortFlags(
  letters: string,
  rest: string[],
  setFlag: (name: string, value: string, displayName?: string) => void,
): void {
  if (letters.startsWith("h")) {
    setFlag("help", "true");
    return;
  }
  if (!letters.startsWith("v")) throw new ArgumentError(`unknown shorthand flag: '${letters[0]}' in -${letters}`);
  const value = letters.slice(1).replace(/^=/, "") || rest.shift();
  if (value === undefined) throw new ArgumentError(`flag needs an argument: 'v' in -${letters}`);
  setFlag("v", value, "-v, --v");
}

/** Returns a flag's last value. */
export const getFlagValue = (flags: EnvtestFlags, name: string): string | undefined => flags.get(name)?.at(-1);
/** Returns all values of a repeatable, comma-separated flag. */
export const getFlagList = (flags: EnvtestFlags, name: string): readonly string[] | undefined =>
  flags.get(name)?.flatMap((text) => text.split(",").filter(Boolean));
