/** `ls`, with the output format of GNU coreutils or of busybox, depending on the image. */

import { compareValues } from "../../../api/machinery/compare.js";
import type { Stat } from "../../files/node.js";
import { isGnu, lookUpName, readGroups, readUsers } from "../../files/users.js";
import type { Process, Program } from "../../kernel/program.js";
import { refuseInApplet } from "../../lib/command-line/applets.js";
import { forEachOperand, printError } from "../../lib/command-line/complain.js";
import { type CommandOptions, readOptions, refuse } from "../../lib/command-line/options.js";
import { textWidth } from "../../lib/terminal/width.js";
import { formatColumns } from "../../lib/text/columns.js";
import { strftime } from "../../lib/text/dates.js";
import { formatMode } from "../../lib/text/modes.js";
import { formatGnuSize, formatHumanSize, formatRoundedSize, roundUpToBlocks } from "../../lib/text/sizes.js";
import { findTimeZone } from "../../lib/text/time-zones.js";
import { join } from "./copying.js";
import { type FolderVisit, visitFolder } from "./loops.js";

interface LsFile {
  readonly name: string;
  readonly path: string;
  readonly stat: Stat;
}

const OPTIONS = `
  a,all A,almost-all h,human-readable R,recursive r,reverse d,directory i,inode Q,quote-name --full-time --color:: --group-directories-first
  1CxLHFplnsSXctukgoGUw:T:
`;
const GNU_OPTIONS = "B,ignore-backups --time-style: mN";
const HALF_A_YEAR_MS = (3600 * 24 * 365 * 1000) / 2;
/** If a file's timestamp is at least this far in the future, `ls -l` shows the year instead of the time of day. */
const FUTURE_TOLERANCE_MS = 15 * 60_000;
const DEFAULT_LINE_WIDTH = 80;
const MIN_LINE_WIDTH = 8;

// Mode bits.
const ANY_EXECUTE = 0o111;
const OTHERS_WRITE = 0o2;
const STICKY = 0o1000;
const SETUID = 0o4000;

/** How a folder's `path:` heading is printed: not at all, at the start of the output, or after a blank line. */
type LsHeading = "none" | "first" | "next";

/** Device numbers, which `ls` shows in the place of the size. */
const DEVICES: Readonly<Record<string, readonly [major: number, minor: number]>> = {
  full: [1, 7],
  null: [1, 3],
  random: [1, 8],
  tty: [5, 0],
  urandom: [1, 9],
  zero: [1, 5],
};

/** A column before the file name. `width` is busybox's fixed width; GNU sizes columns to fit. */
interface LsCell {
  readonly text: string;
  readonly width: number;
  readonly isLeft?: true;
}

const cell = (value: string | number, width: number): LsCell => ({ text: String(value), width });
const padded = ({ text, isLeft }: LsCell, width: number): string =>
  isLeft ? text.padEnd(width) : text.padStart(width);

const extension = (name: string): string => (name.includes(".") ? name.slice(name.lastIndexOf(".")) : "");

const ORDERS: Readonly<Record<string, (a: LsFile, b: LsFile) => number>> = {
  S: (a, b) => b.stat.size - a.stat.size,
  t: (a, b) => b.stat.modified - a.stat.modified,
  X: (a, b) => compareValues(extension(a.name), extension(b.name)),
};

function sortFiles(items: readonly LsFile[], options: CommandOptions): readonly LsFile[] {
  const order = ["S", "t", "X"].find(options.has);
  const compare = order === undefined ? () => 0 : ORDERS[order];
  const list = options.has("U")
    ? [...items]
    : [...items].sort((a, b) => compare(a, b) || compareValues(a.name, b.name));
  if (options.has("r")) list.reverse();
  const isFolder = ({ stat }: LsFile): boolean => stat.kind === "directory";
  return options.has("group-directories-first")
    ? [...list.filter(isFolder), ...list.filter((item) => !isFolder(item))]
    : list;
}

