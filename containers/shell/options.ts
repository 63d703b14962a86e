/** Parses command lines as getopt does. */
import { notSimulatedMessage, unsimulatedOrUnknown } from "../kernel/unsimulated.js";
import { memoize } from "./memoize.js";

/** Ends a command. Its message is printed after the command's name. */
export class CommandError extends Error {}

/** An error in the command line. */
export class UsageError extends CommandError {}

/** Thrown for `--help`, with the options that the simulated command supports. */
export class HelpRequested extends UsageError {
  constructor(readonly lines: readonly string[]) {
    super(notSimulatedMessage("option --help"));
  }
}

/** Parsed options. An option with aliases is looked up by its first name, such as `n` for `n,lines:`. */
export interface CommandOptions {
  has(name: string): boolean;
  /** The last value given. */
  value(name: string): string | undefined;
  /** All values given, in order. */
  values(name: string): readonly string[];
  readonly rest: readonly string[];
}

export interface CommandOptionRule {
  readonly name: string;
  /** `:` for a value, `::` for an optional one. */
  readonly takes: string;
}

/** Parses an option specification (see `readOptions`) into rules, keyed by each name. */
export const parseOptionSpec = memoize((spec): ReadonlyMap<string, CommandOptionRule> => {
  const rules = new Map<string, CommandOptionRule>();
  for (const [, names, takes] of spec.matchAll(/([^\s:+]+)(:*)/g)) {
    // An entry with `--` or commas is one option. Otherwise each letter is an option, and only the last can take a
    // value.
    if (/^--|,/.test(names)) {
      const spellings = names.replace("--", "").split(",");
      for (const name of spellings) rules.set(name, { name: spellings[0], takes });
    } else
      for (const [i, letter] of [...names].entries())
        rules.set(letter, { name: letter, takes: i === names.length - 1 ? takes : "" });
  }
  return rules;
});

/** Formats a help line for each option, such as `-n, --lines VALUE`. */
function formatOptionHelp(rules: ReadonlyMap<string, CommandOptionRule>): readonly string[] {
  const names = new Map<string, string[]>();
  for (const [name, rule] of rules)
    names.set(rule.name, [...(names.get(rule.name) ?? []), name.length > 1 ? `--${name}` : `-${name}`]);
  const values: Readonly<Record<string, string>> = { ":": " VALUE", "::": " [VALUE]" };
  return [...names]
    .map(([canonicalName, spellings]) => spellings.join(", ") + (values[rules.get(canonicalName)?.takes ?? ""] ?? ""))
    .sort((a, b) => a.localeCompare(b));
}

/**
 * Parses options according to `spec`, such as `n,lines: q,quiet,silent --color:: ab`. Commas separate aliases, `:`
 * marks a required value and `::` an optional one, and `ab` declares the flags `-a` and `-b`. A leading `+` stops
 * parsing at the first operand. Throws UsageError.
 */
export function readOptions(args: readonly string[], spec: string): CommandOptions {
  const rules = parseOptionSpec(spec);
  const valuesByName = new Map<string, string[]>();
  const rest: string[] = [];
  const remaining = args.slice(1);
  const recordOption = (
    name: string,
    { name: canonicalName, takes }: CommandOptionRule,
    value: string | undefined,
  ): void => {
    // A flag has an empty value. A required value that is not attached to the option is the next argument.
    let text: string | undefined = "";
    if (takes === "::") text = value ?? "";
    else if (takes !== "") text = value ?? remaining.shift();
    if (text === undefined) throw new UsageError(`option requires an argument -- '${name}'`);
    valuesByName.set(canonicalName, [...(valuesByName.get(canonicalName) ?? []), text]);
  };
  while (remaining.length > 0) {
    const word = remaining.shift() as string;
    if (word === "--") rest.push(...remaining.splice(0));
    else if (word.startsWith("--")) {
      const [name = "", value] = word.slice(2).split(/=(.*)/s, 2);
      const rule = name.length > 1 ? rules.get(name) : undefined;
      if (!rule && name === "help") throw new HelpRequested(formatOptionHelp(rules));
      if (!rule) throw new UsageError(unsimulatedOrUnknown(`option --${name}`));
      recordOption(name, rule, value);
    } else if (word.startsWith("-") && word !== "-") {
      for (let i = 1; i < word.length; i++) {
        const rule = rules.get(word[i]);
        if (!rule) throw new UsageError(unsimulatedOrUnknown(`option -${word[i]}`));
        recordOption(word[i], rule, word.slice(i + 1) || undefined);
        if (rule.takes) break;
      }
    } else {
      rest.push(word);
      if (spec.startsWith("+")) rest.push(...remaining.splice(0));
    }
  }
  return {
    has: (name) => valuesByName.has(name),
    value: (name) => valuesByName.get(name)?.at(-1),
    values: (name) => valuesByName.get(name) ?? [],
    rest,
  };
}
