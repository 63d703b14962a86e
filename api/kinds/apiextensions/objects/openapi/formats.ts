/**
 * Validates string formats. The regular expressions are unambiguous, to prevent catastrophic backtracking. Sources:
 * kube-openapi pkg/validation/strfmt, pkg/internal/third_party/govalidator, apiextensions-apiserver
 * pkg/apiserver/validation/formats.go.
 */

import { parseCIDRSloppy, parseIPSloppy } from "../../../../machinery/ip.js";
import { byteLength } from "../../../../machinery/names.js";
import { parseURL } from "../../../../machinery/url.js";
import { parseDuration, TimeError } from "../../../time.js";

type FormatCheck = (text: string) => boolean;

const matches =
  (pattern: RegExp): FormatCheck =>
  (text) =>
    pattern.test(text);

const isIPv6: FormatCheck = (text) => text.includes(":") && parseIPSloppy(text)?.hasLeadingZeros === false;

/**
 * Accepts an absolute URL, `*`, or a path without control characters and invalid percent escapes. Source: net/url
 * ParseRequestURI, which has no fragments.
 */
function isRequestURI(text: string): boolean {
  if (text.startsWith("/")) {
    // Escapes in the query are not checked, so remove its percent signs.
    const checkedText = text.replace(/\?.*/s, (query) => query.replaceAll("%", ""));
    // biome-ignore lint/suspicious/noControlCharactersInRegex: the pattern must find control characters
    return !/[\x00-\x1f\x7f]|%(?![0-9a-fA-F]{2})/.test(checkedText);
  }
  if (text === "*") return true;
  const url = parseURL(text.replaceAll("#", "%23"));
  return !("error" in url) && url.scheme !== "";
}

/**
 * Matches a single label, or several labels of which the last has only letters. The pattern is built lazily, because V8
 * compiles its Unicode classes slowly and few schemas need it.
 */
const hostnamePattern = (): RegExp =>
  /^(?:[a-zA-Z0-9\p{S}\p{L}](?:-?[a-zA-Z0-9\p{S}\p{L}]{0,62})?|(?:[a-zA-Z0-9\p{S}\p{L}](?:[a-zA-Z0-9\-\p{S}\p{L}]{0,61}[a-zA-Z0-9\p{S}\p{L}])?\.)+[a-zA-Z\p{L}]{2,63})$/u;
const isHostname: FormatCheck = (text) =>
  byteLength(text) <= 255 && hostnamePattern().test(text) && text.split(".").every((label) => byteLength(label) <= 63);

/** An RFC 5322 atom character: anything but spaces, control characters and specials. */
const ATOM = '[^\\x00-\\x20\\x7f()<>[\\]:;@\\\\,".]';
/** A non-empty string in double quotes, with backslash escapes. */
const QUOTED = '"(?:[^"\\\\\\x00-\\x08\\x0a-\\x1f\\x7f]|\\\\[^\\x00-\\x08\\x0a-\\x1f\\x7f])+"';
/** Matches `local@domain` or `local@[IP]`, and captures the IP address. */
const ADDR_SPEC = `[ \\t]*(?:${ATOM}+(?:\\.${ATOM}+)*|${QUOTED})@[ \\t]*(?:${ATOM}+(?:\\.${ATOM}+)*|\\[([^[\\]\\\\]+)\\])`;
const COMMENT = "[ \\t]*(?:\\([^()\\\\]*\\)[ \\t]*)*";
/** Matches `a@b` or `Name <a@b>`, optionally followed by comments in parentheses. */
const EMAIL_ADDRESS = new RegExp(`^(?:${ADDR_SPEC}${COMMENT}|(?:[ \\t.]|${ATOM}|${QUOTED})*<${ADDR_SPEC}>${COMMENT})$`);

