/** Dates in the format of C's strftime. Containers are in UTC, unless TZ has an offset (`CET-1`). */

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
const DAY = 86_400_000;

export interface DateZone {
  readonly name: string;
  /** Minutes east of Greenwich. */
  readonly offset: number;
}

export const UTC: DateZone = { name: "UTC", offset: 0 };

/** Parses TZ. Names such as `Europe/Paris` fall back to UTC, as in real images without tzdata. */
export function parseTimeZone(text: string | undefined): DateZone {
  const [, name, sign, hours, minutes = "0"] =
    /^([A-Za-z]{3,}|<[^>]+>)([-+]?)(\d{1,2})(?::(\d{2}))?/.exec(text ?? "") ?? [];
  if (name === undefined) return UTC;
  const west = Number(hours) * 60 + Number(minutes);
  return { name: name.replace(/[<>]/g, ""), offset: sign === "-" ? west : -west };
}

const zeroPad = (n: number): string => String(n).padStart(2, "0");
const spacePad = (n: number): string => String(n).padStart(2);
const abbreviate = (name: string): string => name.slice(0, 3);

/** The ISO 8601 week of a day, and the year of that week. */
function isoWeek(date: Date): { readonly week: number; readonly year: number } {
  const thursday = new Date(date.getTime() + (4 - (date.getUTCDay() || 7)) * DAY);
  const year = thursday.getUTCFullYear();
  return { week: Math.floor((thursday.getTime() - Date.UTC(year, 0, 1)) / DAY / 7) + 1, year };
}

type DateFormatter = (date: Date, zone: DateZone) => string | number;
const yearDay = (d: Date): number => Math.floor((d.getTime() - Date.UTC(d.getUTCFullYear(), 0, 1)) / DAY);
const hour12 = (d: Date): number => d.getUTCHours() % 12 || 12;
const formatOffset = ({ offset }: DateZone): string =>
  `${offset < 0 ? "-" : "+"}${zeroPad(Math.floor(Math.abs(offset) / 60))}${zeroPad(Math.abs(offset) % 60)}`;

const DIRECTIVES: Readonly<Record<string, DateFormatter>> = {
  a: (d) => abbreviate(DAYS[d.getUTCDay()]),
  A: (d) => DAYS[d.getUTCDay()],
  b: (d) => abbreviate(MONTHS[d.getUTCMonth()]),
  h: (d) => abbreviate(MONTHS[d.getUTCMonth()]),
  B: (d) => MONTHS[d.getUTCMonth()],
  C: (d) => zeroPad(Math.floor(d.getUTCFullYear() / 100)),
  d: (d) => zeroPad(d.getUTCDate()),
  e: (d) => spacePad(d.getUTCDate()),
  g: (d) => zeroPad(isoWeek(d).year % 100),
  G: (d) => isoWeek(d).year,
  H: (d) => zeroPad(d.getUTCHours()),
  I: (d) => zeroPad(hour12(d)),
  j: (d) => String(yearDay(d) + 1).padStart(3, "0"),
  k: (d) => spacePad(d.getUTCHours()),
  l: (d) => spacePad(hour12(d)),
  m: (d) => zeroPad(d.getUTCMonth() + 1),
  M: (d) => zeroPad(d.getUTCMinutes()),
  n: () => "\n",
  N: (d) => String(d.getUTCMilliseconds() * 1e6).padStart(9, "0"),
  p: (d) => (d.getUTCHours() < 12 ? "AM" : "PM"),
  P: (d) => (d.getUTCHours() < 12 ? "am" : "pm"),
  s: (d, { offset }) => Math.floor(d.getTime() / 1000) - offset * 60,
  S: (d) => zeroPad(d.getUTCSeconds()),
  t: () => "\t",
  u: (d) => d.getUTCDay() || 7,
  U: (d) => zeroPad(Math.floor((yearDay(d) + 7 - d.getUTCDay()) / 7)),
  V: (d) => zeroPad(isoWeek(d).week),
  w: (d) => d.getUTCDay(),
  W: (d) => zeroPad(Math.floor((yearDay(d) + 7 - ((d.getUTCDay() + 6) % 7)) / 7)),
  y: (d) => zeroPad(d.getUTCFullYear() % 100),
  Y: (d) => d.getUTCFullYear(),
  z: (_, zone) => formatOffset(zone),
  Z: (_, { name }) => name,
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

export function strftime(format: string, ms: number, zone = UTC): string {
  const date = new Date(ms + zone.offset * 60_000);
  const expanded = format.replace(/%%|%[EO]?([cDFrRTxX])/g, (all, letter: string | undefined) =>
    letter ? COMPOSITE_DIRECTIVES[letter] : all,
  );
  return expanded.replace(/%(:z|[-_0^]?[EO]?([a-zA-Z%]))/g, (all, spec: string, letter: string) => {
    if (spec === ":z") return formatOffset(zone).replace(/(..)$/, ":$1");
    if (!Object.hasOwn(DIRECTIVES, letter)) return all;
    const text = String(DIRECTIVES[letter](date, zone));
    if (spec.startsWith("-")) return text.replace(/^[0 ]+(?=.)/, "");
    if (spec.startsWith("_")) return text.replace(/^0+(?=.)/, (zeros) => " ".repeat(zeros.length));
    return spec.startsWith("^") ? text.toUpperCase() : text;
  });
}
