/** Time zones by IANA name, from the database of Node. */

/** The clock of a time zone. Times are milliseconds since the epoch. */
export interface TimeZone {
  /** Returns the UTC offset at a given time, in milliseconds. */
  offsetMsAt(epochMs: number): number;
}

export const UTC: TimeZone = { offsetMsAt: () => 0 };

/** An unknown time zone; the message is Go's. */
export class ZoneError extends Error {}

/**
 * Loads a time zone, or throws ZoneError. Names are case-sensitive, and offsets such as `+01:00` are rejected, because
 * Go looks zones up as files. Source: time.LoadLocation.
 */
export function loadLocation(name: string): TimeZone {
  const cached = loaded.get(name);
  if (cached) return cached;
  const zone = load(name);
  loaded.set(name, zone);
  return zone;
}

/** Caches time zones across clusters, because date formatters are slow to create. */
const loaded = new Map<string, TimeZone>();

const unknownZoneError = (name: string): ZoneError => new ZoneError(`unknown time zone ${name}`);

function load(name: string): TimeZone {
  if (name === "" || name === "UTC" || name === "Local") return UTC;
  if (name.includes("..") || name.startsWith("/") || name.includes("\\"))
    throw new ZoneError("time: invalid location name");
  if (!/^[A-Z]/.test(name)) throw unknownZoneError(name);

  const format = createFormat(name);
  if (hasWrongCase(name, format.resolvedOptions().timeZone)) throw unknownZoneError(name);
  return { offsetMsAt: (epochMs) => offsetAt(format, epochMs) };
}

/** Creates a formatter for the zone's wall-clock time. Throws ZoneError if Intl does not know the zone. */
function createFormat(name: string): Intl.DateTimeFormat {
  try {
    return new Intl.DateTimeFormat("en-US", {
      timeZone: name,
      hourCycle: "h23",
      year: "numeric",
      month: "numeric",
      day: "numeric",
      hour: "numeric",
      minute: "numeric",
      second: "numeric",
    });
  } catch {
    // Go loads zones from files, so a region such as `Europe` gets a different error because it is a directory.
    const isRegion = name === "Etc" || Intl.supportedValuesOf("timeZone").some((zone) => zone.startsWith(`${name}/`));
    throw isRegion ? new ZoneError("is a directory") : unknownZoneError(name);
  }
}

/** Whether Go would reject a name for its capitalization. Intl ignores case. */
function hasWrongCase(name: string, canonical: string): boolean {
  if (canonical.toLowerCase() === name.toLowerCase() && canonical !== name) return true;
  // Intl does not report the correct spelling of an alias such as `US/Pacific`. As an approximation, reject a name if
  // any part starts in lower case, or if a part after the first is four or more capitals.
  return name.split("/").some((part, i) => !/^[A-Z0-9+-]/.test(part) || (i > 0 && /^[A-Z_]{4,}$/.test(part)));
}

function offsetAt(format: Intl.DateTimeFormat, epochMs: number): number {
  const parts: Record<string, number> = {};
  for (const { type, value } of format.formatToParts(epochMs)) parts[type] = Number(value);
  const { year = 0, month = 1, day = 1, hour = 0, minute = 0, second = 0 } = parts;
  // Set the year separately, because Date.UTC would read the years 0 to 99 as 1900 to 1999.
  const wallClockAsUtc = new Date(Date.UTC(2000, month - 1, day, hour, minute, second)).setUTCFullYear(year);
  const withoutMilliseconds = Math.floor(epochMs / 1000) * 1000;
  return wallClockAsUtc - withoutMilliseconds;
}

/**
 * Converts a wall-clock time, encoded as if it were UTC, to an instant. Skipped and repeated times resolve as in Go's
 * time.Date.
 */
export function localTimeToEpochMs(zone: TimeZone, local: number): number {
  // The offset depends on the instant, which is not known yet. Guess the offset, then check it at the resulting
  // instant.
  const guessedOffset = zone.offsetMsAt(local);
  const epochMs = local - guessedOffset;
  const actualOffset = zone.offsetMsAt(epochMs);
  return actualOffset === guessedOffset ? epochMs : local - actualOffset;
}
