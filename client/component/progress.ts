/**
 * Notices when a cluster is blocked (see activity.ts). Work that can go on keeps recording progress, so the cluster is
 * blocked once the event loop has turned a few times without any. That needs no clock.
 */
import { TASKS_PER_COMMIT } from "../../api/machinery/budgets.js";

/** Code may pass work on with a few calls of `setImmediate` without recording progress, as the API server does. */
const MAX_TURNS_WITHOUT_PROGRESS = 4;

/** A blocked cluster wakes only the first of these groups that has a waiter, because that group may unblock it. */
const WAKE_ORDER = ["hostResults", "component", "caller", "endlessTurn"] as const;

interface Waiter {
  /** A waiter without a group waits only for `isOver`. */
  readonly group?: (typeof WAKE_ORDER)[number];
  /** Ends the wait although the cluster is not blocked. It is asked in each turn while there is progress. */
  isOver?(): boolean;
  wake(isBlocked: boolean): void;
}

export class ProgressMonitor {
  tasksDone = 0;
  /** The operations that Node is running in the background. The cluster is not blocked until they have ended. */
  hostOperationCount = 0;
  private turnsSinceProgress = 0;
  private isCheckScheduled = false;
  private readonly waiters = new Set<Waiter>();

  constructor(private readonly hasQueuedWrites: () => boolean) {}

  record(tasks: number): void {
    this.tasksDone += tasks;
    this.turnsSinceProgress = 0;
    this.scheduleCheck();
  }

  /** Wakes the waiter once. Returns a function that cancels the wait. */
  wait(waiter: Waiter): () => void {
    this.waiters.add(waiter);
    // The waiter may have just begun work that has not recorded anything yet.
    this.record(0);
    return () => void this.waiters.delete(waiter);
  }

  /** Resolves when the operation has succeeded or failed. */
  async trackHostOperation(operation: Promise<unknown>): Promise<void> {
    this.hostOperationCount++;
    await Promise.allSettled([operation]);
    this.hostOperationCount--;
    this.scheduleCheck();
  }

  private scheduleCheck(): void {
    if (this.isCheckScheduled || this.waiters.size === 0) return;
    this.isCheckScheduled = true;
    setImmediate(() => this.check());
  }

  private check(): void {
    this.isCheckScheduled = false;
    if (this.hasQueuedWrites()) this.record(TASKS_PER_COMMIT);
    const mayGoOn = this.turnsSinceProgress++ < MAX_TURNS_WITHOUT_PROGRESS;
    if (mayGoOn) this.scheduleCheck();

    const isBlocked = !mayGoOn && this.hostOperationCount === 0;
    const waiters = [...this.waiters];
    const firstGroup = WAKE_ORDER.find((group) => isBlocked && waiters.some((waiter) => waiter.group === group));
    for (const waiter of waiters) {
      if (firstGroup && waiter.group === firstGroup) this.wake(waiter, true);
      else if (waiter.isOver?.()) this.wake(waiter, false);
    }
  }

  private wake(waiter: Waiter, isBlocked: boolean): void {
    // An earlier waiter may have cancelled this wait.
    if (!this.waiters.delete(waiter)) return;
    this.record(0);
    waiter.wake(isBlocked);
  }
}
