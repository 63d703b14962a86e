import type { ApiObject } from "../../../../api/kinds/object.js";
import {
  formatStandard,
  isEquivalent,
  isFullyPrivileged,
  isStricter,
  MODE_LABEL_KEYS,
  MODES,
  type ModeStandards,
  type NamespacePolicy,
  parsePolicy,
} from "../../../../api/kinds/podsecurity/standards.js";
import { invalid } from "../../../errors.js";
import type { AdmissionAttributes } from "../../contracts/admission.js";
import { groupKindForInvalid } from "../../contracts/responses.js";
import type { DecisionServices, RequestContext } from "../../contracts/types.js";
import { evaluatePodsInNamespace } from "./existing.js";
import type { PodSecurityRules } from "./rules.js";

/** Rejects invalid labels, and warns about existing pods that the new policy would refuse. */
export function validateNamespace(
  rules: PodSecurityRules,
  attributes: AdmissionAttributes,
  ctx: RequestContext,
  services: DecisionServices,
): void {
  const { metadata } = attributes.object as ApiObject;
  const { name = "", labels = {} } = metadata;
  const { policy, errors } = parsePolicy(labels, rules.defaults);
  const before = attributes.oldObject && parsePolicy(attributes.oldObject.metadata.labels, rules.defaults);
  // Invalid labels are rejected, unless this is an update and the namespace already had the same errors.
  if (errors.length > 0 && !(before && hasSameErrors(errors, before.errors)))
    throw invalid(groupKindForInvalid(attributes.kind), name, errors);

  if (before && !isEnforcementStricter(policy, before.policy)) return;
  if (rules.exemptNamespaces.has(name)) {
    const ignored = ignoredPolicy(policy, rules.defaults, labels);
    if (ignored !== undefined)
      ctx.warn(`namespace "${name}" is exempt from Pod Security, and the policy (${ignored}) will be ignored`);
  } else if (before && !ctx.trusted) {
    for (const warning of evaluatePodsInNamespace(rules, name, policy.enforce, ctx, services)) ctx.warn(warning);
  }
}

const hasSameErrors = (errors: NamespacePolicy["errors"], old: NamespacePolicy["errors"]): boolean =>
  errors.length === old.length &&
  errors.every(({ field, message }, i) => field === old[i]?.field && message === old[i]?.message);

/** Whether the new policy may forbid pods that were allowed before. */
function isEnforcementStricter({ enforce: updated }: ModeStandards, { enforce: old }: ModeStandards): boolean {
  if (updated.level === "privileged" || formatStandard(updated) === formatStandard(old)) return false;
  return updated.version !== old.version || isStricter(updated.level, old.level);
}

/**
 * Formats the policy that an exempt namespace's labels request, for the warning that it will be ignored. Returns
 * undefined if the policy restricts nothing or equals the defaults.
 */
function ignoredPolicy(
  policy: ModeStandards,
  defaults: ModeStandards,
  labels: Readonly<Record<string, string>>,
): string | undefined {
  if (isFullyPrivileged(policy) || isEquivalent(policy, defaults)) return undefined;
  const labeledModes = MODES.filter(
    (mode) =>
      policy[mode].level !== "privileged" &&
      (MODE_LABEL_KEYS[mode].level in labels || MODE_LABEL_KEYS[mode].version in labels),
  );
  return labeledModes.map((mode) => `${mode}=${formatStandard(policy[mode])}`).join(", ");
}
