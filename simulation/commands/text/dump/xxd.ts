import type { Process, Program, ProgramInput } from "../../../kernel/program.js";
import { refuseInApplet } from "../../../lib/command-line/applets.js";
import { parseCount } from "../../../lib/command-line/numbers.js";
import { readOptions, refuse } from "../../../lib/command-line/options.js";
import { eachFile, eachLine, fromBytes } from "../../../lib/io/bytes.js";
import { readChunks } from "../../../lib/io/streams.js";
import { dump } from "./lines.js";
import { toPrintable } from "./units.js";

/** A line as xxd prints it: the offset, up to 16 bytes, and their text after two spaces. */
const DUMP_LINE = /^([\da-f]+):((?: ?[\da-f]{2}){1,16})(?: {2}.*)?$/is;

async function reversePlainDump(process: Process, input: ProgramInput): Promise<void> {
  let digits = "";
  for await (const bytes of readChunks(input)) {
    const text = fromBytes(bytes);
    if (/[^\s\da-f]/i.test(text)) refuse("a dump with other characters than hex digits");
    // A byte may have begun in the previous chunk.
    digits = (digits.length % 2 ? digits.slice(-1) : "") + text.replace(/\s/g, "");
    await process.stdout.write(Buffer.from(digits, "hex"));
  }
}

async function reverseDump(process: Process, input: ProgramInput): Promise<void> {
  let length = 0;
  for await (const line of eachLine(process, input)) {
    const [, offset, digits] = DUMP_LINE.exec(line) ?? refuse("a line that xxd would not print");
    if (Number.parseInt(offset, 16) !== length) refuse("a dump with gaps");
    const bytes = Buffer.from(digits.replaceAll(" ", ""), "hex");
    length += bytes.length;
    await process.stdout.write(bytes);
  }
}

export const xxd: Program = async (process) => {
  const options = readOptions(process.args, "prug:c:n:l:s:o:");
  const isPlain = options.has("p");
  if (options.operands.includes("-")) refuseInApplet(process, "the operand -");
  if (options.operands.length > 1) refuse("an output file");
  if (options.has("r"))
    return eachFile(process, options.operands, (input) => (isPlain ? reversePlainDump : reverseDump)(process, input));

  const bytesPerLine = parseCount(options.value("c") ?? (isPlain ? "30" : "16")) || refuse("-c 0");
  const groupBytes = parseCount(options.value("g") ?? "2") || bytesPerLine;
  const max = options.value("l") ?? options.value("n");
  const toHex = (bytes: Uint8Array): string => {
    const text = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString("hex");
    return options.has("u") ? text.toUpperCase() : text;
  };
  const addedOffset = Number(options.value("o") ?? 0);
  const hexColumnWidth = 2 * bytesPerLine + Math.ceil(bytesPerLine / groupBytes);
  const formatFullLine = (bytes: Uint8Array, offset: number): string => {
    const digits = toHex(bytes);
    let groups = "";
    for (let index = 0; index < digits.length; index += 2 * groupBytes)
      groups += ` ${digits.slice(index, index + 2 * groupBytes)}`;
    return `${(offset + addedOffset).toString(16).padStart(8, "0")}:${groups.padEnd(hexColumnWidth)}  ${toPrintable(bytes)}`;
  };

  return dump(process, options.operands, {
    bytesPerLine,
    skipBytes: Number(options.value("s") ?? 0),
    maxBytes: max === undefined ? Number.POSITIVE_INFINITY : Number(max),
    isVerbose: true,
    formatLine: isPlain ? toHex : formatFullLine,
  });
};
