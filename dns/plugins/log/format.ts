import { isIPv6 } from "node:net";
import { rcodeName } from "../../../api/dns-wire/rcodes.js";
import { wantsSignatures } from "../../../api/dns-wire/read.js";
import { type DnsAnswer, FLAG, opcodeOf } from "../../../api/dns-wire/records.js";
import { className, typeName } from "../../../api/dns-wire/types.js";
import { encodeMessage, MAX_MESSAGE_BYTES } from "../../../api/dns-wire/write.js";
import { type DnsRequest, isBareError } from "../plugin.js";

/** CoreDNS's predefined log formats, `{common}` and `{combined}`. Source: CoreDNS plugin/log/log.go. */
export const COMMON_LOG_FORMAT =
  '{remote}:{port} - {>id} "{type} {class} {name} {proto} {size} {>do} {>bufsize}" {rcode} {>rflags} {rsize} {duration}';
export const COMBINED_LOG_FORMAT = `${COMMON_LOG_FORMAT} "{>opcode}"`;

interface DnsLogEntry {
  readonly request: DnsRequest;
  readonly answer: DnsAnswer;
  /** The query's duration in milliseconds. */
  readonly durationMs: number;
}

const EMPTY = "-";
const MIN_UDP_BUFFER_SIZE = 512;
/** Larger than any answer. */
const NO_SIZE_LIMIT = 1 << 24;

/** Lists the header flags that are set in the response, as in `qr,aa,rd`. */
function formatFlags({ request, answer }: DnsLogEntry): string {
  const isStandardQuery = opcodeOf(request) === 0;
  const { aa, tc, ra, ad } = answer;
  // These two flags are copied from the query.
  const rd = isStandardQuery && (request.flags & FLAG.rd) !== 0;
  const cd = isStandardQuery && (request.flags & FLAG.cd) !== 0;
  const flags = Object.entries({ qr: true, aa, tc, rd, ra, ad, cd });
  return flags.flatMap(([name, isSet]) => (isSet ? [name] : [])).join(",");
}

/** Computes the size of the response without EDNS, name compression or truncation. */
function responseSize({ request, answer }: DnsLogEntry): number {
  const { answers, authorities, additionals } = answer;
  return encodeMessage(
    { id: 0, flags: 0, question: request.question, answers, authorities, additionals },
    NO_SIZE_LIMIT,
  ).length;
}

/**
 * Returns the query size that CoreDNS logs. It excludes EDNS options, which CoreDNS strips while writing a response.
 * Source: CoreDNS request.SizeAndDo.
 */
const countedSize = ({ size, edns }: DnsRequest, answer: DnsAnswer): number =>
  isBareError(answer) ? size : size - (edns?.options?.length ?? 0);

/** Formats a duration as decimal seconds with up to nine digits, as Go does. */
const formatSeconds = (ms: number): string => `${(ms / 1000).toFixed(9).replace(/\.?0+$/, "")}s`;

const bracketed = (address: string): string => (isIPv6(address) ? `[${address}]` : address);

/** Maps each placeholder of a log format to a function that computes its value. Source: CoreDNS plugin/pkg/replacer. */
const FIELDS: Readonly<Record<string, (entry: DnsLogEntry) => string>> = {
  "{type}": ({ request }) => typeName(request.question.type),
  "{name}": ({ request }) => `${request.name}.`,
  "{class}": ({ request }) => className(request.question.class),
  "{proto}": ({ request }) => (request.transport.startsWith("udp") ? "udp" : "tcp"),
  "{size}": ({ request, answer }) => String(countedSize(request, answer)),
  "{remote}": ({ request }) => bracketed(request.peer.address),
  "{port}": ({ request }) => String(request.peer.port),
  // Always empty, because the responder does not know which local address received the query.
  "{local}": () => EMPTY,
  "{>id}": ({ request }) => String(request.id),
  "{>opcode}": ({ request }) => String(opcodeOf(request)),
  "{>do}": ({ request }) => String(wantsSignatures(request.edns)),
  "{>bufsize}": ({ request }) =>
    String(
      request.transport.startsWith("udp")
        ? Math.max(request.edns?.udpPayloadSize ?? 0, MIN_UDP_BUFFER_SIZE)
        : MAX_MESSAGE_BYTES,
    ),
  "{rcode}": ({ answer }) => rcodeName(answer.rcode),
  "{rsize}": (entry) => String(responseSize(entry)),
  "{duration}": ({ durationMs }) => formatSeconds(durationMs),
  "{>rflags}": formatFlags,
};

/**
 * Expands the placeholders of a log format. Unknown placeholders are left unchanged. Metadata placeholders (`{/…}`)
 * become "-", because there is no metadata.
 */
export const formatLogLine = (format: string, entry: DnsLogEntry): string =>
  format.replace(/\{[^{}]*\}/g, (field) => FIELDS[field]?.(entry) ?? (field.startsWith("{/") ? EMPTY : field));
