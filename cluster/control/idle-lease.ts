import { systemClock } from "../../client/clock/clock.js";
import type { Timer } from "../../client/component/types.js";

/** A lease that expires after it has had no holder for some time. */
export interface IdleLease {
  /** Marks it as used until the returned function is called. */
  hold(): () => void;
  /** Ends the lease without calling `onIdle`. */
  end(): void;
}

/**
 * Calls `onIdle` once, when there was no user for `idleMs`. It uses the machine's clock, because the users are outside
 * the cluster.
 */
export function createIdleLease(idleMs: number, onIdle: () => void): IdleLease {
  let holders = 0;
  let hasEnded = false;
  let timer: Timer | undefined;
  const restartTimer = (): void => {
    systemClock.clearTimeout(timer);
    timer =
      hasEnded || holders > 0
        ? undefined
        : systemClock.setTimeout(() => {
            hasEnded = true;
            onIdle();
          }, idleMs);
  };
  restartTimer();
  return {
    hold() {
      holders++;
      restartTimer();
      let isHeld = true;
      return () => {
        if (!isHeld) return;
        isHeld = false;
        holders--;
        restartTimer();
      };
    },
    end() {
      hasEnded = true;
      restartTimer();
    },
  };
}
