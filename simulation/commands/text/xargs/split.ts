import type { Process, ProgramInput } from "../../../kernel/program.js";
import { UsageError } from "../../../lib/command-line/options.js";
import { fromBytes, lineBatches } from "../../../lib/io/bytes.js";
import { readChunks } from "../../../lib/io/streams.js";

/** The longest command line, as in busybox. */
export const MAX_COMMAND_LENGTH = 32 * 1024;

export interface XargsWord {
  readonly text: string;
  /** The word is the last one on its line. */
  readonly endsLine: boolean;
}

class XargsWordSplitter {
  /** The word that is being read. */
  private word: string | undefined;
  private quote: string | undefined;
  private isEscaped = false;

  /** Yields the words that end in this part of the input. */
  *split(text: string): Generator<XargsWord> {
    for (const char of text) {
      const isSeparator = !this.isEscaped && !this.quote && (char === " " || char === "\t" || char === "\n");
      if (!isSeparator) this.read(char);
      // A line that ends with a blank continues on the next one. Source: POSIX, xargs -L.
      else yield* this.endWord(char === "\n");
    }
  }

  *endWord(endsLine: boolean): Generator<XargsWord> {
    if (this.quote) throw this.unmatchedQuoteError();
    const text = this.word;
    this.word = undefined;
    if (text !== undefined) yield { text, endsLine };
  }

  private read(char: string): void {
    if (this.quote && char === "\n") throw this.unmatchedQuoteError();
    const isLiteral = this.isEscaped || (this.quote ? char !== this.quote : !`"'\\`.includes(char));
    this.word = (this.word ?? "") + (isLiteral ? char : "");
    if (this.word.length > MAX_COMMAND_LENGTH) throw new UsageError("argument line too long");
    this.isEscaped = !isLiteral && char === "\\";
    if (!isLiteral && !this.isEscaped) this.quote = this.quote ? undefined : char;
  }

  private unmatchedQuoteError(): UsageError {
    return new UsageError(`unmatched ${this.quote === "'" ? "single" : "double"} quote`);
  }
}

/** Splits the input into words at whitespace, respecting quotes and backslash escapes. Throws UsageError. */
export async function* splitWords(input: ProgramInput): AsyncGenerator<XargsWord> {
  const splitter = new XargsWordSplitter();
  for await (const bytes of readChunks(input)) yield* splitter.split(fromBytes(bytes));
  yield* splitter.endWord(true);
}

/** Splits the input into lines, or at another character. */
export async function* splitAtDelimiter(process: Process, input: ProgramInput, end: string): AsyncGenerator<XargsWord> {
  for await (const { lines } of lineBatches(process, input, end))
    for (const text of lines) yield { text, endsLine: true };
}
