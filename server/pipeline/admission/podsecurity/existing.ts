import { pod as pods } from "../../../../api/kinds/core/pod/index.js";
import { storagePrefix } from "../../../../api/kinds/kind.js";
import { evaluatePodSecurity, reasonsOf } from "../../../../api/kinds/podsecurity/evaluate.js";
import { nameOf, type Standard } from "../../../../api/kinds/podsecurity/standards.js";
import type { Pod } from "../../../../api/kinds/schema/api/core.v1.js";
import { decodeEntry } from "../../objects.js";
import type { DecisionServices, RequestContext } from "../../types.js";
import type { PodSecurityRules } from "./rules.js";

const MAX_PODS = 3000;
const MAX_MS = 1000;

/** Returns warnings for existing pods that violate a standard. The check stops at a pod limit or a time limit. */
export function evaluatePodsInNamespace(
  rules: PodSecurityRules,
  namespace: string,
  standard: Standard,
  { deadline }: RequestContext,
  services: DecisionServices,
): string[] {
  const startTime = performance.now();
  // use at most half of the request's remaining time
  const timeLimitMs = Math.min(MAX_MS, deadline ? (deadline.until - startTime) / 2 : MAX_MS);
  const podsByReason = new Map<string, string[]>();
  let checkedCount = 0;
  const hasBudget = (timeFraction: number): boolean =>
    checkedCount < MAX_PODS && performance.now() - startTime < timeLimitMs * timeFraction;
  const check = ({ metadata, spec }: Pod): void => {
    checkedCount++;
    const reasons = reasonsOf(evaluatePodSecurity(standard, metadata, spec, services.kinds.release));
    if (!reasons) return;
    const names = podsByReason.get(reasons) ?? [];
    names.push(metadata.name ?? "");
    podsByReason.set(reasons, names);
  };

  const { entries } = services.store.list(`${storagePrefix(pods)}${namespace}/`);
  let eligibleCount = entries.length;
  const checkedControllers = new Set<string | undefined>();
  // The pods of one controller are usually alike. Check one pod per controller first, and postpone the others in case a
  // limit is reached.
  const postponed: Pod[] = [];
  for (const [i, entry] of entries.entries()) {
    // If pods have been postponed, reserve half of the time for them.
    if (i > 0 && !hasBudget(postponed.length > 0 ? 0.5 : 1)) break;
    const pod = decodeEntry(entry, pods);
    const controllerUid = pod.metadata.ownerReferences?.find((owner) => owner.controller)?.uid;
    const { runtimeClassName } = pod.spec;
    const isExempt = runtimeClassName !== undefined && rules.exemptRuntimeClasses.has(runtimeClassName);
    if (isExempt) eligibleCount--;
    else if (controllerUid && checkedControllers.has(controllerUid)) postponed.push(pod);
    else {
      checkedControllers.add(controllerUid);
      check(pod);
    }
  }
  for (const pod of postponed) if (hasBudget(1)) check(pod);

  return [
    ...(checkedCount < eligibleCount
      ? [
          `new PodSecurity enforce level only checked against the first ${checkedCount} of ${eligibleCount} existing pods`,
        ]
      : []),
    ...(podsByReason.size > 0
      ? [`existing pods in namespace "${namespace}" violate the new PodSecurity enforce level "${nameOf(standard)}"`]
      : []),
    ...[...podsByReason].map(([reasons, names]) => `${summarizePodNames(names)}: ${reasons}`).sort(),
  ];
}

/** Summarizes pod names, as in `a` or `a (and 2 other pods)`. */
function summarizePodNames(names: readonly string[]): string {
  const first = names.reduce((least, name) => (name < least ? name : least));
  const otherCount = names.length - 1;
  return otherCount === 0 ? first : `${first} (and ${otherCount} other ${otherCount === 1 ? "pod" : "pods"})`;
}
