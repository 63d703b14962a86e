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
} from "../../wire/records.js";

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

/** The lower-case name at the end of a CNAME chain, or undefined if the chain loops or forks. */
function followCnames(answers: readonly ResourceRecord[], from: string): string | undefined {
  const seen = new Set<string>();
  let name = from;
  for (;;) {
    if (seen.has(name)) return undefined;
    seen.add(name);
    const targets = new Set<string>();
    for (const record of answers) {
      if (record.data.type === TYPE.CNAME && record.name.toLowerCase() === name)
        targets.add(record.data.target.toLowerCase());
    }
    if (targets.size > 1) return undefined;
    const [target] = targets;
    if (target === undefined) return name;
    name = target;
  }
}

/**
 * Whether the answers contain the requested type, at the end of the CNAME chain (RFC 1034, section 3.6.2). `name` must
 * be lower case.
 */
function answersQuestion(
  { rcode, answers: allAnswers }: DnsAnswer,
  name: string,
  { type, class: queryClass }: DnsQuestion,
): boolean {
  if (rcode !== RCODE.NOERROR) return false;
  const answers = allAnswers.filter((record) => queryClass === CLASS_ANY || (record.class ?? CLASS_IN) === queryClass);
  const hasRecord = (owner: string, matchesType: (type: number) => boolean): boolean =>
    answers.some((record) => record.name.toLowerCase() === owner && matchesType(typeOf(record.data)));
  if (type === ANY) return hasRecord(name, () => true);
  if (type === TYPE.CNAME)
    return hasRecord(name, (actual) => actual === TYPE.CNAME) && followCnames(answers, name) !== undefined;
  const canonicalName = followCnames(answers, name);
  return canonicalName !== undefined && hasRecord(canonicalName, (actual) => actual === type);
}

/** Classifies a response whose code is NOERROR. */
function classifyNoError(answer: DnsAnswer, name: string, question: DnsQuestion): ResponseKind {
  const { answers, authorities } = answer;
  const hasSoa = hasType(authorities, TYPE.SOA);
  if (answers.length > 0) return hasSoa && !answersQuestion(answer, name, question) ? "nodata" : "success";
  if (hasSoa) return "nodata";
  return hasType(authorities, TYPE.NS) ? "delegation" : "success";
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
  switch (rcode) {
    case RCODE.NOERROR:
      return classifyNoError(answer, name, question);
    case RCODE.NXDOMAIN:
      return answers.length > 0 ? "other" : "nxdomain";
    case RCODE.SERVFAIL:
    case RCODE.NOTIMP:
      return "failure";
    default:
      return "other";
  }
}

/** Whether an answer may be cached. Source: CoreDNS plugin/cache key. */
export function isCacheable(answer: DnsAnswer, kind: ResponseKind, name: string, question: DnsQuestion): boolean {
  if (answer.tc || kind === "other") return false;
  // A negative answer takes its TTL from the SOA record (RFC 2308, section 5). Without one, neither a missing name nor
  // a CNAME with a missing target can be cached.
  if (kind === "nxdomain") return hasType(answer.authorities, TYPE.SOA);
  return kind !== "success" || answer.answers.length === 0 || answersQuestion(answer, name, question);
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
