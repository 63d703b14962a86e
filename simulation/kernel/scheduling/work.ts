/**
 * Counts the steps of one container, and decides whether it is idle, busy or endless (see client/component/activity.ts).
 *
 * Three parties depend on the state. The cluster's tracker counts the container while its work is brief or long. A caller
 * of `whenIdle` is a waiter. If neither waits for an endless container, it pauses between its time slices.
 *
 * The count starts over once the container and the cluster have been idle together. So each round of a loop that sleeps
 * has the whole budget, but programs that keep each other busy use theirs up.
 *
 * Containers that only spin (spinning.ts) share one budget, so that many of them hold the cluster up no longer than one.
 * Any other work may yet end, so its container keeps a whole budget.
 */
import { BUDGETS, inSteps, STEPS_PER_TASK, type WorkLength } from "../../../api/machinery/budgets.js";
import type { ClusterActivity } from "./cluster-activity.js";
import { EndlessPause } from "./endless-pause.js";
import { Throttle } from "./throttle.js";
import {
  BRIEF_STEPS,
  ENDLESS_STEPS,
  SPINNING_STEPS,
  STEP_COSTS,
  USUAL_BUDGET,
  type WorkBudget,
} from "./work-budget.js";

/**
 * - `idle`: no program will go on by itself.
 * - `brief`, `long`: a program will, and the container is busy. It becomes `long` after `WorkBudget.long` steps.
 * - `endless`: the container has used up its budget, whether or not a program will go on.
 */
type WorkState = "idle" | WorkLength | "endless";

interface IdleWaiter {
  /** The value of `totalSteps` at which the wait ends. Without it, the wait ends when the container is endless. */
  readonly deadline: number | undefined;
  /** The value of `totalSteps` at the start of the wait. Undefined if it awaits an outcome, which others may bring about. */
  readonly startedAt: number | undefined;
  resolve(): void;
}

export class ContainerWork {
  /** The steps since the container started. */
  totalSteps = 0;
  /** The value of `totalSteps` when the container opened its first port. */
  stepsUntilListening: number | undefined;
  /** Whether the cluster has ever stopped waiting for the container. */
  wasEndless = false;
  /** Counts the timers that have fired, and the contacts with other containers. Either can change a probe's result. */
  wakeUpCount = 0;
  /** Counts how often the count has started over. */
  stretch = 0;
  /** The value of `totalSteps` since which only spinning processes have run. */
  spinningSince: number | undefined;
  readonly throttle: Throttle;
  private budget: WorkBudget;
  private stepsSinceIdle = 0;
  /** The calls of `begin` that still lack their `end`. */
  private pendingCount = 0;
  /** The part of `pendingCount` that is spinning processes. */
  private spinningCount = 0;
  /** The value of `totalSteps` at the last look at the shared budget, which visits every container. */
  private sharedBudgetCheckedAt = 0;
  /** What the cluster currently counts this container as. Undefined if it is idle or endless. */
  private reported: WorkLength | undefined;
  /** The cluster's `idleCount` at the container's last activity. If it differs, both have been idle since. */
  private seenIdleCount: number;
  private waiters: readonly IdleWaiter[] = [];
  private isWakeScheduled = false;
  /** Created when the container first pauses. */
  private pause: EndlessPause | undefined;

  /** `firstBudget` applies until the count starts over. */
  constructor(
    private readonly activity: ClusterActivity,
    firstBudget = USUAL_BUDGET,
    private readonly clusterWork: ReadonlyMap<ContainerWork, unknown> = new Map(),
  ) {
    this.budget = firstBudget;
    this.seenIdleCount = activity.idleCount;
    this.throttle = new Throttle(firstBudget.usedMs);
  }

  get isEndless(): boolean {
    return this.stepsSinceIdle >= this.budget.endless;
  }

  get isBusy(): boolean {
    return this.pendingCount > 0 && !this.isEndless;
  }

  /** Whether anything waits for the container's steps. */
  get isAwaited(): boolean {
    return !this.isEndless || this.waiters.length > 0;
  }

  /** The limit of a brief wait. It is lower at the start of a copy whose original has shown that it does not crash. */
  get briefSteps(): number {
    return this.totalSteps < BRIEF_STEPS ? Math.min(this.budget.long, BRIEF_STEPS) : BRIEF_STEPS;
  }

  private get state(): WorkState {
    if (this.isEndless) return "endless";
    return this.pendingCount === 0 ? "idle" : this.length;
  }

  /** The length of the work since the count last started over. */
  private get length(): WorkLength {
    return this.stepsSinceIdle < this.budget.long ? "brief" : "long";
  }

  /** Records that a program will go on by itself, until the matching call of `end`. */
  begin(isSpinning = false): void {
    this.startOverIfIdle();
    if (isSpinning) this.spinningCount++;
    this.pendingCount++;
    this.report();
  }

  end(isSpinning = false): void {
    if (isSpinning) this.spinningCount--;
    if (--this.pendingCount === 0) this.pause?.cutShort();
    this.seenIdleCount = this.activity.idleCount;
    this.report();
  }

  /** Adds steps to the count, which can make the work long or endless. */
  charge(steps: number): void {
    this.startOverIfIdle();
    if (this.isAwaited) this.activity.recordProgress(steps / STEPS_PER_TASK);
    this.totalSteps += steps;
    this.stepsSinceIdle += steps;
    if (this.spinningSince !== undefined && !this.isEndless) this.checkSharedBudget();
    if (this.isEndless) this.wasEndless = true;
    this.report();
  }

