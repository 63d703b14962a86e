/** Advances the cluster's time automatically. docs/clock.md describes it for users. */

import { OUTSIDE_CLIENT_WAIT_MS, type OutsideClients } from "../../../client/component/outside-clients.js";
import type { ActivityTracker } from "../../../client/component/types.js";
import { MAX_TIMER_MS } from "../../../client/helpers/time.js";
import type { Store } from "../../../storage/index.js";
import { watchRelevantChanges } from "../changes.js";
import type { SkippingClock } from "./clock.js";
import { delayBeforeSkip, type SkipState } from "./delay.js";

interface SkippingOptions {
  readonly clock: SkippingClock;
  readonly activity: Pick<ActivityTracker, "whenIdle" | "whenIdleWithin">;
  readonly outsideClients: OutsideClients;
  readonly store: Pick<Store, "watch" | "revision">;
  /** Whether something that runs in real time, such as a local process, keeps the clock from skipping. */
  readonly isHeld?: () => boolean;
  /** Persists the new time before any timer fires at that time. */
  readonly persistTime?: (now: number) => Promise<void>;
  /** Called if `persistTime` fails. The clock still skips. */
  onError(error: unknown): void;
}

const HELD_POLL_MS = 200;

async function waitForTimerWork(activity: SkippingOptions["activity"]): Promise<void> {
  await activity.whenIdleWithin({ outsideMs: OUTSIDE_CLIENT_WAIT_MS.responseBetweenTimers });
}

/** A sleep that can be ended early. It does not keep the process alive. */
class InterruptibleSleep {
  private timer: NodeJS.Timeout | undefined;
  private resolveSleep: (() => void) | undefined;

  /** Sleeps for `ms`, which may be infinite, or until `wake` is called. */
  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => {
      this.resolveSleep = resolve;
      if (Number.isFinite(ms)) this.timer = setTimeout(() => this.wake(), Math.min(ms, MAX_TIMER_MS)).unref();
    });
  }

  wake(): void {
    if (!this.resolveSleep) return;
    clearTimeout(this.timer);
    this.resolveSleep();
    this.resolveSleep = undefined;
  }
}

/**
 * Whenever the cluster is idle, makes the clock skip to the next timer that some work is waiting for
 * (`clock.wanted()`).
 */
export function startSkipping({
  clock,
  activity,
  outsideClients,
  store,
  isHeld,
  persistTime,
  onError,
}: SkippingOptions): {
  stop(): Promise<void>;
} {
  let stopped = false;
  let saving: Promise<void> | undefined;
  let lastChangeAt = 0;
  let lastSkipAt = 0;
  /** How many times the clock has skipped since the last client request. */
  let skipCount = 0;
  const sleeper = new InterruptibleSleep();
  const { clientTracker } = clock;
  const watcher = watchRelevantChanges(store, () => {
    lastChangeAt = performance.now();
  });
  clock.onChange(() => sleeper.wake());

  const currentState = (): SkipState => ({
    now: performance.now(),
    nextTimerInMs: (clock.wanted() ?? Number.POSITIVE_INFINITY) - clock.now(),
    hasBusyClient: outsideClients.isReacting() || clientTracker.hasPendingRequests,
    hasConnections: clientTracker.hasConnections,
    lastRequestAt: clientTracker.lastRequestAt,
    lastChangeAt,
    lastSkipAt,
    skipCount,
  });

  const run = async (): Promise<void> => {
    for (;;) {
      await activity.whenIdle();
      if (stopped) return;
      const pause = isHeld?.() ? HELD_POLL_MS : delayBeforeSkip(currentState());
      if (pause > 0) {
        await sleeper.sleep(pause);
        continue;
      }

      const targetTime = clock.wanted() as number;
      saving = persistTime?.(targetTime).catch(onError);
      await saving;
      if (stopped) return;
      if (outsideClients.isReacting()) continue;

      const hadRequestSinceLastSkip = clientTracker.lastRequestAt > lastSkipAt;
      skipCount = hadRequestSinceLastSkip ? 1 : skipCount + 1;
      lastSkipAt = performance.now();
      await clock.leap(targetTime, () => waitForTimerWork(activity));
    }
  };
  void run();

  return {
    async stop() {
      stopped = true;
      watcher.stop();
      clock.stop();
      sleeper.wake();
      await saving;
    },
  };
}
