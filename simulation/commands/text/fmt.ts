import type { Program } from "../../kernel/program.js";
import { expandNumericOption, parseCount } from "../../lib/command-line/numbers.js";
import { readOptions } from "../../lib/command-line/options.js";
import { BufferedOutput, eachFile, eachLine } from "../../lib/io/bytes.js";

/** Refills the lines to `width`. A blank line or a change of indentation starts a new paragraph. */
async function fillParagraphs(lines: AsyncIterable<string>, width: number, output: BufferedOutput): Promise<void> {
  let line = "";
  let indent = "";
  const flushLine = async (): Promise<void> => {
    if (line !== "") await output.add(`${line}\n`);
    line = "";
  };

  for await (const text of lines) {
    const lineIndent = /^[ \t]*/.exec(text)?.[0] ?? "";
    const words = text.match(/[^ \t]+/g) ?? [];
    if (words.length === 0 || lineIndent !== indent) await flushLine();
    if (words.length === 0) await output.add("\n");
    indent = lineIndent;
    for (const word of words) {
      if (line !== "" && line.length + 1 + word.length > width) await flushLine();
      line = line === "" ? indent + word : `${line} ${word}`;
    }
  }
  await flushLine();
  await output.flush();
}

/** Fills lines with the words of a paragraph, up to a width. */
export const fmt: Program = async (process) => {
  const options = readOptions(expandNumericOption(process.args, "w"), "w,width:");
  const width = parseCount(options.value("w") ?? "75");
  const output = new BufferedOutput(process.stdout);
  return eachFile(process, options.operands, (input) => fillParagraphs(eachLine(process, input), width, output));
};
