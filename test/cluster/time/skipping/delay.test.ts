import { describe, expect, it } from "vitest";
import { delayBeforeSkip, MIN_PAUSE_MS, type SkipState } from "../../../../cluster/time/skipping/delay.js";

const HOUR = 3_600_000;
const quiet: SkipState = {
  now: 1e6,
  nextTimerInMs: HOUR,
  hasBusyClient: false,
  hasConnections: false,
  lastRequestAt: 1e6 - 500,
  lastChangeAt: 1e6,
  lastSkipAt: 1e6,
  skipCount: 0,
};

describe("delayBeforeSkip", () => {
  it.each<[what: string, moment: Partial<SkipState>, pause: number]>([
    ["skips immediately when the cluster is idle", {}, 0],
    [
      "never skips if no awaited timer is pending",
      { nextTimerInMs: Number.POSITIVE_INFINITY },
      Number.POSITIVE_INFINITY,
    ],
    ["waits for a timer that is about to fire", { nextTimerInMs: 1 }, 2],
    ["waits while a request is in flight", { hasBusyClient: true }, MIN_PAUSE_MS],
    ["gives clients time to see a change", { hasConnections: true, lastChangeAt: 1e6 - 5 }, MIN_PAUSE_MS - 5],
    ["skips once clients have had that time", { hasConnections: true, lastChangeAt: 1e6 - MIN_PAUSE_MS }, 0],
    ["skips once a second after 8 s without requests", { lastRequestAt: 1e6 - 8000 }, 1000],
    [
      "skips every ten seconds after 80 s without requests",
      { lastRequestAt: 1e6 - 80_000, lastSkipAt: 1e6 - 9000 },
      1000,
    ],
    ["skips immediately if the last skip was long ago", { lastRequestAt: 1e6 - 8000, lastSkipAt: 1e6 - 2000 }, 0],
    ["slows down after 100 consecutive skips", { skipCount: 101 }, MIN_PAUSE_MS],
  ])("%s", (_what, moment, pause) => expect(delayBeforeSkip({ ...quiet, ...moment })).toBe(pause));
});
