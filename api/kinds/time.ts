/**
 * Times and durations in Go's text forms: metav1.Time (RFC 3339, whole seconds, UTC), metav1.MicroTime (six digits) and
 * metav1.Duration.
 * Errors have the text of Go's time package.
 */

import { daysInMonth } from "../cel/evaluate/time.js";
import { parseDurationNanos, quoted, TimeError } from "../machinery/duration.js";

export { TimeError };

/** Go's time layouts. Each number stands for a field: 2006 is the year, 01 the month, 02 the day, and so on. */
const RFC3339 = "2006-01-02T15:04:05Z07:00";
const RFC3339_MICRO = "2006-01-02T15:04:05.000000Z07:00";

/** A point in time: the whole second in milliseconds since the epoch, and the nanoseconds after it. */
interface Instant {
  readonly millis: number;
  readonly nanos: number;
}

/**
 * Reads a time one layout element at a time, like Go's time.Parse, so that an error can name the element that failed.
 */
class Rfc3339Reader {
  #rest: string;

  constructor(
    private readonly text: string,
    private readonly layout: string,
  ) {
    this.#rest = text;
  }

  rangeError(field: string): TimeError {
    return new TimeError(`parsing time ${quoted(this.text)}: ${field} out of range`);
  }

  /** Reads a number that has at most as many digits as its layout element. */
  readDigits(element: string, minDigits = element.length): number {
    const rest = this.#rest;
    let length = 0;
    while (length < element.length && rest[length] >= "0" && rest[length] <= "9") length++;
    if (length < minDigits) throw this.#syntaxError(element);
    this.#skip(length);
    return Number(rest.slice(0, length));
  }

