/** Source: apiserver pkg/admission/plugin/webhook/mutating. */
import { mutatingWebhookConfiguration } from "../../../../api/kinds/admissionregistration/mutatingwebhookconfiguration/index.js";
import type { Kind } from "../../../../api/kinds/kind.js";
import { goJson } from "../../../../api/machinery/go-json.js";
import type { Store } from "../../../../storage/store.js";
import { PendingDecision } from "../../deciding.js";
import type { DecisionServices, RequestContext } from "../../types.js";
import { ReinvocationState } from "../reinvocation.js";
import type { AdmissionPlugin, ReinvocationContext } from "../types.js";
import { createWebhookSource, type WebhookAccessor } from "./accessors.js";
import { addAuditAnnotation, addWebhookAnnotations, annotationKeySuffix } from "./audit-annotations.js";
import {
  callWebhook,
  checkDryRun,
  createAdmissionRequest,
  failedCallError,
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
const MUTATION = "mutation.webhook.admission.k8s.io/";
const PATCH = "patch.webhook.admission.k8s.io/";

/**
 * Webhooks that may change what is written. They are asked one after another; each sees what the others before it have
 * made.
 */
export function mutatingWebhooks(store: Store, caller: WebhookCaller): AdmissionPlugin {
  const hooks = createWebhookSource(store, mutatingWebhookConfiguration);
  return {
    name: NAME,
    hasWebhooks: () => hooks().length > 0,
    admit(attributes, ctx, services, rounds) {
      const all = hooks();
      if (all.length === 0 || ctx.starting) return;
      const asked = toNonExemptRequest(attributes);
      if (asked) new WebhookDispatch(asked, ctx, services, rounds, caller).run(all);
    },
  };
}

/** One round of questions about one request. */
class WebhookDispatch {
  private readonly memory: ReinvocationState;
  private readonly changing: VersionedAccessor;
  private readonly round: number;

  constructor(
    private readonly asked: WebhookRequest,
    private readonly ctx: RequestContext,
    private readonly services: DecisionServices,
    private readonly rounds: ReinvocationContext,
    private readonly caller: WebhookCaller,
  ) {
    this.memory = rounds.kept(NAME, () => new ReinvocationState());
    this.changing = new VersionedAccessor(services, asked.attributes, rounds.isReinvoke, (text) => ctx.warn(text));
    this.round = rounds.isReinvoke ? 1 : 0;
  }

  run(hooks: readonly WebhookAccessor[]): void {
    const { attributes } = this.asked;
    if (this.rounds.isReinvoke) this.memory.checkOutputChanged(attributes);
    for (const [index, hook] of hooks.entries()) this.dispatch(hook, index);
    this.changing.finish();
    if (!this.rounds.isReinvoke) this.memory.saveOutput(attributes);
  }

  private dispatch(hook: WebhookAccessor, index: number): void {
    const { ctx, memory, round } = this;
    const form = matchWebhook(hook, this.asked, this.changing.object, this.services);
    if (!form) return;
    const type = webhookObjectType(this.asked.attributes, form);
    if (hook.conditions && !matchesConditions(hook, this.asked, ctx, this.services, this.changing.as(type))) return;
    // the second round calls only webhooks that were called in the first
    if (this.rounds.isReinvoke && !memory.shouldReinvoke(hook.uid)) return;
    const shown = this.changing.as(type);
    const place = annotationKeySuffix(round, index);
    const noteMutation = (mutated: boolean): void =>
      addAuditAnnotation(
        ctx,
        MUTATION + place,
        goJson({ configuration: hook.configuration, webhook: hook.name, mutated }),
      );
    try {
      const isChanged = this.call(hook, form, shown, place);
      noteMutation(isChanged);
      if (isChanged) {
        memory.requireReinvocation();
        this.rounds.setShouldReinvoke();
      }
    } catch (error) {
      if (error instanceof PendingDecision) throw error;
      noteMutation(false);
      if (!(error instanceof WebhookCallError)) throw error;
      if (!hook.isOptional && error.warning === undefined) throw failedCallError(hook, error.message);
      if (error.warning !== undefined) ctx.warn(error.warning);
      addAuditAnnotation(ctx, `failed-open.${MUTATION}${place}`, hook.name);
    }
    if (hook.webhook.reinvocationPolicy === "IfNeeded") memory.markInvoked(hook.uid);
  }

  /** Asks a webhook and does what it says. Whether the object is another now. */
  private call(hook: WebhookAccessor, form: Kind, shown: VersionedAttributes, place: string): boolean {
    const { ctx } = this;
    checkDryRun(hook, ctx);
    const [outcome] = this.services.callExternal([
      callWebhook(hook, createAdmissionRequest(this.asked, ctx, form, shown), ctx, this.caller, this.round),
    ]) as [WebhookOutcome];
    if ("failure" in outcome) throw new WebhookCallError(outcome.failure, outcome.warning);
    const { verdict } = outcome;
    addWebhookAnnotations(ctx, hook.name, verdict.auditAnnotations);
    for (const warning of verdict.warnings) ctx.warn(warning);
    if (!verdict.allowed) throw webhookDeniedError(hook.name, verdict.result);
    const change = applyWebhookPatch(hook.name, shown, verdict, this.changing.hasExactTimes);
    if (!change) return false;
    const patch = {
      configuration: hook.configuration,
      webhook: hook.name,
      patch: change.operations.map(inOrder),
      patchType: "JSONPatch",
    };
    addAuditAnnotation(ctx, PATCH + place, goJson(patch), "Request");
    this.changing.change(change.object);
    this.rounds.markMutated();
    return change.isChanged;
  }
}

/** An operation as Go writes it, which has it in a map. */
const inOrder = (operation: object | null): object | null =>
  operation && Object.fromEntries(Object.entries(operation).sort(([a], [b]) => (a < b ? -1 : 1)));
