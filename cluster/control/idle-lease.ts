import { systemClock } from "../../client/clock/clock.js";
import type { Timer } from "../../client/component/types.js";

/** Keeps something while it is used, and for some time after. */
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
  let isOver = false;
  let timer: Timer | undefined;
  const rest = (): void => {
    systemClock.clearTimeout(timer);
    timer =
      isOver || holders > 0
        ? undefined
        : systemClock.setTimeout(() => {
            isOver = true;
            onIdle();
          }, idleMs);
  };
  rest();
  return {
    hold() {
      holders++;
      rest();
      let isHeld = true;
      return () => {
        if (!isHeld) return;
        isHeld = false;
        holders--;
        rest();
      };
    },
    end() {
      isOver = true;
      rest();
    },
  };
}
