/** Timestamps and durations. Source: Go's time package; cel-go common/types/timestamp.go, duration.go, overflow.go. */
import { parseDurationNanos, TimeError, UNIT_NANOS } from "../../machinery/duration.js";
import { loadLocation, ZoneError } from "../../machinery/time-zone.js";
import { CelDuration, fail, Timestamp } from "./values.js";

const SECOND_NS = 1_000_000_000n;
const INT_MAX = 2n ** 63n - 1n;
// The starts of the years 1 and 10000.
const MIN_TIMESTAMP = -62_135_596_800n * SECOND_NS;
const END_TIMESTAMP = 253_402_300_800n * SECOND_NS;

const overflowsInt64 = (value: bigint): boolean => value > INT_MAX || value < -INT_MAX - 1n;

/** Creates a duration. Throws if the nanoseconds overflow an int64. */
export const durationOf = (ns: bigint): CelDuration =>
  overflowsInt64(ns) ? fail("integer overflow") : new CelDuration(ns);

/** Creates a timestamp. Throws if it is outside the years 1 to 9999. */
export const timestampOf = (ns: bigint, offset = 0): Timestamp =>
  ns < MIN_TIMESTAMP || ns >= END_TIMESTAMP ? fail("timestamp overflow") : new Timestamp(ns, offset);

/**
 * The groups are the date and time (1 to 6), the fraction (7), and the UTC offset's sign, hours and minutes (8 to 10).
 */
const TIMESTAMP = /^(\d{4})-(\d\d)-(\d\d)T(\d\d?):(\d\d):(\d\d)(?:[.,](\d+))?(?:Z|([+-])(\d\d):(\d\d))$/;

/**
 * Returns the number of days in a one-based month. Date.UTC misreads the years 0 to 99, so the year is first mapped to
 * 2000–2399. That is safe, because leap years repeat every 400 years.
 */
export const daysInMonth = (year: number, month: number): number =>
  new Date(Date.UTC(2000 + (year % 400), month, 0)).getUTCDate();

/**
 * Parses an RFC 3339 timestamp into epoch nanoseconds and a UTC offset in seconds. Returns undefined if Go would reject
 * it.
 */
export function parseTimestamp(text: string): { readonly ns: bigint; readonly utcOffsetSeconds: number } | undefined {
  const match = TIMESTAMP.exec(text);
  if (!match) return undefined;
  const [year, month, day, hour, minute, second] = match.slice(1, 7).map(Number);
  const [fraction = "", offsetSign, offsetHourText, offsetMinuteText] = match.slice(7);
  const offsetHour = Number(offsetHourText ?? 0);
  const offsetMinute = Number(offsetMinuteText ?? 0);

  if (month < 1 || month > 12 || day < 1 || day > daysInMonth(year, month)) return undefined;
  if (hour > 23 || minute > 59 || second > 59) return undefined;
  if (offsetHour > 24 || offsetMinute > 59) return undefined;

  const utcOffsetSeconds = (offsetHour * 3600 + offsetMinute * 60) * (offsetSign === "-" ? -1 : 1);
  // Use `setUTCFullYear`, because Date.UTC reads the years 0 to 99 as 1900 to 1999.
  const midnightMillis = new Date(0).setUTCFullYear(year, month - 1, day);
  const secondOfDay = (hour * 60 + minute) * 60 + second;
  const millis = midnightMillis + (secondOfDay - utcOffsetSeconds) * 1000;
  const nanos = BigInt(fraction.slice(0, 9).padEnd(9, "0"));
  return { ns: BigInt(millis) * 1_000_000n + nanos, utcOffsetSeconds };
}

/** Formats a UTC offset, given in seconds, as `Z` or like `-08:00`. */
function formatUtcOffset(offset: number): string {
  if (offset === 0) return "Z";
  const twoDigits = (n: number): string => String(Math.trunc(n)).padStart(2, "0");
  const hours = twoDigits(Math.abs(offset) / 3600);
  const minutes = twoDigits((Math.abs(offset) / 60) % 60);
  return `${offset < 0 ? "-" : "+"}${hours}:${minutes}`;
}

