import { startCpuStopwatch } from "../../api/machinery/cpu-stopwatch.js";
import {
  isPauseDue,
  type Pausable,
  recordBlockedTime,
  recordYieldOffer,
  takePauseMs,
} from "../../api/machinery/work.js";
import type { Process } from "../program.js";

/** How long programs may block the event loop, in real milliseconds. */
const SLICE_MS = 8;
/** Waiting programs divide a slice among them, but each may run for at least this long. */
const MIN_TURN_MS = 1;
/** So many programs of a container resume together unless the cluster is busy. A pause then keeps their order. */
const MAX_PROGRAMS_IN_STEP = 8;
/** For this many consecutive slices, the programs of different containers resume together too. */
const MAX_SHARED_SLICES = 3;
const MAX_PROGRAMS_PER_SLICE = 256;
/** A slice that takes longer than this had a step that could not pause. */
const SLOW_SLICE_MS = 100;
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

/**
 * Time slicing for all containers of a cluster. Programs share the cluster's thread, so a long-running one must yield.
 * Under load, programs resume one at a time, so that their slow steps do not add up. Containers take turns, so that one
 * with many processes does not starve the others.
 */
export class TimeSlicer {
  /** When the running program must yield. */
  private deadline = 0;
  private consecutiveSlices = 0;
  private isSliceScheduled = false;
  /** The callbacks that resume programs, by container. The first container is next. */
  private readonly queues = new Map<object, (() => void)[]>();
  private waitingCount = 0;

  /** Returns a promise to await if the caller's time is used up, and otherwise undefined. */
  yieldIfDue(container: object = this): Promise<void> | undefined {
    recordYieldOffer();
    if (!isPauseDue() && performance.now() < this.deadline) return undefined;
    return new Promise((resume) => {
      const queue = this.queues.get(container);
      if (queue) queue.push(resume);
      else this.queues.set(container, [resume]);
      this.waitingCount++;
      if (!this.isSliceScheduled) this.scheduleSlice();
    });
  }

  private scheduleSlice(): void {
    this.isSliceScheduled = true;
    if (this.isQuiet()) {
      this.startSharedSlice();
      return;
    }
    const start = (): void => this.startSlice();
    const pauseMs = takePauseMs();
    // One turn of the event loop is not enough after slow work, because a client's request needs several.
    if (pauseMs > 0) setTimeout(start, pauseMs);
    else if (this.consecutiveSlices > MAX_CONSECUTIVE_SLICES) afterOtherWork(start);
    else start();
  }

  private isQuiet(): boolean {
    return this.consecutiveSlices < MAX_SHARED_SLICES && this.waitingCount <= MAX_PROGRAMS_IN_STEP && !isPauseDue();
  }

  /** The pause lasts one immediate, so a server responds before its waiting client counts as idle. */
  private startSharedSlice(): void {
    let elapsedMs: (() => number) | undefined;
    setImmediate(() => {
      if (!this.isQuiet()) {
        this.scheduleSlice();
        return;
      }
      elapsedMs = startCpuStopwatch();
      this.isSliceScheduled = false;
      while (this.waitingCount > 0) this.resumeNext();
    });
    setImmediate(() => {
      if (elapsedMs) this.recordSlice(elapsedMs());
    });
  }

  /** Node runs all microtasks between two immediates, so each turn has ended before the next one begins. */
  private startSlice(): void {
    const programCount = Math.min(this.waitingCount, MAX_PROGRAMS_PER_SLICE);
    let elapsedMs: (() => number) | undefined;
    for (let i = 0; i < programCount; i++) {
      setImmediate(() => {
        elapsedMs ??= startCpuStopwatch();
        if (i === 0 || elapsedMs() < SLICE_MS) this.resumeNext();
      });
    }
    setImmediate(() => this.endSlice(elapsedMs?.() ?? 0));
  }

  private resumeNext(): void {
    if (this.waitingCount === 0) return;
    const [[container, queue]] = this.queues;
    const staysInStep = queue.length <= MAX_PROGRAMS_IN_STEP && this.consecutiveSlices <= MAX_CONSECUTIVE_SLICES;
    const resumed = queue.splice(0, staysInStep ? queue.length : 1);
    this.queues.delete(container);
    if (queue.length > 0) this.queues.set(container, queue);
    this.deadline = performance.now() + Math.max(MIN_TURN_MS, (SLICE_MS * resumed.length) / this.waitingCount);
    this.waitingCount -= resumed.length;
    for (const resume of resumed) resume();
  }

  private recordSlice(elapsedMs: number): void {
    this.consecutiveSlices = this.waitingCount > 0 ? this.consecutiveSlices + 1 : 0;
    if (elapsedMs > SLOW_SLICE_MS) recordBlockedTime(elapsedMs);
  }

  private endSlice(elapsedMs: number): void {
    this.isSliceScheduled = false;
    this.recordSlice(elapsedMs);
    if (this.waitingCount > 0) this.scheduleSlice();
  }
}

/** Runs a computation, and lets other work run at its pauses. It stops there if the process has been killed. */
export async function runPausable<T>(process: Pick<Process, "turn">, work: Pausable<T>): Promise<T> {
  for (;;) {
    const step = work.next();
    if (step.done) return step.value;
    await process.turn();
  }
}

/** Runs a step that may be slow and cannot pause. Other work gets its time between two slow ones. */
export async function runInTurn<T>(process: Pick<Process, "turn">, step: () => T): Promise<T> {
  await process.turn();
  while (isPauseDue()) await process.turn();
  const elapsedMs = startCpuStopwatch();
  try {
    return step();
  } finally {
    const ms = elapsedMs();
    if (ms > SLOW_SLICE_MS) recordBlockedTime(ms);
  }
}
