import { isDomainName } from "../../corefile/zones.js";
import { type DnsPlugin, type DnsRequest, mapAnswer } from "../../plugin.js";
import { emptyAnswer, labelsOf, RCODE, undotted } from "../../wire/records.js";
import { type ResponseRule, type RewriteRule, rewriteAnswer } from "./rules.js";

/** Asks a changed question, and returns the answer as one to the original question. Source: CoreDNS plugin/rewrite. */
export const rewrite = (rules: readonly RewriteRule[]): DnsPlugin => ({
  name: "rewrite",
  serve(request, next) {
    let asked = { name: `${request.name}.`, type: request.question.type };
    const undo: ResponseRule[] = [];
    let renamed = false;
    for (const rule of rules) {
      const done = rule.rewrite(asked);
      if (!done) continue;
      if (done.name !== undefined && !isDomainName(done.name))
        return emptyAnswer(RCODE.SERVFAIL, { error: `invalid name after rewrite: ${done.name}`, by: "rewrite" });
      renamed ||= done.name !== undefined;
      asked = { name: done.name ?? asked.name, type: done.type ?? asked.type };
      undo.push(...done.undo);
      if (rule.stop) break;
    }
    if (!renamed && asked.type === request.question.type && undo.length === 0) return next(request);
    const name = undotted(asked.name);
    // an unchanged name keeps its upper and lower case
    const question = {
      ...request.question,
      labels: renamed ? labelsOf(name) : request.question.labels,
      type: asked.type,
    };
    const other: DnsRequest = { ...request, name: name.toLowerCase(), question };
    return mapAnswer(next(other), (answer) => (undo.length > 0 ? rewriteAnswer(answer, undo) : answer));
  },
});
