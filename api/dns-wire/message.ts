import { type DnsHeader, type Edns, type QueryBody, readBody, readHeader } from "./read.js";
import { CLASS_IN, type DnsAnswer, type DnsQuestion, FLAG, opcodeOf, RCODE } from "./records.js";
import { type DnsMessage, encodeMessage, MAX_MESSAGE_BYTES } from "./write.js";

export type { Edns } from "./read.js";

/** How a query arrived, which limits the size of the answer. */
export type Transport = "udp4" | "udp6" | "tcp";

const OPCODE_QUERY = 0;
const OPCODE_NOTIFY = 4;
/** The bit position of the opcode in the header's flags. */
const OPCODE_SHIFT = 11;
/** The header holds only the low four bits of the response code. */
const MAX_HEADER_RCODE = 0x0f;
const MIN_UDP_BYTES = 512;
/** The response size in bytes above which names are compressed, to help the response fit into one packet. */
const COMPRESSION_THRESHOLD: Readonly<Record<Transport, number>> = { udp4: 1480, udp6: 1220, tcp: MAX_MESSAGE_BYTES };
/**
 * An EDNS record's TTL field holds the high bits of the response code (1 byte), the version (1 byte) and flags (2
 * bytes).
 */
const EDNS_VERSION_MASK = 0x00ff0000;
/** The TTL field for response code 16, an unsupported EDNS version. */
const BADVERS = 0x01000000;

/**
 * Encodes an error response to an unacceptable message, echoing the query's flags. Source: miekg/dns
 * DefaultMsgAcceptFunc, SetRcodeFormatError.
 */
function encodeRejection(header: DnsHeader, rcode: number, question?: DnsQuestion): Buffer {
  const opcode = rcode === RCODE.NOTIMP ? opcodeOf(header) : OPCODE_QUERY;
  const echoedFlags = header.flags & (FLAG.tc | FLAG.rd | FLAG.ra | FLAG.ad | FLAG.cd);
  return encodeMessage({ id: header.id, flags: FLAG.qr | (opcode << OPCODE_SHIFT) | echoedFlags | rcode, question });
}

function buildReply(header: DnsHeader, body: QueryBody, rcode: number, rest: Partial<DnsMessage> = {}): DnsMessage {
  const opcode = opcodeOf(header);
  const echoedFlags = opcode === OPCODE_QUERY ? header.flags & (FLAG.rd | FLAG.cd) : 0;
  // Echo the UDP size and the flags byte that holds the DNSSEC OK bit, but no options.
  const edns: Edns | undefined = body.edns && { udpPayloadSize: body.edns.udpPayloadSize, ttl: body.edns.ttl & 0xff00 };
  return {
    id: header.id,
    flags: FLAG.qr | (opcode << OPCODE_SHIFT) | echoedFlags | rcode,
    question: body.question,
    edns,
    ...rest,
  };
}

/** A parsed query, with what is needed to encode its response. */
export interface QueryMessage {
  readonly header: DnsHeader;
  readonly question: DnsQuestion;
  readonly edns: Edns | undefined;
  /** The maximum response size in bytes. Names are compressed if the response exceeds `compressAbove` bytes. */
  readonly limit: number;
  readonly compressAbove: number;
}

/** The result of parsing a message: undefined to ignore it, a `reply` to send immediately, or a `query` to look up. */
type Incoming = undefined | { readonly reply: Buffer; readonly query?: undefined } | { readonly query: QueryMessage };

/**
 * Reads a message. Pure. A message that is not a query, or is too short, gets no answer. The question must be of class
 * IN, unless `anyClass` is set. Source: CoreDNS core/dnsserver/server.go ServeDNS, request/request.go SizeAndDo and
 * Scrub.
 */
export function parseQuery(bytes: Buffer, transport: Transport, anyClass = false): Incoming {
  const header = readHeader(bytes);
  if (!header || header.flags & FLAG.qr) return undefined;
  const opcode = opcodeOf(header);
  if (opcode !== OPCODE_QUERY && opcode !== OPCODE_NOTIFY) return { reply: encodeRejection(header, RCODE.NOTIMP) };

  const [questions, answers, authorities, additionals] = header.counts;
  if (questions !== 1 || answers > 1 || authorities > 1 || additionals > 2)
    return { reply: encodeRejection(header, RCODE.FORMERR) };
  const body = readBody(bytes, header);
  if (body.malformed) return { reply: encodeRejection(header, RCODE.FORMERR, body.question) };

  const limit = transport === "tcp" ? MAX_MESSAGE_BYTES : Math.max(MIN_UDP_BYTES, body.edns?.udpPayloadSize ?? 0);
  const compressAbove = COMPRESSION_THRESHOLD[transport];
  const replyWith = (message: DnsMessage): Incoming => ({ reply: encodeMessage(message, limit, compressAbove) });
  const { question, edns } = body;
  if (!question) return replyWith(buildReply(header, body, RCODE.SERVFAIL));
  if (question.class !== CLASS_IN && !anyClass) return replyWith(buildReply(header, body, RCODE.REFUSED));
  const hasUnsupportedEdnsVersion = edns && (edns.ttl & EDNS_VERSION_MASK) !== 0;
  if (hasUnsupportedEdnsVersion)
    return replyWith(buildReply(header, body, RCODE.NOERROR, { edns: { udpPayloadSize: 0, ttl: BADVERS } }));
  return { query: { header, question, edns, limit, compressAbove } };
}

/** Encodes the response to a query. It is truncated if it exceeds the transport's limit or the client's EDNS size. */
export function encodeResponse(
  { header, question, edns, limit, compressAbove }: QueryMessage,
  answer: DnsAnswer,
): Buffer {
  const { answers, authorities, additionals, rcode, ednsOptions } = answer;
  const message = buildReply(header, { question, edns, malformed: false }, rcode & MAX_HEADER_RCODE, {
    answers,
    authorities,
    additionals,
  });
  const answerFlags =
    (answer.aa ? FLAG.aa : 0) | (answer.ra ? FLAG.ra : 0) | (answer.ad ? FLAG.ad : 0) | (answer.tc ? FLAG.tc : 0);
  const flags = message.flags | answerFlags;
  const hasEdnsContent = rcode > MAX_HEADER_RCODE || ednsOptions !== undefined;
  if (!message.edns || !hasEdnsContent) return encodeMessage({ ...message, flags }, limit, compressAbove);

  // A response code above 15 does not fit in the header. Its upper 8 bits go into the top byte of the EDNS record's TTL
  // field (RFC 6891, section 6.1.3).
  const ttl = message.edns.ttl + (rcode >> 4) * 0x1000000;
  return encodeMessage(
    { ...message, flags, edns: { ...message.edns, ttl, options: ednsOptions } },
    limit,
    compressAbove,
  );
}
