import { BUDGETS, inSteps } from "../../../api/machinery/budgets.js";
import { startCpuStopwatch } from "../../../api/machinery/cpu-stopwatch.js";
import {
  isPauseDue,
  type Pausable,
  recordBlockedTime,
  requireYield,
  takeCountedSteps,
  takePauseMs,
} from "../../../api/machinery/work.js";
import { type ClusterActivity, NO_ACTIVITY } from "./cluster-activity.js";
import { ContainerWork } from "./work.js";
import { STEP_COSTS } from "./work-budget.js";

/** How many steps programs may take before other work runs. */
const SLICE_STEPS = inSteps(BUDGETS.slice);
/** Steps only estimate time, so a slice also ends after this long, unless its order must be repeatable. */
const SLICE_MS = 8;
/** Even a repeatable slice ends after this much CPU time, so that the API keeps responding. */
const MAX_SLICE_MS = 1000;
/** Waiting programs divide a slice among them, but each gets at least this share. */
const MIN_SHARE = 1 / 8;
/** So many programs of a container resume together unless the cluster is busy. A pause then keeps their order. */
const MAX_PROGRAMS_IN_STEP = 8;
/** For this many consecutive slices, the programs of different containers resume together too. */
const MAX_SHARED_SLICES = 3;
const MAX_PROGRAMS_PER_SLICE = 256;
/** A slice that exceeds either limit had an operation that could not pause. */
const SLOW_SLICE = { steps: 10 * SLICE_STEPS, ms: 100 };
/** After this many consecutive slices, other work gets an equal share of the time. */
const MAX_CONSECUTIVE_SLICES = 25;
/** An event loop iteration shorter than this is considered idle. */
const IDLE_TURN_MS = 0.2;

/** Calls `done` once the event loop is idle, or after other work has had one time slice. */
function afterOtherWork(done: () => void, waitStart = performance.now(), iterationStart = waitStart): void {
  setImmediate(() => {
    const now = performance.now();
    const isIdle = now - iterationStart < IDLE_TURN_MS;
    if (isIdle || now - waitStart >= SLICE_MS) done();
    else afterOtherWork(done, waitStart, now);
  });
}

interface TimeSlice {
  steps: number;
  /** The part of `steps` that each endless container has taken. */
  readonly endlessSteps: Map<ContainerWork, number>;
  readonly elapsedMs: () => number;
}

const createSlice = (): TimeSlice => ({ endlessSteps: new Map(), steps: 0, elapsedMs: startCpuStopwatch() });

/** The part of a slice in which the programs of one container run, and the servers that they call. */
interface Turn {
  readonly slice: TimeSlice;
  readonly container: ContainerWork;
  stepsLeft: number;
  readonly deadline: number;
}

/**
 * Time slicing for all containers of a cluster. Programs share the cluster's thread, so a long-running one must yield.
 * Under load, programs resume one at a time, so that their slow steps do not add up. Containers take turns, so that one
 * with many processes does not starve the others. A program that wakes up outside a turn yields at its first offer.
 */
export class TimeSlicer {
  private turn: Turn | undefined;
  private consecutiveSlices = 0;
  private wasSlow = false;
  private isSliceScheduled = false;
  /** The callbacks that resume programs, by container. The first container is next. */
  private readonly queues = new Map<ContainerWork, (() => void)[]>();
  private waitingCount = 0;
  /** Stands for callers that are in no container. */
  private readonly ownWork = new ContainerWork(NO_ACTIVITY);

  constructor(private readonly activity: ClusterActivity = NO_ACTIVITY) {}

  /** Returns a promise to await if the caller's turn is over, and otherwise undefined. */
  yieldIfDue(container = this.ownWork): Promise<void> | undefined {
    const { turn } = this;
    if (turn) {
      this.charge(turn, container);
      if (turn.stepsLeft > 0 && !this.isOutOfTime(turn)) return undefined;
      this.endTurn();
    }
    const pause = container.pauseIfEndless();
    return pause ? pause.then(() => this.enqueue(container)) : this.enqueue(container);
  }

  private enqueue(container: ContainerWork): Promise<void> {
    return new Promise((resume) => {
      this.queues.getOrInsert(container, []).push(resume);
      this.waitingCount++;
      if (!this.isSliceScheduled) this.scheduleSlice();
    });
  }

  /** Charges the steps so far to a client. Its server runs next, and would otherwise pay for them. */
  chargeClient(container: ContainerWork): void {
    if (this.turn) this.charge(this.turn, container, 0);
  }

  private charge(turn: Turn, container: ContainerWork, ownSteps = STEP_COSTS.turn): void {
    const steps = ownSteps + takeCountedSteps();
    turn.stepsLeft -= steps;
    turn.slice.steps += steps;
    container.charge(steps);
    const { endlessSteps } = turn.slice;
    if (container.isEndless) endlessSteps.set(container, steps + (endlessSteps.get(container) ?? 0));
  }

  private isOutOfTime({ slice, container, deadline }: Turn): boolean {
    if (performance.now() < deadline) return false;
    return !this.activity.isRepeatable || !container.isAwaited || slice.elapsedMs() > MAX_SLICE_MS;
  }

