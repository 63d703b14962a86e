import type { Program } from "../../program.js";
import { readOptions } from "../options.js";
import { mapLines } from "./bytes.js";
import { expandNumericOption, parseCount } from "./numbers.js";

export const fold: Program = async (process) => {
  const options = readOptions(expandNumericOption(process.args, "w"), "b,bytes s,spaces w,width:");
  const width = parseCount(options.value("w") ?? "80") || 1;
  /** Finds where to wrap the part of `line` that starts at `from`. */
  const findWrapPoint = (line: string, from: number): number => {
    let column = 0;
    for (let index = from; index < line.length; index++) {
      column += line[index] === "\t" && !options.has("b") ? 8 - (column % 8) : 1;
      if (column <= width) continue;
      const space = options.has("s") ? line.lastIndexOf(" ", index - 1) + 1 : 0;
      return Math.max(space > from ? space : index, from + 1);
    }
    return line.length;
  };
  return mapLines(process, options.rest, (line) => {
    let text = "";
    let from = 0;
    for (let end = findWrapPoint(line, 0); end < line.length; end = findWrapPoint(line, from)) {
      text += `${line.slice(from, end)}\n`;
      from = end;
    }
    return text + line.slice(from);
  });
};
