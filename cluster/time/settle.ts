/**
 * Advances a manual clock. Normally the clock steps from timer to timer, and waits for the cluster to be idle after
 * each. When nothing has changed for a while, the clock jumps over periodic timers such as lease renewals
 * (`clock.leap()`). The jump ends at the next timer that some work is waiting for (`clock.wanted()`), or at
 * which a pod continues its endless work (`clock.background`).
 */

import { setTimeout as sleep } from "node:timers/promises";
import { BUDGETS } from "../../api/machinery/budgets.js";
import { assertMilliseconds, LATEST_TIME, type ManualClock, refuseAdvance } from "../../client/clock/clock.js";
import { REACTION_POLL_MS } from "../../client/component/outside-clients.js";
import type { ActivityTracker } from "../../client/component/types.js";
import { createLimiter } from "../../client/helpers/limiter.js";
import { badRequest } from "../../server/errors.js";
import { assertClientWaits, clusterStoppedError } from "../lifecycle/lifecycle.js";

/** The result of `cluster.time.settle`. */
interface SettleResult {
  /** How far the clock advanced, in milliseconds. */
  readonly movedMs: number;
  /**
   * True if work was still scheduled when the time limit was reached, such as an endless back-off or a later deadline.
   */
  readonly pending: boolean;
}

/** Advances a cluster's clock. Concurrent calls run one at a time, in order. */
export interface ManualTime {
  /** Returns the cluster's time in milliseconds since the epoch. */
  now(): number;
  /**
   * Advances the clock by `ms`, one timer at a time. After each timer, it waits until the control plane is idle. It
   * refuses a date after the year 9999.
   */
  advance(ms: number): Promise<void>;
  /**
   * Advances the clock until the cluster has no queued work or pending timers. Recurring work (leases, resyncs, CronJob
   * schedules) is ignored. It advances by at most `withinMs`, because a crashing container restarts forever.
   */
  settle(withinMs?: number): Promise<SettleResult>;
}

/** Once `signal` is aborted, a call leaves the clock at the time that it has reached, and rejects. */
export interface TimeControls extends ManualTime {
  advance(ms: number, signal?: AbortSignal): Promise<void>;
  settle(withinMs?: number, signal?: AbortSignal): Promise<SettleResult>;
  /**
   * For `wait` and `check`. Like `advance`, but if an outside client is reacting, it stops early and pauses briefly. The
   * caller then looks at the cluster again.
   */
  advanceUnlessReacting(ms: number, signal?: AbortSignal): Promise<void>;
  /** Ends all calls. Resolves when the time that they have reached is saved. Nothing is saved later. */
  stop(): Promise<void>;
}

/** How far `settle` moves the clock by default: an hour. */
const SETTLE_WITHIN_MS = 3_600_000;

/**
 * The clock may jump once nothing but Leases and Events has changed for this long. By then, every periodic task has run
 * and found nothing to do.
 */
const UNCHANGED_MS = 20_000;
/**
 * A clock jump stops this far short of its target. The remaining timers fire one at a time, so that work triggered by
 * the jump can finish.
 */
const FINAL_STEPPING_MS = 120_000;

/**
 * Returns the time to which the clock may jump, skipping periodic timers. Returns undefined if the clock must step to
 * the next timer instead.
 */
export function nextLeapTarget(
  now: number,
  lastChangeAt: number,
  nextAwaitedTimer = Number.POSITIVE_INFINITY,
  until = Number.POSITIVE_INFINITY,
): number | undefined {
  const jumpTarget = Math.min(nextAwaitedTimer, until - FINAL_STEPPING_MS);
  const isUnchanged = now - lastChangeAt >= UNCHANGED_MS;
  const isWorthJumping = jumpTarget - now > UNCHANGED_MS;
  return isUnchanged && isWorthJumping ? jumpTarget : undefined;
}

/**
 * One call stops for at most this many background timers, so that an endless loop cannot make a long advance endless
 * too. `BUDGETS.advance` is for loops whose rounds are expensive.
 */
const MAX_WAKE_UPS = 20_000;

/** Decides whether one advance still stops for the background timers of pods. */
class WakeUpBudget {
  private wakeUps = 0;
  private tasks = 0;
  private firedCount: number;
  private tasksDone: number;

  constructor(
    private readonly timers: ManualClock["background"],
    private readonly activity: Pick<ActivityTracker, "tasksDone">,
  ) {
    this.tasksDone = activity.tasksDone;
    this.firedCount = timers?.firedCount() ?? 0;
  }

  private get isSpent(): boolean {
    return this.wakeUps > MAX_WAKE_UPS || this.tasks > BUDGETS.advance;
  }

  /** The time that the clock must not jump past. */
  nextStop(): number {
    return (this.isSpent ? undefined : this.timers?.next()) ?? Number.POSITIVE_INFINITY;
  }

