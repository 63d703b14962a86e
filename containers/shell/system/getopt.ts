/** Normalizes a script's options. Source: util-linux, misc-utils/getopt.c, and getopt_long for its errors. */
import type { Program } from "../../program.js";
import { type CommandOptionRule, parseOptionSpec, readOptions, UsageError } from "../options.js";

/**
 * Option rules by name. A rule's `takes` is "" for no argument, ":" for a required one and "::" for an optional one.
 */
type OptionNames = ReadonlyMap<string, CommandOptionRule>;

/** Parses the comma-separated lists of `-l`, such as `help,file:`. */
const longNames = (lists: readonly string[]): OptionNames =>
  parseOptionSpec(lists.join(" ").replace(/,?([^,\s]+)/g, " --$1"));
const quoted = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`;

interface GetoptResult {
  readonly options: readonly string[];
  readonly rest: readonly string[];
  readonly errors: readonly string[];
}

/** Separates options from operands. `quote` quotes each word so that a shell can parse it again. */
function parseArguments(
  words: readonly string[],
  shortOptionSpec: string,
  longOptions: OptionNames,
  quote: (text: string) => string,
): GetoptResult {
  // A leading `+` stops parsing at the first operand. A leading `-` leaves operands in place among the options.
  const [, mode, names] = /^([-+]?)(.*)$/s.exec(shortOptionSpec) ?? [];
  const shortOptions = parseOptionSpec(names);
  const remaining = [...words];
  const options: string[] = [];
  const rest: string[] = [];
  const errors: string[] = [];

  const addLong = (word: string): void => {
    const [typedName = "", value] = word.slice(2).split(/=(.*)/s, 2);
    const matches = longOptions.has(typedName)
      ? [typedName]
      : [...longOptions.keys()].filter((name) => name.startsWith(typedName));
    const [name] = matches;
    if (matches.length > 1)
      errors.push(
        `option '${word}' is ambiguous; possibilities:${matches.map((candidate) => ` '--${candidate}'`).join("")}`,
      );
    else if (name === undefined) errors.push(`unrecognized option '--${typedName}'`);
    else if (longOptions.get(name)?.takes === "") {
      if (value === undefined) options.push(`--${name}`);
      else errors.push(`option '--${name}' doesn't allow an argument`);
    } else {
      const argument = value ?? (longOptions.get(name)?.takes === "::" ? "" : remaining.shift());
      if (argument === undefined) errors.push(`option '--${name}' requires an argument`);
      else options.push(`--${name}`, quote(argument));
    }
  };
  const addShort = (word: string): void => {
    for (let i = 1; i < word.length; i++) {
      const takes = shortOptions.get(word[i])?.takes;
      if (takes === undefined) errors.push(`invalid option -- '${word[i]}'`);
      else if (takes === "") options.push(`-${word[i]}`);
      else {
        const argument = word.slice(i + 1) || (takes === "::" ? "" : remaining.shift());
        if (argument === undefined) errors.push(`option requires an argument -- '${word[i]}'`);
        else options.push(`-${word[i]}`, quote(argument));
        return;
      }
    }
  };

  for (let word = remaining.shift(); word !== undefined; word = remaining.shift()) {
    if (word === "--") rest.push(...remaining.splice(0));
    else if (word.startsWith("--")) addLong(word);
    else if (word.startsWith("-") && word !== "-") addShort(word);
    else if (mode === "-") options.push(quote(word));
    else rest.push(word, ...(mode === "+" ? remaining.splice(0) : []));
  }
  return { options, rest: rest.map(quote), errors };
}

export const getopt: Program = async (process) => {
  const [, first] = process.args;
  // The traditional syntax, `getopt OPTSTRING ARGS…`, prints its output unquoted.
  const isTraditional = first !== undefined && !first.startsWith("-");
  const getoptOptions = readOptions(
    isTraditional ? [] : process.args,
    "+ a,alternative l,longoptions: n,name: o,options: q,quiet Q,quiet-output s,shell: T,test u,unquoted",
  );
  // Exit code 4 tells scripts that this is the enhanced getopt.
  if (getoptOptions.has("T")) return 4;
  const words = isTraditional ? process.args.slice(1) : [...getoptOptions.rest];
  const shortOptionSpec = getoptOptions.value("o") ?? words.shift();
  if (shortOptionSpec === undefined) throw new UsageError("missing optstring argument");
  const isUnquoted = isTraditional || getoptOptions.has("u");
  const { options, rest, errors } = parseArguments(
    words,
    shortOptionSpec,
    longNames(getoptOptions.values("l")),
    isUnquoted ? (text) => text : quoted,
  );
  if (!getoptOptions.has("q"))
    for (const message of errors) await process.stderr.write(`${getoptOptions.value("n") ?? "getopt"}: ${message}\n`);
  if (!getoptOptions.has("Q")) await process.stdout.write(` ${[...options, "--", ...rest].join(" ")}\n`);
  return errors.length > 0 ? 1 : 0;
};
