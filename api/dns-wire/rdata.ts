import { type DnsReader, MalformedMessage } from "./reader.js";
import { joinLabels, OPAQUE_TYPE, RECORD_FIELDS, type RecordData, TYPE } from "./records.js";
import { layoutOf } from "./types.js";

/**
 * The record types whose data may contain compression pointers, and so cannot be copied verbatim into another message:
 * MD, MF, MB, MG, MR, MINFO, RP, AFSDB, RT, PX, NAPTR, KX, DNAME (RFC 3597, section 4; RFC 1035, section 3.3).
 */
const COMPRESSIBLE_TYPES = new Set([3, 4, 7, 8, 9, 14, 17, 18, 21, 26, 35, 36, 39]);

const encodeWithLengthByte = (text: string): Buffer => Buffer.from(String.fromCharCode(text.length) + text, "latin1");

/** Encodes a domain name without compression. */
const encodeName = (labels: readonly string[]): Buffer =>
  Buffer.concat([...labels.map(encodeWithLengthByte), Buffer.of(0)]);

/**
 * Reads record data as raw bytes, expanding compressed names. In a layout, `n` is a name and `w` a 16-bit word; other
 * fields are strings.
 */
function readOpaque(reader: DnsReader, type: number, end: number): Uint8Array {
  if (!COMPRESSIBLE_TYPES.has(type)) return reader.octets(end - reader.offset);
  const parts = Array.from(layoutOf(type), (part) => {
    if (part === "n") return encodeName(reader.name());
    if (part === "w") return reader.octets(2);
    return encodeWithLengthByte(reader.text());
  });
  return Buffer.concat(parts);
}

function readAddress(reader: DnsReader, family: 4 | 6, length: number): RecordData {
  if (length !== (family === 4 ? 4 : 16)) throw new MalformedMessage();
  const bytes = reader.octets(length);
  return { type: family === 4 ? TYPE.A : TYPE.AAAA, address: { family, bytes, text: "" } };
}

/** Reads a record's data, which ends at offset `end`, and advances the reader past it. May throw MalformedMessage. */
export function readRecordData(reader: DnsReader, type: number, end: number): RecordData {
  if (type === TYPE.A || type === TYPE.AAAA) return readAddress(reader, type === TYPE.A ? 4 : 6, end - reader.offset);
  if (type === TYPE.TXT) {
    const texts: string[] = [];
    while (reader.offset < end) texts.push(reader.text());
    return { type, texts };
  }
  if (!RECORD_FIELDS[type]) return { type: OPAQUE_TYPE, actualType: type, bytes: readOpaque(reader, type, end) };

  // `RECORD_FIELDS` lists the fields of each type. A field's kind is the name of the reader's method for that field.
  const data: Record<string, string | number> = { type };
  for (const [field, kind] of RECORD_FIELDS[type])
    data[field] = kind === "name" ? joinLabels(reader.name()) : reader[kind]();
  return data as unknown as RecordData;
}
