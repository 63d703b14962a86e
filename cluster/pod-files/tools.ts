/**
 * The command lines of GNU's `cp` and `find`, and what their results mean. Node can neither read extended attributes nor
 * create a named pipe, and takes several times the CPU time for each file.
 */
import type { Logger } from "../../client/component/types.js";
import { noSpaceError } from "../../host/files/disk-headroom.js";
import { type CommandResult, run, runSync } from "./commands.js";
import type { TreeChanges } from "./reuse.js";

const BLOCK_BYTES = 512;
const MAX_ERROR_LENGTH = 500;
/** The speeds below which a synchronous command counts as stuck. */
const SLOWEST = { bytesPerMs: 1000, entriesPerMs: 0.2 };

/** The PATH in which the tools were last found. */
let pathWithTools: string | undefined;

export async function hasTools(log: Logger): Promise<boolean> {
  const { PATH = "" } = process.env;
  if (process.platform !== "linux") return false;
  if (pathWithTools === PATH) return true;
  const versions = await Promise.all(["cp", "find"].map((tool) => run([tool, "--version"], log)));
  if (!versions.every(({ stdout }) => /\(GNU \w+utils\)/.test(stdout))) return false;
  pathWithTools = PATH;
  return true;
}

/** The target's file system, or the user's permissions, do not allow an exact copy. */
export class UnkeptError extends Error {
  constructor(
    message: string,
    readonly isOnlyExtendedAttributes: boolean,
  ) {
    super(message);
  }
}

/** Files may disappear meanwhile, as those of a deleted pod do. Devices are left out, like sockets. */
const HARMLESS = /: No such file or directory$|^cp: cannot create special file .*: Operation not permitted$/;
const NO_SPACE = /: (No space left on device|Disk quota exceeded)$/;
const EXTENDED_ATTRIBUTE = /^cp: ((setting|getting|listing) attribute|cannot preserve extended attributes)/;
const OTHER_ATTRIBUTE = /^cp: (failed to preserve|preserving|setting permissions|cannot create fifo)/;

/** Returns the output of a command that has done its work. */
function check(command: string, folder: string, { status, stdout, stderr }: CommandResult): string {
  if (status === 0) return stdout;
  const lines = Buffer.from(stderr, "latin1").toString().trimEnd().split("\n");
  const errors = lines.filter((line) => !HARMLESS.test(line));
  if (status === 1 && errors.length === 0) return stdout;
  if (errors.some((line) => NO_SPACE.test(line))) throw noSpaceError(folder);

  const others = errors.filter((line) => !EXTENDED_ATTRIBUTE.test(line));
  const failure = others.find((line) => !OTHER_ATTRIBUTE.test(line));
  const message = (failure ?? others[0] ?? errors[0] ?? "").slice(0, MAX_ERROR_LENGTH);
  if (status === 1 && failure === undefined) throw new UnkeptError(message, others.length === 0);
  throw new Error(`${command} failed (${status})${message && `: ${message}`}`);
}

export interface TreeSize {
  readonly entries: number;
  /** The space on the disk. */
  readonly bytes: number;
}

const slowestMs = ({ entries, bytes }: TreeSize): number => entries / SLOWEST.entriesPerMs + bytes / SLOWEST.bytesPerMs;

/** The names of one file have the same inode, and take its space only once. */
const USAGE_FORMAT = "%i:%b";
function sumUsage(usages: readonly string[]): TreeSize {
  const blocks = [...new Set(usages)].reduce((sum, usage) => sum + Number(usage.split(":")[1]), 0);
  return { entries: usages.length, bytes: blocks * BLOCK_BYTES };
}

export async function measureTrees(folders: readonly string[], log: Logger, signal: AbortSignal): Promise<TreeSize> {
  const result = await run(["find", "-H", ...folders, "-printf", `${USAGE_FORMAT} `], log, signal);
  return sumUsage(check("find", folders[0], result).match(/\S+/g) ?? []);
}

