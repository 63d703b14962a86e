import { type Kind, storagePrefix } from "../../../api/kinds/kind.js";
import type { Store } from "../../../storage/store.js";

/**
 * Caches a computed value until an object of these kinds changes. Invalidation is synchronous with the commit. The
 * watch starts on first use.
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
          afterRevision: store.revision,
          onEvents() {
            cached = undefined;
          },
        });
    }
    cached = { value: compute() };
    return cached.value;
  };
}
