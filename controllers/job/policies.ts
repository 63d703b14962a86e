/**
 * Evaluates a Job's pod failure policy and success policy. Source:
 * pkg/controller/job/{pod_failure_policy,success_policy}.go.
 */
import type {
  PodFailurePolicy,
  PodFailurePolicyOnExitCodesRequirement,
  PodFailurePolicyRule,
  SuccessPolicy,
  SuccessPolicyRule,
} from "../../api/kinds/schema/api/batch.v1.js";
import type { ContainerStatus } from "../../api/kinds/schema/api/core.v1.js";
import type { Pod } from "../../client/api.js";
import { CompletionIndexSet } from "./intervals.js";

interface FailureVerdict {
  /** If set, the whole Job fails with this message. */
  readonly jobFailureMessage?: string;
  /** Whether the failure counts for the backoff limits. */
  readonly countsTowardLimit: boolean;
  /** Whether the pod's completion index fails without further retries. */
  readonly failsIndex: boolean;
}

const COUNTED: FailureVerdict = { countsTowardLimit: true, failsIndex: false };

/** The first terminated container whose exit code matches the rule. */
function matchExitCodes(pod: Pod, rule: PodFailurePolicyOnExitCodesRequirement): ContainerStatus | undefined {
  const matches = (status: ContainerStatus): boolean => {
    const code = status.state?.terminated?.exitCode;
    // Containers that are still running, or that exited with code 0, never match.
    if (!code) return false;
    if (rule.containerName !== undefined && rule.containerName !== status.name) return false;
    const isListed = rule.values?.includes(code) ?? false;
    if (rule.operator === "In") return isListed;
    return rule.operator === "NotIn" && !isListed;
  };
  return pod.status?.containerStatuses?.find(matches) ?? pod.status?.initContainerStatuses?.find(matches);
}

/**
 * Describes how a failed pod matches a rule, for the message of a FailJob action. Returns undefined if the pod does not
 * match.
 */
function describeMatch(rule: PodFailurePolicyRule, pod: Pod): string | undefined {
  const name = `${pod.metadata.namespace}/${pod.metadata.name}`;
  if (rule.onExitCodes) {
    const container = matchExitCodes(pod, rule.onExitCodes);
    return (
      container &&
      `Container ${container.name} for pod ${name} failed with exit code ${container.state?.terminated?.exitCode}`
    );
  }
  const condition = pod.status?.conditions?.find((condition) =>
    rule.onPodConditions?.some((pattern) => pattern.type === condition.type && pattern.status === condition.status),
  );
  return condition && `Pod ${name} has condition ${condition.type}`;
}

/**
 * Applies the first rule that matches a failed pod. If no rule matches, the failure counts toward the backoff limit.
 */
export function matchPodFailurePolicy(policy: PodFailurePolicy | undefined, pod: Pod): FailureVerdict {
  for (const [i, rule] of (policy?.rules ?? []).entries()) {
    const description = describeMatch(rule, pod);
    if (description === undefined) continue;
    if (rule.action === "Ignore") return { countsTowardLimit: false, failsIndex: false };
    if (rule.action === "FailIndex") return { countsTowardLimit: true, failsIndex: true };
    if (rule.action === "FailJob")
      return { ...COUNTED, jobFailureMessage: `${description} matching FailJob rule at index ${i}` };
    return COUNTED;
  }
  return COUNTED;
}

function isSuccessRuleMet(rule: SuccessPolicyRule, completions: number, succeeded: CompletionIndexSet): boolean {
  const reachesRequiredCount = (count: number): boolean =>
    rule.succeededCount !== undefined && count >= rule.succeededCount;
  if (rule.succeededIndexes === undefined) return reachesRequiredCount(succeeded.total);

  const wanted = CompletionIndexSet.parse(rule.succeededIndexes, completions);
  if (wanted.total === 0) return false;
  const matchedCount = wanted.countOverlap(succeeded);
  return matchedCount === wanted.total || reachesRequiredCount(matchedCount);
}

/** The message of the first success rule that is met. */
export function matchSuccessPolicy(
  policy: SuccessPolicy | undefined,
  completions: number,
  succeeded: CompletionIndexSet,
): string | undefined {
  if (succeeded.total === 0) return undefined;
  for (const [i, rule] of (policy?.rules ?? []).entries()) {
    if (isSuccessRuleMet(rule, completions, succeeded)) return `Matched rules at index ${i}`;
  }
  return undefined;
}
