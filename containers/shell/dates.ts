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
export function zoneOf(text: string | undefined): DateZone {
  const [, name, sign, hours, minutes = "0"] =
    /^([A-Za-z]{3,}|<[^>]+>)([-+]?)(\d{1,2})(?::(\d{2}))?/.exec(text ?? "") ?? [];
  if (name === undefined) return UTC;
  const west = Number(hours) * 60 + Number(minutes);
  return { name: name.replace(/[<>]/g, ""), offset: sign === "-" ? west : -west };
}

const two = (n: number): string => String(n).padStart(2, "0");
const spaced = (n: number): string => String(n).padStart(2);
const short = (name: string): string => name.slice(0, 3);

/** The ISO 8601 week of a day, and the year of that week. */
function isoWeek(date: Date): { readonly week: number; readonly year: number } {
  const thursday = new Date(date.getTime() + (4 - (date.getUTCDay() || 7)) * DAY);
  const year = thursday.getUTCFullYear();
  return { week: Math.floor((thursday.getTime() - Date.UTC(year, 0, 1)) / DAY / 7) + 1, year };
}

type DateFormatter = (date: Date, zone: DateZone) => string | number;
const yearDay = (d: Date): number => Math.floor((d.getTime() - Date.UTC(d.getUTCFullYear(), 0, 1)) / DAY);
const hour12 = (d: Date): number => d.getUTCHours() % 12 || 12;
const offsetText = ({ offset }: DateZone): string =>
  `${offset < 0 ? "-" : "+"}${two(Math.floor(Math.abs(offset) / 60))}${two(Math.abs(offset) % 60)}`;

const PARTS: Readonly<Record<string, DateFormatter>> = {
  a: (d) => short(DAYS[d.getUTCDay()]),
  A: (d) => DAYS[d.getUTCDay()],
  b: (d) => short(MONTHS[d.getUTCMonth()]),
  h: (d) => short(MONTHS[d.getUTCMonth()]),
  B: (d) => MONTHS[d.getUTCMonth()],
  C: (d) => two(Math.floor(d.getUTCFullYear() / 100)),
  d: (d) => two(d.getUTCDate()),
  e: (d) => spaced(d.getUTCDate()),
  g: (d) => two(isoWeek(d).year % 100),
  G: (d) => isoWeek(d).year,
  H: (d) => two(d.getUTCHours()),
  I: (d) => two(hour12(d)),
  j: (d) => String(yearDay(d) + 1).padStart(3, "0"),
  k: (d) => spaced(d.getUTCHours()),
  l: (d) => spaced(hour12(d)),
  m: (d) => two(d.getUTCMonth() + 1),
  M: (d) => two(d.getUTCMinutes()),
  n: () => "\n",
  N: (d) => String(d.getUTCMilliseconds() * 1e6).padStart(9, "0"),
  p: (d) => (d.getUTCHours() < 12 ? "AM" : "PM"),
  P: (d) => (d.getUTCHours() < 12 ? "am" : "pm"),
  s: (d, { offset }) => Math.floor(d.getTime() / 1000) - offset * 60,
  S: (d) => two(d.getUTCSeconds()),
  t: () => "\t",
  u: (d) => d.getUTCDay() || 7,
  U: (d) => two(Math.floor((yearDay(d) + 7 - d.getUTCDay()) / 7)),
  V: (d) => two(isoWeek(d).week),
  w: (d) => d.getUTCDay(),
  W: (d) => two(Math.floor((yearDay(d) + 7 - ((d.getUTCDay() + 6) % 7)) / 7)),
  y: (d) => two(d.getUTCFullYear() % 100),
  Y: (d) => d.getUTCFullYear(),
  z: (_, zone) => offsetText(zone),
  Z: (_, { name }) => name,
  "%": () => "%",
};
const LONGER: Readonly<Record<string, string>> = {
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
  const full = format.replace(/%%|%[EO]?([cDFrRTxX])/g, (all, letter: string | undefined) =>
    letter ? LONGER[letter] : all,
  );
  return full.replace(/%(:z|[-_0^]?[EO]?([a-zA-Z%]))/g, (all, spec: string, letter: string) => {
    if (spec === ":z") return offsetText(zone).replace(/(..)$/, ":$1");
    if (!Object.hasOwn(PARTS, letter)) return all;
    const text = String(PARTS[letter](date, zone));
    if (spec.startsWith("-")) return text.replace(/^[0 ]+(?=.)/, "");
    if (spec.startsWith("_")) return text.replace(/^0+(?=.)/, (zeros) => " ".repeat(zeros.length));
    return spec.startsWith("^") ? text.toUpperCase() : text;
  });
}
