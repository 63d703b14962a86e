/** Validates the match rules of webhooks and policies. Source: pkg/apis/admissionregistration/validation. */

import { type AdmissionVariables, admissionEnvironment } from "../../cel/admission.js";
import { duplicate, type FieldError, invalid, notSupported, required, tooMany } from "../../machinery/field.js";
import { flagDuplicates } from "../../machinery/lists.js";
import { isQualifiedName, nameIsPathSegment } from "../../machinery/names.js";
import type {
  MatchCondition,
  MatchResources,
  NamedRuleWithOperations,
  RuleWithOperations,
} from "../schema/api/admissionregistration.v1.js";
import { validateRequired } from "../validation/core.js";
import { validateEach } from "../validation/each.js";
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

/** The lists in which `*` must be the only entry. */
const WILDCARD_LISTS: readonly {
  readonly field: "operations" | "apiGroups" | "apiVersions";
  readonly noun: string;
  readonly entryRule?: (entry: string, path: string) => FieldError[];
}[] = [
  { field: "operations", noun: "operations", entryRule: (entry, path) => validateOneOf(entry, OPERATIONS, path, true) },
  { field: "apiGroups", noun: "API groups" },
  { field: "apiVersions", noun: "API versions", entryRule: (entry, path) => (entry ? [] : [required(path)]) },
];

const redundancy = (path: string, value: unknown, wildcard: string, covered: string): FieldError =>
  invalid(path, value, `if '${wildcard}' is present, must not specify ${covered}`);

/** Returns the two wildcards that cover an entry of the form `resource/subresource`. */
function wildcardsFor(entry: string): string[] {
  const slash = entry.indexOf("/");
  return slash < 0 ? [] : [`${entry.slice(0, slash)}/*`, `*${entry.slice(slash)}`];
}

function validateResourcePatterns(entries: readonly string[], path: string): FieldError[] {
  if (entries.length === 0) return [required(path)];
  const earlier = new Set<string>();
  const errors = validateEach(entries, path, (entry, at) => {
    const covering = wildcardsFor(entry).filter((wildcard) => earlier.has(wildcard));
    earlier.add(entry);
    return entry ? covering.map((wildcard) => redundancy(at, entry, wildcard, entry)) : [required(at)];
  });
  if (entries.length > 1 && earlier.has("*/*")) errors.push(redundancy(path, entries, "*/*", "other resources"));
  // Kubernetes overlooks the resources that precede a final `*`.
  const plain = entries.filter((entry) => entry && !entry.includes("/"));
  if (earlier.has("*") && plain.at(-1) !== "*")
    errors.push(redundancy(path, entries, "*", "other resources without subresources"));
  return errors;
}

export function validateRuleWithOperations(rule: RuleWithOperations, path: string): FieldError[] {
  const listErrors = WILDCARD_LISTS.flatMap(({ field, noun, entryRule }) => {
    const entries: readonly string[] = rule[field] ?? [];
    const at = `${path}.${field}`;
    if (entries.length === 0) return [required(at)];
    return [
      ...(entries.length > 1 && entries.includes("*") ? [redundancy(at, entries, "*", `other ${noun}`)] : []),
      ...(entryRule ? validateEach(entries, at, entryRule) : []),
    ];
  });
  return [
    ...listErrors,
    ...validateResourcePatterns(rule.resources ?? [], `${path}.resources`),
    ...validateOneOf(rule.scope, SCOPES, `${path}.scope`, false),
  ];
}

function validatePolicyRule(rule: NamedRuleWithOperations, path: string): FieldError[] {
  const isRepeat = flagDuplicates(rule.resourceNames ?? []);
  const nameErrors = validateEach(rule.resourceNames, `${path}.resourceNames`, (name, at, i) => [
    ...nameIsPathSegment(name, false).map((text) => invalid(at, name, text)),
    ...(isRepeat[i] ? [duplicate(at, name)] : []),
  ]);
  return [...nameErrors, ...validateRuleWithOperations(rule, path)];
}

export const SELECTOR_FIELDS = ["namespaceSelector", "objectSelector"] as const;

export function validateMatchResources(match: MatchResources | null | undefined, path: string): FieldError[] {
  if (!match) return [];
  return [
    ...validateOneOf(match.matchPolicy, MATCH_POLICIES, `${path}.matchPolicy`, true),
    ...SELECTOR_FIELDS.flatMap((field) =>
      match[field] ? validateLabelSelector(match[field], {}, `${path}.${field}`) : [required(`${path}.${field}`)],
    ),
    ...validateEach(match.resourceRules, `${path}.resourceRules`, validatePolicyRule),
    ...validateEach(match.excludeResourceRules, `${path}.excludeResourceRules`, validatePolicyRule),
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

export function validateMatchConditions(
  conditions: readonly MatchCondition[] | null | undefined,
  available: AdmissionVariables,
  path: string,
): FieldError[] {
  if (!conditions?.length) return [];
  const environment = admissionEnvironment({ ...available, hasAuthorizer: true });
  const validateExpression = (text: string | undefined, at: string): FieldError[] =>
    text ? expressionErrors(environment, text, ["bool"], at) : [required(at)];
  const isRepeat = flagDuplicates(conditions.map(({ name }) => name));
  return [
    ...(conditions.length > MAX_MATCH_CONDITIONS ? [tooMany(path, conditions.length, MAX_MATCH_CONDITIONS)] : []),
    ...validateEach(conditions, path, ({ name, expression }, at, i) => [
      ...validateExpression(expression?.trim(), `${at}.expression`),
      ...validateRequired(name, isQualifiedName, `${at}.name`),
      ...(name && isRepeat[i] ? [duplicate(`${at}.name`, name)] : []),
    ]),
  ];
}
