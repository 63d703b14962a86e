/**
 * The scheduling constraints of a pod: node selectors, affinity, tolerations, topology spread. Source:
 * pkg/apis/core/validation.
 */
import {
  duplicate,
  type FieldError,
  forbidden,
  invalid,
  notSupported,
  printAsJson,
  quote,
  required,
} from "../../../machinery/field.js";
import { flagDuplicates } from "../../../machinery/lists.js";
import { isValidLabelValue } from "../../../machinery/names.js";
import type {
  Affinity,
  NodeAffinity,
  NodeSelector,
  NodeSelectorRequirement,
  NodeSelectorTerm,
  PodAffinity,
  PodAffinityTerm,
  PodSpec,
  Toleration,
  TopologySpreadConstraint,
} from "../../schema/api/core.v1.js";
import type { LabelSelector } from "../../schema/api/meta.v1.js";
import { validateDNS1123Label, validateDNS1123Subdomain, validateQualifiedName } from "../../validation/core.js";
import { validateLabelName, validateLabelSelector } from "../../validation/metadata.js";
import type { PodValidationOptions } from "./options.js";

const OUT_OF_RANGE = "must be in the range 1-100";

function validateNodeSelectorRequirement(
  requirement: NodeSelectorRequirement,
  allowInvalidValues: boolean,
  path: string,
): FieldError[] {
  const errors: FieldError[] = [];
  const values = requirement.values ?? [];
  switch (requirement.operator) {
    case "In":
    case "NotIn":
      if (values.length === 0)
        errors.push(required(`${path}.values`, "must be specified when `operator` is 'In' or 'NotIn'"));
      break;
    case "Exists":
    case "DoesNotExist":
      if (values.length > 0)
        errors.push(forbidden(`${path}.values`, "may not be specified when `operator` is 'Exists' or 'DoesNotExist'"));
      break;
    case "Gt":
    case "Lt":
      if (values.length !== 1)
        errors.push(required(`${path}.values`, "must be specified single value when `operator` is 'Lt' or 'Gt'"));
      break;
    default:
      errors.push(invalid(`${path}.operator`, printAsJson(requirement.operator), "not a valid selector operator"));
  }

  errors.push(...validateLabelName(requirement.key ?? "", `${path}.key`));
  if (allowInvalidValues) return errors;
  for (const [i, value] of values.entries()) {
    for (const message of isValidLabelValue(value)) errors.push(invalid(`${path}.values[${i}]`, value, message));
  }
  return errors;
}

function validateNodeFieldSelectorRequirement(requirement: NodeSelectorRequirement, path: string): FieldError[] {
  const errors: FieldError[] = [];
  if (requirement.operator !== "In" && requirement.operator !== "NotIn") {
    errors.push(invalid(`${path}.operator`, printAsJson(requirement.operator), "not a valid selector operator"));
  } else if (requirement.values?.length !== 1) {
    errors.push(
      required(`${path}.values`, "must be only one value when `operator` is 'In' or 'NotIn' for node field selector"),
    );
  }

  if (requirement.key !== "metadata.name")
    return [...errors, invalid(`${path}.key`, requirement.key ?? "", "not a valid field selector key")];
  for (const [i, value] of (requirement.values ?? []).entries())
    errors.push(...validateDNS1123Subdomain(value, `${path}.values[${i}]`));
  return errors;
}

/** Validates a node selector term. `allowInvalidValues` skips the check of label values. */
function validateNodeSelectorTerm(term: NodeSelectorTerm, allowInvalidValues: boolean, path: string): FieldError[] {
  return [
    ...(term.matchExpressions ?? []).flatMap((requirement, i) =>
      validateNodeSelectorRequirement(requirement, allowInvalidValues, `${path}.matchExpressions[${i}]`),
    ),
    ...(term.matchFields ?? []).flatMap((requirement, i) =>
      validateNodeFieldSelectorRequirement(requirement, `${path}.matchFields[${i}]`),
    ),
  ];
}

