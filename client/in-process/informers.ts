import { type Kind, storageKey, storagePrefix, usesConversionWebhook } from "../../api/kinds/kind.js";
import type { ApiObject } from "../../api/kinds/object.js";
import { KINDS } from "../../api/kinds/registry.js";
import { servesResource } from "../../api/kinds/releases/index.js";
import { decodeEntry, isReadable, readWrittenObject } from "../../server/objects/entries.js";
import type { Services } from "../../server/pipeline/contracts/types.js";
import type { KeyValue, StoreEvent, Watcher } from "../../storage/store.js";
import type { Informer, InformerHandler, Informers, ResourceRef } from "../client.js";
import { IndexedInformer } from "../indexed-informer.js";
import type { DeferredInitialSync } from "./deferred-initial-sync.js";

/**
 * Creates informers that read the store directly. They receive events in the same event loop turn as the commit, so
 * they never lag behind an awaited write. They reuse the store's parsed objects, and so take no extra memory.
 *
 * An informer is removed when its kind is. `initialSync` is set only when a large cluster restarts.
 */
export function createInformers(services: Services, initialSync?: DeferredInitialSync): Informers {
  const informers = new Map<string, StoreInformer>();
  const unsubscribe = services.kinds.subscribe(({ added, removed }) => {
    for (const kind of removed) {
      const id = gvrKey(kind);
      // A kind that was changed is reported as both removed and added.
      const replacement = added.find((candidate) => gvrKey(candidate) === id);
      if (replacement) {
        informers.get(id)?.updateKind(replacement);
      } else {
        informers.get(id)?.stop();
        informers.delete(id);
      }
    }
  });
  return {
    informer<T extends ApiObject>(ref: ResourceRef): Informer<T> {
      const id = gvrKey(ref);
      const informer = informers.getOrInsertComputed(
        id,
        () => new StoreInformer(services, findKindToWatch(services, ref), initialSync),
      );
      return informer as unknown as Informer<T>;
    },
    stop() {
      unsubscribe();
      for (const informer of informers.values()) informer.stop();
      informers.clear();
    },
  };
}

function findKindToWatch({ kinds }: Services, ref: ResourceRef): Kind {
  const servedKind = kinds.find(ref.group, ref.version, ref.resource);
  if (servedKind) return servedKind;

  // A controller may watch a kind that this Kubernetes version does not serve yet. Its informer stays empty.
  const id = gvrKey(ref);
  const kind = KINDS.find((candidate) => gvrKey(candidate) === id && !servesResource(kinds.release, candidate));
  if (!kind) throw new Error(`no informer for ${id}: not served`);
  return kind;
}

/**
 * Decodes a stored object. A custom object that would need a conversion webhook stays in its stored version, because an
 * informer cannot wait for the webhook. That is acceptable because consumers read only its metadata, of which a webhook
 * can change only labels and annotations.
 */
const decodeForInformer = (entry: KeyValue, kind: Kind): ApiObject => {
  if (!usesConversionWebhook(kind) && isReadable(entry, kind)) return decodeEntry(entry, kind);
  entry.memo ??= readWrittenObject(entry, kind);
  return entry.memo as ApiObject;
};

/**
 * Whether an entry's JSON contains one of `texts`, checked without parsing it. Also returns true if `texts` is
 * undefined, or if the entry is already parsed (`memo`), since skipping it would then save nothing.
 */
function mayMention(entry: KeyValue, texts: readonly string[] | undefined): boolean {
  if (!texts || entry.memo !== undefined) return true;
  const content = entry.content ?? entry.bytes;
  return texts.some((text) => content.includes(text));
}

const gvrKey = (ref: ResourceRef): string => `${ref.group}/${ref.version}/${ref.resource}`;

export class StoreInformer extends IndexedInformer {
  private readonly watcher: Watcher;

  constructor(
    private readonly services: Services,
    private kind: Kind,
    private readonly initialSync: DeferredInitialSync | undefined,
  ) {
    super();
    this.watcher = services.store.watch({
      prefix: storagePrefix(kind),
      afterRevision: services.store.revision,
      onEvents: (events) => this.handleEvents(events),
    });
  }

  get(namespace: string, name: string): ApiObject | undefined {
    const entry = this.services.store.get(storageKey(this.kind, namespace, name));
    return entry && decodeForInformer(entry, this.kind);
  }

  list(namespace = ""): readonly ApiObject[] {
    const prefix = storagePrefix(this.kind) + (namespace && this.kind.namespaced ? `${namespace}/` : "");
    return this.services.store.list(prefix).entries.map((entry) => decodeForInformer(entry, this.kind));
  }

  protected get resource(): string {
    return this.kind.resource;
  }

  protected entries(): [string, ApiObject][] {
    return this.services.store
      .list(storagePrefix(this.kind))
      .entries.map((entry) => [entry.key, decodeForInformer(entry, this.kind)]);
  }

  handle(handler: InformerHandler<ApiObject>, mentioning?: readonly string[]): () => void {
    this.handlers.add(handler);
    // An empty list matches no existing object.
    const wantsChangesOnly = mentioning?.length === 0;
    if (handler.add && !wantsChangesOnly) this.replayExisting(handler, mentioning);
    return () => this.handlers.delete(handler);
  }

  private replayExisting(handler: InformerHandler<ApiObject>, mentioning: readonly string[] | undefined): void {
    const prefix = storagePrefix(this.kind);
    const notify = (entry: KeyValue): void => {
      if (this.handlers.has(handler) && mayMention(entry, mentioning))
        handler.add?.(decodeForInformer(entry, this.kind));
    };
    if (this.initialSync) this.initialSync.replayExisting(prefix, notify, handler.canWait === true);
    else for (const entry of this.services.store.list(prefix).entries) notify(entry);
  }

  /** Replaces the informer's Kind, for example after its CRD has changed. */
  updateKind(kind: Kind): void {
    this.kind = kind;
  }

  stop(): void {
    this.watcher.stop();
    this.handlers.clear();
  }

  private handleEvents(events: readonly StoreEvent[]): void {
    this.dispatch(
      events.map(({ key, type, previous, entry }) => ({
        key,
        oldObject: previous && decodeForInformer(previous, this.kind),
        object: decodeForInformer(entry, this.kind),
        isDeleted: type === "delete",
      })),
    );
  }
}
