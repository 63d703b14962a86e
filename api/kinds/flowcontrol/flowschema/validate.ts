/** Validates new and updated FlowSchemas. Source: pkg/apis/flowcontrol/validation ValidateFlowSchema. */

import { type FieldError, forbidden, invalid, notSupported, required } from "../../../machinery/field.js";
import { isDNS1123Label, isDNS1123Subdomain, nameIsDNSSubdomain } from "../../../machinery/names.js";
import { internalEqual, showInternal } from "../../core/pod/internal.js";
import type {
  FlowSchema,
  NonResourcePolicyRule,
  PolicyRulesWithSubjects,
  ResourcePolicyRule,
  ServiceAccountSubject,
  Subject,
} from "../../schema/api/flowcontrol.v1.js";
import { validateKubeObjectMeta } from "../../validation/metadata.js";
import { MANDATORY_SCHEMAS } from "../bootstrap.js";
import { validateFlowConditions } from "../status.js";

const MAX_PRECEDENCE = 10000;
const DISTINGUISHER_METHODS = ["ByNamespace", "ByUser"];
const VERBS = ["create", "delete", "deletecollection", "get", "list", "patch", "proxy", "update", "watch"];

/** Checks that a list is not empty, and that a wildcard is its only item if present. */
function validateWildcardList(
  list: readonly string[] | null | undefined,
  path: string,
  emptyMessage: string,
  description: string,
): FieldError[] {
  if (!list?.length) return [required(path, emptyMessage)];
  return list.length > 1 && list.includes("*")
    ? [invalid(path, list, `if '*' is present, must not specify other ${description}`)]
    : [];
}

function validateVerbs(verbs: readonly string[] | null | undefined, path: string): FieldError[] {
  const errors = validateWildcardList(verbs, path, "verbs must contain at least one value", "verbs");
  const areVerbsValid = !verbs?.length || verbs.includes("*") || verbs.every((verb) => VERBS.includes(verb));
  return areVerbsValid ? errors : [...errors, notSupported(path, verbs, VERBS)];
}

function validateServiceAccount(account: ServiceAccountSubject, path: string): FieldError[] {
  const { name = "", namespace = "" } = account;
  const errors: FieldError[] = [];
  if (name === "") errors.push(required(`${path}.name`));
  else if (name !== "*") errors.push(...isDNS1123Subdomain(name).map((text) => invalid(`${path}.name`, name, text)));
  if (namespace === "") errors.push(required(`${path}.namespace`, "must specify namespace for service account"));
  else errors.push(...isDNS1123Label(namespace).map((text) => invalid(`${path}.namespace`, namespace, text)));
  return errors;
}

/** Maps each subject kind to its field, in the order in which errors are reported. */
const SUBJECT_FIELDS = { ServiceAccount: "serviceAccount", User: "user", Group: "group" } as const;

function validateSubject(subject: Subject, path: string): FieldError[] {
  const expectedField = Object.hasOwn(SUBJECT_FIELDS, subject.kind ?? "")
    ? SUBJECT_FIELDS[subject.kind as keyof typeof SUBJECT_FIELDS]
    : undefined;
  if (!expectedField) return [notSupported(`${path}.kind`, subject.kind ?? "", Object.keys(SUBJECT_FIELDS).sort())];

  const fieldPath = `${path}.${expectedField}`;
  const value = subject[expectedField];
  const errors: FieldError[] = [];
  if (!value) errors.push(required(fieldPath, `${expectedField} is required when subject kind is '${subject.kind}'`));
  else if (expectedField === "serviceAccount")
    errors.push(...validateServiceAccount(value as ServiceAccountSubject, fieldPath));
  else if (!value.name) errors.push(required(`${fieldPath}.name`));

  for (const [kind, field] of Object.entries(SUBJECT_FIELDS)) {
    if (field !== expectedField && subject[field])
      errors.push(forbidden(`${path}.${field}`, `${field} is forbidden when subject kind is not '${kind}'`));
  }
  return errors;
}

function validateNonResourceURL(url: string): string | undefined {
  if (url === "") return "must not be empty";
  if (url === "/") return undefined;
  if (!url.startsWith("/")) return "must start with slash";
  if (url.includes(" ")) return "must not contain white-space";
  if (url.includes("//")) return "must not contain double slash";
  const prefix = url.endsWith("/*") ? url.slice(0, -"/*".length) : url;
  return prefix.includes("*") ? "wildcard can only do suffix matching" : undefined;
}

function validateNonResourceRule(rule: NonResourcePolicyRule, path: string): FieldError[] {
  const fieldPath = `${path}.nonResourceURLs`;
  const urls = rule.nonResourceURLs ?? [];
  const errors = [
    ...validateVerbs(rule.verbs, `${path}.verbs`),
    ...validateWildcardList(urls, fieldPath, "nonResourceURLs must contain at least one value", "non-resource URLs"),
  ];
  if (urls.includes("*")) return errors;
  for (const [i, url] of urls.entries()) {
    const error = validateNonResourceURL(url);
    if (error) errors.push(invalid(`${fieldPath}[${i}]`, url, error));
  }
  return errors;
}

