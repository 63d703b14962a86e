/**
 * Rate-limits wrong join codes with token buckets. Correct codes do not count toward the limit, so a whole class can
 * join from one IP address.
 */
interface Budget {
  /** The number of wrong codes that are allowed without a delay. */
  readonly burst: number;
  /** The time after which one more attempt is allowed. */
  readonly refillMs: number;
}

/** The limit across all addresses. With 30 valid codes out of 86 million, guessing one takes a month on average. */
const GLOBAL_BUDGET: Budget = { burst: 500, refillMs: 1000 };
const ADDRESS_BUDGET: Budget = { burst: 100, refillMs: 2000 };
const GLOBAL_KEY = "";

export interface CodeLimiter {
  /** Returns how many milliseconds an address must wait before its next attempt. */
  requiredWaitMs(address: string): number;
  recordFailure(address: string): void;
}

export function createCodeLimiter(now: () => number = () => performance.now()): CodeLimiter {
  /** The time at which each address's bucket is full again. */
  const refilledAt = new Map<string, number>();
  const budgetOf = (address: string): Budget => (address === GLOBAL_KEY ? GLOBAL_BUDGET : ADDRESS_BUDGET);
  const waitMs = (address: string): number => {
    const { burst, refillMs } = budgetOf(address);
    const msUntilFull = (refilledAt.get(address) ?? 0) - now();
    // An attempt needs one token. The first token arrives `burst - 1` refills before the bucket is full.
    return Math.max(0, msUntilFull - (burst - 1) * refillMs);
  };
  const takeToken = (address: string): void => {
    const fullAt = Math.max(refilledAt.get(address) ?? 0, now());
    refilledAt.set(address, fullAt + budgetOf(address).refillMs);
  };

  return {
    requiredWaitMs: (address) => Math.max(waitMs(GLOBAL_KEY), waitMs(address)),
    recordFailure(address) {
      // Forget the buckets that are full again.
      for (const [key, time] of refilledAt) if (time <= now()) refilledAt.delete(key);
      takeToken(GLOBAL_KEY);
      takeToken(address);
    },
  };
}
