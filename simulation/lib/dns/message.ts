/** DNS queries and answers as bytes (RFC 1035). */

export const RECORD_TYPES = {
  A: 1,
  NS: 2,
  CNAME: 5,
  SOA: 6,
  PTR: 12,
  HINFO: 13,
  MX: 15,
  TXT: 16,
  AAAA: 28,
  SRV: 33,
  ANY: 255,
} as const;
export type RecordType = keyof typeof RECORD_TYPES;

export interface DnsRecord {
  readonly name: string;
  /** The record type, such as `A`, or `TYPE65` for an unknown type. */
  readonly type: string;
  readonly ttl: number;
  /** The record's data fields, as in a zone file: `0 50 80 web-0.nginx.default.svc.cluster.local`. */
  readonly fields: readonly string[];
}

export interface LookupAnswer {
  readonly id: number;
  /** The response code, which is 0 for success. */
  readonly rcode: number;
  readonly isAuthoritative: boolean;
  /** The header flags that are set, by the names that `dig` prints, such as `qr` and `aa`. */
  readonly flags: readonly string[];
  readonly answers: readonly DnsRecord[];
  readonly authorities: readonly DnsRecord[];
  readonly additional: readonly DnsRecord[];
}

const RCODES = ["NOERROR", "FORMERR", "SERVFAIL", "NXDOMAIN", "NOTIMP", "REFUSED"] as const;
export type RcodeName = (typeof RCODES)[number] | `RCODE${number}`;
export const rcodeName = (rcode: number): RcodeName => RCODES[rcode] ?? `RCODE${rcode}`;

/** An invalid name or answer. */
export class DnsError extends Error {}

const MAX_LABEL_LENGTH = 63;
const MAX_NAME_LENGTH = 253;
const MAX_LABEL_COUNT = 128;
const HEADER_BYTES = 12;
const CLASS_IN = 1;
const FLAGS = { qr: 0x8000, aa: 0x0400, tc: 0x0200, rd: 0x0100, ra: 0x0080, ad: 0x0020, cd: 0x0010 };
const RCODE_MASK = 0x000f;

/** Encodes a name as labels with a length prefix, followed by a zero byte. */
function encodeName(name: string): Buffer {
  const relativeName = name.replace(/\.$/, "");
  // The root name "." has no labels.
  const labels = relativeName === "" ? [] : relativeName.split(".").map((label) => Buffer.from(label));
  const hasInvalidLabel = labels.some((label) => label.length === 0 || label.length > MAX_LABEL_LENGTH);
  if (name.length > MAX_NAME_LENGTH || hasInvalidLabel) throw new DnsError("not a name");
  return Buffer.concat([...labels.flatMap((label) => [Buffer.of(label.length), label]), Buffer.of(0)]);
}

export function encodeQuestion(id: number, name: string, type: RecordType): Uint8Array {
  const encodedName = encodeName(name);
  const header = Buffer.alloc(HEADER_BYTES);
  header.writeUInt16BE(id, 0);
  // Set the "recursion desired" flag, and a question count of 1.
  header.writeUInt16BE(FLAGS.rd, 2);
  header.writeUInt16BE(1, 4);
  // The type and the class have 16 bits each.
  return Buffer.concat([header, encodedName, Buffer.of(0, RECORD_TYPES[type], 0, CLASS_IN)]);
}

/** Formats an IPv6 address according to RFC 5952, which URL serialization also follows. */
export function ipv6Text(bytes: Uint8Array): string {
  const groups = Array.from({ length: 8 }, (_, i) => ((bytes[2 * i] << 8) | bytes[2 * i + 1]).toString(16));
  return new URL(`http://[${groups.join(":")}]`).hostname.slice(1, -1);
}

class AnswerReader {
  offset = 0;

  constructor(private readonly bytes: Buffer) {}

  readUint(length: 1 | 2 | 4): number {
    return this.readBytes(length).readUIntBE(0, length);
  }

  readBytes(length: number): Buffer {
    if (this.offset + length > this.bytes.length) throw new DnsError("too short");
    const part = this.bytes.subarray(this.offset, this.offset + length);
    this.offset += length;
    return part;
  }

