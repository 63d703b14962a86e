/** Advances a manual clock, or keeps a skipping one at full speed, for as long as a `wait` lasts. */
import { setTimeout as sleep } from "node:timers/promises";
import type { ManualClock } from "../../../client/clock/clock.js";
import { REACTION_POLL_MS } from "../../../client/component/outside-clients.js";
import { isSkipping, type SkippingClock } from "../../time/skipping/clock.js";
import type { CallContext } from "../context/call-context.js";

/** How far a wait may advance a manual clock, or hurry a skipping one. The same limit as for `settle`. */
export const MAX_ADVANCE_MS = 3_600_000;
const REAL_TIME_STEP_MS = 50;

export class WaitClock {
  private readonly until: number;
  private readonly ignoredEventsBefore: number;
  private hasRunOutOfTimers = false;

  constructor(private readonly context: CallContext) {
    this.until = context.clock.now() + MAX_ADVANCE_MS;
    this.ignoredEventsBefore = context.outsideClients.ignoredEventCount;
  }

  /** Goes from timer to timer. Real processes start and pass their probes in real time, so with them it goes no faster. */
  async run(awaitsProcess: boolean, isFinished: () => Promise<boolean>): Promise<void> {
    const { clock, manualTime, hasMappedProcesses, signal } = this.context;
    if (isSkipping(clock) && !awaitsProcess) return this.keepSkipping(clock, isFinished);
    if (!manualTime) return;
    await manualTime.advance(0);
    while (!(await isFinished())) {
      const nextTimerAt = this.nextTimerAt ?? Number.POSITIVE_INFINITY;
      const followsRealTime = awaitsProcess || hasMappedProcesses();
      this.hasRunOutOfTimers = !followsRealTime && nextTimerAt > this.until;
      if (followsRealTime) await manualTime.advance(REAL_TIME_STEP_MS).then(() => sleep(REAL_TIME_STEP_MS));
      // A client may yet cause a timer.
      else if (this.hasRunOutOfTimers) await sleep(REACTION_POLL_MS, undefined, { ref: false });
      else await manualTime.advanceUnlessReacting(Math.max(0, nextTimerAt - clock.now()), signal);
    }
  }

  /** Says so if the clock may have overtaken a controller. */
  describeOvertaking(): string[] {
    const { manualTime, outsideClients } = this.context;
    return manualTime && outsideClients.ignoredEventCount > this.ignoredEventsBefore
      ? ["the clock stopped waiting for a client that watched, but had never written"]
      : [];
  }

  /** Says so if a controller's long work keeps a manual clock from moving. */
  describeHold(): string[] {
    const { manualTime, outsideClients } = this.context;
    return manualTime && outsideClients.isProlongedByProgress
      ? ["the clock was still waiting for a client that kept making progress"]
      : [];
  }

  /** Says why more real time would not have changed anything, or returns undefined if it might have. */
  explainStandstill(): string | undefined {
    const { activity, outsideClients, hasUncountedWork } = this.context;
    if (!this.hasRunOutOfTimers || activity.isBusy || outsideClients.isReacting() || hasUncountedWork())
      return undefined;
    if (this.nextTimerAt !== undefined)
      return "a wait advances a manual clock by an hour at most, and the next timer is due later than that";
    return outsideClients.hasWatches
      ? undefined
      : "the manual clock has no timer to advance to, apart from those of long-running pods, and no client is watching the cluster";
  }

  /** Skips slow down in a cluster that nobody uses, and a wait sends no requests. */
  private async keepSkipping(clock: SkippingClock, isFinished: () => Promise<boolean>): Promise<void> {
    while (!(await isFinished()) && clock.now() < this.until) {
      clock.clientTracker.noteRequest();
      await sleep(REAL_TIME_STEP_MS, undefined, { ref: false });
    }
  }

  private get nextTimerAt(): number | undefined {
    return (this.context.clock as ManualClock).wanted();
  }
}
