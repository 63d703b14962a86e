/** Finds what a checkout would make of a file that Git LFS or another filter has stored. No filter runs. */
import { createHash } from "node:crypto";
import { lstatSync, readFileSync } from "node:fs";
import path from "node:path";
import { readLfsPointer } from "./lfs-pointer.js";
import { assertFileSize } from "./limits.js";
import type { ProgramResult } from "./programs.js";
import { NoVerdictError } from "./types.js";

export const CHECK_OUT_ELSEWHERE =
  "Check the old revision out in another folder, as git worktree add does, and pass that folder to --against";

interface GitClient {
  readonly root: string;
  run(args: readonly string[], input?: string): Promise<ProgramResult>;
  ask(...args: string[]): Promise<string | undefined>;
}

interface StoredFile {
  /** Its path in the working tree. */
  readonly file: string;
  readonly id: string;
  /** For errors. */
  readonly name: string;
  readonly content: Buffer;
}

/** Follows no link. */
function readRegularFile(file: string, name: string): Buffer | undefined {
  const stats = lstatSync(file, { throwIfNoEntry: false });
  if (!stats?.isFile()) return undefined;
  assertFileSize(name, stats.size);
  return readFileSync(file);
}

async function restoreFromLfs(git: GitClient, { file, name, content }: StoredFile, digest: string): Promise<Buffer> {
  const working = readRegularFile(file, name);
  // This checkout does not use Git LFS, so both revisions have pointers.
  if (working && readLfsPointer(working)) return content;
  if (working && createHash("sha256").update(working).digest("hex") === digest) return working;

  const gitFolder = path.resolve(git.root, (await git.ask("rev-parse", "--git-common-dir")) ?? ".git");
  const object = path.join(gitFolder, "lfs", "objects", digest.slice(0, 2), digest.slice(2, 4), digest);
  const downloaded = readRegularFile(object, name);
  if (downloaded) return downloaded;
  throw new NoVerdictError(`Git LFS has not downloaded ${name}\nRun git lfs fetch for that revision first`);
}

/** Maps each file to the filter that would change it at a checkout. Source: gitattributes(5). */
async function findFilters(git: GitClient, files: readonly string[]): Promise<Map<string, string>> {
  const settings = await git.ask("config", "--name-only", "--get-regexp", "^filter\\..*\\.(smudge|process)$");
  const drivers = new Set(settings?.split("\n").map((key) => key.slice("filter.".length, key.lastIndexOf("."))));
  // Git LFS leaves alone what is no pointer.
  drivers.delete("lfs");
  const filters = new Map<string, string>();
  if (drivers.size === 0) return filters;

  const input = files.map((file) => `${path.relative(git.root, file)}\0`).join("");
  const { output } = await git.run(["check-attr", "--stdin", "-z", "filter"], input);
  for (const [, name, driver] of output.toString().matchAll(/([^\0]*)\0filter\0([^\0]*)\0/g))
    if (drivers.has(driver)) filters.set(path.join(git.root, name), driver);
  return filters;
}

/** Whether the working tree still has what Git has checked out from this object. `git diff` would run the filter. */
async function isCheckedOut(git: GitClient, { file, id }: StoredFile): Promise<boolean> {
  const pathspec = `:(literal)${path.relative(git.root, file)}`;
  const entry = (await git.ask("ls-files", "--stage", "--debug", "--", pathspec)) ?? "";
  const [, indexedId, seconds, nanoseconds, size] =
    /^\d+ (\w+) 0\t.* mtime: (\d+):(\d+).* size: (\d+)/s.exec(entry) ?? [];
  const stats = lstatSync(file, { bigint: true, throwIfNoEntry: false });
  if (indexedId !== id || !stats) return false;
  return stats.size === BigInt(size) && stats.mtimeNs === BigInt(seconds) * 10n ** 9n + BigInt(nanoseconds);
}

async function restore(git: GitClient, stored: StoredFile, filter: string | undefined): Promise<Buffer> {
  const digest = readLfsPointer(stored.content);
  if (digest) return restoreFromLfs(git, stored, digest);
  if (!filter) return stored.content;
  // No filter applies to a link.
  if (await isCheckedOut(git, stored)) return readRegularFile(stored.file, stored.name) ?? stored.content;
  throw new NoVerdictError(
    `${stored.name} needs Git's filter ${filter}, which mockube does not run\n${CHECK_OUT_ELSEWHERE}`,
  );
}

/** Returns the content of each file. */
export async function restoreFiltered(git: GitClient, files: readonly StoredFile[]): Promise<Buffer[]> {
  const filters = await findFilters(
    git,
    files.map(({ file }) => file),
  );
  const contents: Buffer[] = [];
  for (const stored of files) contents.push(await restore(git, stored, filters.get(stored.file)));
  return contents;
}