  expectLiteral(element: string): void {
    if (!this.#rest.startsWith(element)) throw this.#syntaxError(element);
    this.#skip(element.length);
  }

  /** Reads the fraction of a second, and returns it in nanoseconds. */
  readFraction(): number {
    const requiresMicros = this.layout === RFC3339_MICRO;
    // Go accepts fractional seconds even if the layout has none.
    const match = (requiresMicros ? /^[.,](\d{6})/ : /^[.,](\d+)/).exec(this.#rest);
    if (!match) {
      if (requiresMicros) throw this.#syntaxError(".000000");
      return 0;
    }
    const [fractionText, digits] = match;
    this.#skip(fractionText.length);
    return Number(digits.slice(0, 9).padEnd(9, "0"));
  }

  /** Reads the time zone, and returns its offset in minutes east of UTC. */
  readZoneOffset(): number {
    if (this.#rest.startsWith("Z")) {
      this.#skip(1);
      return 0;
    }
    const zone = /^([-+])(\d\d):(\d\d)/.exec(this.#rest);
    if (!zone) throw this.#syntaxError("Z07:00");
    const [zoneText, sign, zoneHours, zoneMinutes] = zone;
    if (Number(zoneHours) > 24) throw this.rangeError("time zone offset hour");
    if (Number(zoneMinutes) > 60) throw this.rangeError("time zone offset minute");
    this.#skip(zoneText.length);
    return (Number(zoneHours) * 60 + Number(zoneMinutes)) * (sign === "-" ? -1 : 1);
  }

  expectEnd(): void {
    if (this.#rest) throw new TimeError(`parsing time ${quoted(this.text)}: extra text: ${quoted(this.#rest)}`);
  }

  #skip(length: number): void {
    this.#rest = this.#rest.slice(length);
  }

  #syntaxError(element: string): TimeError {
    return new TimeError(
      `parsing time ${quoted(this.text)} as ${quoted(this.layout)}: cannot parse ${quoted(this.#rest)} as ${quoted(element)}`,
    );
  }
}

function parseInstant(text: string, layout: string): Instant {
  const reader = new Rfc3339Reader(text, layout);
  const year = reader.readDigits("2006");
  reader.expectLiteral("-");
  const month = reader.readDigits("01");
  if (month < 1 || month > 12) throw reader.rangeError("month");
  reader.expectLiteral("-");
  const day = reader.readDigits("02");

  reader.expectLiteral("T");
  // Only the hour may have a single digit.
  const hour = reader.readDigits("15", 1);
  if (hour > 23) throw reader.rangeError("hour");
  reader.expectLiteral(":");
  const minute = reader.readDigits("04");
  if (minute > 59) throw reader.rangeError("minute");
  reader.expectLiteral(":");
  const second = reader.readDigits("05");
  if (second > 59) throw reader.rangeError("second");

  const nanos = reader.readFraction();
  const offsetMinutes = reader.readZoneOffset();
  reader.expectEnd();
  if (day < 1 || day > daysInMonth(year, month)) throw reader.rangeError("day");

  // Set the year with `setUTCFullYear`, because `Date.UTC` would read the years 0 to 99 as 1900 to 1999.
  const date = new Date(0);
  date.setUTCFullYear(year, month - 1, day);
  date.setUTCHours(hour, minute, second);
  return { millis: date.getTime() - offsetMinutes * 60_000, nanos };
}

const ZERO_TIME_MILLIS = new Date("0001-01-01T00:00:00Z").getTime();
const formatToSeconds = (millis: number): string =>
  new Date(millis).toISOString().slice(0, "YYYY-MM-DDThh:mm:ss".length);

/** Matches every valid month and day except February 29, whose validity depends on the year. */
const MONTH_AND_DAY = /(?:0[1-9]|1[0-2])-(?:0[1-9]|1\d|2[0-8])|(?:0[13-9]|1[0-2])-(?:29|30)|(?:0[13578]|1[02])-31/;
const DATE_AND_TIME = String.raw`[1-9]\d{3}-(?:${MONTH_AND_DAY.source})T(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d`;
// Times that match these patterns are valid and canonical, so they need no parsing.
const CANONICAL = new RegExp(`^${DATE_AND_TIME}Z$`);
const CANONICAL_MICRO = new RegExp(String.raw`^${DATE_AND_TIME}\.\d{6}Z$`);

/** A one-entry cache. Objects that are written together usually have the same timestamps. */
let lastCanonical: string | undefined;

/** Normalizes a metav1.Time to UTC and whole seconds. Returns null for Go's zero time. Throws TimeError. */
export function canonicalTime(text: string): string | null {
  if (text === lastCanonical) return text;
  if (CANONICAL.test(text)) {
    lastCanonical = text;
    return text;
  }
  const { millis, nanos } = parseInstant(text, RFC3339);
  return millis === ZERO_TIME_MILLIS && nanos === 0 ? null : `${formatToSeconds(millis)}Z`;
}

/** Normalizes a metav1.MicroTime to UTC and microseconds. Returns null for Go's zero time. Throws TimeError. */
export function canonicalMicroTime(text: string): string | null {
  if (CANONICAL_MICRO.test(text)) return text;
  const { millis, nanos } = parseInstant(text, RFC3339_MICRO);
  if (millis === ZERO_TIME_MILLIS && nanos === 0) return null;
  return `${formatToSeconds(millis)}.${String(Math.trunc(nanos / 1000)).padStart(6, "0")}Z`;
}

/**
 * Go's zero time, when a request sends it explicitly. It is serialized as null, but validation sees the field as set.
 */
export const ZERO_TIME = "0001-01-01T00:00:00Z";

/** Converts a missing or zero time to null, as Go prints it in JSON and errors. */
export const timeOrNull = (text: string | null | undefined): string | null =>
  text === ZERO_TIME ? null : (text ?? null);

/** Formats epoch milliseconds as a metav1.Time. */
export const formatTime = (millis: number): string => `${formatToSeconds(millis)}Z`;

/** Parses a metav1.Time or MicroTime to epoch milliseconds. Returns NaN if it is invalid. */
export const parseTime = (text: string): number => Date.parse(text);

/** Parses a duration such as `1h30m` to milliseconds. Throws TimeError. */
export const parseDuration = (text: string): number => Number(parseDurationNanos(text)) / 1e6;

/** Formats milliseconds as a duration, such as `1h0m0s`, `1.5s`, `250ms` or `0s`. Source: Go's Duration.String. */
export function formatDuration(millis: number): string {
  const sign = millis < 0 ? "-" : "";
  const ms = Math.abs(millis);
  if (ms === 0) return "0s";
  if (ms < 1e-3) return `${sign}${Math.round(ms * 1e6)}ns`;
  if (ms < 1) return `${sign}${formatDecimal(ms * 1e3)}µs`;
  if (ms < 1000) return `${sign}${formatDecimal(ms)}ms`;
  const hours = Math.floor(ms / 3_600_000);
  const minutes = Math.floor((ms % 3_600_000) / 60_000);
  const rest = `${formatDecimal((ms % 60_000) / 1000)}s`;
  if (hours) return `${sign}${hours}h${minutes}m${rest}`;
  return minutes ? `${sign}${minutes}m${rest}` : sign + rest;
}

/** Formats a number with at most nine decimals and no trailing zeros. */
const formatDecimal = (value: number): string => String(Number(value.toFixed(9)));
