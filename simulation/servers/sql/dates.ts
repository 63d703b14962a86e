/**
 * Parses dates, times and timestamps (together called moments). SQLite holds them as text that sorts chronologically.
 */
import { roundDecimal } from "./decimal.js";
import { fail } from "./errors.js";
import type { SqlProduct } from "./tokens.js";
import type { SqlType } from "./types.js";

/** Matches `year-month-day[ hour:minute[:second[.fraction]]][zone]`, and captures these eight parts. */
const MOMENT =
  /^(\d{4})[-/.](\d\d?)[-/.](\d\d?)(?:[ T](\d\d?):(\d\d)(?::(\d\d)(\.\d+)?)?)? ?(Z|UTC|[+-](?:0\d|1[0-4])(?::?[0-5]\d)?)?$/;
/** Matches text that a real server might accept although MOMENT does not: anything with a digit, or a keyword. */
const POSSIBLE_MOMENT = /\d|^(?:now|today|tomorrow|yesterday|epoch|allballs|[+-]?infinity)$/i;
const twoDigits = (text: string): string => text.padStart(2, "0");

const refuseMoment = (text: string, type: SqlType): never => fail("notSimulated", `the ${type.kind} value '${text}'`);
/** In MySQL, only the result of now() has a type with a time zone. */
const hasTimeZone = (type: SqlType): boolean => type.name.endsWith("with time zone");

interface MomentParts {
  /** `YYYY-MM-DDThh:mm:ss`, in the time zone of the text. */
  readonly localIso: string;
  /** The fraction of a second, such as `.5`, or `0` if the text has none. */
  readonly fraction: string;
  readonly zone: string | undefined;
}

/** Returns undefined if the text is invalid. */
function splitMoment(text: string, type: SqlType, product: SqlProduct): MomentParts | undefined {
  // A bare time gets a dummy date, so that the same pattern matches it.
  const parts = MOMENT.exec(type.kind === "time" ? text.replace(/^(?=\d+:)/, "2000-01-01 ") : text);
  if (!parts) {
    const mayBeValid = POSSIBLE_MOMENT.test(text) || (text === "" && type.kind === "time");
    return mayBeValid ? refuseMoment(text, type) : undefined;
  }

  const [, year, month, day, hour = "0", minute = "00", second = "00", fraction = "0", zone] = parts;
  const hasZeroPart = [year, month, day].some((part) => Number(part) === 0);
  const overflows = (Number(hour) >= 24 || second === "60") && (product === "PostgreSQL" || type.kind === "time");
  const lacksTime = type.kind === "time" && !/(?:^| )\d+:/.test(text);
  if (hasZeroPart || overflows || lacksTime) refuseMoment(text, type);

  const localIso = `${year}-${twoDigits(month)}-${twoDigits(day)}T${twoDigits(hour)}:${minute}:${second}`;
  // An impossible date, such as February 30, does not survive a round trip through Date.
  if (!new Date(`${localIso}Z`).toJSON()?.startsWith(localIso)) return undefined;
  return { localIso, fraction, zone };
}

/** Returns the offset in a form that Date.parse reads, or undefined if the server rejects the zone. */
function zoneOffset(zone: string | undefined, type: SqlType, product: SqlProduct): string | undefined {
  if (!zone) return "Z";
  if (!hasTimeZone(type)) {
    // For a type without a time zone, PostgreSQL ignores the zone in the text. MySQL accepts only the form `+hh:mm`,
    // and MariaDB accepts none.
    if (product === "PostgreSQL") return "Z";
    if (product !== "MySQL" || !zone.includes(":")) return undefined;
  }
  // Pad `+hh` to `+hh00`.
  return /\d/.test(zone) ? zone.padEnd(5, "0") : "Z";
}

/**
 * Reduces a fraction of a second to the type's precision. PostgreSQL and MySQL round the fraction, which can give a
 * whole second. MariaDB truncates the fraction, and so does MySQL for the result of now().
 */
function limitPrecision(fraction: string, type: SqlType, product: SqlProduct): string {
  if (product === "PostgreSQL") return roundDecimal(fraction, Math.min(type.size ?? 6, 6));
  const digits = type.size ?? 0;
  if (product === "MySQL" && !hasTimeZone(type)) return roundDecimal(fraction, digits);
  return `0${fraction.slice(0, digits + 1)}`;
}

/**
 * Normalizes text to `YYYY-MM-DD`, `hh:mm:ss[.fraction]` or both, depending on `type`. Returns undefined if the text is
 * invalid. Throws a "not simulated" error if mockube cannot parse the text but a real server might.
 */
export function normalizeDateTime(text: string, type: SqlType, product: SqlProduct): string | undefined {
  const parts = splitMoment(text, type, product);
  if (!parts) return undefined;
  const { localIso, fraction, zone } = parts;
  const offset = zoneOffset(zone, type, product);
  if (offset === undefined) return undefined;

  const fractionalSeconds = limitPrecision(fraction, type, product);
  const carriedSeconds = Math.floor(Number(fractionalSeconds));
  const [date, time] = new Date(Date.parse(localIso + offset) + 1000 * carriedSeconds).toISOString().split(/[T.]/);
  const isAfterYear9999 = date.startsWith("+");
  const isRoundedUpToMidnight = type.kind === "time" && carriedSeconds > 0 && time === "00:00:00";
  if (isAfterYear9999 || isRoundedUpToMidnight) refuseMoment(text, type);

  // Append the fraction without its integer digit and trailing zeros.
  const timeWithFraction = time + fractionalSeconds.slice(1).replace(/\.?0*$/, "");
  if (type.kind !== "timestamp") return type.kind === "date" ? date : timeWithFraction;
  const moment = `${date} ${timeWithFraction}`;
  // MySQL's TIMESTAMP counts seconds in 31 bits.
  const isOutOfRange = type.name === "timestamp" && (moment < "1970-01-01 00:00:01" || moment >= "2038-01-19 03:14:08");
  return isOutOfRange ? undefined : moment;
}
