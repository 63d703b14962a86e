import { skipRecordData } from "./layouts.js";
import { isValidOption } from "./options.js";
import { readRecordData } from "./rdata.js";
import { DnsReader, HEADER_SIZE, MalformedMessage } from "./reader.js";
import { CLASS_IN, type DnsQuestion, joinLabels, type ResourceRecord, TYPE } from "./records.js";

// Parses DNS messages (RFC 1035, section 4). dns/README.md explains why the parser of dns2 is not used.

/** A message header. `flags` is the entire second 16-bit word, including the opcode and response code. */
export interface DnsHeader {
  readonly id: number;
  readonly flags: number;
  readonly counts: readonly [questions: number, answers: number, authorities: number, additionals: number];
}

/**
 * An EDNS OPT record. `udpPayloadSize` is the UDP payload size. The `ttl` field holds the extended response code, the
 * version and the DO bit.
 */
export interface Edns {
  readonly udpPayloadSize: number;
  readonly ttl: number;
  /** The options as received. */
  readonly options?: Uint8Array;
}

/** The DNSSEC OK bit in the OPT record's TTL field (RFC 3225). */
const DNSSEC_OK = 0x8000;

export const wantsSignatures = (edns: Edns | undefined): boolean => ((edns?.ttl ?? 0) & DNSSEC_OK) !== 0;

/** The parsed body of a query. `malformed` is true if the question or a record could not be parsed. */
export interface QueryBody {
  readonly question?: DnsQuestion;
  readonly edns?: Edns;
  readonly malformed: boolean;
}

/** Parses a message header. Returns undefined if the message is too short. */
export function readHeader(bytes: Buffer): DnsHeader | undefined {
  if (bytes.length < HEADER_SIZE) return undefined;
  const word = (i: number): number => bytes.readUInt16BE(2 * i);
  return { id: word(0), flags: word(1), counts: [word(2), word(3), word(4), word(5)] };
}

/** Reads an EDNS record after its name and type. */
function readEdns(reader: DnsReader): Edns {
  const udpPayloadSize = reader.word();
  const ttl = reader.long();
  const length = reader.word();
  if (length === 0) return { udpPayloadSize, ttl };

  // Validate the options one by one, and then rewind to keep them as raw bytes.
  const from = reader.offset;
  const end = from + length;
  while (reader.offset < end) {
    const code = reader.word();
    const optionLength = reader.word();
    if (!isValidOption(code, reader.octets(optionLength))) throw new MalformedMessage();
  }
  if (reader.offset !== end) throw new MalformedMessage();
  reader.offset = from;
  return { udpPayloadSize, ttl, options: reader.octets(length) };
}

/** Validates and skips a record other than EDNS. Its name and type must have been read already. */
function skipRecord(reader: DnsReader, type: number): void {
  // Skip the class (2 bytes) and the TTL (4 bytes).
  reader.skip(6);
  const length = reader.word();
  const from = reader.offset;
  // Skipping first checks that the data fits in the message. Then rewind to validate its fields.
  reader.skip(length);
  const end = reader.offset;
  reader.offset = from;
  skipRecordData(reader, type, end);
}

function readQuestion(reader: DnsReader): DnsQuestion {
  const labels = reader.name();
  const type = reader.isAtEnd ? 0 : reader.word();
  return { labels, type, class: reader.isAtEnd ? 0 : reader.word() };
}

/** Validates and skips the records of one section. Returns the section's last EDNS record, if it has one. */
function scanSection(reader: DnsReader, count: number): Edns | undefined {
  let edns: Edns | undefined;
  for (let i = 0; i < count && !reader.isAtEnd; i++) {
    reader.name();
    const type = reader.word();
    if (type === TYPE.OPT) edns = readEdns(reader);
    else skipRecord(reader, type);
  }
  return edns;
}

/**
 * Parses a query's question and records, keeping only the last EDNS record. As in miekg/dns, a missing type or class is
 * read as 0, and missing records are ignored.
 */
export function readBody(bytes: Buffer, header: DnsHeader): QueryBody {
  const reader = new DnsReader(bytes);
  // Accept a message that ends right after its header, even if the header announces a question or records.
  if (reader.isAtEnd) return { malformed: false };

  const [, answerCount, authorityCount, additionalCount] = header.counts;
  let question: DnsQuestion | undefined;
  try {
    question = readQuestion(reader);
    scanSection(reader, answerCount);
    scanSection(reader, authorityCount);
    // Only an OPT record in the additional section counts.
    const edns = scanSection(reader, additionalCount);
    return { question, edns, malformed: false };
  } catch (error) {
    if (!(error instanceof MalformedMessage)) throw error;
    return { question, malformed: true };
  }
}

/** A complete message from another server. */
export interface DnsReply {
  readonly header: DnsHeader;
  readonly question: DnsQuestion | undefined;
  readonly answers: readonly ResourceRecord[];
  readonly authorities: readonly ResourceRecord[];
  readonly additionals: readonly ResourceRecord[];
  readonly edns: Edns | undefined;
  /** Whether parsing failed, in which case all record lists are empty. */
  readonly malformed: boolean;
  /** The message is malformed because it ends too early. */
  readonly endsEarly?: boolean;
}

/** Reads the records of one section. EDNS records go to `onEdns`. */
function readRecords(reader: DnsReader, count: number, onEdns: (edns: Edns) => void): ResourceRecord[] {
  const records: ResourceRecord[] = [];
  for (let i = 0; i < count && !reader.isAtEnd; i++) {
    const name = joinLabels(reader.name());
    const type = reader.word();
    if (type === TYPE.OPT) {
      onEdns(readEdns(reader));
      continue;
    }
    const recordClass = reader.word();
    const ttl = reader.long();
    const dataLength = reader.word();
    const end = reader.offset + dataLength;
    const data = readRecordData(reader, type, end);
    if (reader.offset !== end) throw new MalformedMessage();
    records.push(recordClass === CLASS_IN ? { name, ttl, data } : { name, class: recordClass, ttl, data });
  }
  return records;
}

/** Reads an answer with all its records; undefined if it is shorter than a header. */
export function readMessage(bytes: Buffer): DnsReply | undefined {
  const header = readHeader(bytes);
  if (!header) return undefined;
  const reader = new DnsReader(bytes);
  let question: DnsQuestion | undefined;
  let edns: Edns | undefined;
  const onEdns = (found: Edns): void => {
    edns = found;
  };
  const [questionCount, answerCount, authorityCount, additionalCount] = header.counts;
  try {
    if (questionCount > 0) question = readQuestion(reader);
    const answers = readRecords(reader, answerCount, onEdns);
    const authorities = readRecords(reader, authorityCount, onEdns);
    const additionals = readRecords(reader, additionalCount, onEdns);
    return { header, question, answers, authorities, additionals, edns, malformed: false };
  } catch (error) {
    if (!(error instanceof MalformedMessage)) throw error;
    return {
      header,
      question,
      answers: [],
      authorities: [],
      additionals: [],
      edns,
      malformed: true,
      endsEarly: error.endsEarly,
    };
  }
}