/**
 * Formats a timestamp in RFC 3339, with its own UTC offset and without trailing zeros in the fraction. Source:
 * time.RFC3339Nano.
 */
export function timestampText({ ns, utcOffsetSeconds }: Timestamp): string {
  const { millis, nanos } = splitSeconds(ns);
  const fraction = nanos === 0 ? "" : `.${String(nanos).padStart(9, "0").replace(/0+$/, "")}`;
  const localTime = new Date(millis + utcOffsetSeconds * 1000).toISOString().slice(0, "YYYY-MM-DDTHH:MM:SS".length);
  return `${localTime}${fraction}${formatUtcOffset(utcOffsetSeconds)}`;
}

/** Splits a time into whole seconds, expressed in milliseconds, and the remaining nanoseconds. */
function splitSeconds(ns: bigint): { readonly millis: number; readonly nanos: number } {
  // The remainder must not be negative, even for times before 1970.
  const nanos = ((ns % SECOND_NS) + SECOND_NS) % SECOND_NS;
  return { millis: Number((ns - nanos) / 1_000_000n), nanos: Number(nanos) };
}

/** Parses a duration such as `1h30m` into nanoseconds. Returns undefined if Go would reject it. */
export function parseDuration(text: string): bigint | undefined {
  try {
    const nanos = parseDurationNanos(text);
    return overflowsInt64(nanos) ? undefined : nanos;
  } catch (error) {
    if (error instanceof TimeError) return undefined;
    throw error;
  }
}

function zoneOffset(zone: string, millis: number): number {
  try {
    return loadLocation(zone).offsetMsAt(millis) / 1000;
  } catch (error) {
    if (error instanceof ZoneError) fail(error.message);
    throw error;
  }
}

/** Returns the UTC offset in seconds of a zone name, or of an offset string such as `-08:00`. */
function resolveUtcOffset(zone: string, millis: number): number {
  const parts = /^([^:]*):(.*)$/s.exec(zone)?.slice(1);
  if (!parts) return zoneOffset(zone, millis);
  const malformed = parts.find((part) => !/^[+-]?\d+$/.test(part));
  if (malformed !== undefined) fail(`strconv.Atoi: parsing ${JSON.stringify(malformed)}: invalid syntax`);
  const [hours, minutes] = parts.map(Number);
  return (hours * 60 + (zone.startsWith("-") ? -minutes : minutes)) * 60;
}

const DAY_MS = 86_400_000;
const TIMESTAMP_GETTERS: Readonly<Record<string, (time: Date) => number>> = {
  getFullYear: (time) => time.getUTCFullYear(),
  getMonth: (time) => time.getUTCMonth(),
  getDate: (time) => time.getUTCDate(),
  getDayOfMonth: (time) => time.getUTCDate() - 1,
  getDayOfWeek: (time) => time.getUTCDay(),
  getDayOfYear: (time) => Math.floor((time.getTime() - new Date(time).setUTCMonth(0, 1)) / DAY_MS),
  getHours: (time) => time.getUTCHours(),
  getMinutes: (time) => time.getUTCMinutes(),
  getSeconds: (time) => time.getUTCSeconds(),
};

/** Implements accessors such as `getHours`: extracts a timestamp component, or converts a duration to that unit. */
export function timePart(name: string, value: Timestamp | CelDuration, zone = "UTC"): number {
  if (value instanceof CelDuration) {
    const unit = { getHours: "h", getMinutes: "m", getSeconds: "s" }[name] ?? "ms";
    return Number(value.ns / UNIT_NANOS[unit]);
  }
  const { millis, nanos } = splitSeconds(value.ns);
  const offset = resolveUtcOffset(zone, millis);
  return name === "getMilliseconds"
    ? Math.trunc(nanos / 1_000_000)
    : TIMESTAMP_GETTERS[name](new Date(millis + offset * 1000));
}

export const TIME_FUNCTIONS: readonly string[] = [...Object.keys(TIMESTAMP_GETTERS), "getMilliseconds"];
