import type { Clock, Timer } from "../component/types.js";

/** The maximum delay that setTimeout supports. Longer delays are split into several timers. */
const MAX_DELAY = 0x7fffffff;

interface RealTimer {
  handle?: NodeJS.Timeout;
}

/** The system clock. Its timers do not keep the process alive. */
export const systemClock: Clock = {
  now: () => Date.now(),
  setTimeout(run, ms) {
    const timer: RealTimer = {};
    const due = Date.now() + ms;
    const arm = (delay: number): void => {
      timer.handle = setTimeout(() => {
        const needsAnotherTimer = due - Date.now() > 0 && delay === MAX_DELAY;
        if (needsAnotherTimer) arm(Math.min(due - Date.now(), MAX_DELAY));
        else run();
      }, delay);
      timer.handle.unref();
    };
    arm(Math.min(Math.max(ms, 0), MAX_DELAY));
    return timer;
  },
  clearTimeout(timer) {
    if (timer) clearTimeout((timer as RealTimer).handle);
  },
};

interface ManualTimer {
  readonly due: number;
  /** A sequence number that breaks ties between timers with the same due time. */
  readonly order: number;
  readonly run: () => void;
}

/** A clock that moves only when you advance it. */
export interface ManualClock extends Clock {
  /**
   * Advances by `ms`. Timers fire in order, each seeing its own due time, including timers that are set along the way.
   */
  advance(ms: number): void;
  /**
   * Jumps to a time, like a machine waking from sleep. Each overdue timer fires once, in order, and `rest` is awaited
   * in between. Jumping a year therefore costs no more than jumping an hour.
   */
  leap(to: number, rest: () => Promise<void>): Promise<void>;
  /** Returns when the next timer is due, in milliseconds since the epoch, or `undefined` if no timer is set. */
  next(): number | undefined;
  /** True if a non-recurring timer is set, which means that work remains. */
  readonly pending: boolean;
  /** Returns when the next non-recurring or `"scheduled"` timer is due. */
  wanted(): number | undefined;
}

/** Creates a manual clock that starts at `start`, in milliseconds since the epoch. */
export function manualClock(start: number): ManualClock {
  let now = start;
  let nextOrder = 0;
  // A binary heap ordered by (due, order). Cancelled timers are removed lazily, when they reach the top.
  const heap: ManualTimer[] = [];
  const cancelled = new WeakSet<ManualTimer>();
  /** Timers that do not repeat. */
  const oneShotTimers = new Set<ManualTimer>();
  const scheduledTimers = new Set<ManualTimer>();
  const untrack = (timer: ManualTimer): void => {
    oneShotTimers.delete(timer);
    scheduledTimers.delete(timer);
  };
  const firesBefore = (a: ManualTimer, b: ManualTimer): boolean =>
    a.due < b.due || (a.due === b.due && a.order < b.order);
  const push = (timer: ManualTimer): void => {
    let i = heap.push(timer) - 1;
    for (let parent = (i - 1) >> 1; i > 0 && firesBefore(heap[i], heap[parent]); i = parent, parent = (i - 1) >> 1) {
      [heap[i], heap[parent]] = [heap[parent], heap[i]];
    }
  };
  const pop = (): void => {
    const last = heap.pop()!;
    if (heap.length === 0) return;
    heap[0] = last;
    for (let i = 0; ; ) {
      const left = 2 * i + 1;
      let smallest = i;
      if (left < heap.length && firesBefore(heap[left], heap[smallest])) smallest = left;
      if (left + 1 < heap.length && firesBefore(heap[left + 1], heap[smallest])) smallest = left + 1;
      if (smallest === i) return;
      [heap[i], heap[smallest]] = [heap[smallest], heap[i]];
      i = smallest;
    }
  };
  const peek = (): ManualTimer | undefined => {
    while (heap.length > 0 && cancelled.has(heap[0])) pop();
    return heap[0];
  };
  return {
    now: () => now,
    setTimeout(run, ms, repeats): Timer {
      const timer: ManualTimer = { due: now + Math.max(ms, 0), order: nextOrder++, run };
      if (!repeats) oneShotTimers.add(timer);
      else if (repeats === "scheduled") scheduledTimers.add(timer);
      push(timer);
      return timer;
    },
    clearTimeout(timer) {
      if (!timer) return;
      cancelled.add(timer as ManualTimer);
      untrack(timer as ManualTimer);
    },
    advance(ms) {
      const until = now + Math.max(ms, 0);
      for (let earliest = peek(); earliest && earliest.due <= until; earliest = peek()) {
        pop();
        untrack(earliest);
        now = Math.max(now, earliest.due);
        earliest.run();
      }
      now = until;
    },
    async leap(to, rest) {
      now = Math.max(now, to);
      for (let earliest = peek(); earliest && earliest.due <= to; earliest = peek()) {
        pop();
        untrack(earliest);
        earliest.run();
        await rest();
      }
    },
    next: () => peek()?.due,
    get pending() {
      return oneShotTimers.size > 0;
    },
    wanted() {
      let earliest = Number.POSITIVE_INFINITY;
      for (const timers of [oneShotTimers, scheduledTimers]) {
        for (const { due } of timers) if (due < earliest) earliest = due;
      }
      return earliest === Number.POSITIVE_INFINITY ? undefined : earliest;
    },
  };
}

export const isManual = (clock: Clock): clock is ManualClock => "advance" in clock;
