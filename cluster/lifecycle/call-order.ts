/**
 * With a manual clock, makes each library call begin at the same point of the cluster's work on every machine:
 *
 *     await cluster.apply(first);
 *     await cluster.apply(second); // Begins at once, because the event loop has not turned since the last call.
 *     await readFile(path);        // The cluster works meanwhile, and how far it gets depends on the machine.
 *     await cluster.apply(third);  // So this call first lets the cluster catch up, until it is idle or blocked.
 */
import type { ActivityTracker } from "../../client/component/types.js";

export class CallOrder {
  /** True from the return of a call until its caller waits for something else. */
  private hasJustReturned = false;
  private runningCount = 0;
  private catchingUp: Promise<void> | undefined;
  /** The cluster's `idleCount` when catching up last exceeded its budget. */
  private idleCountAtFailure: number | undefined;

  constructor(private readonly activity: ActivityTracker) {}

  async run<T>(call: () => Promise<T>): Promise<T> {
    // Overlapping calls are not repeatable anyway, and the running call may be waiting for this call.
    const followsPause = !this.hasJustReturned && this.runningCount === 0;
    if (followsPause) void this.catchUp();
    this.runningCount++;
    try {
      // No call overtakes an earlier call that is catching up.
      if (this.catchingUp) await this.catchingUp;
      return await call();
    } finally {
      this.runningCount--;
      this.noteReturn();
    }
  }

  /** Lets the cluster do all that it can. A call needs this after it has itself waited in real time. */
  catchUp(): Promise<void> | undefined {
    if (this.needsCatchingUp) this.catchingUp ??= this.waitUntilBlocked();
    return this.catchingUp;
  }

  /** Call this in a microtask. Node then runs the tick after all microtasks, which is when the caller pauses. */
  noteReturn(): void {
    if (this.hasJustReturned || !this.activity.isRepeatable) return;
    this.hasJustReturned = true;
    process.nextTick(() => {
      this.hasJustReturned = false;
    });
  }

  private get needsCatchingUp(): boolean {
    const { isRepeatable, isBusy, isAwaited, idleCount } = this.activity;
    // A cluster that has not been idle since the last failure has a write loop, which must not delay every call.
    const hasWriteLoop = idleCount === this.idleCountAtFailure;
    return isRepeatable && (isBusy || isAwaited) && !hasWriteLoop;
  }

  private async waitUntilBlocked(): Promise<void> {
    const isBlocked = await this.activity.whenBlocked("caller");
    if (!isBlocked) this.idleCountAtFailure = this.activity.idleCount;
    this.catchingUp = undefined;
  }
}
