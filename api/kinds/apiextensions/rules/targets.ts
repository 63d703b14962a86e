/**
 * Finds the values of an object that have CEL rules. A value only links to its parent: its path, and whether an update
 * changed it, are worked out when a rule fails.
 */
import { isPresent } from "../../validation/each.js";
import { CorrelatedValue } from "../objects/openapi/correlation.js";
import { hasDefinedKey, isMap, type JsonMap } from "../objects/values.js";
import type { RuleStep } from "./checks.js";

export interface RuleTarget {
  readonly value: unknown;
  /** The value's counterpart in the old object, if it has one. */
  readonly old: unknown;
  readonly parent: RuleTarget | undefined;
  /** The step that leads here from the parent; "self" for the root. */
  readonly via: RuleStep["on"];
  readonly key: string | number;
}

/** Returns whether to continue with the next value. */
type RuleTargetVisitor = (target: RuleTarget, step: Extract<RuleStep, { on: "self" }>) => boolean;

const fieldOf = (object: unknown, key: string): unknown =>
  isMap(object) && hasDefinedKey(object, key) ? object[key] : undefined;

const fieldTarget = (parent: RuleTarget, via: RuleStep["on"], key: string): RuleTarget => ({
  value: fieldOf(parent.value, key),
  old: fieldOf(parent.old, key),
  parent,
  via,
  key,
});

function follow(step: RuleStep, parent: RuleTarget, visit: RuleTargetVisitor): boolean {
  const { value, old } = parent;
  switch (step.on) {
    case "self":
      return visit(parent, step);
    case "branch":
      return visitTargets(step.steps, { value, old, parent, via: "branch", key: "" }, visit);
    case "property":
      return visitTargets(step.steps, fieldTarget(parent, "property", step.name), visit);
    case "values":
      if (!isMap(value)) return true;
      return Object.keys(value).every((key) => visitTargets(step.steps, fieldTarget(parent, "values", key), visit));
    case "items": {
      if (!Array.isArray(value)) return true;
      const oldList = Array.isArray(old) ? new CorrelatedValue(old, step.node.props) : undefined;
      return value.every((item, key) =>
        visitTargets(step.steps, { value: item, old: oldList?.item(item)?.value, parent, via: "items", key }, visit),
      );
    }
  }
}

/** Visits each non-null value that has rules. Returns false if the visitor stopped early. */
export function visitTargets(steps: readonly RuleStep[], start: RuleTarget, visit: RuleTargetVisitor): boolean {
  if (!isPresent(start.value)) return true;
  for (const step of steps) if (!follow(step, start, visit)) return false;
  return true;
}

export const joinPath = (path: string, field: string): string => (path && field ? `${path}.${field}` : path + field);

export function pathOf({ parent, via, key }: RuleTarget): string {
  if (!parent) return "";
  const path = pathOf(parent);
  if (via === "branch") return path;
  if (via !== "property") return `${path}[${key}]`;
  return path ? `${path}.${key}` : String(key);
}

/** Lists the values from the root down to the target whose being unchanged can excuse a failure. */
function comparableLineage(target: RuleTarget): RuleTarget[] {
  const lineage: RuleTarget[] = [];
  for (let link: RuleTarget | undefined = target; link; link = link.parent) lineage.push(link);
  lineage.reverse();
  if (lineage[1]?.key === "apiVersion" || lineage[1]?.key === "kind") return [];
  // For a rule in an `allOf`, only the ancestors of the value that has the `allOf` count.
  const branch = lineage.findIndex(({ via }) => via === "branch");
  return branch < 0 ? lineage : lineage.slice(0, branch - 1);
}

/** Whether the target, or else its nearest ancestor that has a counterpart in the old object, is unchanged. */
export function isUnchanged(target: RuleTarget, oldRoot: CorrelatedValue): boolean {
  const [root, ...descendants] = comparableLineage(target);
  if (!root) return false;
  let pair = { old: oldRoot, value: root.value };
  for (const { key, value } of descendants) {
    const old = typeof key === "number" ? pair.old.item(value) : pair.old.field(pair.value as JsonMap, key);
    if (!old) break;
    pair = { old, value };
  }
  return pair.old.equals(pair.value);
}
