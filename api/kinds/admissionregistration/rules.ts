/** Validates the match rules of webhooks and policies. Source: pkg/apis/admissionregistration/validation. */
import { type AdmissionVariables, admissionEnvironment } from "../../cel/admission.js";
import { duplicate, type FieldError, invalid, notSupported, required, tooMany } from "../../machinery/field.js";
import { isQualifiedName, nameIsPathSegment } from "../../machinery/names.js";
import type {
  MatchCondition,
  MatchResources,
  NamedRuleWithOperations,
  RuleWithOperations,
} from "../schema/api/admissionregistration.v1.js";
import { validateLabelSelector } from "../validation/metadata.js";
import { expressionErrors } from "./expressions.js";

export const FAILURE_POLICIES = ["Fail", "Ignore"] as const;
export const MATCH_POLICIES = ["Equivalent", "Exact"] as const;
export const REINVOCATION_POLICIES = ["IfNeeded", "Never"] as const;
const OPERATIONS: readonly string[] = ["*", "CONNECT", "CREATE", "DELETE", "UPDATE"];
/** The operations that a mutating policy may match. DELETE is excluded, because it has no object to mutate. */
const MUTATING_OPERATIONS: readonly string[] = ["*", "CONNECT", "CREATE", "UPDATE"];
const SCOPES = ["*", "Cluster", "Namespaced"];
const MAX_MATCH_CONDITIONS = 64;

/** Validates a field with a fixed set of values, which may be required or optional. */
export function validateOneOf(
  value: string | null | undefined,
  supported: readonly string[],
  path: string,
  isRequired: boolean,
): FieldError[] {
  if (value === undefined || value === null) return isRequired ? [required(path)] : [];
  return supported.includes(value) ? [] : [notSupported(path, value, supported)];
}

/** Reports empty patterns, and subresource patterns that an earlier wildcard already covers. */
function validateEachResource(resources: readonly string[], path: string): FieldError[] {
  const errors: FieldError[] = [];
  // The wildcards seen so far: `pods` for `pods/*`, and `status` for `*/status`.
  const resourcesWithAnySubresource = new Set<string>();
  const subresourcesOfAnyResource = new Set<string>();
  for (const [i, resource] of resources.entries()) {
    if (resource === "") errors.push(required(`${path}[${i}]`));
    const slash = resource.indexOf("/");
    if (slash < 0) continue;

    const name = resource.slice(0, slash);
    const subresource = resource.slice(slash + 1);
    if (resourcesWithAnySubresource.has(name))
      errors.push(invalid(`${path}[${i}]`, resource, `if '${name}/*' is present, must not specify ${resource}`));
    if (subresourcesOfAnyResource.has(subresource))
      errors.push(invalid(`${path}[${i}]`, resource, `if '*/${subresource}' is present, must not specify ${resource}`));
    if (subresource === "*") resourcesWithAnySubresource.add(name);
    if (name === "*") subresourcesOfAnyResource.add(subresource);
  }
  return errors;
}

/** Validates a rule's resource patterns, and reports those that overlap with a wildcard. */
function validateResources(resources: readonly string[], path: string): FieldError[] {
  if (resources.length === 0) return [required(path)];
  const errors = validateEachResource(resources, path);
  if (resources.length > 1 && resources.includes("*/*"))
    errors.push(invalid(path, resources, "if '*/*' is present, must not specify other resources"));

  // Of the patterns without a subresource, only the last one is checked against `*`.
  const lastWithoutSubresource = resources.findLast((resource) => resource !== "" && !resource.includes("/"));
  if (resources.includes("*") && lastWithoutSubresource !== "*")
    errors.push(invalid(path, resources, "if '*' is present, must not specify other resources without subresources"));
  return errors;
}

function validateRule(rule: RuleWithOperations, path: string): FieldError[] {
  const { apiGroups = [], apiVersions = [], resources = [], scope } = rule;
  const errors = apiGroups.length === 0 ? [required(`${path}.apiGroups`)] : [];
  if (apiGroups.length > 1 && apiGroups.includes("*"))
    errors.push(invalid(`${path}.apiGroups`, apiGroups, "if '*' is present, must not specify other API groups"));

  if (apiVersions.length === 0) errors.push(required(`${path}.apiVersions`));
  if (apiVersions.length > 1 && apiVersions.includes("*"))
    errors.push(invalid(`${path}.apiVersions`, apiVersions, "if '*' is present, must not specify other API versions"));
  for (const [i, version] of apiVersions.entries()) {
    if (version === "") errors.push(required(`${path}.apiVersions[${i}]`));
  }
  return [
    ...errors,
    ...validateResources(resources, `${path}.resources`),
    ...validateOneOf(scope, SCOPES, `${path}.scope`, false),
  ];
}

