/**
 * Recognizes the types of unquoted scalars in YAML 1.1: keywords, numbers and timestamps. Source: go.yaml.in/yaml/v2
 * resolve.go.
 */

const KEYWORDS = new Map<string, boolean | null>();
for (const word of ["y", "Y", "yes", "Yes", "YES", "true", "True", "TRUE", "on", "On", "ON"]) KEYWORDS.set(word, true);
for (const word of ["n", "N", "no", "No", "NO", "false", "False", "FALSE", "off", "Off", "OFF"])
  KEYWORDS.set(word, false);
for (const word of ["", "~", "null", "Null", "NULL"]) KEYWORDS.set(word, null);

/** Parses a YAML boolean or null keyword. Returns undefined for other strings. */
export const parseKeyword = (text: string): boolean | null | undefined => KEYWORDS.get(text);

const INT64_LIMIT = 2n ** 63n;

/** Parses an int64 or uint64 like strconv.ParseInt with base 0 (0x, 0o, 0b, 0777). Returns undefined if invalid. */
export function parseYamlInteger(text: string): bigint | undefined {
  // The groups capture the sign, and the hex, octal, binary or decimal digits. The number of digits is capped at what
  // 64 bits need, because BigInt would be slow on a huge number.
  const match =
    /^([-+]?)(?:0[xX]0*([0-9a-fA-F]{1,16})|0[oO]?0*([0-7]{1,22})|0[bB]0*([01]{1,64})|(0|[1-9]\d{0,19}))$/.exec(text);
  if (!match) return undefined;
  const [, sign, hex, octal, binary, decimal] = match;
  let magnitude: bigint;
  if (hex) magnitude = BigInt(`0x${hex}`);
  else if (octal) magnitude = BigInt(`0o${octal}`);
  else if (binary) magnitude = BigInt(`0b${binary}`);
  else magnitude = BigInt(decimal);
  const value = sign === "-" ? -magnitude : magnitude;
  // A number without a sign may use the range of uint64.
  const upperLimit = sign === "" ? INT64_LIMIT * 2n : INT64_LIMIT;
  return value >= -INT64_LIMIT && value < upperLimit ? value : undefined;
}

export const FLOAT_PATTERN = /^[-+]?(\.\d+|\d+(\.\d*)?)([eE][-+]?\d+)?$/;
/** Matches infinity and NaN. */
export const NON_FINITE_PATTERN = /^[-+]?\.(inf|Inf|INF)$|^\.(nan|NaN|NAN)$/;

/** Matches a date, optionally followed by `T`, a time and a zone, or by a space and a time without a zone. */
const DATE =
  /^(\d{4})-(\d{1,2})-(\d{1,2})(?:(?:[Tt](\d{1,2}):(\d{1,2}):(\d{1,2})(?:[.,]\d+)?(?:Z|[-+](\d{2}):(\d{2})))|(?: (\d{1,2}):(\d{1,2}):(\d{1,2})(?:[.,]\d+)?))?$/;

/** Whether a string matches one of the timestamp formats that Go's YAML parser accepts. */
export function isTimestamp(text: string): boolean {
  const match = DATE.exec(text);
  if (!match) return false;
  const [
    year,
    month,
    day,
    zonedHour,
    zonedMinute,
    zonedSecond,
    zoneHours,
    zoneMinutes,
    localHour,
    localMinute,
    localSecond,
  ] = match.slice(1).map((part) => (part === undefined ? undefined : Number(part))) as number[];
  const hour = zonedHour ?? localHour ?? 0;
  const minute = zonedMinute ?? localMinute ?? 0;
  const second = zonedSecond ?? localSecond ?? 0;
  if (hour > 23 || minute > 59 || second > 59) return false;
  if ((zoneHours ?? 0) > 24 || (zoneMinutes ?? 0) > 60) return false;

  // `Date.UTC` counts months from 0, so this is day 0 of the next month, which means the last day of `month`. The year
  // can be reduced modulo 400, because leap years repeat with that period.
  const daysInMonth = new Date(Date.UTC(2000 + (year % 400), month, 0)).getUTCDate();
  return month >= 1 && month <= 12 && day >= 1 && day <= daysInMonth;
}

/** Whether a string is a base 60 number of YAML 1.1, such as `1:30:05.5`. */
function isSexagesimal(text: string): boolean {
  const places = /^[-+]?\d[\d_]*:([\d:]+)(?:\.[\d_]*)?$/.exec(text)?.[1];
  return places?.split(":").every((place) => /^[0-5]?\d$/.test(place)) ?? false;
}

/** Whether a string must be quoted, because YAML would otherwise read it as a number, boolean, null or timestamp. */
export function needsQuoting(text: string): boolean {
  if (KEYWORDS.has(text)) return true;
  if (!/^[-+.\d]/.test(text)) return false;
  const digits = text.startsWith(".") ? text : text.replaceAll("_", "");
  return (
    parseYamlInteger(digits) !== undefined ||
    (FLOAT_PATTERN.test(digits) && Number.isFinite(Number(digits))) ||
    NON_FINITE_PATTERN.test(text) ||
    isTimestamp(text) ||
    isSexagesimal(text)
  );
}
