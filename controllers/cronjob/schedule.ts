/** The schedule of a CronJob, in its time zone. */
import { parseSchedule, type Schedule } from "../../api/kinds/batch/cronjob/schedule.js";
import { loadLocation, type TimeZone, UTC, ZoneError } from "../../api/machinery/time-zone.js";
import type { CronJob } from "../../client/api.js";

/** Loads the zone named in `spec.timeZone`, or returns UTC. Throws ZoneError. */
export const loadTimeZone = (cronJob: CronJob): TimeZone =>
  cronJob.spec.timeZone === undefined ? UTC : loadLocation(cronJob.spec.timeZone);

/**
 * Parses a CronJob's schedule, or throws ScheduleError. An unknown time zone is treated as UTC here; the controller
 * reports that error separately.
 */
export function parseCronJobSchedule(cronJob: CronJob): Schedule {
  let zone = UTC;
  try {
    zone = loadTimeZone(cronJob);
  } catch (error) {
    if (!(error instanceof ZoneError)) throw error;
  }
  return parseSchedule(cronJob.spec.schedule, zone);
}
