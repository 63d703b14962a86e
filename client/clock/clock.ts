import TinyQueue from "tinyqueue";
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

/** Has the earliest timer at the top. Cancelled timers are removed lazily, when they reach the top. */
class ManualTimerHeap extends TinyQueue<ManualTimer> {
  private readonly cancelled = new WeakSet<ManualTimer>();

  constructor() {
    super([], (a, b) => a.due - b.due || a.order - b.order);
  }

  cancel(timer: ManualTimer): void {
    this.cancelled.add(timer);
  }

  override peek(): ManualTimer | undefined {
    for (let top = super.peek(); top && this.cancelled.has(top); top = super.peek()) this.pop();
    return super.peek();
  }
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
  /** When the next `"background"` timer is due, and how many of them have fired. */
  readonly background?: { next(): number | undefined; firedCount(): number };
}

function earliestDue(...groups: readonly ReadonlySet<ManualTimer>[]): number | undefined {
  let earliest = Number.POSITIVE_INFINITY;
  for (const timers of groups) {
    for (const { due } of timers) if (due < earliest) earliest = due;
  }
  return earliest === Number.POSITIVE_INFINITY ? undefined : earliest;
}

/** Throws unless `ms` is a finite number. Any other value would corrupt the clock's time. */
export function assertMilliseconds(call: string, ms: unknown): void {
  if (Number.isFinite(ms)) return;
  const given = typeof ms === "string" ? JSON.stringify(ms) : String(ms);
  throw new TypeError(`${call} takes milliseconds, such as 3_600_000 for an hour, not ${given}`);
}

/** The end of the year 9999. RFC 3339, the format of the API's timestamps, has no later date. */
export const LATEST_TIME = Date.UTC(10_000, 0) - 1;

/** Returns why a clock cannot advance by `ms`, or undefined if it can. */
export const refuseAdvance = (now: number, ms: number): string | undefined =>
  ms > 0 && now + ms > LATEST_TIME ? "the clock cannot advance past the year 9999" : undefined;

/** Creates a manual clock that starts at `start`, in milliseconds since the epoch. */
export function manualClock(start: number): ManualClock {
  let now = start;
  let nextOrder = 0;
  const heap = new ManualTimerHeap();
  /** Timers that do not repeat. */
  const oneShotTimers = new Set<ManualTimer>();
  /** Recurring timers that were set as `"scheduled"`. */
  const scheduledTimers = new Set<ManualTimer>();
  const backgroundTimers = new Set<ManualTimer>();
  let firedBackgroundCount = 0;
  const untrack = (timer: ManualTimer): void => {
    oneShotTimers.delete(timer);
    scheduledTimers.delete(timer);
    backgroundTimers.delete(timer);
  };
  const assertReachable = (ms: number): void => {
    const refusal = refuseAdvance(now, ms);
    if (refusal) throw new RangeError(refusal);
  };
  /** Removes and returns the earliest timer, if it is due by `time`. */
  const takeDue = (time: number): ManualTimer | undefined => {
    const earliest = heap.peek();
    const isDue = earliest !== undefined && earliest.due <= time;
    if (!isDue) return undefined;
    heap.pop();
    if (backgroundTimers.has(earliest)) firedBackgroundCount++;
    untrack(earliest);
    return earliest;
  };

  return {
    now: () => now,
    setTimeout(run, ms, repeats): Timer {
      const timer: ManualTimer = { due: now + Math.max(ms, 0), order: nextOrder++, run };
      if (!repeats) oneShotTimers.add(timer);
      else if (repeats === "scheduled") scheduledTimers.add(timer);
      else if (repeats === "background") backgroundTimers.add(timer);
      heap.push(timer);
      return timer;
    },
    clearTimeout(timer) {
      if (!timer) return;
      heap.cancel(timer as ManualTimer);
      untrack(timer as ManualTimer);
    },
    advance(ms) {
      assertMilliseconds("clock.advance", ms);
      assertReachable(ms);
      const until = now + Math.max(ms, 0);
      for (let timer = takeDue(until); timer; timer = takeDue(until)) {
        now = Math.max(now, timer.due);
        timer.run();
      }
      now = until;
    },
    async leap(to, rest) {
      assertMilliseconds("clock.leap", to);
      assertReachable(to - now);
      now = Math.max(now, to);
      for (let timer = takeDue(to); timer; timer = takeDue(to)) {
        timer.run();
        await rest();
      }
    },
    next: () => heap.peek()?.due,
    get pending() {
      return oneShotTimers.size > 0;
    },
    wanted: () => earliestDue(oneShotTimers, scheduledTimers),
    background: { next: () => earliestDue(backgroundTimers), firedCount: () => firedBackgroundCount },
  };
}

/** True of a manual clock, and of a skipping clock. */
export const canAdvance = (clock: Clock): clock is ManualClock => "advance" in clock;
