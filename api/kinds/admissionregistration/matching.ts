/**
 * Matches requests against the rules of webhooks and policies. Source: apiserver
 * pkg/admission/plugin/webhook/predicates/rules.
 */

import type { ResourceRef } from "../resources.js";
import type { RuleWithOperations } from "../schema/api/admissionregistration.v1.js";

/**
 * The request attributes that rules match. `namespace` is the object's own name for a Namespace, "" for other
 * cluster-scoped objects.
 */
export interface AdmissionSubject extends ResourceRef {
  readonly operation: string;
  readonly subresource: string;
  readonly namespace: string;
}

const covers = (pattern: string, value: string): boolean => pattern === "*" || pattern === value;
const anyCovers = (patterns: readonly string[] | undefined, value: string): boolean =>
  patterns?.some((pattern) => covers(pattern, value)) ?? false;

function coversResource(pattern: string, { resource, subresource }: AdmissionSubject): boolean {
  const slash = pattern.indexOf("/");
  if (slash < 0) return subresource === "" && covers(pattern, resource);
  return covers(pattern.slice(0, slash), resource) && covers(pattern.slice(slash + 1), subresource);
}

function scopeOf({ group, version, resource, namespace }: AdmissionSubject): string {
  const isNamespace = resource === "namespaces" && group === "" && version === "v1";
  return namespace === "" || isNamespace ? "Cluster" : "Namespaced";
}

export const matchesRule = (rule: RuleWithOperations, subject: AdmissionSubject): boolean =>
  anyCovers(rule.apiGroups, subject.group) &&
  anyCovers(rule.apiVersions, subject.version) &&
  anyCovers(rule.operations, subject.operation) &&
  covers(rule.scope ?? "*", scopeOf(subject)) &&
  (rule.resources?.some((pattern) => coversResource(pattern, subject)) ?? false);

/** Matches the six kinds of webhook configurations, admission policies and policy bindings. */
const EXEMPT = /^(?:(?:Validating|Mutating)(?:WebhookConfiguration|AdmissionPolicy(?:Binding)?))$/;

/**
 * Whether a kind configures admission itself. Such kinds bypass webhooks and policies, so that a broken configuration
 * can always be fixed. Source: IsExemptAdmissionConfigurationResource.
 */
export const isExemptFromAdmission = ({ group, kind }: { readonly group: string; readonly kind: string }): boolean =>
  group === "admissionregistration.k8s.io" && EXEMPT.test(kind);
