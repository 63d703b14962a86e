import type { Process, ProgramInput } from "../../../kernel/program.js";
import { refuse } from "../../../lib/command-line/options.js";
import { checkUnfinishedLine, fromBytes } from "../../../lib/io/bytes.js";
import { Allocation } from "../../../lib/process/memory.js";
import type { AwkDialect } from "./dialect.js";
import { hasAnchor } from "./record.js";

/** Splits an input into records, by the current value of RS. */
export class RecordReader {
  private text = "";
  private position = 0;
  private isAtEof = false;
  private separator: string | undefined;
  private readonly memory: Allocation;

  constructor(
    private readonly process: Process,
    private readonly input: ProgramInput,
    private readonly dialect: AwkDialect,
  ) {
    this.memory = new Allocation(process);
  }

  /**
   * Returns the next record if it is fully buffered. A one-character separator is literal, a longer one is a regex, and
   * an empty one means blank lines.
   */
  takeBuffered(separator: string): string | undefined {
    if (separator !== this.separator) this.changeSeparator(separator);
    const record = separator.length === 1 ? this.takeUpToCharacter(separator) : this.takeUpToPattern(separator);
    if (record !== undefined) return record;

    // At the end of the input, the remaining text is the last record.
    if (!this.isAtEof || this.position >= this.text.length) return undefined;
    const dropsNewline = separator === "" && !this.dialect.isBusybox && this.text.endsWith("\n");
    return this.sliceRecord(this.text.length - Number(dropsNewline), this.text.length);
  }

  private changeSeparator(separator: string): void {
    if (this.separator === "") refuse("changing an empty RS in the middle of an input");
    if (separator.length > 1 && hasAnchor(separator)) refuse("^ in RS");
    if (separator.length > 1 && this.dialect.isBusybox && this.dialect.toRegex(separator).test(""))
      refuse("an RS that matches the empty string");
    this.separator = separator;
  }

  private takeUpToCharacter(separator: string): string | undefined {
    const end = this.text.indexOf(separator, this.position);
    return end < 0 ? undefined : this.sliceRecord(end, end + 1);
  }

  private takeUpToPattern(separator: string): string | undefined {
    const isParagraph = separator === "";
    if (isParagraph && this.dialect.isBusybox && this.isAtEof && /^\n+$/.test(this.text))
      refuse("an input of blank lines");
    while (isParagraph && this.text[this.position] === "\n") this.position++;
    const rest = this.text.slice(this.position);
    const match = this.dialect.toRegex(isParagraph ? "\n\n+" : separator).find(rest);
    if (!match || match.end <= match.start) return undefined;
    // Ignore a match that reaches the end of the buffer before EOF, because the separator may continue in the next
    // chunk.
    if (match.end >= rest.length && !this.isAtEof) return undefined;
    return this.sliceRecord(this.position + match.start, this.position + match.end);
  }

  async next(separator: string): Promise<string | undefined> {
    for (;;) {
      const record = this.takeBuffered(separator);
      if (record !== undefined || this.isAtEof) {
        this.memory.free();
        return record;
      }
      const bytes = await this.input.read();
      if (!bytes) this.isAtEof = true;
      else {
        this.text = this.text.slice(this.position) + fromBytes(bytes);
        this.position = 0;
        this.memory.resize(this.text.length);
        checkUnfinishedLine(this.process, this.text.length - bytes.length, fromBytes(bytes));
      }
    }
  }

  /** Returns the text up to `end`, and continues reading at `next`. */
  private sliceRecord(end: number, next: number): string {
    const record = this.text.slice(this.position, end);
    this.position = next;
    return record;
  }
}
