/** Wraps reads so that they wait for conversion webhooks where needed. */
import { type Kind, storageKey, usesConversionWebhook } from "../../api/kinds/kind.js";
import type { KeyValue, ListResult, Store, StoreListOptions } from "../../storage/store.js";
import { retryWhilePending } from "./deciding.js";
import { convertUncached } from "./objects.js";
import type { RequestTarget, Services } from "./types.js";

/** Pins a store's state at the first read, so that it stays consistent while waiting for a webhook. */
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
      const result = lists.get(cacheKey) ?? store.list(prefix, options);
      lists.set(cacheKey, result);
      return result;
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
export function read<T>(
  services: Services,
  kind: Kind,
  run: (services: Services) => T,
  namespace = "",
): T | Promise<T> {
  const refresh = services.lazyObjects?.read(kind, namespace);
  if (refresh) return refresh.then(() => run(services));
  if (!usesConversionWebhook(kind)) return run(services);
  const snapshot = { ...services, store: snapshotStore(services.store) };
  return retryWhilePending(() => run(snapshot), services.waitExternal);
}

/**
 * Reads one object, bypassing the conversion cache. Upstream also reads from etcd for gets and deletes, so webhook
 * changes show immediately. Source: apiserver pkg/storage/cacher/delegator.go Get.
 */
export function readOne<T>(
  services: Services,
  { kind, namespace, name }: RequestTarget,
  run: (services: Services) => T,
): T | Promise<T> {
  if (!usesConversionWebhook(kind)) return read(services, kind, run, namespace);
  const entry = services.store.get(storageKey(kind, namespace, name));
  return entry ? convertUncached(entry, kind).then(() => read(services, kind, run)) : run(services);
}
