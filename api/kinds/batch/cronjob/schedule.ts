/**
 * Cron schedules as Kubernetes reads them: five fields or a descriptor. Syntax, errors and times (daylight saving
 * included) are those of robfig/cron, which no JavaScript library matches. Source: github.com/robfig/cron/v3 parser.go,
 * spec.go.
 */

import { loadLocation, localTimeToEpochMs, type TimeZone, UTC, ZoneError } from "../../../machinery/time-zone.js";
import { parseDuration, TimeError } from "../../time.js";
import { type CronFields, parseFields, ScheduleError } from "./fields.js";

export { ScheduleError };

/** A parsed cron schedule. */
export interface Schedule {
  /**
   * Returns the first scheduled time after `after`, or undefined if there is none within five years. Times are in
   * milliseconds since the epoch.
   */
  next(after: number): number | undefined;
}

const DESCRIPTORS: Readonly<Record<string, string>> = {
  "@yearly": "0 0 1 1 *",
  "@annually": "0 0 1 1 *",
  "@monthly": "0 0 1 * *",
  "@weekly": "0 0 * * 0",
  "@daily": "0 0 * * *",
  "@midnight": "0 0 * * *",
  "@hourly": "0 * * * *",
};

const EVERY = "@every ";

/** Splits off the `TZ=` or `CRON_TZ=` prefix of a schedule, and loads its time zone. */
function splitTimeZone(text: string, defaultZone: TimeZone): { location: TimeZone; spec: string } {
  if (!/^(?:CRON_)?TZ=/.test(text)) return { location: defaultZone, spec: text };
  const space = text.indexOf(" ");
  // If nothing follows the time zone, upstream panics and reports the panic as this error.
  if (space < 0) throw new ScheduleError("invalid schedule format: runtime error: slice bounds out of range [:-1]");
  const name = text.slice(text.indexOf("=") + 1, space);
  try {
    return { location: loadLocation(name), spec: text.slice(space).trim() };
  } catch (error) {
    throw error instanceof ZoneError ? new ScheduleError(`provided bad location ${name}: ${error.message}`) : error;
  }
}

function expandDescriptor(descriptor: string): string {
  if (!Object.hasOwn(DESCRIPTORS, descriptor)) throw new ScheduleError(`unrecognized descriptor: ${descriptor}`);
  return DESCRIPTORS[descriptor];
}

/** Parses a schedule; `zone` applies when the schedule names none. Throws ScheduleError. */
export function parseSchedule(text: string, zone: TimeZone = UTC): Schedule {
  if (text === "") throw new ScheduleError("empty spec string");
  const { location, spec } = splitTimeZone(text, zone);
  if (spec.startsWith(EVERY)) return parseEvery(spec);
  const fields = parseFields(spec.startsWith("@") ? expandDescriptor(spec) : spec);
  return { next: (at) => nextTime(fields, location, at) };
}

/**
 * Parses an `@every` schedule. The interval is truncated to whole seconds, with a minimum of one, and starts at the
 * current second.
 */
function parseEvery(descriptor: string): Schedule {
  let delay: number;
  try {
    delay = Math.max(Math.trunc(parseDuration(descriptor.slice(EVERY.length)) / 1000) * 1000, 1000);
  } catch (error) {
    throw error instanceof TimeError
      ? new ScheduleError(`failed to parse duration ${descriptor}: ${error.message}`)
      : error;
  }
  return { next: (at) => Math.floor(at / 1000) * 1000 + delay };
}

const HOUR = 3_600_000;
const DAY = 24 * HOUR;
const MINUTE = 60_000;

const MAX_SEARCH_YEARS = 5;

const roundDown = (time: number, unit: number): number => Math.floor(time / unit) * unit;

/** Returns a date whose UTC fields show the zone's wall clock at an instant. */
const wallClock = (zone: TimeZone, at: number): Date => new Date(at + zone.offsetMsAt(at));

/**
 * Returns the same wall time in the next month. If that is a skipped midnight, it can resolve to the evening before,
 * and later months are then entered near their end.
 */
function oneMonthLater(zone: TimeZone, wall: number): number {
  const date = new Date(wall);
  return localTimeToEpochMs(zone, date.setUTCMonth(date.getUTCMonth() + 1));
}

