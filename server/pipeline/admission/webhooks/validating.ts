/** The ValidatingAdmissionWebhook admission plugin. Source: apiserver pkg/admission/plugin/webhook/validating. */
import { validatingWebhookConfiguration } from "../../../../api/kinds/admissionregistration/validatingwebhookconfiguration/index.js";
import type { Store } from "../../../../storage/store.js";
import type { ApiError } from "../../../errors.js";
import type { AdmissionPlugin } from "../../contracts/admission.js";
import type { RequestContext } from "../../contracts/types.js";
import { createWebhookSource, matchWebhook, type WebhookAccessor } from "./accessors.js";
import { addAuditAnnotation, addWebhookAnnotations, annotationKeySuffix } from "./audit-annotations.js";
import {
  checkDryRun,
  createAdmissionRequest,
  failedCallError,
  prepareWebhookCall,
  type VersionedAttributes,
  type WebhookCaller,
  type WebhookOutcome,
} from "./call.js";
import { matchesConditions } from "./conditions.js";
import { webhookDeniedError } from "./errors.js";
import { toNonExemptRequest } from "./matching.js";
import { convertUnlessSkipped } from "./skipping.js";
import { toVersionedAttributes, webhookObjectType } from "./versioned-attributes.js";

const PREFIX = "validating.webhook.admission.k8s.io/";

/** Calls validating webhooks concurrently, and waits for all responses. */
export function validatingWebhooks(store: Store, caller: WebhookCaller): AdmissionPlugin {
  const hooks = createWebhookSource(store, validatingWebhookConfiguration);
  return {
    name: "ValidatingAdmissionWebhook",
    hasWebhooks: () => hooks().length > 0,
    validate(attributes, ctx, services) {
      const activeHooks = hooks();
      if (activeHooks.length === 0 || ctx.isBootstrap) return;
      const request = toNonExemptRequest(attributes, services.kinds.release);
      if (!request) return;

      // Convert the object only once for each API version that webhooks ask for.
      const versions = new Map<string, VersionedAttributes>();
      const matching = activeHooks.flatMap((hook) => {
        const matchedKind = matchWebhook(hook, request, attributes.object, services);
        if (!matchedKind) return [];
        const type = webhookObjectType(attributes, matchedKind);
        const key = `${type.group}/${type.version}`;
        const versioned =
          versions.get(key) ??
          convertUnlessSkipped(hook, ctx, services, caller, () => toVersionedAttributes(services, attributes, type));
        if (!versioned) return [];
        versions.set(key, versioned);
        if (!matchesConditions(hook, request, ctx, services, versioned)) return [];
        return [{ hook, admissionRequest: createAdmissionRequest(request, ctx, matchedKind, versioned) }];
      });
      if (matching.length === 0) return;

      for (const { hook } of matching) checkDryRun(hook, ctx);
      const outcomes = services.callExternal(
        matching.map(({ hook, admissionRequest }) => prepareWebhookCall(hook, admissionRequest, ctx, caller)),
      );
      const errors = outcomes.map((outcome, i) => handleOutcome(matching[i]?.hook, outcome, i, ctx));
      for (const error of errors) if (error) throw error;
    },
  };
}

/** Records the warnings and audit annotations of a webhook call. Returns an error if the request must be rejected. */
function handleOutcome(
  hook: WebhookAccessor,
  outcome: WebhookOutcome,
  index: number,
  ctx: RequestContext,
): ApiError | undefined {
  if ("failure" in outcome) {
    if (outcome.warning === undefined && !hook.isOptional) return failedCallError(hook, outcome.failure);
    if (outcome.warning !== undefined) ctx.warn(outcome.warning);
    addAuditAnnotation(ctx, `failed-open.${PREFIX}${annotationKeySuffix(0, index)}`, hook.name);
    return undefined;
  }
  const { allowed, result, auditAnnotations, warnings } = outcome.verdict;
  addWebhookAnnotations(ctx, hook.name, auditAnnotations);
  for (const warning of warnings) ctx.warn(warning);
  return allowed ? undefined : webhookDeniedError(hook.name, result);
}
