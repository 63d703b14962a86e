/** The formats for groups of bytes. */
import { C_ESCAPE_SEQUENCES } from "../../../../api/machinery/escapes.js";

export interface DumpUnit {
  /** The number of bytes in a group. */
  readonly size: number;
  /** The column width, including leading spaces. */
  readonly width: number;
  text(bytes: Uint8Array): string;
}

const NAMES =
  "nul soh stx etx eot enq ack bel bs ht nl vt ff cr so si dle dc1 dc2 dc3 dc4 nak syn etb can em sub esc fs gs rs us sp".split(
    " ",
  );

const isVisible = (byte: number): boolean => byte >= 32 && byte < 127;
/** Shows bytes as characters, with a dot for each unprintable byte. */
export function toPrintable(bytes: Uint8Array): string {
  let text = "";
  for (const byte of bytes) text += isVisible(byte) ? String.fromCharCode(byte) : ".";
  return text;
}

/** The character format of `-c`. */
export const CHARACTER_UNIT: DumpUnit = {
  size: 1,
  width: 4,
  text([byte]) {
    const char = String.fromCharCode(byte);
    if (isVisible(byte)) return char;
    return byte === 0 ? "\\0" : (C_ESCAPE_SEQUENCES.get(char) ?? byte.toString(8).padStart(3, "0"));
  },
};
/** The format of `-a`, which shows control characters by name and ignores each byte's highest bit. */
export const NAMED_CHARACTER_UNIT: DumpUnit = {
  size: 1,
  width: 4,
  text: ([byte]) => NAMES[byte & 127] ?? ((byte & 127) === 127 ? "del" : String.fromCharCode(byte & 127)),
};

/** Reads a little-endian integer, matching the byte order of real nodes. */
export function readInteger(bytes: Uint8Array, isSigned: boolean, size: number): bigint {
  const value = bytes.reduceRight((sum, byte) => (sum << 8n) | BigInt(byte), 0n);
  return isSigned ? BigInt.asIntN(8 * size, value) : value;
}

const BASE_BY_TYPE: Readonly<Record<string, number>> = { x: 16, o: 8 };

/**
 * Creates the format for integers of type `x`, `o`, `u` or `d`. `blanks` is the number of spaces before each value, by
 * default 1.
 */
export function integerUnit(type: string, size: number, blanks?: number): DumpUnit {
  const base = BASE_BY_TYPE[type] ?? 10;
  const digits = (2n ** BigInt(8 * size - Number(type === "d")) - 1n).toString(base).length;
  // Decimal values are zero-padded only for `hexdump`, which is the caller that passes `blanks`.
  const isZeroPadded = base !== 10 || blanks !== undefined;
  return {
    size,
    width: digits + (blanks ?? 1) + (type === "d" ? 1 : 0),
    text: (bytes) =>
      readInteger(bytes, type === "d", size)
        .toString(base)
        .padStart(isZeroPadded ? digits : 0, "0"),
  };
}

export function formatUnits(bytes: Uint8Array, unit: DumpUnit): string {
  let text = "";
  for (let at = 0; at < bytes.length; at += unit.size)
    text += unit.text(bytes.subarray(at, at + unit.size)).padStart(unit.width);
  return text;
}
