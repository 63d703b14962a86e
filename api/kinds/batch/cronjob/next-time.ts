/**
 * Finds the next time of a cron schedule. The search moves forward by the largest unit that does not match yet: it
 * "waits" for a month, a day, an hour or a minute. Ordinarily, it ends at the next matching minute on the wall clock.
 *
 * A wait checks the larger units again only when its own unit starts over. A clock change at midnight, off the hour, or
 * by half an hour can hide that moment, so a real cluster misses a start or adds one. The result even depends on where
 * the search begins: on Lord Howe Island, `0 12 * * *` finds noon on 2024-10-06 from 05:00, but not from 00:00.
 *
 * Only the same steps give the same times, so they are adapted from robfig/cron, spec.go SpecSchedule.Next.
 */
import { localTimeToEpochMs, type TimeZone } from "../../../machinery/time-zone.js";
import type { CronFields } from "./fields.js";

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
const DAY_MS = 24 * HOUR_MS;
const MAX_YEARS_AHEAD = 5;

const roundDown = (ms: number, unitMs: number): number => Math.floor(ms / unitMs) * unitMs;

/** Converts between instants and wall times. A wall time is a Date whose UTC fields show the zone's clock. */
class WallClock implements TimeZone {
  private readonly knownOffsets = new Map<number, number>();

  constructor(private readonly zone: TimeZone) {}

  read(at: number): Date {
    return new Date(at + this.offsetMsAt(at));
  }

  resolve(wallMs: number): number {
    return localTimeToEpochMs(this, wallMs);
  }

  /** Looking up an offset is slow, so a day without a clock change is looked up only at its ends. */
  offsetMsAt(at: number): number {
    const dayStart = roundDown(at, DAY_MS);
    const offsetMs = this.lookUp(dayStart);
    return offsetMs === this.lookUp(dayStart + DAY_MS) ? offsetMs : this.lookUp(at);
  }

  private lookUp(at: number): number {
    return this.knownOffsets.getOrInsertComputed(at, () => this.zone.offsetMsAt(at));
  }
}

interface CronSearch {
  readonly fields: CronFields;
  readonly clock: WallClock;
  readonly lastYear: number;
}

type AwaitedUnit = "month" | "day" | "hour" | "minute";

interface SearchPosition {
  readonly at: number;
  /** The unit to wait for from here, or how the search ended. */
  readonly state: AwaitedUnit | "due" | "never";
}

/** Finds the largest unit of an instant that does not match the schedule, or ends the search. */
function judge(search: CronSearch, at: number): SearchPosition {
  const wall = search.clock.read(at);
  if (Number.isNaN(wall.getTime()) || wall.getUTCFullYear() > search.lastYear) return { at, state: "never" };
  if (!search.fields.months.has(wall.getUTCMonth() + 1)) return { at, state: "month" };
  if (!search.fields.includesDay(wall)) return { at, state: "day" };
  return judgeTimeOfDay(search, at);
}

/** Checks only the hour and the minute, and assumes that the date matches. */
function judgeTimeOfDay({ fields, clock }: CronSearch, at: number): SearchPosition {
  const wall = clock.read(at);
  if (!fields.hours.has(wall.getUTCHours())) return { at, state: "hour" };
  return { at, state: fields.minutes.has(wall.getUTCMinutes()) ? "due" : "minute" };
}

/**
 * Moves forward by at least one unit. Only the first move of a search (`isFirst`) rounds `from` down to the start of
 * its unit. Later moves assume that they are at such a start, so a shift caused by a clock change carries over.
 */
type CronWait = (search: CronSearch, from: number, isFirst: boolean) => SearchPosition;

/**
 * Moves to the same day and time of the next month, normally 00:00 on the 1st. West of UTC, if the clock skips that
 * midnight, the move lands at 23:00 on the day before, and later moves keep that day of the month and that time.
 */
const waitForMonth: CronWait = (search, from, isFirst) => {
  const { clock } = search;
  const start = isFirst ? clock.resolve(roundDown(clock.read(from).setUTCDate(1), DAY_MS)) : from;
  const wall = clock.read(start);
  return judge(search, clock.resolve(wall.setUTCMonth(wall.getUTCMonth() + 1)));
};

/** Moves to hour 0 of the next scheduled day, or of the next 1st if sooner. Only a 1st has its month checked. */
const waitForDay: CronWait = (search, from, isFirst) => {
  const { fields, clock } = search;
  const start = clock.read(from);
  if (isFirst) start.setUTCHours(0, 0, 0);
  // A clock change may have left the search away from midnight. Hours from 13 on round up to the coming midnight, and
  // the move starts there: from Monday 23:00, the first day checked is Wednesday. The minutes are kept.
  const daysAhead = start.getUTCHours() >= 13 ? 2 : 1;

  for (let wallMs = start.setUTCHours(0) + daysAhead * DAY_MS; ; wallMs += DAY_MS) {
    const date = new Date(wallMs);
    const isSameMonth = date.getUTCDate() > 1;
    if (isSameMonth && !fields.includesDay(date)) continue;

    const resolved = clock.resolve(wallMs);
    const earlyByMs = wallMs - clock.read(resolved).getTime();
    // A skipped midnight resolves to an earlier time west of UTC, which is corrected below. East of UTC it resolves to
    // a later time, and a real cluster misses the whole day.
    if (earlyByMs < 0) continue;
    const at = resolved + earlyByMs;
    return isSameMonth ? judgeTimeOfDay(search, at) : judge(search, at);
  }
};

/**
 * Moves by 60 elapsed minutes. The date is checked again only in hour 0, so if the clock skips that hour, the new day
 * is taken to match because the day before did.
 */
const waitForHour: CronWait = (search, from, isFirst) => {
  const { clock } = search;
  const start = isFirst ? clock.resolve(roundDown(clock.read(from).getTime(), HOUR_MS)) : from;
  const at = start + HOUR_MS;
  return clock.read(at).getUTCHours() > 0 ? judgeTimeOfDay(search, at) : judge(search, at);
};

/**
 * Moves by one minute. The hour is checked again only at minute 0, so if the clock jumps from 02:45 to 03:45, a
 * schedule for 02:50 is due at 03:50.
 */
const waitForMinute: CronWait = (search, from) => {
  const at = from + MINUTE_MS;
  const minute = search.clock.read(at).getUTCMinutes();
  if (minute > 0) return { at, state: search.fields.minutes.has(minute) ? "due" : "minute" };
  return judge(search, at);
};

const WAITS: Readonly<Record<AwaitedUnit, CronWait>> = {
  month: waitForMonth,
  day: waitForDay,
  hour: waitForHour,
  minute: waitForMinute,
};

/** Returns the first scheduled time after `after`, or undefined if there is none in its year or the next five. */
export function nextTime(fields: CronFields, zone: TimeZone, after: number): number | undefined {
  if (fields.minutes.size === 0 || fields.hours.size === 0) return undefined;
  const clock = new WallClock(zone);
  const origin = roundDown(after + 1000, MINUTE_MS);
  const search = { fields, clock, lastYear: clock.read(origin).getUTCFullYear() + MAX_YEARS_AHEAD };

  const first = judge(search, origin);
  let position = first.state === "due" && origin <= after ? judge(search, origin + MINUTE_MS) : first;
  while (position.state !== "due" && position.state !== "never") {
    position = WAITS[position.state](search, position.at, position === first);
  }
  return position.state === "due" ? position.at : undefined;
}
