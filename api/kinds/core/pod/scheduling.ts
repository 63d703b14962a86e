/**
 * The scheduling constraints of a pod: node selectors, affinity, tolerations, topology spread. Source:
 * pkg/apis/core/validation.
 */

import { type FieldError, forbidden, notSupported, printAsJson } from "../../../machinery/field.js";
import { flagDuplicates } from "../../../machinery/lists.js";
import { isDNS1123Label, isDNS1123Subdomain, isQualifiedName, isValidLabelValue } from "../../../machinery/names.js";
import type {
  Affinity,
  NodeSelector,
  NodeSelectorTerm,
  PodAffinityTerm,
  PodSpec,
  Toleration,
  TopologySpreadConstraint,
} from "../../schema/api/core.v1.js";
import type { LabelSelector } from "../../schema/api/meta.v1.js";
import { errorsOfItems, FieldReport } from "../../validation/field-report.js";
import type { OperatorArity } from "../../validation/metadata.js";
import {
  checkLabelRequirement,
  checkLabelSelector,
  checkOperator,
  LABEL_OPERATORS,
} from "../../validation/metadata.js";
import { validateInt64 } from "../../validation/numbers.js";
import type { PodValidationOptions } from "./options.js";

const REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution";
const PREFERRED = "preferredDuringSchedulingIgnoredDuringExecution";
const POD_AFFINITY_FIELDS = ["podAffinity", "podAntiAffinity"] as const;
export const TAINT_EFFECTS = ["NoSchedule", "PreferNoSchedule", "NoExecute"];

const takingOneValue = (operators: string[], detail: string): [string, OperatorArity][] =>
  operators.map((operator) => [operator, { min: 1, max: 1, error: "required", detail }]);

const NODE_LABEL_OPERATORS = new Map([
  ...LABEL_OPERATORS,
  ...takingOneValue(["Gt", "Lt"], "must be specified single value when `operator` is 'Lt' or 'Gt'"),
]);
const NODE_FIELD_OPERATORS = new Map(
  takingOneValue(["In", "NotIn"], "must be only one value when `operator` is 'In' or 'NotIn' for node field selector"),
);

function checkNodeTerm(term: NodeSelectorTerm, allowInvalidValues: boolean, report: FieldReport): void {
  const options = { allowInvalidLabelValueInSelector: allowInvalidValues };
  report.each("matchExpressions", term.matchExpressions, (requirement, item) =>
    checkLabelRequirement(requirement, options, item, NODE_LABEL_OPERATORS),
  );
  report.each("matchFields", term.matchFields, (requirement, item) => {
    checkOperator(requirement, NODE_FIELD_OPERATORS, item);
    if (requirement.key !== "metadata.name")
      item.invalid("key", requirement.key ?? "", "not a valid field selector key");
    else item.each("values", requirement.values, (name, value) => value.checkFormat("", name, isDNS1123Subdomain));
  });
}

export function validateNodeSelector(selector: NodeSelector, allowInvalidValues: boolean, path: string): FieldError[] {
  const report = new FieldReport(path).at("nodeSelectorTerms");
  if (!selector.nodeSelectorTerms?.length) report.required("", "must have at least one node selector term");
  report.each("", selector.nodeSelectorTerms, (term, item) => checkNodeTerm(term, allowInvalidValues, item));
  return report.errors;
}

/** An affinity term or spread constraint, whose selector the server extends with some of the pod's own labels. */
export type LabelKeyedTerm = Pick<PodAffinityTerm, "labelSelector" | "matchLabelKeys" | "mismatchLabelKeys">;

const LABEL_KEY_FIELDS = ["matchLabelKeys", "mismatchLabelKeys"] as const;
const NEEDS_SELECTOR = "must not be specified when labelSelector is not set";
const ALSO_IN_SELECTOR = "exists in both matchLabelKeys and labelSelector";

const selectorKeys = (selector: LabelSelector | undefined): string[] => [
  ...Object.keys(selector?.matchLabels ?? {}),
  ...(selector?.matchExpressions ?? []).map(({ key }) => key),
];

