import { isIPv6 } from "node:net";
import { type DnsRequest, isBareError } from "../../plugin.js";
import { rcodeName } from "../../wire/rcodes.js";
import { wantsSignatures } from "../../wire/read.js";
import { type DnsAnswer, FLAG, opcodeOf } from "../../wire/records.js";
import { className, typeName } from "../../wire/types.js";
import { encode, MAX_MESSAGE } from "../../wire/write.js";

/** Source: CoreDNS plugin/log/log.go. */
export const COMMON =
  '{remote}:{port} - {>id} "{type} {class} {name} {proto} {size} {>do} {>bufsize}" {rcode} {>rflags} {rsize} {duration}';
export const COMBINED = `${COMMON} "{>opcode}"`;

interface DnsLogEntry {
  readonly request: DnsRequest;
  readonly answer: DnsAnswer;
  /** The query's duration in milliseconds. */
  readonly took: number;
}

const EMPTY = "-";
const MIN_SIZE = 512;
/** Larger than any answer. */
const NO_SIZE_LIMIT = 1 << 24;

function flagsOf({ request, answer }: DnsLogEntry): string {
  const plain = opcodeOf(request) === 0;
  const { aa, tc, ra, ad } = answer;
  const [rd, cd] = [FLAG.rd, FLAG.cd].map((bit) => plain && (request.flags & bit) !== 0);
  const flags = Object.entries({ qr: true, aa, tc, rd, ra, ad, cd });
  return flags.flatMap(([name, isSet]) => (isSet ? [name] : [])).join(",");
}

/** The size of the answer as the plugins made it: without EDNS, with names in full, and not truncated. */
function sizeOf({ request, answer }: DnsLogEntry): number {
  const { answers, authorities, additionals } = answer;
  return encode({ id: 0, flags: 0, question: request.question, answers, authorities, additionals }, NO_SIZE_LIMIT)
    .length;
}

/**
 * The size of the query as CoreDNS counts it after the answer, when the query has lost its options (CoreDNS
 * request.SizeAndDo).
 */
const countedSize = ({ size, edns }: DnsRequest, answer: DnsAnswer): number =>
  isBareError(answer) ? size : size - (edns?.options?.length ?? 0);

/** The shortest form of the seconds without an exponent, to the nanosecond, as in Go. */
const seconds = (ms: number): string => `${(ms / 1000).toFixed(9).replace(/\.?0+$/, "")}s`;

const bracketed = (address: string): string => (isIPv6(address) ? `[${address}]` : address);

/** The fields in braces. Source: CoreDNS plugin/pkg/replacer. */
const FIELDS: Readonly<Record<string, (entry: DnsLogEntry) => string>> = {
  "{type}": ({ request }) => typeName(request.question.type),
  "{name}": ({ request }) => `${request.name}.`,
  "{class}": ({ request }) => className(request.question.class),
  "{proto}": ({ request }) => (request.transport.startsWith("udp") ? "udp" : "tcp"),
  "{size}": ({ request, answer }) => String(countedSize(request, answer)),
  "{remote}": ({ request }) => bracketed(request.peer.address),
  "{port}": ({ request }) => String(request.peer.port),
  // the responder does not know at which of its addresses the query arrived
  "{local}": () => EMPTY,
  "{>id}": ({ request }) => String(request.id),
  "{>opcode}": ({ request }) => String(opcodeOf(request)),
  "{>do}": ({ request }) => String(wantsSignatures(request.edns)),
  "{>bufsize}": ({ request }) =>
    String(request.transport.startsWith("udp") ? Math.max(request.edns?.size ?? 0, MIN_SIZE) : MAX_MESSAGE),
  "{rcode}": ({ answer }) => rcodeName(answer.rcode),
  "{rsize}": (entry) => String(sizeOf(entry)),
  "{duration}": ({ took }) => seconds(took),
  "{>rflags}": flagsOf,
};

/** Formats a line such as `COMMON`. Unknown fields in braces stay; metadata (`{/…}`) is "-", because there is none. */
export const lineOf = (format: string, entry: DnsLogEntry): string =>
  format.replace(/\{[^{}]*\}/g, (field) => FIELDS[field]?.(entry) ?? (field.startsWith("{/") ? EMPTY : field));
