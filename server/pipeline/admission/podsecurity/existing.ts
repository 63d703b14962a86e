import { pod as pods } from "../../../../api/kinds/core/pod/index.js";
import { storagePrefix } from "../../../../api/kinds/kind.js";
import { evaluatePodSecurity, formatViolationReasons } from "../../../../api/kinds/podsecurity/evaluate.js";
import { formatStandard, type PodSecurityStandard } from "../../../../api/kinds/podsecurity/standards.js";
import type { Release } from "../../../../api/kinds/releases/types.js";
import type { Pod } from "../../../../api/kinds/schema/api/core.v1.js";
import { decodeEntry } from "../../../objects/entries.js";
import type { DecisionServices, RequestContext } from "../../contracts/types.js";
import type { PodSecurityRules } from "./rules.js";

const MAX_PODS = 3000;
const MAX_MS = 1000;

/** Checks pods against a standard, and tracks the violations and the remaining budget of pods and time. */
class ExistingPodsCheck {
  private readonly startTime = performance.now();
  private readonly timeLimitMs: number;
  private readonly podNamesByReasons = new Map<string, string[]>();
  private checkedCount = 0;

  constructor(
    private readonly standard: PodSecurityStandard,
    private readonly release: Release,
    deadline: RequestContext["deadline"],
  ) {
    // Use at most half of the request's remaining time.
    this.timeLimitMs = deadline ? Math.min(MAX_MS, (deadline.expiresAt - this.startTime) / 2) : MAX_MS;
  }

  /** Whether another pod may be checked within the given fraction of the time limit. */
  hasBudget(timeFraction = 1): boolean {
    return this.checkedCount < MAX_PODS && performance.now() - this.startTime < this.timeLimitMs * timeFraction;
  }

  evaluate({ metadata, spec }: Pod): void {
    this.checkedCount++;
    const reasons = formatViolationReasons(evaluatePodSecurity(this.standard, metadata, spec, this.release));
    if (!reasons) return;
    const names = this.podNamesByReasons.get(reasons) ?? [];
    names.push(metadata.name ?? "");
    this.podNamesByReasons.set(reasons, names);
  }

  /** `eligibleCount` is the number of pods that should have been checked. */
  warnings(namespace: string, eligibleCount: number): string[] {
    const { standard, checkedCount, podNamesByReasons } = this;
    const headings: string[] = [];
    if (checkedCount < eligibleCount)
      headings.push(
        `new PodSecurity enforce level only checked against the first ${checkedCount} of ${eligibleCount} existing pods`,
      );
    if (podNamesByReasons.size > 0)
      headings.push(
        `existing pods in namespace "${namespace}" violate the new PodSecurity enforce level "${formatStandard(standard)}"`,
      );
    const violations = [...podNamesByReasons].map(([reasons, names]) => `${summarizePodNames(names)}: ${reasons}`);
    return [...headings, ...violations.sort()];
  }
}

/** Returns warnings for existing pods that violate a standard. The check stops at a pod limit or a time limit. */
export function evaluatePodsInNamespace(
  rules: PodSecurityRules,
  namespace: string,
  standard: PodSecurityStandard,
  { deadline }: RequestContext,
  services: DecisionServices,
): string[] {
  const check = new ExistingPodsCheck(standard, services.kinds.release, deadline);
  const { entries } = services.store.list(`${storagePrefix(pods)}${namespace}/`);
  let eligibleCount = entries.length;
  const checkedControllers = new Set<string | undefined>();
  // The pods of one controller are usually alike. Check one pod per controller first, and postpone the others in case a
  // limit is reached.
  const postponed: Pod[] = [];
  for (const [i, entry] of entries.entries()) {
    // If pods have been postponed, reserve half of the time for them.
    const timeFraction = postponed.length > 0 ? 0.5 : 1;
    if (i > 0 && !check.hasBudget(timeFraction)) break;

    const pod = decodeEntry(entry, pods);
    const controllerUid = pod.metadata.ownerReferences?.find((owner) => owner.controller)?.uid;
    const { runtimeClassName } = pod.spec;
    const isExempt = runtimeClassName !== undefined && rules.exemptRuntimeClasses.has(runtimeClassName);
    if (isExempt) eligibleCount--;
    else if (controllerUid && checkedControllers.has(controllerUid)) postponed.push(pod);
    else {
      checkedControllers.add(controllerUid);
      check.evaluate(pod);
    }
  }

  for (const pod of postponed) {
    if (check.hasBudget()) check.evaluate(pod);
  }
  return check.warnings(namespace, eligibleCount);
}

/** Summarizes pod names, as in `a` or `a (and 2 other pods)`. */
function summarizePodNames(names: readonly string[]): string {
  const first = names.reduce((least, name) => (name < least ? name : least));
  const otherCount = names.length - 1;
  return otherCount === 0 ? first : `${first} (and ${otherCount} other ${otherCount === 1 ? "pod" : "pods"})`;
}
