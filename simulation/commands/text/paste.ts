import type { Process, Program, ProgramInput } from "../../kernel/program.js";
import { refuseInApplet } from "../../lib/command-line/applets.js";
import { readOptions } from "../../lib/command-line/options.js";
import {
  BufferedOutput,
  filterInput,
  fromBytes,
  requireInput,
  type TextFilter,
  toBinaryString,
} from "../../lib/io/bytes.js";
import { inputFromChunks, NEWLINE, readChunks } from "../../lib/io/streams.js";
import { decodeSedEscapes } from "../../lib/regex/replace.js";

/** Splits the value of `-d` into single characters. `\0` means no delimiter. */
function parseDelimiters(list: string): string[] {
  const decoded = decodeSedEscapes(toBinaryString(list).replaceAll("\\0", "\0"));
  const characters = decoded.match(/[\s\S]/g) ?? [""];
  return characters.map((character) => character.replace("\0", ""));
}

/** The delimiters are used in rotation, and the first column has none before it. */
const delimiterBefore = (column: number, delimiters: readonly string[]): string =>
  column > 0 ? delimiters[(column - 1) % delimiters.length] : "";

type PasteLayout = (
  process: Process,
  paths: readonly string[],
  delimiters: string[],
  out: BufferedOutput,
) => Promise<void>;

/** Joins all lines of each file into one line. */
const pasteSerially: PasteLayout = async (process, paths, delimiters, output) => {
  for (const path of paths) {
    let column = 0;
    const filter: TextFilter = {
      add: (text, startsLine) => (startsLine ? delimiterBefore(column++, delimiters) : "") + text,
      endLine: () => "",
    };
    await filterInput(requireInput(process, path), filter, output);
    if (column === 0) refuseInApplet(process, "an empty file");
    await output.add("\n");
  }
};

/** Prints the next line without its newline, as it arrives. At the end of the input, it does not even print `prefix`. */
async function copyLine(input: ProgramInput, prefix: string, output: BufferedOutput): Promise<boolean> {
  let hasLine = false;
  for await (const bytes of readChunks(input)) {
    const end = bytes.indexOf(NEWLINE);
    if (end >= 0) input.unread(bytes.subarray(end + 1));
    await output.add((hasLine ? "" : prefix) + fromBytes(end < 0 ? bytes : bytes.subarray(0, end)));
    hasLine = true;
    if (end >= 0) break;
  }
  return hasLine;
}

/** Prints each file as one column. The operands `-` take the lines of standard input in turn. */
const pasteSideBySide: PasteLayout = async (process, paths, delimiters, output) => {
  const inputs = paths.map((path) => inputFromChunks(readChunks(requireInput(process, path))));
  const stdin = inputs[paths.indexOf("-")];
  for (;;) {
    let lineCount = 0;
    // The delimiters wait for a line, because no row is printed once all files have ended.
    let pending = "";
    for (const [column, path] of paths.entries()) {
      pending += delimiterBefore(column, delimiters);
      const hasLine = await copyLine(path === "-" ? stdin : inputs[column], pending, output);
      if (!hasLine) continue;
      pending = "";
      lineCount++;
    }
    if (lineCount === 0) return;
    if (lineCount < paths.length) refuseInApplet(process, "columns of different lengths");
    await output.add(`${pending}\n`);
    await process.turn();
  }
};

export const paste: Program = async (process) => {
  const options = readOptions(process.args, "d,delimiters: s,serial");
  const delimiters = parseDelimiters(options.value("d") ?? "\t");
  if (options.value("d") === "") refuseInApplet(process, "an empty list of delimiters");
  const paths = options.operands.length > 0 ? options.operands : ["-"];
  const output = new BufferedOutput(process.stdout);
  if (options.has("s")) await pasteSerially(process, paths, delimiters, output);
  else await pasteSideBySide(process, paths, delimiters, output);
  await output.flush();
  return 0;
};
