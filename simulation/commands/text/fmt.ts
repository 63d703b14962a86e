import type { Program } from "../../kernel/program.js";
import { expandNumericOption, parseCount } from "../../lib/command-line/numbers.js";
import { readOptions, refuse } from "../../lib/command-line/options.js";
import { BufferedOutput, eachFile, eachShortLine } from "../../lib/io/bytes.js";

const TRAILING_BLANKS = /(?<![ \t])[ \t]+$/;
/** Once fmt has read a tab, it rewrites these: two spaces before a tab stop, and a tab that is no indentation. */
const RETABBED = /^\t*(?:[^\t]{8})*[^\t]{6} {2}|[^\t]\t/;

/**
 * Joins the lines of each paragraph, which ends at a blank line or a change of indentation. GNU's fmt weighs all ways
 * to break a paragraph, so the result is certain only if all of its words fit on one line, or no two of them do.
 */
async function fillParagraphs(lines: AsyncIterable<string>, width: number, output: BufferedOutput): Promise<void> {
  let line = "";
  let indent = "";
  let hasTabs = false;
  let layout: "joined" | "broken" | undefined;
  const flushLine = async (): Promise<void> => {
    if (hasTabs && RETABBED.test(line.trimEnd())) refuse("converting between spaces and tabs");
    if (line !== "") await output.add(`${line.replace(TRAILING_BLANKS, "")}\n`);
    line = "";
  };
  const addWord = async (word: string): Promise<void> => {
    const fits = (line + word.replace(TRAILING_BLANKS, "")).replaceAll("\t", " ".repeat(8)).length < width;
    if (line !== "" && layout === (fits ? "broken" : "joined")) refuse("choosing where to break a paragraph");
    if (line === "") layout = undefined;
    else layout = fits ? "joined" : "broken";
    if (!fits) await flushLine();
    line = (line || indent) + word;
  };

  for await (const text of lines) {
    const lineIndent = /^[ \t]*/.exec(text)?.[0] ?? "";
    // A word keeps the blanks after it. The end of a line counts as one space, or as two after a sentence.
    const spaced = `${text.replace(TRAILING_BLANKS, "")} `.replace(/[.?!][)\]"']* $/, "$& ");
    hasTabs ||= text.includes("\t");
    if (spaced === " " || lineIndent !== indent) await flushLine();
    if (spaced === " ") await output.add("\n");
    indent = lineIndent;
    for (const word of spaced.match(/[^ \t]+[ \t]*/g) ?? []) await addWord(word);
  }
  await flushLine();
  await output.flush();
}

/** Fills lines with the words of a paragraph, up to a width. */
export const fmt: Program = async (process) => {
  const options = readOptions(expandNumericOption(process.args, "w"), "w,width:");
  const width = parseCount(options.value("w") ?? "75");
  const output = new BufferedOutput(process.stdout);
  return eachFile(process, options.operands, (input) => fillParagraphs(eachShortLine(process, input), width, output));
};
