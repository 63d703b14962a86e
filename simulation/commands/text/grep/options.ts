import { globSource } from "../../../../api/machinery/glob.js";
import { isGnu } from "../../../files/users.js";
import type { Process } from "../../../kernel/program.js";
import { refuseInApplet } from "../../../lib/command-line/applets.js";
import { parseCount } from "../../../lib/command-line/numbers.js";
import { type CommandOptions, readOptions, refuse } from "../../../lib/command-line/options.js";
import { readProgram, toBinaryString } from "../../../lib/io/bytes.js";
import { withRegexLimit } from "../../../lib/regex/index.js";
import { hasGuessedSystem, usesUtf8 } from "../scanner.js";
import { coloursFor, type GrepColours } from "./colours.js";
import { compilePatterns, type GrepPattern } from "./patterns.js";

export interface GrepSearch {
  readonly patterns: readonly GrepPattern[];
  readonly paths: readonly string[];
  /** Whether lines stay unprinted once a file has had a NUL byte. */
  readonly detectsBinaryFiles: boolean;
  /** Whether a line that is not UTF-8 would stay unprinted too. */
  readonly detectsBadEncoding: boolean;
  /** Whether GNU grep sees that no line can be selected, and ends without opening a file. */
  readonly selectsNothing: boolean;
  /** Whether `-H` or `-h` comes last, or undefined without both. */
  readonly showsFileNames: boolean | undefined;
  /** Whether an option is given. */
  hasOption(letter: string): boolean;
  /** The numbers of context lines before and after a match. */
  readonly beforeContext: number;
  readonly afterContext: number;
  /** The number of matching lines after which to stop reading a file (`-m`). */
  readonly maxCount: number;
  readonly colours: GrepColours;
  /** Whether a file found by a recursive search passes `--include` and `--exclude`. */
  includesFile(name: string): boolean;
  /** Whether a folder found by a recursive search passes `--exclude-dir`. */
  entersFolder(name: string): boolean;
}

/** Compiles globs such as `*.yaml` into a test for whether any of them matches a file name. */
async function compileGlobs(process: Process, globs: readonly string[]): Promise<(name: string) => boolean> {
  const sources = globs.map((glob) => globSource(toBinaryString(glob), { matchesSlash: true, hasBrackets: true }));
  const patterns = await compilePatterns(process, sources, { extended: true, matchWhole: "text" });
  return (name) => withRegexLimit(() => patterns.some((pattern) => pattern.test(toBinaryString(name))));
}

/** The last glob that matches a name decides. Without one, a file is searched unless `--include` comes first. */
async function compileFileFilter(process: Process, options: CommandOptions): Promise<(name: string) => boolean> {
  const rules: { readonly includes: boolean; matches(name: string): boolean }[] = [];
  for (const { name, value } of options.sequence("include", "exclude"))
    rules.push({ includes: name === "include", matches: await compileGlobs(process, [value]) });
  return (name) =>
    withRegexLimit(() => rules.findLast(({ matches }) => matches(name)))?.includes ?? !rules[0]?.includes;
}

/** `(?…)` groups other than `(?:…)`, escapes such as `\K` and `\t`, backreferences, and lazy or possessive quantifiers. */
const PERL_ONLY = /\(\?[^:]|\\(?![dws])[a-z\d]|[*+?}][?+]/i;

/** Translates a Perl regex to POSIX extended syntax. Refuses it if POSIX cannot express the pattern. */
function translatePcre(source: string): string {
  // An escaped punctuation mark is an ordinary character in both syntaxes.
  const [unsupported] = PERL_ONLY.exec(source.replace(/\\\W/g, "_")) ?? [];
  if (unsupported) refuse(`the Perl syntax ${unsupported}`);
  const classes: Readonly<Record<string, string>> = { d: "0-9", w: "[:alnum:]_", s: "[:space:]" };
  // Expand `\d`, `\w` and `\s` inside bracket expressions first, because there they need no brackets of their own.
  return source
    .replace(
      /\[(\^?)((?:\\.|[^\]\\])*)\]/g,
      (_, not: string, set: string) => `[${not}${set.replace(/\\([dws])/g, (__, name: string) => classes[name])}]`,
    )
    .replace(/\(\?:/g, "(")
    .replace(/\\([dws])/g, (_, name: string) => `[${classes[name]}]`)
    .replace(/\\([DWS])/g, (_, name: string) => `[^${classes[name.toLowerCase()]}]`);
}

