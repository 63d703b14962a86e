import type { RevisionMark, Store } from "./store.js";

/** The parts of a clock that compaction uses. */
export interface CompactionClock {
  now(): number;
  setTimeout(callback: () => void, milliseconds: number, periodic?: "periodic"): unknown;
  clearTimeout(handle: unknown): void;
}

export interface CompactionOptions {
  readonly clock: CompactionClock;
  /**
   * The interval between compactions, or 0 to disable them. Defaults to 5 minutes, like kube-apiserver's
   * --etcd-compaction-interval.
   */
  readonly everyMs?: number;
  /** Called while the history up to this revision can still be read. */
  beforeCompaction?(revision: number): void;
  /** Called when a compaction fails. Later compactions still run. */
  onError?(error: unknown): void;
}

export interface Compaction {
  stop(): void;
}

/** kube-apiserver writes this key at each compaction. mockube does so only if needed, so an idle store stays unchanged. */
const REVISION_KEY = "compact_rev_key";
const recordRevision = (revision: number) => ({ action: "put", encode: () => ({ bytes: String(revision) }) }) as const;

const FIVE_MINUTES = 5 * 60 * 1000;
/** When a large store is opened, it keeps only as much history as clients need to resume their watches. */
const LARGE_STORE = { minBytes: 16 * 1024 * 1024, historyMs: 60_000 };

/**
 * Compacts at intervals, as kube-apiserver does with etcd (k8s.io/apiserver/pkg/storage/etcd3/compact.go). Each run
 * compacts to the revision that the previous run saw, so history covers the last five to ten minutes. A store on
 * disk saves that revision, so that it is compacted even if no process lives for a whole interval.
 */
export function startCompaction(
  store: Store,
  { clock, everyMs = FIVE_MINUTES, beforeCompaction, onError }: CompactionOptions,
): Compaction {
  if (everyMs <= 0) return { stop() {} };
  const { savedHistory } = store;
  let mark = savedHistory?.readMark();
  let timer: unknown;
  let stopped = false;

  const compact = (revision: number): void => {
    const report = (error: unknown): void => {
      if (!stopped) onError?.(error);
    };
    try {
      beforeCompaction?.(revision);
    } catch (error) {
      report(error);
    }
    store.compact(revision).catch(report);
  };
  const setMark = (next: RevisionMark): void => {
    mark = next;
    try {
      if (!store.findLoss?.()) savedHistory?.writeMark(next);
    } catch {
      // On a full disk, the previous mark stays. It is still true.
    }
  };
  const updateMark = (): void => {
    if (!stopped && mark?.revision !== store.revision) setMark({ revision: store.revision, time: clock.now() });
  };
  const tick = (): void => {
    // Schedule the next run first, so that slow compactions cause no drift.
    timer = clock.setTimeout(tick, everyMs, "periodic");
    if (mark) compact(mark.revision);
    // The latest revision is always readable, so its continue tokens expire only once there is another.
    if (store.pagedRevision !== store.revision) updateMark();
    else void store.write(REVISION_KEY, () => recordRevision(store.revision)).then(updateMark, updateMark);
  };

  // A mark is in the future if the clock was set back.
  if (savedHistory && (!mark || mark.time > clock.now())) setMark({ revision: store.revision, time: clock.now() });
  const isLarge = (savedHistory?.usedBytes() ?? 0) > LARGE_STORE.minBytes;
  const ageMs = mark ? clock.now() - mark.time : 0;
  const delayMs = isLarge && ageMs >= LARGE_STORE.historyMs ? 0 : everyMs - ageMs;
  if (delayMs > 0) timer = clock.setTimeout(tick, delayMs, "periodic");
  else tick();
  return {
    stop() {
      stopped = true;
      clock.clearTimeout(timer);
    },
  };
}