/** The character that `-F` and `-p` add to a name. */
function typeIndicator({ kind, mode, pipe, isSocket }: Stat, options: CommandOptions): string {
  if (kind === "directory") return options.has("F") || options.has("p") ? "/" : "";
  if (!options.has("F")) return "";
  if (kind === "link") return "@";
  if (pipe) return "|";
  if (isSocket) return "=";
  return mode & ANY_EXECUTE ? "*" : "";
}

/** Returns the ANSI colour code for a file. Source: ls.c in busybox. */
function busyboxColourOf({ kind, mode }: Stat): string {
  if (kind === "link") return "1;36";
  if (kind === "directory") return "1;34";
  return mode & ANY_EXECUTE ? "1;32" : "0;0";
}

/** Returns the ANSI colour code for a file, or undefined if it is not coloured. Source: ls.c in coreutils. */
function gnuColourOf({ kind, mode, pipe }: Stat): string | undefined {
  if (kind === "link") return "01;36";
  if (kind === "directory") {
    if (mode & OTHERS_WRITE) return mode & STICKY ? "30;42" : "34;42";
    return mode & STICKY ? "37;44" : "01;34";
  }
  if (pipe) return "33";
  if (mode & SETUID) return "37;41";
  return mode & ANY_EXECUTE ? "01;32" : undefined;
}

class Listing {
  private readonly isLong: boolean;
  private readonly isTerminal: boolean;
  private readonly lineWidth: number;
  private readonly isColoured: boolean;
  private readonly users;
  private readonly groups;
  private readonly zone;
  readonly isGnu: boolean;
  /** The exit code, which becomes 1 if a folder cannot be listed. */
  code = 0;

  constructor(
    private readonly process: Process,
    private readonly options: CommandOptions,
  ) {
    const terminal = process.descriptors.get(1)?.terminal;
    this.isGnu = isGnu(process.files);
    this.isLong = ["l", "n", "g", "o", "full-time"].some(options.has);
    this.isTerminal = terminal !== undefined;
    const columns = terminal && terminal.columns > 1 ? terminal.columns : DEFAULT_LINE_WIDTH;
    // Busybox does not use the last character of each line.
    const usableColumns = this.isGnu ? columns : columns - 1;
    this.lineWidth = Number(options.value("w")) || usableColumns;
    this.isColoured = this.shouldUseColours();
    this.users = readUsers(process.files);
    this.groups = readGroups(process.files);
    this.zone = findTimeZone(process);
  }

  private shouldUseColours(): boolean {
    const { env } = this.process;
    const when = this.options.value("color") ?? (this.isGnu ? "never" : "auto");
    // A bare `--color` means always.
    if (when === "always" || when === "") return true;
    return when === "auto" && this.isTerminal && env.get("TERM") !== "dumb" && env.get("LS_COLORS") !== "none";
  }

  statFile(name: string, path: string, followLinks: boolean): LsFile {
    const { files } = this.process;
    return { name, path, stat: followLinks && files.kind(path) ? files.stat(path) : files.lstat(path) };
  }

  readEntries(path: string): readonly LsFile[] {
    const { options, process } = this;
    const showsDotEntries = options.has("a");
    const showsHidden = options.has("a") || options.has("A");
    const isShown = (name: string): boolean =>
      (showsHidden || !name.startsWith(".")) && !(options.has("B") && name.endsWith("~"));
    const names = [...(showsDotEntries ? [".", ".."] : []), ...process.files.names(path).filter(isShown)];
    return sortFiles(
      names.map((name) => this.statFile(name, join(path, name), options.has("L"))),
      options,
    );
  }

