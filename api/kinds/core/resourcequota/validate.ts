/**
 * Validates ResourceQuotas, their updates and their status updates. Source: pkg/apis/core/validation
 * ValidateResourceQuota and its updates.
 */

import { type FieldError, invalid, PrintedValue, printAsJson, required, showValue } from "../../../machinery/field.js";
import { goJson } from "../../../machinery/go-json.js";
import { sortedQuantities, type WritableResourceList } from "../../resource-list.js";
import type {
  ResourceQuota,
  ResourceQuotaSpec,
  ScopedResourceSelectorRequirement,
  ScopeSelector,
} from "../../schema/api/core.v1.js";
import { FieldReport } from "../../validation/field-report.js";
import { FIELD_IS_IMMUTABLE, LABEL_OPERATORS, validateKubeObjectMetaUpdate } from "../../validation/metadata.js";
import { isCountedResource, validateResourceName, validateResourceQuantity } from "../pod/resources.js";

type PartialQuotaSpec = Partial<ResourceQuotaSpec>;

const COMPUTE_RESOURCES = ["cpu", "memory", "limits.cpu", "limits.memory", "requests.cpu", "requests.memory"];
const STORAGE_RESOURCES = [
  "ephemeral-storage",
  "requests.storage",
  "requests.ephemeral-storage",
  "limits.ephemeral-storage",
];
const isQuotaResource = (name: string): boolean =>
  COMPUTE_RESOURCES.includes(name) ||
  isCountedResource(name) ||
  STORAGE_RESOURCES.includes(name) ||
  name.startsWith("hugepages-") ||
  name.startsWith("requests.hugepages-");

const POD_SCOPES = ["Terminating", "NotTerminating", "NotBestEffort", "PriorityClass", "CrossNamespacePodAffinity"];
const SCOPES = [...POD_SCOPES, "BestEffort", "VolumeAttributesClass"];
const EXISTS_ONLY_SCOPES = [
  "BestEffort",
  "NotBestEffort",
  "Terminating",
  "NotTerminating",
  "CrossNamespacePodAffinity",
];
const CONFLICTING_SCOPE_PAIRS = [
  ["BestEffort", "NotBestEffort"],
  ["Terminating", "NotTerminating"],
];

/** Whether a quota with this scope may limit the resource `name`. */
function scopeCovers(scope: string, name: string): boolean {
  if (POD_SCOPES.includes(scope)) return name === "pods" || COMPUTE_RESOURCES.includes(name);
  if (scope === "BestEffort") return name === "pods";
  return scope !== "VolumeAttributesClass" || name === "persistentvolumeclaims" || name === "requests.storage";
}

function validateList(list: WritableResourceList | undefined, path: string): FieldError[] {
  return sortedQuantities(list).flatMap(([name, quantity]) => {
    const itemPath = `${path}[${name}]`;
    const errors = validateResourceName(name, itemPath);
    if (!name.includes("/") && !isQuotaResource(name))
      errors.push(invalid(itemPath, printAsJson(name), "must be a standard resource for quota"));
    return [...errors, ...validateResourceQuantity(name, quantity, itemPath)];
  });
}

/** Counts the standard resources in `hard` that the scope does not apply to. */
const countUncoveredResources = (scope: string, hard: WritableResourceList | undefined): number =>
  sortedQuantities(hard).filter(([name]) => isQuotaResource(name) && !scopeCovers(scope, name)).length;

const countScopeConflicts = (scopes: readonly string[]): number =>
  CONFLICTING_SCOPE_PAIRS.filter((pair) => pair.every((scope) => scopes.includes(scope))).length;

/** Formats a scope selector with Go's field names, for error messages. */
const printSelector = (selector: ScopeSelector): PrintedValue =>
  new PrintedValue(
    goJson({
      MatchExpressions:
        selector.matchExpressions?.map((requirement) => ({
          ScopeName: requirement.scopeName ?? "",
          Operator: requirement.operator ?? "",
          Values: requirement.values ?? null,
        })) ?? null,
    }),
  );

