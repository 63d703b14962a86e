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
  let idleWaiters: (() => void)[] = [];
  let isIdleCheckScheduled = false;
  const deferred = new Set<Deferred>();
  let isReleaseScheduled = false;

  // Each deferred task has called `begin`, and so accounts for one unit of `count`.
  const hasOtherWork = (): boolean => count > deferred.size;

  // Wakes the waiters if the count is still zero one event loop turn later. The delay lets informer handlers and
  // promises start follow-up work.
  const scheduleIdleCheck = (): void => {
    if (isIdleCheckScheduled || idleWaiters.length === 0) return;
    isIdleCheckScheduled = true;
    setImmediate(() => {
      isIdleCheckScheduled = false;
      if (count > 0) return;
      const wake = idleWaiters;
      idleWaiters = [];
      for (const resolve of wake) resolve();
    });
  };

  // Runs the deferred tasks once no other work remains.
  const releaseDeferred = (): void => {
    if (isReleaseScheduled || deferred.size === 0 || hasOtherWork()) return;
    isReleaseScheduled = true;
    // wait one event loop turn, so that pending handlers and promises can start their work
    setImmediate(() => {
      isReleaseScheduled = false;
      if (hasOtherWork()) return;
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
        const wasWaiting = deferred.delete(entry);
        if (wasWaiting) run();
      }, withinMs);
      const entry: Deferred = { run, timer };
      deferred.add(entry);
      releaseDeferred();
    },
    get isBusy() {
      return count > 0;
    },
    whenIdle() {
      onWait();
      return new Promise((resolve) => {
        idleWaiters.push(resolve);
        if (count === 0) scheduleIdleCheck();
      });
    },
  };
}
