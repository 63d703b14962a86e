/** Lists and writes the files of a revision's temporary copy. It makes no hard link, and no link that leads outside. */
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { setImmediate as yieldToSignals } from "node:timers/promises";
import { readableEntries } from "../../../host/files/readable-entries.js";
import { type EntryType, isBelow, type RevisionSource, readFolders } from "../trees.js";
import { NoVerdictError } from "../types.js";
import { locate, realPathOf } from "./revision-source.js";

const MAX_ENTRIES = 200_000;
const MAX_GIB = 2;
const BATCH_SIZE = 2000;
/** A larger file is copied without looking at its line ends. */
const MAX_TEXT_BYTES = 16 * 2 ** 20;
/** Some file systems ignore the case and a final dot, and Windows has a short name for it. */
const GIT_FOLDER = /^(\.git[. ]*|git~1)$/i;
/** The command could not read such a file in the working tree either. */
const UNREADABLE = new Set<unknown>(["EACCES", "ENOENT"]);

export interface CopiedSource extends RevisionSource {
  readonly top: string;
}

export interface CopyEntry {
  /** Its path in the copy, which is relative. */
  readonly name: string;
  readonly type: EntryType;
  /** Where it is read. */
  readonly file: string;
  /** Set if it comes from the working tree, although the copy is of the old revision. */
  readonly isLent: boolean;
}

export type CopySizeCheck = (name: string, bytes: number) => void;

/** Returns a function that counts one entry, and throws when the copy has become too large. */
export function createSizeCheck(top: string): CopySizeCheck {
  let [entries, total] = [0, 0];
  return (name, bytes) => {
    entries++;
    total += bytes;
    if (entries <= MAX_ENTRIES && total <= MAX_GIB * 2 ** 30) return;
    throw new NoVerdictError(
      `the command needs a copy of ${top}, which has more than ${MAX_ENTRIES} files or ${MAX_GIB} GiB. That limit was reached at ${name}\nRun the check in a fresh clone, or in a folder that has only what the command needs`,
    );
  };
}

/** Returns the name in the copy for a place of the revision, or undefined if the copy does not reach that far. */
export const nameOf = ({ top }: CopiedSource, place: string): string | undefined =>
  isBelow(place, top) ? path.relative(top, place) : undefined;

export const isInWorkingTree = ({ workingTop }: RevisionSource, file: string): boolean =>
  workingTop !== undefined && isBelow(file, workingTop);

/** Lists `start` and what is below it, parents first. The sizes of a commit's files are checked when they are read. */
export function listEntries(
  source: CopiedSource,
  start: CopyEntry,
  scratch: string,
  checkSize: CopySizeCheck,
): CopyEntry[] {
  const commit = start.isLent ? undefined : source.commit;
  const reader = commit ?? { ...readFolders(), namesIn: readableEntries };
  const temporary = [scratch, os.tmpdir()].map(realPathOf);
  const entries = [start];
  // The loop also visits what it adds.
  for (const parent of entries) {
    for (const name of parent.type === "folder" ? reader.namesIn(parent.file) : []) {
      const file = path.join(parent.file, name);
      const type = reader.typeOf(file);
      if (!type || GIT_FOLDER.test(name) || temporary.includes(file)) continue;
      // Python's virtual environments work only at their own path.
      if (type === "folder" && reader.typeOf(path.join(file, "pyvenv.cfg"))) continue;
      if (!commit) checkSize(file, fs.lstatSync(file, { throwIfNoEntry: false })?.size ?? 0);
      entries.push({ name: path.join(parent.name, name), type, file, isLent: start.isLent });
    }
  }
  return entries;
}

/** Keeps the time of the last change, by which `make` tells an outdated result from a current one. */
async function copyFromDisk({ asCommitted }: CopiedSource, file: string, copy: string): Promise<void> {
  try {
    const { size, mode, atime, mtime } = fs.lstatSync(file);
    fs.copyFileSync(file, copy, fs.constants.COPYFILE_FICLONE);
    if ((mode & 0o200) === 0) fs.chmodSync(copy, mode | 0o200);
    if (asCommitted && size <= MAX_TEXT_BYTES && fs.readFileSync(copy).includes("\r\n")) {
      const [content] = await asCommitted.read([file]);
      fs.writeFileSync(copy, content);
    }
    fs.utimesSync(copy, atime, mtime);
  } catch (error) {
    if (!UNREADABLE.has((error as NodeJS.ErrnoException).code)) throw error;
  }
}

/**
 * Writes a link anew, with `..` only at its start and a target inside the copy. Since every link is written so, no chain
 * of them leads outside. Returns false if the link is left out.
 */
function writeLink(source: CopiedSource, { name, file, isLent }: CopyEntry, text: string, root: string): boolean {
  const target = path.resolve(path.dirname(file), text);
  const ownName = isLent ? undefined : nameOf(source, target);
  const targetName = ownName ?? (isInWorkingTree(source, target) ? nameOf(source, locate(source, target)) : undefined);
  if (targetName === undefined) return false;
  const link = path.join(root, name);
  try {
    fs.symlinkSync(path.relative(path.dirname(link), path.join(root, targetName)) || ".", link);
    return true;
  } catch (error) {
    // Windows lets only some users create links, and a file system that ignores the case may have the name already.
    if (["EPERM", "EEXIST"].includes((error as NodeJS.ErrnoException).code ?? "")) return false;
    throw error;
  }
}

/** A later change of a file then shows in its time, however coarse the clock of the file system is. */
const COMMIT_TIME = new Date("2000-01-01T00:00:00Z");

/** Returns the contents of the entries that come from a commit. */
async function readStored({ commit }: CopiedSource, entries: readonly CopyEntry[], checkSize: CopySizeCheck) {
  const stored = entries.filter(({ isLent }) => !isLent);
  const files = stored.map(({ file }) => file);
  const contents = (await commit?.read(files, checkSize)) ?? [];
  return new Map(contents.map((content, i) => [stored[i], content]));
}

function writeStored({ commit }: CopiedSource, file: string, content: Buffer, copy: string): void {
  fs.writeFileSync(copy, content, { mode: commit?.isExecutable(file) ? 0o755 : 0o644 });
  fs.utimesSync(copy, COMMIT_TIME, COMMIT_TIME);
}

/** Writes entries below `root`, and returns the links that it has left out. */
export async function writeEntries(
  source: CopiedSource,
  entries: readonly CopyEntry[],
  root: string,
  checkSize: CopySizeCheck = () => {},
): Promise<CopyEntry[]> {
  const { folder: folders = [], file: files = [], link: links = [] } = Object.groupBy(entries, ({ type }) => type);
  for (const { name } of folders) fs.mkdirSync(path.join(root, name), { recursive: true });

  while (files.length > 0) {
    const batch = files.splice(0, BATCH_SIZE);
    const contents = await readStored(source, batch, checkSize);
    for (const entry of batch) {
      const content = contents.get(entry);
      const copy = path.join(root, entry.name);
      if (content) writeStored(source, entry.file, content, copy);
      else await copyFromDisk(source, entry.file, copy);
    }
    await yieldToSignals();
  }

  // Links come last, so that nothing is written through one.
  const targets = await readStored(source, links, checkSize);
  const leftOut: CopyEntry[] = [];
  for (const link of links) {
    const isWritten = writeLink(source, link, String(targets.get(link) ?? fs.readlinkSync(link.file)), root);
    if (!isWritten) leftOut.push(link);
  }
  return leftOut;
}
