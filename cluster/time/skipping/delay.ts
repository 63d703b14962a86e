/**
 * The inputs for deciding when an idle cluster may skip ahead to its next timer. Times come from `performance.now()`.
 */
export interface SkipState {
  readonly now: number;
  /** The time until the next timer that a client may wait for; infinite if there is none. */
  readonly nextTimerInMs: number;
  /** Whether a client is reacting, or waits for a response. */
  readonly hasBusyClient: boolean;
  /** Whether any client is connected. */
  readonly hasConnections: boolean;
  readonly lastRequestAt: number;
  readonly lastChangeAt: number;
  readonly lastSkipAt: number;
  /** How many times the clock has skipped since the last client request. */
  readonly skipCount: number;
}

/** Each state lasts at least this long, so that a cycle such as a crash loop does not flood the clients. */
export const MIN_PAUSE_MS = 20;
/** Once no request has arrived for this long, the pauses between skips start to grow. */
const SLOWDOWN_AFTER_MS = 1000;
/**
 * The pause between skips, as a fraction of the time since the last request. It slows endless cycles, such as a crash
 * loop.
 */
const SLOWDOWN_RATIO = 1 / 8;
/** If no client is connected, the clock may skip this many times in a row without waiting MIN_PAUSE_MS. */
const MAX_SKIPS_WITHOUT_PAUSE = 100;

/** Returns how many milliseconds to wait before skipping, or 0 to skip now. */
export function delayBeforeSkip({
  now,
  nextTimerInMs,
  hasBusyClient,
  hasConnections,
  lastRequestAt,
  lastChangeAt,
  lastSkipAt,
  skipCount,
}: SkipState): number {
  if (nextTimerInMs === Number.POSITIVE_INFINITY) return nextTimerInMs;
  // The timer is due within 1 ms, which is not worth skipping. Check again just after it has fired.
  if (nextTimerInMs <= 1) return 2;
  if (hasBusyClient) return MIN_PAUSE_MS;

  const needsPause = hasConnections || skipCount > MAX_SKIPS_WITHOUT_PAUSE;
  const pauseMs = needsPause ? lastChangeAt + MIN_PAUSE_MS - now : 0;

  const sinceLastRequest = now - lastRequestAt;
  const isSlowingDown = sinceLastRequest > SLOWDOWN_AFTER_MS;
  const slowdownDelayMs = isSlowingDown ? lastSkipAt + sinceLastRequest * SLOWDOWN_RATIO - now : 0;
  return Math.max(pauseMs, slowdownDelayMs, 0);
}
