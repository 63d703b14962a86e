/** Dates in the format of C's strftime. `time-zones.ts` finds a process's zone. */
import { refuse } from "./command-error.js";

const DAYS = ["Sunday", "Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday"];
export const MONTHS = [
  "January",
  "February",
  "March",
  "April",
  "May",
  "June",
  "July",
  "August",
  "September",
  "October",
  "November",
  "December",
];
export const DAY_MS = 86_400_000;

export interface DateZone {
  /** The abbreviation. It is absent if mockube does not know it. */
  readonly name?: string;
  /** Minutes east of Greenwich. */
  readonly offsetMinutes: number;
  /** The rest of TZ, which describes summer time, such as `CEST,M3.5.0,M10.5.0/3`. */
  readonly summer?: string;
  /** Only for a zone of the tz database: returns the name and offset that apply at a time. */
  readonly lookUp?: (ms: number) => DateZone;
}

export const UTC: DateZone = { name: "UTC", offsetMinutes: 0 };

/** Parses a TZ that states its own offset. Returns undefined for any other, such as `Europe/Paris`. */
export function parseZoneRule(text: string): DateZone | undefined {
  // Matches a name and an offset, such as `CET-1` or `<+0530>-5:30`.
  const [, name, sign, hours, minutes = "0", summer] =
    /^([A-Za-z]{3,}|<[^>]+>)([-+]?)(\d{1,2})(?::(\d{2}))?([A-Za-z<].*)?/.exec(text) ?? [];
  if (name === undefined) return undefined;
  // POSIX offsets are positive west of Greenwich, so the sign is inverted.
  const offsetMinutes = Number(hours) * 60 + Number(minutes);
  return { name: name.replace(/[<>]/g, ""), offsetMinutes: sign === "-" ? offsetMinutes : -offsetMinutes, summer };
}

/** The local time that a rule such as `M3.5.0/2` names: a month, a week (5 is the last), a weekday and an hour. */
function transitionTime(rule: string, year: number): number {
  const [month, week, weekday, hour = 2] = rule.split(/[./]/).map(Number);
  const day = 1 + ((weekday + 7 - new Date(Date.UTC(year, month - 1)).getUTCDay()) % 7) + (week - 1) * 7;
  return Date.UTC(year, month - 1, day > new Date(Date.UTC(year, month, 0)).getUTCDate() ? day - 7 : day, hour);
}

/** Returns the name and offset that apply at a time. Without rules, glibc uses those of the United States. */
export function zoneAt({ name, offsetMinutes, summer, lookUp }: DateZone, ms: number): DateZone {
  if (lookUp) return lookUp(ms);
  if (summer === undefined) return { name, offsetMinutes };
  const [, summerName, startRule = "3.2.0", endRule = "11.1.0"] =
    /^([A-Za-z]+)(?:,M([\d./]+),M([\d./]+))?$/.exec(summer) ?? refuse("this form of summer time in TZ");
  const local = ms + offsetMinutes * 60_000;
  const year = new Date(local).getUTCFullYear();
  const [start, end] = [transitionTime(startRule, year), transitionTime(endRule, year) - 3_600_000];
  // The hour of a default change depends on the image's tzdata, unless the zone is in the United States.
  if (!/,|^[ECMP]DT$/.test(summer) && [start, end].some((time) => Math.abs(local - time) < DAY_MS))
    refuse("this change of time");
  const isSummer = start < end ? local >= start && local < end : local >= start || local < end;
  return isSummer ? { name: summerName, offsetMinutes: offsetMinutes + 60 } : { name, offsetMinutes };
}

const zeroPad = (n: number): string => String(n).padStart(2, "0");
const spacePad = (n: number): string => String(n).padStart(2);
const abbreviate = (name: string): string => name.slice(0, 3);

/** The day of the week, from 1 for Monday to 7 for Sunday. */
const isoWeekday = (date: Date): number => date.getUTCDay() || 7;
const THURSDAY = 4;

/** The ISO 8601 week of a day, and the year of that week. */
function isoWeek(date: Date): { readonly week: number; readonly year: number } {
  // A week belongs to the year of its Thursday.
  const thursday = new Date(date.getTime() + (THURSDAY - isoWeekday(date)) * DAY_MS);
  const year = thursday.getUTCFullYear();
  return { week: Math.floor((thursday.getTime() - Date.UTC(year, 0, 1)) / DAY_MS / 7) + 1, year };
}

/** Formats one directive. `date` is already shifted by the zone's offset, so its UTC fields show the local time. */
type DateFormatter = (date: Date, zone: DateZone) => string | number;

/** The day of the year, starting at 0. */
const yearDay = (date: Date): number => Math.floor((date.getTime() - Date.UTC(date.getUTCFullYear(), 0, 1)) / DAY_MS);
const hour12 = (date: Date): number => date.getUTCHours() % 12 || 12;

