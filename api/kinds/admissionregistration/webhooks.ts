/**
 * Validating and mutating webhook configurations. Source: pkg/apis/admissionregistration/validation
 * validate{Validating,Mutating}WebhookConfiguration.
 */
import { duplicate, type FieldError, invalid, notSupported, required } from "../../machinery/field.js";
import { isFullyQualifiedName, nameIsDNSSubdomain } from "../../machinery/names.js";
import { knownReviewVersion, REVIEW_VERSIONS } from "../reviews.js";
import type { MutatingWebhook, ValidatingWebhook } from "../schema/api/admissionregistration.v1.js";
import { semanticEqual } from "../validation/equality.js";
import { validateLabelSelector, validateObjectMeta } from "../validation/metadata.js";
import { validateReviewVersions, validateWebhookClient } from "../validation/webhook.js";
import {
  FAILURE_POLICIES,
  MATCH_POLICIES,
  REINVOCATION_POLICIES,
  validateMatchConditions,
  validateOneOf,
  validateRuleWithOperations,
} from "./rules.js";
import type { WebhookConfiguration } from "./types.js";

export type Webhook = ValidatingWebhook & MutatingWebhook;

/** The strict checks to apply. An update skips any check that the stored configuration already fails. */
interface WebhookStrictness {
  readonly checksConditions: boolean;
  readonly requiresNoSideEffects: boolean;
  readonly requiresKnownReviewVersion: boolean;
  readonly requiresUniqueNames: boolean;
  readonly allowsInvalidSelectors: boolean;
}

const STRICT: WebhookStrictness = {
  checksConditions: true,
  requiresNoSideEffects: true,
  requiresKnownReviewVersion: true,
  requiresUniqueNames: true,
  allowsInvalidSelectors: false,
};
const NO_REVIEW_VERSION_MESSAGE = `must specify one of ${REVIEW_VERSIONS.join(", ")}`;
const SIDE_EFFECTS = ["None", "NoneOnDryRun", "Some", "Unknown"];
const NO_SIDE_EFFECTS = ["None", "NoneOnDryRun"];

const webhooksOf = (object: WebhookConfiguration): Webhook[] => object.webhooks ?? [];

function strictnessFor(object: WebhookConfiguration, old: WebhookConfiguration): WebhookStrictness {
  const webhooks = webhooksOf(object);
  const oldWebhooks = webhooksOf(old);
  const isInvalid = (selector: Webhook["namespaceSelector"]): boolean =>
    validateLabelSelector(selector, {}, "").length > 0;
  return {
    checksConditions:
      webhooks.length !== oldWebhooks.length ||
      oldWebhooks.some((webhook, i) => !semanticEqual(webhooks[i]?.matchConditions, webhook.matchConditions)),
    requiresNoSideEffects: oldWebhooks.every((webhook) => NO_SIDE_EFFECTS.includes(webhook.sideEffects ?? "")),
    requiresKnownReviewVersion: oldWebhooks.every(
      (webhook) =>
        !webhook.admissionReviewVersions?.length || knownReviewVersion(webhook.admissionReviewVersions) !== undefined,
    ),
    requiresUniqueNames: new Set(oldWebhooks.map((webhook) => webhook.name)).size === oldWebhooks.length,
    allowsInvalidSelectors: oldWebhooks.some(
      (webhook) => isInvalid(webhook.namespaceSelector) || isInvalid(webhook.objectSelector),
    ),
  };
}

function validateWebhook(
  webhook: Webhook,
  mutating: boolean,
  strictness: WebhookStrictness,
  path: string,
): FieldError[] {
  const errors = isFullyQualifiedName(`${path}.name`, webhook.name ?? "");
  for (const [i, rule] of (webhook.rules ?? []).entries())
    errors.push(...validateRuleWithOperations(rule, `${path}.rules[${i}]`));
  errors.push(...validateOneOf(webhook.failurePolicy, FAILURE_POLICIES, `${path}.failurePolicy`, false));
  errors.push(...validateOneOf(webhook.matchPolicy, MATCH_POLICIES, `${path}.matchPolicy`, false));

  const sideEffects = strictness.requiresNoSideEffects ? NO_SIDE_EFFECTS : SIDE_EFFECTS;
  if (webhook.sideEffects === undefined || webhook.sideEffects === null)
    errors.push(required(`${path}.sideEffects`, `must specify one of ${sideEffects.join(", ")}`));
  else if (!sideEffects.includes(webhook.sideEffects))
    errors.push(notSupported(`${path}.sideEffects`, webhook.sideEffects, sideEffects));

  const { timeoutSeconds } = webhook;
  if (typeof timeoutSeconds === "number" && (timeoutSeconds > 30 || timeoutSeconds < 1))
    errors.push(
      invalid(`${path}.timeoutSeconds`, timeoutSeconds, "the timeout value must be between 1 and 30 seconds"),
    );

  const selectorOptions = { allowInvalidLabelValueInSelector: strictness.allowsInvalidSelectors };
  errors.push(...validateLabelSelector(webhook.namespaceSelector, selectorOptions, `${path}.namespaceSelector`));
  errors.push(...validateLabelSelector(webhook.objectSelector, selectorOptions, `${path}.objectSelector`));

  if (mutating)
    errors.push(
      ...validateOneOf(webhook.reinvocationPolicy, REINVOCATION_POLICIES, `${path}.reinvocationPolicy`, false),
    );
  errors.push(...validateWebhookClient(webhook.clientConfig ?? {}, `${path}.clientConfig`));
  if (strictness.checksConditions)
    errors.push(...validateMatchConditions(webhook.matchConditions, {}, `${path}.matchConditions`));
  return errors;
}

function validateAll(object: WebhookConfiguration, mutating: boolean, strictness: WebhookStrictness): FieldError[] {
  const names = new Set<string>();
  return webhooksOf(object).flatMap((webhook, i) => {
    const path = `webhooks[${i}]`;
    const errors = [
      ...validateWebhook(webhook, mutating, strictness, path),
      ...validateReviewVersions(
        webhook.admissionReviewVersions ?? [],
        strictness.requiresKnownReviewVersion,
        `${path}.admissionReviewVersions`,
        NO_REVIEW_VERSION_MESSAGE,
      ),
    ];
    if (strictness.requiresUniqueNames && webhook.name && names.has(webhook.name))
      errors.push(duplicate(`${path}.name`, webhook.name));
    names.add(webhook.name);
    return errors;
  });
}

export const validateWebhooks = (object: WebhookConfiguration, mutating: boolean): FieldError[] =>
  validateAll(object, mutating, STRICT);

export const validateWebhooksUpdate = (
  object: WebhookConfiguration,
  old: WebhookConfiguration,
  mutating: boolean,
): FieldError[] => [
  ...validateObjectMeta(object.metadata, false, nameIsDNSSubdomain),
  ...validateAll(object, mutating, strictnessFor(object, old)),
];
