import type { Process, ProgramInput } from "../../../kernel/program.js";
import { TextBuilder } from "../../../lib/io/builder.js";
import { Allocation } from "../../../lib/process/memory.js";

/** Collects text, and tracks its strings and brackets to find where JSON values end. */
class JsonStreamBuffer {
  text = new TextBuilder();
  /** Where scanning continues in the next chunk. It is 1 after a backslash at the end. */
  private position = 0;
  private depth = 0;
  private isInString = false;

  /** Adds a chunk, and takes the text through the last newline that is outside every JSON value. It may be empty. */
  takeCompleteLines(text: string): string {
    let end = 0;
    for (; this.position < text.length; this.position++) {
      const char = text[this.position];
      if (this.isInString) this.scanStringCharacter(char);
      else if (char === '"') this.isInString = true;
      else if (char === "{" || char === "[") this.depth++;
      else if (char === "}" || char === "]") this.depth--;
      else if (char === "\n" && this.depth <= 0) end = this.position + 1;
    }
    this.position -= text.length;
    const lines = end === 0 ? "" : this.text.toString() + text.slice(0, end);
    if (end > 0) this.text = new TextBuilder();
    this.text.add(text.slice(end));
    return lines;
  }

  private scanStringCharacter(char: string): void {
    // Skip the character after a backslash.
    if (char === "\\") this.position++;
    else if (char === '"') this.isInString = false;
  }
}

/** Splits the input at the boundaries of JSON values, so that each is handled as soon as it arrives. */
export async function* splitJsonStream(process: Process, input: ProgramInput): AsyncGenerator<string> {
  const decoder = new TextDecoder("utf-8", { ignoreBOM: false });
  const buffer = new JsonStreamBuffer();
  const memory = new Allocation(process);
  for (let bytes = await input.read(); bytes; bytes = await input.read()) {
    const lines = buffer.takeCompleteLines(decoder.decode(bytes, { stream: true }));
    memory.resize(lines.length + buffer.text.length);
    if (lines !== "") yield lines;
  }
  memory.free();

  const rest = buffer.text.toString() + decoder.decode();
  if (rest !== "") yield rest;
}
