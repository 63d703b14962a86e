/** The lines of crontabs, as busybox's crond reads them. */

export interface CrontabJob {
  /** The job's schedule. Undefined for `@reboot`. */
  readonly schedule: CronTimes | undefined;
  readonly command: string;
  /** The values of the last `SHELL=` and `PATH=` lines before the job. */
  readonly shell?: string;
  readonly path?: string;
}

interface CronTimes {
  readonly minutes: ReadonlySet<number>;
  readonly hours: ReadonlySet<number>;
  readonly days: ReadonlySet<number>;
  readonly months: ReadonlySet<number>;
  readonly weekdays: ReadonlySet<number>;
}

export interface Crontab {
  readonly jobs: readonly CrontabJob[];
  /** Invalid time fields. */
  readonly invalidFields: readonly string[];
}

/** The number of values in the day-of-month field, which is parsed as 0 to 31. */
const DAY_VALUE_COUNT = 32;
const WEEKDAYS = "sun mon tue wed thu fri sat".split(" ");
const MONTHS = "jan feb mar apr may jun jul aug sep oct nov dec".split(" ");
const NAMED_SCHEDULES: Readonly<Record<string, string>> = {
  yearly: "0 0 1 1 *",
  annually: "0 0 1 1 *",
  monthly: "0 0 1 * *",
  weekly: "0 0 * * 0",
  daily: "0 0 * * *",
  midnight: "0 0 * * *",
  hourly: "0 * * * *",
};

/**
 * Parses a field such as `1-5`, `0-59/15` or `mon,wed`, or returns undefined if it is invalid. The field has `count`
 * possible values, starting at `first`.
 */
function parseField(
  text: string,
  count: number,
  first = 0,
  names: readonly string[] = [],
): ReadonlySet<number> | undefined {
  const values = new Set<number>();
  for (const part of text.split(",")) {
    const [, wildcard, from = "", to, step = "1"] =
      /^(?:(\*)|([a-z]+|\d+)(?:-([a-z]+|\d+))?)(?:\/(\d+))?$/i.exec(part) ?? [];
    const toIndex = (word: string): number =>
      /^\d+$/.test(word) ? Number(word) - first : names.indexOf(word.slice(0, 3).toLowerCase());
    const [start, end] = wildcard ? [0, count - 1] : [toIndex(from), toIndex(to ?? from)];
    if ((!wildcard && from === "") || start < 0 || end < 0) return undefined;
    // A range can wrap around, as in `fri-mon`. This also makes weekday 7 a Sunday.
    const length = end - start >= count ? count : ((end - start + count) % count) + 1;
    for (let i = 0; i < length; i += Number(step) || length) values.add(((start + i) % count) + first);
  }
  return values;
}

/** Parses the five time fields. An invalid field matches nothing, and is added to `invalidFields`. */
function parseTimes([minute, hour, day, month, weekday]: readonly string[], invalidFields: string[]): CronTimes {
  const read = (field: string, count: number, first?: number, names?: readonly string[]): ReadonlySet<number> => {
    const values = parseField(field, count, first, names);
    if (!values) invalidFields.push(field);
    return values ?? new Set();
  };
  const minutes = read(minute, 60);
  const hours = read(hour, 24);
  const months = read(month, 12, 1, MONTHS);
  const days = read(day, DAY_VALUE_COUNT);
  const weekdays = read(weekday, 7, 0, WEEKDAYS);
  return { minutes, hours, months, days, weekdays };
}

/** Parses a schedule and a command. Returns undefined if the line is incomplete, or has an unknown `@name`. */
function parseJob(line: string, invalidFields: string[]): CrontabJob | undefined {
  const [, scheduleName, rest = ""] = /^@(\w+)\s+(.*)$/.exec(line) ?? [];
  if (scheduleName === "reboot") return { schedule: undefined, command: rest };
  if (scheduleName !== undefined && !Object.hasOwn(NAMED_SCHEDULES, scheduleName)) return undefined;

  const expanded = scheduleName === undefined ? line : `${NAMED_SCHEDULES[scheduleName]} ${rest}`;
  const [, ...fields] = /^(\S+)\s+(\S+)\s+(\S+)\s+(\S+)\s+(\S+)\s+(.+)$/.exec(expanded) ?? [];
  const command = fields.pop();
  return command === undefined ? undefined : { schedule: parseTimes(fields, invalidFields), command };
}

export function readCrontab(text: string): Crontab {
  const jobs: CrontabJob[] = [];
  const invalidFields: string[] = [];
  let shell: string | undefined;
  let path: string | undefined;
  for (const line of text.split("\n").map((rawLine) => rawLine.trim())) {
    const [, name, value] = /^(SHELL|PATH|MAILTO)=(.*)$/.exec(line) ?? [];
    if (name === "SHELL") shell = value;
    if (name === "PATH") path = value;
    if (name !== undefined || line === "" || line.startsWith("#")) continue;

    const job = parseJob(line, invalidFields);
    if (job) jobs.push({ ...job, ...(shell !== undefined && { shell }), ...(path !== undefined && { path }) });
  }
  return { jobs, invalidFields };
}

/** A day field that lists every value states no condition. Of two conditions, one is enough. Source: crontab(5). */
function isScheduledDay({ days, weekdays }: CronTimes, date: Date): boolean {
  const matches = [days.has(date.getUTCDate()), weekdays.has(date.getUTCDay())];
  const hasTwoConditions = days.size < DAY_VALUE_COUNT && weekdays.size < WEEKDAYS.length;
  return hasTwoConditions ? matches.some(Boolean) : matches.every(Boolean);
}

/** Whether a job is due in the minute that begins at this time. */
export function isDue({ schedule }: CrontabJob, ms: number): boolean {
  if (!schedule) return false;
  const date = new Date(ms);
  return (
    schedule.minutes.has(date.getUTCMinutes()) &&
    schedule.hours.has(date.getUTCHours()) &&
    schedule.months.has(date.getUTCMonth() + 1) &&
    isScheduledDay(schedule, date)
  );
}
