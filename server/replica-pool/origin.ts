/** Implements the main server's side of the calls from a replica thread. */
import { storagePrefix } from "../../api/kinds/kind.js";
import type { Draft, KeyValue, StoreEvent, Watcher, WriteDecision } from "../../storage/store.js";
import type { TokenIssuer } from "../auth/serviceaccounts/index.js";
import type { AdmissionMetrics } from "../metrics/admission.js";
import { fromReplicaText } from "../objects/entries.js";
import type { Services } from "../pipeline/contracts/types.js";
import type { WebhookClient } from "../webhooks/client.js";
import { listFingerprint } from "./fingerprint.js";
import {
  type ReplicaChange,
  type ReplicaOrigin,
  type ReplicaWrite,
  type SerializedEntry,
  type SerializedEvent,
  textAtRevision,
  type WatchMessage,
} from "./messages.js";

export interface OriginOptions {
  readonly services: Services;
  readonly webhookClient: WebhookClient;
  readonly tokens?: TokenIssuer;
  readonly admissionMetrics: AdmissionMetrics;
}

const serializeEntry = (entry: KeyValue): SerializedEntry => {
  const { key, revision, created, content = entry.bytes } = entry;
  return { key, revision, created, text: content.toString() };
};

const serializeEvent = ({ type, entry }: StoreEvent): SerializedEvent => ({ type, entry: serializeEntry(entry) });

/** Thrown by a write when the data that it read has changed. */
const STALE_READ = Symbol("changed");

/**
 * Creates the handlers for one replica's calls. `onWatchMessage` receives the events of the replica's watches. The
 * returned `stop` method ends those watches.
 */
export function createOrigin(
  { services, webhookClient, tokens, admissionMetrics }: OriginOptions,
  onWatchMessage: (message: WatchMessage) => void,
): ReplicaOrigin & { stop(): void } {
  const { store } = services;
  const watchers = new Map<number, Watcher>();
  return {
    revisions: () => ({ revision: store.revision, compacted: store.compacted }),
    get(key, cachedRevision) {
      const entry = store.get(key);
      if (!entry) return undefined;
      return entry.revision === cachedRevision ? "known" : serializeEntry(entry);
    },
    list(prefix, cachedFingerprint) {
      const { entries } = store.list(prefix);
      const isUnchanged = cachedFingerprint !== undefined && listFingerprint(entries) === cachedFingerprint;
      return isUnchanged ? "known" : entries.map(serializeEntry);
    },
    page(prefix, options) {
      const page = store.list(prefix, options);
      return { ...page, entries: page.entries.map(serializeEntry) };
    },
    count: (prefix) => store.count(prefix),
    commit: (proposal) => commit(services, proposal),
    watch(id, prefix, afterRevision) {
      const missedEvents: SerializedEvent[] = [];
      // `store.watch` replays past events synchronously. Collect those as this call's result, and send later events as
      // messages.
      let isReplaying = true;
      const onEvents = (events: readonly StoreEvent[]): void => {
        const serialized = events.map(serializeEvent);
        if (isReplaying) missedEvents.push(...serialized);
        else onWatchMessage({ watch: id, events: serialized });
      };
      watchers.set(id, store.watch({ prefix, afterRevision, onEvents }));
      isReplaying = false;
      return missedEvents;
    },
    unwatch(id) {
      watchers.get(id)?.stop();
      watchers.delete(id);
    },
    now: () => services.now(),
    uid: () => services.uid(),
    random: () => services.random(),
    post: (...args) => webhookClient.post(...args),
    skipWarning: (to) => webhookClient.skipWarning(to),
    token: (token, audiences) => services.authenticateToken(token, audiences),
    grant(...args) {
      if (!tokens) throw new Error("this cluster makes no tokens");
      return tokens.grant(...args);
    },
    updateEnded: (...args) => services.onUpdateResult?.(...args),
    updated: (update, fields) => services.onUpdate?.(update, () => fields),
    admitted: (...args) => admissionMetrics.endStep(...args),
    asked: (...args) => admissionMetrics.webhook(...args),
    stop() {
      for (const watcher of watchers.values()) watcher.stop();
      watchers.clear();
    },
  };
}

/**
 * Commits a replica's write and returns its revision. Returns undefined if any data that the replica read has changed,
 * including through an earlier write in the same batch.
 */
async function commit({ store, kinds, checkCapacity }: Services, proposal: ReplicaWrite): Promise<number | undefined> {
  const { changes } = proposal;
  const toWriteDecision = (change: ReplicaChange): WriteDecision => {
    const kind = kinds.stored.find((candidate) => change.key.startsWith(storagePrefix(candidate)));
    const encode = (revision: number) => ({
      ...fromReplicaText(kind, textAtRevision(change, revision)),
      seldomRead: change.seldomRead,
    });
    return { action: change.type, encode };
  };

  // The last change is the main write. The earlier ones are committed atomically with it.
  const primary = changes[changes.length - 1];
  try {
    const { revision } = await store.write(primary.key, (_, draft) => {
      if (hasStaleReads(draft, proposal)) throw STALE_READ;
      if (primary.type === "put" && !draft.get(primary.key)) checkCapacity?.(primary.key);
      for (const change of changes.slice(0, -1)) draft.alsoWrite(change.key, () => toWriteDecision(change));
      return toWriteDecision(primary);
    });
    return revision;
  } catch (error) {
    if (error === STALE_READ) return undefined;
    throw error;
  }
}

const hasStaleReads = (draft: Draft, { keys, prefixes }: ReplicaWrite): boolean =>
  keys.some(([key, revision]) => (draft.get(key)?.revision ?? 0) !== revision) ||
  prefixes.some(([prefix, fingerprint]) => listFingerprint(draft.list(prefix).entries) !== fingerprint);