function validateRuleNamespaces(rule: ResourcePolicyRule, path: string): FieldError[] {
  const namespaces = rule.namespaces ?? [];
  if (namespaces.length === 0 && rule.clusterScope) return [];
  if (namespaces.length === 0 || namespaces.includes("*")) {
    const emptyMessage = "resource rules that are not cluster scoped must supply at least one namespace";
    return validateWildcardList(namespaces, path, emptyMessage, "namespaces");
  }
  return namespaces.flatMap((namespace, i) =>
    isDNS1123Label(namespace).map((text) =>
      invalid(`${path}[${i}]`, namespace, `each member of this list must be '*' or a DNS-1123 label; ${text}`),
    ),
  );
}

function validateResourceRule(rule: ResourcePolicyRule, path: string): FieldError[] {
  return [
    ...validateVerbs(rule.verbs, `${path}.verbs`),
    ...validateWildcardList(
      rule.apiGroups,
      `${path}.apiGroups`,
      "resource rules must supply at least one api group",
      "api groups",
    ),
    ...validateWildcardList(
      rule.resources,
      `${path}.resources`,
      "resource rules must supply at least one resource",
      "resources",
    ),
    ...validateRuleNamespaces(rule, `${path}.namespaces`),
  ];
}

function validateRules(rule: PolicyRulesWithSubjects, path: string): FieldError[] {
  const { subjects, resourceRules = [], nonResourceRules = [] } = rule;
  const errors = subjects?.length
    ? subjects.flatMap((subject, i) => validateSubject(subject, `${path}.subjects[${i}]`))
    : [required(`${path}.subjects`, "subjects must contain at least one value")];
  if (resourceRules.length === 0 && nonResourceRules.length === 0)
    errors.push(required(path, "at least one of resourceRules and nonResourceRules has to be non-empty"));
  return [
    ...errors,
    ...resourceRules.flatMap((rule, i) => validateResourceRule(rule, `${path}.resourceRules[${i}]`)),
    ...nonResourceRules.flatMap((rule, i) => validateNonResourceRule(rule, `${path}.nonResourceRules[${i}]`)),
  ];
}

function validateSpec(object: FlowSchema): FieldError[] {
  const spec = object.spec ?? {};
  const precedence = spec.matchingPrecedence ?? 0;
  const fieldPath = "spec.matchingPrecedence";
  const errors: FieldError[] = [];
  if (precedence <= 0) errors.push(invalid(fieldPath, precedence, "must be a positive value"));
  if (precedence > MAX_PRECEDENCE)
    errors.push(invalid(fieldPath, precedence, `must not be greater than ${MAX_PRECEDENCE}`));
  if (precedence === 1 && object.metadata.name !== "exempt")
    errors.push(invalid(fieldPath, precedence, "only the schema named 'exempt' may have matchingPrecedence 1"));

  if (spec.distinguisherMethod && !DISTINGUISHER_METHODS.includes(spec.distinguisherMethod.type ?? ""))
    errors.push(
      notSupported(
        "spec.distinguisherMethod.type",
        showInternal("FlowDistinguisherMethod", spec.distinguisherMethod),
        DISTINGUISHER_METHODS,
      ),
    );

  const level = spec.priorityLevelConfiguration?.name ?? "";
  const levelPath = "spec.priorityLevelConfiguration.name";
  if (level === "") errors.push(required(levelPath, "must reference a priority level"));
  else errors.push(...isDNS1123Subdomain(level).map((text) => invalid(levelPath, level, text)));

  for (const [i, rule] of (spec.rules ?? []).entries()) errors.push(...validateRules(rule, `spec.rules[${i}]`));
  return errors;
}

/** Validates a FlowSchema's spec and conditions. A mandatory FlowSchema must keep its fixed spec. */
export function validateFlowSchema(object: FlowSchema): FieldError[] {
  const errors = validateSpec(object);
  const { name = "" } = object.metadata;
  if (Object.hasOwn(MANDATORY_SCHEMAS, name) && !internalEqual("FlowSchemaSpec", object.spec, MANDATORY_SCHEMAS[name]))
    errors.push(
      invalid("spec", showInternal("FlowSchemaSpec", object.spec), `spec of '${name}' must equal the fixed value`),
    );
  return [...errors, ...validateFlowConditions(object)];
}

export const validateFlowSchemaUpdate = (object: FlowSchema): FieldError[] => [
  ...validateKubeObjectMeta(object.metadata, false, nameIsDNSSubdomain),
  ...validateFlowSchema(object),
];
