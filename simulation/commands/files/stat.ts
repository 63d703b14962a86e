/** The `stat` and `file` commands. */

import { isWithin } from "../../../api/machinery/paths.js";
import { unlessThrows } from "../../../api/machinery/unless-throws.js";
import type { MountInfo, Stat } from "../../files/node.js";
import { lookUpName, readGroups, readUsers } from "../../files/users.js";
import type { Process, Program } from "../../kernel/program.js";
import { unsimulatedOrUnknown } from "../../kernel/unsimulated.js";
import { forEachOperand } from "../../lib/command-line/complain.js";
import { checkedWidth } from "../../lib/command-line/numbers.js";
import { CommandError, readOptions, refuse } from "../../lib/command-line/options.js";
import { decodeSedEscapes } from "../../lib/regex/replace.js";
import { strftime } from "../../lib/text/dates.js";
import { type FileType, fileTypeOf, formatMode } from "../../lib/text/modes.js";
import { roundUpToBlocks } from "../../lib/text/sizes.js";
import { findTimeZone } from "../../lib/text/time-zones.js";

const TYPES: Readonly<Record<FileType, { readonly name: string; readonly bits: number }>> = {
  f: { name: "regular file", bits: 0o100000 },
  d: { name: "directory", bits: 0o040000 },
  l: { name: "symbolic link", bits: 0o120000 },
  s: { name: "socket", bits: 0o140000 },
  p: { name: "fifo", bits: 0o010000 },
  c: { name: "character special file", bits: 0o020000 },
};
/** The device number reported for all files. Inode numbers are unique across file systems. */
const DEVICE = 0x39;

/** The innermost mount that contains a path. */
export function findMount(mounts: readonly MountInfo[], realPath: string): MountInfo {
  const enclosingMounts = mounts.filter(({ path }) => path === "/" || isWithin(realPath, path));
  return enclosingMounts.reduce((best, mount) => (mount.path.length >= best.path.length ? mount : best));
}

/** Returns the value of each format directive, by its letter: `s` for `%s`, and so on. */
function fileDirectives(process: Process, path: string, stat: Stat): Readonly<Record<string, () => string | number>> {
  const { files } = process;
  const zone = findTimeZone(process);
  const time = (): string => strftime("%Y-%m-%d %H:%M:%S.%N %z", stat.modified, zone);
  const seconds = (): number => Math.floor(stat.modified / 1000);
  const type = fileTypeOf(stat);
  const deviceNumber = (): number => (type === "c" ? refuse("the number of a device") : 0);
  const linkSuffix = (): string => (stat.kind === "link" ? ` -> ${files.readLink(path)}` : "");
  return {
    n: () => path,
    N: () => (stat.kind === "link" ? `'${path}' -> '${files.readLink(path)}'` : `'${path}'`),
    L: () => `${path}${linkSuffix()}`,
    s: () => stat.size,
    b: () => (stat.kind === "link" ? 0 : roundUpToBlocks(stat.size) / 512),
    B: () => 512,
    o: () => 4096,
    a: () => stat.mode.toString(8),
    A: () => formatMode(stat),
    f: () => (stat.mode | TYPES[type].bits).toString(16),
    F: () => (type === "f" && stat.size === 0 ? "regular empty file" : TYPES[type].name),
    u: () => stat.uid,
    g: () => stat.gid,
    U: () => lookUpName(readUsers(files), stat.uid) ?? "UNKNOWN",
    G: () => lookUpName(readGroups(files), stat.gid) ?? "UNKNOWN",
    i: () => stat.inode,
    h: () => stat.links,
    d: () => DEVICE,
    D: () => DEVICE.toString(16),
    m: () => findMount(files.mounts(), files.real(path)).path,
    t: deviceNumber,
    T: deviceNumber,
    x: time,
    y: time,
    z: time,
    X: seconds,
    Y: seconds,
    Z: seconds,
    w: () => "-",
    W: () => 0,
    "%": () => "%",
  };
}

const DEFAULT_FORMAT = [
  "  File: %L",
  "  Size: %-10s\tBlocks: %-10b IO Block: %-6o %F",
  "Device: %Dh/%dd\tInode: %-10i  Links: %h",
  "Access: (%04a/%A)  Uid: (%5u/%8U)   Gid: (%5g/%8G)",
  "Access: %x",
  "Modify: %y",
  "Change: %z",
  "",
].join("\n");

