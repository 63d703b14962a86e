import { createHash } from "node:crypto";
import { chmod, mkdir, readFile, rename, rm, rmdir, writeFile } from "node:fs/promises";
import path from "node:path";

/** The file that lists the exported files with their hashes. A later export removes only these. */
export const EXPORT_INDEX_FILE = ".mockube-export";

const INDEX_HEADER =
  "# What mockube has written here. It removes these files when their objects are gone, and leaves all others alone.\n";

export interface FolderSyncResult {
  /** The number of files after the export. */
  readonly files: number;
  readonly changed: number;
  readonly removed: number;
  /** The files that were kept after their objects were deleted, because the user had edited them. */
  readonly kept: readonly string[];
}

interface FolderRules {
  /** Whether to keep a file even though its object was not exported this time. */
  readonly stays?: (relativePath: string) => boolean;
  /** Whether only the owner of the folder may read the file. */
  readonly isSecret?: (relativePath: string) => boolean;
}
const matchesNothing = (): boolean => false;
const PRIVATE_MODE = 0o600;

/**
 * Makes a folder match `files`, which maps slash-separated paths to contents. Unchanged files are not rewritten. Other
 * files from earlier exports are removed, unless `stays` selects them. The user's own files are never touched: if one
 * would be overwritten, this throws before writing anything.
 */
export async function syncExportFolder(
  folder: string,
  files: ReadonlyMap<string, string>,
  { stays = matchesNothing, isSecret = matchesNothing }: FolderRules = {},
): Promise<FolderSyncResult> {
  const oldIndex = await readExportIndex(folder);
  const changes: [relativePath: string, text: string][] = [];
  const newIndex = new Map<string, string>();
  for (const [relativePath, text] of files) {
    const existing = await readIfExists(folder, relativePath);
    if (existing !== undefined && !oldIndex.has(relativePath)) {
      if (existing !== text)
        throw new Error(
          `${path.join(folder, relativePath)} already exists and was not written by an export: move it away, or export into another folder`,
        );
      continue;
    }
    newIndex.set(relativePath, contentHash(text));
    if (existing !== text) changes.push([relativePath, text]);
  }
  await mkdir(folder, { recursive: true });
  // Write the index first. If this export is interrupted, the next one then knows that the new files are not the
  // user's.
  if (changes.length > 0) await writeExportIndex(folder, new Map([...oldIndex, ...newIndex]));
  for (const [relativePath, text] of changes)
    await replaceFile(path.join(folder, relativePath), text, isSecret(relativePath) ? PRIVATE_MODE : undefined);
  // Earlier releases made Secret files world-readable, so restrict the unchanged ones too. Errors are ignored, because
  // a file may belong to another user.
  for (const relativePath of newIndex.keys())
    if (isSecret(relativePath)) await chmod(path.join(folder, relativePath), PRIVATE_MODE).catch(() => {});
  // Remove the files of objects that are gone, unless the user has edited them.
  const kept: string[] = [];
  let removed = 0;
  for (const [relativePath, hash] of oldIndex) {
    if (files.has(relativePath)) continue;
    if (stays(relativePath)) {
      newIndex.set(relativePath, hash);
      continue;
    }
    const existing = await readIfExists(folder, relativePath);
    if (existing === undefined) continue;
    if (contentHash(existing) === hash) {
      await removeFile(folder, relativePath);
      removed++;
    } else kept.push(relativePath);
  }
  await writeExportIndex(folder, newIndex);
  return { files: files.size, changed: changes.length, removed, kept };
}

/** Hashes a file's content, ignoring line endings because Git may have converted them. */
const contentHash = (text: string): string =>
  createHash("sha256").update(text.replaceAll("\r\n", "\n")).digest("hex").slice(0, 16);

const ignoreMissingFile = (error: NodeJS.ErrnoException): undefined => {
  if (error.code !== "ENOENT") throw error;
};
const readIfExists = (folder: string, relativePath: string): Promise<string | undefined> =>
  readFile(path.join(folder, relativePath), "utf8").catch(ignoreMissingFile);

async function readExportIndex(folder: string): Promise<ReadonlyMap<string, string>> {
  const lines = ((await readIfExists(folder, EXPORT_INDEX_FILE)) ?? "").split(/\r?\n/);
  // Each line of the index is a hash, two spaces and a path.
  const entries = lines.map((line) => /^([0-9a-f]{16}) {2}(.+)$/.exec(line)).filter((match) => match !== null);
  // Ignore paths that lead outside the folder, which an export never writes.
  return new Map(
    entries
      .filter(([, , relativePath]) => isSafeRelativePath(relativePath))
      .map(([, hash, relativePath]) => [relativePath, hash]),
  );
}

const isSafeRelativePath = (relativePath: string): boolean =>
  !path.isAbsolute(relativePath) &&
  !relativePath.split(/[\\/]/).some((part) => part === ".." || part === "" || part === ".");

async function writeExportIndex(folder: string, entries: ReadonlyMap<string, string>): Promise<void> {
  const lines = [...entries]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([relativePath, hash]) => `${hash}  ${relativePath}\n`);
  const text = INDEX_HEADER + lines.join("");
  if ((await readIfExists(folder, EXPORT_INDEX_FILE)) !== text)
    await replaceFile(path.join(folder, EXPORT_INDEX_FILE), text);
}

/** Replaces a file so that a reader sees either the old or the new content. */
async function replaceFile(file: string, text: string, mode = 0o666): Promise<void> {
  await mkdir(path.dirname(file), { recursive: true });
  const temporary = path.join(path.dirname(file), `.${process.pid}.mockube`);
  // Remove any leftover temporary file, because `writeFile` applies `mode` only to a new file.
  await rm(temporary, { force: true });
  await writeFile(temporary, text, { mode });
  await rename(temporary, file);
}

/** Removes a file, and the folders that are empty afterwards. */
async function removeFile(folder: string, relativePath: string): Promise<void> {
  await rm(path.join(folder, relativePath));
  for (let parent = path.dirname(relativePath); parent !== "."; parent = path.dirname(parent)) {
    const wasRemoved = await rmdir(path.join(folder, parent)).then(
      () => true,
      () => false,
    );
    if (!wasRemoved) return;
  }
}
