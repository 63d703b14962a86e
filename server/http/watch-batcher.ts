/**
 * Holds the events of many watches during a burst of writes, so that each watch gets several commits in one write to
 * its socket. Each watch has its own connection, so those writes would otherwise cost more than the commits.
 */
import type { WatchOutput } from "./watch-output.js";

/** With fewer watches, there is too little to save. */
const MIN_WATCHES = 8;
/** A write to a socket takes about a tenth of this, so that is the share of the time that sending may take. */
const HOLD_MS_PER_WATCH = 1;
const MAX_HOLD_MS = 50;

export class WatchBatcher {
  readonly #hasQueuedWrites: () => boolean;
  readonly #flushes = new Set<() => void>();

  constructor(hasQueuedWrites: () => boolean) {
    this.#hasQueuedWrites = hasQueuedWrites;
  }

  /** Returns an output whose events are sent at the latest in the first turn that has nothing to commit. */
  wrap(output: WatchOutput): WatchOutput {
    let held: Buffer[] = [];
    let heldBytes = 0;
    const flush = (onSent?: () => void): void => {
      if (held.length > 0) output.send(held, onSent);
      held = [];
      heldBytes = 0;
    };
    return {
      begin: (mediaType) => output.begin(mediaType),
      send: (events, onSent) => {
        held.push(...events);
        // A commit with several events is the sign of a burst, so a single write's event is not held.
        if (onSent || held.length === 1) return flush(onSent);
        for (const event of events) heldBytes += event.length;
        this.#hold(flush);
      },
      get bufferedBytes() {
        return output.bufferedBytes + heldBytes;
      },
      end() {
        flush();
        output.end();
      },
      onClose: (run) => output.onClose(run),
    };
  }

  #hold(flush: () => void): void {
    // The microtask runs when all watches have heard of the commit, and before its writers get their responses.
    if (this.#flushes.size === 0) queueMicrotask(() => this.#scheduleFlush());
    this.#flushes.add(flush);
  }

  #scheduleFlush(): void {
    const watches = this.#flushes.size;
    const until = performance.now() + Math.min(watches * HOLD_MS_PER_WATCH, MAX_HOLD_MS);
    // This runs after a turn's requests have been read, and before they are committed.
    const check = (): void => {
      if (this.#hasQueuedWrites() && performance.now() < until) setImmediate(check);
      else this.#flushAll();
    };
    if (watches < MIN_WATCHES) this.#flushAll();
    else setImmediate(check);
  }

  #flushAll(): void {
    for (const flush of this.#flushes) flush();
    this.#flushes.clear();
  }
}