/** Expands directives such as `%s`, `%-10s` (left-aligned) and `%04a` (zero-padded). */
function applyFormat(format: string, values: Readonly<Record<string, () => string | number>>): string {
  return format.replace(
    /%(-?)(0?)(\d*)([a-zA-Z%])/g,
    (match, left: string, zero: string, width: string, letter: string) => {
      if (!Object.hasOwn(values, letter)) throw new CommandError(unsimulatedOrUnknown(`the directive ${match}`));
      const text = String(values[letter]());
      return left ? text.padEnd(checkedWidth(Number(width))) : text.padStart(checkedWidth(Number(width)), zero || " ");
    },
  );
}

function formatFileSystem(process: Process, path: string, format: string | undefined): string {
  const { type, size, used } = findMount(process.files.mounts(), process.files.real(path));
  const blocks = (bytes: number): number => Math.floor(bytes / 4096);
  const values = {
    n: () => path,
    T: () => type,
    s: () => 4096,
    S: () => 4096,
    b: () => blocks(size),
    f: () => blocks(size - used),
    a: () => blocks(size - used),
  };
  return applyFormat(
    format ??
      '  File: "%n"\n    ID: 0        Namelen: 255     Type: %T\nBlock size: %s\nBlocks: Total: %b Free: %f Available: %a',
    values,
  );
}

export const stat: Program = async (process) => {
  const options = readOptions(process.args, "c,format: L,dereference f,file-system t,terse --printf:", "operand");
  const { files } = process;
  const format =
    options.value("printf") ??
    options.value("c") ??
    (options.has("t") ? "%n %s %b %f %u %g %D %i %h %t %T %X %Y %Z %W %o" : undefined);
  const chosenFormat = (options.value("printf") ?? options.value("c") ?? "").replaceAll("%%", "");
  // Files have no access time.
  if (/%[-\d]*[xX]/.test(chosenFormat)) refuse("the time of the last access");
  if (/%(?![-\d]*[a-zA-Z])/.test(chosenFormat)) refuse(`the format '${format}'`);
  return forEachOperand(
    process,
    options.operands,
    async (path) => {
      if (options.has("f")) return process.stdout.write(`${formatFileSystem(process, path, format)}\n`);
      const found = options.has("L") ? files.stat(path) : files.lstat(path);
      const text = applyFormat(format ?? DEFAULT_FORMAT, fileDirectives(process, path, found));
      if (options.has("printf")) await process.stdout.write(decodeSedEscapes(text));
      else await process.stdout.write(format === undefined ? text : `${text}\n`);
    },
    (path, text) => `can't stat '${path}': ${text}`,
  );
};

const INTERPRETERS: Readonly<Record<string, string>> = { sh: "POSIX shell", bash: "Bourne-Again shell" };

/** Returns what `file` prints for plain text. It knows thousands of other formats, and tells details of each. */
function describeContents(bytes: Uint8Array): string {
  if (bytes.length === 0) return "empty";
  const text = Buffer.from(bytes).toString();
  // Control characters, long lines, a missing last newline and a leading number all change the description.
  if (/[^\P{Cc}\t\n]|\ufffd|^\ufeff|^\d{6}|^[<%!]|.{300}|[^\n]$/u.test(text)) refuse("recognizing this format");
  const encoding = /^[\0-~]*$/.test(text) ? "ASCII text" : "Unicode text, UTF-8 text";
  if (/^\s*[[{]/.test(text)) return unlessThrows(() => JSON.parse(text)) ? "JSON text data" : encoding;
  if (!text.startsWith("#!")) return encoding;
  const name = /^#! ?(?:\/bin\/(sh)|(?:\/usr)?\/bin\/(?:env )?(bash))\s/.exec(text)?.slice(1).join("");
  return `${INTERPRETERS[name ?? refuse("recognizing this interpreter")]} script, ${encoding} executable`;
}

export const file: Program = async (process) => {
  const options = readOptions(process.args, "b,brief L,dereference");
  const { files } = process;
  const describeFile = (path: string): string => {
    if (path === "-") refuse("reading standard input");
    const found = options.has("L") ? files.stat(path) : files.lstat(path);
    if (found.kind === "link") return `${files.kind(path) ? "" : "broken "}symbolic link to ${files.readLink(path)}`;
    const type = fileTypeOf(found);
    if (type === "c") refuse("describing a device");
    if (type === "p") return "fifo (named pipe)";
    return type === "f" ? describeContents(files.read(path, 1024 ** 2)) : TYPES[type].name;
  };
  const printType = (path: string): Promise<void> =>
    process.stdout.write(`${options.has("b") ? "" : `${path}: `}${describeFile(path)}\n`);
  await forEachOperand(process, options.operands, printType, (path, text) => `cannot open '${path}' (${text})`);
  return 0;
};
