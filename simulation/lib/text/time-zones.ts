/** Finds a process's time zone. A name such as `Europe/Paris` has a meaning only if the real image has tzdata. */
import { resultOrError } from "../../../api/machinery/unless-throws.js";
import { tryCall } from "../../errors.js";
import { runUnobserved } from "../../files/observer.js";
import { isGnu } from "../../files/users.js";
import type { Process } from "../../kernel/program.js";
import { BARE_MARKER, INCOMPLETE_MARKER, TIME_ZONES_MARKER } from "../../kernel/supervision/real-image.js";
import { refuse } from "./command-error.js";
import { type DateZone, parseZoneRule, UTC } from "./dates.js";
import { memoizeRecent } from "./memoize.js";

/** The standard offset in minutes, the abbreviations of standard and summer time, and the cities that use them. */
const ABBREVIATIONS: readonly (readonly [offset: number, names: string, cities: string])[] = [
  [-480, "PST PDT", "Los_Angeles"],
  [-420, "MST MDT", "Denver Phoenix"],
  [-360, "CST CDT", "Chicago Mexico_City"],
  [-300, "EST EDT", "Detroit New_York Toronto"],
  [-180, "-03 -02", "Sao_Paulo"],
  [0, "GMT BST", "London"],
  [0, "WET WEST", "Lisbon"],
  [60, "CET CEST", "Amsterdam Berlin Brussels Budapest Copenhagen Madrid Oslo Paris Prague Rome Stockholm Vienna"],
  [60, "CET CEST", "Warsaw Zurich"],
  [120, "EET EEST", "Athens Bucharest Helsinki Kyiv"],
  [180, "MSK", "Moscow"],
  [330, "IST", "Kolkata"],
  [420, "+07", "Bangkok Ho_Chi_Minh"],
  [420, "WIB", "Jakarta"],
  [480, "+08", "Singapore"],
  [480, "CST", "Shanghai Taipei"],
  [480, "HKT", "Hong_Kong"],
  [540, "JST", "Tokyo"],
  [540, "KST", "Seoul"],
  [600, "AEST AEDT", "Brisbane Melbourne Sydney"],
  [720, "NZST NZDT", "Auckland"],
];
/** Some of these cities had other abbreviations before. */
const ABBREVIATIONS_SINCE = Date.UTC(2000, 0);

const UTC_NAME = /^(?:Etc\/)?(?:UTC|UCT|Universal|Zulu)$|^$/;
/** Older names, such as `US/Eastern` and `Japan`, are in a package of their own in some distributions. */
const AREA = /^(?:Africa|America|Antarctica|Asia|Atlantic|Australia|Etc|Europe|Indian|Pacific)\//;

/** Returns undefined if the tz database has no zone that is spelled like this. */
const offsetFormatOf = memoizeRecent((id) => {
  const create = () => new Intl.DateTimeFormat("en-US", { timeZone: id, timeZoneName: "longOffset" });
  const format = resultOrError(RangeError, create);
  if (format instanceof Error) return undefined;
  // Unlike a file's name, the zone's may have any case here.
  const { timeZone } = format.resolvedOptions();
  return timeZone !== id && timeZone.toLowerCase() === id.toLowerCase() ? undefined : format;
});

/** Returns the offset in minutes. It is undefined for an unknown zone, and for an old offset that has seconds. */
function offsetAt(id: string, ms: number): number | undefined {
  const text = Number.isNaN(new Date(ms).getTime()) ? undefined : offsetFormatOf(id)?.format(ms);
  const match = /GMT(?:([-+])(\d\d):(\d\d))?$/.exec(text ?? "");
  if (!match) return undefined;
  const [, sign, hours = "0", minutes = "0"] = match;
  return (sign === "-" ? -1 : 1) * (Number(hours) * 60 + Number(minutes));
}

function lookUpZone(id: string, ms: number): DateZone {
  const offsetMinutes = AREA.test(id) ? offsetAt(id, ms) : undefined;
  if (offsetMinutes === undefined) refuse(`the time zone ${id}`);
  const city = id.slice(id.indexOf("/") + 1);
  const entry = ABBREVIATIONS.find(([, , cities]) => cities.split(" ").includes(city));
  if (!entry || ms < ABBREVIATIONS_SINCE) return { offsetMinutes };
  const [standardOffset, names] = entry;
  return { offsetMinutes, name: names.split(" ")[(offsetMinutes - standardOffset) / 60] };
}

/** Whether the real image has tzdata, or undefined if that is not known. */
function hasTimeZones({ files, trace }: Process): boolean | undefined {
  if (files.kind(TIME_ZONES_MARKER)) return true;
  if (trace?.supervisor.options.knowledge.isUnknownImage) return undefined;
  // Debian requires the package. Ubuntu, whose version of Debian is a name, does not.
  if (isGnu(files) && /^\d/.test(Buffer.from(files.read("/etc/debian_version")).toString())) return true;
  return files.kind(BARE_MARKER) && !files.kind(INCOMPLETE_MARKER) ? false : undefined;
}

/** The zone that /etc/localtime links to. */
function linkedZone({ files }: Process): string {
  const isLink = tryCall(() => files.lstat("/etc/localtime"))?.kind === "link";
  return isLink ? files.readLink("/etc/localtime") : "";
}

/** `setting` is the value of TZ. A zone that is not simulated is refused only when a time is converted. */
export function findTimeZone(process: Process, setting = process.env.get("TZ")): DateZone {
  const rule = parseZoneRule(setting ?? "");
  if (rule) return rule;
  return runUnobserved(process.files, () => {
    const id = (setting ?? linkedZone(process)).replace(/^:?(?:.*\/zoneinfo\/)?/, "");
    if (UTC_NAME.test(id) || id === "/etc/localtime") return UTC;
    if (id === "GMT") return { ...UTC, name: id };
    const hasZones = hasTimeZones(process);
    if (hasZones) return { offsetMinutes: 0, lookUp: (ms) => lookUpZone(id, ms) };
    if (hasZones === undefined) return { offsetMinutes: 0, lookUp: () => refuse(`the time zone ${id} in this image`) };
    // The time is UTC then, but glibc takes the first word of TZ for the abbreviation.
    const isGlibc = !process.files.kind("/etc/alpine-release");
    return isGlibc && setting ? { ...UTC, name: /^[A-Za-z]{3,}/.exec(setting)?.[0] } : UTC;
  });
}