  private endTurn(): void {
    if (this.turn) this.charge(this.turn, this.turn.container);
    this.turn = undefined;
    requireYield();
  }

  private get hasAwaitedProgram(): boolean {
    for (const container of this.queues.keys()) if (container.isAwaited) return true;
    return false;
  }

  /** One turn of the event loop is not enough after slow work, because a client's request needs several. */
  private get needsBreak(): boolean {
    if (this.wasSlow || this.consecutiveSlices > MAX_CONSECUTIVE_SLICES) return true;
    return !this.activity.isRepeatable && isPauseDue();
  }

  private scheduleSlice(): void {
    this.isSliceScheduled = true;
    if (this.canShareSlice()) this.startSharedSlice();
    else if (this.needsBreak) void this.takeBreak().then(() => this.startSlice());
    else this.startSlice();
  }

  private takeBreak(): Promise<void> {
    const pauseMs = takePauseMs();
    const ended = new Promise<void>((resolve) =>
      pauseMs > 0 ? setTimeout(resolve, pauseMs) : afterOtherWork(resolve),
    );
    // The waiting containers are pending themselves, so the break need not hold up any other call.
    return this.hasAwaitedProgram ? this.activity.awaitHost(ended, "long") : ended;
  }

  private canShareSlice(): boolean {
    // An endless container would use up the slice before the others have run.
    for (const container of this.queues.keys()) if (container.isEndless) return false;
    return this.consecutiveSlices < MAX_SHARED_SLICES && this.waitingCount <= MAX_PROGRAMS_IN_STEP && !this.needsBreak;
  }

  private startSharedSlice(): void {
    let slice: TimeSlice | undefined;
    setImmediate(() => {
      if (!this.canShareSlice()) {
        this.scheduleSlice();
        return;
      }
      slice = createSlice();
      this.isSliceScheduled = false;
      while (this.waitingCount > 0) this.resumeNext(slice);
    });
    setImmediate(() => {
      if (slice) this.endSlice(slice);
    });
  }

  /** Node runs all microtasks between two immediates, so each turn has ended before the next one begins. */
  private startSlice(): void {
    const programCount = Math.min(this.waitingCount, MAX_PROGRAMS_PER_SLICE);
    const maxMs = this.activity.isRepeatable ? MAX_SLICE_MS : SLICE_MS;
    // A program that waits behind endless programs will still go on.
    if (this.hasAwaitedProgram) this.activity.recordProgress(0);
    let slice: TimeSlice | undefined;
    for (let i = 0; i < programCount; i++) {
      setImmediate(() => {
        this.endTurn();
        slice ??= createSlice();
        if (i === 0 || (slice.steps < SLICE_STEPS && slice.elapsedMs() < maxMs)) this.resumeNext(slice);
      });
    }
    setImmediate(() => {
      this.isSliceScheduled = false;
      if (slice) this.endSlice(slice);
      if (this.waitingCount > 0) this.scheduleSlice();
    });
  }

  private resumeNext(slice: TimeSlice): void {
    if (this.waitingCount === 0) return;
    const [[container, queue]] = this.queues;
    const staysInStep = queue.length <= MAX_PROGRAMS_IN_STEP && this.consecutiveSlices <= MAX_CONSECUTIVE_SLICES;
    const resumed = queue.splice(0, staysInStep ? queue.length : 1);
    this.queues.delete(container);
    if (queue.length > 0) this.queues.set(container, queue);
    const share = Math.max(MIN_SHARE, resumed.length / this.waitingCount);
    // The steps since the last turn were not those of a program.
    takeCountedSteps();
    this.turn = { slice, container, stepsLeft: share * SLICE_STEPS, deadline: performance.now() + share * SLICE_MS };
    this.waitingCount -= resumed.length;
    for (const resume of resumed) resume();
  }

  private endSlice(slice: TimeSlice): void {
    this.endTurn();
    this.consecutiveSlices = this.waitingCount > 0 ? this.consecutiveSlices + 1 : 0;
    const elapsedMs = slice.elapsedMs();
    for (const [{ throttle }, steps] of slice.endlessSteps) throttle.charge((elapsedMs * steps) / slice.steps);
    const slowMs = this.activity.isRepeatable ? MAX_SLICE_MS : SLOW_SLICE.ms;
    this.wasSlow = slice.steps > SLOW_SLICE.steps || elapsedMs > slowMs;
    if (this.wasSlow) recordBlockedTime(elapsedMs);
  }
}

/** Runs a computation, and lets other work run at its pauses. It stops there if the process has been killed. */
export async function runPausable<T>(process: YieldingProcess, work: Pausable<T>): Promise<T> {
  for (;;) {
    const step = work.next();
    if (step.done) return step.value;
    await process.turn();
  }
}

/** Runs a step that may be slow and cannot pause. Other work gets its time between two slow ones. */
export async function runInTurn<T>(process: YieldingProcess, step: () => T): Promise<T> {
  // Another program may resume first, and use up the turn.
  for (let pause = process.turn(); pause; pause = process.turn()) await pause;
  return step();
}

type YieldingProcess = { turn(): Promise<void> | undefined };
