import type { ActivityTracker } from "./types.js";

interface Deferred {
  readonly run: () => void;
  readonly timer: NodeJS.Timeout;
}

/**
 * Creates a counter of work in progress. `onWait` runs when a caller starts waiting for idleness, and may start more
 * work.
 */
export function createActivity(onWait: () => unknown = () => {}): ActivityTracker {
  let count = 0;
  let waiting: (() => void)[] = [];
  let checking = false;
  const deferred = new Set<Deferred>();
  let releasing = false;
  // Wakes the waiters if the count is still zero one event loop turn later. The delay lets informer handlers and
  // promises start follow-up work.
  const scheduleIdleCheck = (): void => {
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
  // Runs the deferred tasks once no other work remains. Each deferred task has called `begin` and so holds one count:
  // `count > deferred.size` means that other work is still running.
  const releaseDeferred = (): void => {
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
      if (count === 0) scheduleIdleCheck();
      else releaseDeferred();
    },
    defer(run, withinMs) {
      const timer = setTimeout(() => {
        if (deferred.delete(entry)) run();
      }, withinMs);
      const entry: Deferred = { run, timer };
      deferred.add(entry);
      releaseDeferred();
    },
    get busy() {
      return count > 0;
    },
    idle() {
      onWait();
      return new Promise((resolve) => {
        waiting.push(resolve);
        if (count === 0) scheduleIdleCheck();
      });
    },
  };
}