/** Validates a node selector, such as the node affinity of a pod or PersistentVolume. Source: ValidateNodeSelector. */
export function validateNodeSelector(selector: NodeSelector, allowInvalidValues: boolean, path: string): FieldError[] {
  const terms = selector.nodeSelectorTerms ?? [];
  if (terms.length === 0) return [required(`${path}.nodeSelectorTerms`, "must have at least one node selector term")];
  return terms.flatMap((term, i) =>
    validateNodeSelectorTerm(term, allowInvalidValues, `${path}.nodeSelectorTerms[${i}]`),
  );
}

function validateNodeAffinity(nodeAffinity: NodeAffinity, options: PodValidationOptions, path: string): FieldError[] {
  const errors: FieldError[] = [];
  const requiredSelector = nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution;
  if (requiredSelector)
    errors.push(
      ...validateNodeSelector(
        requiredSelector,
        options.allowInvalidLabelValueInRequiredNodeAffinity,
        `${path}.requiredDuringSchedulingIgnoredDuringExecution`,
      ),
    );
  for (const [i, term] of (nodeAffinity.preferredDuringSchedulingIgnoredDuringExecution ?? []).entries()) {
    const itemPath = `${path}.preferredDuringSchedulingIgnoredDuringExecution[${i}]`;
    const weight = term.weight ?? 0;
    if (weight <= 0 || weight > 100) errors.push(invalid(`${itemPath}.weight`, weight, OUT_OF_RANGE));
    // Label values are never checked in preferred terms.
    errors.push(...validateNodeSelectorTerm(term.preference ?? {}, true, `${itemPath}.preference`));
  }
  return errors;
}

function validateLabelKeys(
  path: string,
  keys: readonly string[] | undefined,
  selector: LabelSelector | undefined,
): FieldError[] {
  if (!keys?.length) return [];
  if (!selector) return [forbidden(path, "must not be specified when labelSelector is not set")];
  return keys.flatMap((key, i) => validateLabelName(key, `${path}[${i}]`));
}

/**
 * Validates the label keys that the server merges into a selector. Source: ValidateMatchLabelKeysAndMismatchLabelKeys.
 */
export function validateMatchLabelKeys(
  path: string,
  match: readonly string[] | undefined,
  mismatch: readonly string[] | undefined,
  selector: LabelSelector | undefined,
): FieldError[] {
  const errors = [
    ...validateLabelKeys(`${path}.matchLabelKeys`, match, selector),
    ...validateLabelKeys(`${path}.mismatchLabelKeys`, mismatch, selector),
  ];
  if (selector) {
    // Before validation, `mergeLabelKeys` adds an expression to the selector for each of these keys. A key therefore
    // conflicts only if the selector uses it twice.
    const seen = new Set(Object.keys(selector.matchLabels ?? {}));
    const indexByMatchKey = new Map(match?.map((key, i) => [key, i]));
    for (const { key } of selector.matchExpressions ?? []) {
      const i = indexByMatchKey.get(key);
      if (i !== undefined && seen.has(key))
        errors.push(invalid(`${path}[${i}]`, key, "exists in both matchLabelKeys and labelSelector"));
      seen.add(key);
    }
  }

  const mismatchKeys = new Set(mismatch);
  for (const [i, key] of (match ?? []).entries()) {
    if (mismatchKeys.has(key))
      errors.push(invalid(`${path}.matchLabelKeys[${i}]`, key, "exists in both matchLabelKeys and mismatchLabelKeys"));
  }
  return errors;
}

/**
 * Applies the legacy matchLabelKeys validation, for pods stored before the server began merging those keys into the
 * selector.
 */
function validateMatchLabelKeysInTopologySpread(
  path: string,
  keys: readonly string[] | undefined,
  selector: LabelSelector | undefined,
): FieldError[] {
  if (!keys?.length) return [];
  const errors: FieldError[] = selector ? [] : [forbidden(path, "must not be specified when labelSelector is not set")];
  const inSelector = new Set([
    ...Object.keys(selector?.matchLabels ?? {}),
    ...(selector?.matchExpressions ?? []).map((requirement) => requirement.key),
  ]);
  for (const [i, key] of keys.entries()) {
    errors.push(...validateLabelName(key, `${path}[${i}]`));
    if (inSelector.has(key))
      errors.push(invalid(`${path}[${i}]`, key, "exists in both matchLabelKeys and labelSelector"));
  }
  return errors;
}

