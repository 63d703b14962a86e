import { OutOfMemory } from "../../../errors.js";
import type { Process, ProgramInput } from "../../../program.js";
import { Allocation } from "../../memory.js";
import { fromBytes, MAX_VALUE_LENGTH } from "../bytes.js";
import { toRegex } from "./values.js";

/** Splits an input into records, by the current value of RS. */
export class RecordReader {
  private text = "";
  private at = 0;
  private isAtEof = false;
  private readonly memory: Allocation;

  constructor(
    process: Process,
    private readonly input: ProgramInput,
  ) {
    this.memory = new Allocation(process);
  }

  /** The next record, if it has been read already. */
  take(separator: string): string | undefined {
    const { text, at } = this;
    if (separator.length === 1) {
      const end = text.indexOf(separator, at);
      if (end >= 0) return this.cut(end, end + 1);
    } else {
      const isParagraph = separator === "";
      if (isParagraph) while (this.text[this.at] === "\n") this.at++;
      const rest = this.text.slice(this.at);
      const match = toRegex(isParagraph ? "\n\n+" : separator).find(rest);
      // a separator at the end of the buffer may continue in the next chunk
      if (match && match.end > match.start && (match.end < rest.length || this.isAtEof))
        return this.cut(this.at + match.start, this.at + match.end);
    }
    if (!this.isAtEof || this.at >= this.text.length) return undefined;
    const end = separator === "" && this.text.endsWith("\n") ? this.text.length - 1 : this.text.length;
    return this.cut(Math.max(this.at, end), this.text.length);
  }

  async next(separator: string): Promise<string | undefined> {
    for (;;) {
      const record = this.take(separator);
      if (record !== undefined || this.isAtEof) {
        this.memory.free();
        return record;
      }
      const bytes = await this.input.read();
      if (!bytes) this.isAtEof = true;
      else {
        this.text = this.text.slice(this.at) + fromBytes(bytes);
        this.at = 0;
        this.memory.resize(this.text.length);
        if (this.text.length > MAX_VALUE_LENGTH) throw new OutOfMemory();
      }
    }
  }

  private cut(end: number, next: number): string {
    const record = this.text.slice(this.at, end);
    this.at = next;
    return record;
  }
}
