/**
 * How a role or binding of the bootstrap policy is updated when a server starts again. Source: component-helpers
 * auth/rbac/reconciliation.
 */
import type { PolicyRule, Subject } from "../../schema/api/rbac.v1.js";
import { semanticEqual } from "../../validation/equality.js";
import type { RbacObject } from "../common.js";
import { findUncoveredRules } from "../escalation.js";
import { AUTO_UPDATE_ANNOTATION } from "./parse.js";

type Reconciliation =
  | { readonly action: "none" }
  | { readonly action: "update"; readonly object: RbacObject }
  /** The binding must be deleted and created again, because its roleRef is wrong and that field is immutable. */
  | { readonly action: "recreate" };

const NONE: Reconciliation = { action: "none" };

/**
 * Plans the update that adds missing rules, subjects, labels and annotations to a default role or binding. Extra
 * entries are kept. An object whose autoupdate annotation is "false" is left unchanged.
 */
export function reconcilePolicy(existing: RbacObject, expected: RbacObject): Reconciliation {
  if (existing.metadata.annotations?.[AUTO_UPDATE_ANNOTATION] === "false") return NONE;
  if (expected.roleRef && !semanticEqual(existing.roleRef, expected.roleRef)) return { action: "recreate" };
  const changes = expected.roleRef ? planBindingChanges(existing, expected) : planRoleChanges(existing, expected);
  const labels = withMissingKeys(existing.metadata.labels, expected.metadata.labels);
  const annotations = withMissingKeys(existing.metadata.annotations, expected.metadata.annotations);
  if (!changes && !labels && !annotations) return NONE;
  const metadata = { ...existing.metadata, ...(labels ? { labels } : {}), ...(annotations ? { annotations } : {}) };
  return { action: "update", object: { ...existing, ...changes, metadata } };
}

type OptionalStringMap = Record<string, string> | undefined;

/** Adds the expected keys that `existing` lacks. Returns undefined if none is missing. */
function withMissingKeys(existing: OptionalStringMap = {}, expected: OptionalStringMap = {}): OptionalStringMap {
  return Object.keys(expected).every((key) => Object.hasOwn(existing, key)) ? undefined : { ...expected, ...existing };
}

const missingEntries = <T>(existing: readonly T[], expected: readonly T[]): T[] =>
  expected.filter((wanted) => !existing.some((entry) => semanticEqual(entry, wanted)));

function planRoleChanges(existing: RbacObject, expected: RbacObject): Partial<RbacObject> | undefined {
  const result: Partial<RbacObject> = {};
  const rules: readonly PolicyRule[] = existing.rules ?? [];
  const lacking = findUncoveredRules(rules, expected.rules ?? []);
  if (lacking.length) result.rules = [...rules, ...lacking];

  const selectors: readonly object[] = existing.aggregationRule?.clusterRoleSelectors ?? [];
  const wanted: readonly object[] = expected.aggregationRule?.clusterRoleSelectors ?? [];
  const missingSelectors = missingEntries(selectors, wanted);
  if (missingSelectors.length) result.aggregationRule = { clusterRoleSelectors: [...selectors, ...missingSelectors] };
  else if (!expected.aggregationRule && existing.aggregationRule) result.aggregationRule = undefined;
  return Object.keys(result).length ? result : undefined;
}

function planBindingChanges(existing: RbacObject, expected: RbacObject): Partial<RbacObject> | undefined {
  const subjects: readonly Subject[] = existing.subjects ?? [];
  const lacking = missingEntries(subjects, expected.subjects ?? []);
  return lacking.length ? { subjects: [...subjects, ...lacking] } : undefined;
}
