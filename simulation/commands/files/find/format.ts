/** The formats of GNU's `-printf` and `-ls`. */

import { C_ESCAPES } from "../../../../api/machinery/escapes.js";
import type { Stat } from "../../../files/node.js";
import { lookUpName, readGroups, readUsers } from "../../../files/users.js";
import type { Process } from "../../../kernel/program.js";
import { checkedWidth } from "../../../lib/command-line/numbers.js";
import { refuse } from "../../../lib/command-line/options.js";
import { strftime } from "../../../lib/text/dates.js";
import { fileTypeOf, formatMode } from "../../../lib/text/modes.js";
import { roundUpToBlocks } from "../../../lib/text/sizes.js";
import { findTimeZone } from "../../../lib/text/time-zones.js";
import { baseName, parentOf } from "../copying.js";
import type { FindEntry } from "./tests.js";

const HALF_A_YEAR_MS = (3600 * 24 * 365 * 1000) / 2;

const kibibytesUsed = ({ kind, size }: Stat): number => (kind === "link" ? 0 : roundUpToBlocks(size) / 1024);
/** Formats a time as seconds with ten decimal places. */
const formatSeconds = (ms: number): string =>
  `${Math.floor(ms / 1000)}.${String(Math.floor(ms % 1000)).padStart(3, "0")}0000000`;

/**
 * Matches a backslash escape, or `%`, an optional `-` and width, and a directive. The directive is a time with a format
 * letter (`%TY`), a time in the default format (`%t`), or any other letter.
 */
const ESCAPE_OR_DIRECTIVE = /\\([0-7]{1,3}|.)|%(-?)(\d*)(?:[ACT](.)|([act])|(.))/gs;

/** Decodes what follows a backslash: octal digits or one character. Returns undefined for an unknown escape. */
const decodeEscape = (escaped: string): string | undefined =>
  /^[0-7]/.test(escaped) ? String.fromCharCode(Number.parseInt(escaped, 8)) : C_ESCAPES[escaped];

/** Returns the directives other than times, by their letter. */
function createDirectives({ files }: Process): Readonly<Record<string, (file: FindEntry) => string | number>> {
  const users = readUsers(files);
  const groups = readGroups(files);
  return {
    "%": () => "%",
    b: ({ stat }) => kibibytesUsed(stat) * 2,
    d: ({ depth }) => depth,
    f: ({ path }) => baseName(path),
    g: ({ stat }) => lookUpName(groups, stat.gid) ?? stat.gid,
    G: ({ stat }) => stat.gid,
    h: ({ path }) => parentOf(path),
    H: ({ startPath }) => startPath,
    i: ({ stat }) => stat.inode,
    k: ({ stat }) => kibibytesUsed(stat),
    l: ({ path, stat }) => (stat.kind === "link" ? files.readLink(path) : ""),
    m: ({ stat }) => stat.mode.toString(8),
    M: ({ stat }) => formatMode(stat),
    n: ({ stat }) => stat.links,
    p: ({ path }) => path,
    P: ({ path, startPath }) => path.slice(startPath.length).replace(/^\/+/, ""),
    s: ({ stat }) => stat.size,
    u: ({ stat }) => lookUpName(users, stat.uid) ?? stat.uid,
    U: ({ stat }) => stat.uid,
    y: ({ stat }) => fileTypeOf(stat),
    // The type of a symlink's target, or N if the link is broken.
    Y: ({ path }) => (files.kind(path) ? fileTypeOf(files.stat(path)) : "N"),
  };
}

/** Compiles a `-printf` format into a function that formats one file. Source: GNU findutils, find/print.c. */
export function compilePrintf(process: Process, format: string): (file: FindEntry) => string {
  const zone = findTimeZone(process);
  const directives = createDirectives(process);
  const formatTime = (ms: number, letter: string | undefined): string => {
    if (letter === undefined) return strftime("%a %b %e %H:%M:%S.0000000000 %Y", ms, zone);
    if (letter === "@") return formatSeconds(ms);
    if (letter === "+") return `${strftime("%Y-%m-%d+%H:%M:%S", ms, zone)}.0000000000`;
    return letter === "S" ? `${strftime("%S", ms, zone)}.0000000000` : strftime(`%${letter}`, ms, zone);
  };

  return (file) =>
    format.replace(ESCAPE_OR_DIRECTIVE, (match: string, ...captures: (string | undefined)[]) => {
      const [escaped, leftAlign, width, timeLetter, _defaultTimeDirective, name] = captures;
      if (escaped !== undefined) return decodeEscape(escaped) ?? refuse(`the escape ${match}`);
      const text = name === undefined ? formatTime(file.stat.modified, timeLetter) : directives[name]?.(file);
      if (text === undefined) refuse(`the directive ${match}`);
      const minWidth = checkedWidth(Number(width));
      return leftAlign ? String(text).padEnd(minWidth) : String(text).padStart(minWidth);
    });
}

/** Compiles `-ls`, using the column widths of findutils' lib/listfile.c. */
export function compileLs(process: Process): (file: FindEntry) => string {
  const formatColumns = compilePrintf(process, "%9i %6k %M %3n %-8u %-8g %8s ");
  const zone = findTimeZone(process);
  return (file) => {
    const { stat, path } = file;
    const isRecent = Math.abs(process.now() - stat.modified) < HALF_A_YEAR_MS;
    const target = stat.kind === "link" ? ` -> ${process.files.readLink(path)}` : "";
    return `${formatColumns(file)}${strftime(isRecent ? "%b %e %H:%M" : "%b %e  %Y", stat.modified, zone)} ${path}${target}\n`;
  };
}
