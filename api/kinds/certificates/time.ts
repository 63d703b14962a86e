/**
 * Validates times in DER, with Go's errors. These quote Go's layouts, which describe a format by the reference time
 * 2006-01-02 15:04:05: "01" is the month, "15" the hour, and so on. Sources: encoding/asn1 parseUTCTime,
 * parseGeneralizedTime; time Parse.
 */
import { DerError } from "./der.js";

/** Each field's Go layout element, name, minimum and maximum. */
const FIELDS = [
  ["01", "month", 1, 12],
  ["02", "day", 1, 31],
  ["15", "hour", 0, 23],
  ["04", "minute", 0, 59],
] as const;
const SECOND = ["05", "second", 0, 59] as const;
const ZONE = "Z0700";
const FRACTION = ".999999999";

/**
 * Quotes a string for an error message, as Go's time package does. Each character of `text` stands for one byte.
 * Source: time quote.
 */
const quote = (text: string): string =>
  `"${text.replace(/["\\]/g, "\\$&").replace(/[^ -~\x7f]/g, (byte) => `\\x${byte.charCodeAt(0).toString(16).padStart(2, "0")}`)}"`;

interface TimeLayout {
  readonly year: "06" | "2006";
  readonly seconds: boolean;
  readonly fraction: boolean;
}

/** Throws unless `text` is a valid time in the given layout, and is written in the canonical form that DER requires. */
function assertValidTime(text: string, { year: yearLayout, seconds, fraction }: TimeLayout): void {
  const fields = seconds ? [...FIELDS, SECOND] : FIELDS;
  const layout = `${yearLayout}${fields.map(([field]) => field).join("")}${fraction ? FRACTION : ""}${ZONE}`;
  const parseError = (rest: string, field: string) =>
    new DerError(`parsing time ${quote(text)} as ${quote(layout)}: cannot parse ${quote(rest)} as ${quote(field)}`);
  const timeError = (detail: string) => new DerError(`parsing time ${quote(text)}: ${detail}`);
  let rest = text;
  const readDigits = (count: number, field: string): number => {
    const found = rest.slice(0, count);
    if (!/^\d+$/.test(found) || found.length < count) throw parseError(rest, field);
    rest = rest.slice(count);
    return Number(found);
  };
  const yearDigits = readDigits(yearLayout.length, yearLayout);
  const year = yearLayout === "2006" ? yearDigits : yearDigits + (yearDigits >= 69 ? 1900 : 2000);
  const values = fields.map(([field, name, min, max]) => {
    const value = readDigits(2, field);
    // The day is checked further down, against the length of its month.
    if (name !== "day" && (value < min || value > max)) throw timeError(`${name} out of range`);
    return value;
  });
  const [month = 1, day = 1] = values;
  const decimals = seconds ? (/^[.,]\d+/.exec(rest)?.[0] ?? "") : "";
  rest = rest.slice(decimals.length);
  const zone = /^(?:Z|[+-]\d{4})/.exec(rest)?.[0];
  if (zone === undefined) throw parseError(rest, ZONE);
  if (Number(zone.slice(1, 3)) > 24) throw timeError("time zone offset hour out of range");
  if (Number(zone.slice(3)) > 60) throw timeError("time zone offset minute out of range");
  if (rest !== zone) throw timeError(`extra text: ${quote(rest.slice(zone.length))}`);
  if (day < 1 || day > new Date(Date.UTC(year, month, 0)).getUTCDate()) throw timeError("day out of range");
  // Go formats the parsed time again, and requires the result to equal the input.
  const canonicalFraction = fraction
    ? decimals
        .replace(",", ".")
        .slice(0, FRACTION.length)
        .replace(/\.?0*$/, "")
    : "";
  const dateAndTime = text.slice(0, layout.length - ZONE.length - (fraction ? FRACTION.length : 0));
  const canonicalZone = /^.0000$/.test(zone) ? "Z" : zone;
  const serialized = dateAndTime + canonicalFraction + canonicalZone;
  if (serialized !== text)
    throw new DerError(
      `asn1: time did not serialize back to the original value and may be invalid: given ${quote(text)}, but serialized as ${quote(serialized)}`,
    );
}

/** Throws unless the text is a valid UTCTime, with or without seconds. */
export function checkUTCTime(text: string): void {
  try {
    assertValidTime(text, { year: "06", seconds: false, fraction: false });
  } catch {
    assertValidTime(text, { year: "06", seconds: true, fraction: false });
  }
}

export const checkGeneralizedTime = (text: string): void =>
  assertValidTime(text, { year: "2006", seconds: true, fraction: true });