function validatePodAffinityTerm(term: PodAffinityTerm, options: PodValidationOptions, path: string): FieldError[] {
  const selectorOptions = { allowInvalidLabelValueInSelector: options.allowInvalidLabelValueInSelector };
  const errors = [
    ...validateLabelSelector(term.labelSelector as LabelSelector, selectorOptions, `${path}.labelSelector`),
    ...validateLabelSelector(term.namespaceSelector as LabelSelector, selectorOptions, `${path}.namespaceSelector`),
  ];
  for (const name of term.namespaces ?? []) errors.push(...validateDNS1123Label(name, `${path}.namespace`));
  errors.push(
    ...validateMatchLabelKeys(path, term.matchLabelKeys, term.mismatchLabelKeys, term.labelSelector as LabelSelector),
  );
  const key = term.topologyKey ?? "";
  if (key === "") errors.push(required(`${path}.topologyKey`, "can not be empty"));
  return [...errors, ...validateLabelName(key, `${path}.topologyKey`)];
}

function validatePodAffinity(affinity: PodAffinity, options: PodValidationOptions, path: string): FieldError[] {
  const errors = (affinity.requiredDuringSchedulingIgnoredDuringExecution ?? []).flatMap((term, i) =>
    validatePodAffinityTerm(term, options, `${path}.requiredDuringSchedulingIgnoredDuringExecution[${i}]`),
  );
  for (const [i, weighted] of (affinity.preferredDuringSchedulingIgnoredDuringExecution ?? []).entries()) {
    const itemPath = `${path}.preferredDuringSchedulingIgnoredDuringExecution[${i}]`;
    const weight = weighted.weight ?? 0;
    if (weight <= 0 || weight > 100) errors.push(invalid(`${itemPath}.weight`, weight, OUT_OF_RANGE));
    errors.push(
      ...validatePodAffinityTerm(
        weighted.podAffinityTerm ?? ({} as PodAffinityTerm),
        options,
        `${itemPath}.podAffinityTerm`,
      ),
    );
  }
  return errors;
}

export function validateAffinity(
  affinity: Affinity | undefined,
  options: PodValidationOptions,
  path: string,
): FieldError[] {
  if (!affinity) return [];
  return [
    ...(affinity.nodeAffinity ? validateNodeAffinity(affinity.nodeAffinity, options, `${path}.nodeAffinity`) : []),
    ...(affinity.podAffinity ? validatePodAffinity(affinity.podAffinity, options, `${path}.podAffinity`) : []),
    ...(affinity.podAntiAffinity
      ? validatePodAffinity(affinity.podAntiAffinity, options, `${path}.podAntiAffinity`)
      : []),
  ];
}

/** The effects of taints and tolerations, in the order in which error messages list them. */
const TAINT_EFFECTS = ["NoSchedule", "PreferNoSchedule", "NoExecute"] as const;

/** Validates the value of an Lt or Gt toleration: a canonical decimal that fits in an int64. */
function validateDecimalInteger(value: string): string[] {
  const result: string[] = [];
  if (value === "") result.push("must be non-empty");
  else if (!/^(0|-?[1-9]\d*)$/.test(value)) result.push("must be a valid decimal integer in canonical form");

  // The value is also parsed as by Go's strconv.ParseInt, which accepts a plus sign and leading zeros.
  if (!/^[+-]?\d+$/.test(value)) result.push(`strconv.ParseInt: parsing ${quote(value)}: invalid syntax`);
  else if (BigInt.asIntN(64, BigInt(value)) !== BigInt(value))
    result.push(`strconv.ParseInt: parsing ${quote(value)}: value out of range`);
  return result;
}

type TolerationValidationOptions = Pick<PodValidationOptions, "allowTaintTolerationComparisonOperators">;

