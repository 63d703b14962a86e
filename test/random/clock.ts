import { steadyClock } from "../../client/clock/steady-clock.js";
import { type Clock, type ManualClock, manualClock } from "../../cluster/index.js";

/** The clock of a cluster that runs in real time, on a machine whose time moves only by hand. */
export interface SimulatedClock extends ManualClock {
  /** The machine's date. */
  date(): number;
  /**
   * Sets the machine's date forward or back, as `date -s` does. Its timers are monotonic, so they still run after their
   * delay.
   */
  shiftDate(ms: number): void;
}

export function simulatedClock(start: number): SimulatedClock {
  const monotonic = manualClock(start);
  let offset = 0;
  const machine: Clock = {
    now: () => monotonic.now() + offset,
    setTimeout: monotonic.setTimeout,
    clearTimeout: monotonic.clearTimeout,
  };
  const { now, setTimeout, clearTimeout } = steadyClock(machine, monotonic.now);
  const toClusterTime = (time: number | undefined): number | undefined =>
    time === undefined ? undefined : time - monotonic.now() + now();
  return {
    now,
    setTimeout,
    clearTimeout,
    advance: monotonic.advance,
    leap: (to, rest) => monotonic.leap(to - now() + monotonic.now(), rest),
    next: () => toClusterTime(monotonic.next()),
    wanted: () => toClusterTime(monotonic.wanted()),
    get pending() {
      return monotonic.pending;
    },
    date: machine.now,
    shiftDate(ms) {
      offset += ms;
    },
  };
}
