/**
 * Accounts for the work that users' input causes, so that none of it blocks the event loop. Code reports its steps with
 * `countWork`. A loop that can pause does so when `isYieldDue`; code that cannot runs inside `withWorkLimit`. A step is
 * about as much work as examining one character. The variables of this module describe the thread, which all clusters
 * share.
 */
import { startCpuStopwatch } from "./cpu-stopwatch.js";

/**
 * The CPU time of code that cannot pause. The stopwatch starts after `freeSteps`, so ordinary input does not depend on
 * the machine or its load. Requests and DNS queries have short texts, and many of them can arrive at once.
 */
const LIMITS = {
  expression: { freeSteps: 10_000_000, maxMs: 750 },
  command: { freeSteps: 1_000_000, maxMs: 750 },
  request: { freeSteps: 1_000_000, maxMs: 100 },
  query: { freeSteps: 1_000_000, maxMs: 10 },
};
type WorkKind = keyof typeof LIMITS;

/** The steps for creating or visiting one element, field or node. */
export const STEPS_PER_ITEM = 20;
const STEPS_PER_CHECK = 100_000;
/** An upper bound can be far too high, so at most this many steps count between two offers to yield. */
const MAX_COUNTED_STEPS = 50_000_000;
/** Work that blocks the thread for longer than this is followed by a pause of the same length. */
const SLOW_MS = 50;
const MAX_PAUSE_MS = 1000;
const TOO_MUCH_WORK = "the operation takes too long (mockube's work limit)";

export class WorkLimitError extends Error {}

interface WorkLimit {
  readonly maxMs: number;
  readonly Failure: new (message: string) => Error;
  stepsUntilCheck: number;
  elapsedMs?: () => number;
}

let activeLimit: WorkLimit | undefined;
/** The steps since a program last offered to yield. */
let countedSteps = MAX_COUNTED_STEPS;
let pauseEnd: number | undefined;

export function failAtWorkLimit(message = TOO_MUCH_WORK): never {
  const Failure = activeLimit?.Failure ?? WorkLimitError;
  throw new Failure(message);
}

/** Records work, or an upper bound of it. Only within `withWorkLimit` can this throw. */
export function countWork(steps: number, messageAtLimit?: string): void {
  if (countedSteps < MAX_COUNTED_STEPS) countedSteps += steps;
  if (!activeLimit) return;
  activeLimit.stepsUntilCheck -= steps;
  if (activeLimit.stepsUntilCheck > 0) return;
  activeLimit.elapsedMs ??= startCpuStopwatch();
  if (activeLimit.elapsedMs() > activeLimit.maxMs) failAtWorkLimit(messageAtLimit);
  activeLimit.stepsUntilCheck = STEPS_PER_CHECK;
}

/** Runs synchronous code, and throws a `Failure` at the limit. The outermost call decides. */
export function withWorkLimit<T>(kind: WorkKind, run: () => T, Failure: WorkLimit["Failure"] = WorkLimitError): T {
  if (activeLimit) return run();
  const { maxMs, freeSteps } = LIMITS[kind];
  const limit: WorkLimit = { maxMs, Failure, stepsUntilCheck: freeSteps };
  activeLimit = limit;
  try {
    return run();
  } finally {
    activeLimit = undefined;
    if (limit.elapsedMs) recordBlockedTime(Math.min(limit.elapsedMs(), maxMs));
  }
}

/** Like `withWorkLimit`, but returns the error. */
export function tryWithWorkLimit<T>(kind: WorkKind, run: () => T): T | WorkLimitError {
  try {
    return withWorkLimit(kind, run);
  } catch (error) {
    if (error instanceof WorkLimitError) return error;
    throw error;
  }
}

export function recordBlockedTime(ms: number): void {
  if (ms > SLOW_MS) pauseEnd = performance.now() + Math.min(ms, MAX_PAUSE_MS);
}

export const isPauseDue = (): boolean => pauseEnd !== undefined;

/** Returns how long programs should pause after slow work. Only the first caller has to. */
export function takePauseMs(): number {
  const remainingMs = pauseEnd === undefined ? 0 : pauseEnd - performance.now();
  pauseEnd = undefined;
  return Math.max(0, remainingMs);
}

/** Counts `steps`, and returns whether the caller should now offer to yield. This is cheaper than reading the clock. */
export function isYieldDue(steps = STEPS_PER_ITEM): boolean {
  countWork(steps);
  return countedSteps >= STEPS_PER_CHECK;
}

/** Returns the steps since the last call. */
export function takeCountedSteps(): number {
  const steps = Math.min(countedSteps, MAX_COUNTED_STEPS);
  countedSteps = 0;
  return steps;
}

/** Makes a yield due until `takeCountedSteps` is called, so that other work on the thread cannot decide when. */
export function requireYield(): void {
  countedSteps = MAX_COUNTED_STEPS;
}

/** A computation that pauses with a bare `yield` when `isYieldDue`. */
export type Pausable<T> = Generator<undefined, T>;

/** For callers that cannot pause. Unless their input is small, they need `withWorkLimit`. */
export function runWithoutPauses<T>(work: Pausable<T>): T {
  let step = work.next();
  while (!step.done) step = work.next();
  return step.value;
}
