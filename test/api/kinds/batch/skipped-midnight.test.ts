import { describe, expect, it } from "vitest";
import { parseSchedule } from "../../../../api/kinds/batch/cronjob/schedule.js";

const next = (schedule: string, after: string): number | undefined => parseSchedule(schedule).next(Date.parse(after));

describe("a cron schedule in a zone that skips midnight", () => {
  it("misses that day east of UTC, if the day before is not scheduled", () => {
    expect(next("TZ=Africa/Cairo 0 9 * * fri", "2026-04-22T10:00+02:00")).toBe(Date.parse("2026-05-01T09:00+03:00"));
  });

  it("enters a month near its end if its first midnight is skipped", () => {
    expect(next("TZ=America/Asuncion 0 23 1 10 *", "2023-09-20T10:00-04:00")).toBe(
      Date.parse("2024-10-01T23:00-04:00"),
    );
  });
});