  /** Accounts for one step of the clock. Returns whether it has woken a pod within the budget. */
  charge(): boolean {
    const count = (this.timers?.firedCount() ?? 0) - this.firedCount;
    const { tasksDone } = this.activity;
    this.firedCount += count;
    this.wakeUps += count;
    if (count > 0) this.tasks += tasksDone - this.tasksDone;
    this.tasksDone = tasksDone;
    return count > 0 && !this.isSpent;
  }
}

interface ManualTimeOptions {
  isClientReacting?(): boolean;
  /** Called with the new time after each call that moves the clock, before that call resolves. */
  onMoved?(now: number): Promise<void>;
  /**
   * Subscribes to the changes that a component may react to. If this callback is omitted, the clock never jumps over
   * periodic timers.
   */
  subscribeToChanges?(onChange: () => void): { stop(): void };
}

export function createManualTime(
  clock: ManualClock,
  activity: Pick<ActivityTracker, "whenIdle" | "tasksDone" | "maySkipRounds">,
  { onMoved = async () => {}, subscribeToChanges, isClientReacting }: ManualTimeOptions = {},
): TimeControls {
  const serialize = createLimiter();
  let isStopped = false;
  let isMoving = false;
  let saving: Promise<void> | undefined;

  /**
   * Moves the clock from timer to timer up to `until`, while `shouldContinue` returns true. If nothing has changed for
   * a while, the clock jumps over periodic timers.
   */
  const advanceUntil = async (until: number, shouldContinue: () => boolean): Promise<void> => {
    // Without `subscribeToChanges`, changes are not observed. The infinite time then prevents all jumps.
    let lastChangeAt = subscribeToChanges ? clock.now() : Number.POSITIVE_INFINITY;
    const watcher = subscribeToChanges?.(() => {
      lastChangeAt = clock.now();
      activity.maySkipRounds = false;
    });
    // A periodic task may react to what a program has done, as eviction does to the size of its files.
    let lastWakeUpAt = Number.NEGATIVE_INFINITY;

    try {
      await activity.whenIdle();
      const budget = new WakeUpBudget(clock.background, activity);
      while (shouldContinue()) {
        const nextTimerAt = clock.next();
        if (nextTimerAt === undefined || nextTimerAt > until) break;
        const nextStop = Math.min(clock.wanted() ?? Number.POSITIVE_INFINITY, budget.nextStop());
        const jumpTarget = nextLeapTarget(clock.now(), Math.max(lastChangeAt, lastWakeUpAt), nextStop, until);
        // The clock would jump here, if no pod had woken up.
        activity.maySkipRounds =
          jumpTarget === undefined && nextLeapTarget(clock.now(), lastChangeAt, clock.wanted(), until) !== undefined;
        if (jumpTarget === undefined) clock.advance(nextTimerAt - clock.now());
        else await clock.leap(jumpTarget, () => activity.whenIdle());
        await activity.whenIdle();
        if (budget.charge()) lastWakeUpAt = clock.now();
      }
    } finally {
      activity.maySkipRounds = false;
      watcher?.stop();
    }
  };

  const assertWanted = (signal: AbortSignal | undefined): void => {
    if (isStopped) throw clusterStoppedError();
    assertClientWaits(signal);
  };

  /** Runs one call in its turn. An interrupted call saves its time too, because objects already have that time. */
  const move = <T>(signal: AbortSignal | undefined, work: (from: number) => Promise<T>): Promise<T> =>
    serialize(async () => {
      assertWanted(signal);
      const from = clock.now();
      isMoving = true;
      try {
        return await work(from);
      } finally {
        isMoving = false;
        if (!isStopped && clock.now() > from) {
          saving = onMoved(clock.now());
          await saving;
        }
      }
    });

  /** Resolves to whether `mustPause` has ended the advance early. */
  const advance = (ms: number, signal?: AbortSignal, mustPause?: () => boolean): Promise<boolean> =>
    move(signal, async (from) => {
      assertMilliseconds("time.advance", ms);
      const refusal = refuseAdvance(from, ms);
      if (refusal) throw badRequest(refusal);
      let isPaused = false;
      await advanceUntil(from + ms, () => {
        assertWanted(signal);
        isPaused = mustPause?.() === true;
        return !isPaused;
      });
      if (isPaused) return true;
      clock.advance(from + ms - clock.now());
      await activity.whenIdle();
      return false;
    });

  return {
    now: () => clock.now(),
    advance: async (ms, signal) => void (await advance(ms, signal)),
    async advanceUnlessReacting(ms, signal) {
      if (await advance(ms, signal, isClientReacting)) await sleep(REACTION_POLL_MS, undefined, { ref: false });
    },
    settle: (withinMs = SETTLE_WITHIN_MS, signal = undefined) =>
      move(signal, async (from) => {
        assertMilliseconds("time.settle", withinMs);
        await advanceUntil(Math.min(from + withinMs, LATEST_TIME), () => {
          assertWanted(signal);
          return clock.pending;
        });
        return { movedMs: clock.now() - from, pending: clock.pending };
      }),
    async stop() {
      isStopped = true;
      // A full disk must not fail the cluster's stop.
      await (isMoving ? onMoved(clock.now()) : saving)?.catch(() => {});
    },
  };
}
