import {
  type DnsAnswer,
  type RecordData,
  type ResourceRecord,
  TYPE,
  withoutTrailingDot,
} from "../../../api/dns-wire/records.js";
import type { NameReplacer } from "./match.js";

/** The question as rules see it: the name in lower case, with its trailing dot. */
interface RewriteQuestion {
  readonly name: string;
  readonly type: number;
}

/** A change to an answer. */
export type ResponseRule =
  | { readonly kind: "name" | "value"; readonly replace: NameReplacer }
  | { readonly kind: "ttl"; readonly min: number; readonly max: number }
  | { readonly kind: "rcode"; readonly from: number; readonly to: number };

/** The rewritten question, and the rules to apply to its answer. */
interface Rewritten extends Partial<RewriteQuestion> {
  readonly responseRules: readonly ResponseRule[];
}

/**
 * One `rewrite` directive. `rewrite()` returns undefined if the question does not match. If `stop` is set, a match
 * skips all later rules.
 */
export interface RewriteRule {
  readonly stop: boolean;
  rewrite(question: RewriteQuestion): Rewritten | undefined;
}

/**
 * Rewrites a name, or returns it unchanged if the rule does not match. The name and the result have no trailing dot.
 */
function rewriteName(name: string, replace: NameReplacer): string {
  const text = replace(`${name}.`);
  return text === undefined ? name : withoutTrailingDot(text);
}

/**
 * Rewrites the domain name in a record's data: its target, or a SOA record's primary server. Source: CoreDNS
 * plugin/rewrite/reverter.go getRecordValueForRewrite.
 */
function withValue(data: RecordData, replace: NameReplacer): RecordData {
  if ("target" in data) return { ...data, target: rewriteName(data.target, replace) };
  return data.type === TYPE.SOA ? { ...data, primary: rewriteName(data.primary, replace) } : data;
}

function rewriteRecord(record: ResourceRecord, rule: ResponseRule): ResourceRecord {
  switch (rule.kind) {
    case "name":
      return { ...record, name: rewriteName(record.name, rule.replace) };
    case "value":
      return { ...record, data: withValue(record.data, rule.replace) };
    case "ttl":
      return { ...record, ttl: Math.min(Math.max(record.ttl, rule.min), rule.max) };
    default:
      return record;
  }
}

/** Applies response rules to an answer, in reverse order. */
export function rewriteAnswer(answer: DnsAnswer, responseRules: readonly ResponseRule[]): DnsAnswer {
  const backwards = responseRules.toReversed();
  const rewriteRecords = (records: readonly ResourceRecord[]): ResourceRecord[] =>
    records.map((record) => backwards.reduce(rewriteRecord, record));
  const rcode = backwards.reduce(
    (code, rule) => (rule.kind === "rcode" && rule.from === code ? rule.to : code),
    answer.rcode,
  );
  // `aging` lets a cache count the TTLs down. Drop it if a rule clamps the TTLs, because counting down no longer gives
  // the right values.
  const aging = responseRules.some(({ kind }) => kind === "ttl") ? undefined : answer.aging;
  return {
    ...answer,
    rcode,
    aging,
    answers: rewriteRecords(answer.answers),
    authorities: rewriteRecords(answer.authorities),
    additionals: rewriteRecords(answer.additionals),
  };
}