  private formatTime({ modified }: Stat): string {
    const style = this.options.value("time-style");
    if (style?.startsWith("+")) return strftime(style.slice(1), modified, this.zone);
    if (style === "long-iso") return strftime("%Y-%m-%d %H:%M", modified, this.zone);
    if (style === "full-iso") return strftime("%Y-%m-%d %H:%M:%S.%N %z", modified, this.zone);
    if (this.options.has("full-time")) return strftime("%Y-%m-%d %H:%M:%S %z", modified, this.zone);
    const age = this.process.now() - modified;
    const isRecent = age < HALF_A_YEAR_MS && age > -FUTURE_TOLERANCE_MS;
    return strftime(isRecent ? "%b %e %H:%M" : "%b %e  %Y", modified, this.zone);
  }

  private sizeCell({ name, stat }: LsFile): LsCell {
    const deviceNumbers = stat.isDevice ? DEVICES[name.slice(name.lastIndexOf("/") + 1)] : undefined;
    if (deviceNumbers) {
      const [major, minor] = deviceNumbers.map(String);
      return cell(this.isGnu ? `${major}, ${minor}` : `${major.padStart(4)}, ${minor.padStart(3)}`, 9);
    }
    return this.options.has("h") ? cell(this.humanSize(stat.size), 7) : cell(stat.size, 9);
  }

  private cellsBeforeName(item: LsFile): readonly LsCell[] {
    const { options } = this;
    const { stat } = item;
    const cells: LsCell[] = [];
    if (options.has("i")) cells.push(cell(stat.inode, 7));
    if (options.has("s")) cells.push(cell(stat.kind === "link" ? 0 : roundUpToBlocks(stat.size) / 1024, 6));
    if (!this.isLong) return cells;
    const [user, group] = options.has("n") ? [] : [lookUpName(this.users, stat.uid), lookUpName(this.groups, stat.gid)];
    const ownerCells = [user ?? stat.uid, group ?? stat.gid].map(
      (word): LsCell => ({ text: this.isGnu ? String(word) : String(word).slice(0, 8), width: 8, isLeft: true }),
    );
    // `-o` omits the group, and `-g` omits the user.
    if (options.has("o")) ownerCells.pop();
    if (options.has("g")) ownerCells.shift();
    return [
      ...cells,
      cell(formatMode(stat), 0),
      cell(stat.links, 4),
      ...ownerCells,
      this.sizeCell(item),
      cell(this.formatTime(stat), 0),
    ];
  }

  private humanSize(bytes: number): string {
    return this.isGnu ? formatGnuSize(bytes) : formatHumanSize(bytes);
  }

  private colourize(name: string, stat: Stat): string {
    if (!this.isGnu) return `\x1b[${busyboxColourOf(stat)}m${name}\x1b[m`;
    const colour = gnuColourOf(stat);
    return colour === undefined ? name : `\x1b[${colour}m${name}\x1b[0m`;
  }

  private formatName({ name, path, stat }: LsFile): string {
    if (/\p{Cc}/u.test(name) && (this.isTerminal || !this.isGnu)) refuse("showing a control character in a name");
    const displayName = this.options.has("Q") ? JSON.stringify(name) : name;
    const text = this.isColoured ? this.colourize(displayName, stat) : displayName;
    if (this.isLong && stat.kind === "link") return `${text} -> ${this.process.files.readLink(path)}`;
    return text + typeIndicator(stat, this.options);
  }

  /** Formats a list of files, in columns if the output is a terminal. */
  formatFiles(items: readonly LsFile[]): string {
    const { options, isGnu, lineWidth } = this;
    const cells = items.map((item) => this.cellsBeforeName(item));
    const widths = (cells[0] ?? []).map(({ width }, i) =>
      isGnu ? Math.max(...cells.map((row) => row[i].text.length)) : width,
    );
    const prefixes = cells.map((row) => row.map((column, i) => `${padded(column, widths[i])} `).join(""));
    const lines = items.map((item, i) => prefixes[i] + this.formatName(item));

    if (options.has("m") && !this.isLong) return `${lines.join(", ")}\n`;
    const prefersColumns = this.isTerminal || options.has("C") || options.has("x");
    if (this.isLong || options.has("1") || !prefersColumns) return lines.map((line) => `${line}\n`).join("");

    const lengths = items.map(
      ({ name, stat }, i) => prefixes[i].length + textWidth(name) + typeIndicator(stat, options).length,
    );
    return formatColumns(lines, lengths, { width: lineWidth, isByRow: options.has("x"), isGnu });
  }

