/** The dates that `date -d` and `touch -d` accept. */
import { type DateZone, MONTHS } from "./dates.js";

const UNIT_SECONDS: Readonly<Record<string, number>> = {
  sec: 1,
  second: 1,
  min: 60,
  minute: 60,
  hour: 3600,
  day: 86_400,
  week: 604_800,
  fortnight: 1_209_600,
};

/** Applies a relative date such as `2 days ago` or `+1 hour`. Returns undefined for any other text. */
function applyRelative(from: number, text: string): number | undefined {
  let ms = from;
  // Apply and remove each term of the form `[count] unit[s] [ago]`.
  const unparsed = text.replace(
    /([-+]?\s*\d*)\s*([a-z]+?)s?\b(\s+ago\b)?/gi,
    (match, count: string, unit: string, ago: string | undefined) => {
      const digits = count.replace(/\s/g, "");
      // A missing number, with or without a sign, means 1.
      const signedCount = Number(/\d/.test(digits) ? digits : `${digits}1`);
      const amount = ago ? -signedCount : signedCount;
      if (Object.hasOwn(UNIT_SECONDS, unit.toLowerCase())) ms += amount * UNIT_SECONDS[unit.toLowerCase()] * 1000;
      else if (/^(month|year)$/i.test(unit)) {
        const date = new Date(ms);
        if (/^month$/i.test(unit)) date.setUTCMonth(date.getUTCMonth() + amount);
        else date.setUTCFullYear(date.getUTCFullYear() + amount);
        ms = date.getTime();
      } else return match;
      return "";
    },
  );
  return unparsed.trim() === "" ? ms : undefined;
}

const DAY_MS = 86_400_000;
const DAY_WORD_OFFSETS_MS: Readonly<Record<string, number>> = {
  now: 0,
  today: 0,
  yesterday: -DAY_MS,
  tomorrow: DAY_MS,
};

/** Parses `MMDDhhmm[[CC]YY][.ss]`, the numeric format of `date`. */
function parseNumericDate(text: string, year: number): number | undefined {
  const [, month, day, hour, minute, century = "", yy, seconds = "0"] =
    /^(\d\d)(\d\d)(\d\d)(\d\d)(?:(\d\d)?(\d\d))?(?:\.(\d\d))?$/.exec(text) ?? [];
  if (month === undefined) return undefined;
  // A two-digit year is between 1969 and 2068.
  const fullYear = yy === undefined ? year : Number(century ? century + yy : `${Number(yy) < 69 ? 20 : 19}${yy}`);
  return Date.UTC(fullYear, Number(month) - 1, Number(day), Number(hour), Number(minute), Number(seconds));
}

/** Returns milliseconds since the epoch, or undefined for an invalid date. `zone` is the default time zone. */
export function parseDate(text: string, now: number, zone: DateZone): number | undefined {
  const trimmed = text.trim();
  const zoneOffsetMs = zone.offset * 60_000;
  const seconds = /^@(-?\d+)(?:\.\d+)?$/.exec(trimmed);
  if (seconds) return Number(seconds[1]) * 1000;
  const midnight = Math.floor((now + zoneOffsetMs) / DAY_MS) * DAY_MS - zoneOffsetMs;
  const numericDate = parseNumericDate(trimmed, new Date(now + zoneOffsetMs).getUTCFullYear());
  if (numericDate !== undefined) return numericDate - zoneOffsetMs;
  const [, dayWord = "", remainder = ""] = /^(now|today|yesterday|tomorrow)\b(.*)$/i.exec(trimmed) ?? [];
  if (dayWord) return applyRelative(now + DAY_WORD_OFFSETS_MS[dayWord.toLowerCase()], remainder);
  // ISO 8601 with an optional time and zone, optionally followed by a relative date.
  const iso =
    /^(\d{4})[-.](\d{1,2})[-.](\d{1,2})(?:[T -]+(\d{1,2}):(\d\d)(?::(\d\d)(?:[.,]\d+)?)?)?\s*(Z|UTC|GMT|[-+]\d\d:?(?:\d\d)?)?(\s.*)?$/i.exec(
      trimmed,
    );
  if (iso) {
    const [, year, month, day, hour = "0", minute = "0", second = "0", explicitZone, rest = ""] = iso;
    const ms = Date.UTC(Number(year), Number(month) - 1, Number(day), Number(hour), Number(minute), Number(second));
    const date = new Date(ms);
    // rejects dates such as 31 February
    if (date.getUTCMonth() !== Number(month) - 1 || date.getUTCDate() !== Number(day)) return undefined;
    return applyRelative(ms - (explicitZone === undefined ? zoneOffsetMs : parseZoneOffset(explicitZone)), rest);
  }
  const timeOfDay = /^(\d{1,2}):(\d\d)(?::(\d\d))?$/.exec(trimmed);
  if (timeOfDay) {
    const [, hour, minute, second = "0"] = timeOfDay;
    return midnight + (Number(hour) * 3600 + Number(minute) * 60 + Number(second)) * 1000;
  }
  return parseTextualDate(trimmed, zoneOffsetMs) ?? applyRelative(now, trimmed);
}

function parseZoneOffset(zone: string): number {
  const [, sign, hours, minutes = "0"] = /^([-+])(\d\d):?(\d\d)?$/.exec(zone) ?? [];
  return sign === undefined ? 0 : (sign === "-" ? -1 : 1) * (Number(hours) * 60 + Number(minutes)) * 60_000;
}

/** Parses a date with a month name, such as `Fri, 02 Jan 2026 03:04:05 GMT` or `Jan 2 2026`. */
function parseTextualDate(text: string, zoneOffsetMs: number): number | undefined {
  const month = MONTHS.findIndex((name) => new RegExp(`\\b${name.slice(0, 3)}`, "i").test(text));
  const day = /(?:^|\s)(\d{1,2})(?=[\s,]|$)/.exec(text);
  // Remove a zone offset such as +0100 first, because it also has four digits.
  const year = /\b(\d{4})\b/.exec(text.replace(/[-+]\d{4}/, ""));
  if (month < 0 || !day || !year) return undefined;
  const time = /(\d{1,2}):(\d\d)(?::(\d\d))?/.exec(text);
  const ms = Date.UTC(
    Number(year[1]),
    month,
    Number(day[1]),
    Number(time?.[1] ?? 0),
    Number(time?.[2] ?? 0),
    Number(time?.[3] ?? 0),
  );
  const explicitZone = /([-+]\d{4}|\b(?:GMT|UTC|Z)\b)/.exec(text);
  return ms - (explicitZone ? parseZoneOffset(explicitZone[1]) : zoneOffsetMs);
}
