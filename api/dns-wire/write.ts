import type { Edns } from "./read.js";
import { HEADER_SIZE } from "./reader.js";
import {
  CLASS_IN,
  type DnsQuestion,
  FLAG,
  joinLabels,
  RECORD_FIELDS,
  type RecordData,
  type ResourceRecord,
  TYPE,
  typeOf,
} from "./records.js";

/** The maximum size of a DNS message in bytes. Over TCP, the length must fit into a two-byte prefix. */
export const MAX_MESSAGE_BYTES = 65_535;
/** The size of an EDNS record without options. */
const EDNS_SIZE = 11;
const NO_OPTIONS = new Uint8Array(0);
const DOT = 0x2e;
/** Pointers have 14 bits, so they reach only offsets below this. */
const MAX_POINTER = 0x4000;
/** The top two bits, which mark a 16-bit word as a compression pointer. */
const POINTER_TAG = 0xc000;

export interface DnsMessage {
  readonly id: number;
  readonly flags: number;
  readonly question?: DnsQuestion;
  readonly answers?: readonly ResourceRecord[];
  readonly authorities?: readonly ResourceRecord[];
  readonly additionals?: readonly ResourceRecord[];
  readonly edns?: Edns;
}

/** Finds the next unescaped dot, or the end of the name. */
function findLabelEnd(name: string, labelStart: number): number {
  let labelEnd = labelStart;
  while (labelEnd < name.length && name[labelEnd] !== ".") labelEnd += name[labelEnd] === "\\" ? 2 : 1;
  return labelEnd;
}

/** Removes the backslash from each escaped character. */
const unescapeLabel = (label: string): string => label.replace(/\\(.)/gs, "$1");

/** Appends the fields of a DNS message to a growing buffer. An octet has 8 bits, a word 16, and a long 32. */
class DnsWriter {
  bytes = Buffer.allocUnsafe(512);
  offset = 0;
  /** The offset of each name written so far, for compression pointers. Undefined if compression is off. */
  readonly #names: Map<string, number> | undefined;

  constructor(compress: boolean) {
    this.#names = compress ? new Map() : undefined;
  }

  #reserve(length: number): void {
    if (this.offset + length <= this.bytes.length) return;
    const grown = Buffer.allocUnsafe(Math.max(2 * this.bytes.length, this.offset + length));
    this.bytes.copy(grown, 0, 0, this.offset);
    this.bytes = grown;
  }

  octet(value: number): void {
    this.#reserve(1);
    this.bytes[this.offset++] = value;
  }

  word(value: number): void {
    this.#reserve(2);
    this.offset = this.bytes.writeUInt16BE(value, this.offset);
  }

  long(value: number): void {
    this.#reserve(4);
    this.offset = this.bytes.writeUInt32BE(value >>> 0, this.offset);
  }

  octets(value: Uint8Array): void {
    this.#reserve(value.length);
    this.bytes.set(value, this.offset);
    this.offset += value.length;
  }

  /** Writes a string, preceded by its length in one byte. */
  text(value: string): void {
    this.#reserve(value.length + 1);
    this.bytes[this.offset++] = value.length;
    this.offset += this.bytes.write(value, this.offset, "latin1");
  }

  /**
   * Writes a domain name. If `mayCompress` is false, the name is written in full, but later names may still point to
   * it.
   */
  name(name: string, mayCompress = true): void {
    if (!this.#names && name.length > 0 && !name.includes("\\") && !name.endsWith(".")) {
      this.#plainName(name);
      return;
    }
    for (let labelStart = 0; labelStart < name.length;) {
      const earlierOffset = this.#findOrRegisterSuffix(name, labelStart);
      if (earlierOffset !== undefined && mayCompress) {
        this.word(POINTER_TAG | earlierOffset);
        return;
      }
      const labelEnd = findLabelEnd(name, labelStart);
      this.text(unescapeLabel(name.slice(labelStart, labelEnd)));
      labelStart = labelEnd + 1;
    }
    this.octet(0);
  }

  /**
   * Returns the offset at which the rest of a name was written earlier. If there is none, registers the current offset
   * for later names. Does nothing if compression is off.
   */
  #findOrRegisterSuffix(name: string, labelStart: number): number | undefined {
    if (!this.#names) return undefined;
    const suffix = name.slice(labelStart);
    const suffixOffset = this.#names.get(suffix);
    if (suffixOffset === undefined && this.offset < MAX_POINTER) this.#names.set(suffix, this.offset);
    return suffixOffset;
  }

  /**
   * A fast path for names that need no unescaping or compression. It copies the whole text, and then replaces each dot
   * with the length of the label that follows.
   */
  #plainName(name: string): void {
    const { length } = name;
    this.#reserve(length + 2);
    const { bytes, offset } = this;
    bytes.write(name, offset + 1, "latin1");
    let labelEnd = offset + length + 1;
    bytes[labelEnd] = 0;
    for (let i = offset + length; i > offset; i--) {
      if (bytes[i] !== DOT) continue;
      bytes[i] = labelEnd - i - 1;
      labelEnd = i;
    }
    bytes[offset] = labelEnd - offset - 1;
    this.offset += length + 2;
  }

  record({ name, class: recordClass = CLASS_IN, ttl, data }: ResourceRecord): void {
    this.name(name);
    this.word(typeOf(data));
    this.word(recordClass);
    this.long(ttl);
    // Reserve two bytes for the length of the data, and fill them in afterwards.
    const lengthOffset = this.offset;
    this.word(0);
    writeRecordData(this, data);
    this.bytes.writeUInt16BE(this.offset - lengthOffset - 2, lengthOffset);
  }

  edns({ udpPayloadSize, ttl, options = NO_OPTIONS }: Edns): void {
    // The name of an OPT record is always the root.
    this.octet(0);
    this.word(TYPE.OPT);
    this.word(udpPayloadSize);
    this.long(ttl);
    this.word(options.length);
    this.octets(options);
  }
}

