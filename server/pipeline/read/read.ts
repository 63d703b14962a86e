/** Wraps reads so that they wait for conversion webhooks where needed. */
import { type Kind, storageKey, usesConversionWebhook } from "../../../api/kinds/kind.js";
import type { KeyValue, ListResult, Store, StoreListOptions } from "../../../storage/store.js";
import { convertUncached } from "../../objects/entries.js";
import { retryWhilePending } from "../../objects/pending.js";
import type { RequestTarget, Services } from "../contracts/types.js";

/**
 * Wraps a store so that repeating a get or list returns its first result. A read that is retried after a webhook call
 * then sees the same state.
 */
function snapshotStore(store: Store): Store {
  const entries = new Map<string, KeyValue | undefined>();
  const lists = new Map<string, ListResult>();
  const { revision, compacted } = store;
  return {
    revision,
    compacted,
    get(key) {
      if (!entries.has(key)) entries.set(key, store.get(key));
      return entries.get(key);
    },
    list(prefix, options: StoreListOptions = {}) {
      const cacheKey = JSON.stringify([prefix, options]);
      return lists.getOrInsertComputed(cacheKey, () => store.list(prefix, options));
    },
    count: (prefix) => store.count(prefix),
    write: (key, decide) => store.write(key, decide),
    watch: (options) => store.watch(options),
    compact: (to) => store.compact(to),
    fork: () => store.fork(),
    close: () => store.close(),
  };
}

/**
 * Runs a read, first refreshing any lazily updated objects. If the kind has a conversion webhook, the read is retried
 * until all of its objects are converted.
 */
export function runRead<T>(
  services: Services,
  kind: Kind,
  run: (services: Services) => T,
  namespace = "",
): T | Promise<T> {
  const refresh = services.lazyObjects?.refreshForRead(kind, namespace);
  if (refresh) return refresh.then(() => run(services));
  if (!usesConversionWebhook(kind)) return run(services);
  const snapshot = { ...services, store: snapshotStore(services.store) };
  return retryWhilePending(() => run(snapshot), services.waitExternal);
}

/**
 * Reads one object, bypassing the conversion cache, so that a change in the webhook's behaviour shows immediately.
 * Upstream likewise bypasses its cache for gets and deletes. Source: apiserver pkg/storage/cacher/delegator.go Get.
 */
export function runUncachedRead<T>(
  services: Services,
  { kind, namespace, name }: RequestTarget,
  run: (services: Services) => T,
): T | Promise<T> {
  if (!usesConversionWebhook(kind)) return runRead(services, kind, run, namespace);
  const entry = services.store.get(storageKey(kind, namespace, name));
  return entry ? convertUncached(entry, kind).then(() => runRead(services, kind, run)) : run(services);
}
