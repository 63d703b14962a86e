/**
 * The webhooks of a cluster, in the order in which they are called. Source: apiserver
 * pkg/admission/configuration/{mutating,validating}_webhook_manager.go.
 */
import { MatchConditions } from "../../../../api/kinds/admissionregistration/conditions.js";
import type { WebhookConfiguration } from "../../../../api/kinds/admissionregistration/types.js";
import type { Webhook } from "../../../../api/kinds/admissionregistration/webhooks.js";
import { type Kind, storagePrefix } from "../../../../api/kinds/kind.js";
import type { Store } from "../../../../storage/store.js";
import { decodeEntry } from "../../objects.js";
import { cacheUntilChange } from "../cache.js";
import { WebhookSelectors } from "./matching.js";

/** A webhook in a configuration, with its compiled parts. */
export class WebhookAccessor extends WebhookSelectors {
  #conditions: MatchConditions | undefined;

  constructor(
    readonly configurationName: string,
    /** Distinguishes webhooks with the same name. */
    readonly uid: string,
    readonly webhook: Webhook,
  ) {
    super(webhook);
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
      return createAccessors(metadata.name ?? "", webhooks ?? []);
    }),
  );
}

function createAccessors(configuration: string, webhooks: readonly Webhook[]): WebhookAccessor[] {
  const countByName = new Map<string, number>();
  return webhooks.map((webhook) => {
    const duplicateIndex = countByName.get(webhook.name) ?? 0;
    countByName.set(webhook.name, duplicateIndex + 1);
    return new WebhookAccessor(configuration, `${configuration}/${webhook.name}/${duplicateIndex}`, webhook);
  });
}