/** Checks a term's label keys after the server has added them to its selector. */
export function checkLabelKeys(term: LabelKeyedTerm, report: FieldReport): void {
  for (const field of LABEL_KEY_FIELDS) {
    if (term.labelSelector) report.each(field, term[field], (key, item) => item.checkFormat("", key, isQualifiedName));
    else if (term[field]?.length) report.forbidden(field, NEEDS_SELECTOR);
  }
  if (!term.matchLabelKeys?.length) return;

  // One use of a key in the selector is the server's own, so only repeated ones are conflicts.
  const keys = selectorKeys(term.labelSelector);
  const isRepeated = flagDuplicates(keys);
  const positions = new Map(term.matchLabelKeys.map((key, i) => [key, i]));
  const conflicts = keys.filter((key, i) => isRepeated[i] && positions.has(key));
  for (const key of conflicts) report.at("", positions.get(key)).invalid("", key, ALSO_IN_SELECTOR);

  const mismatched = new Set(term.mismatchLabelKeys);
  report.each("matchLabelKeys", term.matchLabelKeys, (key, item) => {
    if (mismatched.has(key)) item.invalid("", key, "exists in both matchLabelKeys and mismatchLabelKeys");
  });
}

/** The rule for constraints that were stored before the server added label keys to their selectors. */
function checkUnmergedLabelKeys({ matchLabelKeys, labelSelector }: LabelKeyedTerm, report: FieldReport): void {
  if (matchLabelKeys?.length && !labelSelector) report.forbidden("matchLabelKeys", NEEDS_SELECTOR);
  const selected = new Set(selectorKeys(labelSelector));
  report.each("matchLabelKeys", matchLabelKeys, (key, item) => {
    item.checkFormat("", key, isQualifiedName);
    if (selected.has(key)) item.invalid("", key, ALSO_IN_SELECTOR);
  });
}

function checkPodTerm(term: Partial<PodAffinityTerm>, options: PodValidationOptions, report: FieldReport): void {
  checkLabelSelector(term.labelSelector, options, report.at("labelSelector"));
  checkLabelSelector(term.namespaceSelector, options, report.at("namespaceSelector"));
  for (const name of term.namespaces ?? []) report.checkFormat("namespace", name, isDNS1123Label);
  checkLabelKeys(term, report);
  if (!term.topologyKey) report.required("topologyKey", "can not be empty");
  report.checkFormat("topologyKey", term.topologyKey ?? "", isQualifiedName);
}

const weightFormat = (weight: number): string[] => (weight < 1 || weight > 100 ? ["must be in the range 1-100"] : []);

export function validateAffinity(
  affinity: Affinity | undefined,
  options: PodValidationOptions,
  path: string,
): FieldError[] {
  if (!affinity) return [];
  const report = new FieldReport(path);
  const nodes = report.at("nodeAffinity");
  const selector = affinity.nodeAffinity?.[REQUIRED];
  if (selector)
    nodes.add(
      validateNodeSelector(selector, options.allowInvalidLabelValueInRequiredNodeAffinity, nodes.path(REQUIRED)),
    );
  nodes.each(PREFERRED, affinity.nodeAffinity?.[PREFERRED], ({ weight = 0, preference }, item) => {
    item.checkFormat("weight", weight, weightFormat);
    checkNodeTerm(preference ?? {}, true, item.at("preference"));
  });

  for (const field of POD_AFFINITY_FIELDS) {
    const pods = report.at(field);
    pods.each(REQUIRED, affinity[field]?.[REQUIRED], (term, item) => checkPodTerm(term, options, item));
    pods.each(PREFERRED, affinity[field]?.[PREFERRED], ({ weight = 0, podAffinityTerm }, item) => {
      item.checkFormat("weight", weight, weightFormat);
      checkPodTerm(podAffinityTerm ?? {}, options, item.at("podAffinityTerm"));
    });
  }
  return report.errors;
}

type TolerationValidationOptions = Pick<PodValidationOptions, "allowTaintTolerationComparisonOperators">;

/** A label value, with all problems in one message. */
export function taintValueFormat(value: string): string[] {
  const messages = isValidLabelValue(value);
  return messages.length > 1 ? [messages.join(";")] : messages;
}

function thresholdFormat(value: string): string[] {
  const parseError = validateInt64(value);
  const messages = parseError ? [parseError] : [];
  if (/^(0|-?[1-9]\d*)$/.test(value)) return messages;
  return [value ? "must be a valid decimal integer in canonical form" : "must be non-empty", ...messages];
}

/** The format of a toleration's value by operator, and the field at which upstream reports a malformed one. */
const TOLERATION_VALUES = new Map<string, { field: string; format: (value: string) => string[] }>([
  ["Equal", { field: "operator", format: taintValueFormat }],
  [
    "Exists",
    { field: "operator", format: (value) => (value ? ["value must be empty when `operator` is 'Exists'"] : []) },
  ],
  ["Lt", { field: "value", format: thresholdFormat }],
  ["Gt", { field: "value", format: thresholdFormat }],
]);