/** Writes records until one would end beyond `maxSize` bytes. Returns the number of records written. */
function writeRecordsThatFit(writer: DnsWriter, records: readonly ResourceRecord[], maxSize: number): number {
  let count = 0;
  for (const record of records) {
    const recordStart = writer.offset;
    writer.record(record);
    if (writer.offset > maxSize) {
      writer.offset = recordStart;
      break;
    }
    count++;
  }
  return count;
}

/**
 * Writes a message of at most `limit` bytes. If a record does not fit, it and all later records are left out, and the
 * TC (truncated) flag is set.
 */
function write(
  message: DnsMessage,
  limit: number,
  { compress }: { compress: boolean },
): { readonly bytes: Buffer; readonly isComplete: boolean } {
  const writer = new DnsWriter(compress);
  const sections = [message.answers ?? [], message.authorities ?? [], message.additionals ?? []];
  writer.offset = HEADER_SIZE;
  if (message.question) {
    writer.name(joinLabels(message.question.labels));
    writer.word(message.question.type);
    writer.word(message.question.class);
  }

  const maxBodySize = limit - (message.edns ? EDNS_SIZE + (message.edns.options?.length ?? 0) : 0);
  let isComplete = true;
  const counts: number[] = [];
  for (const records of sections) {
    const count = isComplete ? writeRecordsThatFit(writer, records, maxBodySize) : 0;
    if (count < records.length) isComplete = false;
    counts.push(count);
  }
  if (message.edns) writer.edns(message.edns);

  // The header is written last, because it holds the number of records in each section.
  const [answerCount, authorityCount, additionalCount] = counts;
  const bytes = writer.bytes.subarray(0, writer.offset);
  const flags = message.flags | (isComplete ? 0 : FLAG.tc);
  const headerWords = [
    message.id,
    flags,
    message.question ? 1 : 0,
    answerCount,
    authorityCount,
    additionalCount + (message.edns ? 1 : 0),
  ];
  for (let i = 0; i < headerWords.length; i++) bytes.writeUInt16BE(headerWords[i], 2 * i);
  return { bytes, isComplete };
}

/**
 * Encodes a message. Names are compressed only if the message exceeds `compressAbove` bytes. Records that still do not
 * fit within `limit` are dropped. Source: CoreDNS request.go Scrub and the Truncate of its library.
 */
export function encodeMessage(
  message: DnsMessage,
  limit: number = MAX_MESSAGE_BYTES,
  compressAbove: number = limit,
): Buffer {
  const uncompressed = write(message, Math.min(limit, compressAbove), { compress: false });
  return uncompressed.isComplete ? uncompressed.bytes : write(message, limit, { compress: true }).bytes;
}

function writeRecordData(writer: DnsWriter, data: RecordData): void {
  if ("address" in data) writer.octets(data.address.bytes);
  else if ("bytes" in data) writer.octets(data.bytes);
  else if ("texts" in data) {
    for (const text of data.texts) writer.text(text);
  } else {
    // The target of an SRV record must not be compressed. Source: RFC 2782.
    const compressesNames = data.type !== TYPE.SRV;
    for (const [field, kind] of RECORD_FIELDS[data.type]) {
      const value = data[field as keyof typeof data] as never;
      if (kind === "name") writer.name(value, compressesNames);
      else writer[kind](value);
    }
  }
}
