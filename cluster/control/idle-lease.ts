import { systemClock } from "../../client/clock/clock.js";
import type { Timer } from "../../client/component/types.js";

/** A lease that expires after it has had no holder for some time. */
export interface IdleLease {
  /** Keeps the lease alive until the returned function is called. */
  hold(): () => void;
  /** Ends the lease without calling `onIdle`. */
  cancel(): void;
}

/**
 * Calls `onIdle` once, after the lease has had no holder for `idleMs`. It uses real time, because holders are outside
 * the cluster.
 */
export function createIdleLease(idleMs: number, onIdle: () => void): IdleLease {
  let holders = 0;
  let hasEnded = false;
  let timer: Timer | undefined;
  const expire = (): void => {
    hasEnded = true;
    onIdle();
  };
  const restartTimer = (): void => {
    systemClock.clearTimeout(timer);
    const isIdle = !hasEnded && holders === 0;
    timer = isIdle ? systemClock.setTimeout(expire, idleMs) : undefined;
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
    cancel() {
      hasEnded = true;
      restartTimer();
    },
  };
}
