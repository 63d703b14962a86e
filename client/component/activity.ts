/** Knows whether a cluster's simulated work is pending. Its limits count tasks, so they are the same on every machine. */
import { OUTSIDE_CLIENT_WAIT_MS } from "./outside-clients.js";
import { ProgressMonitor, type ProgressWatcher } from "./progress.js";
import type { ActivityTracker, SettleOptions } from "./types.js";

/** How many tasks a wait lasts by default. A cluster with a write loop is never idle or still. */
const MAX_TASKS = { component: 2000, caller: 50_000, settle: 20_000 };

interface ActivityOptions {
  /** Runs when a caller starts waiting for idleness, and may start more work. */
  onWait?(): unknown;
  /** Whether the store will commit in this turn or the next. */
  readonly hasQueuedWrites?: () => boolean;
  readonly isRepeatable?: boolean;
}

class Activity implements ActivityTracker {
  idleCount = 0;
  readonly isRepeatable: boolean;
  private pendingCount = 0;
  private readonly progress: ProgressMonitor;
  private readonly idleWaiters = new Set<() => void>();
  private readonly deferred = new Set<() => void>();
  private readonly scheduled = { count: false, wake: false, release: false };

  constructor(private readonly options: ActivityOptions) {
    this.isRepeatable = options.isRepeatable === true;
    this.progress = new ProgressMonitor(options.hasQueuedWrites ?? (() => false));
  }

  get isBusy(): boolean {
    return this.pendingCount > 0;
  }

  get isAwaited(): boolean {
    return this.idleWaiters.size > 0;
  }

  get tasksDone(): number {
    return this.progress.tasksDone;
  }

  begin(): void {
    this.pendingCount++;
    this.progress.record(0);
  }

  end(): void {
    this.pendingCount--;
    this.progress.record(1);
    if (this.pendingCount === 0) this.scheduleIdleCheck();
    else this.releaseDeferred();
  }

  recordProgress(tasks: number): void {
    this.progress.record(tasks);
  }

  async awaitHost<T>(operation: Promise<T>): Promise<T> {
    this.begin();
    const due = this.isRepeatable ? this.progress.whenResultsAreDue() : undefined;
    await Promise.allSettled([this.progress.track(operation), due]);
    this.end();
    return operation;
  }

  defer(run: () => void, maxTasks: number): void {
    const release = (): void => {
      cancel();
      this.deferred.delete(release);
      run();
    };
    const cancel = this.onceStill("component", maxTasks, release);
    this.deferred.add(release);
    this.releaseDeferred();
  }

  whenIdle(): Promise<void> {
    return new Promise((resolve) => this.onceIdle(resolve));
  }

  whenStill(role: ProgressWatcher["role"]): Promise<boolean> {
    return new Promise((resolve) => this.onceStill(role, MAX_TASKS[role], resolve));
  }

  settle(options: SettleOptions = {}): Promise<boolean> {
    const { maxTasks = MAX_TASKS.settle, outsideMs = OUTSIDE_CLIENT_WAIT_MS.response, until } = options;
    const deadline = this.tasksDone + maxTasks;
    return new Promise((resolve) => {
      let timer: NodeJS.Timeout | undefined;
      let hasWaitedForOutside = false;
      const finish = (isIdle: boolean): void => {
        clearTimeout(timer);
        stopWatching();
        this.idleWaiters.delete(onIdle);
        resolve(isIdle);
      };
      const onIdle = (): void => finish(true);
      const onTimeout = (): void => {
        hasWaitedForOutside = true;
        this.progress.scheduleCheck();
      };
      // Work that is pending while the cluster is still can only be waiting for something outside of it.
      const onTurn = (isStill: boolean): void => {
        if (this.tasksDone >= deadline || (isStill && hasWaitedForOutside) || until?.()) finish(false);
        else if (isStill) timer ??= setTimeout(onTimeout, outsideMs).unref();
      };
      this.onceIdle(onIdle);
      const stopWatching = this.progress.watch({ role: "caller", onTurn });
    });
  }

  /** Returns a function that cancels the wait. */
  private onceStill(role: ProgressWatcher["role"], maxTasks: number, done: (isStill: boolean) => void): () => void {
    const deadline = this.tasksDone + maxTasks;
    const onTurn = (isStill: boolean): void => {
      if (!isStill && this.tasksDone < deadline) return;
      stopWatching();
      done(isStill);
    };
    const stopWatching = this.progress.watch({ role, onTurn });
    return stopWatching;
  }

  private onceIdle(done: () => void): void {
    this.options.onWait?.();
    this.idleWaiters.add(done);
    if (!this.isBusy) this.scheduleIdleCheck();
  }

  /** The delay lets informer handlers and promises start follow-up work. */
  private inNextTurn(job: keyof Activity["scheduled"], run: () => void): void {
    if (this.scheduled[job]) return;
    this.scheduled[job] = true;
    setImmediate(() => {
      this.scheduled[job] = false;
      run();
    });
  }

  /** A check that only counts wakes no later waiter, whose own write may not have been committed by then. */
  private scheduleIdleCheck(): void {
    const job = this.isAwaited ? "wake" : "count";
    this.inNextTurn(job, () => {
      if (this.isBusy) return;
      this.idleCount++;
      if (job === "count") return;
      // A waiter may move the clock.
      this.progress.record(0);
      const waiters = [...this.idleWaiters];
      this.idleWaiters.clear();
      for (const wake of waiters) wake();
    });
  }

  /** Runs the deferred tasks once no other work remains. Each of them has called `begin`. */
  private releaseDeferred(): void {
    if (this.deferred.size === 0 || this.pendingCount > this.deferred.size) return;
    this.inNextTurn("release", () => {
      if (this.pendingCount <= this.deferred.size) for (const release of [...this.deferred]) release();
    });
  }
}

export const createActivity = (options: ActivityOptions = {}): ActivityTracker => new Activity(options);
