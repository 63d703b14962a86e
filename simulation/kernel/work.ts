/**
 * Counts the work of one container, in the steps of api/machinery/work.ts. Between two turns of the event loop, a
 * container is *working* if one of its programs will go on by itself, and otherwise *blocked*. After too many steps it is
 * *spinning*: it keeps running, but the cluster no longer waits for it.
 *
 * The count starts over once the cluster has been idle while the container was blocked. So each round of a loop that
 * sleeps has the whole budget, but programs that keep each other busy use theirs up.
 */

import { BUDGETS, inSteps, STEPS_PER_TASK } from "../../api/machinery/budgets.js";

/** The part of the cluster's `ActivityTracker` that programs need. */
export interface ClusterActivity {
  begin(): void;
  end(): void;
  recordProgress(tasks: number): void;
  readonly idleCount: number;
  readonly isRepeatable: boolean;
  awaitHost<T>(operation: Promise<T>): Promise<T>;
  whenBlocked(role: "component"): Promise<unknown>;
}

/** For programs outside a cluster. NaN differs from itself, so their count always starts over. */
export const NO_ACTIVITY: ClusterActivity = {
  begin() {},
  end() {},
  recordProgress() {},
  idleCount: Number.NaN,
  isRepeatable: false,
  awaitHost: (operation) => operation,
  whenBlocked: async () => {},
};

/** What operations cost, apart from the steps that they count themselves. */
export const STEP_COSTS = {
  turn: 800,
  process: 20_000,
  connection: 300_000,
  packet: 120_000,
  hostOperation: 40_000,
  logLine: 100,
};
/** docs/clock.md states both budgets in commands of a shell. */
const MAX_STEPS = inSteps(BUDGETS.endless);
export const BRIEF_WAIT_STEPS = inSteps(BUDGETS.brief);

interface IdleWaiter {
  /** The value of `totalSteps` at which the wait ends. Without it, the wait ends when the container spins. */
  readonly deadline: number | undefined;
  resolve(): void;
}

export class ContainerWork {
  totalSteps = 0;
  /** Whether the cluster has ever stopped waiting for the container. */
  wasEndless = false;
  private stepsLeft = MAX_STEPS;
  private pendingCount = 0;
  private isReported = false;
  private seenIdleCount: number;
  private waiters: readonly IdleWaiter[] = [];
  private isCheckScheduled = false;
  private packetCount = 0;

  constructor(private readonly activity: ClusterActivity) {
    this.seenIdleCount = activity.idleCount;
  }

  get isBusy(): boolean {
    return this.pendingCount > 0 && this.stepsLeft > 0;
  }

  /** Whether anything waits for the container's steps. */
  get isAwaited(): boolean {
    return this.stepsLeft > 0 || this.waiters.length > 0;
  }

  /** Records that a program will go on by itself, until the matching call of `end`. */
  begin(): void {
    this.refillIfRested();
    this.pendingCount++;
    this.report();
  }

  end(): void {
    this.pendingCount--;
    this.seenIdleCount = this.activity.idleCount;
    this.report();
  }

  charge(steps: number): void {
    this.refillIfRested();
    if (this.isAwaited) this.activity.recordProgress(steps / STEPS_PER_TASK);
    this.totalSteps += steps;
    this.stepsLeft -= steps;
    if (this.stepsLeft <= 0) this.wasEndless = true;
    this.report();
  }

  awaitHost<T>(operation: Promise<T>): Promise<T> {
    this.charge(STEP_COSTS.hostOperation);
    this.begin();
    return (this.isAwaited ? this.activity.awaitHost(operation) : operation).finally(() => this.end());
  }

  /** Node handles a packet of TLS or HTTP/2 in later turns, so the container works until no more of them follow. */
  async awaitPackets(): Promise<void> {
    this.charge(STEP_COSTS.packet);
    if (++this.packetCount > 1) return;
    this.begin();
    for (let seenCount = 0; seenCount < this.packetCount; ) {
      seenCount = this.packetCount;
      // Without progress in between, two of these waits would make the cluster look still to a caller.
      if (this.isAwaited) this.activity.recordProgress(0);
      await this.activity.whenBlocked("component");
    }
    this.packetCount = 0;
    this.end();
  }

  /** Resolves when the container is blocked. Otherwise it resolves after `maxSteps`, or by default when it spins. */
  whenIdle(maxSteps?: number): Promise<void> {
    const deadline = maxSteps === undefined ? undefined : this.totalSteps + maxSteps;
    return new Promise((resolve) => {
      this.waiters = [...this.waiters, { deadline, resolve }];
      this.report();
    });
  }

  private refillIfRested(): void {
    if (this.pendingCount > 0 || this.seenIdleCount === this.activity.idleCount) return;
    this.seenIdleCount = this.activity.idleCount;
    this.stepsLeft = MAX_STEPS;
  }

  private isOver({ deadline }: IdleWaiter): boolean {
    return deadline === undefined ? !this.isBusy : this.pendingCount === 0 || this.totalSteps >= deadline;
  }

  private report(): void {
    if (this.isReported !== this.isBusy) {
      this.isReported = this.isBusy;
      if (this.isReported) this.activity.begin();
      else this.activity.end();
    }
    if (this.isCheckScheduled || !this.waiters.some(this.isOver, this)) return;
    this.isCheckScheduled = true;
    this.activity.recordProgress(0);
    // A program that runs now has blocked or yielded by the next turn.
    setImmediate(() => {
      this.isCheckScheduled = false;
      for (const { resolve } of this.waiters.filter(this.isOver, this)) resolve();
      this.waiters = this.waiters.filter((waiter) => !this.isOver(waiter));
    });
  }
}
