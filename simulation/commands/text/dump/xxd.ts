import type { Process, Program } from "../../../kernel/program.js";
import { parseCount } from "../../../lib/command-line/numbers.js";
import { type CommandOptions, readOptions } from "../../../lib/command-line/options.js";
import { eachFile, lineBatches } from "../../../lib/io/bytes.js";
import { dump } from "./lines.js";
import { toPrintable } from "./units.js";

/** `-r`: converts a hex dump back to bytes. */
function reverseDump(process: Process, paths: readonly string[], isPlain: boolean): Promise<number> {
  return eachFile(process, paths.slice(0, 1), async (input) => {
    for await (const { lines } of lineBatches(process, input))
      for (const line of lines) {
        // Keep only the hex digits: drop the offset before the colon, and the text column that follows two spaces.
        const digits = isPlain ? line : line.replace(/^[^:]*:\s*/, "").replace(/ {2}.*$/s, "");
        await process.stdout.write(Buffer.from(digits.replace(/[^0-9a-fA-F]/g, ""), "hex"));
      }
  });
}

/** The default number of bytes per line in each style: hex digits only (`-p`), a C array (`-i`), or a full dump. */
const DEFAULT_WIDTHS = { plain: "30", include: "12", full: "16" };

function outputStyle(options: CommandOptions): keyof typeof DEFAULT_WIDTHS {
  if (options.has("p")) return "plain";
  return options.has("i") ? "include" : "full";
}

export const xxd: Program = async (process) => {
  const options = readOptions(process.args, "pruig:c:n:l:s:o:");
  const style = outputStyle(options);
  if (options.has("r")) return reverseDump(process, options.operands, style === "plain");

  const bytesPerLine = parseCount(options.value("c") ?? DEFAULT_WIDTHS[style]) || 16;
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
  const formatIncludeLine = (bytes: Uint8Array): string =>
    `  ${Array.from(bytes, (byte) => `0x${byte.toString(16).padStart(2, "0")}`).join(", ")},`;
  const lineFormatters = { plain: toHex, include: formatIncludeLine, full: formatFullLine };

  return dump(process, options.operands.slice(0, 1), {
    bytesPerLine,
    skipBytes: Number(options.value("s") ?? 0),
    maxBytes: max === undefined ? Number.POSITIVE_INFINITY : Number(max),
    isVerbose: true,
    formatLine: lineFormatters[style],
  });
};
