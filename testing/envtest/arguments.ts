/** Reads a command line as kube-apiserver does. Source: spf13/pflag flag.go, errors.go. */
import { parseDuration } from "../../api/kinds/time.js";
import { FLAGS } from "../../server/http/flags.js";
import { parsePortRange } from "./port-range.js";

/** The values of each flag, in their order; a flag can be repeated. */
export type EnvtestFlags = ReadonlyMap<string, readonly string[]>;

/** The command line cannot be read. */
export class ArgumentError extends Error {}

/** Flags whose number may have a fraction. */
const FRACTIONS = /^goaway-chance$|-throttle-qps$/;

/** Validates a flag's value. Its type is inferred from its default. */
function wrong(name: string, value: string): string | undefined {
  const usual = FLAGS[name];
  if (usual === "true" || usual === "false")
    return /^(1|t|T|TRUE|true|True|0|f|F|FALSE|false|False)$/.test(value)
      ? undefined
      : `strconv.ParseBool: parsing ${JSON.stringify(value)}: invalid syntax`;
  if (/^\d+$/.test(usual) && !FRACTIONS.test(name))
    return /^[-+]?\d+$/.test(value) ? undefined : `strconv.ParseInt: parsing ${JSON.stringify(value)}: invalid syntax`;
  try {
    if (name === "service-node-port-range") parsePortRange(value);
    else if (/^(\d+(h|m|s))+$/.test(usual)) parseDuration(value);
  } catch (error) {
    return (error as Error).message;
  }
}

/** Throws ArgumentError. `--help` is treated like other flags. */
export function readArguments(words: readonly string[]): EnvtestFlags {
  const given = new Map<string, string[]>();
  const loose: string[] = [];
  const rest = [...words];
  const take = (name: string, value: string, shown = `--${name}`): void => {
    const cause = wrong(name, value);
    if (cause)
      throw new ArgumentError(`invalid argument ${JSON.stringify(value)} for ${JSON.stringify(shown)} flag: ${cause}`);
    given.set(name, [...(given.get(name) ?? []), value]);
  };
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    if (word === "--") {
      loose.push(...rest.splice(0));
    } else if (word.startsWith("--")) {
      const [, written = "", value] = /^--([^=]*)(?:=(.*))?$/s.exec(word) ?? [];
      if (written === "" || written.startsWith("-")) throw new ArgumentError(`bad flag syntax: ${word}`);
      const name = written.replaceAll("_", "-");
      if (!Object.hasOwn(FLAGS, name)) throw new ArgumentError(`unknown flag: --${written}`);
      // a boolean flag does not take the next word as its value
      const found = value ?? (isSwitch(name) ? "true" : rest.shift());
      if (found === undefined) throw new ArgumentError(`flag needs an argument: --${written}`);
      take(name, found);
    } else if (/^-./.test(word)) {
      readShort(word.slice(1), rest, take);
    } else loose.push(word);
  }
  if (loose.some(Boolean))
    throw new ArgumentError(
      `"kube-apiserver" does not take any arguments, got [${loose.map((word) => JSON.stringify(word)).join(" ")}]`,
    );
  return given;
}

const isSwitch = (name: string): boolean => FLAGS[name] === "true" || FLAGS[name] === "false";

/** Reads short flags. kube-apiserver has only -v and -h. */
function readShort(letters: string, rest: string[], take: (name: string, value: string, shown?: string) => void): void {
  if (letters.startsWith("h")) {
    take("help", "true");
    return;
  }
  if (!letters.startsWith("v")) throw new ArgumentError(`unknown shorthand flag: '${letters[0]}' in -${letters}`);
  const value = letters.slice(1).replace(/^=/, "") || rest.shift();
  if (value === undefined) throw new ArgumentError(`flag needs an argument: 'v' in -${letters}`);
  take("v", value, "-v, --v");
}

/** The last value counts. */
export const getFlagValue = (given: EnvtestFlags, name: string): string | undefined => given.get(name)?.at(-1);
/** All values, each a list with commas. */
export const listOf = (given: EnvtestFlags, name: string): readonly string[] | undefined =>
  given.get(name)?.flatMap((text) => text.split(",").filter(Boolean));
