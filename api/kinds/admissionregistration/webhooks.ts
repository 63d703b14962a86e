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
  oneOf,
  REINVOCATION_POLICIES,
  validateMatchConditions,
  validateRuleWithOperations,
} from "./rules.js";
import type { WebhookConfiguration } from "./types.js";

export type Webhook = ValidatingWebhook & MutatingWebhook;

/** The strict checks to apply. An update skips any check that the stored configuration already fails. */
interface WebhookStrictness {
  readonly conditions: boolean;
  readonly noSideEffects: boolean;
  readonly knownReviewVersion: boolean;
  readonly uniqueNames: boolean;
  readonly invalidSelectors: boolean;
}

const STRICT: WebhookStrictness = {
  conditions: true,
  noSideEffects: true,
  knownReviewVersion: true,
  uniqueNames: true,
  invalidSelectors: false,
};
const NO_REVIEWS = `must specify one of ${REVIEW_VERSIONS.join(", ")}`;
const SIDE_EFFECTS = ["None", "NoneOnDryRun", "Some", "Unknown"];
const NO_SIDE_EFFECTS = ["None", "NoneOnDryRun"];

const webhooksOf = (object: WebhookConfiguration): Webhook[] => object.webhooks ?? [];

function strictnessFor(object: WebhookConfiguration, old: WebhookConfiguration): WebhookStrictness {
  const [webhooks, oldWebhooks] = [webhooksOf(object), webhooksOf(old)];
  const isInvalid = (selector: Webhook["namespaceSelector"]): boolean =>
    validateLabelSelector(selector, {}, "").length > 0;
  return {
    conditions:
      webhooks.length !== oldWebhooks.length ||
      oldWebhooks.some((w, i) => !semanticEqual(webhooks[i]?.matchConditions, w.matchConditions)),
    noSideEffects: oldWebhooks.every((w) => NO_SIDE_EFFECTS.includes(w.sideEffects ?? "")),
    knownReviewVersion: oldWebhooks.every(
      (w) => !w.admissionReviewVersions?.length || knownReviewVersion(w.admissionReviewVersions) !== undefined,
    ),
    uniqueNames: new Set(oldWebhooks.map((w) => w.name)).size === oldWebhooks.length,
    invalidSelectors: oldWebhooks.some((w) => isInvalid(w.namespaceSelector) || isInvalid(w.objectSelector)),
  };
}

function validateWebhook(webhook: Webhook, mutating: boolean, strict: WebhookStrictness, path: string): FieldError[] {
  const out = isFullyQualifiedName(`${path}.name`, webhook.name ?? "");
  for (const [i, rule] of (webhook.rules ?? []).entries())
    out.push(...validateRuleWithOperations(rule, `${path}.rules[${i}]`));
  out.push(...oneOf(webhook.failurePolicy, FAILURE_POLICIES, `${path}.failurePolicy`, false));
  out.push(...oneOf(webhook.matchPolicy, MATCH_POLICIES, `${path}.matchPolicy`, false));
  const sideEffects = strict.noSideEffects ? NO_SIDE_EFFECTS : SIDE_EFFECTS;
  if (webhook.sideEffects === undefined || webhook.sideEffects === null)
    out.push(required(`${path}.sideEffects`, `must specify one of ${sideEffects.join(", ")}`));
  else if (!sideEffects.includes(webhook.sideEffects))
    out.push(notSupported(`${path}.sideEffects`, webhook.sideEffects, sideEffects));
  const { timeoutSeconds } = webhook;
  if (typeof timeoutSeconds === "number" && (timeoutSeconds > 30 || timeoutSeconds < 1))
    out.push(invalid(`${path}.timeoutSeconds`, timeoutSeconds, "the timeout value must be between 1 and 30 seconds"));
  for (const name of ["namespaceSelector", "objectSelector"] as const)
    out.push(
      ...validateLabelSelector(
        webhook[name],
        { allowInvalidLabelValueInSelector: strict.invalidSelectors },
        `${path}.${name}`,
      ),
    );
  if (mutating)
    out.push(...oneOf(webhook.reinvocationPolicy, REINVOCATION_POLICIES, `${path}.reinvocationPolicy`, false));
  out.push(...validateWebhookClient(webhook.clientConfig ?? {}, `${path}.clientConfig`));
  if (strict.conditions) out.push(...validateMatchConditions(webhook.matchConditions, {}, `${path}.matchConditions`));
  return out;
}

function validateAll(object: WebhookConfiguration, mutating: boolean, strict: WebhookStrictness): FieldError[] {
  const names = new Set<string>();
  return webhooksOf(object).flatMap((webhook, i) => {
    const path = `webhooks[${i}]`;
    const out = [
      ...validateWebhook(webhook, mutating, strict, path),
      ...validateReviewVersions(
        webhook.admissionReviewVersions ?? [],
        strict.knownReviewVersion,
        `${path}.admissionReviewVersions`,
        NO_REVIEWS,
      ),
    ];
    if (strict.uniqueNames && webhook.name && names.has(webhook.name))
      out.push(duplicate(`${path}.name`, webhook.name));
    names.add(webhook.name);
    return out;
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
