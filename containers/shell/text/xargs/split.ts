import type { Process, ProgramInput } from "../../../program.js";
import { UsageError } from "../../options.js";
import { lineBatches } from "../bytes.js";

export interface XargsWord {
  readonly text: string;
  /** The word is the last one on its line. */
  readonly endsLine: boolean;
}

/** Splits the input into words at spaces, with quotes and backslashes. Throws UsageError. */
export async function* splitWords(process: Process, input: ProgramInput): AsyncGenerator<XargsWord> {
  let text = "";
  let isWord = false;
  let quote = "";
  for await (const { lines } of lineBatches(process, input))
    for (const line of lines) {
      const words: string[] = [];
      let joins = false;
      for (let index = 0; index < line.length; index++) {
        const char = line[index];
        if (quote !== "") {
          if (char === quote) quote = "";
          else text += char;
        } else if (char === '"' || char === "'") {
          quote = char;
          isWord = true;
        } else if (char === "\\") {
          joins = index + 1 === line.length;
          text += joins ? "\n" : line[++index];
          isWord = true;
        } else if (char === " " || char === "\t") {
          if (isWord) words.push(text);
          [text, isWord] = ["", false];
        } else {
          text += char;
          isWord = true;
        }
      }
      if (quote !== "") throw new UsageError(`unmatched ${quote === "'" ? "single" : "double"} quote`);
      if (!joins) {
        if (isWord) words.push(text);
        [text, isWord] = ["", false];
      }
      for (const [i, word] of words.entries()) yield { text: word, endsLine: i === words.length - 1 && !joins };
    }
  if (isWord) yield { text, endsLine: true };
}

/** Splits the input into lines, or at another character. */
export async function* splitAtDelimiter(process: Process, input: ProgramInput, end: string): AsyncGenerator<XargsWord> {
  for await (const { lines } of lineBatches(process, input, end))
    for (const text of lines) yield { text, endsLine: true };
}
