import { OUTSIDE_CLIENT_WAIT_MS } from "../../../client/component/outside-clients.js";

/**
 * The inputs for deciding when an idle cluster may skip ahead to its next timer. Times come from `performance.now()`.
 */
export interface SkipState {
  readonly now: number;
  /** The time until the next timer that a client may wait for; infinite if there is none. */
  readonly nextTimerInMs: number;
  readonly hasPendingRequests: boolean;
  /** Whether any client is connected. Such a client may react to a change. */
  readonly hasConnections: boolean;
  readonly lastRequestAt: number;
  readonly lastChangeAt: number;
  readonly lastSkipAt: number;
  /** How many times the clock has skipped since the last client request. */
  readonly skipCount: number;
}

export const REACTION_MS = OUTSIDE_CLIENT_WAIT_MS.reaction;
/** Once no request has arrived for this long, the pauses between skips start to grow. */
const SLOWDOWN_AFTER_MS = 1000;
/**
 * The pause between skips, as a fraction of the time since the last request. It slows endless cycles, such as a crash
 * loop.
 */
const SLOWDOWN_RATIO = 1 / 8;
/** If no client is connected, the clock may skip this many times in a row without waiting REACTION_MS. */
const MAX_SKIPS_WITHOUT_PAUSE = 100;

/** Returns how many milliseconds to wait before skipping, or 0 to skip now. */
export function delayBeforeSkip({
  now,
  nextTimerInMs,
  hasPendingRequests,
  hasConnections,
  lastRequestAt,
  lastChangeAt,
  lastSkipAt,
  skipCount,
}: SkipState): number {
  if (nextTimerInMs === Number.POSITIVE_INFINITY) return nextTimerInMs;
  // The timer is due within 1 ms, which is not worth skipping. Check again just after it has fired.
  if (nextTimerInMs <= 1) return 2;
  if (hasPendingRequests) return REACTION_MS;

  const waitsForReaction = hasConnections || skipCount > MAX_SKIPS_WITHOUT_PAUSE;
  const reactionDelayMs = waitsForReaction ? lastChangeAt + REACTION_MS - now : 0;

  const sinceLastRequest = now - lastRequestAt;
  const isSlowingDown = sinceLastRequest > SLOWDOWN_AFTER_MS;
  const slowdownDelayMs = isSlowingDown ? lastSkipAt + sinceLastRequest * SLOWDOWN_RATIO - now : 0;
  return Math.max(reactionDelayMs, slowdownDelayMs, 0);
}
