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

/**
 * Normalizes text to `YYYY-MM-DD`, `hh:mm:ss[.fraction]` or both, depending on `type`. Returns undefined if the text is
 * invalid. Throws a "not simulated" error if mockube cannot parse the text but a real server might.
 */
export function parseMoment(text: string, type: SqlType, product: SqlProduct): string | undefined {
  const isPostgres = product === "PostgreSQL";
  const refuse = (): never => fail("notSimulated", `the ${type.kind} value '${text}'`);
  // A bare time gets a dummy date, so that the same pattern matches it.
  const parts = MOMENT.exec(type.kind === "time" ? text.replace(/^(?=\d+:)/, "2000-01-01 ") : text);
  if (!parts) return POSSIBLE_MOMENT.test(text) || (text === "" && type.kind === "time") ? refuse() : undefined;
  const [, year, month, day, hour = "0", minute = "00", second = "00", fraction = "0", zone] = parts;
  const hasZeroPart = [year, month, day].some((part) => Number(part) === 0);
  const overflows = (Number(hour) >= 24 || second === "60") && (isPostgres || type.kind === "time");
  const lacksTime = type.kind === "time" && !/(?:^| )\d+:/.test(text);
  if (hasZeroPart || overflows || lacksTime) refuse();
  const localIso = `${year}-${twoDigits(month)}-${twoDigits(day)}T${twoDigits(hour)}:${minute}:${second}`;
  // An impossible date, such as February 30, does not survive a round trip through Date.
  if (!new Date(`${localIso}Z`).toJSON()?.startsWith(localIso)) return undefined;

  // In MySQL, only the result of now() has a type with a time zone.
  const typeHasZone = type.name.endsWith("with time zone");
  const isZonelessMysqlType = product === "MySQL" && !typeHasZone;
  // For a type without a time zone, MariaDB accepts no zone in the text, and MySQL only the form `+hh:mm`.
  if (zone && !isPostgres && !typeHasZone && !(isZonelessMysqlType && zone.includes(":"))) return undefined;
  // Pad `+hh` to `+hh00` for Date.parse. PostgreSQL ignores the offset if the type has no time zone.
  const offset = /\d/.test(zone) && (typeHasZone || isZonelessMysqlType) ? zone.padEnd(5, "0") : "Z";
  const fractionDigits = isPostgres ? Math.min(type.size ?? 6, 6) : (type.size ?? 0);
  // PostgreSQL and MySQL round the fraction, which can carry into the next second. MariaDB truncates the fraction, and
  // so does MySQL for the result of now().
  const fractionalSeconds =
    isPostgres || isZonelessMysqlType
      ? roundDecimal(fraction, fractionDigits)
      : `0${fraction.slice(0, fractionDigits + 1)}`;
  const carriedSeconds = Math.floor(Number(fractionalSeconds));
  const [date, time] = new Date(Date.parse(localIso + offset) + 1000 * carriedSeconds).toISOString().split(/[T.]/);
  // Refuse a year after 9999, which toISOString() starts with "+", and a time that was rounded up to midnight.
  if (date.startsWith("+") || (type.kind === "time" && carriedSeconds > 0 && time === "00:00:00")) refuse();
  // Append the fraction without its integer digit and trailing zeros.
  const timeWithFraction = time + fractionalSeconds.slice(1).replace(/\.?0*$/, "");
  if (type.kind !== "timestamp") return type.kind === "date" ? date : timeWithFraction;
  const moment = `${date} ${timeWithFraction}`;
  // MySQL's TIMESTAMP counts seconds in 31 bits.
  const isOutOfRange = type.name === "timestamp" && (moment < "1970-01-01 00:00:01" || moment >= "2038-01-19 03:14:08");
  return isOutOfRange ? undefined : moment;
}