/** Returns the wall time to which the first midnight of a month resolves. */
const startOfMonth = (zone: TimeZone, midnight: number): number =>
  wallClock(zone, localTimeToEpochMs(zone, new Date(midnight).setUTCDate(1))).getTime();

/** Finds the start of the next scheduled day or of the next month, counting from the midnight nearest to `wall`. */
function skipDays(fields: CronFields, zone: TimeZone, wall: number): { at: number; isNewMonth: boolean } {
  const date = new Date(wall);
  date.setUTCHours(date.getUTCHours() > 12 ? 48 : 24);
  for (; ; date.setUTCHours(24)) {
    const isNewMonth = date.getUTCDate() === 1;
    if (!isNewMonth && !fields.includesDay(date)) continue;
    const at = localTimeToEpochMs(zone, date.getTime());
    // A skipped midnight resolves to an earlier time west of UTC. East of it, real clusters miss the whole day.
    const shortfall = date.getTime() - wallClock(zone, at).getTime();
    if (shortfall >= 0) return { at: at + shortfall, isNewMonth };
  }
}

/** Advances to the first scheduled minute, or else to the instant at which the minute hand next shows 0. */
function scanHour({ minutes }: CronFields, zone: TimeZone, from: number): CronProbe {
  for (let at = from; ; at += MINUTE) {
    const minute = wallClock(zone, at).getUTCMinutes();
    if (minute === 0 && at > from) return { at, isScheduled: false };
    if (minutes.has(minute)) return { at, isScheduled: true };
  }
}

/**
 * Passes unscheduled hours until a scheduled one or hour 0. As in real clusters, each takes 60 real minutes. So a clock
 * change that is not aligned with the hours can hide a part of one, and a day without hour 0 continues the day before.
 */
function skipHours({ hours }: CronFields, zone: TimeZone, from: number): { at: number; isNewDate: boolean } {
  for (let at = from + HOUR; ; at += HOUR) {
    const hour = wallClock(zone, at).getUTCHours();
    if (hour === 0 || hours.has(hour)) return { at, isNewDate: hour === 0 };
  }
}

/** An instant that is either the result, or the next one to examine. */
interface CronProbe {
  readonly at: number;
  readonly isScheduled?: boolean;
}

function scanDay(fields: CronFields, zone: TimeZone, at: number, isFirst: boolean): CronProbe {
  const clock = wallClock(zone, at);
  if (fields.hours.has(clock.getUTCHours())) return scanHour(fields, zone, at);
  const reached = skipHours(fields, zone, isFirst ? localTimeToEpochMs(zone, roundDown(clock.getTime(), HOUR)) : at);
  return reached.isNewDate ? reached : scanHour(fields, zone, reached.at);
}

/** The first move of a search counts from the beginning of the month, day or hour that it leaves. */
function advance(fields: CronFields, zone: TimeZone, at: number, clock: Date, isFirst: boolean): CronProbe {
  const wall = isFirst ? roundDown(clock.getTime(), DAY) : clock.getTime();
  if (!fields.months.has(clock.getUTCMonth() + 1))
    return { at: oneMonthLater(zone, isFirst ? startOfMonth(zone, wall) : wall) };
  if (fields.includesDay(clock)) return scanDay(fields, zone, at, isFirst);
  const reached = skipDays(fields, zone, wall);
  return reached.isNewMonth ? reached : scanDay(fields, zone, reached.at, false);
}

function nextTime(fields: CronFields, zone: TimeZone, after: number): number | undefined {
  if (fields.minutes.size === 0 || fields.hours.size === 0) return undefined;
  const start = roundDown(after + 1000, MINUTE);
  const lastYear = wallClock(zone, start).getUTCFullYear() + MAX_SEARCH_YEARS;

  for (let at = start, isFirst = true; ; isFirst = false) {
    const clock = wallClock(zone, at);
    if (!(clock.getUTCFullYear() <= lastYear)) return undefined;
    const next = advance(fields, zone, at, clock, isFirst);
    const hasAlreadyBegun = next.at === start && start <= after;
    if (next.isScheduled && !hasAlreadyBegun) return next.at;
    at = next.isScheduled ? next.at + MINUTE : next.at;
  }
}
