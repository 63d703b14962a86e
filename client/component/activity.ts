/**
 * Knows whether a cluster's simulated work is pending. The waiting code has these states, and no others:
 *
 * - *Busy*: a cluster or a container has pending work. A timer that is not due yet is no work.
 * - *Idle*: it has no pending work. All programs of an idle container wait for a timer or for input.
 * - *Blocked*: none of a cluster's pending work can go on, because it waits for a webhook, the clock or the like.
 * - *Endless*: a container has been busy for its whole budget. It keeps running, but no longer counts as busy.
 *
 * api/machinery/budgets.ts has the limits of all waits for these states.
 */
import { BUDGETS, type WorkLength } from "../../api/machinery/budgets.js";
import { OUTSIDE_CLIENT_WAIT_MS } from "./outside-clients.js";
import { ProgressMonitor } from "./progress.js";
import type { ActivityTracker, IdleLimits } from "./types.js";

interface ActivityOptions {
  /** Runs when a caller starts waiting for idleness, and may start more work. */
  onWait?(): unknown;
  /** Whether the store will commit in this turn or the next. */
  readonly hasQueuedWrites?: () => boolean;
  readonly isRepeatable?: boolean;
}

class Activity implements ActivityTracker {
  idleCount = 0;
  maySkipRounds = false;
  readonly isRepeatable: boolean;
  private pendingCount = 0;
  /** The part of `pendingCount` that is long work. */
  private longCount = 0;
  private readonly progress: ProgressMonitor;
  private hostResultsDue: Promise<void> | undefined;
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

  begin(length?: WorkLength): void {
    if (length === "long") this.longCount++;
    this.pendingCount++;
    this.progress.record(0);
  }

  end(length?: WorkLength): void {
    if (length === "long") this.longCount--;
    this.pendingCount--;
    this.progress.record(1);
    if (this.pendingCount === 0) this.scheduleIdleCheck();
    else this.releaseDeferred();
  }

  recordProgress(tasks: number): void {
    this.progress.record(tasks);
  }

  async awaitHost<T>(operation: Promise<T>, length?: WorkLength): Promise<T> {
    this.begin(length);
    const due = this.isRepeatable ? this.whenHostResultsAreDue() : undefined;
    await Promise.all([this.progress.trackHostOperation(operation), due]);
    this.end(length);
    return operation;
  }

  defer(run: () => void, maxTasks: number): void {
    const release = (): void => {
      cancel();
      this.deferred.delete(release);
      run();
    };
    const cancel = this.progress.wait({ group: "component", isOver: this.startBudget(maxTasks), wake: release });
    this.deferred.add(release);
    this.releaseDeferred();
  }

  whenIdle(): Promise<void> {
    return new Promise((resolve) => this.onceIdle(resolve));
  }

  whenBlocked(group: "component" | "caller" | "endlessTurn"): Promise<boolean> {
    return new Promise((wake) => this.progress.wait({ group, isOver: this.startBudget(BUDGETS[group]), wake }));
  }

  whenIdleWithin(limits: IdleLimits = {}): Promise<boolean> {
    const { maxTasks = BUDGETS.idle, outsideMs = OUTSIDE_CLIENT_WAIT_MS.response, until } = limits;
    const isSpent = this.startBudget(maxTasks);
    return new Promise((resolve) => {
      const finish = (isIdle: boolean): void => {
        for (const cancel of cancels) cancel();
        resolve(isIdle);
      };
      const cancels = [
        this.onceIdle(() => finish(true)),
        this.progress.wait({ isOver: () => isSpent() || until?.() === true, wake: () => finish(false) }),
        this.onceBlockedFor(outsideMs, () => finish(false)),
      ];
      if (limits.ignoresLongWork && !this.isRepeatable) cancels.push(this.onceOnlyLongWork(() => finish(true)));
    });
  }

  /** Returns a function that tells whether so many tasks have been done since. */
  private startBudget(tasks: number): () => boolean {
    const deadline = this.tasksDone + tasks;
    return () => this.tasksDone >= deadline;
  }

  /** Resolves when all host operations have ended and nothing else can go on, so that their duration changes no order. */
  private whenHostResultsAreDue(): Promise<void> {
    this.hostResultsDue ??= new Promise((resolve) => {
      const isSpent = this.startBudget(BUDGETS.hostResults);
      this.progress.wait({
        group: "hostResults",
        isOver: () => isSpent() && this.progress.hostOperationCount === 0,
        wake: () => {
          this.hostResultsDue = undefined;
          resolve();
        },
      });
    });
    return this.hostResultsDue;
  }

  /** Looks in two turns in a row, because finished work may have follow-up work. Returns a function that cancels. */
  private onceOnlyLongWork(wake: () => void): () => void {
    let turns = 0;
    const isOver = (): boolean => {
      turns = this.isBusy && this.pendingCount === this.longCount ? turns + 1 : 0;
      return turns === 2;
    };
    return this.progress.wait({ isOver, wake });
  }

  /** Calls `wake` if the cluster is blocked, and is blocked again `ms` later. Returns a function that cancels the wait. */
  private onceBlockedFor(ms: number, wake: () => void): () => void {
    const startTimer = (): void => {
      const timer = setTimeout(() => (cancel = this.progress.wait({ group: "caller", wake })), ms).unref();
      cancel = () => clearTimeout(timer);
    };
    let cancel = this.progress.wait({ group: "caller", wake: startTimer });
    return () => cancel();
  }

  /** Returns a function that cancels the wait. */
  private onceIdle(done: () => void): () => void {
    this.options.onWait?.();
    this.idleWaiters.add(done);
    if (!this.isBusy) this.scheduleIdleCheck();
    return () => void this.idleWaiters.delete(done);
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

  /** Each deferred task has called `begin`. */
  private get hasUndeferredWork(): boolean {
    return this.pendingCount - this.longCount > this.deferred.size;
  }

  /** Runs the deferred tasks once no other brief work remains. */
  private releaseDeferred(): void {
    if (this.deferred.size === 0 || this.hasUndeferredWork) return;
    this.inNextTurn("release", () => {
      if (!this.hasUndeferredWork) for (const release of [...this.deferred]) release();
    });
  }
}

export const createActivity = (options: ActivityOptions = {}): ActivityTracker => new Activity(options);
