/** Table formatting shared by `mysql` and `psql`. */
import type { ProgramOutput } from "../../kernel/program.js";
import { textWidth } from "../../lib/terminal/width.js";

export function pad(text: string, width: number, alignRight = false): string {
  const gap = " ".repeat(Math.max(0, width - textWidth(text)));
  return alignRight ? gap + text : text + gap;
}

/** The width of each column's widest cell. */
export const columnWidths = (rows: readonly (readonly (string | null)[])[], nullText: string): number[] =>
  rows[0].map((_, i) => rows.reduce((max, row) => Math.max(max, textWidth(row[i] ?? nullText)), 0));

const CHUNK_LENGTH = 16_384;

/** Writes lines in chunks instead of joining them all, because padding can make a table far larger than its data. */
export async function writeAll(output: ProgramOutput, lines: Iterable<string>): Promise<void> {
  let chunk = "";
  for (const line of lines) {
    chunk += line;
    if (chunk.length < CHUNK_LENGTH) continue;
    await output.write(chunk);
    chunk = "";
  }
  if (chunk !== "") await output.write(chunk);
}
