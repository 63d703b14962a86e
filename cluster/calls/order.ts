/**
 * Gives library calls a repeatable place among a cluster's own work, if the cluster has a manual clock. A call that
 * follows another at once begins at once. Any other call comes after a wait in real time, such as a file read or a
 * request from another process. The cluster could have got anywhere by then, so the call lets it finish first.
 */
import type { ActivityTracker } from "../../client/component/types.js";

export class CallOrder {
  private hasJustReturned = false;
  private runningCount = 0;
  private catchingUp: Promise<void> | undefined;
  /** The `idleCount` at which the cluster's work last proved endless. A write loop must not delay every call. */
  private gaveUpAt: number | undefined;

  constructor(private readonly activity: ActivityTracker) {}

  /** Runs a call. Calls that overlap are not repeatable, and one may be waiting for the other, so they do not wait. */
  async run<T>(call: () => Promise<T>): Promise<T> {
    const waiting = this.hasJustReturned || this.runningCount > 0 ? this.catchingUp : this.catchUp();
    this.runningCount++;
    try {
      if (waiting) await waiting;
      return await call();
    } finally {
      this.runningCount--;
      this.noteReturn();
    }
  }

  /** Lets the cluster do all that it can. A call needs this after it has itself waited in real time. */
  catchUp(): Promise<void> | undefined {
    const { activity } = this;
    const hasWork = activity.isBusy || activity.isAwaited;
    if (activity.isRepeatable && hasWork && this.gaveUpAt !== activity.idleCount)
      this.catchingUp ??= activity.whenStill("caller").then((isStill) => {
        if (!isStill) this.gaveUpAt = activity.idleCount;
        this.catchingUp = undefined;
      });
    return this.catchingUp;
  }

  /** Call this in a microtask. The next tick then comes when the caller awaits anything that is not yet resolved. */
  noteReturn(): void {
    if (this.hasJustReturned || !this.activity.isRepeatable) return;
    this.hasJustReturned = true;
    process.nextTick(() => {
      this.hasJustReturned = false;
    });
  }
}
