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
  quote,
  required,
  typed,
} from "../../../machinery/field.js";
import { repeats } from "../../../machinery/lists.js";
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
  rq: NodeSelectorRequirement,
  allowInvalidValues: boolean,
  path: string,
): FieldError[] {
  const out: FieldError[] = [];
  const values = rq.values ?? [];
  switch (rq.operator) {
    case "In":
    case "NotIn":
      if (values.length === 0)
        out.push(required(`${path}.values`, "must be specified when `operator` is 'In' or 'NotIn'"));
      break;
    case "Exists":
    case "DoesNotExist":
      if (values.length > 0)
        out.push(forbidden(`${path}.values`, "may not be specified when `operator` is 'Exists' or 'DoesNotExist'"));
      break;
    case "Gt":
    case "Lt":
      if (values.length !== 1)
        out.push(required(`${path}.values`, "must be specified single value when `operator` is 'Lt' or 'Gt'"));
      break;
    default:
      out.push(invalid(`${path}.operator`, typed(rq.operator), "not a valid selector operator"));
  }
  out.push(...validateLabelName(rq.key ?? "", `${path}.key`));
  if (!allowInvalidValues)
    for (const [i, value] of values.entries())
      for (const text of isValidLabelValue(value)) out.push(invalid(`${path}.values[${i}]`, value, text));
  return out;
}

function validateNodeFieldSelectorRequirement(rq: NodeSelectorRequirement, path: string): FieldError[] {
  const out: FieldError[] = [];
  if (rq.operator === "In" || rq.operator === "NotIn") {
    if (rq.values?.length !== 1)
      out.push(
        required(`${path}.values`, "must be only one value when `operator` is 'In' or 'NotIn' for node field selector"),
      );
  } else out.push(invalid(`${path}.operator`, typed(rq.operator), "not a valid selector operator"));
  if (rq.key !== "metadata.name") out.push(invalid(`${path}.key`, rq.key ?? "", "not a valid field selector key"));
  else
    for (const [i, value] of (rq.values ?? []).entries())
      out.push(...validateDNS1123Subdomain(value, `${path}.values[${i}]`));
  return out;
}

/** Validates a node selector term. `allowInvalidValues` skips the check of label values. */
function validateNodeSelectorTerm(term: NodeSelectorTerm, allowInvalidValues: boolean, path: string): FieldError[] {
  return [
    ...(term.matchExpressions ?? []).flatMap((rq, i) =>
      validateNodeSelectorRequirement(rq, allowInvalidValues, `${path}.matchExpressions[${i}]`),
    ),
    ...(term.matchFields ?? []).flatMap((rq, i) =>
      validateNodeFieldSelectorRequirement(rq, `${path}.matchFields[${i}]`),
    ),
  ];
}

/** Source: ValidateNodeSelector, which also validates a PersistentVolume's node affinity. */
export function validateNodeSelector(selector: NodeSelector, allowInvalidValues: boolean, path: string): FieldError[] {
  const terms = selector.nodeSelectorTerms ?? [];
  if (terms.length === 0) return [required(`${path}.nodeSelectorTerms`, "must have at least one node selector term")];
  return terms.flatMap((term, i) =>
    validateNodeSelectorTerm(term, allowInvalidValues, `${path}.nodeSelectorTerms[${i}]`),
  );
}

