import type { Store } from "./store.js";

/** The parts of a clock that compaction uses. */
export interface CompactionClock {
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
  /** Called when a compaction fails. Later compactions still run. */
  onError?(error: unknown): void;
}

export interface Compaction {
  stop(): void;
}

const FIVE_MINUTES = 5 * 60 * 1000;

/**
 * Compacts at intervals, as kube-apiserver does with etcd (k8s.io/apiserver/pkg/storage/etcd3/compact.go). Each run
 * compacts to the revision that the previous run saw, so history covers the last five to ten minutes.
 */
export function startCompaction(
  store: Store,
  { clock, everyMs = FIVE_MINUTES, onError }: CompactionOptions,
): Compaction {
  if (everyMs <= 0) return { stop() {} };
  let previousRevision: number | undefined;
  let timer: unknown;
  let stopped = false;
  const scheduleNext = () => {
    timer = clock.setTimeout(tick, everyMs, "periodic");
  };
  const tick = () => {
    const targetRevision = previousRevision;
    previousRevision = store.revision;
    // Schedule the next run first, so that slow compactions cause no drift.
    scheduleNext();
    if (targetRevision === undefined) return;
    store.compact(targetRevision).catch((error: unknown) => {
      if (!stopped) onError?.(error);
    });
  };
  scheduleNext();
  return {
    stop() {
      stopped = true;
      clock.clearTimeout(timer);
    },
  };
}