const OPTIONS = `
  H,with-filename h,no-filename n,line-number l,files-with-matches L,files-without-match c,count o,only-matching q,quiet,silent v,invert-match
  s,no-messages r,recursive R,dereference-recursive i,ignore-case w,word-regexp x,line-regexp F,fixed-strings E,extended-regexp G,basic-regexp
  a,text --line-buffered --color,colour:: z,null-data m,max-count: A,after-context: B,before-context: C,context: e,regexp: f,file: --include: --exclude:
  --exclude-dir: yI
`;

/** Returns what a match must cover completely: the line's text (`-x`) or a word (`-w`). */
function requiredExtent(options: CommandOptions): "text" | "word" | undefined {
  if (options.has("x")) return "text";
  return options.has("w") ? "word" : undefined;
}

function refuseAppletQuirks(process: Process, { has }: CommandOptions, patterns: readonly string[]): void {
  if (patterns.includes("") && (has("w") || has("o"))) refuseInApplet(process, "an empty pattern");
  if (patterns.length > 1 && has("o")) refuseInApplet(process, "-o with several patterns");
}

/** Parses the command line. Throws UsageError or RegexError, or SystemError if a pattern file (`-f`) cannot be read. */
export async function parseGrepArgs(process: Process, name: string): Promise<GrepSearch> {
  // `-2` means `-C 2`
  const args = process.args.map((word, i) => (i > 0 ? word.replace(/^-(\d+)$/, "-C$1") : word));
  const isGnuGrep = isGnu(process.files);
  const options = readOptions(args, `${OPTIONS} ${isGnuGrep ? "P,perl-regexp" : ""}`);
  const { lines: sources, operands: paths } = await readProgram(process, options, "no pattern");

  const isFixedString = options.has("F") || name === "fgrep";
  const syntax = {
    isFixedString,
    extended: isFixedString || options.has("P") || options.has("E") || name === "egrep",
    ignoreCase: options.has("i") || options.has("y"),
    isStrict: isGnuGrep && !options.has("P") && !hasGuessedSystem(process),
    matchWhole: requiredExtent(options),
    hasUtf8Locale: usesUtf8(process),
  };
  const detectsBinaryFiles = isGnuGrep && ![...(options.has("I") ? "z" : "azcqlL")].some(options.has);
  if (detectsBinaryFiles && sources.some((source) => source.includes("\0"))) refuse("NUL in a pattern");
  const lines = sources.flatMap((source) => (options.has("P") ? translatePcre(source) : source).split("\n"));
  const dropsBrace = syntax.extended && !isFixedString && !options.has("P") && options.has("o");
  if (dropsBrace && lines.some((line) => /^\(?\{/.test(line))) refuse("-o for a pattern that begins with {");
  refuseAppletQuirks(process, options, lines);
  const matchesAll = lines.length === 1 && lines[0] === "" && !syntax.matchWhole;
  const isHopeless = options.value("m") === "0" || (options.has("v") ? matchesAll : lines.length === 0);
  const context = (letter: string): number => parseCount(options.value(letter) ?? options.value("C") ?? "0");
  const nameOption = options.sequence("H", "h").at(-1);
  const excludedFolders = options.values("exclude-dir").map((glob) => glob.replace(/\/+$/, ""));
  const isExcludedFolder = await compileGlobs(process, excludedFolders);
  return {
    patterns: await compilePatterns(process, lines, syntax),
    paths,
    detectsBinaryFiles,
    detectsBadEncoding: syntax.hasUtf8Locale && ![..."azcqlLo"].some(options.has),
    selectsNothing: isGnuGrep && isHopeless && !options.has("L"),
    showsFileNames: nameOption && nameOption.name === "H",
    hasOption: options.has,
    beforeContext: context("B"),
    afterContext: context("A"),
    colours: coloursFor(process, isGnuGrep ? options.value("color") : undefined),
    maxCount: options.has("m") ? parseCount(options.value("m") as string) : Number.POSITIVE_INFINITY,
    includesFile: await compileFileFilter(process, options),
    entersFolder: (folder) => !isExcludedFolder(folder),
  };
}
