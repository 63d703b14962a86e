/**
 * Makes guessing codes slow. Right codes cost nothing, so a class behind one address gets in, also with many typing
 * mistakes.
 */
interface Budget {
  /** Wrong tries at once. */
  readonly tries: number;
  /** After that, one in this time. */
  readonly eachMs: number;
}

/** With 30 learners, who have 30 of 86 million codes, guessing finds one after a month on average. */
const ALL: Budget = { tries: 500, eachMs: 1000 };
const ADDRESS: Budget = { tries: 100, eachMs: 2000 };
const EVERYWHERE = "";

export interface CodeGuard {
  /** How many milliseconds an address has to wait before its next try; 0: none. */
  waitFor(address: string): number;
  /** A try from this address was wrong. */
  blame(address: string): void;
}

export function createCodeGuard(now: () => number = () => performance.now()): CodeGuard {
  /** The time at which the tries of an address are all there again. */
  const full = new Map<string, number>();
  const budgetOf = (address: string): Budget => (address === EVERYWHERE ? ALL : ADDRESS);
  const wait = (address: string): number => {
    const { tries, eachMs } = budgetOf(address);
    return Math.max(0, (full.get(address) ?? 0) - now() - (tries - 1) * eachMs);
  };
  const charge = (address: string): void =>
    void full.set(address, Math.max(full.get(address) ?? 0, now()) + budgetOf(address).eachMs);
  return {
    waitFor: (address) => Math.max(wait(EVERYWHERE), wait(address)),
    blame(address) {
      for (const [one, time] of full) if (time <= now()) full.delete(one);
      charge(EVERYWHERE);
      charge(address);
    },
  };
}