/** Source: net/mail ParseAddress, without groups. */
function isEmail(text: string): boolean {
  const match = EMAIL_ADDRESS.exec(text);
  const ipLiteral = match?.[1] ?? match?.[2];
  return match !== null && (ipLiteral === undefined || parseIPSloppy(ipLiteral)?.hasLeadingZeros === false);
}

/** Scala-style duration units, such as `s`, `sec` and `seconds`. */
const DURATION_UNIT = /^(?:ns|nano.*|us|\u00b5s|micro.*|ms|milli.*|s|sec.*|m|min.*|h|hr|hour.*|d|day.*|w|wk|week.*)$/;

/** Accepts a Go duration, or any text that contains a number with a known unit, such as `3 days`. */
function isDuration(text: string): boolean {
  try {
    parseDuration(text);
    return true;
  } catch (error) {
    if (!(error instanceof TimeError)) throw error;
  }
  let hasKnownUnit = false;
  for (const [, count, unit] of text.matchAll(/(\d+)[\t\n\f\r ]*([A-Za-z\u00b5]*)/g)) {
    if (!unit) continue;
    if (Number(count) >= 2 ** 63) return false;
    hasKnownUnit ||= DURATION_UNIT.test(unit.toLowerCase());
  }
  return hasKnownUnit;
}

function isDate(text: string): boolean {
  const [, year, month, day] = (/^(\d{4})-(\d\d)-(\d\d)$/.exec(text) ?? []).map(Number);
  if (year === undefined || month === undefined || day === undefined) return false;
  // Day 0 of the next month is the last day of this one. Date.UTC would read the years 0 to 99 as 19xx, so use an
  // equivalent year from 2000 on: leap years repeat every 400 years.
  const daysInMonth = new Date(Date.UTC(2000 + (year % 400), month, 0)).getUTCDate();
  return month >= 1 && month <= 12 && day >= 1 && day <= daysInMonth;
}

function isDateTime(text: string): boolean {
  const [date, time] = text.toLowerCase().split("t", 2);
  return (
    time !== undefined && isDate(date) && /^(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:.\d+)?(?:z|[+-]\d\d:\d\d)$/.test(time)
  );
}

const digitsOf = (text: string): number[] => [...text].map(Number);

function isISBN10(text: string): boolean {
  const digits = text.replace(/[\t\n\f\r -]+/g, "");
  if (!/^\d{9}[\dX]$/.test(digits)) return false;
  // Each digit is weighted by its position, and `X` stands for 10.
  const sum = [...digits].reduce((total, char, i) => total + (i + 1) * (char === "X" ? 10 : Number(char)), 0);
  return sum % 11 === 0;
}

function isISBN13(text: string): boolean {
  const digits = text.replace(/[\t\n\f\r -]+/g, "");
  if (!/^\d{13}$/.test(digits)) return false;
  // The weights of the digits alternate between 1 and 3.
  const sum = digitsOf(digits).reduce((total, digit, i) => total + digit * (i % 2 ? 3 : 1), 0);
  return sum % 10 === 0;
}

/** The prefixes and lengths of Visa, Mastercard, Discover, American Express, Diners Club and JCB numbers. */
const CARD =
  /^(?:4\d{12}(?:\d{3})?|5[1-5]\d{14}|6(?:011|5\d\d)\d{12}|3[47]\d{13}|3(?:0[0-5]|[68]\d)\d{11}|(?:2131|1800|35\d{3})\d{11})$/;

function isCreditCard(text: string): boolean {
  const digits = text.replace(/\D+/g, "");
  if (!CARD.test(digits)) return false;
  // The Luhn checksum: double every second digit from the right, and add the digits of the result.
  const doubled = digitsOf(digits)
    .reverse()
    .map((digit, i) => (i % 2 ? Math.floor((2 * digit) / 10) + ((2 * digit) % 10) : digit));
  return doubled.reduce((a, b) => a + b, 0) % 10 === 0;
}