function validateOperatorAndValue(
  operator: string,
  value: string,
  path: string,
  options: TolerationValidationOptions,
): FieldError[] {
  switch (operator) {
    case "Equal":
    case "": {
      const messages = isValidLabelValue(value);
      return messages.length > 0 ? [invalid(`${path}.operator`, value, messages.join(";"))] : [];
    }
    case "Exists":
      return value ? [invalid(`${path}.operator`, value, "value must be empty when `operator` is 'Exists'")] : [];
    case "Lt":
    case "Gt":
      if (!options.allowTaintTolerationComparisonOperators)
        return [notSupported(`${path}.operator`, operator, ["Equal", "Exists", "Lt", "Gt"])];
      return validateDecimalInteger(value).map((message) => invalid(`${path}.value`, value, message));
    default:
      return [notSupported(`${path}.operator`, operator, ["Equal", "Exists"])];
  }
}

function validateToleration(
  toleration: Toleration,
  itemPath: string,
  options: TolerationValidationOptions,
): FieldError[] {
  const key = toleration.key ?? "";
  const operator = toleration.operator ?? "";
  const value = toleration.value ?? "";
  const effect = toleration.effect ?? "";

  const errors: FieldError[] = [];
  if (key) errors.push(...validateLabelName(key, `${itemPath}.key`));
  else if (operator !== "Exists")
    errors.push(
      invalid(
        `${itemPath}.operator`,
        printAsJson(operator),
        'operator must be Exists when `key` is empty, which means "match all values and all keys"',
      ),
    );
  if (toleration.tolerationSeconds !== undefined && effect !== "NoExecute")
    errors.push(
      invalid(`${itemPath}.effect`, printAsJson(effect), "effect must be 'NoExecute' when `tolerationSeconds` is set"),
    );
  errors.push(...validateOperatorAndValue(operator, value, itemPath, options));
  if (effect && !(TAINT_EFFECTS as readonly string[]).includes(effect))
    errors.push(notSupported(`${itemPath}.effect`, effect, TAINT_EFFECTS));
  return errors;
}

/** Validates the tolerations of a pod or RuntimeClass. Source: ValidateTolerations. */
export function validateTolerations(
  tolerations: readonly Toleration[] | undefined,
  path: string,
  options: TolerationValidationOptions,
): FieldError[] {
  return (tolerations ?? []).flatMap((toleration, i) => validateToleration(toleration, `${path}[${i}]`, options));
}

/** Returns the identity of a toleration: all fields except tolerationSeconds. */
export const tolerationIdentity = ({ key = "", operator = "", value = "", effect = "" }: Toleration): string =>
  JSON.stringify([key, operator, value, effect]);

/**
 * Checks that an update keeps every existing toleration, changing at most its tolerationSeconds. Then validates the new
 * list.
 */
export function validateOnlyAddedTolerations(
  next: readonly Toleration[] | undefined,
  old: readonly Toleration[] | undefined,
  path: string,
  options: PodValidationOptions,
): FieldError[] {
  const present = new Set((next ?? []).map(tolerationIdentity));
  if ((old ?? []).some((toleration) => !present.has(tolerationIdentity(toleration))))
    return [forbidden(path, "existing toleration can not be modified except its tolerationSeconds")];
  return validateTolerations(next, path, options);
}

const SPREAD_ACTIONS = ["DoNotSchedule", "ScheduleAnyway"];
const NODE_INCLUSION_POLICIES = ["Honor", "Ignore"];
const NOT_POSITIVE = "must be greater than zero";

function validateMinDomains(minDomains: number | undefined, action: string, path: string): FieldError[] {
  if (minDomains === undefined) return [];
  const errors: FieldError[] = [];
  if (minDomains <= 0) errors.push(invalid(path, minDomains, NOT_POSITIVE));
  if (action !== "DoNotSchedule")
    errors.push(invalid(path, minDomains, `can only use minDomains if whenUnsatisfiable=DoNotSchedule, not ${action}`));
  return errors;
}

