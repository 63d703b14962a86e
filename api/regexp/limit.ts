/**
 * The limit that keeps users' patterns from blocking the event loop. Every matcher counts its steps here. A caller puts
 * all the matches that it makes without yielding into one `withPatternLimit`, so that many slow matches fail like one.
 * The variables of this module describe the thread, which all clusters share.
 */
import { startCpuStopwatch } from "./cpu-stopwatch.js";

/** The CPU time for matching. Requests and DNS queries have short texts, and many of them can arrive at once. */
const LIMITS_MS = { command: 750, request: 100, query: 10 };
/** The stopwatch starts after this many steps, so an ordinary match does not depend on the machine or its load. */
const FREE_STEPS = 1_000_000;
const STEPS_PER_CHECK = 100_000;
/** Matching that takes longer than this is followed by a pause of the same length. */
const SLOW_MS = 50;

export class PatternLimitError extends Error {}

interface PatternLimit {
  readonly maxMs: number;
  readonly Failure: new (message: string) => Error;
  stepsUntilCheck: number;
  elapsedMs?: () => number;
}

let activeLimit: PatternLimit | undefined;
let stepsUntilYield = FREE_STEPS;
let pauseEnd: number | undefined;

export function failAtPatternLimit(): never {
  const Failure = activeLimit?.Failure ?? PatternLimitError;
  throw new Failure("the pattern takes too long on this text (mockube's match limit)");
}

/** Records the work of a matcher, or an upper bound of it. Only within `withPatternLimit` can this throw. */
export function countMatchSteps(steps: number): void {
  if (stepsUntilYield > 0) stepsUntilYield -= steps;
  if (!activeLimit) return;
  activeLimit.stepsUntilCheck -= steps;
  if (activeLimit.stepsUntilCheck > 0) return;
  activeLimit.stepsUntilCheck = STEPS_PER_CHECK;
  activeLimit.elapsedMs ??= startCpuStopwatch();
  if (activeLimit.elapsedMs() > activeLimit.maxMs) failAtPatternLimit();
}

/** Runs synchronous code that matches patterns, and throws a `Failure` at the limit. The outermost call decides. */
export function withPatternLimit<T>(
  kind: keyof typeof LIMITS_MS,
  run: () => T,
  Failure: PatternLimit["Failure"] = PatternLimitError,
): T {
  if (activeLimit) return run();
  const limit: PatternLimit = { maxMs: LIMITS_MS[kind], Failure, stepsUntilCheck: FREE_STEPS };
  activeLimit = limit;
  try {
    return run();
  } finally {
    activeLimit = undefined;
    const elapsedMs = limit.elapsedMs?.() ?? 0;
    if (elapsedMs > SLOW_MS) pauseEnd = performance.now() + Math.min(elapsedMs, limit.maxMs);
  }
}

/** Like `withPatternLimit`, but returns the error. */
export function tryWithPatternLimit<T>(kind: keyof typeof LIMITS_MS, run: () => T): T | PatternLimitError {
  try {
    return withPatternLimit(kind, run);
  } catch (error) {
    if (error instanceof PatternLimitError) return error;
    throw error;
  }
}

export const isMatchPauseDue = (): boolean => pauseEnd !== undefined;

/** Returns how long programs should pause after a slow match. Only the first caller has to. */
export function takeMatchPauseMs(): number {
  const remainingMs = pauseEnd === undefined ? 0 : pauseEnd - performance.now();
  pauseEnd = undefined;
  return Math.max(0, remainingMs);
}

/** Whether so much has been matched that a loop should offer to yield. This is cheaper than reading the clock. */
export function shouldYieldAfterMatching(): boolean {
  // Code within a limit cannot yield, so leave that to its caller.
  if (activeLimit) return false;
  if (stepsUntilYield > 0) return isMatchPauseDue();
  stepsUntilYield = FREE_STEPS;
  return true;
}
