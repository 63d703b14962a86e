import type { Program } from "../../program.js";
import { readOptions } from "../options.js";
import { mapLines } from "./bytes.js";
import { checkedWidth, parseCount } from "./numbers.js";

const tabCommand =
  (optionSpec: string, change: (line: string, stop: number, has: (letter: string) => boolean) => string): Program =>
  (process) => {
    const options = readOptions(process.args, optionSpec);
    const stop = checkedWidth(parseCount(options.value("t") ?? "8")) || 8;
    return mapLines(process, options.rest, (line) => change(line, stop, options.has));
  };

/** Replaces tabs with spaces. */
export const expand = tabCommand("i,initial t,tabs:", (line, stop, has) => {
  let text = "";
  const first = has("i") ? (/[^ \t]/.exec(line)?.index ?? line.length) : line.length;
  for (const char of line.slice(0, first)) text += char === "\t" ? " ".repeat(stop - (text.length % stop)) : char;
  return text + line.slice(first);
});

/** Replaces spaces with tabs: at the beginning of a line, or at every tab stop. */
export const unexpand = tabCommand("a,all f,first-only t,tabs:", (line, stop, has) => {
  const isAll = (has("a") || has("t")) && !has("f");
  let text = "";
  let column = 0;
  let blanks = 0;
  for (let index = 0; index < line.length; index++) {
    const char = line[index];
    if (char !== " " && char !== "\t") {
      text += " ".repeat(blanks) + char;
      blanks = 0;
      column++;
      if (!isAll) return text + line.slice(index + 1);
      continue;
    }
    const next = char === "\t" ? column - (column % stop) + stop : column + 1;
    blanks += next - column;
    column = next;
    if (column % stop !== 0) continue;
    text += blanks > 1 || char === "\t" ? "\t" : " ";
    blanks = 0;
  }
  return text + " ".repeat(blanks);
});
