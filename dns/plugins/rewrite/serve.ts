import { isDomainName } from "../../corefile/zones.js";
import { type DnsPlugin, type DnsRequest, mapAnswer } from "../../plugin.js";
import { emptyAnswer, RCODE, splitLabels, withoutTrailingDot } from "../../wire/records.js";
import { type ResponseRule, type RewriteRule, rewriteAnswer } from "./rules.js";

/** Rewrites the query, then applies the response rules to the answer. Source: CoreDNS plugin/rewrite. */
export const rewrite = (rules: readonly RewriteRule[]): DnsPlugin => ({
  name: "rewrite",
  serve(request, next) {
    let current = { name: `${request.name}.`, type: request.question.type };
    const responseRules: ResponseRule[] = [];
    let renamed = false;
    for (const rule of rules) {
      const rewritten = rule.rewrite(current);
      if (!rewritten) continue;
      if (rewritten.name !== undefined && !isDomainName(rewritten.name))
        return emptyAnswer(RCODE.SERVFAIL, { error: `invalid name after rewrite: ${rewritten.name}`, by: "rewrite" });
      renamed ||= rewritten.name !== undefined;
      current = { name: rewritten.name ?? current.name, type: rewritten.type ?? current.type };
      responseRules.push(...rewritten.responseRules);
      if (rule.stop) break;
    }
    if (!renamed && current.type === request.question.type && responseRules.length === 0) return next(request);
    const name = withoutTrailingDot(current.name);
    // If no rule changed the name, keep the original labels with the client's capitalization.
    const question = {
      ...request.question,
      labels: renamed ? splitLabels(name) : request.question.labels,
      type: current.type,
    };
    const nextRequest: DnsRequest = { ...request, name: name.toLowerCase(), question };
    return mapAnswer(next(nextRequest), (answer) =>
      responseRules.length > 0 ? rewriteAnswer(answer, responseRules) : answer,
    );
  },
});
