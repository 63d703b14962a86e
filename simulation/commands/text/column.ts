import type { Program } from "../../kernel/program.js";
import { parseCount } from "../../lib/command-line/numbers.js";
import { readOptions } from "../../lib/command-line/options.js";
import { eachFile, fromBinaryString, readLines, toBinaryString, toBytes } from "../../lib/io/bytes.js";

const TAB_WIDTH = 8;

const widthOf = (text: string): number => [...fromBinaryString(text)].length;
const padded = (text: string, width: number): string => text + " ".repeat(Math.max(0, width - widthOf(text)));

/** Splits a line at each character in `separators`, or by default at runs of spaces and tabs. */
function splitCells(line: string, separators: string | undefined): string[] {
  if (separators === undefined) return line.match(/[^ \t]+/g) ?? [];
  const cells = [""];
  for (const char of line) {
    if (separators.includes(char)) cells.push("");
    else cells[cells.length - 1] += char;
  }
  return cells;
}

/** Formats lines as a table, making each column as wide as its widest cell. */
function formatTable(lines: readonly string[], separators: string | undefined, outputSeparator: string): string[] {
  const rows = lines.map((line) => splitCells(line, separators));
  const widths: number[] = [];
  for (const row of rows) {
    for (const [i, cell] of row.entries()) widths[i] = Math.max(widths[i] ?? 0, widthOf(cell));
  }
  return rows.map((row) =>
    row.map((cell, i) => (i === row.length - 1 ? cell : padded(cell, widths[i]))).join(outputSeparator),
  );
}

/** Arranges lines in as many columns as fit, filling each from top to bottom. */
function fillColumns(lines: readonly string[], width: number): string[] {
  const widest = Math.max(0, ...lines.map(widthOf));
  // A column extends to the first tab stop after the widest line.
  const columnWidth = (Math.floor(widest / TAB_WIDTH) + 1) * TAB_WIDTH;
  const columnCount = Math.max(1, Math.floor(width / columnWidth));
  const rowCount = Math.ceil(lines.length / columnCount);

  const padWithTabs = (cell: string): string =>
    cell + "\t".repeat(Math.ceil((columnWidth - widthOf(cell)) / TAB_WIDTH));
  return Array.from({ length: rowCount }, (_, rowIndex) => {
    const row = lines.filter((_, i) => i % rowCount === rowIndex);
    return row.map((cell, i) => (i === row.length - 1 ? cell : padWithTabs(cell))).join("");
  });
}

export const column: Program = async (process) => {
  const options = readOptions(process.args, "t,table s,separator: o,output-separator: c,output-width:");
  const lines: string[] = [];
  const code = await eachFile(process, options.operands, async (input) => {
    for (const line of (await readLines(process, input)).lines) if (line.trim() !== "") lines.push(line);
  });
  const separators = options.has("s") ? toBinaryString(options.value("s") as string) : undefined;
  const isTable = options.has("t");
  const result = isTable
    ? formatTable(lines, separators, toBinaryString(options.value("o") ?? "  "))
    : fillColumns(lines, parseCount(options.value("c") ?? "80"));
  await process.stdout.write(toBytes(result.map((line) => `${line}\n`).join("")));
  return code;
};
