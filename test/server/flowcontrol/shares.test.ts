import { describe, expect, it } from "vitest";
import { MANDATORY_LEVELS, SUGGESTED_LEVELS } from "../../../api/kinds/flowcontrol/bootstrap.js";
import { allocateSeats, computeSeatBounds, type SeatBounds } from "../../../server/flowcontrol/shares.js";

const { exempt, ...limited } = { ...MANDATORY_LEVELS, ...SUGGESTED_LEVELS };
const names = Object.keys(limited);
const bounds = computeSeatBounds([...Object.values(limited), exempt]);
const free = bounds.pop() as SeatBounds;
const at = (
  wants: Readonly<Record<string, readonly [peak: number, smoothed: number]>>,
  peak = 1,
): Record<string, number> => {
  const levels = bounds.map((bound, i) => ({
    ...bound,
    peak: wants[names[i]]?.[0] ?? 0,
    smoothed: wants[names[i]]?.[1] ?? 0,
  }));
  return Object.fromEntries(allocateSeats(levels, { ...free, peak }).map((seats, i) => [names[i], seats]));
};

describe("flow control: seats of priority levels", () => {
  it("divides 600 seats by nominal concurrency shares", () => {
    expect(Object.fromEntries(bounds.map(({ nominal, least, most }, i) => [names[i], [nominal, least, most]]))).toEqual(
      {
        "catch-all": [13, 13, 613],
        system: [74, 50, 674],
        "node-high": [98, 73, 698],
        "leader-election": [25, 25, 625],
        "workload-high": [98, 49, 698],
        "workload-low": [245, 24, 845],
        "global-default": [49, 24, 649],
      },
    );
  });

  it("lends unused seats to busy levels", () => {
    const idle = {
      "catch-all": 30,
      system: 117,
      "node-high": 170,
      "leader-election": 58,
      "workload-high": 114,
      "workload-low": 56,
      "global-default": 56,
    };
    expect(at({})).toEqual(idle);
    const busy = at({ "workload-low": [400, 380] });
    expect(busy["workload-low"]).toBeGreaterThan(245);
    expect(Object.values(busy).reduce((a, b) => a + b)).toBeCloseTo(602, -1);
    for (const [i, name] of names.entries()) expect(busy[name]).toBeGreaterThanOrEqual(bounds[i]?.least ?? 0);
  });

  it("satisfies Exempt levels first", () => {
    expect(at({}, 1000)).toEqual(Object.fromEntries(names.map((name, i) => [name, bounds[i]?.least])));
  });

  it("gives no seats to a level with zero shares and no borrowing", () => {
    const levels = computeSeatBounds([
      { type: "Limited", limited: { nominalConcurrencyShares: 0, borrowingLimitPercent: 0 } },
      limited["global-default"],
    ]);
    const seats = allocateSeats(
      levels.map((level) => ({ ...level, peak: 9, smoothed: 9 })),
      { ...free, peak: 0 },
    );
    expect(seats).toEqual([0, 600]);
  });
});
