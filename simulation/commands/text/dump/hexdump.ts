import type { Program } from "../../../kernel/program.js";
import { commandName } from "../../../lib/command-line/complain.js";
import { checkedWidth, parseCount } from "../../../lib/command-line/numbers.js";
import { readOptions, refuse } from "../../../lib/command-line/options.js";
import { fromBytes } from "../../../lib/io/bytes.js";
import { decodeSedEscapes } from "../../../lib/regex/replace.js";
import { formatNumber } from "../../../lib/text/format.js";
import { dump } from "./lines.js";
import { CHARACTER_UNIT, type DumpUnit, formatUnits, integerUnit, readInteger, toPrintable } from "./units.js";

const BYTES_PER_LINE = 16;
/** The display formats by option letter: octal bytes, characters, and two-byte decimal, octal and hex numbers. */
const UNITS: Readonly<Record<string, DumpUnit>> = {
  b: integerUnit("o", 1),
  c: CHARACTER_UNIT,
  d: integerUnit("u", 2, 3),
  o: integerUnit("o", 2, 2),
  x: integerUnit("x", 2, 4),
};
const hex = (offset: number, digits: number): string => offset.toString(16).padStart(digits, "0");

/** Formats a line of `hexdump -C`: the offset, two groups of eight hex bytes, and the printable characters. */
function formatCanonicalLine(bytes: Uint8Array, offset: number): string {
  const pairs = Array.from(bytes, (byte, i) => `${i === 8 ? "  " : " "}${hex(byte, 2)}`).join("");
  return `${hex(offset, 8)} ${pairs.padEnd(3 * BYTES_PER_LINE + 1)}  |${toPrintable(bytes)}|`;
}

const CHARACTER_CONVERSION = /%(?:c|_p)/;
/** Matches text with at most one conversion, of a character or an integer. */
const SIMULATED_FORMAT = /^[^%]*(?:%(?:c|_p|[-+ #\d.]*[diouxX])[^%]*)?$/;

interface HexdumpFormatUnit {
  readonly repeatCount: number;
  /** The number of input bytes that each repetition consumes. */
  readonly size: number;
  readonly format: string;
}

/** Parses `-e '16/1 "%02x" "\n"'`: the number of repetitions, the number of bytes, and the format. */
function readFormat(text: string): readonly HexdumpFormatUnit[] {
  return [...text.matchAll(/(?:(\d+)?\/?(\d+)?\s*)"((?:[^"\\]|\\.)*)"/g)].map(([, repeatCount, size, format]) => ({
    repeatCount: Number(repeatCount ?? 1) || 1,
    size: format.includes("%") ? Number(size ?? (CHARACTER_CONVERSION.test(format) ? 1 : 4)) : 0,
    format: SIMULATED_FORMAT.test(format) && Number(size ?? 0) <= 8 ? decodeSedEscapes(format) : refuse(`-e ${text}`),
  }));
}

/** Formats one unit of input, either as characters or as a little-endian number. */
function formatUnit(format: string, unit: Uint8Array, size: number): string {
  if (CHARACTER_CONVERSION.test(format))
    return format.replace(CHARACTER_CONVERSION, (type) => (type === "%c" ? fromBytes(unit) : toPrintable(unit)));
  return formatNumber(format, readInteger(unit, /%[^a-z]*[di]/i.test(format), size));
}

function applyFormat(pieces: readonly HexdumpFormatUnit[], bytes: Uint8Array): string {
  let text = "";
  let offset = 0;
  for (const { repeatCount, size, format } of pieces) {
    for (let i = 0; i < repeatCount; i++) {
      // Omit the format's trailing spaces in its last repetition.
      const unitFormat = repeatCount > 1 && i === repeatCount - 1 ? format.replace(/ +$/, "") : format;
      // Past the end of the input, a conversion is printed as spaces of its width.
      if (size === 0 || offset < bytes.length)
        text += formatUnit(unitFormat, bytes.subarray(offset, offset + size), size);
      else
        text += unitFormat.replace(/%[-+ #0]*(\d*)[.\d]*_?[a-z]/i, (_, width) =>
          " ".repeat(checkedWidth(Number(width))),
        );
      offset += size;
    }
  }
  return text;
}

export const hexdump: Program = async (process) => {
  const options = readOptions(process.args, "C,canonical v,no-squeezing n,length: s,skip: bcdoxe:");
  const limits = {
    skipBytes: Number(options.value("s") ?? 0) || parseCount(options.value("s") ?? "0"),
    maxBytes: options.has("n") ? parseCount(options.value("n") as string) : Number.POSITIVE_INFINITY,
  };
  const isVerbose = options.has("v");
  if (options.has("e")) {
    if (options.values("e").filter((text) => text.includes("%")).length > 1)
      refuse("a second format for the same bytes");
    const pieces = options.values("e").flatMap(readFormat);
    const bytesPerLine = pieces.reduce((sum, { repeatCount, size }) => sum + repeatCount * size, 0) || 1;
    return dump(process, options.operands, {
      ...limits,
      bytesPerLine,
      isVerbose,
      lineTerminator: "",
      formatLine: (bytes) => applyFormat(pieces, bytes),
    });
  }

  const isCanonical = options.has("C") || commandName(process) === "hd";
  const letter = Object.keys(UNITS).find(options.has);
  const unit = letter === undefined ? integerUnit("x", 2) : UNITS[letter];
  const digits = isCanonical ? 8 : 7;
  const dataWidth = (BYTES_PER_LINE / unit.size) * unit.width;
  const formatLine = (bytes: Uint8Array, offset: number): string =>
    hex(offset, digits) + formatUnits(bytes, unit).padEnd(dataWidth);
  return dump(process, options.operands, {
    ...limits,
    bytesPerLine: BYTES_PER_LINE,
    isVerbose,
    formatLine: isCanonical ? formatCanonicalLine : formatLine,
    formatEndOffset: (offset) => (offset > 0 ? hex(offset, digits) : ""),
  });
};
