import { isYieldDue, type Pausable } from "../../../../api/machinery/work.js";
import type { Process } from "../../../kernel/program.js";
import { CommandError, refuse } from "../../../lib/command-line/options.js";
import { fromBinaryString } from "../../../lib/io/bytes.js";
import { compiledSize, Regex } from "../../../lib/regex/index.js";
import { decodeSedEscapes, parseReplacementParts } from "../../../lib/regex/replace.js";
import { TextScanner } from "../scanner.js";
import type { Action, Jump, SedAddress, SedCommand, SedDialect } from "./script.js";

/** Matches the rest of a bracket expression after `[`, including a leading `]` and classes such as `[:alpha:]`. */
const BRACKET_EXPRESSION_REST = /\^?\]?(?:\[([:.=])[^\]]*\1\]|[^\]])*\]/y;

/** Whether `--posix` leaves the meaning of a command as it is. Its flags and escapes are checked apart. */
function isPortable({ from, to, action: { name } }: SedCommand): boolean {
  if (from?.kind === "step" || (from?.kind === "line" && from.line === 0)) return false;
  if (to && (!["line", "last", "regex"].includes(to.kind) || "=lr".includes(name))) return false;
  return !"aicFQTz".includes(name);
}

/**
 * Parses a sed script into a flat list of commands. A `{` command stores the index of the matching `}`. A branch
 * command (`b`, `t` or `T`) stores the index of the command after its label.
 */
export class ScriptParser extends TextScanner {
  private readonly commands: SedCommand[] = [];
  private readonly labels = new Map<string, number>();
  private readonly openBlocks: Jump[] = [];
  /** The branch commands. Their labels are resolved after the whole script has been read. */
  private readonly branches: { readonly label: string; readonly action: Jump }[] = [];

  constructor(
    source: string,
    private readonly syntax: SedDialect,
    private readonly process: Pick<Process, "allocate">,
  ) {
    super(source);
  }

  *parse(): Pausable<readonly SedCommand[]> {
    if (/(?<!\\)\\c[\\/]/.test(this.source)) refuse("\\c before a backslash or a slash");
    this.skipSeparators();
    while (this.position < this.source.length) {
      this.parseCommand();
      if (isYieldDue()) yield;
      this.skipSeparators();
    }
    if (this.openBlocks.length > 0) throw new CommandError("unmatched '{'");
    if (this.syntax.followsPosix && this.usesExtensions()) refuse("this script in POSIX mode");

    for (const { label, action } of this.branches) {
      const target = label === "" ? this.commands.length : this.labels.get(label);
      if (target !== undefined) action.targetIndex = target;
      else action.error = new CommandError(`can't find label for jump to '${fromBinaryString(label)}'`);
      if (action.error && this.syntax.isGnu) throw action.error;
    }
    return this.commands;
  }

