import type { Process, ProgramInput } from "../../../program.js";
import { UsageError } from "../../options.js";
import { lineBatches } from "../bytes.js";

export interface XargsWord {
  readonly text: string;
  /** The word is the last one on its line. */
  readonly endsLine: boolean;
}

/** Splits the input into words at whitespace, respecting quotes and backslash escapes. Throws UsageError. */
export async function* splitWords(process: Process, input: ProgramInput): AsyncGenerator<XargsWord> {
  let text = "";
  let isInWord = false;
  let quote = "";
  for await (const { lines } of lineBatches(process, input))
    for (const line of lines) {
      const words: string[] = [];
      let continuesOnNextLine = false;
      for (let index = 0; index < line.length; index++) {
        const char = line[index];
        if (quote !== "") {
          if (char === quote) quote = "";
          else text += char;
        } else if (char === '"' || char === "'") {
          quote = char;
          isInWord = true;
        } else if (char === "\\") {
          continuesOnNextLine = index + 1 === line.length;
          text += continuesOnNextLine ? "\n" : line[++index];
          isInWord = true;
        } else if (char === " " || char === "\t") {
          if (isInWord) words.push(text);
          [text, isInWord] = ["", false];
        } else {
          text += char;
          isInWord = true;
        }
      }
      if (quote !== "") throw new UsageError(`unmatched ${quote === "'" ? "single" : "double"} quote`);
      if (!continuesOnNextLine) {
        if (isInWord) words.push(text);
        [text, isInWord] = ["", false];
      }
      for (const [i, word] of words.entries())
        yield { text: word, endsLine: i === words.length - 1 && !continuesOnNextLine };
    }
  if (isInWord) yield { text, endsLine: true };
}

/** Splits the input into lines, or at another character. */
export async function* splitAtDelimiter(process: Process, input: ProgramInput, end: string): AsyncGenerator<XargsWord> {
  for await (const { lines } of lineBatches(process, input, end))
    for (const text of lines) yield { text, endsLine: true };
}
