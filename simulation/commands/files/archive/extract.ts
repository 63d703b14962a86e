import { SystemError, WriteError } from "../../../errors.js";
import { mayChangeOwners } from "../../../files/capabilities.js";
import type { ProcessFiles } from "../../../files/files.js";
import { isGnu, lookUpId, readGroups, readUsers } from "../../../files/users.js";
import type { Process } from "../../../kernel/program.js";
import { isApplet } from "../../../lib/command-line/applets.js";
import { tryOrReport } from "../../../lib/command-line/complain.js";
import { ENTRY_OVERHEAD } from "../../../lib/process/memory.js";
import { lstatIfExists, makeHardLink } from "../copying.js";
import { makeFolders } from "../mkdir.js";
import type { TarMember } from "./member.js";

interface ExtractOptions {
  /** How many leading parts of each name to remove. */
  readonly stripComponents: number;
  readonly keepTime: boolean;
  readonly keepOwner: boolean;
  readonly keepMode: boolean;
  /** Does not replace existing files. */
  readonly keepOld: boolean;
  /** Writes into an existing file, so that its other hard links change too. */
  readonly overwrite: boolean;
}

type Bytes = AsyncIterable<Uint8Array>;

const stripComponents = (name: string, strip: number): string =>
  name
    .split("/")
    .filter((part) => part !== "" && part !== ".")
    .slice(strip)
    .join("/");

async function createMember(files: ProcessFiles, path: string, member: TarMember, bytes: Bytes): Promise<void> {
  if (member.kind === "directory") return void makeFolders(files, path);
  // The kind "link" is a symbolic link.
  if (member.kind === "link") return files.makeLink(path, member.linkTarget);
  const handle = files.open(path, { write: true, create: true, truncate: true, mode: member.mode & 0o777 });
  try {
    for await (const piece of bytes) handle.write(piece);
  } finally {
    handle.close();
  }
}

interface TarExtractor {
  /** Extracts one member into the working directory. On failure, it prints the error and returns false. */
  extract(member: TarMember, bytes: Bytes): Promise<boolean>;
  /** Sets the attributes that had to wait for the contents of their folders. */
  finish(): void;
}

export function createExtractor(process: Process, options: ExtractOptions): TarExtractor {
  const { files } = process;
  const users = readUsers(files);
  const groups = readGroups(files);
  const delayedFolders = new Map<string, TarMember>();
  const restoreAttributes = (path: string, member: TarMember): void => {
    // Symbolic links ("link") and hard links ("join") are left as they were created.
    if (member.kind === "link" || member.kind === "join") return;
    if (mayChangeOwners(files) && options.keepOwner)
      files.setOwner(path, lookUpId(users, member.user) ?? member.uid, lookUpId(groups, member.group) ?? member.gid);
    files.setMode(path, options.keepMode ? member.mode : member.mode & 0o777 & ~files.umask);
    if (options.keepTime) files.setTime(path, member.mtimeMs);
  };

  const restoreOrDelay = (path: string, member: TarMember): void => {
    if (member.kind === "directory" && isGnu(files)) {
      process.allocate(path.length + ENTRY_OVERHEAD);
      delayedFolders.set(path, member);
    } else restoreAttributes(path, member);
  };
  // Unless BusyBox restores modes, it leaves an existing folder as it is.
  const leavesFolder = (path: string, { kind }: TarMember): boolean =>
    kind === "directory" && !options.keepMode && isApplet(process) && files.kind(path) === "directory";

  const extractTo = async (path: string, member: TarMember, bytes: Bytes): Promise<true> => {
    if (path.split("/").includes("..")) throw new SystemError("EINVAL");
    if (path.includes("/")) {
      const parentFolder = path.replace(/\/[^/]*$/, "");
      makeFolders(files, parentFolder);
    }
    const linkTarget = stripComponents(member.linkTarget, options.stripComponents);
    // A file that was archived twice is a link to itself.
    if (member.kind === "join" && linkTarget === path) return true;
    if (leavesFolder(path, member)) return true;
    const oldKind = member.kind === "directory" ? undefined : lstatIfExists(files, path)?.kind;
    // Remove the existing file first, so that the write does not follow a symlink or change other hard links.
    if (oldKind && !(options.overwrite && oldKind === "file" && member.kind === "file")) files.remove(path);
    if (member.kind === "join") makeHardLink(files, path, linkTarget);
    else await createMember(files, path, member, bytes);
    restoreOrDelay(path, member);
    return true;
  };

  const finish = (): void => {
    for (const [path, member] of [...delayedFolders].reverse()) {
      if (lstatIfExists(files, path)?.kind === "directory") restoreAttributes(path, member);
    }
  };

  const extract: TarExtractor["extract"] = async (member, bytes) => {
    const path = stripComponents(member.name, options.stripComponents);
    if (path === "" || (options.keepOld && lstatIfExists(files, path))) return true;
    // The kind "join" is a hard link.
    const noun = member.kind === "join" ? "link" : member.kind;
    const problem = noun === "file" && !isGnu(files) ? "can't open" : `can't create ${noun}`;
    try {
      const done = await tryOrReport(process, `${problem} '${path}'`, () => extractTo(path, member, bytes));
      return done ?? false;
    } catch (error) {
      // GNU tar goes on with the next member, and BusyBox ends.
      if (!(error instanceof WriteError && isGnu(files))) throw error;
      await process.stderr.write(`tar: ${path}: Cannot write: ${error.message}\n`);
      return false;
    }
  };
  return { extract, finish };
}
