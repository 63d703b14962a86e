import { describe, expect, it } from "vitest";
import { delayBeforeSkip, REACTION_MS, type SkipState } from "../../../../cluster/time/skipping/delay.js";

const HOUR = 3_600_000;
const quiet: SkipState = {
  now: 1e6,
  dueIn: HOUR,
  isAsked: false,
  isWatched: false,
  lastAsked: 1e6 - 500,
  lastChange: 1e6,
  lastLeap: 1e6,
  leaps: 0,
};

describe("when time may skip", () => {
  it.each<[what: string, moment: Partial<SkipState>, pause: number]>([
    ["at once, where everything is at rest", {}, 0],
    [
      "never, where nothing is due that anybody waits for",
      { dueIn: Number.POSITIVE_INFINITY },
      Number.POSITIVE_INFINITY,
    ],
    ["not over a moment that is here anyway", { dueIn: 1 }, 2],
    ["not while a request is being answered", { isAsked: true }, REACTION_MS],
    ["not before those who watch could react to a change", { isWatched: true, lastChange: 1e6 - 5 }, REACTION_MS - 5],
    ["when they had time to react", { isWatched: true, lastChange: 1e6 - REACTION_MS }, 0],
    ["later and later, when nobody asks for anything: after 8 s once a second", { lastAsked: 1e6 - 8000 }, 1000],
    ["after 80 s every ten seconds", { lastAsked: 1e6 - 80_000, lastLeap: 1e6 - 9000 }, 1000],
    ["at once, if it has not skipped for long", { lastAsked: 1e6 - 8000, lastLeap: 1e6 - 2000 }, 0],
    ["without haste, where something has gone on and on", { leaps: 101 }, REACTION_MS],
  ])("%s", (_what, moment, pause) => expect(delayBeforeSkip({ ...quiet, ...moment })).toBe(pause));
});
