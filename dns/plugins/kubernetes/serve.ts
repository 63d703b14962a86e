import { type DnsAnswer, RCODE, TYPE } from "../../../api/dns-wire/records.js";
import { isInZone } from "../../corefile/zones.js";
import { type DnsPlugin, type DnsRequest, nestedRequest, type SetupContext } from "../plugin.js";
import { answerFromZone } from "./answer.js";
import type { KubernetesOptions } from "./options.js";
import { createZoneView } from "./view.js";

/** The CNAME targets of an A or AAAA answer that lie outside this zone, by record index. */
function unresolvedCnames(request: DnsRequest, { answers }: DnsAnswer): ReadonlyMap<number, string> {
  const { type } = request.question;
  const found = new Map<number, string>();
  if (type !== TYPE.A && type !== TYPE.AAAA) return found;
  for (const [i, { data }] of answers.entries()) {
    if (data.type !== TYPE.CNAME) continue;
    // If the zone knows the target, the target's records directly follow the CNAME.
    const isResolved = answers[i + 1]?.name.toLowerCase() === data.target.toLowerCase();
    if (!isResolved) found.set(i, data.target);
  }
  return found;
}

/** Answers the names of the cluster. Source: CoreDNS plugin/kubernetes handler.go. */
export function kubernetes(
  options: KubernetesOptions,
  context: Pick<SetupContext, "clusterZone" | "resolve">,
): DnsPlugin {
  const view = createZoneView(context.clusterZone, options);
  /**
   * Resolves each CNAME target through the whole plugin chain, and inserts the resulting records after the CNAME. If a
   * target cannot be resolved, the CNAME is returned alone, for the client to follow.
   */
  const resolveCnameTargets = (
    request: DnsRequest,
    found: DnsAnswer,
    targets: ReadonlyMap<number, string>,
  ): DnsAnswer | Promise<DnsAnswer> => {
    const cnameIndexes = [...targets.keys()];
    const merge = (resolved: readonly DnsAnswer[]): DnsAnswer => ({
      ...found,
      answers: found.answers.flatMap((record, i) => {
        if (!targets.has(i)) return [record];
        return [record, ...resolved[cnameIndexes.indexOf(i)].answers];
      }),
      tc: resolved.some(({ tc }) => tc),
      isCacheable: found.isCacheable && resolved.every(({ isCacheable }) => isCacheable),
    });

    const results = Array.from(targets.values(), (target) => context.resolve(nestedRequest(request, target)));
    // Stay synchronous unless one of the lookups is asynchronous.
    return results.some((result) => result instanceof Promise)
      ? Promise.all(results).then(merge)
      : merge(results as readonly DnsAnswer[]);
  };
  return {
    name: "kubernetes",
    serve(request, next) {
      const found = answerFromZone(request.question, view, options);
      if (!found) return next(request);
      if (found.rcode === RCODE.NXDOMAIN) {
        if (options.fallthrough.some((zone) => isInZone(request.name, zone))) return next(request);
        // Until the initial sync has finished, the name may exist without being known yet.
        if (!view.synced) return { ...found, rcode: RCODE.SERVFAIL, answeredBy: "kubernetes" };
      }
      const answer: DnsAnswer = { ...found, isCacheable: true, answeredBy: "kubernetes" };
      const targets = unresolvedCnames(request, found);
      return targets.size === 0 ? answer : resolveCnameTargets(request, answer, targets);
    },
  };
}