export function validateRuleWithOperations(rule: RuleWithOperations, path: string): FieldError[] {
  const { operations = [] } = rule;
  const errors = operations.length === 0 ? [required(`${path}.operations`)] : [];
  if (operations.length > 1 && operations.includes("*"))
    errors.push(invalid(`${path}.operations`, operations, "if '*' is present, must not specify other operations"));
  for (const [i, operation] of operations.entries()) {
    if (!OPERATIONS.includes(operation)) errors.push(notSupported(`${path}.operations[${i}]`, operation, OPERATIONS));
  }
  return [...errors, ...validateRule(rule, path)];
}

function validateNamedRule(rule: NamedRuleWithOperations, path: string): FieldError[] {
  const seen = new Set<string>();
  const nameErrors = (rule.resourceNames ?? []).flatMap((name, i) => {
    const errors = nameIsPathSegment(name, false).map((text) => invalid(`${path}.resourceNames[${i}]`, name, text));
    if (seen.has(name)) errors.push(duplicate(`${path}.resourceNames[${i}]`, name));
    seen.add(name);
    return errors;
  });
  return [...nameErrors, ...validateRuleWithOperations(rule, path)];
}

export function validateMatchResources(match: MatchResources | null | undefined, path: string): FieldError[] {
  if (!match) return [];
  const validateSelector = (name: "namespaceSelector" | "objectSelector"): FieldError[] =>
    match[name] ? validateLabelSelector(match[name], {}, `${path}.${name}`) : [required(`${path}.${name}`)];
  return [
    ...validateOneOf(match.matchPolicy, MATCH_POLICIES, `${path}.matchPolicy`, true),
    ...validateSelector("namespaceSelector"),
    ...validateSelector("objectSelector"),
    ...(match.resourceRules ?? []).flatMap((rule, i) => validateNamedRule(rule, `${path}.resourceRules[${i}]`)),
    ...(match.excludeResourceRules ?? []).flatMap((rule, i) =>
      validateNamedRule(rule, `${path}.excludeResourceRules[${i}]`),
    ),
  ];
}

/** Validates the operations in the rules of a mutating policy. */
export const validateMutatingOperations = (match: MatchResources | null | undefined, path: string): FieldError[] =>
  (match?.resourceRules ?? [])
    .flatMap((rule) => rule.operations ?? [])
    .filter((operation) => !MUTATING_OPERATIONS.includes(operation))
    .map((operation) => notSupported(`${path}.resourceRules.operations`, operation, MUTATING_OPERATIONS));

/** Validates the match constraints of a policy, which are required. */
export function validateMatchConstraints(match: MatchResources | null | undefined, path: string): FieldError[] {
  if (!match) return [required(path)];
  return [
    ...validateMatchResources(match, path),
    ...(match.resourceRules?.length ? [] : [required(`${path}.resourceRules`)]),
  ];
}

/** Validates match conditions. Their expressions are trimmed before they are compiled. */
export function validateMatchConditions(
  conditions: readonly MatchCondition[] | null | undefined,
  available: AdmissionVariables,
  path: string,
): FieldError[] {
  const list = conditions ?? [];
  if (list.length === 0) return [];
  const env = admissionEnvironment({ ...available, hasAuthorizer: true });
  const names = new Set<string>();
  const errors = list.length > MAX_MATCH_CONDITIONS ? [tooMany(path, list.length, MAX_MATCH_CONDITIONS)] : [];
  for (const [i, condition] of list.entries()) {
    const itemPath = `${path}[${i}]`;
    const expression = (condition.expression ?? "").trim();
    if (expression === "") errors.push(required(`${itemPath}.expression`));
    else errors.push(...expressionErrors(env, expression, ["bool"], `${itemPath}.expression`));

    const name = condition.name ?? "";
    if (name === "") {
      errors.push(required(`${itemPath}.name`));
      continue;
    }
    errors.push(...isQualifiedName(name).map((text) => invalid(`${itemPath}.name`, name, text)));
    if (names.has(name)) errors.push(duplicate(`${itemPath}.name`, name));
    names.add(name);
  }
  return errors;
}