const EXPRESSIONS = "spec.scopeSelector.matchExpressions";

function validateOperator({ scopeName, operator, values }: ScopedResourceSelectorRequirement): FieldError[] {
  const report = new FieldReport(EXPRESSIONS);
  if (EXISTS_ONLY_SCOPES.includes(scopeName) && operator !== "Exists")
    report.invalid(
      "operator",
      operator,
      "must be 'Exists' when scope is any of ResourceQuotaScopeTerminating, ResourceQuotaScopeNotTerminating, ResourceQuotaScopeBestEffort, ResourceQuotaScopeNotBestEffort or ResourceQuotaScopeCrossNamespacePodAffinity",
    );
  const arity = LABEL_OPERATORS.get(operator);
  const count = values?.length ?? 0;
  if (!arity) report.invalid("operator", printAsJson(operator), "not a valid selector operator");
  else if (count < arity.min)
    report.required("values", "must be at least one value when `operator` is 'In' or 'NotIn' for scope selector");
  else if (count > arity.max)
    report.invalid(
      "values",
      values,
      "must be no value when `operator` is 'Exist' or 'DoesNotExist' for scope selector",
    );
  return report.errors;
}

/** Validates `scopes`, or the given selector. Both follow the same rules, but their errors show different values. */
function validateScopes({ hard, scopes }: PartialQuotaSpec, selector?: ScopeSelector): FieldError[] {
  const expressions = selector?.matchExpressions ?? [];
  const names = selector ? expressions.map(({ scopeName }) => scopeName ?? "") : (scopes ?? []);
  const report = new FieldReport(selector ? EXPRESSIONS : "spec.scopes");
  const rejectTimes = (count: number, value: unknown, detail: string): void => {
    for (let i = 0; i < count; i++) report.invalid("", value, detail);
  };
  const whole = selector ? printSelector(selector) : scopes;

  for (const [i, name] of names.entries()) {
    if (SCOPES.includes(name))
      rejectTimes(countUncoveredResources(name, hard), whole, "unsupported scope applied to resource");
    else if (selector) report.invalid("scopeName", printAsJson(name), "unsupported scope");
    else report.invalid("", scopes, "unsupported scope");
    if (selector) report.add(validateOperator(expressions[i]));
  }
  rejectTimes(countScopeConflicts(names), scopes, "conflicting scopes");
  return report.errors;
}

const validateSpec = (spec: PartialQuotaSpec): FieldError[] => [
  ...validateList(spec.hard, "spec.hard"),
  ...validateScopes(spec),
  ...(spec.scopeSelector ? validateScopes(spec, spec.scopeSelector) : []),
];

const validateStatus = (object: ResourceQuota): FieldError[] => [
  ...validateList(object.status?.hard, "status.hard"),
  ...validateList(object.status?.used, "status.used"),
];

export const validateResourceQuota = (object: ResourceQuota): FieldError[] => [
  ...validateSpec(object.spec ?? {}),
  ...validateStatus(object),
];

export function validateResourceQuotaUpdate(object: ResourceQuota, old: ResourceQuota): FieldError[] {
  const errors = [...validateKubeObjectMetaUpdate(object.metadata, old.metadata), ...validateSpec(object.spec ?? {})];
  const canonicalScopes = (quota: ResourceQuota): string =>
    goJson([...new Set<string>(quota.spec?.scopes ?? [])].sort());
  if (canonicalScopes(object) !== canonicalScopes(old))
    errors.push(invalid("spec.scopes", new PrintedValue(showValue(object.spec?.scopes ?? null)), FIELD_IS_IMMUTABLE));
  return errors;
}

export function validateResourceQuotaStatusUpdate(object: ResourceQuota, old: ResourceQuota): FieldError[] {
  const errors = validateKubeObjectMetaUpdate(object.metadata, old.metadata);
  if (!object.metadata.resourceVersion) errors.push(required("resourceVersion"));
  return [...errors, ...validateStatus(object)];
}
