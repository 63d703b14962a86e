/**
 * Validates times in DER, with Go's errors. These quote Go's layouts, which describe a format by the reference time
 * 2006-01-02 15:04:05: "01" is the month, "15" the hour, and so on. Sources: encoding/asn1 parseUTCTime,
 * parseGeneralizedTime; time Parse.
 */

import { succeeds } from "../../machinery/unless-throws.js";
import { DerError } from "./der.js";

/** A two-digit field of a time, with its element in a Go layout. */
interface DerTimeField {
  readonly element: string;
  readonly name: string;
  readonly min: number;
  readonly max: number;
}

const MONTH: DerTimeField = { element: "01", name: "month", min: 1, max: 12 };
const HOUR: DerTimeField = { element: "15", name: "hour", min: 0, max: 23 };
const MINUTE: DerTimeField = { element: "04", name: "minute", min: 0, max: 59 };
const SECOND: DerTimeField = { element: "05", name: "second", min: 0, max: 59 };
const DAY = "02";
const ZONE = "Z0700";
const FRACTION = ".999999999";

/**
 * Quotes a string for an error message, as Go's time package does. Each character of `text` stands for one byte.
 * Source: time quote.
 */
function quote(text: string): string {
  const hexEscape = (byte: string): string => `\\x${byte.charCodeAt(0).toString(16).padStart(2, "0")}`;
  const escaped = text.replace(/["\\]/g, "\\$&").replace(/[^ -~\x7f]/g, hexEscape);
  return `"${escaped}"`;
}

interface TimeLayout {
  readonly year: "06" | "2006";
  readonly seconds: boolean;
  readonly fraction: boolean;
}

/** Reads the parts of a time from left to right. `layout` is only quoted in errors. */
class DerTimeReader {
  #rest: string;

  constructor(
    private readonly text: string,
    private readonly layout: string,
  ) {
    this.#rest = text;
  }

  error(detail: string): DerError {
    return new DerError(`parsing time ${quote(this.text)}: ${detail}`);
  }

  /** Reads a number that has as many digits as its layout element. */
  readDigits(element: string): number {
    const digits = this.#rest.slice(0, element.length);
    if (!/^\d+$/.test(digits) || digits.length < element.length) throw this.#syntaxError(element);
    this.#rest = this.#rest.slice(element.length);
    return Number(digits);
  }

  /** Reads the year. A two-digit year lies between 1969 and 2068. */
  readYear(element: TimeLayout["year"]): number {
    const year = this.readDigits(element);
    if (element === "2006") return year;
    return year + (year >= 69 ? 1900 : 2000);
  }

  readField({ element, name, min, max }: DerTimeField): number {
    const value = this.readDigits(element);
    if (value < min || value > max) throw this.error(`${name} out of range`);
    return value;
  }

  /** Reads the fraction of a second, including its separator. Returns "" if there is none. */
  readFraction(): string {
    const fraction = /^[.,]\d+/.exec(this.#rest)?.[0] ?? "";
    this.#rest = this.#rest.slice(fraction.length);
    return fraction;
  }

  /** Reads the time zone, `Z` or `±hhmm`, which must end the text. */
  readZone(): string {
    const rest = this.#rest;
    const zone = /^(?:Z|[+-]\d{4})/.exec(rest)?.[0];
    if (zone === undefined) throw this.#syntaxError(ZONE);
    if (Number(zone.slice(1, 3)) > 24) throw this.error("time zone offset hour out of range");
    if (Number(zone.slice(3)) > 60) throw this.error("time zone offset minute out of range");
    if (rest !== zone) throw this.error(`extra text: ${quote(rest.slice(zone.length))}`);
    return zone;
  }

  #syntaxError(element: string): DerError {
    return new DerError(
      `parsing time ${quote(this.text)} as ${quote(this.layout)}: cannot parse ${quote(this.#rest)} as ${quote(element)}`,
    );
  }
}

/** Formats a fraction of a second as Go does: with a dot, at most nine digits, and no trailing zeros. */
const canonicalFraction = (decimals: string): string =>
  decimals
    .replace(",", ".")
    .slice(0, FRACTION.length)
    .replace(/\.?0*$/, "");

/** Throws unless `text` is a valid time in the given layout, and is written in the canonical form that DER requires. */
function assertValidTime(text: string, { year: yearLayout, seconds, fraction }: TimeLayout): void {
  const clockFields = seconds ? [HOUR, MINUTE, SECOND] : [HOUR, MINUTE];
  const dateAndTimeLayout = yearLayout + MONTH.element + DAY + clockFields.map(({ element }) => element).join("");
  const reader = new DerTimeReader(text, dateAndTimeLayout + (fraction ? FRACTION : "") + ZONE);

  const year = reader.readYear(yearLayout);
  const month = reader.readField(MONTH);
  const day = reader.readDigits(DAY);
  for (const field of clockFields) reader.readField(field);
  const decimals = seconds ? reader.readFraction() : "";
  const zone = reader.readZone();

  const daysInMonth = new Date(Date.UTC(year, month, 0)).getUTCDate();
  if (day < 1 || day > daysInMonth) throw reader.error("day out of range");

  // Go formats the parsed time again, and requires the result to equal the input.
  const dateAndTime = text.slice(0, dateAndTimeLayout.length);
  const canonicalZone = /^.0000$/.test(zone) ? "Z" : zone;
  const serialized = dateAndTime + (fraction ? canonicalFraction(decimals) : "") + canonicalZone;
  if (serialized !== text)
    throw new DerError(
      `asn1: time did not serialize back to the original value and may be invalid: given ${quote(text)}, but serialized as ${quote(serialized)}`,
    );
}

/** Throws unless the text is a valid UTCTime, with or without seconds. */
export function checkUTCTime(text: string): void {
  if (succeeds(() => assertValidTime(text, { year: "06", seconds: false, fraction: false }))) return;
  assertValidTime(text, { year: "06", seconds: true, fraction: false });
}

export const checkGeneralizedTime = (text: string): void =>
  assertValidTime(text, { year: "2006", seconds: true, fraction: true });
