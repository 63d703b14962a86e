import { type Kind, storagePrefix } from "../../../api/kinds/kind.js";
import type { Store } from "../../../storage/store.js";

/**
 * Caches a value that is computed from all objects of some kinds. The store reports changes in the turn of the commit,
 * so the next request gets a new value. The watch starts with the first call.
 */
export function cacheUntilChange<T>(store: Store, kinds: readonly Kind[], compute: () => T): () => T {
  let cached: { readonly value: T } | undefined;
  let isWatching = false;
  return () => {
    if (cached) return cached.value;
    if (!isWatching) {
      isWatching = true;
      for (const kind of kinds)
        store.watch({
          prefix: storagePrefix(kind),
          after: store.revision,
          onEvents() {
            cached = undefined;
          },
        });
    }
    cached = { value: compute() };
    return cached.value;
  };
}
