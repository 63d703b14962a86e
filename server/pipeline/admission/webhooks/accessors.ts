/**
 * The webhooks of a cluster, in the order in which they are called. Source: apiserver
 * pkg/admission/configuration/{mutating,validating}_webhook_manager.go.
 */
import { MatchConditions } from "../../../../api/kinds/admissionregistration/conditions.js";
import type { WebhookConfiguration } from "../../../../api/kinds/admissionregistration/types.js";
import type { Webhook } from "../../../../api/kinds/admissionregistration/webhooks.js";
import { type Kind, storagePrefix } from "../../../../api/kinds/kind.js";
import type { ApiObject } from "../../../../api/kinds/object.js";
import type { Store } from "../../../../storage/store.js";
import { decodeEntry } from "../../../objects/entries.js";
import type { DecisionServices } from "../../contracts/types.js";
import { cacheUntilChange } from "../cache.js";
import { matchesSelectors, matchRules, type WebhookRequest, WebhookSelectors } from "./matching.js";

/** A webhook in a configuration, with its compiled parts. */
export class WebhookAccessor extends WebhookSelectors {
  /** Identifies the webhook among those of its kind. Validation keeps names unique within a configuration. */
  readonly uid: string;
  #conditions: MatchConditions | undefined;

  constructor(
    readonly configurationName: string,
    readonly webhook: Webhook,
  ) {
    super(webhook);
    this.uid = `${configurationName}/${webhook.name}`;
  }

  get name(): string {
    return this.webhook.name;
  }

  /** Whether the request continues if the call fails. */
  get isOptional(): boolean {
    return this.webhook.failurePolicy === "Ignore";
  }

  /** The webhook's matchConditions, if any. They are compiled when the first request needs them. */
  get conditions(): MatchConditions | undefined {
    const { matchConditions } = this.webhook;
    if (matchConditions?.length) this.#conditions ??= new MatchConditions(matchConditions);
    return this.#conditions;
  }
}

/** Returns a cached getter for the webhooks in all configurations of a kind. */
export function createWebhookSource(store: Store, kind: Kind<WebhookConfiguration>): () => readonly WebhookAccessor[] {
  return cacheUntilChange(store, [kind], () =>
    store.list(storagePrefix(kind)).entries.flatMap((entry) => {
      const { metadata, webhooks } = decodeEntry(entry, kind);
      return (webhooks ?? []).map((webhook) => new WebhookAccessor(metadata.name ?? "", webhook));
    }),
  );
}

/**
 * Returns the version of the resource to call a webhook with, or undefined if it does not match. `object` includes the
 * changes of earlier webhooks.
 */
export function matchWebhook(
  hook: WebhookAccessor,
  webhookRequest: WebhookRequest,
  object: ApiObject | undefined,
  services: DecisionServices,
): Kind | undefined {
  const matchedKind = matchRules(hook.webhook.rules ?? [], hook.webhook.matchPolicy, webhookRequest, services);
  return matchedKind && matchesSelectors(hook, webhookRequest, object, services) ? matchedKind : undefined;
}
