import { refuseInApplet } from "../../lib/command-line/applets.js";
import type { Process, Program } from "../../kernel/program.js";
import { readOptions } from "../../lib/command-line/options.js";
import { BufferedOutput, eachLine, requireInput, toBinaryString, filterInput, type TextFilter } from "../../lib/io/bytes.js";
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

/** Prints each file as one column. */
const pasteSideBySide: PasteLayout = async (process, paths, delimiters, output) => {
  // All `-` operands share one reader, so they take lines of standard input in turn.
  const stdin = paths.includes("-") ? eachLine(process, process.stdin) : undefined;
  const inputs = paths.map((path) => (path === "-" && stdin ? stdin : eachLine(process, requireInput(process, path))));
  for (;;) {
    const lines: (string | undefined)[] = [];
    for (const input of inputs) lines.push((await input.next()).value);
    if (lines.every((line) => line === undefined)) break;
    if (lines.includes(undefined)) refuseInApplet(process, "columns of different lengths");
    const cells = lines.map((line, column) => delimiterBefore(column, delimiters) + (line ?? ""));
    await output.add(`${cells.join("")}\n`);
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
