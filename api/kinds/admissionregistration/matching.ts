/**
 * Matches requests against the rules of webhooks and policies. Source: apiserver
 * pkg/admission/plugin/webhook/predicates/rules.
 */
import type { RuleWithOperations } from "../schema/api/admissionregistration.v1.js";

/**
 * The request attributes that rules match. `namespace` is the object's own name for a Namespace, "" for other
 * cluster-scoped objects.
 */
export interface AdmissionSubject {
  readonly operation: string;
  readonly group: string;
  readonly version: string;
  readonly resource: string;
  readonly subresource: string;
  readonly namespace: string;
}

const includesOrWildcard = (items: readonly string[] | null | undefined, wanted: string): boolean =>
  items?.some((item) => item === "*" || item === wanted) === true;

const isNamespace = ({ group, version, resource }: AdmissionSubject): boolean =>
  group === "" && version === "v1" && resource === "namespaces";

function matchesScope(scope: string | null | undefined, subject: AdmissionSubject): boolean {
  const inNamespace = !isNamespace(subject) && subject.namespace !== "";
  if (scope === "Namespaced") return inNamespace;
  if (scope === "Cluster") return !inNamespace;
  return (scope ?? "*") === "*";
}

/**
 * Matches resource patterns. `pods` excludes subresources, `pods/*` includes them, and `*` matches every top-level
 * resource.
 */
function matchesResource(
  resources: readonly string[] | null | undefined,
  { resource, subresource }: AdmissionSubject,
): boolean {
  return (resources ?? []).some((item) => {
    const slash = item.indexOf("/");
    const [name, sub] = slash < 0 ? [item, ""] : [item.slice(0, slash), item.slice(slash + 1)];
    return (name === "*" || name === resource) && (sub === "*" || sub === subresource);
  });
}

export const matchesRule = (rule: RuleWithOperations, subject: AdmissionSubject): boolean =>
  matchesScope(rule.scope, subject) &&
  includesOrWildcard(rule.operations, subject.operation) &&
  includesOrWildcard(rule.apiGroups, subject.group) &&
  includesOrWildcard(rule.apiVersions, subject.version) &&
  matchesResource(rule.resources, subject);

/** Matches the six kinds of webhook configurations, admission policies and policy bindings. */
const EXEMPT = /^(?:(?:Validating|Mutating)(?:WebhookConfiguration|AdmissionPolicy(?:Binding)?))$/;

/**
 * Whether a kind configures admission itself. Such kinds bypass webhooks and policies, so that a broken configuration
 * can always be fixed. Source: IsExemptAdmissionConfigurationResource.
 */
export const isExemptFromAdmission = ({ group, kind }: { readonly group: string; readonly kind: string }): boolean =>
  group === "admissionregistration.k8s.io" && EXEMPT.test(kind);