  private usesExtensions(): boolean {
    const { source, commands, syntax } = this;
    // In POSIX mode, a backslash in brackets is an ordinary character.
    if (source.split("]").some((part) => part.includes("[") && part.includes("\\", part.indexOf("[")))) return true;
    const gnuEscape = syntax.extended ? /\\(?!n)[a-z<>`']/i : /\\(?!n)[a-z<>`'+?|]/i;
    return syntax.lacksExtensions && (gnuEscape.test(source) || !commands.every(isPortable));
  }

  private refuseInApplet(feature: string): void {
    if (this.syntax.isApplet) refuse(`what BusyBox makes of ${feature}`);
  }

  private skipSeparators(): void {
    this.match(/[\s;]*/y);
  }

  /** Parses a command with its addresses, or a comment or label. */
  private parseCommand(): void {
    const from = this.parseAddress();
    let to: SedAddress | undefined;
    if (from && this.match(/[ \t]*,[ \t]*/y)) {
      to = this.parseAddress(true);
      if (!to) throw new CommandError("unexpected ','");
    }
    this.match(/[ \t]*/y);
    const isNegated = this.match(/![ \t]*/y) !== "";

    const name = this.source[this.position++];
    if (name === undefined) throw new CommandError("missing command");
    if ((from && "#:}".includes(name)) || (to && "qQ".includes(name)))
      throw new CommandError(`command '${name}' has too many addresses`);
    if (from?.kind === "line" && from.line === 0 && to?.kind !== "regex") refuse("this use of line 0");
    if (name === "#") this.match(/[^\n]*/y);
    else if (name === ":") this.defineLabel(this.match(/[ \t]*[^\s;#]*/y).trim());
    else {
      const action = this.parseAction(name);
      this.trackControlFlow(action);
      this.commands.push({ from, to, isNegated, action, index: this.commands.length });
      // An opening brace needs no terminator, and a, i, c, r and w consume the rest of the line.
      if (!/[{aicrw]/.test(name)) this.expectCommandEnd();
    }
  }

  private defineLabel(label: string): void {
    if (label === "") throw new CommandError('":" lacks a label');
    this.labels.set(label, this.commands.length);
  }

  /** Pairs up the braces of blocks, and reads the label of a branch. */
  private trackControlFlow(action: Action): void {
    if (action.name === "{") this.openBlocks.push(action);
    else if (action.name === "}") {
      const block = this.openBlocks.pop();
      if (!block) throw new CommandError("unexpected '}'");
      block.targetIndex = this.commands.length;
    } else if (action.name === "b" || action.name === "t" || action.name === "T") {
      this.branches.push({ label: this.match(/[ \t]*[^\s;}#]*/y).trim(), action });
      if (this.source[this.position] === "}") this.refuseInApplet("a brace right after a branch");
    }
  }

  /** Reads the end of a command: a semicolon, a newline, a closing brace or a comment. */
  private expectCommandEnd(): void {
    this.match(/[ \t]*(?:\r(?=\n))?/y);
    const next = this.source[this.position];
    if (next === "\r") refuse("a carriage return after a command");
    if (next !== undefined && !/[;\n}#]/.test(next)) throw new CommandError("extra characters after command");
  }

  private parseNumber(): number | undefined {
    const digits = this.match(/\d+/y);
    return digits === "" ? undefined : Number(digits);
  }

  private parseAddress(isRangeEnd = false): SedAddress | undefined {
    if (isRangeEnd && this.match(/\+/y)) return { kind: "more", lines: this.parseNumber() ?? 0 };
    if (isRangeEnd && this.match(/~/y)) return { kind: "multiple", divisor: this.parseNumber() ?? 0 };
    if (this.match(/\$/y)) return { kind: "last" };
    const line = this.parseNumber();
    if (line !== undefined)
      return this.match(/~/y) ? { kind: "step", first: line, step: this.parseNumber() ?? 0 } : { kind: "line", line };
    // A regex address is `/regex/`, or `\cregexc` with any delimiter c.
    if (!this.match(/\/|\\(?=[^\n])/y)) return undefined;
    const delimiter = this.source[this.position - 1] === "/" ? "/" : this.source[this.position++];
    const source = this.readUntil(delimiter, "regex");
    return { kind: "regex", regex: this.compileRegex(source, this.match(/[IM]*/y)) };
  }

  /** Returns undefined for an empty source, which stands for the most recently used regular expression. */
  private compileRegex(source: string, flags: string): Regex | undefined {
    this.process.allocate(compiledSize(source.length));
    if (this.syntax.terminator === "\0" && /m/i.test(flags)) refuse("the flag M with -z");
    if (this.syntax.lacksExtensions && /[im]/i.test(flags)) refuse("the flags I and M with --posix");
    if (source === "" && /[im]/i.test(flags)) throw new CommandError("cannot specify modifiers on empty regexp");
    return source === ""
      ? undefined
      : new Regex(source, { ...this.syntax, ignoreCase: /i/i.test(flags), multiline: /m/i.test(flags) });
  }

  /** Reads up to the next unescaped `delimiter`. In a regular expression, a delimiter inside `[…]` does not count. */
  private readUntil(delimiter: string, content: "regex" | "text"): string {
    if (delimiter === "[" || (delimiter >= "\x80" && this.syntax.hasUtf8Locale)) refuse("this delimiter");
    const isRegex = content === "regex";
    let text = "";
    while (this.position < this.source.length) {
      const char = this.source[this.position++];
      if (char === delimiter) return text;
      if (char === "\\") text += this.readEscape(delimiter, isRegex);
      else if (char === "[" && isRegex) text += char + this.match(BRACKET_EXPRESSION_REST);
      else if (char === "\n" && isRegex) break;
      else text += char;
    }
    throw new CommandError(`unmatched '${fromBinaryString(delimiter)}'`);
  }

  /** Reads the character after a backslash. Only a delimiter that is not a metacharacter loses its backslash. */
  private readEscape(delimiter: string, isRegex: boolean): string {
    const next = this.source[this.position++] ?? "";
    if (next === delimiter && /[a-z]/.test(next)) this.refuseInApplet("an escaped letter that is the delimiter");
    const isMetacharacter = isRegex && /[.*[\]^$]/.test(delimiter);
    return next === delimiter && !isMetacharacter ? delimiter : `\\${next}`;
  }

  private parseAction(name: string): Action {
    switch (name) {
      case "{":
      case "b":
      case "t":
      case "T":
        return { name, targetIndex: 0 };
      case "a":
      case "i":
      case "c":
        return { name, text: this.parseText() };
      case "q":
      case "Q":
        this.match(/[ \t]*/y);
        return { name, code: this.parseNumber() ?? 0 };
      case "r":
      case "w": {
        const file = fromBinaryString(this.match(/[^\n]*/y).trim());
        if (file === "") throw new CommandError("empty filename");
        return { name, file };
      }
      case "s":
        return this.parseSubstitution();
      case "y":
        return this.parseTranslation();
      default:
        if (this.syntax.terminator === "\0" && "=DFlP".includes(name)) refuse(`the command ${name} with -z`);
        if (name === "l") this.refuseInApplet("the command l");
        if (name === "l" && this.match(/[ \t]*\d/y)) refuse("a width for the command l");
        if (/^[}=dDgGhHlnNpPxzF]$/.test(name)) return { name } as Action;
        if ("eRWv".includes(name)) refuse(`the command ${name}`);
        throw new CommandError(`unsupported command ${fromBinaryString(name)}`);
    }
  }

  /** Parses the text argument of `a`, `i` or `c`. A trailing backslash continues it on the next line. */
  private parseText(): string {
    if (/^[ \t]*\\?$/.test(this.source.slice(this.position))) refuse("a, c or i without a text");
    this.match(/[ \t]*(?:\\[ \t]*\n|\\(?=[ \t\\a-zA-Z]))?/y);
    const text = this.match(/(?:[^\\\n]|\\[\s\S])*\\?/y);
    return `${decodeSedEscapes(text.replace(/\\$/, ""))}\n`;
  }

  private parseSubstitution(): Action {
    const delimiter = this.source[this.position++];
    if (delimiter === undefined || delimiter === "\n" || delimiter === "\\")
      throw new CommandError("bad delimiter in substitution expression");
    const source = this.readUntil(delimiter, "regex");
    const replacement = this.readUntil(delimiter, "text");
    const flags = this.match(/(?:[gpiImM]|\d+)*/y);
    const file = this.match(/w[ \t]*\S[^\n]*/y).replace(/^w\s*|\s+$/g, "");
    if (this.match(/e/y)) refuse("the flag e of the command s");
    if (/([gp]).*\1|\d\D+\d|(?<!\d)0+(?!\d)/.test(flags))
      throw new CommandError("bad option in substitution expression");
    if (/[a-zA-Z]/.test(this.source[this.position] ?? ""))
      throw new CommandError("bad option in substitution expression");

    const regex = this.compileRegex(source, flags);
    const parts = parseReplacementParts(replacement);
    const group = Math.max(0, ...parts.map((part) => (typeof part === "object" && "group" in part ? part.group : 0)));
    if (this.syntax.lacksExtensions && group > (regex?.groupCount ?? 0)) refuse(`this \\${group} with --posix`);
    if (regex && group > regex.groupCount) {
      this.refuseInApplet("a reference to a missing group");
      throw new CommandError(`invalid reference \\${group} on s command's right hand side`);
    }
    const nth = Number(/\d+/.exec(flags)?.[0] ?? 1);
    const substitution = { regex, parts, nth, isGlobal: flags.includes("g"), prints: flags.includes("p") };
    return { name: "s", substitution: file ? { ...substitution, file: fromBinaryString(file) } : substitution };
  }

  private parseTranslation(): Action {
    const delimiter = this.source[this.position++] ?? "";
    const sets = [this.readUntil(delimiter, "text"), this.readUntil(delimiter, "text")];
    if (sets.some((set) => /\\[^nrt]/.test(set))) this.refuseInApplet("this escape in the command y");
    const [from, to] = sets.map(decodeSedEscapes);
    if (/[\x80-\xff]/.test(from + to) && this.syntax.hasUtf8Locale) refuse("y with characters outside ASCII");
    if (from.length !== to.length) throw new CommandError("strings for 'y' command are different lengths");
    return { name: "y", map: new Map([...from].map((char, i) => [char, to[i]])) };
  }
}
