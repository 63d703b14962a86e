import { isGnu } from "../../files/users.js";
import type { Program } from "../../kernel/program.js";
import { isApplet } from "../../lib/command-line/applets.js";
import { forEachOperand } from "../../lib/command-line/complain.js";
import { readOptions, refuse, UsageError } from "../../lib/command-line/options.js";
import { parseBusyboxDate, parseDate, parseStamp } from "../../lib/text/parse-date.js";
import { findTimeZone } from "../../lib/text/time-zones.js";
import { lstatIfExists } from "./copying.js";

export const touch: Program = async (process) => {
  const parse = isApplet(process) ? parseBusyboxDate : parseDate;
  const options = readOptions(process.args, "c,no-create h,no-dereference d,date: r,reference: amt:", "file operand");
  const { files } = process;

  const [date, stamp, reference] = ["d", "t", "r"].map(options.value);
  const dateText = date ?? stamp;
  let time: number | undefined;
  if (reference !== undefined) time = files.stat(reference).modified;
  else if (dateText === undefined) time = process.now();
  else time = (date !== undefined ? parse : parseStamp)(dateText, process.now(), findTimeZone(process));
  if (time === undefined) throw new UsageError(`invalid date '${dateText}'`);

  // Files have no access time.
  const keepsTime = options.has("a") && !options.has("m");
  return forEachOperand(process, options.operands, (path) => {
    if (path === "-" && isGnu(files)) refuse("setting the time of standard output");
    if (options.has("h") && lstatIfExists(files, path)?.kind === "link") refuse("setting the time of a link");
    if (!files.kind(path)) {
      if (options.has("c")) return;
      if (options.has("h") && isGnu(files)) refuse("-h for a missing file");
      files.open(path, { write: true, create: true }).close();
    }
    files.setTime(path, keepsTime ? files.stat(path).modified : time);
  });
};
