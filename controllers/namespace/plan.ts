/** Computes the conditions of a terminating namespace, and how long its content needs to disappear. */

import { isTerminalPhase } from "../../api/kinds/core/pod/phase.js";
import type { NamespaceCondition, Pod } from "../../api/kinds/schema/api/core.v1.js";

/** The content that remains in a terminating namespace after a round of deletions. */
export interface RemainingContent {
  readonly errors: readonly string[];
  /** Object counts by `<resource>.<group>`, such as `configmaps.` or `statefulsets.apps`. */
  readonly remaining: ReadonlyMap<string, number>;
  /** The number of objects that have each finalizer. */
  readonly finalizers: ReadonlyMap<string, number>;
}

export const NO_CONTENT: RemainingContent = { errors: [], remaining: new Map(), finalizers: new Map() };

/**
 * The conditions when nothing is wrong, in upstream's order. Source:
 * pkg/controller/namespace/deletion/status_condition_utils.go.
 */
const OK_CONDITIONS: readonly (readonly [type: string, reason: string, message: string])[] = [
  ["NamespaceDeletionDiscoveryFailure", "ResourcesDiscovered", "All resources successfully discovered"],
  ["NamespaceDeletionGroupVersionParsingFailure", "ParsedGroupVersions", "All legacy kube types successfully parsed"],
  [
    "NamespaceDeletionContentFailure",
    "ContentDeleted",
    "All content successfully deleted, may be waiting on finalization",
  ],
  ["NamespaceContentRemaining", "ContentRemoved", "All content successfully removed"],
  ["NamespaceFinalizersRemaining", "ContentHasNoFinalizers", "All content-preserving finalizers finished"],
];

const formatCounts = (counts: ReadonlyMap<string, number>, text: (name: string, count: number) => string): string =>
  [...counts]
    .filter(([, count]) => count > 0)
    .map(([name, count]) => text(name, count))
    .sort()
    .join(", ");

function findProblems(content: RemainingContent): Map<string, { reason: string; message: string }> {
  const problems = new Map<string, { reason: string; message: string }>();
  if (content.remaining.size > 0) {
    problems.set("NamespaceContentRemaining", {
      reason: "SomeResourcesRemain",
      message: `Some resources are remaining: ${formatCounts(content.remaining, (resource, n) => `${resource} has ${n} resource instances`)}`,
    });
  }
  if (content.finalizers.size > 0) {
    problems.set("NamespaceFinalizersRemaining", {
      reason: "SomeFinalizersRemain",
      message: `Some content in the namespace has finalizers remaining: ${formatCounts(content.finalizers, (finalizer, n) => `${finalizer} in ${n} resource instances`)}`,
    });
  }
  if (content.errors.length > 0) {
    problems.set("NamespaceDeletionContentFailure", {
      reason: "ContentDeletionFailed",
      message: `Failed to delete all resource types, ${content.errors.length} remaining: ${[...content.errors].sort().join(", ")}`,
    });
  }
  return problems;
}

/**
 * Computes the namespace's conditions after a round of deletions. Returns undefined if they are already up to date.
 * `now` is RFC 3339.
 */
export function planDeletionConditions(
  old: readonly NamespaceCondition[],
  content: RemainingContent,
  now: string,
): NamespaceCondition[] | undefined {
  const problems = findProblems(content);
  const changes = OK_CONDITIONS.flatMap(([type, okReason, okMessage]) => {
    const status = problems.has(type) ? "True" : "False";
    const { reason, message } = problems.get(type) ?? { reason: okReason, message: okMessage };
    const from = old.find((condition) => condition.type === type);
    if (from?.status === status && from.reason === reason && from.message === message) return [];
    const lastTransitionTime = from?.status === status ? from.lastTransitionTime : now;
    return { from, to: { type, status, lastTransitionTime, reason, message } };
  });
  if (changes.length === 0) return undefined;
  return [
    ...old.map((condition) => changes.find(({ from }) => from === condition)?.to ?? condition),
    ...changes.filter(({ from }) => !from).map(({ to }) => to),
  ];
}

/**
 * Estimates how many seconds the pods need to terminate, from their longest grace period. Returns 0 if that much time
 * has passed since `deletedAt`. `deletedAt` and `now` are in milliseconds. Source: estimateGracefulTermination.
 */
export function estimateTerminationSeconds(pods: readonly Pod[], deletedAt: number, now: number): number {
  const gracePeriods = pods
    .filter((pod) => !isTerminalPhase(pod.status?.phase))
    .map((pod) => Number(pod.spec?.terminationGracePeriodSeconds ?? 0));
  const estimate = Math.max(0, ...gracePeriods);
  return now - deletedAt >= estimate * 1000 ? 0 : estimate;
}

/** The estimated time that finalizers take, in seconds. */
export const FINALIZER_ESTIMATE_SECONDS = 15;
