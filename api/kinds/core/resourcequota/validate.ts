/**
 * Validates ResourceQuotas, their updates and their status updates. Source: pkg/apis/core/validation
 * ValidateResourceQuota and its updates.
 */

import { type FieldError, invalid, PrintedValue, printAsJson, required, showValue } from "../../../machinery/field.js";
import { goJson } from "../../../machinery/go-json.js";
import { sortedQuantities, type WritableResourceList } from "../../resource-list.js";
import type { ResourceQuota, ResourceQuotaSpec, ScopeSelector } from "../../schema/api/core.v1.js";
import { FIELD_IS_IMMUTABLE, validateKubeObjectMetaUpdate } from "../../validation/metadata.js";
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

const repeatError = (count: number, error: FieldError): FieldError[] => new Array<FieldError>(count).fill(error);

function validateScopes(spec: PartialQuotaSpec): FieldError[] {
  const scopes = spec.scopes ?? [];
  const scopesError = (text: string): FieldError => invalid("spec.scopes", scopes, text);
  return [
    ...scopes.flatMap((scope) => [
      ...(SCOPES.includes(scope) ? [] : [scopesError("unsupported scope")]),
      ...repeatError(countUncoveredResources(scope, spec.hard), scopesError("unsupported scope applied to resource")),
    ]),
    ...repeatError(countScopeConflicts(scopes), scopesError("conflicting scopes")),
  ];
}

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

/** Checks that the operator is known, and that it has values only if it needs them. */
function validateOperatorValues(operator: string, values: readonly string[], path: string): FieldError[] {
  switch (operator) {
    case "In":
    case "NotIn":
      if (values.length > 0) return [];
      return [
        required(`${path}.values`, "must be at least one value when `operator` is 'In' or 'NotIn' for scope selector"),
      ];
    case "Exists":
    case "DoesNotExist":
      if (values.length === 0) return [];
      return [
        invalid(
          `${path}.values`,
          values,
          "must be no value when `operator` is 'Exist' or 'DoesNotExist' for scope selector",
        ),
      ];
    default:
      return [invalid(`${path}.operator`, printAsJson(operator), "not a valid selector operator")];
  }
}

function validateScopeSelector(spec: PartialQuotaSpec): FieldError[] {
  const selector = spec.scopeSelector;
  if (!selector) return [];
  const path = "spec.scopeSelector.matchExpressions";
  const errors: FieldError[] = [];
  const requirements = selector.matchExpressions ?? [];
  for (const { scopeName, operator, values = [] } of requirements) {
    if (!SCOPES.includes(scopeName))
      errors.push(invalid(`${path}.scopeName`, printAsJson(scopeName), "unsupported scope"));
    errors.push(
      ...repeatError(
        countUncoveredResources(scopeName, spec.hard),
        invalid(path, printSelector(selector), "unsupported scope applied to resource"),
      ),
    );
    if (EXISTS_ONLY_SCOPES.includes(scopeName) && operator !== "Exists") {
      const text =
        "must be 'Exists' when scope is any of ResourceQuotaScopeTerminating, ResourceQuotaScopeNotTerminating, ResourceQuotaScopeBestEffort, ResourceQuotaScopeNotBestEffort or ResourceQuotaScopeCrossNamespacePodAffinity";
      errors.push(invalid(`${path}.operator`, operator, text));
    }
    errors.push(...validateOperatorValues(operator, values, path));
  }
  const conflictCount = countScopeConflicts(requirements.map((requirement) => requirement.scopeName));
  return [...errors, ...repeatError(conflictCount, invalid(path, spec.scopes ?? null, "conflicting scopes"))];
}

const validateSpec = (spec: PartialQuotaSpec): FieldError[] => [
  ...validateList(spec.hard, "spec.hard"),
  ...validateScopes(spec),
  ...validateScopeSelector(spec),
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
