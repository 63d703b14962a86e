/**
 * Cron schedules as Kubernetes reads them: five fields or a descriptor. Syntax, errors and times (daylight saving
 * included) are those of robfig/cron, which no JavaScript library matches. Source: github.com/robfig/cron/v3 parser.go,
 * spec.go.
 */
import { quote } from "../../../machinery/field.js";
import { wholeNumber } from "../../../machinery/int64.js";
import { fromLocal, loadLocation, type TimeZone, UTC, ZoneError } from "../../../machinery/time-zone.js";
import { parseDuration, TimeError } from "../../time.js";

/** Thrown for an invalid schedule, with upstream's error message. */
export class ScheduleError extends Error {}

/** A parsed cron schedule. */
export interface Schedule {
  /**
   * Returns the first scheduled time after `after`, or undefined if there is none within five years. Times are in
   * milliseconds since the epoch.
   */
  next(after: number): number | undefined;
}

interface CronBounds {
  readonly min: number;
  readonly max: number;
  readonly names?: readonly string[];
}

const MINUTES: CronBounds = { min: 0, max: 59 };
const HOURS: CronBounds = { min: 0, max: 23 };
const DAYS: CronBounds = { min: 1, max: 31 };
const MONTHS: CronBounds = {
  min: 1,
  max: 12,
  names: ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"],
};
const WEEKDAYS: CronBounds = { min: 0, max: 6, names: ["sun", "mon", "tue", "wed", "thu", "fri", "sat"] };

/** The values that a cron field matches. `star` is true for "*" and "?". */
interface CronField {
  readonly values: ReadonlySet<number>;
  readonly star: boolean;
}

function toNumber(text: string): number {
  if (!/^[+-]?\d+$/.test(text))
    throw new ScheduleError(`failed to parse int from ${text}: strconv.Atoi: parsing ${quote(text)}: invalid syntax`);
  const number = wholeNumber(text);
  if (number >= 2n ** 63n || number < -(2n ** 63n))
    throw new ScheduleError(
      `failed to parse int from ${text}: strconv.Atoi: parsing ${quote(text)}: value out of range`,
    );
  if (number < 0n) throw new ScheduleError(`negative number (${number}) not allowed: ${text}`);
  return Number(number);
}

function numberOrName(text: string, { names, min }: CronBounds): number {
  const nameIndex = names?.indexOf(text.toLowerCase()) ?? -1;
  return nameIndex < 0 ? toNumber(text) : nameIndex + min;
}

/**
 * Parses a cron range (`*`, `?`, `n` or `n-m`) with an optional `/step`, and adds its values to `values`. Returns
 * whether it is a wildcard without a step above 1.
 */
function parseRange(text: string, bounds: CronBounds, values: Set<number>): boolean {
  const [range = "", ...steps] = text.split("/");
  const [rangeStart = "", ...rangeEnds] = range.split("-");
  let star = rangeStart === "*" || rangeStart === "?";
  let start = bounds.min;
  let end = bounds.max;
  let step = 1;
  if (!star) {
    start = numberOrName(rangeStart, bounds);
    if (rangeEnds.length > 1) throw new ScheduleError(`too many hyphens: ${text}`);
    end = rangeEnds.length === 1 ? numberOrName(rangeEnds[0], bounds) : start;
  }
  if (steps.length > 1) throw new ScheduleError(`too many slashes: ${text}`);
  if (steps.length === 1) {
    step = toNumber(steps[0]);
    // `n/step` means every `step`th value from n to the field's maximum.
    if (rangeEnds.length === 0) end = bounds.max;
    if (step > 1) star = false;
  }
  if (start < bounds.min)
    throw new ScheduleError(`beginning of range (${start}) below minimum (${bounds.min}): ${text}`);
  if (end > bounds.max) throw new ScheduleError(`end of range (${end}) above maximum (${bounds.max}): ${text}`);
  if (start > end) throw new ScheduleError(`beginning of range (${start}) beyond end of range (${end}): ${text}`);
  if (step === 0) throw new ScheduleError(`step of range should be a positive number: ${text}`);
  for (let n = start; n <= end; n += step) values.add(n);
  return star;
}

function parseField(text: string, bounds: CronBounds): CronField {
  const values = new Set<number>();
  let star = false;
  for (const range of new Set(text.split(","))) if (range !== "") star = parseRange(range, bounds, values) || star;
  return { values, star };
}