/** Validates the fields that select the pods to spread. */
function validateSpreadSelector(
  { labelSelector, matchLabelKeys }: TopologySpreadConstraint,
  path: string,
  options: PodValidationOptions,
): FieldError[] {
  const keyErrors = options.oldPodViolatesMatchLabelKeysValidation
    ? validateMatchLabelKeysInTopologySpread(`${path}.matchLabelKeys`, matchLabelKeys, labelSelector)
    : validateMatchLabelKeys(path, matchLabelKeys, undefined, labelSelector);
  if (options.allowInvalidTopologySpreadConstraintLabelSelector) return keyErrors;
  return [...keyErrors, ...validateLabelSelector(labelSelector, {}, `${path}.labelSelector`)];
}

function validateSpreadConstraint(
  constraint: TopologySpreadConstraint,
  isRepeated: boolean,
  itemPath: string,
  options: PodValidationOptions,
): FieldError[] {
  const topologyKey = constraint.topologyKey ?? "";
  const action = constraint.whenUnsatisfiable ?? "";
  const maxSkew = constraint.maxSkew ?? 0;

  const errors: FieldError[] = [];
  if (maxSkew <= 0) errors.push(invalid(`${itemPath}.maxSkew`, maxSkew, NOT_POSITIVE));
  if (topologyKey === "") errors.push(required(`${itemPath}.topologyKey`, "can not be empty"));
  if (!SPREAD_ACTIONS.includes(action))
    errors.push(notSupported(`${itemPath}.whenUnsatisfiable`, action, SPREAD_ACTIONS));
  if (isRepeated) errors.push(duplicate(`${itemPath}.{topologyKey, whenUnsatisfiable}`, `{${topologyKey}, ${action}}`));
  errors.push(...validateMinDomains(constraint.minDomains, action, `${itemPath}.minDomains`));
  for (const field of ["nodeAffinityPolicy", "nodeTaintsPolicy"] as const) {
    if (constraint[field] !== undefined && !NODE_INCLUSION_POLICIES.includes(constraint[field]))
      errors.push(notSupported(`${itemPath}.${field}`, constraint[field], NODE_INCLUSION_POLICIES));
  }
  return [...errors, ...validateSpreadSelector(constraint, itemPath, options)];
}

export function validateTopologySpreadConstraints(
  constraints: readonly TopologySpreadConstraint[] | undefined,
  path: string,
  options: PodValidationOptions,
): FieldError[] {
  if (!constraints) return [];
  const identities = constraints.map(({ topologyKey, whenUnsatisfiable }) =>
    JSON.stringify([topologyKey ?? "", whenUnsatisfiable ?? ""]),
  );
  // Search in reverse, because upstream reports the first of two duplicate constraints.
  const isRepeated = flagDuplicates(identities.toReversed()).toReversed();
  return constraints.flatMap((constraint, i) =>
    validateSpreadConstraint(constraint, isRepeated[i], `${path}[${i}]`, options),
  );
}

export function validateSchedulingGates(gates: PodSpec["schedulingGates"], path: string): FieldError[] {
  const seen = new Set<string>();
  return (gates ?? []).flatMap((gate, i) => {
    const name = gate.name ?? "";
    const errors = validateQualifiedName(name, `${path}[${i}]`);
    if (seen.has(name)) errors.push(duplicate(`${path}[${i}]`, name));
    seen.add(name);
    return errors;
  });
}

/** Returns an error for each scheduling gate that an update adds, because gates may only be removed. */
export function validateOnlyDeletedSchedulingGates(
  next: PodSpec["schedulingGates"],
  old: PodSpec["schedulingGates"],
  path: string,
): FieldError[] {
  const oldNames = new Set((old ?? []).map((gate) => gate.name ?? ""));
  const indexByAddedName = new Map<string, number>();
  for (const [i, gate] of (next ?? []).entries()) {
    const name = gate.name ?? "";
    if (!oldNames.has(name)) indexByAddedName.set(name, i);
  }
  return [...indexByAddedName].map(([name, i]) =>
    forbidden(`${path}[${i}].name`, `only deletion is allowed, but found new scheduling gate '${name}'`),
  );
}