export const comparesNumbers = ({ operator }: Toleration): boolean => operator === "Lt" || operator === "Gt";

export function validateTolerations(
  tolerations: readonly Toleration[] | undefined,
  path: string,
  options: TolerationValidationOptions,
): FieldError[] {
  return errorsOfItems(path, tolerations, (toleration, report) => {
    const { key, operator, value, effect, tolerationSeconds } = toleration;
    if (key) report.checkFormat("key", key, isQualifiedName);
    else if (operator !== "Exists")
      report.invalid(
        "operator",
        printAsJson(operator),
        'operator must be Exists when `key` is empty, which means "match all values and all keys"',
      );
    if (tolerationSeconds != null && effect !== "NoExecute")
      report.invalid("effect", printAsJson(effect), "effect must be 'NoExecute' when `tolerationSeconds` is set");

    const rule = TOLERATION_VALUES.get(operator || "Equal");
    const isDisabled = comparesNumbers(toleration) && !options.allowTaintTolerationComparisonOperators;
    if (!rule) report.add(notSupported(report.path("operator"), operator, ["Equal", "Exists"]));
    else if (isDisabled) report.add(notSupported(report.path("operator"), operator, [...TOLERATION_VALUES.keys()]));
    else report.checkFormat(rule.field, value ?? "", rule.format);
    if (effect) report.checkEnum("effect", effect, TAINT_EFFECTS);
  });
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
const INCLUSION_POLICIES = ["Honor", "Ignore"];

const positiveFormat = (count: number): string[] => (count > 0 ? [] : ["must be greater than zero"]);

export function validateTopologySpreadConstraints(
  constraints: readonly TopologySpreadConstraint[] | undefined,
  path: string,
  options: PodValidationOptions,
): FieldError[] {
  if (!constraints) return [];
  const identities = constraints.map(({ topologyKey = "", whenUnsatisfiable = "" }) =>
    JSON.stringify([topologyKey, whenUnsatisfiable]),
  );
  const recursLater = flagDuplicates(identities.reverse()).toReversed();
  const checkKeys = options.oldPodViolatesMatchLabelKeysValidation ? checkUnmergedLabelKeys : checkLabelKeys;

  return errorsOfItems(path, constraints, (constraint, report, i) => {
    const { maxSkew = 0, topologyKey = "", whenUnsatisfiable: action = "", minDomains } = constraint;
    report.checkFormat("maxSkew", maxSkew, positiveFormat);
    if (!topologyKey) report.required("topologyKey", "can not be empty");
    report.checkEnum("whenUnsatisfiable", action, SPREAD_ACTIONS);
    if (recursLater[i]) report.duplicate("{topologyKey, whenUnsatisfiable}", `{${topologyKey}, ${action}}`);

    report.checkFormat("minDomains", minDomains, positiveFormat);
    if (minDomains !== undefined && action !== "DoNotSchedule")
      report.invalid(
        "minDomains",
        minDomains,
        `can only use minDomains if whenUnsatisfiable=DoNotSchedule, not ${action}`,
      );
    report.checkEnum("nodeAffinityPolicy", constraint.nodeAffinityPolicy, INCLUSION_POLICIES);
    report.checkEnum("nodeTaintsPolicy", constraint.nodeTaintsPolicy, INCLUSION_POLICIES);

    checkKeys(constraint, report);
    if (!options.allowInvalidTopologySpreadConstraintLabelSelector)
      checkLabelSelector(constraint.labelSelector, {}, report.at("labelSelector"));
  });
}

const gateNames = (gates: PodSpec["schedulingGates"]): string[] => gates?.map(({ name }) => name ?? "") ?? [];

export function validateSchedulingGates(gates: PodSpec["schedulingGates"], path: string): FieldError[] {
  if (!gates) return [];
  const names = gateNames(gates);
  const isRepeated = flagDuplicates(names);
  return errorsOfItems(path, names, (name, report, i) => {
    report.checkFormat("", name, isQualifiedName);
    if (isRepeated[i]) report.duplicate("", name);
  });
}

/** Reports each added gate once, at its last position. */
export function validateOnlyDeletedSchedulingGates(
  next: PodSpec["schedulingGates"],
  old: PodSpec["schedulingGates"],
  path: string,
): FieldError[] {
  if (!next) return [];
  const known = new Set(gateNames(old));
  const positions = new Map(gateNames(next).map((name, i) => [name, i]));
  return [...positions]
    .filter(([name]) => !known.has(name))
    .map(([name, i]) =>
      forbidden(`${path}[${i}].name`, `only deletion is allowed, but found new scheduling gate '${name}'`),
    );
}
