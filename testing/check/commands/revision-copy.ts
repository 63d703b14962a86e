/**
 * The temporary copy of a revision. All commands share it, one at a time, and each finds it as it was made. So a
 * monorepo is copied once, and no result depends on which chart came first.
 */
import { lstatSync, mkdtempSync, realpathSync } from "node:fs";
import path from "node:path";
import { unlessThrows } from "../../../api/machinery/unless-throws.js";
import { readableEntries } from "../../../host/files/readable-entries.js";
import { removeTreeSync } from "../../../host/files/remove-tree.js";
import { type CopiedSource, type CopyEntry, createSizeCheck, listEntries, writeEntries } from "./copy-entries.js";
import { commitCopy, listWithGit } from "./copy-repository.js";
import { findLoans, listIgnored } from "./lent-files.js";
import { toWorkingPath } from "./revision-source.js";

/** Maps the name of each entry to a text that changes with it. */
type Stamps = Map<string, string | undefined>;

/** The stamp of every folder, whose changes show in its entries. */
const FOLDER = "folder";

/** The names are relative to the copy. */
export interface CopyChanges {
  /** What is new or different. */
  readonly written: readonly string[];
  readonly deleted: readonly string[];
}

export interface RevisionCopy {
  readonly source: CopiedSource;
  readonly root: string;
  /** The links that lead outside, at their places in the source. */
  readonly skippedLinks: readonly string[];
  /** The installed packages of the working tree that do not fit this revision. */
  readonly withheld: readonly string[];
  /** Call it after a command. */
  findChanges(): CopyChanges;
  /** Undoes what `findChanges` has found. */
  restore(): Promise<void>;
}

/** Returns undefined for a file that is missing. */
function stampOf(file: string): string | undefined {
  const stats = unlessThrows(() => lstatSync(file));
  if (!stats) return undefined;
  return stats.isDirectory() ? FOLDER : `${stats.ino} ${stats.size} ${stats.mtimeMs} ${stats.ctimeMs}`;
}

/** It runs after each command, so it avoids the cost of `path.join`. */
function readStamps(root: string): Stamps {
  const stamps: Stamps = new Map();
  function visit(name: string): void {
    const file = name ? root + path.sep + name : root;
    const stamp = stampOf(file);
    if (stamp === undefined || name === ".git") return;
    stamps.set(name, stamp);
    for (const child of stamp === FOLDER ? readableEntries(file) : []) visit(name ? name + path.sep + child : child);
  }
  visit("");
  return stamps;
}

/** Lists what a commit of the revision would have. */
async function listCommitted(scratch: string, source: CopiedSource, entries: readonly CopyEntry[]): Promise<string[]> {
  const ignored = new Set(source.commit ? [] : await listIgnored(scratch, source.top));
  // If another repository ignores the whole folder, that says nothing about its files.
  ignored.delete(source.top);
  const names: string[] = [];
  for (const { name, type, file } of entries) {
    if (ignored.has(file) || ignored.has(path.dirname(file))) ignored.add(file);
    else if (type !== "folder") names.push(name);
  }
  return names;
}

export async function createCopy(scratch: string, source: CopiedSource): Promise<RevisionCopy> {
  const { top, workingTop = top } = source;
  // A renderer may name a release after the folder, so it has the same name in both revisions.
  const folderName = path.basename(toWorkingPath(source, top));
  const root = path.join(realpathSync(mkdtempSync(path.join(scratch, "revision-"))), folderName);
  const checkSize = createSizeCheck(top);
  const own = listEntries(source, { name: "", type: "folder", file: top, isLent: false }, scratch, checkSize);
  const skipped = await writeEntries(source, own, root, checkSize);
  const [origin] = await listWithGit(scratch, workingTop, ["config", "-z", "--get", "remote.origin.url"]);
  await commitCopy(scratch, root, await listCommitted(scratch, source, own), origin);

  const { lent, withheld } = await findLoans(source, own, root, scratch);
  const borrowed = lent.flatMap((entry) => listEntries(source, entry, scratch, checkSize));
  await writeEntries(source, borrowed, root);

  const entries = new Map([...own, ...borrowed].map((entry) => [entry.name, entry]));
  const stamps = readStamps(root);
  let changes: CopyChanges = { written: [], deleted: [] };
  return {
    source,
    root,
    skippedLinks: skipped.map(({ file }) => file),
    withheld,
    findChanges() {
      const current = readStamps(root);
      const written = [...current.keys()].filter((name) => current.get(name) !== stamps.get(name));
      changes = { written, deleted: [...stamps.keys()].filter((name) => !current.has(name)) };
      return changes;
    },
    async restore() {
      const { written, deleted } = changes;
      for (const name of written) removeTreeSync(path.join(root, name));
      const lost = [...written, ...deleted].flatMap((name) => entries.get(name) ?? []);
      await writeEntries(source, lost, root);
      for (const { name } of lost) stamps.set(name, stampOf(path.join(root, name)));
      changes = { written: [], deleted: [] };
    },
  };
}
