import type { Program } from "../../program.js";
import { readOptions } from "../options.js";
import { allLines, eachFile, fromWord, toBytes, toWord } from "./bytes.js";
import { count } from "./numbers.js";

const widthOf = (text: string): number => [...toWord(text)].length;
const padded = (text: string, width: number): string => text + " ".repeat(Math.max(0, width - widthOf(text)));

/** Formats lines as a table, making each column as wide as its widest cell. */
function table(lines: readonly string[], separators: string | undefined, between: string): string[] {
  const rows = lines.map((line) => {
    if (separators === undefined) return line.match(/[^ \t]+/g) ?? [];
    const cells = [""];
    for (const char of line) {
      if (separators.includes(char)) cells.push("");
      else cells[cells.length - 1] += char;
    }
    return cells;
  });
  const widths: number[] = [];
  for (const row of rows) for (const [i, cell] of row.entries()) widths[i] = Math.max(widths[i] ?? 0, widthOf(cell));
  return rows.map((row) => row.map((cell, i) => (i === row.length - 1 ? cell : padded(cell, widths[i]))).join(between));
}

/** Arranges lines in as many columns as fit, filling each from top to bottom. */
function columns(lines: readonly string[], width: number): string[] {
  const wide = (Math.floor(Math.max(0, ...lines.map(widthOf)) / 8) + 1) * 8;
  const height = Math.ceil(lines.length / Math.max(1, Math.floor(width / wide)));
  return Array.from({ length: height }, (_, i) => {
    const row = lines.filter((_, at) => at % height === i);
    return row
      .map((cell, at) => (at === row.length - 1 ? cell : cell + "\t".repeat(Math.ceil((wide - widthOf(cell)) / 8))))
      .join("");
  });
}

export const column: Program = async (process) => {
  const options = readOptions(process.args, "t,table s,separator: o,output-separator: c,output-width:");
  const lines: string[] = [];
  const code = await eachFile(process, options.rest, async (input) => {
    for (const line of await allLines(process, input)) if (line.trim() !== "") lines.push(line);
  });
  const separators = options.has("s") ? fromWord(options.value("s") as string) : undefined;
  const isTable = options.has("t");
  const result = isTable
    ? table(lines, separators, fromWord(options.value("o") ?? "  "))
    : columns(lines, count(options.value("c") ?? "80"));
  await process.stdout.write(toBytes(result.map((line) => `${line}\n`).join("")));
  return code;
};
