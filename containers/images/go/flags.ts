/** Parses command-line flags like github.com/spf13/pflag. */
import { unsimulatedOrUnknown } from "../../kernel/unsimulated.js";

export class FlagError extends Error {}

export type Defaults = Readonly<Record<string, string | number | boolean>>;
type GoFlags<T extends Defaults> = {
  readonly [K in keyof T]: T[K] extends boolean ? boolean : T[K] extends number ? number : string;
};

/** Parses a boolean like Go's strconv.ParseBool. Returns undefined if it is invalid. */
function readBoolean(text: string): boolean | undefined {
  if (/^(?:1|t|T|true|True|TRUE)$/.test(text)) return true;
  return /^(?:0|f|F|false|False|FALSE)$/.test(text) ? false : undefined;
}

/** Parses flags. `shorthands` maps shorthand letters to long names. Throws FlagError. */
export function readFlags<T extends Defaults>(
  args: readonly string[],
  defaults: T,
  shorthands: Readonly<Record<string, string>> = {},
): { flags: GoFlags<T>; rest: string[] } {
  const flags: Record<string, string | number | boolean> = { ...defaults };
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
    const isLong = arg.startsWith("--");
    // A value may be attached to its flag, as in `--name=value`, `-n=value` or `-nvalue`.
    const [name = "", attachedValue] = isLong
      ? arg.slice(2).split(/=(.*)/s, 2)
      : [shorthands[arg[1]] ?? "", arg.length > 2 ? arg.slice(2).replace(/^=/, "") : undefined];
    if (!Object.hasOwn(defaults, name))
      throw new FlagError(unsimulatedOrUnknown(`flag ${isLong ? `--${name}` : arg.slice(0, 2)}`));
    const kind = typeof defaults[name];
    const text = attachedValue ?? (kind === "boolean" ? "true" : remaining.shift());
    if (text === undefined)
      throw new FlagError(`flag needs an argument: ${isLong ? `--${name}` : `'${arg[1]}' in ${arg}`}`);
    let value: string | number | boolean | undefined;
    if (kind === "boolean") value = readBoolean(text);
    else if (kind === "number") value = /^-?\d+$/.test(text) ? Number(text) : undefined;
    else value = text;
    if (value === undefined) {
      const parser = kind === "boolean" ? "strconv.ParseBool" : "strconv.ParseInt";
      throw new FlagError(
        `invalid argument "${text}" for "--${name}" flag: ${parser}: parsing "${text}": invalid syntax`,
      );
    }
    flags[name] = value;
  }
  return { flags: flags as GoFlags<T>, rest };
}
