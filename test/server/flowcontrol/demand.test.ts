import { describe, expect, it } from "vitest";
import { Demand } from "../../../server/flowcontrol/demand.js";

describe("Demand", () => {
  it("measures each adjustment period separately", () => {
    const demand = new Demand(0);
    demand.set(10, 0);
    demand.set(0, 10_000);
    demand.endPeriod(10_000, 1);
    expect(demand.peak).toBe(10);
    expect(demand.smoothed).toBe(10);
    expect(demand.isIdle).toBe(true);

    demand.endPeriod(20_000, 1);
    expect(demand.peak).toBe(0);
    expect(demand.smoothed).toBeCloseTo(9.77);

    demand.set(20, 20_000);
    demand.endPeriod(30_000, 1);
    expect(demand.smoothed).toBe(20);
  });
});
