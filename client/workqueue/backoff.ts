/** Computes retry delays from each key's consecutive failures. */
interface Backoff {
  /** Counts a failure of `key`, and returns the milliseconds to wait. */
  nextDelayMs(key: string): number;
  forget(key: string): void;
  failures(key: string): number;
}

/**
 * Creates a backoff of `base * 2^failures` milliseconds, up to `max`. The defaults match client-go's per-item rate
 * limiter.
 */
export function exponentialBackoff(base = 5, max = 1_000_000): Backoff {
  const counts = new Map<string, number>();
  return {
    nextDelayMs(key) {
      const count = counts.get(key) ?? 0;
      counts.set(key, count + 1);
      return Math.min(base * 2 ** count, max);
    },
    forget: (key) => void counts.delete(key),
    failures: (key) => counts.get(key) ?? 0,
  };
}
