import type { Clock } from "../../../client/component/types.js";

/**
 * The initial and the maximum retry backoff (--retry-interval-start and --retry-interval-max). A request that the
 * driver rejects as impossible waits for the maximum.
 */
export const RETRY_START_MS = 1_000;
export const RETRY_MAX_MS = 300_000;

/** Delays retries for claims whose request is infeasible. Source: external-resizer pkg/util slowset. */
export class SlowSet {
  private readonly delayedSince = new Map<string, number>();

  constructor(private readonly clock: Clock) {}

  /** Starts a delay of `RETRY_MAX_MS` for a claim, unless the claim is already delayed. */
  begin(key: string): void {
    if (!this.delayedSince.has(key)) this.delayedSince.set(key, this.clock.now());
  }

  end(key: string): void {
    this.delayedSince.delete(key);
  }

  /** Returns the milliseconds until the claim may be retried. A delay that has expired is forgotten. */
  remainingMs(key: string): number {
    const since = this.delayedSince.get(key);
    if (since === undefined) return 0;
    const remainingMs = since + RETRY_MAX_MS - this.clock.now();
    if (remainingMs <= 0) this.end(key);
    return Math.max(0, remainingMs);
  }
}
