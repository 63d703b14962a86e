import { SystemError } from "../../errors.js";
import type { Process } from "../../kernel/program.js";
import { isApplet, refuseInApplet } from "../../lib/command-line/applets.js";
import { printingProgram } from "../../lib/command-line/complain.js";
import { CommandError, type CommandOptions, readOptions, refuse, UsageError } from "../../lib/command-line/options.js";
import { strftime, UTC } from "../../lib/text/dates.js";
import { parseBusyboxDate, parseDate } from "../../lib/text/parse-date.js";
import { findTimeZone } from "../../lib/text/time-zones.js";

const ISO_FORMATS: Readonly<Record<string, string>> = {
  date: "%Y-%m-%d",
  hours: "%Y-%m-%dT%H%:z",
  minutes: "%Y-%m-%dT%H:%M%:z",
  seconds: "%Y-%m-%dT%H:%M:%S%:z",
  ns: "%Y-%m-%dT%H:%M:%S,%N%:z",
};

/** Matches the operand that sets the date, `MMDDhhmm[[CC]YY][.ss]`. */
const SET_OPERAND = /^(?:\d\d){4,6}(?:\.\d\d)?$/;

/** A precision may be abbreviated. An empty one selects the first, `date`. */
function findIsoFormat(precision: string, option: string): string {
  const name = Object.keys(ISO_FORMATS).find((candidate) => candidate.startsWith(precision));
  if (!name) throw new UsageError(`invalid argument '${precision}' to '${option}'`);
  return ISO_FORMATS[name];
}

/** Returns the output format that `--rfc-3339`, `-I` or `-R` selects, in that order of precedence. */
function formatFromOptions(options: CommandOptions): string | undefined {
  const rfcPrecision = options.value("rfc-3339");
  if (rfcPrecision !== undefined) return findIsoFormat(rfcPrecision, "--rfc-3339").replace("T", " ").replace(",", ".");
  const isoPrecision = options.value("I");
  if (isoPrecision !== undefined) return findIsoFormat(isoPrecision, "-I");
  return options.has("R") ? "%a, %d %b %Y %H:%M:%S %z" : undefined;
}

function formatRequestedDate(process: Process): string {
  const parse = isApplet(process) ? parseBusyboxDate : parseDate;
  const options = readOptions(
    process.args,
    "u,utc,universal R,rfc-2822,rfc-email d,date: r,reference: s,set: I,iso-8601:: --rfc-3339:",
  );
  const { files } = process;
  const zone = options.has("u") ? UTC : findTimeZone(process);
  if (zone.summer?.includes(",") === false && files.kind("/etc/alpine-release")) refuse("musl's default summer time");
  const text = options.value("d");
  const reference = options.value("r");
  const [format = "+%a %b %e %H:%M:%S %Z %Y", ...others] = options.operands;

  const newDate = options.value("s") ?? (format.startsWith("+") ? undefined : format);
  if (newDate !== undefined) {
    const isValid = SET_OPERAND.test(newDate) || parse(newDate, process.now(), zone) !== undefined;
    throw new CommandError(isValid ? "can't set date: Operation not permitted" : `invalid date '${newDate}'`);
  }
  if (others.length > 0) throw new UsageError(`extra operand '${others[0]}'`);
  if (reference !== undefined && !files.kind(reference))
    throw new UsageError(`can't stat '${reference}': ${new SystemError("ENOENT").message}`);

  let ms: number | undefined = process.dateNow();
  if (reference !== undefined) ms = files.stat(reference).modified;
  else if (text !== undefined) ms = parse(text, ms, zone);
  if (ms === undefined) throw new UsageError(`invalid date '${text}'`);
  const outputFormat = formatFromOptions(options) ?? format.slice("+".length);
  // Whether BusyBox has nanoseconds depends on how it was built.
  if (/%\d*N/.test(outputFormat.replaceAll("%%", ""))) refuseInApplet(process, "%N");
  if (ms % 1 !== 0 && /%[4-9]?N/.test(outputFormat)) refuse("a time finer than milliseconds");
  return `${strftime(outputFormat, ms, zone)}\n`;
}

export const date = printingProgram(formatRequestedDate);
