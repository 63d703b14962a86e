import type { ActivityTracker } from "./types.js";

interface Deferred {
  readonly run: () => void;
  readonly timer: NodeJS.Timeout;
}

/**
 * A counter of work in progress. `onWait` is called when a caller starts to wait, and may start work that the caller
 * then waits for.
 */
export function createActivity(onWait: () => unknown = () => {}): ActivityTracker {
  let count = 0;
  let waiting: (() => void)[] = [];
  let checking = false;
  const deferred = new Set<Deferred>();
  let releasing = false;
  // Checks one turn later: the work that just ended may have caused more through an informer's handler or a promise.
  const check = (): void => {
    if (checking || waiting.length === 0) return;
    checking = true;
    setImmediate(() => {
      checking = false;
      if (count > 0) return;
      const wake = waiting;
      waiting = [];
      for (const resolve of wake) resolve();
    });
  };
  const release = (): void => {
    if (releasing || deferred.size === 0 || count > deferred.size) return;
    releasing = true;
    // wait one event loop turn, so that pending handlers and promises can start their work
    setImmediate(() => {
      releasing = false;
      if (count > deferred.size) return;
      const due = [...deferred];
      deferred.clear();
      for (const { run, timer } of due) {
        clearTimeout(timer);
        run();
      }
    });
  };
  return {
    begin() {
      count++;
    },
    end() {
      count--;
      if (count === 0) check();
      else release();
    },
    defer(run, withinMs) {
      const timer = setTimeout(() => {
        if (deferred.delete(entry)) run();
      }, withinMs);
      const entry: Deferred = { run, timer };
      deferred.add(entry);
      release();
    },
    get busy() {
      return count > 0;
    },
    idle() {
      onWait();
      return new Promise((resolve) => {
        waiting.push(resolve);
        if (count === 0) check();
      });
    },
  };
}
