/**
 * Pure helpers for node readiness, node selectors, affinity and taints. Source: component-helpers scheduling/corev1,
 * api/core/v1 Toleration.ToleratesTaint.
 */
import type {
  NodeCondition,
  NodeSelector,
  NodeSelectorRequirement,
  NodeSelectorTerm,
  PodSpec,
  Taint,
  Toleration,
} from "../../api/kinds/schema/api/core.v1.js";
import type { Node } from "../api.js";

/** Returns the Ready condition of a node, written by its kubelet or by the node controller. */
export const readyCondition = (node: Pick<Node, "status">): NodeCondition | undefined =>
  node.status?.conditions?.find((condition) => condition.type === "Ready");
export const isNodeReady = (node: Pick<Node, "status">): boolean => readyCondition(node)?.status === "True";

/** The fields of a node that selectors match against. */
export interface SelectableNode {
  /** If empty, `matchFields` is not evaluated. */
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
}

const INTEGER = /^[+-]?\d+$/;

function requirementMatches(requirement: NodeSelectorRequirement, value: string | undefined): boolean {
  switch (requirement.operator) {
    case "In":
      return value !== undefined && (requirement.values ?? []).includes(value);
    case "NotIn":
      return value === undefined || !(requirement.values ?? []).includes(value);
    case "Exists":
      return value !== undefined;
    case "DoesNotExist":
      return value === undefined;
    case "Gt":
    case "Lt": {
      const bound = requirement.values?.[0];
      if (value === undefined || bound === undefined || !INTEGER.test(value) || !INTEGER.test(bound)) return false;
      return requirement.operator === "Gt" ? BigInt(value) > BigInt(bound) : BigInt(value) < BigInt(bound);
    }
    default:
      return false;
  }
}

/**
 * Whether a node meets every requirement of a term. An empty term matches no node. Source: component-helpers
 * scheduling/corev1/nodeaffinity.
 */
export function nodeTermMatches(term: NodeSelectorTerm, node: SelectableNode): boolean {
  const expressions = term.matchExpressions ?? [];
  const fields = term.matchFields ?? [];
  if (expressions.length === 0 && fields.length === 0) return false;
  if (!expressions.every((requirement) => requirementMatches(requirement, node.labels[requirement.key]))) return false;
  return (
    node.name === "" ||
    fields.every((requirement) =>
      requirementMatches(requirement, requirement.key === "metadata.name" ? node.name : undefined),
    )
  );
}

/** Whether a node matches any term. */
export const nodeSelectorMatches = (selector: NodeSelector, node: SelectableNode): boolean =>
  (selector.nodeSelectorTerms ?? []).some((term) => nodeTermMatches(term, node));

/**
 * Whether a node satisfies both the pod's nodeSelector and its required node affinity. Source:
 * nodeaffinity.GetRequiredNodeAffinity.
 */
export function fitsNodeAffinity(spec: PodSpec, node: SelectableNode): boolean {
  const { nodeSelector } = spec;
  for (const key in nodeSelector) {
    if (node.labels[key] !== nodeSelector[key]) return false;
  }
  const required = spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  return !required || nodeSelectorMatches(required, node);
}

/** An integer without a plus sign or leading zeros. */
const CANONICAL_INTEGER = /^(0|-?[1-9]\d*)$/;

/** Whether both strings are canonical integers, and `a` is less than `b`. */
const isSmallerInteger = (a: string, b: string): boolean =>
  CANONICAL_INTEGER.test(a) && CANONICAL_INTEGER.test(b) && BigInt(a) < BigInt(b);

const isEmptyOr = (field: string | undefined, expected: string): boolean => !field || field === expected;

const valueFits = (taintValue: string, operator: string, operand: string): boolean =>
  operator === "Exists" ||
  (operator === "Equal" && taintValue === operand) ||
  (operator === "Lt" && isSmallerInteger(taintValue, operand)) ||
  (operator === "Gt" && isSmallerInteger(operand, taintValue));

export function tolerates(toleration: Toleration, taint: Pick<Taint, "key" | "value" | "effect">): boolean {
  const { key, effect, operator, value } = toleration;
  return (
    isEmptyOr(key, taint.key) &&
    isEmptyOr(effect, taint.effect) &&
    valueFits(taint.value ?? "", operator || "Equal", value ?? "")
  );
}

/** Returns the first taint with one of these effects that the pod does not tolerate. */
export function untoleratedTaint(
  tolerations: readonly Toleration[] | undefined,
  taints: readonly Taint[] | undefined,
  effects: readonly string[],
): Taint | undefined {
  return taints?.find(
    (taint) =>
      effects.includes(taint.effect) && !(tolerations ?? []).some((toleration) => tolerates(toleration, taint)),
  );
}
