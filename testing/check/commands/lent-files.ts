/**
 * Decides which ignored files of the working tree the old revision gets. Most may be results of the new revision, which
 * would hide its changes, so it gets only installed packages and local settings.
 */
import { lstatSync, readFileSync } from "node:fs";
import path from "node:path";
import { unlessThrows } from "../../../api/machinery/unless-throws.js";
import { type CopiedSource, type CopyEntry, isInWorkingTree } from "./copy-entries.js";
import { listWithGit } from "./copy-repository.js";
import { locate, toWorkingPath } from "./revision-source.js";

interface PackageManager {
  readonly manifest: string;
  readonly locks: readonly string[];
  readonly installed: string;
}

const PACKAGE_MANAGERS: readonly PackageManager[] = [
  {
    manifest: "package.json",
    locks: ["package-lock.json", "npm-shrinkwrap.json", "yarn.lock", "pnpm-lock.yaml", "bun.lock"],
    installed: "node_modules",
  },
  { manifest: "jsonnetfile.json", locks: ["jsonnetfile.lock.json"], installed: "vendor" },
];

interface Loans {
  readonly lent: CopyEntry[];
  /** The folders of packages that are for other versions than the revision asks for. */
  readonly withheld: string[];
}

const statsOf = (file: string) => unlessThrows(() => lstatSync(file));

/** A checkout may have converted the line ends. */
const readText = (file: string): string | undefined =>
  statsOf(file)?.isFile() ? readFileSync(file, "latin1").replaceAll("\r\n", "\n") : undefined;

const withAncestors = (folder: string): string[] =>
  folder === "." ? [folder] : [folder, ...withAncestors(path.dirname(folder))];

/** `root` is the copy, which already has `entries`. */
export async function findLoans(
  source: CopiedSource,
  entries: readonly CopyEntry[],
  root: string,
  scratch: string,
): Promise<Loans> {
  const loans: Loans = { lent: [], withheld: [] };
  const { top, workingTop, base, place, commit } = source;
  if (workingTop === undefined || (!commit && base === place)) return loans;
  const toWorking = (name: string): string => toWorkingPath(source, path.join(top, name));
  const isMissing = (name: string): boolean =>
    isInWorkingTree(source, toWorking(name)) && !statsOf(path.join(root, name));

  /** The packages of a workspace share a lock file above them. */
  function hasSamePackages(folder: string, { manifest, locks }: PackageManager): boolean {
    const names = withAncestors(folder).flatMap((each) => locks.map((lock) => path.join(each, lock)));
    const present = names.filter((name) => statsOf(path.join(root, name)));
    const compared = present.length > 0 ? present : [path.join(folder, manifest)];
    return compared.every((name) => readText(path.join(root, name)) === readText(toWorking(name)));
  }

  for (const entry of entries) {
    const manager = PACKAGE_MANAGERS.find(({ manifest }) => manifest === path.basename(entry.name));
    if (!manager) continue;
    const folder = path.dirname(entry.name);
    const name = path.join(folder, manager.installed);
    const file = toWorking(name);
    if (!isMissing(name) || !statsOf(file)?.isDirectory()) continue;
    if (hasSamePackages(folder, manager)) loans.lent.push({ name, file, type: "folder", isLent: true });
    else loans.withheld.push(file);
  }

  const folders = new Set(entries.filter(({ type }) => type === "folder").map(({ name }) => name || "."));
  for (const ignored of await listIgnored(scratch, workingTop)) {
    const name = path.relative(top, locate(source, ignored));
    const isWanted = path.basename(name) === ".env" && folders.has(path.dirname(name)) && isMissing(name);
    if (isWanted && statsOf(ignored)?.isFile()) loans.lent.push({ name, file: ignored, type: "file", isLent: true });
  }
  return loans;
}

/** Lists the outermost files and folders below `folder` that Git ignores. */
export async function listIgnored(scratch: string, folder: string): Promise<string[]> {
  const args = ["ls-files", "-z", "--others", "--ignored", "--exclude-standard", "--directory"];
  return (await listWithGit(scratch, folder, args)).map((name) => path.resolve(folder, name));
}