  private formatTotal(items: readonly LsFile[]): string {
    if (!this.isLong && !this.options.has("s")) return "";
    const bytes = items.reduce((sum, { stat }) => sum + (stat.kind === "link" ? 0 : roundUpToBlocks(stat.size)), 0);
    if (!this.options.has("h")) return `total ${bytes / 1024}\n`;
    return `total ${this.isGnu ? formatGnuSize(bytes) : formatRoundedSize(bytes).padEnd(7)}\n`;
  }

  /** Lists a folder, and with `-R` all folders below it. */
  async listFolder(path: string, heading: LsHeading, parent?: FolderVisit): Promise<void> {
    const { process, options } = this;
    const visit = options.has("L") ? visitFolder(process.files, path, parent) : undefined;
    if (visit?.loopStart) {
      this.code = 1;
      return printError(process, `${path}: not listing already-listed directory`);
    }
    const items = this.readEntries(path);
    const head = heading === "none" ? "" : `${heading === "next" ? "\n" : ""}${path}:\n`;
    await process.stdout.write(head + this.formatTotal(items) + this.formatFiles(items));
    const subfolders = options.has("R")
      ? items.filter(({ name, stat }) => stat.kind === "directory" && name !== "." && name !== "..")
      : [];
    await this.listFolders(subfolders, "next", visit);
  }

  async listFolders(items: readonly LsFile[], firstHeading: LsHeading, parent?: FolderVisit): Promise<void> {
    let heading = firstHeading;
    const code = await forEachOperand(
      this.process,
      items.map((item) => item.path),
      async (path) => {
        const currentHeading = heading;
        if (heading !== "none") heading = "next";
        await this.listFolder(path, currentHeading, parent);
      },
      (path, text) => `${this.isGnu ? "cannot open directory" : "can't open"} '${path}': ${text}`,
    );
    this.code = Math.max(this.code, code);
  }
}

export const ls: Program = async (process) => {
  const options = readOptions(process.args, OPTIONS + (isGnu(process.files) ? GNU_OPTIONS : ""));
  // Files have no access time.
  if (options.has("u")) refuse("the time of the last access");
  if (options.has("w") && Number(options.value("w")) < MIN_LINE_WIDTH) refuse("such a narrow line");
  const listing = new Listing(process, options);
  const paths = options.operands.length > 0 ? options.operands : ["."];
  // An operand that is a symlink is followed by default, but not with a long format, `-d` or `-F`.
  const followLinks =
    options.has("L") || options.has("H") || !["l", "n", "d", "F", "full-time", "g", "o"].some(options.has);
  const found: LsFile[] = [];
  const code = await forEachOperand(
    process,
    paths,
    (path) => found.push(listing.statFile(path, path, followLinks)),
    (path, text) => (listing.isGnu ? `cannot access '${path}': ${text}` : `${path}: ${text}`),
  );

  const hasBrokenLink = found.some(({ path }) => !process.files.kind(path));
  if (hasBrokenLink && ![..."lnFs"].some(options.has)) refuseInApplet(process, "a broken link");

  const isFolder = ({ stat }: LsFile): boolean => stat.kind === "directory" && !options.has("d");
  const files = sortFiles(
    found.filter((item) => !isFolder(item)),
    options,
  );
  const folders = sortFiles(found.filter(isFolder), options);
  if (files.length > 0) await process.stdout.write(listing.formatFiles(files));
  const hasHeadings = paths.length > 1 || options.has("R");
  const heading = files.length > 0 ? "next" : "first";
  await listing.listFolders(folders, hasHeadings ? heading : "none");

  const exitCode = Math.max(code, listing.code);
  // GNU's exit code for errors is 2, and busybox's is 1.
  return listing.isGnu ? exitCode * 2 : exitCode;
};
