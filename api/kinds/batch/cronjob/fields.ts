/** Parses the five fields of a cron schedule. Source of the syntax and messages: github.com/robfig/cron/v3 parser.go. */
import { quote } from "../../../machinery/field.js";
import { parseInt64 } from "../../../machinery/int64.js";

/** Thrown for an invalid schedule, with upstream's error message. */
export class ScheduleError extends Error {}

interface CronUnit {
  readonly min: number;
  readonly max: number;
  /** The names of the values, from `min` upwards. */
  readonly names?: readonly string[];
}

const UNITS: readonly CronUnit[] = [
  { min: 0, max: 59 },
  { min: 0, max: 23 },
  { min: 1, max: 31 },
  { min: 1, max: 12, names: "jan feb mar apr may jun jul aug sep oct nov dec".split(" ") },
  { min: 0, max: 6, names: "sun mon tue wed thu fri sat".split(" ") },
];

interface CronTerm {
  readonly first: number;
  readonly last: number;
  readonly step: number;
  readonly isWildcard: boolean;
}

export interface CronFields {
  readonly minutes: ReadonlySet<number>;
  readonly hours: ReadonlySet<number>;
  readonly months: ReadonlySet<number>;
  /** Tests the day of the month and the weekday, both in UTC. */
  includesDay(date: Date): boolean;
}

function readNumber(text: string): number {
  const value = parseInt64(text);
  if (value === undefined) {
    const fault = /^[+-]?\d+$/.test(text) ? "value out of range" : "invalid syntax";
    throw new ScheduleError(`failed to parse int from ${text}: strconv.Atoi: parsing ${quote(text)}: ${fault}`);
  }
  if (value < 0) throw new ScheduleError(`negative number (${value}) not allowed: ${text}`);
  return Number(value);
}

function readValue(text: string, { min, names = [] }: CronUnit): number {
  const index = names.indexOf(text.toLowerCase());
  return index < 0 ? readNumber(text) : min + index;
}

/** Captures the parts of `FROM-TO/STEP`. It matches any text: surplus separators end up in TO and STEP. */
const TERM = /^([^/-]*)(?:-([^/]*))?(?:\/(.*))?$/s;

function readTerm(text: string, unit: CronUnit): CronTerm {
  const [, from = "", to, stride]: readonly (string | undefined)[] = TERM.exec(text) ?? [];
  const unsplit = (part: string, separator: string, plural: string): string => {
    if (part.includes(separator)) throw new ScheduleError(`too many ${plural}: ${text}`);
    return part;
  };
  const isWildcard = from === "*" || from === "?";
  const first = isWildcard ? unit.min : readValue(from, unit);
  const impliedLast = isWildcard || stride !== undefined ? unit.max : first;
  return {
    first,
    last: isWildcard || to === undefined ? impliedLast : readValue(unsplit(to, "-", "hyphens"), unit),
    step: readNumber(unsplit(stride ?? "1", "/", "slashes")),
    isWildcard,
  };
}

function rangeFault({ first, last, step }: CronTerm, { min, max }: CronUnit): string | undefined {
  if (first < min) return `beginning of range (${first}) below minimum (${min})`;
  if (last > max) return `end of range (${last}) above maximum (${max})`;
  if (first > last) return `beginning of range (${first}) beyond end of range (${last})`;
  return step === 0 ? "step of range should be a positive number" : undefined;
}

function readField(field: string, unit: CronUnit): { values: Set<number>; isRestricted: boolean } {
  const values = new Set<number>();
  let isRestricted = true;
  for (const text of new Set(field.match(/[^,]+/g))) {
    const term = readTerm(text, unit);
    const fault = rangeFault(term, unit);
    if (fault) throw new ScheduleError(`${fault}: ${text}`);
    for (let value = term.first; value <= term.last; value += term.step) values.add(value);
    if (term.isWildcard && term.step === 1) isRestricted = false;
  }
  return { values, isRestricted };
}

export function parseFields(spec: string): CronFields {
  const texts = spec.match(/\S+/g) ?? [];
  if (texts.length !== UNITS.length)
    throw new ScheduleError(`expected exactly ${UNITS.length} fields, found ${texts.length}: [${texts.join(" ")}]`);
  const [minute, hour, day, month, weekday] = texts.map((text, i) => readField(text, UNITS[i]));
  // As in crontab(5), the day and the weekday are alternatives if both are restricted.
  const neededMatches = day.isRestricted && weekday.isRestricted ? 1 : 2;
  return {
    minutes: minute.values,
    hours: hour.values,
    months: month.values,
    includesDay: (date) =>
      Number(day.values.has(date.getUTCDate())) + Number(weekday.values.has(date.getUTCDay())) >= neededMatches,
  };
}
