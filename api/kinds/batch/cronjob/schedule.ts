/**
 * Cron schedules as Kubernetes reads them: five fields or a descriptor. Syntax, errors and times (daylight saving
 * included) are those of robfig/cron, which no JavaScript library matches. Source: github.com/robfig/cron/v3 parser.go,
 * spec.go.
 */
import { quote } from "../../../machinery/field.js";
import { parseBoundedBigInt } from "../../../machinery/int64.js";
import { loadLocation, localTimeToEpochMs, type TimeZone, UTC, ZoneError } from "../../../machinery/time-zone.js";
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
  /** The names that may be used in place of the numbers, starting at `min`. */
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
  const number = parseBoundedBigInt(text);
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

/** Every `step`th value from `start` to `end`, inclusive. */
interface CronRange {
  readonly start: number;
  readonly end: number;
  readonly step: number;
  /** Whether the range is a wildcard without a step above 1. */
  readonly star: boolean;
}

/** Parses a cron range (`*`, `?`, `n` or `n-m`) with an optional `/step`. */
function parseRange(text: string, bounds: CronBounds): CronRange {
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
  return { start, end, step, star };
}

function validateRange({ start, end, step }: CronRange, text: string, bounds: CronBounds): void {
  if (start < bounds.min)
    throw new ScheduleError(`beginning of range (${start}) below minimum (${bounds.min}): ${text}`);
  if (end > bounds.max) throw new ScheduleError(`end of range (${end}) above maximum (${bounds.max}): ${text}`);
  if (start > end) throw new ScheduleError(`beginning of range (${start}) beyond end of range (${end}): ${text}`);
  if (step === 0) throw new ScheduleError(`step of range should be a positive number: ${text}`);
}

function parseField(text: string, bounds: CronBounds): CronField {
  const values = new Set<number>();
  let star = false;
  for (const rangeText of new Set(text.split(","))) {
    if (rangeText === "") continue;
    const range = parseRange(rangeText, bounds);
    validateRange(range, rangeText, bounds);
    for (let value = range.start; value <= range.end; value += range.step) values.add(value);
    if (range.star) star = true;
  }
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

function parseFields(spec: string): CronFields {
  const fieldTexts = spec.split(/\s+/).filter((field) => field !== "");
  if (fieldTexts.length !== 5)
    throw new ScheduleError(`expected exactly 5 fields, found ${fieldTexts.length}: [${fieldTexts.join(" ")}]`);
  const [minute = "", hour = "", day = "", month = "", weekday = ""] = fieldTexts;
  return {
    minute: parseField(minute, MINUTES),
    hour: parseField(hour, HOURS),
    day: parseField(day, DAYS),
    month: parseField(month, MONTHS),
    weekday: parseField(weekday, WEEKDAYS),
  };
}

/** Parses a schedule; `zone` applies when the schedule names none. Throws ScheduleError. */
export function parseSchedule(text: string, zone: TimeZone = UTC): Schedule {
  if (text === "") throw new ScheduleError("empty spec string");
  const { location, spec } = splitTimeZone(text, zone);
  if (spec.startsWith(EVERY)) return parseEvery(spec);
  const fields = parseFields(spec.startsWith("@") ? expandDescriptor(spec) : spec);
  return { next: (at) => new FireTimeSearch(fields, location, at).run() };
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

const MAX_SEARCH_YEARS = 5;

/** How the search in one field ended: at a matching value, or by wrapping around to the field's first value. */
type CronFieldOutcome = "matched" | "wrapped";

/**
 * Finds the next matching time by advancing one field at a time, largest first. This is upstream's algorithm, so
 * daylight saving changes have the same effect.
 */
class FireTimeSearch {
  /** The time that is being tried, in milliseconds since the epoch. */
  private candidate = 0;
  /** A Date whose UTC fields hold the candidate's local time. */
  private local = new Date(0);
  /** The first time a field advances, all smaller fields are reset. */
  private hasAdvanced = false;

  constructor(
    private readonly fields: CronFields,
    private readonly zone: TimeZone,
    from: number,
  ) {
    // Start at the next whole second.
    this.moveTo(Math.floor(from / 1000) * 1000 + 1000);
  }

  run(): number | undefined {
    const lastYear = this.local.getUTCFullYear() + MAX_SEARCH_YEARS;
    for (;;) {
      if (this.local.getUTCFullYear() > lastYear) return undefined;
      // When a field wraps around, a larger field has changed, so the search restarts with the month.
      if (this.seekMonth() === "wrapped") continue;
      if (this.seekDay() === "wrapped") continue;
      if (this.seekHour() === "wrapped") continue;
      if (this.seekMinute() === "wrapped") continue;
      if (this.seekSecond() === "matched") return this.candidate;
    }
  }

  private moveTo(at: number): void {
    this.candidate = at;
    this.local = new Date(at + this.zone.offsetMsAt(at));
  }

  private moveToLocal(localMs: number): void {
    this.moveTo(localTimeToEpochMs(this.zone, localMs));
  }

  private roundLocalDownTo(unitMs: number): void {
    const localMs = this.local.getTime();
    this.moveToLocal(localMs - (localMs % unitMs));
  }

  private seekMonth(): CronFieldOutcome {
    while (!this.fields.month.values.has(this.local.getUTCMonth() + 1)) {
      if (!this.hasAdvanced) this.moveToLocal(Date.UTC(this.local.getUTCFullYear(), this.local.getUTCMonth(), 1));
      this.hasAdvanced = true;
      const dayInNextMonth = Date.UTC(
        this.local.getUTCFullYear(),
        this.local.getUTCMonth() + 1,
        this.local.getUTCDate(),
      );
      const timeOfDay = this.local.getTime() % DAY;
      this.moveToLocal(dayInNextMonth + timeOfDay);
      if (this.local.getUTCMonth() === 0) return "wrapped";
    }
    return "matched";
  }

  private seekDay(): CronFieldOutcome {
    while (!dayMatches(this.fields, this.local)) {
      if (!this.hasAdvanced) this.roundLocalDownTo(DAY);
      this.hasAdvanced = true;
      this.moveToLocal(this.local.getTime() + DAY);
      // Correct the hour on days when a daylight saving change skips midnight.
      const hour = this.local.getUTCHours();
      const hoursToNearestMidnight = hour > 12 ? 24 - hour : -hour;
      if (hour !== 0) this.moveTo(this.candidate + hoursToNearestMidnight * HOUR);
      if (this.local.getUTCDate() === 1) return "wrapped";
    }
    return "matched";
  }

  private seekHour(): CronFieldOutcome {
    while (!this.fields.hour.values.has(this.local.getUTCHours())) {
      if (!this.hasAdvanced) this.roundLocalDownTo(HOUR);
      this.hasAdvanced = true;
      this.moveTo(this.candidate + HOUR);
      if (this.local.getUTCHours() === 0) return "wrapped";
    }
    return "matched";
  }

  private seekMinute(): CronFieldOutcome {
    while (!this.fields.minute.values.has(this.local.getUTCMinutes())) {
      if (!this.hasAdvanced) this.moveTo(this.candidate - (this.candidate % MINUTE));
      this.hasAdvanced = true;
      this.moveTo(this.candidate + MINUTE);
      if (this.local.getUTCMinutes() === 0) return "wrapped";
    }
    return "matched";
  }

  /** Schedules have no seconds field, so they always fire at second 0. */
  private seekSecond(): CronFieldOutcome {
    const second = this.local.getUTCSeconds();
    if (second === 0) return "matched";
    this.hasAdvanced = true;
    this.moveTo(this.candidate + (60 - second) * 1000);
    return "wrapped";
  }
}
