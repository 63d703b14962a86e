import type { Process, ProgramInput } from "../../../program.js";
import { UsageError } from "../../options.js";
import { lineBatches } from "../bytes.js";

export interface XargsWord {
  readonly text: string;
  /** The word is the last one on its line. */
  readonly endsLine: boolean;
}

class XargsWordSplitter {
  /** The word that is being read. It outlasts a line only if a backslash escapes the line break. */
  unfinishedWord: string | undefined;

  /** Returns the words that end in this line. */
  splitLine(line: string): string[] {
    const words: string[] = [];
    for (let index = 0; index < line.length; index++) {
      const char = line[index];
      if (char === '"' || char === "'") {
        index = this.appendQuoted(line, index);
      } else if (char === " " || char === "\t") {
        this.finishWord(words);
      } else if (char !== "\\") {
        this.append(char);
      } else if (index + 1 < line.length) {
        index++;
        this.append(line[index]);
      } else {
        // The line ends with a backslash, so the word continues on the next line.
        this.append("\n");
        return words;
      }
    }
    this.finishWord(words);
    return words;
  }

  private append(text: string): void {
    this.unfinishedWord = (this.unfinishedWord ?? "") + text;
  }

  /** Appends the text between a pair of quotes, and returns the index of the closing quote. */
  private appendQuoted(line: string, openingIndex: number): number {
    const quote = line[openingIndex];
    const closingIndex = line.indexOf(quote, openingIndex + 1);
    if (closingIndex < 0) throw new UsageError(`unmatched ${quote === "'" ? "single" : "double"} quote`);
    this.append(line.slice(openingIndex + 1, closingIndex));
    return closingIndex;
  }

  private finishWord(words: string[]): void {
    if (this.unfinishedWord !== undefined) words.push(this.unfinishedWord);
    this.unfinishedWord = undefined;
  }
}

/** Splits the input into words at whitespace, respecting quotes and backslash escapes. Throws UsageError. */
export async function* splitWords(process: Process, input: ProgramInput): AsyncGenerator<XargsWord> {
  const splitter = new XargsWordSplitter();
  for await (const { lines } of lineBatches(process, input)) {
    for (const line of lines) {
      const words = splitter.splitLine(line);
      const continuesOnNextLine = splitter.unfinishedWord !== undefined;
      for (const [i, word] of words.entries())
        yield { text: word, endsLine: i === words.length - 1 && !continuesOnNextLine };
    }
  }
  if (splitter.unfinishedWord !== undefined) yield { text: splitter.unfinishedWord, endsLine: true };
}

/** Splits the input into lines, or at another character. */
export async function* splitAtDelimiter(process: Process, input: ProgramInput, end: string): AsyncGenerator<XargsWord> {
  for await (const { lines } of lineBatches(process, input, end))
    for (const text of lines) yield { text, endsLine: true };
}
