/** Normalizes a script's options. Source: util-linux, misc-utils/getopt.c, and getopt_long for its errors. */

import { singleQuote } from "../../../api/machinery/single-quote.js";
import type { Program } from "../../kernel/program.js";
import { type CommandOptionRule, parseOptionSpec, readOptions, UsageError } from "../../lib/command-line/options.js";

/**
 * Option rules by name. A rule's `valueSpec` is "" for no argument, ":" for a required one and "::" for an optional
 * one.
 */
type OptionNames = ReadonlyMap<string, CommandOptionRule>;

/** Parses the comma-separated lists of `-l`, such as `help,file:`. */
const longNames = (lists: readonly string[]): OptionNames =>
  parseOptionSpec(lists.join(" ").replace(/,?([^,\s]+)/g, " --$1"));

/** Single quotes do not protect `!` and whitespace from a C shell. */
const quotedForCsh = (text: string): string =>
  `'${text
    .replaceAll("\\", "\\\\")
    .replace(/['! \t\v\f\r]/g, "'\\$&'")
    .replaceAll("\n", "\\n")}'`;
const QUOTING_BY_SHELL = new Map(
  Object.entries({ sh: singleQuote, bash: singleQuote, csh: quotedForCsh, tcsh: quotedForCsh }),
);

interface GetoptResult {
  readonly options: readonly string[];
  /** The operands. */
  readonly rest: readonly string[];
  readonly errors: readonly string[];
}

/** Separates options from operands. `quote` quotes each word so that a shell can parse it again. */
class GetoptCommandParser {
  /**
   * The prefix of the short options. `+` stops parsing at the first operand, and `-` leaves operands among the options.
   */
  private readonly mode: string | undefined;
  private readonly shortOptions: OptionNames;
  private readonly remaining: string[];
  private readonly options: string[] = [];
  private readonly errors: string[] = [];

  constructor(
    words: readonly string[],
    shortOptionSpec: string,
    private readonly longOptions: OptionNames,
    private readonly quote: (text: string) => string,
    /** `-a`: a long option may start with one dash. */
    private readonly allowsSingleDash: boolean,
  ) {
    const [, mode, names] = /^([-+]?):?(.*)$/s.exec(shortOptionSpec) ?? [];
    this.mode = mode;
    this.shortOptions = parseOptionSpec(names);
    this.remaining = [...words];
  }

  parse(): GetoptResult {
    const { mode, remaining, options, errors, quote } = this;
    const rest: string[] = [];
    for (let word = remaining.shift(); word !== undefined; word = remaining.shift()) {
      if (word === "--") rest.push(...remaining.splice(0));
      else if (word.startsWith("--")) this.addLong("--", word);
      else if (this.isSingleDashLong(word)) this.addLong("-", word);
      else if (word.startsWith("-") && word !== "-") this.addShort(word);
      else if (mode === "-") options.push(quote(word));
      else rest.push(word, ...(mode === "+" ? remaining.splice(0) : []));
    }
    return { options, rest: rest.map(quote), errors };
  }

  private findLongOptions(typedName: string): string[] {
    const { longOptions } = this;
    return longOptions.has(typedName)
      ? [typedName]
      : [...longOptions.keys()].filter((name) => name.startsWith(typedName));
  }

  /** With `-a`, a known letter is a short option only if it stands alone, or if the word matches no long option. */
  private isSingleDashLong(word: string): boolean {
    if (!this.allowsSingleDash || !/^-./s.test(word)) return false;
    if (!this.shortOptions.has(word[1])) return true;
    return word.length > 2 && this.findLongOptions(word.slice(1).split("=")[0]).length > 0;
  }

  /** Adds an option such as `--file=x`. Its name may be abbreviated. */
  private addLong(dashes: string, word: string): void {
    const { longOptions, options, errors } = this;
    const [typedName = "", value] = word.slice(dashes.length).split(/=(.*)/s, 2);
    const matches = this.findLongOptions(typedName);
    if (matches.length === 0) {
      errors.push(`unrecognized option '${word}'`);
      return;
    }
    if (matches.length > 1) {
      const possibilities = matches.map((candidate) => ` '${dashes}${candidate}'`).join("");
      errors.push(`option '${word}' is ambiguous; possibilities:${possibilities}`);
      return;
    }

    const [name] = matches;
    const takes = longOptions.get(name)?.valueSpec;
    if (takes === "") {
      if (value === undefined) options.push(`--${name}`);
      else errors.push(`option '${dashes}${name}' doesn't allow an argument`);
      return;
    }
    const argument = value ?? this.takeSeparateArgument(takes);
    if (argument === undefined) errors.push(`option '${dashes}${name}' requires an argument`);
    else options.push(`--${name}`, this.quote(argument));
  }

  /** Adds bundled options such as `-abc`. An option with an argument takes the rest of the word. */
  private addShort(word: string): void {
    const { options, errors } = this;
    for (let i = 1; i < word.length; i++) {
      const letter = word[i];
      const takes = this.shortOptions.get(letter)?.valueSpec;
      if (takes === undefined) errors.push(`invalid option -- '${letter}'`);
      else if (takes === "") options.push(`-${letter}`);
      else {
        const argument = word.slice(i + 1) || this.takeSeparateArgument(takes);
        if (argument === undefined) errors.push(`option requires an argument -- '${letter}'`);
        else options.push(`-${letter}`, this.quote(argument));
        return;
      }
    }
  }

  /** Takes the next word as a required argument. An optional argument is empty unless it is attached to its option. */
  private takeSeparateArgument(takes: string | undefined): string | undefined {
    return takes === "::" ? "" : this.remaining.shift();
  }
}

export const getopt: Program = async (process) => {
  const [, first] = process.args;
  // The traditional syntax, `getopt OPTSTRING ARGS…`, prints its output unquoted.
  const isTraditional = first !== undefined && !first.startsWith("-");
  const getoptOptions = readOptions(
    isTraditional ? [] : process.args,
    "+ a,alternative l,longoptions: n,name: o,options: q,quiet Q,quiet-output s,shell: T,test u,unquoted",
  );
  const quoteForShell = QUOTING_BY_SHELL.get(getoptOptions.value("s") ?? "sh");
  if (!quoteForShell) throw new UsageError("unknown shell after -s or --shell argument");
  // Exit code 4 tells scripts that this is the enhanced getopt.
  if (getoptOptions.has("T")) return 4;

  const words = isTraditional ? process.args.slice(1) : [...getoptOptions.operands];
  const shortOptionSpec = getoptOptions.value("o") ?? words.shift();
  if (shortOptionSpec === undefined) throw new UsageError("missing optstring argument");
  const isUnquoted = isTraditional || getoptOptions.has("u");
  const quote = isUnquoted ? (text: string): string => text : quoteForShell;
  const parser = new GetoptCommandParser(
    words,
    shortOptionSpec,
    longNames(getoptOptions.values("l")),
    quote,
    getoptOptions.has("a"),
  );
  const { options, rest, errors } = parser.parse();

  const isQuiet = getoptOptions.has("q") || /^[-+]?:/.test(shortOptionSpec);
  if (!isQuiet) {
    for (const message of errors) await process.stderr.write(`${getoptOptions.value("n") ?? "getopt"}: ${message}\n`);
  }
  if (!getoptOptions.has("Q")) await process.stdout.write(` ${[...options, "--", ...rest].join(" ")}\n`);
  return errors.length > 0 ? 1 : 0;
};
