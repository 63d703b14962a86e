import { describe, expect, it } from "vitest";
import { skippingClock } from "../../../../cluster/time/skipping/clock.js";

const DAY = 24 * 3_600_000;
const YEAR = 365 * DAY;

describe("skippingClock", () => {
  it("runs due timers in order during a leap, and periodic ones only once", async () => {
    const clock = skippingClock(Date.now());
    const ran: string[] = [];
    const renew = (): void => {
      ran.push("renewed");
      clock.setTimeout(renew, 10_000, "periodic");
    };
    clock.setTimeout(() => ran.push("over"), YEAR);
    clock.setTimeout(() => ran.push("next run"), DAY, "scheduled");
    clock.setTimeout(renew, 10_000, "periodic");
    clock.setTimeout(() => ran.push("later"), 2 * YEAR);
    const gone = clock.setTimeout(() => ran.push("never"), 5000);
    clock.clearTimeout(gone);
    expect((clock.wanted() ?? 0) - clock.now()).toBeLessThanOrEqual(DAY);
    const to = clock.now() + YEAR + 1000;
    await clock.leap(to, async () => void ran.push("-"));
    clock.stop();
    expect(ran).toEqual(["renewed", "-", "next run", "-", "over", "-"]);
    expect(clock.now()).toBeGreaterThanOrEqual(to);
    expect(clock.now()).toBeLessThan(to + 60_000);
  });
  it("advances in real time between leaps", async () => {
    const clock = skippingClock(Date.now() + YEAR);
    const from = clock.now();
    await new Promise<void>((resolve) => void clock.setTimeout(resolve, 20));
    clock.stop();
    expect(clock.now() - from).toBeGreaterThanOrEqual(20);
    expect(clock.now() - from).toBeLessThan(60_000);
  });
});