function validateNodeAffinity(na: NodeAffinity, options: PodValidationOptions, path: string): FieldError[] {
  const out: FieldError[] = [];
  const needed = na.requiredDuringSchedulingIgnoredDuringExecution;
  if (needed)
    out.push(
      ...validateNodeSelector(
        needed,
        options.allowInvalidLabelValueInRequiredNodeAffinity,
        `${path}.requiredDuringSchedulingIgnoredDuringExecution`,
      ),
    );
  for (const [i, term] of (na.preferredDuringSchedulingIgnoredDuringExecution ?? []).entries()) {
    const itemPath = `${path}.preferredDuringSchedulingIgnoredDuringExecution[${i}]`;
    const weight = term.weight ?? 0;
    if (weight <= 0 || weight > 100) out.push(invalid(`${itemPath}.weight`, weight, OUT_OF_RANGE));
    out.push(...validateNodeSelectorTerm(term.preference ?? {}, true, `${itemPath}.preference`));
  }
  return out;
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
 * Source: ValidateMatchLabelKeysAndMismatchLabelKeys: the selector may not already contain keys that the server merges
 * into it.
 */
export function validateMatchLabelKeys(
  path: string,
  match: readonly string[] | undefined,
  mismatch: readonly string[] | undefined,
  selector: LabelSelector | undefined,
): FieldError[] {
  const out = [
    ...validateLabelKeys(`${path}.matchLabelKeys`, match, selector),
    ...validateLabelKeys(`${path}.mismatchLabelKeys`, mismatch, selector),
  ];
  if (selector) {
    const seen = new Set(Object.keys(selector.matchLabels ?? {}));
    const indexes = new Map(match?.map((key, i) => [key, i]));
    for (const { key } of selector.matchExpressions ?? []) {
      const i = indexes.get(key);
      if (i !== undefined && seen.has(key))
        out.push(invalid(`${path}[${i}]`, key, "exists in both matchLabelKeys and labelSelector"));
      seen.add(key);
    }
  }
  const mismatchKeys = new Set(mismatch);
  for (const [i, key] of (match ?? []).entries())
    if (mismatchKeys.has(key))
      out.push(invalid(`${path}.matchLabelKeys[${i}]`, key, "exists in both matchLabelKeys and mismatchLabelKeys"));
  return out;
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
  const out: FieldError[] = selector ? [] : [forbidden(path, "must not be specified when labelSelector is not set")];
  const inSelector = new Set([
    ...Object.keys(selector?.matchLabels ?? {}),
    ...(selector?.matchExpressions ?? []).map((e) => e.key),
  ]);
  for (const [i, key] of keys.entries()) {
    out.push(...validateLabelName(key, `${path}[${i}]`));
    if (inSelector.has(key)) out.push(invalid(`${path}[${i}]`, key, "exists in both matchLabelKeys and labelSelector"));
  }
  return out;
}

function validatePodAffinityTerm(term: PodAffinityTerm, options: PodValidationOptions, path: string): FieldError[] {
  const selectorOptions = { allowInvalidLabelValueInSelector: options.allowInvalidLabelValueInSelector };
  const out = [
    ...validateLabelSelector(term.labelSelector as LabelSelector, selectorOptions, `${path}.labelSelector`),
    ...validateLabelSelector(term.namespaceSelector as LabelSelector, selectorOptions, `${path}.namespaceSelector`),
  ];
  for (const name of term.namespaces ?? []) out.push(...validateDNS1123Label(name, `${path}.namespace`));
  out.push(
    ...validateMatchLabelKeys(path, term.matchLabelKeys, term.mismatchLabelKeys, term.labelSelector as LabelSelector),
  );
  const key = term.topologyKey ?? "";
  if (key === "") out.push(required(`${path}.topologyKey`, "can not be empty"));
  return [...out, ...validateLabelName(key, `${path}.topologyKey`)];
}

function validatePodAffinity(affinity: PodAffinity, options: PodValidationOptions, path: string): FieldError[] {
  const out = (affinity.requiredDuringSchedulingIgnoredDuringExecution ?? []).flatMap((term, i) =>
    validatePodAffinityTerm(term, options, `${path}.requiredDuringSchedulingIgnoredDuringExecution[${i}]`),
  );
  for (const [i, weighted] of (affinity.preferredDuringSchedulingIgnoredDuringExecution ?? []).entries()) {
    const itemPath = `${path}.preferredDuringSchedulingIgnoredDuringExecution[${i}]`;
    const weight = weighted.weight ?? 0;
    if (weight <= 0 || weight > 100) out.push(invalid(`${itemPath}.weight`, weight, OUT_OF_RANGE));
    out.push(
      ...validatePodAffinityTerm(
        weighted.podAffinityTerm ?? ({} as PodAffinityTerm),
        options,
        `${itemPath}.podAffinityTerm`,
      ),
    );
  }
  return out;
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

/** Effects of taints and tolerations, in the order of errors. */
const TAINT_EFFECTS = ["NoSchedule", "PreferNoSchedule", "NoExecute"] as const;

/** Validates the value of an Lt or Gt toleration: a canonical decimal that fits in an int64. */
function validateDecimalInteger(value: string): string[] {
  const out: string[] = [];
  if (value === "") out.push("must be non-empty");
  else if (!/^(0|-?[1-9]\d*)$/.test(value)) out.push("must be a valid decimal integer in canonical form");
  if (!/^[+-]?\d+$/.test(value)) out.push(`strconv.ParseInt: parsing ${quote(value)}: invalid syntax`);
  else if (BigInt.asIntN(64, BigInt(value)) !== BigInt(value))
    out.push(`strconv.ParseInt: parsing ${quote(value)}: value out of range`);
  return out;
}

/** Source: ValidateTolerations; RuntimeClass uses this too. */
export function validateTolerations(
  tolerations: readonly Toleration[] | undefined,
  path: string,
  options: Pick<PodValidationOptions, "allowTaintTolerationComparisonOperators">,
): FieldError[] {
  return (tolerations ?? []).flatMap((t, i) => {
    const out: FieldError[] = [];
    const itemPath = `${path}[${i}]`;
    const [key, operator, value, effect] = [t.key ?? "", t.operator ?? "", t.value ?? "", t.effect ?? ""];
    if (key) out.push(...validateLabelName(key, `${itemPath}.key`));
    else if (operator !== "Exists")
      out.push(
        invalid(
          `${itemPath}.operator`,
          typed(operator),
          'operator must be Exists when `key` is empty, which means "match all values and all keys"',
        ),
      );
    if (t.tolerationSeconds !== undefined && effect !== "NoExecute")
      out.push(
        invalid(`${itemPath}.effect`, typed(effect), "effect must be 'NoExecute' when `tolerationSeconds` is set"),
      );
    switch (operator) {
      case "Equal":
      case "": {
        const messages = isValidLabelValue(value);
        if (messages.length > 0) out.push(invalid(`${itemPath}.operator`, value, messages.join(";")));
        break;
      }
      case "Exists":
        if (value) out.push(invalid(`${itemPath}.operator`, value, "value must be empty when `operator` is 'Exists'"));
        break;
      case "Lt":
      case "Gt":
        if (!options.allowTaintTolerationComparisonOperators)
          out.push(notSupported(`${itemPath}.operator`, operator, ["Equal", "Exists", "Lt", "Gt"]));
        else for (const text of validateDecimalInteger(value)) out.push(invalid(`${itemPath}.value`, value, text));
        break;
      default:
        out.push(notSupported(`${itemPath}.operator`, operator, ["Equal", "Exists"]));
    }
    if (effect && !(TAINT_EFFECTS as readonly string[]).includes(effect))
      out.push(notSupported(`${itemPath}.effect`, effect, TAINT_EFFECTS));
    return out;
  });
}

/** Returns the identity of a toleration: all fields except tolerationSeconds. */
export const tolerationText = ({ key = "", operator = "", value = "", effect = "" }: Toleration): string =>
  JSON.stringify([key, operator, value, effect]);

/** An update may only add tolerations and change tolerationSeconds. */
export function validateOnlyAddedTolerations(
  next: readonly Toleration[] | undefined,
  old: readonly Toleration[] | undefined,
  path: string,
  options: PodValidationOptions,
): FieldError[] {
  const present = new Set((next ?? []).map(tolerationText));
  if ((old ?? []).some((o) => !present.has(tolerationText(o))))
    return [forbidden(path, "existing toleration can not be modified except its tolerationSeconds")];
  return validateTolerations(next, path, options);
}

const SPREAD_ACTIONS = ["DoNotSchedule", "ScheduleAnyway"];
const NODE_INCLUSION_POLICIES = ["Honor", "Ignore"];
const NOT_POSITIVE = "must be greater than zero";

export function validateTopologySpreadConstraints(
  constraints: readonly TopologySpreadConstraint[] | undefined,
  path: string,
  options: PodValidationOptions,
): FieldError[] {
  // Search in reverse, because upstream reports the first of two duplicate constraints.
  const isRepeated = repeats(
    (constraints ?? []).map((c) => JSON.stringify([c.topologyKey ?? "", c.whenUnsatisfiable ?? ""])).reverse(),
  ).toReversed();
  return (constraints ?? []).flatMap((c, i) => {
    const itemPath = `${path}[${i}]`;
    const out: FieldError[] = [];
    const [topologyKey, action, maxSkew] = [c.topologyKey ?? "", c.whenUnsatisfiable ?? "", c.maxSkew ?? 0];
    if (maxSkew <= 0) out.push(invalid(`${itemPath}.maxSkew`, maxSkew, NOT_POSITIVE));
    if (topologyKey === "") out.push(required(`${itemPath}.topologyKey`, "can not be empty"));
    if (!SPREAD_ACTIONS.includes(action))
      out.push(notSupported(`${itemPath}.whenUnsatisfiable`, action, SPREAD_ACTIONS));
    if (isRepeated[i])
      out.push(duplicate(`${itemPath}.{topologyKey, whenUnsatisfiable}`, `{${topologyKey}, ${action}}`));
    if (c.minDomains !== undefined) {
      if (c.minDomains <= 0) out.push(invalid(`${itemPath}.minDomains`, c.minDomains, NOT_POSITIVE));
      if (action !== "DoNotSchedule")
        out.push(
          invalid(
            `${itemPath}.minDomains`,
            c.minDomains,
            `can only use minDomains if whenUnsatisfiable=DoNotSchedule, not ${action}`,
          ),
        );
    }
    for (const field of ["nodeAffinityPolicy", "nodeTaintsPolicy"] as const)
      if (c[field] !== undefined && !NODE_INCLUSION_POLICIES.includes(c[field]))
        out.push(notSupported(`${itemPath}.${field}`, c[field], NODE_INCLUSION_POLICIES));
    const selector = c.labelSelector;
    if (options.oldPodViolatesMatchLabelKeysValidation)
      out.push(...validateMatchLabelKeysInTopologySpread(`${itemPath}.matchLabelKeys`, c.matchLabelKeys, selector));
    else out.push(...validateMatchLabelKeys(itemPath, c.matchLabelKeys, undefined, selector));
    if (!options.allowInvalidTopologySpreadConstraintLabelSelector)
      out.push(...validateLabelSelector(selector, {}, `${itemPath}.labelSelector`));
    return out;
  });
}

export function validateSchedulingGates(gates: PodSpec["schedulingGates"], path: string): FieldError[] {
  const seen = new Set<string>();
  return (gates ?? []).flatMap((gate, i) => {
    const name = gate.name ?? "";
    const out = validateQualifiedName(name, `${path}[${i}]`);
    if (seen.has(name)) out.push(duplicate(`${path}[${i}]`, name));
    seen.add(name);
    return out;
  });
}

/** An update may only remove scheduling gates; the error lists the added ones. */
export function validateOnlyDeletedSchedulingGates(
  next: PodSpec["schedulingGates"],
  old: PodSpec["schedulingGates"],
  path: string,
): FieldError[] {
  const oldNames = new Set((old ?? []).map((g) => g.name ?? ""));
  const added = new Map<string, number>();
  for (const [i, gate] of (next ?? []).entries()) if (!oldNames.has(gate.name ?? "")) added.set(gate.name ?? "", i);
  return [...added].map(([name, i]) =>
    forbidden(`${path}[${i}].name`, `only deletion is allowed, but found new scheduling gate '${name}'`),
  );
}
