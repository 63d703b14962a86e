import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { Throttle } from "../../simulation/kernel/scheduling/throttle.js";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const createThrottle = (limit: number | undefined, isExpectedToEnd = false, hasData = false): Throttle =>
  Object.assign(new Throttle(), {
    terms: { limitInCores: () => limit, isExpectedToEnd: () => isExpectedToEnd, isProcessingData: () => hasData },
  });

/** Works in slices of 5 ms on the fake clock, and returns the share of a core that the work has got. */
function work(throttle: Throttle, cpuMs: number): number {
  const start = performance.now();
  for (let usedMs = 0; usedMs < cpuMs; usedMs += 5) {
    vi.advanceTimersByTime(5);
    throttle.charge(5);
    throttle.afterPause(() => {});
    vi.runAllTimers();
  }
  return cpuMs / (performance.now() - start);
}

describe("the throttle of an endless container", () => {
  it.each([
    [0.05, 0.05],
    [undefined, 0.1],
    [2, 1],
  ])("gives a limit of %s cores a share of %s after its burst", (limit, share) => {
    const throttle = createThrottle(limit);
    expect(work(throttle, 1995)).toBe(1);
    expect(work(throttle, 1000)).toBeCloseTo(share);
  });

  it("gives a longer burst to work that is expected to end", () => {
    const throttle = createThrottle(0.05, true);
    expect(work(throttle, 59_995)).toBe(1);
    expect(work(throttle, 1000)).toBeCloseTo(0.05);
  });

  it("never slows a database that is loading data", () => {
    expect(work(createThrottle(0.05, false, true), 70_000)).toBe(1);
  });

  it("gives a new burst once the work has ended", () => {
    const throttle = createThrottle(0.05);
    work(throttle, 3000);
    vi.advanceTimersByTime(3000);
    expect([throttle.isActive, work(throttle, 1000)]).toEqual([false, 1]);
  });
});