export interface Findings extends TreeChanges {
  /** The size of what has changed. */
  readonly size: TreeSize;
  /** All sockets and devices, whether or not they have changed. */
  readonly leftOut: readonly string[];
}

/** A folder, and a time of its file system. */
export interface MarkedFolder {
  readonly folder: string;
  readonly sinceNs: bigint;
}

/**
 * Returns what has changed in each folder since its time. It is synchronous, so that the result still holds when the
 * caller uses it. `entries` is about how many files there are.
 */
export function findChanges(folders: readonly MarkedFolder[], entries: number, log: Logger): Findings[] {
  const earliest = folders.map(({ sinceNs }) => sinceNs).reduce((a, b) => (a < b ? a : b));
  const seconds = String(earliest)
    .padStart(10, "0")
    .replace(/\d{9}$/, ".$&");
  const tests = ["(", "-type", "s,b,c", "-o", "-newerct", `@${seconds}`, ")"];
  const format = `%y\\0${USAGE_FORMAT}\\0%C@\\0%H\\0%P\\0`;
  const argv = ["find", "-H", ...folders.map(({ folder }) => folder), ...tests, "-printf", format];
  const output = check("find", folders[0].folder, runSync(argv, log, slowestMs({ entries, bytes: 0 })));
  const found = [...output.matchAll(/(.)\0(.*?)\0(\d+\.\d{9})\d*\0(.*?)\0(.*?)\0/gs)].map(
    ([, type, usage, ctime, top, name]) => ({
      type,
      usage,
      top,
      ctimeNs: BigInt(ctime.replace(".", "")),
      entry: name && `/${name}`,
    }),
  );

  return folders.map(({ folder, sinceNs }) => {
    const name = Buffer.from(folder).toString("latin1");
    const inFolder = found.filter(({ top }) => top === name);
    const changed = inFolder.filter(({ ctimeNs }) => ctimeNs > sinceNs);
    const ofTypes = (list: typeof found, types: string): string[] =>
      list.flatMap(({ type, entry }) => (types.includes(type) ? entry : []));
    return {
      changedFolders: ofTypes(changed, "d"),
      changedFiles: ofTypes(changed, "flp"),
      leftOut: ofTypes(inFolder, "sbc"),
      size: sumUsage(changed.map(({ usage }) => usage)),
    };
  });
}

interface CopyRequest {
  /** A folder that is copied as `target`, or a list of folders that are copied into it. */
  readonly source: string | readonly string[];
  readonly target: string;
  /** Whether an extended attribute that cannot be kept is an error. */
  readonly isStrict: boolean;
  /** If the files do not fit, they can still be copied where the file system shares their blocks. */
  readonly hasRoom: boolean;
}

/** With `--update`, it leaves the files that the target already has, and still links further names to them. */
const copyCommand = ({ source, target, isStrict, hasRoom }: CopyRequest): string[] => [
  ...["cp", "-RH", "--update", `--reflink=${hasRoom ? "auto" : "always"}`],
  ...(isStrict ? ["--preserve=mode,ownership,timestamps,links,xattr"] : ["--preserve=all", "--no-preserve=context"]),
  ...(typeof source === "string" ? ["-T", source, target] : ["-t", target, ...source]),
];

function checkCopy({ target, hasRoom }: CopyRequest, result: CommandResult): void {
  if (!hasRoom && result.stderr.includes("failed to clone")) throw noSpaceError(target);
  check("cp", target, result);
}

export const copyInBackground = async (request: CopyRequest, log: Logger, signal: AbortSignal): Promise<void> =>
  checkCopy(request, await run(copyCommand(request), log, signal));

/** `size` is the amount of work. */
export const copyNow = (request: CopyRequest, size: TreeSize, log: Logger): void =>
  checkCopy(request, runSync(copyCommand(request), log, slowestMs(size)));