  /** Awaits an operation of the host, in the repeatable order of the cluster if anything waits for the container. */
  awaitHost<T>(operation: Promise<T>): Promise<T> {
    this.charge(STEP_COSTS.hostOperation);
    return this.track(this.isAwaited ? this.activity.awaitHost(operation, this.length) : operation);
  }

  /** Keeps the container busy until Node has finished something for it. */
  track<T>(pending: Promise<T>): Promise<T> {
    this.begin();
    return pending.finally(() => {
      this.charge(0);
      this.end();
    });
  }

  /** Keeps the container busy while a built-in server may be working on its request. Such a server reports no work. */
  awaitBuiltInServer(): void {
    if (this.isAwaited) void this.track(this.activity.whenBlocked("component"));
  }

  /** Resolves when the container is idle, or `outcome` resolves. It gives up after `maxSteps`, or by default when endless. */
  whenIdle(maxSteps?: number, outcome?: Promise<unknown>): Promise<void> {
    const deadline = maxSteps === undefined ? undefined : this.totalSteps + maxSteps;
    return new Promise((resolve) => {
      const waiter = { deadline, startedAt: outcome ? undefined : this.totalSteps, resolve };
      const wake = (): void => this.wake(waiter);
      this.waiters = [...this.waiters, waiter];
      outcome?.then(wake, wake);
      this.pause?.cutShort();
      this.report();
    });
  }

  /** Returns a promise to await before the next time slice, if nothing waits for the container. */
  pauseIfEndless(): Promise<void> | undefined {
    if (this.isAwaited) return undefined;
    this.pause ??= new EndlessPause(this.activity, this.throttle);
    return this.pause.wait();
  }

  /** Lets an endless container answer a request before the client's timeout, unless the client is endless too. */
  onRequest(client: ContainerWork | undefined): void {
    if (this.isAwaited || client?.isAwaited === false) return;
    const answered = this.whenIdle(inSteps(BUDGETS.reply));
    void client?.track(answered);
  }

  /** If the container is in long or endless work, returns a first budget with which its copy need not prove that again. */
  budgetForCopy(): WorkBudget | undefined {
    this.startOverIfIdle();
    if (this.length === "brief") return this.budget.long < BRIEF_STEPS ? this.budget : undefined;
    if (this.activity.isRepeatable && !this.isEndless) return undefined;
    const start = Math.min((this.stepsUntilListening ?? 0) + inSteps(BUDGETS.knownBusy), ENDLESS_STEPS);
    return { long: start, endless: this.isEndless ? start : ENDLESS_STEPS, usedMs: this.throttle.usedMs };
  }

  private startOverIfIdle(): void {
    if (this.pendingCount > 0 || this.seenIdleCount === this.activity.idleCount) return;
    this.seenIdleCount = this.activity.idleCount;
    this.stepsSinceIdle = 0;
    this.budget = USUAL_BUDGET;
    this.stretch++;
    this.spinningSince = undefined;
  }

  /** Whether the container has done nothing but spin for a while since `start`, and has nothing else to do. */
  private hasOnlySpunSince(start: number): boolean {
    if (this.spinningSince === undefined || this.pendingCount > this.spinningCount) return false;
    return this.totalSteps - Math.max(start, this.spinningSince) >= SPINNING_STEPS;
  }

  /** How much of the shared budget the container holds. One that is endless has shown what spinning leads to. */
  private countSharedSteps(): number {
    this.startOverIfIdle();
    if (this.spinningSince === undefined) return 0;
    return this.isEndless ? ENDLESS_STEPS : this.totalSteps - this.spinningSince;
  }

  private checkSharedBudget(): void {
    if (!this.hasOnlySpunSince(this.sharedBudgetCheckedAt)) return;
    this.sharedBudgetCheckedAt = this.totalSteps;
    let steps = 0;
    for (const work of this.clusterWork.keys()) steps += work.countSharedSteps();
    if (steps < ENDLESS_STEPS) return;
    this.budget = { long: Math.min(this.budget.long, this.stepsSinceIdle), endless: this.stepsSinceIdle };
  }

  private hasWaitEnded({ deadline, startedAt }: IdleWaiter): boolean {
    if (startedAt !== undefined && this.isEndless && this.hasOnlySpunSince(startedAt)) return true;
    return deadline === undefined ? !this.isBusy : this.pendingCount === 0 || this.totalSteps >= deadline;
  }

  private wake(waiter: IdleWaiter): void {
    this.waiters = this.waiters.filter((other) => other !== waiter);
    waiter.resolve();
  }

  /** Tells the waiters and the cluster of a change. */
  private report(): void {
    if (!this.isWakeScheduled && this.waiters.some(this.hasWaitEnded, this)) this.scheduleWake();
    const previous = this.reported;
    // A waiter may have more work, such as a first probe, so the cluster must not be idle before the waiter has woken.
    if (previous && this.isWakeScheduled) return;
    const { state } = this;
    this.reported = state === "idle" || state === "endless" ? undefined : state;
    if (this.reported === previous) return;
    if (this.reported) this.activity.begin(this.reported);
    if (previous) this.activity.end(previous);
  }

  /** A program that runs now has begun to wait, or has yielded, by the next turn. */
  private scheduleWake(): void {
    this.isWakeScheduled = true;
    this.activity.recordProgress(0);
    setImmediate(() => {
      this.isWakeScheduled = false;
      for (const waiter of this.waiters.filter(this.hasWaitEnded, this)) this.wake(waiter);
      this.report();
    });
  }
}
