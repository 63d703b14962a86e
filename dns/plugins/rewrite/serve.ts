import { emptyAnswer, RCODE, splitLabels, withoutTrailingDot } from "../../../api/dns-wire/records.js";
import { isDomainName } from "../../corefile/zones.js";
import { answerWithinLimit, type DnsPlugin, type DnsRequest, mapAnswer } from "../plugin.js";
import { type ResponseRule, type RewriteRule, rewriteAnswer } from "./rules.js";

interface RewrittenQuery {
  /** The name, with a trailing dot. */
  readonly name: string;
  readonly type: number;
  /** Whether any rule rewrote the name. */
  readonly renamed: boolean;
  readonly responseRules: readonly ResponseRule[];
}

/** Applies each rule to the result of the previous one. Gives up if a rule produces an invalid name. */
function applyRules(
  rules: readonly RewriteRule[],
  request: DnsRequest,
): RewrittenQuery | { readonly invalidName: string } {
  let current = { name: `${request.name}.`, type: request.question.type };
  const responseRules: ResponseRule[] = [];
  let renamed = false;
  for (const rule of rules) {
    const rewritten = rule.rewrite(current);
    if (!rewritten) continue;
    if (rewritten.name !== undefined && !isDomainName(rewritten.name)) return { invalidName: rewritten.name };
    renamed ||= rewritten.name !== undefined;
    current = { name: rewritten.name ?? current.name, type: rewritten.type ?? current.type };
    responseRules.push(...rewritten.responseRules);
    if (rule.stop) break;
  }
  return { name: current.name, type: current.type, renamed, responseRules };
}

/** Rewrites the query, then applies the response rules to the answer. Source: CoreDNS plugin/rewrite. */
export const rewrite = (rules: readonly RewriteRule[]): DnsPlugin => ({
  name: "rewrite",
  serve(request, next) {
    const rewritten = applyRules(rules, request);
    if ("invalidName" in rewritten)
      return emptyAnswer(RCODE.SERVFAIL, {
        error: `invalid name after rewrite: ${rewritten.invalidName}`,
        answeredBy: "rewrite",
      });
    const { type, renamed, responseRules } = rewritten;
    if (!renamed && type === request.question.type && responseRules.length === 0) return next(request);

    const name = withoutTrailingDot(rewritten.name);
    // If no rule changed the name, keep the original labels with the client's capitalization.
    const question = {
      ...request.question,
      labels: renamed ? splitLabels(name) : request.question.labels,
      type,
    };
    const nextRequest: DnsRequest = { ...request, name: name.toLowerCase(), question };
    return mapAnswer(next(nextRequest), (answer) =>
      responseRules.length > 0 ? answerWithinLimit("rewrite", () => rewriteAnswer(answer, responseRules)) : answer,
    );
  },
});
