/**
 * Evaluates a Job's pod failure policy and success policy. Source:
 * pkg/controller/job/{pod_failure_policy,success_policy}.go.
 */
import type {
  PodFailurePolicy,
  PodFailurePolicyRule,
  SuccessPolicy,
  SuccessPolicyRule,
} from "../../api/kinds/schema/api/batch.v1.js";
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

const VERDICTS_BY_ACTION = new Map<string, FailureVerdict>([
  ["Ignore", { countsTowardLimit: false, failsIndex: false }],
  ["FailIndex", { countsTowardLimit: true, failsIndex: true }],
]);

/** Something about a failed pod that a rule can match. */
interface PodFailureFact {
  readonly description: string;
  matches(rule: PodFailurePolicyRule): boolean;
}

/** Lists the pod's non-zero exit codes and its conditions. */
function failureFacts({ metadata, status }: Pod): PodFailureFact[] {
  const pod = `${metadata.namespace}/${metadata.name}`;
  const exits = [...(status?.containerStatuses ?? []), ...(status?.initContainerStatuses ?? [])]
    .map(({ name, state }) => ({ name, code: state?.terminated?.exitCode ?? 0 }))
    .filter(({ code }) => code !== 0)
    .map(
      ({ name, code }): PodFailureFact => ({
        description: `Container ${name} for pod ${pod} failed with exit code ${code}`,
        matches: ({ onExitCodes }) =>
          onExitCodes !== undefined &&
          (onExitCodes.containerName ?? name) === name &&
          onExitCodes.operator === (onExitCodes.values?.includes(code) ? "In" : "NotIn"),
      }),
    );
  const conditions = (status?.conditions ?? []).map(
    (condition): PodFailureFact => ({
      description: `Pod ${pod} has condition ${condition.type}`,
      matches: ({ onExitCodes, onPodConditions }) =>
        !onExitCodes &&
        (onPodConditions ?? []).some(
          (pattern) => pattern.type === condition.type && pattern.status === condition.status,
        ),
    }),
  );
  return [...exits, ...conditions];
}

/**
 * Applies the first rule that matches a failed pod. If no rule matches, the failure counts toward the backoff limit.
 */
export function matchPodFailurePolicy(policy: PodFailurePolicy | undefined, pod: Pod): FailureVerdict {
  if (!policy?.rules) return COUNTED;
  const facts = failureFacts(pod);
  for (const [index, rule] of policy.rules.entries()) {
    const fact = facts.find(({ matches }) => matches(rule));
    if (!fact) continue;
    if (rule.action !== "FailJob") return VERDICTS_BY_ACTION.get(rule.action) ?? COUNTED;
    return { ...COUNTED, jobFailureMessage: `${fact.description} matching FailJob rule at index ${index}` };
  }
  return COUNTED;
}

/** The message of the first success rule that is met. */
export function matchSuccessPolicy(
  policy: SuccessPolicy | undefined,
  completions: number,
  succeeded: CompletionIndexSet,
): string | undefined {
  if (!policy?.rules || succeeded.total === 0) return undefined;
  const isMet = ({ succeededIndexes, succeededCount = Number.POSITIVE_INFINITY }: SuccessPolicyRule): boolean => {
    if (succeededIndexes === undefined) return succeeded.total >= succeededCount;
    const scope = CompletionIndexSet.parse(succeededIndexes, completions);
    return scope.total > 0 && succeeded.countOverlap(scope) >= Math.min(scope.total, succeededCount);
  };
  const index = policy.rules.findIndex(isMet);
  return index < 0 ? undefined : `Matched rules at index ${index}`;
}
