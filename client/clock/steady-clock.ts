/**
 * A clock that never goes backwards. mockube uses one clock for both timestamps and deadlines, whereas Go has a
 * separate monotonic clock for timeouts, backoffs and probes. If our clock were set back an hour, every deadline would
 * be delayed by an hour.
 */
import type { Clock } from "../component/types.js";
import { systemClock } from "./clock.js";

/** The speed of the clock while it is ahead of the machine's: 1/12 slower, which is chrony's maximum slew rate. */
const SLEWED_SPEED = 11 / 12;

interface SteadyClock extends Clock {
  readonly steady: true;
}

export const isSteady = (clock: Clock): clock is SteadyClock => "steady" in clock;

/**
 * Follows `machine`, including its forward jumps. When `machine` is set back, this clock keeps running, slightly
 * slower, until the two agree again. `monotonic` counts milliseconds from any origin.
 */
export function steadyClock(
  machine: Clock = systemClock,
  monotonic: () => number = () => performance.now(),
): SteadyClock {
  let time = machine.now();
  let readAt = monotonic();
  const now = (): number => {
    const monotonicNow = monotonic();
    time = Math.max(machine.now(), time + (monotonicNow - readAt) * SLEWED_SPEED);
    readAt = monotonicNow;
    return Math.floor(time);
  };
  return {
    steady: true,
    now,
    setTimeout(run, ms, repeats) {
      // While this clock is ahead of the machine's, it runs slowly. The machine's timer must then wait longer for `ms`
      // to pass on this clock.
      const aheadMs = Math.max(now() - machine.now(), 0);
      return machine.setTimeout(run, Math.min(ms + aheadMs, Math.ceil(ms / SLEWED_SPEED)), repeats);
    },
    clearTimeout: (timer) => machine.clearTimeout(timer),
  };
}
