/** Decides whether a response may be cached, as what, and for how long. */
import {
  CLASS_ANY,
  CLASS_IN,
  type DnsAnswer,
  type DnsQuestion,
  OPAQUE_TYPE,
  RCODE,
  type ResourceRecord,
  TYPE,
  typeOf,
} from "../../../api/dns-wire/records.js";

/**
 * How a cache classifies an answer. `other` is never cached. Source: CoreDNS plugin/pkg/response/typify.go, and
 * plugin/cache cacheResponseType, key.
 */
export type ResponseKind = "success" | "delegation" | "nxdomain" | "nodata" | "failure" | "other";

const RRSIG = 46;
const ANY = 255;
/** The byte offsets of the expiration and inception times in an RRSIG record (RFC 4034, section 3.1). */
const EXPIRATION_OFFSET = 8;
const INCEPTION_OFFSET = 12;
/** The TTL in seconds for answers without one. Source: CoreDNS plugin/pkg/dnsutil MinimalDefaultTTL. */
const DEFAULT_TTL = 5;

/**
 * Whether the record is a signature outside its validity period. `now` is in seconds. Times are compared as serial
 * numbers (RFC 1982).
 */
function isSignatureOutOfDate({ data }: ResourceRecord, now: number): boolean {
  if (data.type !== OPAQUE_TYPE || data.actualType !== RRSIG || data.bytes.length < INCEPTION_OFFSET + 4) return false;
  const view = Buffer.from(data.bytes);
  // Truncating the difference to a signed 32-bit integer handles wraparound.
  const isInOrder = (from: number, to: number): boolean => ((to - from) | 0) >= 0;
  return !(isInOrder(view.readUInt32BE(INCEPTION_OFFSET), now) && isInOrder(now, view.readUInt32BE(EXPIRATION_OFFSET)));
}

const hasType = (records: readonly ResourceRecord[], type: number): boolean =>
  records.some(({ data }) => typeOf(data) === type);

/** The name at the end of the CNAMEs that lead on from `name`. Undefined if they loop or fork. */
function canonicalName(records: readonly ResourceRecord[], name: string): string | undefined {
  const targets = new Map<string, Set<string>>();
  for (const record of records) {
    if (record.data.type !== TYPE.CNAME) continue;
    const owner = record.name.toLowerCase();
    targets.set(owner, (targets.get(owner) ?? new Set<string>()).add(record.data.target.toLowerCase()));
  }
  // The iteration also visits the names that it adds, so it only runs out in a loop.
  const path = new Set([name]);
  for (const step of path) {
    const [target, rival] = targets.get(step) ?? [];
    if (target === undefined) return step;
    if (rival !== undefined) break;
    path.add(target);
  }
  return undefined;
}

/** Whether the answer section has what was asked for. Source: RFC 1034, section 3.6.2. */
function isComplete({ answers }: DnsAnswer, name: string, question: DnsQuestion): boolean {
  const records = answers.filter(
    (record) => question.class === CLASS_ANY || (record.class ?? CLASS_IN) === question.class,
  );
  const owner = question.type === ANY ? name : canonicalName(records, name);
  if (question.type === TYPE.CNAME) return owner !== undefined && owner !== name;
  return records.some(
    (record) => record.name.toLowerCase() === owner && (question.type === ANY || typeOf(record.data) === question.type),
  );
}

/**
 * Classifies a response for caching. If `dnssecOk` is set, checks the validity period of signatures against `now`,
 * which is in seconds.
 */
export function classifyResponse(
  answer: DnsAnswer,
  name: string,
  question: DnsQuestion,
  now: number,
  dnssecOk: boolean,
): ResponseKind {
  const { rcode, answers, authorities, additionals } = answer;
  if (question.type === TYPE.AXFR || question.type === TYPE.IXFR) return "other";
  if (dnssecOk && [...answers, ...authorities, ...additionals].some((record) => isSignatureOutOfDate(record, now)))
    return "other";

  const isEmpty = answers.length === 0;
  switch (rcode) {
    case RCODE.NOERROR:
      if (hasType(authorities, TYPE.SOA)) return isComplete(answer, name, question) ? "success" : "nodata";
      return isEmpty && hasType(authorities, TYPE.NS) ? "delegation" : "success";
    case RCODE.NXDOMAIN:
      return isEmpty ? "nxdomain" : "other";
    case RCODE.SERVFAIL:
    case RCODE.NOTIMP:
      return "failure";
    default:
      return "other";
  }
}

/** Whether an answer may be cached. Source: CoreDNS plugin/cache key. */
export function isCacheable(answer: DnsAnswer, kind: ResponseKind, name: string, question: DnsQuestion): boolean {
  if (answer.tc) return false;
  if (kind === "success") return answer.answers.length === 0 || isComplete(answer, name, question);
  // A denial takes its lifetime from the SOA record (RFC 2308, section 5).
  return kind === "nxdomain" ? hasType(answer.authorities, TYPE.SOA) : kind !== "other";
}

/**
 * The smallest TTL in an answer, in seconds, and at most `max`. Source: CoreDNS plugin/pkg/dnsutil
 * MinimalTTLWithMaximum.
 */
export function minimalTtl({ answers, authorities, additionals }: DnsAnswer, kind: ResponseKind, max: number): number {
  if (kind !== "success" && kind !== "nxdomain" && kind !== "nodata") return DEFAULT_TTL;
  const records = [...answers, ...authorities, ...additionals];
  return records.length === 0 ? DEFAULT_TTL : records.reduce((min, { ttl }) => Math.min(min, ttl), max);
}
