import { isYieldDue, type Pausable } from "../../../../api/machinery/work.js";
import type { Process } from "../../../kernel/program.js";
import { CommandError } from "../../../lib/command-line/options.js";
import { fromBinaryString } from "../../../lib/io/bytes.js";
import { compiledSize, Regex, type RegexSyntax } from "../../../lib/regex/index.js";
import { decodeSedEscapes, parseReplacementParts } from "../../../lib/regex/replace.js";
import { TextScanner } from "../scanner.js";
import type { Action, Jump, SedAddress, SedCommand } from "./script.js";

/** Matches the rest of a bracket expression after `[`, including a leading `]` and classes such as `[:alpha:]`. */
const BRACKET_EXPRESSION_REST = /\^?\]?(?:\[([:.=])[^\]]*\1\]|[^\]])*\]/y;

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
    private readonly syntax: RegexSyntax,
    private readonly process: Pick<Process, "allocate">,
  ) {
    super(source);
  }

  *parse(): Pausable<readonly SedCommand[]> {
    this.skipSeparators();
    while (this.position < this.source.length) {
      this.parseCommand();
      if (isYieldDue()) yield;
      this.skipSeparators();
    }
    if (this.openBlocks.length > 0) throw new CommandError("unmatched '{'");

    for (const { label, action } of this.branches) {
      const target = label === "" ? this.commands.length : this.labels.get(label);
      if (target === undefined) throw new CommandError(`can't find label for jump to '${fromBinaryString(label)}'`);
      action.targetIndex = target;
    }
    return this.commands;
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
    const isNegated = this.match(/(?:![ \t]*)+/y) !== "";

    const name = this.source[this.position++];
    if (name === undefined) throw new CommandError("missing command");
    if (name === "#") this.match(/[^\n]*/y);
    else if (name === ":") this.labels.set(this.match(/[ \t]*[^\s;]*/y).trim(), this.commands.length);
    else {
      const action = this.parseAction(name);
      this.trackControlFlow(action);
      this.commands.push({ from, to, isNegated, action, index: this.commands.length });
      // Braces need no terminator, and a, i, c, r and w consume the rest of the line.
      if (!/[{}aicrw]/.test(name)) this.expectCommandEnd();
    }
  }

  /** Pairs up the braces of blocks, and reads the label of a branch. */
  private trackControlFlow(action: Action): void {
    if (action.name === "{") this.openBlocks.push(action);
    else if (action.name === "}") {
      const block = this.openBlocks.pop();
      if (!block) throw new CommandError("unexpected '}'");
      block.targetIndex = this.commands.length;
    } else if (action.name === "b" || action.name === "t" || action.name === "T")
      this.branches.push({ label: this.match(/[ \t]*[^\s;}]*/y).trim(), action });
  }

  /** Reads the end of a command: a semicolon, a newline, a closing brace or a comment. */
  private expectCommandEnd(): void {
    this.match(/[ \t]*/y);
    const next = this.source[this.position];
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
    return source === ""
      ? undefined
      : new Regex(source, { ...this.syntax, ignoreCase: /i/i.test(flags), multiline: /m/i.test(flags) });
  }

  /** Reads up to the next unescaped `delimiter`. In a regular expression, a delimiter inside `[…]` does not count. */
  private readUntil(delimiter: string, content: "regex" | "text"): string {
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
        if (/^[}=dDgGhHlnNpPxzF]$/.test(name)) return { name } as Action;
        throw new CommandError(`unsupported command ${fromBinaryString(name)}`);
    }
  }

  /** Parses the text argument of `a`, `i` or `c`. A trailing backslash continues it on the next line. */
  private parseText(): string {
    this.match(/[ \t]*(?:\\[ \t]*\n|\\(?=[ \t]))?/y);
    const text = this.match(/(?:[^\\\n]|\\[\s\S])*\\?/y);
    return `${decodeSedEscapes(text.replace(/^\\(?=[a-zA-Z])/, "").replace(/\\$/, ""))}\n`;
  }

  private parseSubstitution(): Action {
    const delimiter = this.source[this.position++];
    if (delimiter === undefined || delimiter === "\n" || delimiter === "\\")
      throw new CommandError("bad delimiter in substitution expression");
    const source = this.readUntil(delimiter, "regex");
    const replacement = this.readUntil(delimiter, "text");
    const flags = this.match(/(?:[gpiImM]|\d+)*/y);
    const file = this.match(/w[^\n]*/y)
      .slice(1)
      .trim();
    if (/[a-zA-Z]/.test(this.source[this.position] ?? ""))
      throw new CommandError("bad option in substitution expression");

    const regex = this.compileRegex(source, flags);
    const parts = parseReplacementParts(replacement);
    const highestGroup = Math.max(
      0,
      ...parts.map((part) => (typeof part === "object" && "group" in part ? part.group : 0)),
    );
    if (regex && highestGroup > regex.groupCount)
      throw new CommandError(`invalid reference \\${highestGroup} on s command's right hand side`);
    const nth = Number(/\d+/.exec(flags)?.[0] ?? 1);
    return {
      name: "s",
      substitution: {
        regex,
        parts,
        isGlobal: flags.includes("g"),
        nth,
        prints: flags.includes("p"),
        ...(file && { file: fromBinaryString(file) }),
      },
    };
  }

  private parseTranslation(): Action {
    const delimiter = this.source[this.position++] ?? "";
    const from = decodeSedEscapes(this.readUntil(delimiter, "text"));
    const to = decodeSedEscapes(this.readUntil(delimiter, "text"));
    if (from.length !== to.length) throw new CommandError("strings for 'y' command are different lengths");
    return { name: "y", map: new Map([...from].map((char, i) => [char, to[i]])) };
  }
}