  /** Reads a name, following compression pointers. */
  readName(): string {
    const labels: string[] = [];
    let resumeOffset: number | undefined;
    for (let length = this.readUint(1); length > 0; length = this.readUint(1)) {
      if (length < 0xc0) {
        labels.push(this.readBytes(length).toString());
        if (labels.length > MAX_LABEL_COUNT) throw new DnsError("a name without end");
        continue;
      }
      // A byte with its top two bits set starts a 14-bit pointer. It must point backwards.
      const pointerTarget = ((length & 0x3f) << 8) | this.readUint(1);
      const pointerOffset = this.offset - 2;
      if (pointerTarget >= pointerOffset) throw new DnsError("a name without end");
      resumeOffset ??= this.offset;
      this.offset = pointerTarget;
    }
    this.offset = resumeOffset ?? this.offset;
    return labels.join(".") || ".";
  }

  private readStrings(end: number): string[] {
    const texts: string[] = [];
    while (this.offset < end) texts.push(this.readBytes(this.readUint(1)).toString());
    return texts;
  }

  private readRecordData(type: string, length: number): readonly (string | number)[] {
    const end = this.offset + length;
    if (type === "A" && length === 4) return [[...this.readBytes(4)].join(".")];
    if (type === "AAAA" && length === 16) return [ipv6Text(this.readBytes(16))];
    if (type === "NS" || type === "CNAME" || type === "PTR") return [this.readName()];
    if (type === "MX") return [this.readUint(2), this.readName()];
    if (type === "SRV") return [this.readUint(2), this.readUint(2), this.readUint(2), this.readName()];
    if (type === "TXT" || type === "HINFO") return this.readStrings(end);
    if (type === "SOA") return [this.readName(), this.readName(), ...Array.from({ length: 5 }, () => this.readUint(4))];
    return [this.readBytes(length).toString("hex")];
  }

  readRecord(): DnsRecord {
    const name = this.readName();
    const typeCode = this.readUint(2);
    const type =
      (Object.keys(RECORD_TYPES) as RecordType[]).find((typeName) => RECORD_TYPES[typeName] === typeCode) ??
      `TYPE${typeCode}`;
    // Skip the class.
    this.offset += 2;
    const ttl = this.readUint(4);
    const length = this.readUint(2);
    const end = this.offset + length;
    const fields = this.readRecordData(type, length).map(String);
    this.offset = end;
    return { name, type, ttl, fields };
  }
}

/** Decodes a DNS response. Throws DnsError if it is malformed. */
export function decodeAnswer(bytes: Uint8Array): LookupAnswer {
  const reader = new AnswerReader(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length));
  // The header has six 16-bit fields. The last three are the record counts of the sections.
  const [id, flagBits, questionCount, ...recordCounts] = Array.from({ length: 6 }, () => reader.readUint(2));
  for (let i = 0; i < questionCount; i++) {
    // Skip the question: its name, type and class.
    reader.readName();
    reader.readBytes(4);
  }
  // Drop OPT records (type 41), which hold EDNS options rather than DNS data.
  const [answers, authorities, additional] = recordCounts.map((count) =>
    Array.from({ length: count }, () => reader.readRecord()).filter(({ type }) => type !== "TYPE41"),
  );
  return {
    id,
    rcode: flagBits & RCODE_MASK,
    isAuthoritative: (flagBits & FLAGS.aa) !== 0,
    flags: Object.entries(FLAGS).flatMap(([name, bit]) => (flagBits & bit ? [name] : [])),
    answers,
    authorities,
    additional,
  };
}

export const isIPv4 = (text: string): boolean => /^\d{1,3}(\.\d{1,3}){3}$/.test(text);

/** Returns the PTR name for an IP address, such as `1.2.244.10.in-addr.arpa`, or undefined if it is not an address. */
export function reverseName(address: string): string | undefined {
  if (isIPv4(address)) return `${address.split(".").reverse().join(".")}.in-addr.arpa`;
  if (!/^[\da-f:]+$/i.test(address) || !address.includes(":")) return undefined;

  // Expand the `::` of an IPv6 address to groups of zeros.
  const [head, tail] = address.split("::");
  const splitGroups = (text: string | undefined): string[] => (text ? text.split(":") : []);
  const omittedGroupCount = tail === undefined ? 0 : 8 - splitGroups(head).length - splitGroups(tail).length;
  if (omittedGroupCount < 0) return undefined;
  const allGroups = [...splitGroups(head), ...Array<string>(omittedGroupCount).fill("0"), ...splitGroups(tail)];
  if (allGroups.length !== 8) return undefined;
  const digits = allGroups.map((group) => group.padStart(4, "0")).join("");
  return `${[...digits].reverse().join(".")}.ip6.arpa`;
}
