import type { Process, ProgramInput } from "../../../kernel/program.js";
import { UsageError } from "../../../lib/command-line/options.js";
import { lineBatches } from "../../../lib/io/bytes.js";

/** The longest command line, as in busybox. */
export const MAX_COMMAND_LENGTH = 32 * 1024;

export interface XargsWord {
  readonly text: string;
  /** The word is the last one on its line. */
  readonly endsLine: boolean;
}

class XargsWordSplitter {
  /** The word that is being read. It outlasts a line only if a backslash escapes the line break. */
  unfinishedWord: string | undefined;

  /** Yields the words that end in this line. */
  *splitLine(line: string): Generator<XargsWord> {
    // Only the next word tells that this one is not the last of its line.
    let previous: string | undefined;
    for (let index = 0; index < line.length; index++) {
      const char = line[index];
      if (char === " " || char === "\t") {
        previous = this.takeWord() ?? previous;
        continue;
      }
      if (previous !== undefined) yield { text: previous, endsLine: false };
      previous = undefined;
      if (char === '"' || char === "'") {
        index = this.appendQuoted(line, index);
      } else if (char !== "\\") {
        this.append(char);
      } else if (index + 1 < line.length) {
        index++;
        this.append(line[index]);
      } else {
        // The line ends with a backslash, so the word continues on the next line.
        this.append("\n");
        return;
      }
    }
    const text = this.takeWord() ?? previous;
    if (text !== undefined) yield { text, endsLine: true };
  }

  private append(text: string): void {
    this.unfinishedWord = (this.unfinishedWord ?? "") + text;
    if (this.unfinishedWord.length > MAX_COMMAND_LENGTH) throw new UsageError("argument line too long");
  }

  /** Appends the text between a pair of quotes, and returns the index of the closing quote. */
  private appendQuoted(line: string, openingIndex: number): number {
    const quote = line[openingIndex];
    const closingIndex = line.indexOf(quote, openingIndex + 1);
    if (closingIndex < 0) throw new UsageError(`unmatched ${quote === "'" ? "single" : "double"} quote`);
    this.append(line.slice(openingIndex + 1, closingIndex));
    return closingIndex;
  }

  private takeWord(): string | undefined {
    const word = this.unfinishedWord;
    this.unfinishedWord = undefined;
    return word;
  }
}

/** Splits the input into words at whitespace, respecting quotes and backslash escapes. Throws UsageError. */
export async function* splitWords(process: Process, input: ProgramInput): AsyncGenerator<XargsWord> {
  const splitter = new XargsWordSplitter();
  for await (const { lines } of lineBatches(process, input)) {
    for (const line of lines) yield* splitter.splitLine(line);
  }
  if (splitter.unfinishedWord !== undefined) yield { text: splitter.unfinishedWord, endsLine: true };
}

/** Splits the input into lines, or at another character. */
export async function* splitAtDelimiter(process: Process, input: ProgramInput, end: string): AsyncGenerator<XargsWord> {
  for await (const { lines } of lineBatches(process, input, end))
    for (const text of lines) yield { text, endsLine: true };
}
