import {
  FutureRevisionError,
  type ListResult,
  type Store,
  type StoreListOptions,
  type Watcher,
} from "../../storage/store.js";

/** A store whose reads stay at one revision. */
interface StaleStore extends Store {
  /** Resumes the paused watches and replays missed events. Throws CompactedError if those events are gone. */
  resume(): void;
}

/**
 * Creates a view of the store whose reads and watches are frozen at `revision`. If that revision is compacted, the
 * oldest available one is used. Writes go to the current state.
 */
export function createStaleStore(store: Store, revision: number): StaleStore {
  const pausedWatches = new Set<() => void>();
  const staleRevision = (): number => Math.max(revision, store.compacted);
  const list = (prefix: string, options: StoreListOptions = {}): ListResult => {
    const at = options.at ?? staleRevision();
    if (at > staleRevision()) throw new FutureRevisionError(at, staleRevision());
    return store.list(prefix, { ...options, at });
  };
  return {
    get revision() {
      return staleRevision();
    },
    get compacted() {
      return store.compacted;
    },
    get(key) {
      // Only `list` can read an old revision. If the key exists, it is the first entry with that prefix.
      const [first] = list(key, { limit: 1 }).entries;
      return first?.key === key ? first : undefined;
    },
    list,
    count: (prefix) => list(prefix).entries.length,
    write: (key, decide) => store.write(key, decide),
    watch(options) {
      let watcher: Watcher | undefined;
      const begin = (): void => {
        watcher = store.watch(options);
      };
      pausedWatches.add(begin);
      return {
        stop() {
          pausedWatches.delete(begin);
          watcher?.stop();
        },
      };
    },
    resume() {
      for (const begin of pausedWatches) {
        pausedWatches.delete(begin);
        begin();
      }
    },
    compact: (to) => store.compact(to),
    fork: () => store.fork(),
    close: () => store.close(),
  };
}