interface CronFields {
  readonly minute: CronField;
  readonly hour: CronField;
  readonly day: CronField;
  readonly month: CronField;
  readonly weekday: CronField;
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

/** Parses a schedule; `zone` applies when the schedule names none. Throws ScheduleError. */
export function parseSchedule(text: string, zone: TimeZone = UTC): Schedule {
  if (text === "") throw new ScheduleError("empty spec string");
  let spec = text;
  let location = zone;
  if (/^(?:CRON_)?TZ=/.test(text)) {
    const space = text.indexOf(" ");
    // If nothing follows the time zone, upstream panics and reports the panic as this error.
    if (space < 0) throw new ScheduleError("invalid schedule format: runtime error: slice bounds out of range [:-1]");
    const name = text.slice(text.indexOf("=") + 1, space);
    try {
      location = loadLocation(name);
    } catch (error) {
      throw error instanceof ZoneError ? new ScheduleError(`provided bad location ${name}: ${error.message}`) : error;
    }
    spec = text.slice(space).trim();
  }
  if (spec.startsWith(EVERY)) return parseEvery(spec);
  if (spec.startsWith("@")) {
    const fields = Object.hasOwn(DESCRIPTORS, spec) ? DESCRIPTORS[spec] : undefined;
    if (fields === undefined) throw new ScheduleError(`unrecognized descriptor: ${spec}`);
    spec = fields;
  }
  const fieldTexts = spec.split(/\s+/).filter((field) => field !== "");
  if (fieldTexts.length !== 5)
    throw new ScheduleError(`expected exactly 5 fields, found ${fieldTexts.length}: [${fieldTexts.join(" ")}]`);
  const [minute = "", hour = "", day = "", month = "", weekday = ""] = fieldTexts;
  const fields: CronFields = {
    minute: parseField(minute, MINUTES),
    hour: parseField(hour, HOURS),
    day: parseField(day, DAYS),
    month: parseField(month, MONTHS),
    weekday: parseField(weekday, WEEKDAYS),
  };
  return { next: (at) => nextFireTime(fields, location, at) };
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

/**
 * Whether a date matches the day-of-month and day-of-week fields. If either is `*`, both must match. Otherwise one
 * match is enough.
 */
function dayMatches({ day, weekday }: CronFields, local: Date): boolean {
  const matchesDay = day.values.has(local.getUTCDate());
  const matchesWeekday = weekday.values.has(local.getUTCDay());
  return day.star || weekday.star ? matchesDay && matchesWeekday : matchesDay || matchesWeekday;
}

/**
 * Finds the next matching time by advancing one field at a time, largest first. This is upstream's algorithm, so
 * daylight saving changes have the same effect. `localTime` returns a Date whose UTC fields hold the local time.
 */
function nextFireTime(fields: CronFields, zone: TimeZone, from: number): number | undefined {
  const localTime = (at: number): Date => new Date(at + zone.offset(at));
  // Start at the next whole second.
  let candidate = Math.floor(from / 1000) * 1000 + 1000;
  // The first time a field advances, all smaller fields are reset.
  let hasAdvanced = false;
  const lastYear = localTime(candidate).getUTCFullYear() + 5;
  // When a field wraps around, a larger field has changed, so the search restarts with the month.
  search: for (;;) {
    let local = localTime(candidate);
    if (local.getUTCFullYear() > lastYear) return undefined;
    while (!fields.month.values.has(local.getUTCMonth() + 1)) {
      if (!hasAdvanced) candidate = fromLocal(zone, Date.UTC(local.getUTCFullYear(), local.getUTCMonth(), 1));
      hasAdvanced = true;
      local = localTime(candidate);
      candidate = fromLocal(
        zone,
        Date.UTC(local.getUTCFullYear(), local.getUTCMonth() + 1, local.getUTCDate()) + (local.getTime() % DAY),
      );
      local = localTime(candidate);
      if (local.getUTCMonth() === 0) continue search;
    }
    while (!dayMatches(fields, local)) {
      if (!hasAdvanced) candidate = fromLocal(zone, local.getTime() - (local.getTime() % DAY));
      hasAdvanced = true;
      candidate = fromLocal(zone, localTime(candidate).getTime() + DAY);
      // Correct the hour on days when a daylight saving change skips midnight.
      const hour = localTime(candidate).getUTCHours();
      if (hour !== 0) candidate += hour > 12 ? (24 - hour) * HOUR : -hour * HOUR;
      local = localTime(candidate);
      if (local.getUTCDate() === 1) continue search;
    }
    while (!fields.hour.values.has(local.getUTCHours())) {
      if (!hasAdvanced) candidate = fromLocal(zone, local.getTime() - (local.getTime() % HOUR));
      hasAdvanced = true;
      candidate += HOUR;
      local = localTime(candidate);
      if (local.getUTCHours() === 0) continue search;
    }
    while (!fields.minute.values.has(local.getUTCMinutes())) {
      if (!hasAdvanced) candidate -= candidate % MINUTE;
      hasAdvanced = true;
      candidate += MINUTE;
      local = localTime(candidate);
      if (local.getUTCMinutes() === 0) continue search;
    }
    // Schedules have no seconds field, so they always fire at second 0.
    const second = local.getUTCSeconds();
    if (second === 0) return candidate;
    hasAdvanced = true;
    candidate += (60 - second) * 1000;
  }
}
