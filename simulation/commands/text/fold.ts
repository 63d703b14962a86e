import type { Program } from "../../kernel/program.js";
import { expandNumericOption, parseCount } from "../../lib/command-line/numbers.js";
import { readOptions, UsageError } from "../../lib/command-line/options.js";
import { filterText, type TextFilter } from "../../lib/io/bytes.js";
import { columnAfter } from "./expand.js";

const TAB_WIDTH = 8;

class LineFolder implements TextFilter {
  /** The end of the current output line, which `-s` may still move to the next one. */
  private word = "";
  private hasBlank = false;
  private column = 0;
  private isEmpty = true;

  constructor(
    private readonly width: number,
    private readonly countsBytes: boolean,
    private readonly wrapsAtBlanks: boolean,
  ) {}

  add(text: string): string {
    let output = "";
    for (const char of text) {
      // Each output line takes at least one character.
      while (this.advance(this.column, char) > this.width && !this.isEmpty) output += this.wrap();
      this.column = this.advance(this.column, char);
      this.isEmpty = false;
      this.word += char;
      const isBreak = this.wrapsAtBlanks && (char === " " || char === "\t");
      this.hasBlank ||= isBreak;
      if (isBreak || !this.hasBlank) output += this.takeWord();
    }
    return output;
  }

  endLine(newline: string): string {
    const rest = this.takeWord();
    this.wrap();
    return rest + newline;
  }

  private advance(column: number, char: string): number {
    if (this.countsBytes) return column + 1;
    return char === "\r" ? 0 : columnAfter(column, char, TAB_WIDTH);
  }

  private takeWord(): string {
    const { word } = this;
    this.word = "";
    return word;
  }

  /** Starts a new output line with the unfinished word. */
  private wrap(): string {
    this.column = [...this.word].reduce((column, char) => this.advance(column, char), 0);
    this.isEmpty = this.word === "";
    this.hasBlank = false;
    return `\n${this.takeWord()}`;
  }
}

export const fold: Program = async (process) => {
  const options = readOptions(expandNumericOption(process.args, "w"), "b,bytes s,spaces w,width:");
  const width = parseCount(options.value("w") ?? "80");
  if (width === 0) throw new UsageError("invalid number '0'");
  return filterText(process, options.operands, new LineFolder(width, options.has("b"), options.has("s")));
};
