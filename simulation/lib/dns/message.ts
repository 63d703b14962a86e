/** Queries and answers as the simulated tools see them: with the names of types, and record data as text. */
import { formatAddress } from "../../../api/dns-wire/address.js";
import { readMessage } from "../../../api/dns-wire/read.js";
import {
  CLASS_IN,
  FLAG,
  RECORD_FIELDS,
  type RecordData,
  type ResourceRecord,
  splitLabels,
  typeOf,
} from "../../../api/dns-wire/records.js";
import { encodeMessage } from "../../../api/dns-wire/write.js";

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
const RCODE_MASK = 0x000f;
const TYPE_NAMES = new Map<number, string>(Object.entries(RECORD_TYPES).map(([name, code]) => [code, name]));

// The wire format's strings have one character for each byte.
const toWireText = (text: string): string => Buffer.from(text).toString("latin1");
const fromWireText = (text: string): string => Buffer.from(text, "latin1").toString();
const fromWireName = (name: string): string => fromWireText(splitLabels(name).join(".")) || ".";

/** Throws DnsError for an invalid name. */
export function encodeQuestion(id: number, name: string, type: RecordType): Uint8Array {
  const relativeName = name.replace(/\.$/, "");
  // The root name "." has no labels.
  const labels = relativeName === "" ? [] : toWireText(relativeName).split(".");
  const hasInvalidLabel = labels.some((label) => label.length === 0 || label.length > MAX_LABEL_LENGTH);
  if (name.length > MAX_NAME_LENGTH || hasInvalidLabel) throw new DnsError("not a name");
  return encodeMessage({ id, flags: FLAG.rd, question: { labels, type: RECORD_TYPES[type], class: CLASS_IN } });
}

/** Formats an IPv6 address according to RFC 5952. */
export const ipv6Text = (bytes: Uint8Array): string => formatAddress({ family: 6, bytes, text: "" });

/** Splits data into strings that each follow their length. */
const splitStrings = (bytes: Buffer): string[] =>
  bytes.length === 0 ? [] : [bytes.toString("utf8", 1, 1 + bytes[0]), ...splitStrings(bytes.subarray(1 + bytes[0]))];

function fieldsOf(data: RecordData): string[] {
  if ("address" in data)
    return [data.address.family === 4 ? formatAddress(data.address) : ipv6Text(data.address.bytes)];
  if ("texts" in data) return data.texts.map(fromWireText);
  if ("bytes" in data) {
    const bytes = Buffer.from(data.bytes);
    return data.actualType === RECORD_TYPES.HINFO ? splitStrings(bytes) : [bytes.toString("hex")];
  }
  return RECORD_FIELDS[data.type].map(([field, kind]) => {
    const value = String(data[field as keyof typeof data]);
    return kind === "name" ? fromWireName(value) : value;
  });
}

function describeRecord({ name, ttl, data }: ResourceRecord): DnsRecord {
  const code = typeOf(data);
  return { name: fromWireName(name), type: TYPE_NAMES.get(code) ?? `TYPE${code}`, ttl, fields: fieldsOf(data) };
}

/** Decodes a DNS response. Throws DnsError if it is malformed. */
export function decodeAnswer(bytes: Uint8Array): LookupAnswer {
  const reply = readMessage(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length));
  if (!reply || reply.malformed) throw new DnsError(!reply || reply.endsEarly ? "too short" : "malformed");
  const { id, flags } = reply.header;
  return {
    id,
    rcode: flags & RCODE_MASK,
    isAuthoritative: (flags & FLAG.aa) !== 0,
    flags: Object.entries(FLAG).flatMap(([name, bit]) => (name !== "opcode" && flags & bit ? [name] : [])),
    answers: reply.answers.map(describeRecord),
    authorities: reply.authorities.map(describeRecord),
    additional: reply.additionals.map(describeRecord),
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
