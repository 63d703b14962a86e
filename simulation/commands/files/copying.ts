/** Copies and removes whole trees of files. */

import { isWithin } from "../../../api/machinery/paths.js";
import { SystemError, tryCall, unlessFailsWith, WriteError } from "../../errors.js";
import { mayChangeOwners } from "../../files/capabilities.js";
import type { Handle, ProcessFiles } from "../../files/files.js";
import type { Stat } from "../../files/node.js";
import type { Process } from "../../kernel/program.js";
import { isApplet } from "../../lib/command-line/applets.js";
import { printErrorAndReturn, reportWriteError, tryOrReport } from "../../lib/command-line/complain.js";
import { refuse } from "../../lib/command-line/options.js";
import { fileTypeOf } from "../../lib/text/modes.js";
import { type FolderVisit, visitFolder } from "./loops.js";

const CHUNK_BYTES = 262_144;

export const join = (folder: string, name: string): string =>
  folder.endsWith("/") ? folder + name : `${folder}/${name}`;
/** Removes trailing slashes, but leaves the path `/` unchanged. */
export const trimTrailingSlashes = (path: string): string => path.replace(/(?<=.)\/+$/, "");
/** Returns a path's parent as `dirname` does, ignoring trailing slashes. */
export const parentOf = (path: string): string => {
  const trimmed = trimTrailingSlashes(path);
  if (!trimmed.includes("/")) return ".";
  return trimmed.replace(/\/+[^/]*$/, "") || "/";
};
export const baseName = (path: string): string => path.replace(/\/+$/, "").replace(/^.*\//s, "") || "/";

/** Returns a path's metadata without following links, or undefined on ENOENT. Throws other errors. */
export function lstatIfExists(files: ProcessFiles, path: string): Stat | undefined {
  return unlessFailsWith("ENOENT", () => files.lstat(path));
}

export function makeHardLink(files: ProcessFiles, path: string, existing: string): void {
  if (files.lstat(existing).kind === "link") refuse("a hard link to a symbolic link");
  files.hardLink(path, existing);
}

export interface CopyFileOptions {
  readonly recursive?: boolean;
  /** Copies the targets of links instead of the links. */
  readonly followLinks?: boolean;
  /** The folder whose entries are being copied with `followLinks`. */
  readonly parent?: FolderVisit | undefined;
  /** Keeps mode, owner and time. */
  readonly preserve?: (attribute: string) => boolean;
  /** Removes a file first when it cannot be opened for writing. */
  readonly force?: boolean;
  /** Makes links instead of copies. */
  readonly link?: "hard" | "soft";
  /** The first copy of each file with several names, by inode. With this map, the other copies link to it. */
  readonly firstCopies?: Map<number, string>;
  /** Does not replace existing files. */
  readonly noClobber?: boolean;
  /** Copies only files that are newer than the existing ones. */
  readonly onlyIfNewer?: boolean;
  /** Reports a folder before its content, and not after. */
  readonly foldersFirst?: boolean;
  /** Called for each copied path. */
  readonly onCopied?: (from: string, to: string) => Promise<void>;
}

async function copyBytes(process: Process, from: Handle, to: Handle): Promise<void> {
  for (let bytes = from.read(CHUNK_BYTES); bytes.length > 0; bytes = from.read(CHUNK_BYTES)) {
    to.write(bytes);
    await process.turn();
  }
}

function preserveAttributes(files: ProcessFiles, path: string, stat: Stat, { preserve }: CopyFileOptions): void {
  // Without the right to change the owner, skip that step silently.
  if (preserve?.("owner") && mayChangeOwners(files)) files.setOwner(path, stat.uid, stat.gid);
  if (preserve?.("mode")) files.setMode(path, stat.mode);
  if (preserve?.("time")) files.setTime(path, stat.modified);
}

/** Opens a file for writing. Throws SystemError. */
function openForWriting(files: ProcessFiles, path: string, mode: number, force: boolean): Handle {
  const options = { write: true, create: true, truncate: true, mode };
  try {
    return files.open(path, options);
  } catch (error) {
    if (!force || !(error instanceof SystemError) || !lstatIfExists(files, path)) throw error;
    files.remove(path);
    return files.open(path, options);
  }
}

async function copyFile(
  process: Process,
  from: string,
  to: string,
  stat: Stat,
  options: CopyFileOptions,
): Promise<number> {
  const { files } = process;
  const firstCopy = stat.links > 1 ? options.firstCopies?.getOrInsert(stat.inode, to) : undefined;
  // A link fails across mounts, or if the first copy has failed.
  if (firstCopy && firstCopy !== to && tryCall(() => files.hardLink(to, firstCopy) ?? true)) return 0;
  const source = await tryOrReport(process, `can't open '${from}'`, () => files.open(from, { read: true }));
  if (!source) return 1;
  try {
    const target = await tryOrReport(process, `can't create '${to}'`, () =>
      openForWriting(files, to, stat.mode & 0o777, options.force ?? false),
    );
    if (!target) return 1;
    try {
      await copyBytes(process, source, target);
    } catch (error) {
      if (!(error instanceof WriteError)) throw error;
      return await reportWriteError(process, error);
    } finally {
      target.close();
    }
  } finally {
    source.close();
  }
  preserveAttributes(files, to, stat, options);
  return 0;
}

async function copySpecialFile(process: Process, to: string, stat: Stat, options: CopyFileOptions): Promise<number> {
  const { files } = process;
  if (!stat.pipe) refuse("copying a device or a socket");
  const isCreated = await tryOrReport(process, `can't create '${to}'`, () => {
    if (lstatIfExists(files, to)) files.remove(to);
    files.makePipe(to, stat.mode);
    preserveAttributes(files, to, stat, options);
    return true;
  });
  return isCreated ? 0 : 1;
}

/** Whether `path` is inside `folder`, or is the folder itself. The path need not exist yet. */
function isBelow(files: ProcessFiles, path: string, folder: string): boolean {
  // Check the path itself if it exists, and otherwise its parent.
  const pathToCheck = files.kind(path) ? path : path.replace(/\/+$/, "").replace(/[^/]+$/, "") || ".";
  if (files.kind(pathToCheck) === undefined) return false;
  const realPath = files.real(pathToCheck);
  const realFolder = files.real(folder).replace(/\/$/, "");
  return isWithin(realPath, realFolder);
}

/** Copies a directory recursively. `existing` describes the existing target, if any. */
async function copyFolder(
  process: Process,
  from: string,
  to: string,
  { stat, existing }: { readonly stat: Stat; readonly existing?: Stat },
  options: CopyFileOptions,
): Promise<number> {
  const { files } = process;
  const visit = options.followLinks ? visitFolder(files, from, options.parent) : undefined;
  let problem: string | undefined;
  if (!options.recursive) problem = `omitting directory '${from}'`;
  else if (visit?.loopStart) problem = `cannot copy cyclic symbolic link '${from}'`;
  else if (existing && files.kind(to) !== "directory") problem = `target '${to}' is not a directory`;
  else if (isBelow(files, to, from)) problem = `recursion detected, omitting directory '${from}'`;
  if (problem) return printErrorAndReturn(process, problem, 1);

  const names = await tryOrReport(process, `can't create directory '${to}'`, () => {
    // Give the owner full access while the folder is filled. Its final mode is set below.
    if (!existing) files.makeFolder(to, stat.mode | 0o700);
    return files.names(from);
  });
  if (!names) {
    preserveAttributes(files, to, stat, options);
    return 1;
  }

  let code = 0;
  if (options.foldersFirst) await options.onCopied?.(from, to);
  for (const name of names)
    code = Math.max(code, await copy(process, join(from, name), join(to, name), { ...options, parent: visit }));
  if (!options.foldersFirst) await options.onCopied?.(from, to);

  if (!existing && !options.preserve?.("mode")) files.setMode(to, stat.mode & ~files.umask);
  preserveAttributes(files, to, stat, options);
  return code;
}

/** Links `to` to `from` if `options.link` is set. Otherwise, copies the symlink `from`. */
function createLink(
  files: ProcessFiles,
  from: string,
  to: string,
  replacesTarget: boolean,
  options: CopyFileOptions,
): void {
  if (replacesTarget) files.remove(to);
  if (options.link === "hard") makeHardLink(files, to, options.followLinks ? files.real(from) : from);
  else files.makeLink(to, options.link ? from : files.readLink(from));
}

/** Copies one path to another, and prints errors. Returns an exit code. */
export async function copy(process: Process, from: string, to: string, options: CopyFileOptions): Promise<number> {
  const { files } = process;
  await process.turn();
  const stat = await tryOrReport(process, `can't stat '${from}'`, () =>
    options.followLinks ? files.stat(from) : files.lstat(from),
  );
  if (!stat) return 1;
  // The result is wrapped in an object, to tell a missing target from a reported error.
  const target = await tryOrReport(process, `can't stat '${to}'`, () => ({ existing: lstatIfExists(files, to) }));
  if (!target) return 1;
  const { existing } = target;
  if (stat.kind === "directory") return copyFolder(process, from, to, { stat, existing }, options);

  const isSameFile =
    existing && files.kind(to) && files.stat(to).inode === stat.inode && files.real(to) === files.real(from);
  if (isSameFile) return printErrorAndReturn(process, `'${from}' and '${to}' are the same file`, 1);
  // BusyBox compares whole seconds.
  const toTime = ({ modified }: Stat): number => (isApplet(process) ? Math.floor(modified / 1000) : modified);
  if (existing && (options.noClobber || (options.onlyIfNewer && toTime(existing) >= toTime(stat)))) return 0;

  await options.onCopied?.(from, to);
  if (stat.kind === "file" && !options.link) {
    // A recursive copy makes another file of the same type, where a plain one reads the source.
    if (options.recursive && fileTypeOf(stat) !== "f") return copySpecialFile(process, to, stat, options);
    if (stat.pipe || (existing && files.kind(to) && files.stat(to).pipe)) refuse("copying through a named pipe");
    return copyFile(process, from, to, stat, options);
  }
  const isCreated = await tryOrReport(
    process,
    `can't create ${options.link === "hard" ? "link" : "symlink"} '${to}'`,
    () => {
      // A copied symlink replaces an existing target. A new link does so only with `force`.
      const replacesTarget = existing !== undefined && (!options.link || options.force === true);
      createLink(files, from, to, replacesTarget, options);
      return true;
    },
  );
  return isCreated ? 0 : 1;
}

export interface RemoveOptions {
  readonly recursive?: boolean;
  /** Also removes empty folders. */
  readonly emptyFolders?: boolean;
  /** Prints no error for missing files. */
  readonly force?: boolean;
  /** Prompts before each removal. Resolves to false to keep the file. */
  readonly confirm?: (question: string) => Promise<boolean>;
  readonly onRemoved?: (path: string, isFolder: boolean) => Promise<void>;
}

async function removeRecursively(process: Process, path: string, options: RemoveOptions): Promise<number> {
  const { files } = process;
  let code = 0;
  if (options.confirm && !(await options.confirm(`descend into directory '${path}'? `))) return 0;
  for (const name of files.names(path)) code = Math.max(code, await remove(process, join(path, name), options));
  if (options.confirm && !(await options.confirm(`remove directory '${path}'? `))) return code;
  // If some entries could not be removed, their errors were already printed. Do not also report that the folder is not
  // empty.
  if (code !== 0 && files.names(path).length > 0) return code;
  files.removeFolder(path);
  await options.onRemoved?.(path, true);
  return code;
}

async function removeOrThrow(process: Process, path: string, options: RemoveOptions): Promise<number> {
  const { files } = process;
  const stat = lstatIfExists(files, path);
  if (!stat && options.force) return 0;
  if (!stat) throw new SystemError("ENOENT");

  const isFolder = stat.kind === "directory";
  if (isFolder) {
    if (options.recursive) return removeRecursively(process, path, options);
    if (!options.emptyFolders) return printErrorAndReturn(process, `'${path}' is a directory`, 1);
    files.removeFolder(path);
  } else {
    if (options.confirm && !(await options.confirm(`remove '${path}'? `))) return 0;
    files.remove(path);
  }
  await options.onRemoved?.(path, isFolder);
  return 0;
}

/** Removes one path, and prints errors. Returns an exit code. */
export async function remove(process: Process, path: string, options: RemoveOptions): Promise<number> {
  await process.turn();
  const code = await tryOrReport(process, `can't remove '${path}'`, () => removeOrThrow(process, path, options));
  return code ?? 1;
}
