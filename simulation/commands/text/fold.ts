import type { Program } from "../../kernel/program.js";
import { expandNumericOption, parseCount } from "../../lib/command-line/numbers.js";
import { readOptions } from "../../lib/command-line/options.js";
import { mapLines } from "../../lib/io/bytes.js";

const TAB_WIDTH = 8;

export const fold: Program = async (process) => {
  const options = readOptions(expandNumericOption(process.args, "w"), "b,bytes s,spaces w,width:");
  const width = parseCount(options.value("w") ?? "80") || 1;
  const countsBytes = options.has("b");
  const wrapsAtSpaces = options.has("s");

  /** Finds where to wrap the part of `line` that starts at `from`. */
  const findWrapPoint = (line: string, from: number): number => {
    let column = 0;
    for (let index = from; index < line.length; index++) {
      column += line[index] === "\t" && !countsBytes ? TAB_WIDTH - (column % TAB_WIDTH) : 1;
      if (column <= width) continue;
      if (wrapsAtSpaces) {
        const lastSpace = line.lastIndexOf(" ", index - 1);
        if (lastSpace >= from) return lastSpace + 1;
      }
      // Each output line takes at least one character.
      return Math.max(index, from + 1);
    }
    return line.length;
  };

  return mapLines(process, options.operands, (line) => {
    let text = "";
    let from = 0;
    for (let end = findWrapPoint(line, 0); end < line.length; end = findWrapPoint(line, from)) {
      text += `${line.slice(from, end)}\n`;
      from = end;
    }
    return text + line.slice(from);
  });
};
