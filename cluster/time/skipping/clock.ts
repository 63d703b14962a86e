import {
  assertMilliseconds,
  canAdvance,
  LATEST_TIME,
  type ManualClock,
  manualClock,
} from "../../../client/clock/clock.js";
import { steadyClock } from "../../../client/clock/steady-clock.js";
import type { Clock, Timer } from "../../../client/component/types.js";
import { type ClientTracker, createClientTracker } from "./client-tracker.js";

/** A clock that runs in real time, but can jump forward to skip a wait. */
export interface SkippingClock extends ManualClock {
  /** Tracks the activity of API clients, which decides when time may be skipped. */
  readonly clientTracker: ClientTracker;
  /** Calls the listener when a timer is set that may be skipped to, and when a client's request begins or ends. */
  onChange(listener: () => void): void;
  stop(): void;
}

export const isSkipping = (clock: object): clock is SkippingClock => "clientTracker" in clock;

/** Whether the clock advances only manually. */
export const isManualClock = (clock: Clock): clock is ManualClock => canAdvance(clock) && !isSkipping(clock);

/** Creates a skipping clock that begins at `start`, in epoch milliseconds. */
export function skippingClock(start: number): SkippingClock {
  const realClock = steadyClock();
  // A manual clock stores the timers. It lags behind `now()`, and catches up whenever a timer is due.
  const timers = manualClock(start);
  /** How far this clock is ahead of real time. */
  let offsetMs = start - realClock.now();
  /** The number of jumps in progress. It can exceed 1, because `advance` may be called during a skip. */
  let activeJumps = 0;
  let stopped = false;
  let notifyChange = (): void => {};
  /** The real timer that fires when this clock's next timer is due. */
  let wakeUp: { readonly due: number; readonly timer: Timer } | undefined;

  const now = (): number => Math.max(timers.now(), Math.min(realClock.now() + offsetMs, LATEST_TIME));
  const runDueTimers = (): void => {
    wakeUp = undefined;
    if (activeJumps > 0) return;
    timers.advance(now() - timers.now());
    scheduleWakeUp();
  };
  /** Sets a real timer for this clock's next timer. */
  const scheduleWakeUp = (): void => {
    const due = timers.next();
    if (stopped || due === undefined) return;
    const wakesUpInTime = wakeUp !== undefined && wakeUp.due <= due;
    if (wakesUpInTime) return;
    realClock.clearTimeout(wakeUp?.timer);
    wakeUp = { due, timer: realClock.setTimeout(runDueTimers, due - now()) };
  };
  const rescheduleWakeUp = (): void => {
    realClock.clearTimeout(wakeUp?.timer);
    wakeUp = undefined;
    scheduleWakeUp();
  };

  return {
    now,
    setTimeout(run, ms, repeats) {
      // `timers` counts the delay from its own time, so add the amount by which it lags behind.
      const timer = timers.setTimeout(run, Math.max(ms, 0) + now() - timers.now(), repeats);
      scheduleWakeUp();
      if (!repeats || repeats === "scheduled") notifyChange();
      return timer;
    },
    clearTimeout: (timer) => timers.clearTimeout(timer),
    advance(ms) {
      assertMilliseconds("clock.advance", ms);
      const until = now() + Math.max(ms, 0);
      timers.advance(until - timers.now());
      offsetMs = Math.max(offsetMs, until - realClock.now());
      rescheduleWakeUp();
    },
    async leap(to, waitForIdle) {
      assertMilliseconds("clock.leap", to);
      activeJumps++;
      offsetMs = Math.max(offsetMs, to - realClock.now());
      for (let due = timers.next(); !stopped && due !== undefined && due <= to; due = timers.next()) {
        timers.advance(due - timers.now());
        await waitForIdle();
      }
      activeJumps--;
      rescheduleWakeUp();
    },
    next: () => timers.next(),
    wanted() {
      const due = timers.wanted();
      // A later timer never fires, so nothing may skip to it.
      return due !== undefined && due <= LATEST_TIME ? due : undefined;
    },
    background: timers.background,
    get pending() {
      return timers.pending;
    },
    clientTracker: createClientTracker(() => notifyChange()),
    onChange(listener) {
      notifyChange = listener;
    },
    stop() {
      stopped = true;
      realClock.clearTimeout(wakeUp?.timer);
    },
  };
}
