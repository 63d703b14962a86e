/** The dates that `date -d` and `touch -d` accept. */
import { refuse } from "./command-error.js";
import { DAY_MS, type DateZone, MONTHS, strftime, zoneAt } from "./dates.js";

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

/** Matches a term of the form `[count] unit[s] [ago]`. */
const RELATIVE_TERM = /([-+]?\s*\d*)\s*([a-z]+?)s?\b(\s+ago\b)?/gi;
/** Matches ISO 8601 with an optional time and zone, optionally followed by a relative date. */
const ISO_DATE =
  /^(\d{4})[-./](\d{1,2})[-./](\d{1,2})(?:[T -]+(\d{1,2}):(\d\d?)(?::(\d\d?(?:[.,]\d+)?))?)?\s*(Z|UTC|GMT|[-+]\d\d:?(?:\d\d)?)?(\s.*)?$/i;

/** Adds an amount of a unit, such as `day`, to a time. Returns undefined for an unknown unit. */
function addUnits(ms: number, amount: number, unit: string): number | undefined {
  if (Object.hasOwn(UNIT_SECONDS, unit)) return ms + amount * UNIT_SECONDS[unit] * 1000;
  const date = new Date(ms);
  if (unit === "month") return date.setUTCMonth(date.getUTCMonth() + amount);
  if (unit === "year") return date.setUTCFullYear(date.getUTCFullYear() + amount);
  return undefined;
}

/** Applies a relative date such as `2 days ago` or `+1 hour`. Returns undefined for any other text. */
function applyRelative(from: number, text: string): number | undefined {
  let ms = from;
  for (const [, count, unit, ago] of text.matchAll(RELATIVE_TERM)) {
    const digits = count.replace(/\s/g, "");
    // A missing number, with or without a sign, means 1.
    const signedCount = Number(/\d/.test(digits) ? digits : `${digits}1`);
    const amount = ago ? -signedCount : signedCount;
    const shifted = addUnits(ms, amount, unit.toLowerCase());
    if (shifted === undefined) return undefined;
    ms = shifted;
  }
  const unparsed = text.replace(RELATIVE_TERM, "");
  return unparsed.trim() === "" ? ms : undefined;
}

const DAY_WORD_OFFSETS_MS: Readonly<Record<string, number>> = {
  now: 0,
  today: 0,
  yesterday: -DAY_MS,
  tomorrow: DAY_MS,
};

type DateParser = typeof parseCommonDate;

/** Returns milliseconds since the epoch, or undefined for an invalid date. `zone` is the default time zone. */
function parseCommonDate(text: string, now: number, zone: DateZone): number | undefined {
  const parseAt = (ms: number): number | undefined => parseWithOffset(text, now, zoneAt(zone, ms));
  // The date itself decides whether summer time applies. A time that the change skips never settles, and is invalid.
  const time = parseAt(parseAt(now) ?? now);
  return time !== undefined && parseAt(time) === time ? time : undefined;
}

/** Parses `[[CC]YY]MMDDhhmm[.ss]`, as in `touch -t`. Without a century, the year is between 1969 and 2068. */
export const parseStamp: DateParser = (text, now, zone) => {
  const match = /^(?:(\d\d)?(\d\d))?(\d\d)(\d\d)(\d\d)(\d\d)(?:\.(\d\d))?$/.exec(text);
  if (!match) return undefined;
  const [, century, yy, month, day, hour, minute, second = "0"] = match;
  const year = yy ? (century ?? (Number(yy) < 69 ? "20" : "19")) + yy : strftime("%Y", now, zone);
  return parseCommonDate(`${year}-${month}-${day} ${hour}:${minute}:${second}`, now, zone);
};

/** GNU knows many more forms, so a text counts as invalid only if it has no part of one, or names an impossible day. */
export const parseDate: DateParser = (text, now, zone) => {
  const separated = text.replace(/^(\d{4})(\d\d)(\d\d)\b/, "$1-$2-$3");
  const time = parseCommonDate(separated, now, zone);
  const mayBeValid =
    /\d|\b(?:next|last|this|sun|mon|tue|wed|thu|fri|sat)/i.test(text) && !/^\d{4}-\d+-\d+$/.test(separated);
  return time === undefined && mayBeValid ? refuse(`the date '${text}'`) : time;
};

/** Digits beyond milliseconds stay as a fraction, which `date` refuses to show. */
function toMilliseconds(seconds: string): number {
  const ms = Number(`${seconds.replace(",", ".")}e3`);
  return Number.isInteger(ms) ? ms : Math.floor(ms) + 0.5;
}

