/** Go's durations, and the errors of its time package. */

/** An invalid time or duration; the message is Go's. */
export class TimeError extends Error {
  override name = "TimeError";
}

/** Quotes text like Go's time package. Escapes `"` and `\`, and writes bytes below 0x20 or above 0x7f in hex. */
export function quoted(text: string): string {
  const hexEscapes = (run: string): string => Buffer.from(run).toString("hex").replace(/../g, "\\x$&");
  return `"${text.replace(/["\\]/g, "\\$&").replace(/[^ -\x7f]+/g, hexEscapes)}"`;
}

export const UNIT_NANOS: Readonly<Record<string, bigint>> = {
  ns: 1n,
  us: 1000n,
  // Two characters that look alike: the micro sign and the Greek letter mu.
  µs: 1000n,
  μs: 1000n,
  ms: 1_000_000n,
  s: 1_000_000_000n,
  m: 60_000_000_000n,
  h: 3_600_000_000_000n,
};
const MAX_INTEGER_DIGITS = 1000;
/** Further digits add less than a nanosecond. */
const MAX_FRACTION_DIGITS = 18;

/**
 * Parses a duration such as `1h30m` to nanoseconds, which may overflow an int64. Throws TimeError. Source: Go's
 * time.ParseDuration.
 */
export function parseDurationNanos(text: string): bigint {
  const invalidError = (): TimeError => new TimeError(`time: invalid duration ${quoted(text)}`);
  const terms = text.replace(/^[-+]/, "");
  if (terms === "0") return 0n;
  if (terms === "") throw invalidError();
  let nanos = 0n;
  for (const [, whole, fraction = "", unit] of terms.matchAll(/(?!$)(\d*)(?:\.(\d*))?([^\d.]*)/g)) {
    if (whole + fraction === "" || whole.length > MAX_INTEGER_DIGITS) throw invalidError();
    if (!unit) throw new TimeError(`time: missing unit in duration ${quoted(text)}`);
    if (!Object.hasOwn(UNIT_NANOS, unit))
      throw new TimeError(`time: unknown unit ${quoted(unit)} in duration ${quoted(text)}`);
    const digits = fraction.slice(0, MAX_FRACTION_DIGITS);
    nanos += (BigInt(whole + digits) * UNIT_NANOS[unit]) / 10n ** BigInt(digits.length);
  }
  return text.startsWith("-") ? -nanos : nanos;
}
