import type { Process, Program } from "../../../kernel/program.js";
import { parseCount } from "../../../lib/command-line/numbers.js";
import { readOptions, refuse } from "../../../lib/command-line/options.js";
import { eachFile, eachLine } from "../../../lib/io/bytes.js";
import { dump } from "./lines.js";
import { toPrintable } from "./units.js";

/** `-r`: converts a hex dump back to bytes. */
function reverseDump(process: Process, paths: readonly string[], isPlain: boolean): Promise<number> {
  return eachFile(process, paths.slice(0, 1), async (input) => {
    let digits = "";
    for await (const line of eachLine(process, input)) {
      // Keep only the hex digits: drop the offset before the colon, and the text column that follows two spaces.
      const text = isPlain ? line : line.replace(/^[^:]*:\s*/, "").replace(/ {2}.*$/s, "");
      if (/[^\s\da-f]/i.test(text)) refuse("a dump with other characters than hex digits");
      // A byte may have begun in the previous line.
      digits = (digits.length % 2 ? digits.slice(-1) : "") + text.replace(/\s/g, "");
      await process.stdout.write(Buffer.from(digits, "hex"));
    }
  });
}

export const xxd: Program = async (process) => {
  const options = readOptions(process.args, "prug:c:n:l:s:o:");
  const isPlain = options.has("p");
  if (options.has("r")) return reverseDump(process, options.operands, isPlain);

  const bytesPerLine = parseCount(options.value("c") ?? (isPlain ? "30" : "16")) || 16;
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

  return dump(process, options.operands.slice(0, 1), {
    bytesPerLine,
    skipBytes: Number(options.value("s") ?? 0),
    maxBytes: max === undefined ? Number.POSITIVE_INFINITY : Number(max),
    isVerbose: true,
    formatLine: isPlain ? toHex : formatFullLine,
  });
};
