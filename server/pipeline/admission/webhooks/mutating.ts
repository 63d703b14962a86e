/** The MutatingAdmissionWebhook admission plugin. Source: apiserver pkg/admission/plugin/webhook/mutating. */
import { mutatingWebhookConfiguration } from "../../../../api/kinds/admissionregistration/mutatingwebhookconfiguration/index.js";
import type { Kind } from "../../../../api/kinds/kind.js";
import { byEntryKey } from "../../../../api/machinery/compare.js";
import { goJson } from "../../../../api/machinery/go-json.js";
import type { Store } from "../../../../storage/store.js";
import { PendingDecision } from "../../../objects/pending.js";
import type { AdmissionPlugin } from "../../contracts/admission.js";
import type { DecisionServices, RequestContext } from "../../contracts/types.js";
import { createLedgerSource, type MutationLedger } from "../reinvocation.js";
import { createWebhookSource, matchWebhook, type WebhookAccessor } from "./accessors.js";
import { addAuditAnnotation, addWebhookAnnotations, annotationKeySuffix } from "./audit-annotations.js";
import {
  checkDryRun,
  createAdmissionRequest,
  failedCallError,
  prepareWebhookCall,
  type VersionedAttributes,
  WebhookCallError,
  type WebhookCaller,
} from "./call.js";
import { matchesConditions } from "./conditions.js";
import { webhookDeniedError } from "./errors.js";
import { toNonExemptRequest, type WebhookRequest } from "./matching.js";
import { applyWebhookPatch } from "./patching.js";
import { convertUnlessSkipped } from "./skipping.js";
import { VersionedAccessor, webhookObjectType } from "./versioned-attributes.js";

const NAME = "MutatingAdmissionWebhook";
const MUTATION_ANNOTATION_PREFIX = "mutation.webhook.admission.k8s.io/";
const PATCH_ANNOTATION_PREFIX = "patch.webhook.admission.k8s.io/";

/** Calls mutating webhooks in sequence. Each sees the changes of those before it. */
export function mutatingWebhooks(store: Store, caller: WebhookCaller): AdmissionPlugin {
  const hooks = createWebhookSource(store, mutatingWebhookConfiguration);
  const ledgerOf = createLedgerSource();
  return {
    name: NAME,
    hasWebhooks: () => hooks().length > 0,
    admit(attributes, ctx, services, progress) {
      const activeHooks = hooks();
      if (activeHooks.length === 0 || ctx.isBootstrap) return;
      const request = toNonExemptRequest(attributes, services.kinds.release);
      if (!request) return;
      const ledger = ledgerOf(progress);
      ledger.takeTurn(attributes, () =>
        new MutatingWebhookRound(request, ctx, services, caller, ledger).run(activeHooks),
      );
    },
  };
}

/** What came of a call: a patch, a failure that is subject to the failurePolicy, an error to throw, or nothing. */
interface MutatingCallReport {
  readonly patch?: ReturnType<typeof applyWebhookPatch>;
  readonly failure?: Pick<WebhookCallError, "message" | "warning">;
  readonly rejection?: unknown;
}

/** One round of webhooks for one request. */
class MutatingWebhookRound {
  readonly #versioned: VersionedAccessor;

  constructor(
    private readonly request: WebhookRequest,
    private readonly ctx: RequestContext,
    private readonly services: DecisionServices,
    private readonly caller: WebhookCaller,
    private readonly ledger: MutationLedger,
  ) {
    this.#versioned = new VersionedAccessor(services, request.attributes, ledger.round === 1, (text) => ctx.warn(text));
  }

  run(hooks: readonly WebhookAccessor[]): void {
    const { ledger } = this;
    for (const [index, hook] of hooks.entries()) {
      // Matching comes first, because its errors count even if the webhook is not due.
      const matchedKind = this.#match(hook);
      if (!matchedKind || !ledger.isDue(hook.uid)) continue;
      this.#settle(hook, annotationKeySuffix(ledger.round, index), this.#call(hook, matchedKind));
      if (hook.webhook.reinvocationPolicy === "IfNeeded") ledger.seenChanges.set(hook.uid, ledger.changes);
    }
    this.#versioned.writeBack();
  }

  /** Converts the objects for a webhook, which may take a call to a conversion webhook. Undefined means skip it. */
  #objectsFor(hook: WebhookAccessor, matchedKind: Kind): VersionedAttributes | undefined {
    const type = webhookObjectType(this.request.attributes, matchedKind);
    return convertUnlessSkipped(hook, this.ctx, this.services, this.caller, () => this.#versioned.convertTo(type));
  }

  #match(hook: WebhookAccessor): Kind | undefined {
    const { request, ctx, services } = this;
    const kind = matchWebhook(hook, request, this.#versioned.object, services);
    if (!kind || !hook.conditions) return kind;
    const objects = this.#objectsFor(hook, kind);
    return objects && matchesConditions(hook, request, ctx, services, objects) ? kind : undefined;
  }

  #call(hook: WebhookAccessor, matchedKind: Kind): MutatingCallReport {
    const { request, ctx, services, caller, ledger } = this;
    const objects = this.#objectsFor(hook, matchedKind);
    if (!objects) return {};
    try {
      checkDryRun(hook, ctx);
      const review = createAdmissionRequest(request, ctx, matchedKind, objects);
      const [outcome] = services.callExternal([prepareWebhookCall(hook, review, ctx, caller, ledger.round)]);
      if ("failure" in outcome) return { failure: { message: outcome.failure, warning: outcome.warning } };

      const { verdict } = outcome;
      addWebhookAnnotations(ctx, hook.name, verdict.auditAnnotations);
      for (const warning of verdict.warnings) ctx.warn(warning);
      if (!verdict.allowed) return { rejection: webhookDeniedError(hook.name, verdict.result) };
      const { countsNoOpAsChange } = this.#versioned;
      return { patch: applyWebhookPatch(hook.name, objects, verdict, countsNoOpAsChange, services.kinds.release) };
    } catch (error) {
      if (error instanceof PendingDecision) throw error;
      return error instanceof WebhookCallError ? { failure: error } : { rejection: error };
    }
  }

  /** Takes over a call's patch and audits the call. Throws if the request ends here. */
  #settle(hook: WebhookAccessor, keySuffix: string, { patch, failure, rejection }: MutatingCallReport): void {
    const { ctx } = this;
    const author = { configuration: hook.configurationName, webhook: hook.name };
    if (patch) {
      this.#versioned.setPatchedObject(patch.object);
      this.ledger.recordPatch(patch.isChanged);
      const text = goJson({ ...author, patch: patch.operations.map(sortKeys), patchType: "JSONPatch" });
      addAuditAnnotation(ctx, PATCH_ANNOTATION_PREFIX + keySuffix, text, "Request");
    }
    const mutationKey = MUTATION_ANNOTATION_PREFIX + keySuffix;
    addAuditAnnotation(ctx, mutationKey, goJson({ ...author, mutated: patch?.isChanged === true }));
    if (rejection) throw rejection;
    if (!failure) return;

    if (failure.warning) ctx.warn(failure.warning);
    else if (!hook.isOptional) throw failedCallError(hook, failure.message);
    addAuditAnnotation(ctx, `failed-open.${mutationKey}`, hook.name);
  }
}

/** Sorts a patch operation's keys, as Go does after decoding it into a map. */
const sortKeys = (operation: object | null): object | null =>
  operation && Object.fromEntries(Object.entries(operation).sort(byEntryKey));
