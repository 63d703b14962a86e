/**
 * Validating and mutating webhook configurations. Source: pkg/apis/admissionregistration/validation
 * validate{Validating,Mutating}WebhookConfiguration.
 */

import { duplicate, type FieldError, invalid, required } from "../../machinery/field.js";
import { flagDuplicates } from "../../machinery/lists.js";
import { isFullyQualifiedName, nameIsDNSSubdomain } from "../../machinery/names.js";
import type { Kind } from "../kind.js";
import { knownReviewVersion, REVIEW_VERSIONS } from "../reviews.js";
import type { MutatingWebhook, ValidatingWebhook } from "../schema/api/admissionregistration.v1.js";
import { isPresent, validateEach } from "../validation/each.js";
import { semanticEqual } from "../validation/equality.js";
import { validateLabelSelector, validateObjectMeta } from "../validation/metadata.js";
import { validateReviewVersions, validateWebhookClient } from "../validation/webhook.js";
import { defaultWebhooks } from "./defaults.js";
import { admissionKind } from "./policy.js";
import { webhookPrinter } from "./printers.js";
import {
  FAILURE_POLICIES,
  MATCH_POLICIES,
  REINVOCATION_POLICIES,
  SELECTOR_FIELDS,
  validateMatchConditions,
  validateOneOf,
  validateRuleWithOperations,
} from "./rules.js";
import type { WebhookConfiguration } from "./types.js";
import { webhookWarnings } from "./virtual-resources.js";

export type Webhook = ValidatingWebhook & MutatingWebhook;

const NO_REVIEW_VERSION_MESSAGE = `must specify one of ${REVIEW_VERSIONS.join(", ")}`;
const SIDE_EFFECTS = ["None", "NoneOnDryRun", "Some", "Unknown"];
const NO_SIDE_EFFECTS = ["None", "NoneOnDryRun"];

const webhooksOf = (object: WebhookConfiguration): Webhook[] => object.webhooks ?? [];

/** A rule for one webhook. If a stored webhook breaks a rule, an update relaxes it for the whole configuration. */
type WebhookRule = (hook: Webhook, path: string, index: number) => FieldError[];

const choiceRule =
  (field: "failurePolicy" | "matchPolicy" | "reinvocationPolicy", supported: readonly string[]): WebhookRule =>
  (hook, path) =>
    validateOneOf(hook[field], supported, `${path}.${field}`, false);

function sideEffectsRule(stored: readonly Webhook[]): WebhookRule {
  const supported = stored.every((hook) => NO_SIDE_EFFECTS.includes(hook.sideEffects ?? ""))
    ? NO_SIDE_EFFECTS
    : SIDE_EFFECTS;
  return ({ sideEffects }, path) =>
    isPresent(sideEffects)
      ? validateOneOf(sideEffects, supported, `${path}.sideEffects`, true)
      : [required(`${path}.sideEffects`, `must specify one of ${supported.join(", ")}`)];
}

function selectorsRule(stored: readonly Webhook[]): WebhookRule {
  const validate = (hook: Webhook, path: string, allowInvalidLabelValueInSelector: boolean): FieldError[] =>
    SELECTOR_FIELDS.flatMap((field) =>
      validateLabelSelector(hook[field], { allowInvalidLabelValueInSelector }, `${path}.${field}`),
    );
  const isRelaxed = stored.some((hook) => validate(hook, "", false).length > 0);
  return (hook, path) => validate(hook, path, isRelaxed);
}

function conditionsRule(hooks: readonly Webhook[], stored: readonly Webhook[]): WebhookRule {
  const isUnchanged =
    hooks.length === stored.length &&
    hooks.every((hook, i) => semanticEqual(hook.matchConditions, stored[i].matchConditions));
  return (hook, path) =>
    isUnchanged ? [] : validateMatchConditions(hook.matchConditions, {}, `${path}.matchConditions`);
}

function reviewVersionsRule(stored: readonly Webhook[]): WebhookRule {
  const isStrict = stored.every(({ admissionReviewVersions: list }) => !list?.length || knownReviewVersion(list));
  return ({ admissionReviewVersions: list }, path) =>
    validateReviewVersions(list ?? [], isStrict, `${path}.admissionReviewVersions`, NO_REVIEW_VERSION_MESSAGE);
}

function uniqueNameRule(hooks: readonly Webhook[], stored: readonly Webhook[]): WebhookRule {
  if (flagDuplicates(stored.map(({ name }) => name)).includes(true)) return () => [];
  const isRepeat = flagDuplicates(hooks.map(({ name }) => name));
  return ({ name }, path, i) => (name && isRepeat[i] ? [duplicate(`${path}.name`, name)] : []);
}

const validateTimeout: WebhookRule = ({ timeoutSeconds: seconds }, path) =>
  isPresent(seconds) && (seconds < 1 || seconds > 30)
    ? [invalid(`${path}.timeoutSeconds`, seconds, "the timeout value must be between 1 and 30 seconds")]
    : [];

function applyRules(hooks: readonly Webhook[], stored: readonly Webhook[], mutating: boolean): FieldError[] {
  const rules: WebhookRule[] = [
    (hook, path) => isFullyQualifiedName(`${path}.name`, hook.name ?? ""),
    (hook, path) => validateEach(hook.rules, `${path}.rules`, validateRuleWithOperations),
    choiceRule("failurePolicy", FAILURE_POLICIES),
    choiceRule("matchPolicy", MATCH_POLICIES),
    sideEffectsRule(stored),
    validateTimeout,
    selectorsRule(stored),
    ...(mutating ? [choiceRule("reinvocationPolicy", REINVOCATION_POLICIES)] : []),
    (hook, path) => validateWebhookClient(hook.clientConfig ?? {}, `${path}.clientConfig`),
    conditionsRule(hooks, stored),
    reviewVersionsRule(stored),
    uniqueNameRule(hooks, stored),
  ];
  return validateEach(hooks, "webhooks", (hook, path, i) => rules.flatMap((rule) => rule(hook, path, i)));
}

const validateWebhooksUpdate = (
  object: WebhookConfiguration,
  old: WebhookConfiguration,
  mutating: boolean,
): FieldError[] => [
  ...validateObjectMeta(object.metadata, false, nameIsDNSSubdomain),
  ...applyRules(webhooksOf(object), webhooksOf(old), mutating),
];

/** Returns the Kind of a MutatingWebhookConfiguration or a ValidatingWebhookConfiguration. */
export const webhookConfigurationKind = <T extends WebhookConfiguration>(kind: string, mutating: boolean): Kind<T> => ({
  ...admissionKind(kind),
  defaults: (object) => defaultWebhooks(object, mutating),
  validate: (object) => applyRules(webhooksOf(object), [], mutating),
  validateUpdate: (object, old) => validateWebhooksUpdate(object, old, mutating),
  printer: webhookPrinter,
  warnings: webhookWarnings,
});
