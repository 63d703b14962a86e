/**
 * Validates record data against its type's layout, a string with one character per field. `FIELD_BYTES` lists the
 * fixed-size fields. The others are:
 * - `n`: a domain name
 * - `t`, `T`: one length-prefixed string, or such strings up to the end
 * - `B`, `W`: bytes with an 8-bit or a 16-bit length prefix
 * - `m`: a type bitmap
 * - `*`: all remaining bytes
 */
import { type DnsReader, MalformedMessage } from "./reader.js";
import { layoutOf } from "./types.js";

const MAX_WINDOW_BYTES = 32;
/** Sizes of a byte, a word, a long, 48-bit and 64-bit values, and IPv4 and IPv6 addresses. */
const FIELD_BYTES: Readonly<Record<string, number>> = { b: 1, w: 2, l: 4, 6: 6, 8: 8, a: 4, q: 16 };

/**
 * Skips a bitmap of record types. It consists of blocks ("windows"), each starting with its number and its length. The
 * numbers must increase, and no block may be empty.
 */
function skipTypeBitmap(reader: DnsReader, end: number): void {
  for (let previousWindow = -1; reader.offset < end;) {
    const window = reader.octet();
    const length = reader.octet();
    if (window <= previousWindow || length === 0 || length > MAX_WINDOW_BYTES) throw new MalformedMessage();
    reader.skip(length);
    previousWindow = window;
  }
}

function skipField(reader: DnsReader, field: string, end: number): void {
  switch (field) {
    case "n":
      reader.name();
      break;
    case "t":
      reader.skip(reader.octet());
      break;
    case "T":
      while (reader.offset < end) reader.skip(reader.octet());
      break;
    case "B":
    case "W": {
      const length = field === "B" ? reader.octet() : reader.word();
      if (reader.offset < end) reader.skip(length);
      break;
    }
    case "m":
      skipTypeBitmap(reader, end);
      break;
    case "*":
      reader.offset = end;
      break;
    default:
      reader.skip(FIELD_BYTES[field]);
  }
}

/**
 * Validates and skips a record's data, which ends at offset `end`. Throws MalformedMessage if the data does not fit the
 * layout of the record type. The data may end after any field, and may be empty, as in dynamic updates. Source:
 * miekg/dns, msg.go UnpackRRWithHeader and the unpack functions of its types.
 */
export function skipRecordData(reader: DnsReader, type: number, end: number): void {
  if (reader.offset === end) return;
  for (const field of layoutOf(type)) {
    skipField(reader, field, end);
    if (reader.offset >= end) break;
  }
  if (reader.offset !== end) throw new MalformedMessage();
}