function parseWithOffset(text: string, now: number, zone: DateZone): number | undefined {
  const trimmed = text.trim();
  const zoneOffsetMs = zone.offsetMinutes * 60_000;

  const epochSeconds = /^@(-?\d+(?:\.\d+)?)$/.exec(trimmed)?.[1];
  if (epochSeconds !== undefined) return toMilliseconds(epochSeconds);

  const [, dayWord = "", remainder = ""] = /^(now|today|yesterday|tomorrow)\b(.*)$/i.exec(trimmed) ?? [];
  if (dayWord) return applyRelative(now + DAY_WORD_OFFSETS_MS[dayWord.toLowerCase()], remainder);

  const iso = ISO_DATE.exec(trimmed);
  if (iso) return fromIsoMatch(iso, zoneOffsetMs);

  const timeOfDay = /^(\d{1,2}):(\d\d?)(?::(\d\d?))?$/.exec(trimmed);
  if (timeOfDay) {
    const [, hour, minute, second = "0"] = timeOfDay;
    const midnight = Math.floor((now + zoneOffsetMs) / DAY_MS) * DAY_MS - zoneOffsetMs;
    return midnight + (Number(hour) * 3600 + Number(minute) * 60 + Number(second)) * 1000;
  }
  return parseTextualDate(trimmed, zoneOffsetMs) ?? applyRelative(now, trimmed);
}

/** BusyBox knows no relative dates, `T` or zone names. Its only format with a word is `Jan 2 03:04:05 2026`. */
const BUSYBOX_DATE = /^(?:@-?\d+|[-+.: \d]+Z?|[a-z]+ +\d+ \d+:\d+:\d+ \d+)$/i;

export const parseBusyboxDate: DateParser = (text, now, zone) => {
  if (!BUSYBOX_DATE.test(text)) return undefined;
  // `MM.DD-hh:mm` is in this year.
  const withYear = text.replace(/^\d\d?\.\d\d?-/, `${strftime("%Y", now, zone)}.$&`);
  return parseStamp(text, now, zone) ?? parseCommonDate(withYear, now, zone);
};

function fromIsoMatch(iso: RegExpExecArray, defaultOffsetMs: number): number | undefined {
  const [, year, month, day, hour = "0", minute = "0", second = "0", explicitZone, relativeDate = ""] = iso;
  const ms =
    Date.UTC(Number(year), Number(month) - 1, Number(day), Number(hour), Number(minute)) + toMilliseconds(second);
  const date = new Date(ms);
  // Reject a date such as 31 February, which `Date` rolls over into the next month.
  if (date.getUTCMonth() !== Number(month) - 1 || date.getUTCDate() !== Number(day)) return undefined;
  const offsetMs = explicitZone === undefined ? defaultOffsetMs : parseZoneOffset(explicitZone);
  // Months are added to the local date.
  const local = applyRelative(ms, relativeDate);
  return local === undefined ? undefined : local - offsetMs;
}

/** Converts an offset such as `+01:00` to milliseconds. A name such as `UTC` gives 0. */
function parseZoneOffset(zone: string): number {
  const [, sign, hours, minutes = "0"] = /^([-+])(\d\d):?(\d\d)?$/.exec(zone) ?? [];
  if (sign === undefined) return 0;
  const ms = (Number(hours) * 60 + Number(minutes)) * 60_000;
  return sign === "-" ? -ms : ms;
}

/** Parses a date with a month name, such as `Fri, 02 Jan 2026 03:04:05 GMT` or `Jan 2 2026`. */
function parseTextualDate(text: string, zoneOffsetMs: number): number | undefined {
  const month = MONTHS.findIndex((name) => new RegExp(`\\b${name.slice(0, 3)}`, "i").test(text));
  const day = /(?:^|\s)(\d{1,2})(?=[\s,]|$)/.exec(text);
  // Remove a zone offset such as +0100 first, because it also has four digits.
  const year = /\b(\d{4})\b/.exec(text.replace(/[-+]\d{4}/, ""));
  // Besides the month, it may name only a weekday and UTC.
  const words = text.replace(/\b(?:sun|mon(?!th)|tue|wed|thu|fri|sat)[a-z]*|\b(?:GMT|UTC|Z)\b/gi, "").match(/[a-z]+/gi);
  if (month < 0 || !day || !year || words?.length !== 1) return undefined;

  const [, hour = "0", minute = "0", second = "0"] = /(\d{1,2}):(\d\d)(?::(\d\d))?/.exec(text) ?? [];
  const ms = Date.UTC(Number(year[1]), month, Number(day[1]), Number(hour), Number(minute), Number(second));
  const explicitZone = /([-+]\d{4}|\b(?:GMT|UTC|Z)\b)/.exec(text);
  return ms - (explicitZone ? parseZoneOffset(explicitZone[1]) : zoneOffsetMs);
}