/** Builds a UUID check. The third group starts with the version, and the fourth with the variant. */
const uuid = (third = "[0-9a-f]{4}", fourth = "[0-9a-f]{4}"): FormatCheck =>
  matches(new RegExp(`^[0-9a-f]{8}-?[0-9a-f]{4}-?${third}-?${fourth}-?[0-9a-f]{12}$`, "i"));
const DNS_LABEL = "[a-z0-9](?:[-a-z0-9]*[a-z0-9])?";
const K8S_SHORT_NAME = new RegExp(`^${DNS_LABEL}$`);
const K8S_LONG_NAME = new RegExp(`^${DNS_LABEL}(?:\\.${DNS_LABEL})*$`);
/** A number from 0 to 255, with optional whitespace around it. */
const COLOR_CHANNEL = "[\\t\\n\\f\\r ]*(?:0|[1-9]\\d?|1\\d\\d?|2[0-4]\\d|25[0-5])[\\t\\n\\f\\r ]*";

/** Format checks, keyed by the format name without dashes. */
const FORMATS: ReadonlyMap<string, FormatCheck> = new Map<string, FormatCheck>([
  ["bsonobjectid", matches(/^[0-9a-fA-F]{24}$/)],
  ["uri", isRequestURI],
  ["email", isEmail],
  ["hostname", isHostname],
  ["ipv4", (text) => text.includes(".") && parseIPSloppy(text) !== undefined],
  ["ipv6", isIPv6],
  ["cidr", (text) => parseCIDRSloppy(text) !== undefined],
  // 6, 8 or 20 bytes in hex: as pairs with `:` or `-`, as groups of four digits with `.`, or without separators.
  [
    "mac",
    matches(
      /^(?:[0-9a-f]{2}(?:(?::[0-9a-f]{2}){5}|(?::[0-9a-f]{2}){7}|(?::[0-9a-f]{2}){19}|(?:-[0-9a-f]{2}){5}|(?:-[0-9a-f]{2}){7}|(?:-[0-9a-f]{2}){19})|[0-9a-f]{4}(?:(?:\.[0-9a-f]{4}){2}|(?:\.[0-9a-f]{4}){3}|(?:\.[0-9a-f]{4}){9})|[0-9a-f]{12}|[0-9a-f]{16}|[0-9a-f]{40})$/i,
    ),
  ],
  ["uuid", uuid()],
  ["uuid3", uuid("3[0-9a-f]{3}")],
  ["uuid4", uuid("4[0-9a-f]{3}", "[89ab][0-9a-f]{3}")],
  ["uuid5", uuid("5[0-9a-f]{3}", "[89ab][0-9a-f]{3}")],
  ["isbn", (text) => isISBN10(text) || isISBN13(text)],
  ["isbn10", isISBN10],
  ["isbn13", isISBN13],
  ["creditcard", isCreditCard],
  ["ssn", (text) => text.length === 11 && /^\d{3}[- ]?\d\d[- ]?\d{4}$/.test(text)],
  ["hexcolor", matches(/^#?(?:[0-9a-fA-F]{3}|[0-9a-fA-F]{6})$/)],
  ["rgbcolor", matches(new RegExp(`^rgb\\(${COLOR_CHANNEL},${COLOR_CHANNEL},${COLOR_CHANNEL}\\)$`))],
  ["byte", (text) => text !== "" && text.length % 4 === 0 && /^[A-Za-z0-9+/]+={0,2}$/.test(text)],
  ["password", () => true],
  ["date", isDate],
  ["duration", isDuration],
  ["datetime", isDateTime],
  ["k8sshortname", (text) => text.length <= 63 && K8S_SHORT_NAME.test(text)],
  ["k8slongname", (text) => text.length <= 253 && K8S_LONG_NAME.test(text)],
]);

/** Returns the validator for a string format, or undefined if Kubernetes ignores that format. */
export const findFormatCheck = (format: string): FormatCheck | undefined => FORMATS.get(format.replaceAll("-", ""));
