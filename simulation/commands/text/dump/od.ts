import type { Program } from "../../../kernel/program.js";
import { parseCount } from "../../../lib/command-line/numbers.js";
import { readOptions, refuse, UsageError } from "../../../lib/command-line/options.js";
import { dump } from "./lines.js";
import { CHARACTER_UNIT, type DumpUnit, formatUnits, integerUnit, NAMED_CHARACTER_UNIT, toPrintable } from "./units.js";

interface OdFormat {
  readonly unit: DumpUnit;
  /** Whether each line ends with its printable characters (the `z` suffix). */
  readonly hasText: boolean;
}

/** Maps traditional options such as `-x` to their `-t` types. */
const TYPE_BY_OPTION: Readonly<Record<string, string>> = {
  a: "a",
  b: "o1",
  c: "c",
  d: "u2",
  D: "u4",
  f: "fF",
  h: "x2",
  H: "x4",
  i: "d4",
  I: "d8",
  l: "d8",
  L: "d8",
  o: "o2",
  O: "o4",
  s: "d2",
  x: "x2",
  X: "x4",
};
/** The sizes in bytes of C's char, short, int, long, float and double. */
const SIZES: Readonly<Record<string, number>> = { C: 1, S: 2, I: 4, L: 8, F: 4, D: 8 };

function unitOfType(type: string, size: number): DumpUnit {
  if (type === "a") return NAMED_CHARACTER_UNIT;
  if (type === "c") return CHARACTER_UNIT;
  return type === "f" ? refuse("the format for floating-point numbers") : integerUnit(type, size);
}

/** Formats an offset in the radix of `-A`: none, hexadecimal, decimal or octal. */
function formatAddress(offset: number, radix: string): string {
  if (radix === "n") return "";
  if (radix === "x") return offset.toString(16).padStart(6, "0");
  return offset.toString(radix === "d" ? 10 : 8).padStart(7, "0");
}

/** Parses a `-t` type string, such as `x1z` or `u2c`. Throws UsageError. */
function readTypes(text: string): OdFormat[] {
  const types = [...text.matchAll(/([acdfoux])([CSILFD]|\d+)?(z?)/g)];
  if (types.length === 0 || types.map(([all]) => all).join("") !== text)
    throw new UsageError(`invalid type string '${text}'`);
  return types.map(([, type, size = "4", z]) => {
    const bytes = SIZES[size] ?? Number(size);
    if (![1, 2, 4, 8].includes(bytes))
      throw new UsageError(`invalid type string '${text}'; ${size}-byte integral type is not supported`);
    return { unit: unitOfType(type, bytes), hasText: z === "z" };
  });
}

/** Parses an offset such as `0x10`, `010` or `2k`. */
const parseOffset = (text: string): number => {
  if (/^0[0-7]+$/.test(text)) return Number.parseInt(text, 8);
  return text.startsWith("0x") ? Number(text) : parseCount(text);
};

export const od: Program = async (process) => {
  const options = readOptions(
    process.args,
    "v,output-duplicates A,address-radix: t,format: N,read-bytes: j,skip-bytes: w,width: abcdDfhHiIlLoOsxX",
  );
  const shortTypes = Object.entries(TYPE_BY_OPTION).flatMap(([letter, type]) => (options.has(letter) ? type : []));
  const formats = [...shortTypes, ...options.values("t")].flatMap(readTypes);
  if (formats.length === 0) formats.push(...readTypes("o2"));

  const radix = options.value("A") ?? "o";
  if (!"odxn".includes(radix)) throw new UsageError(`invalid argument '${radix}' to 'A'`);
  const address = (offset: number): string => formatAddress(offset, radix);
  const bytesPerLine = parseCount(options.value("w") ?? "16") || 16;
  const formatLine = (bytes: Uint8Array, offset: number): string =>
    formats
      .map(({ unit, hasText }, i) => {
        // The formats of one line are aligned with each other.
        const width = Math.max(...formats.map((other) => other.unit.width / other.unit.size)) * unit.size;
        const text = formatUnits(bytes, { ...unit, width });
        const start = i === 0 ? address(offset) : " ".repeat(address(offset).length);
        return (
          start + (hasText ? `${text.padEnd((bytesPerLine / unit.size) * unit.width)}  >${toPrintable(bytes)}<` : text)
        );
      })
      .join("\n");
  return dump(process, options.operands, {
    bytesPerLine,
    skipBytes: parseOffset(options.value("j") ?? "0"),
    maxBytes: options.has("N") ? parseOffset(options.value("N") as string) : Number.POSITIVE_INFINITY,
    isVerbose: options.has("v"),
    formatLine,
    ...(radix !== "n" && { formatEndOffset: address }),
  });
};
