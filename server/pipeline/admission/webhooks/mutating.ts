/** The MutatingAdmissionWebhook admission plugin. Source: apiserver pkg/admission/plugin/webhook/mutating. */
import { mutatingWebhookConfiguration } from "../../../../api/kinds/admissionregistration/mutatingwebhookconfiguration/index.js";
import type { Kind } from "../../../../api/kinds/kind.js";
import { byEntryKey } from "../../../../api/machinery/compare.js";
import { goJson } from "../../../../api/machinery/go-json.js";
import type { Store } from "../../../../storage/store.js";
import { PendingDecision } from "../../deciding.js";
import type { DecisionServices, RequestContext } from "../../types.js";
import { ReinvocationState } from "../reinvocation.js";
import type { AdmissionPlugin, ReinvocationContext } from "../types.js";
import { createWebhookSource, type WebhookAccessor } from "./accessors.js";
import { addAuditAnnotation, addWebhookAnnotations, annotationKeySuffix } from "./audit-annotations.js";
import {
  checkDryRun,
  createAdmissionRequest,
  failedCallError,
  prepareWebhookCall,
  type VersionedAttributes,
  WebhookCallError,
  type WebhookCaller,
  type WebhookOutcome,
} from "./call.js";
import { matchesConditions } from "./conditions.js";
import { webhookDeniedError } from "./errors.js";
import { matchWebhook, toNonExemptRequest, type WebhookRequest } from "./matching.js";
import { applyWebhookPatch } from "./patching.js";
import { VersionedAccessor, webhookObjectType } from "./versioned-attributes.js";

const NAME = "MutatingAdmissionWebhook";
const MUTATION_ANNOTATION_PREFIX = "mutation.webhook.admission.k8s.io/";
const PATCH_ANNOTATION_PREFIX = "patch.webhook.admission.k8s.io/";

/** Calls mutating webhooks in sequence. Each sees the changes of those before it. */
export function mutatingWebhooks(store: Store, caller: WebhookCaller): AdmissionPlugin {
  const hooks = createWebhookSource(store, mutatingWebhookConfiguration);
  return {
    name: NAME,
    hasWebhooks: () => hooks().length > 0,
    admit(attributes, ctx, services, reinvocation) {
      const activeHooks = hooks();
      if (activeHooks.length === 0 || ctx.isBootstrap) return;
      const request = toNonExemptRequest(attributes, services.kinds.release);
      if (request) new WebhookDispatch(request, ctx, services, reinvocation, caller).run(activeHooks);
    },
  };
}

/** One round of webhook calls for one request. */
class WebhookDispatch {
  private readonly state: ReinvocationState;
  private readonly accessor: VersionedAccessor;
  private readonly round: number;

  constructor(
    private readonly request: WebhookRequest,
    private readonly ctx: RequestContext,
    private readonly services: DecisionServices,
    private readonly reinvocation: ReinvocationContext,
    private readonly caller: WebhookCaller,
  ) {
    this.state = reinvocation.pluginState(NAME, () => new ReinvocationState());
    this.accessor = new VersionedAccessor(services, request.attributes, reinvocation.isReinvoke, (text) =>
      ctx.warn(text),
    );
    this.round = reinvocation.isReinvoke ? 1 : 0;
  }

  run(hooks: readonly WebhookAccessor[]): void {
    const { attributes } = this.request;
    if (this.reinvocation.isReinvoke) this.state.checkOutputChanged(attributes);
    for (const [index, hook] of hooks.entries()) this.dispatch(hook, index);
    this.accessor.writeBack();
    if (!this.reinvocation.isReinvoke) this.state.saveOutput(attributes);
  }

  /** Calls a webhook if it matches the request and is due in this round. */
  private dispatch(hook: WebhookAccessor, index: number): void {
    const { ctx, state, round } = this;
    const matchedKind = matchWebhook(hook, this.request, this.accessor.object, this.services);
    if (!matchedKind) return;
    const type = webhookObjectType(this.request.attributes, matchedKind);
    if (hook.conditions && !matchesConditions(hook, this.request, ctx, this.services, this.accessor.convertTo(type)))
      return;
    // The second round calls only the webhooks that were called in the first.
    if (this.reinvocation.isReinvoke && !state.shouldReinvoke(hook.uid)) return;

    this.callAndRecord(hook, matchedKind, this.accessor.convertTo(type), annotationKeySuffix(round, index));
    if (hook.webhook.reinvocationPolicy === "IfNeeded") state.markInvoked(hook.uid);
  }

  /**
   * Calls a webhook and records the result for auditing and reinvocation. Applies the failure policy if the call fails.
   */
  private callAndRecord(
    hook: WebhookAccessor,
    matchedKind: Kind,
    versioned: VersionedAttributes,
    keySuffix: string,
  ): void {
    const { ctx, state } = this;
    const annotateMutation = (mutated: boolean): void =>
      addAuditAnnotation(
        ctx,
        MUTATION_ANNOTATION_PREFIX + keySuffix,
        goJson({ configuration: hook.configurationName, webhook: hook.name, mutated }),
      );
    try {
      const isChanged = this.call(hook, matchedKind, versioned, keySuffix);
      annotateMutation(isChanged);
      if (isChanged) {
        state.requireReinvocation();
        this.reinvocation.setShouldReinvoke();
      }
    } catch (error) {
      // The response has not been fetched yet. The whole write is decided again once it has.
      if (error instanceof PendingDecision) throw error;
      annotateMutation(false);
      if (!(error instanceof WebhookCallError)) throw error;
      // A failed call is tolerated if the webhook is optional, or if the failure comes with a warning for the client.
      if (!hook.isOptional && error.warning === undefined) throw failedCallError(hook, error.message);
      if (error.warning !== undefined) ctx.warn(error.warning);
      addAuditAnnotation(ctx, `failed-open.${MUTATION_ANNOTATION_PREFIX}${keySuffix}`, hook.name);
    }
  }

  /** Calls a webhook and applies its patch. Returns whether the object changed. */
  private call(hook: WebhookAccessor, matchedKind: Kind, versioned: VersionedAttributes, keySuffix: string): boolean {
    const { ctx } = this;
    checkDryRun(hook, ctx);
    const admissionRequest = createAdmissionRequest(this.request, ctx, matchedKind, versioned);
    const webhookCall = prepareWebhookCall(hook, admissionRequest, ctx, this.caller, this.round);
    const [outcome] = this.services.callExternal([webhookCall]) as [WebhookOutcome];
    if ("failure" in outcome) throw new WebhookCallError(outcome.failure, outcome.warning);

    const { verdict } = outcome;
    addWebhookAnnotations(ctx, hook.name, verdict.auditAnnotations);
    for (const warning of verdict.warnings) ctx.warn(warning);
    if (!verdict.allowed) throw webhookDeniedError(hook.name, verdict.result);

    const change = applyWebhookPatch(
      hook.name,
      versioned,
      verdict,
      this.accessor.countsNoOpAsChange,
      this.services.kinds.release,
    );
    if (!change) return false;

    const patch = {
      configuration: hook.configurationName,
      webhook: hook.name,
      patch: change.operations.map(sortKeys),
      patchType: "JSONPatch",
    };
    addAuditAnnotation(ctx, PATCH_ANNOTATION_PREFIX + keySuffix, goJson(patch), "Request");
    this.accessor.setPatchedObject(change.object);
    this.reinvocation.markMutated();
    return change.isChanged;
  }
}

/** Sorts a patch operation's keys, as Go does after decoding it into a map. */
const sortKeys = (operation: object | null): object | null =>
  operation && Object.fromEntries(Object.entries(operation).sort(byEntryKey));
