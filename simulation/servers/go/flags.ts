/** Parses command-line flags like github.com/spf13/pflag. */
import { unsimulatedOrUnknown } from "../../kernel/unsimulated.js";

export class FlagError extends Error {}

type GoFlagValue = string | number | boolean;
/** The default value of each flag, by long name. A flag has the type of its default. */
export type Defaults = Readonly<Record<string, GoFlagValue>>;
type GoFlags<T extends Defaults> = {
  readonly [K in keyof T]: T[K] extends boolean ? boolean : T[K] extends number ? number : string;
};

/** Parses a boolean like Go's strconv.ParseBool. Returns undefined if it is invalid. */
function readBoolean(text: string): boolean | undefined {
  if (/^(?:1|t|T|true|True|TRUE)$/.test(text)) return true;
  return /^(?:0|f|F|false|False|FALSE)$/.test(text) ? false : undefined;
}

/** Parses the text given for the flag `name` as the type of the flag's default. Throws FlagError. */
function parseValue(name: string, text: string, defaultValue: GoFlagValue): GoFlagValue {
  const syntaxError = (parser: string): FlagError =>
    new FlagError(`invalid argument "${text}" for "--${name}" flag: ${parser}: parsing "${text}": invalid syntax`);
  if (typeof defaultValue === "boolean") {
    const value = readBoolean(text);
    if (value === undefined) throw syntaxError("strconv.ParseBool");
    return value;
  }
  if (typeof defaultValue === "number") {
    if (!/^-?\d+$/.test(text)) throw syntaxError("strconv.ParseInt");
    return Number(text);
  }
  return text;
}

interface GoFlagArgument {
  /** The flag's long name. Empty for an unknown shorthand. */
  readonly name: string;
  /** The value in `--name=value`, `-n=value` or `-nvalue`. */
  readonly attachedValue: string | undefined;
  /** The flag as it was typed, without a value: `--name` or `-n`. */
  readonly spelling: string;
  /** How the error for a missing value refers to the flag. */
  readonly description: string;
}

function splitFlag(arg: string, shorthands: Readonly<Record<string, string>>): GoFlagArgument {
  if (arg.startsWith("--")) {
    const [name = "", attachedValue] = arg.slice(2).split(/=(.*)/s, 2);
    return { name, attachedValue, spelling: `--${name}`, description: `--${name}` };
  }
  const letter = arg[1];
  return {
    name: shorthands[letter] ?? "",
    attachedValue: arg.length > 2 ? arg.slice(2).replace(/^=/, "") : undefined,
    spelling: `-${letter}`,
    description: `'${letter}' in ${arg}`,
  };
}

/** Parses flags. `shorthands` maps shorthand letters to long names. Throws FlagError. */
export function parseGoFlags<T extends Defaults>(
  args: readonly string[],
  defaults: T,
  shorthands: Readonly<Record<string, string>> = {},
): { flags: GoFlags<T>; rest: string[] } {
  const flags: Record<string, GoFlagValue> = { ...defaults };
  const rest: string[] = [];
  const remaining = [...args];
  while (remaining.length > 0) {
    const arg = remaining.shift() as string;
    if (arg === "--") {
      rest.push(...remaining.splice(0));
      continue;
    }
    if (!arg.startsWith("-") || arg === "-") {
      rest.push(arg);
      continue;
    }

    const { name, attachedValue, spelling, description } = splitFlag(arg, shorthands);
    if (!Object.hasOwn(defaults, name)) throw new FlagError(unsimulatedOrUnknown(`flag ${spelling}`));
    const text = attachedValue ?? (typeof defaults[name] === "boolean" ? "true" : remaining.shift());
    if (text === undefined) throw new FlagError(`flag needs an argument: ${description}`);
    flags[name] = parseValue(name, text, defaults[name]);
  }
  return { flags: flags as GoFlags<T>, rest };
}