/** Formats a zone's offset, such as `+0100`. */
function formatOffset({ offsetMinutes }: DateZone): string {
  const sign = offsetMinutes < 0 ? "-" : "+";
  const minutes = Math.abs(offsetMinutes);
  return `${sign}${zeroPad(Math.floor(minutes / 60))}${zeroPad(minutes % 60)}`;
}

const DIRECTIVES: Readonly<Record<string, DateFormatter>> = {
  a: (date) => abbreviate(DAYS[date.getUTCDay()]),
  A: (date) => DAYS[date.getUTCDay()],
  b: (date) => abbreviate(MONTHS[date.getUTCMonth()]),
  h: (date) => abbreviate(MONTHS[date.getUTCMonth()]),
  B: (date) => MONTHS[date.getUTCMonth()],
  C: (date) => zeroPad(Math.floor(date.getUTCFullYear() / 100)),
  d: (date) => zeroPad(date.getUTCDate()),
  e: (date) => spacePad(date.getUTCDate()),
  g: (date) => zeroPad(isoWeek(date).year % 100),
  G: (date) => isoWeek(date).year,
  H: (date) => zeroPad(date.getUTCHours()),
  I: (date) => zeroPad(hour12(date)),
  j: (date) => String(yearDay(date) + 1).padStart(3, "0"),
  k: (date) => spacePad(date.getUTCHours()),
  l: (date) => spacePad(hour12(date)),
  m: (date) => zeroPad(date.getUTCMonth() + 1),
  M: (date) => zeroPad(date.getUTCMinutes()),
  n: () => "\n",
  N: (date) => String(date.getUTCMilliseconds() * 1e6).padStart(9, "0"),
  p: (date) => (date.getUTCHours() < 12 ? "AM" : "PM"),
  P: (date) => (date.getUTCHours() < 12 ? "am" : "pm"),
  s: (date, { offsetMinutes }) => Math.floor(date.getTime() / 1000) - offsetMinutes * 60,
  S: (date) => zeroPad(date.getUTCSeconds()),
  t: () => "\t",
  u: isoWeekday,
  // %U counts weeks from the year's first Sunday, and %W from its first Monday.
  U: (date) => zeroPad(Math.floor((yearDay(date) + 7 - date.getUTCDay()) / 7)),
  V: (date) => zeroPad(isoWeek(date).week),
  w: (date) => date.getUTCDay(),
  W: (date) => zeroPad(Math.floor((yearDay(date) + 7 - ((date.getUTCDay() + 6) % 7)) / 7)),
  y: (date) => zeroPad(date.getUTCFullYear() % 100),
  Y: (date) => date.getUTCFullYear(),
  z: (_, zone) => formatOffset(zone),
  Z: (_, { name }) => name ?? refuse("the abbreviation of this time zone"),
  "%": () => "%",
};
const COMPOSITE_DIRECTIVES: Readonly<Record<string, string>> = {
  c: "%a %b %e %H:%M:%S %Y",
  D: "%m/%d/%y",
  F: "%Y-%m-%d",
  r: "%I:%M:%S %p",
  R: "%H:%M",
  T: "%H:%M:%S",
  x: "%m/%d/%y",
  X: "%H:%M:%S",
};

export function strftime(format: string, ms: number, rules = UTC): string {
  const zone = zoneAt(rules, ms);
  const date = new Date(ms + zone.offsetMinutes * 60_000);
  if (Number.isNaN(date.getTime())) refuse("such a distant time");
  const expanded = format.replace(/%%|%[EO]?([cDFrRTxX])/g, (all, letter: string | undefined) =>
    letter ? COMPOSITE_DIRECTIVES[letter] : all,
  );
  // The flag `-` removes padding, `_` pads with spaces, and `^` uppercases. The modifiers `E` and `O` are ignored.
  return expanded.replace(/%(:+z|[-_0^#]?\d*[EO]?([a-zA-Z%]))/g, (match, spec: string, letter: string) => {
    if (spec === ":z") return formatOffset(zone).replace(/(..)$/, ":$1");
    if (/^[1-9]N$/.test(spec)) return String(DIRECTIVES.N(date, zone)).slice(0, Number(spec[0]));
    if (/[:#q]|[1-9]\d*[a-z]/i.test(spec)) refuse(`the date format ${match}`);
    if (!Object.hasOwn(DIRECTIVES, letter)) return match;
    const text = String(DIRECTIVES[letter](date, zone));
    if (spec.startsWith("-")) return text.replace(/^[0 ]+(?=.)/, "");
    if (spec.startsWith("_")) return text.replace(/^0+(?=.)/, (zeros) => " ".repeat(zeros.length));
    return spec.startsWith("^") ? text.toUpperCase() : text;
  });
}
