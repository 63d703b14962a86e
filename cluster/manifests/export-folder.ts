import { createHash } from "node:crypto";
import { chmod, mkdir, readFile, rm, rmdir, stat } from "node:fs/promises";
import path from "node:path";
import { decodeText } from "../../api/kinds/text.js";
import { byEntryKey } from "../../api/machinery/compare.js";
import { ignoreMissing } from "../../host/files/missing.js";
import { replaceFileSync } from "../../host/files/replace-file.js";

/** The file that lists the exported files with their hashes. A later export removes only these, and finds edits by them. */
export const EXPORT_INDEX_FILE = ".mockube-export";

/** The pods of workloads, in YAML. Without an extension, kubectl does not take it for a manifest. */
export const RECORDED_PODS_FILE = ".mockube-pods";

const INDEX_HEADER =
  "# What mockube has written here. It removes these files when their objects are gone, and leaves all others alone.\n";

/** Marks the index of an export that has recorded pods wherever it needs them. */
const FORMAT_LINE = "# format: 2";
/** Begins a line in which 1.2 gave the order of creation instead. */
const ORDER_PREFIX = "# in order of creation: ";

/**
 * The hashes of what exports have written, by path. A file has several after an interrupted export, which may or may
 * not have replaced it.
 */
type ExportIndex = ReadonlyMap<string, readonly string[]>;

/** A file that the user has edited, and what has happened to its object since the file was written. */
type KeptEdit =
  | { readonly file: string; readonly object: "unchanged" | "gone" }
  /** `file` now has the object, and `copy` has the user's version. */
  | { readonly file: string; readonly object: "changed"; readonly copy: string };

export interface FolderSyncResult {
  /** The number of files after the export. */
  readonly fileCount: number;
  readonly changedCount: number;
  readonly removedCount: number;
  readonly edits: readonly KeptEdit[];
}

interface FolderRules {
  /** Whether to keep a file even though its object was not exported this time. */
  readonly shouldKeep?: (relativePath: string) => boolean;
  /** Whether only the owner of the folder may read the file. */
  readonly isSecret?: (relativePath: string) => boolean;
  /** Whether the file only describes others, so that `changedCount` leaves it out. */
  readonly isUncounted?: (relativePath: string) => boolean;
}
const matchesNothing = (): boolean => false;
const PRIVATE_MODE = 0o600;

/**
 * Makes a folder match `files`, which maps slash-separated paths to contents. Unchanged files are not rewritten. Other
 * files from earlier exports are removed, unless `shouldKeep` selects them. The user's own files are never touched: if
 * one would be overwritten, this throws before writing anything. An edited file stays as it is, unless its object has
 * changed too. The user's version is then set aside.
 */
export async function syncExportFolder(
  folder: string,
  files: ReadonlyMap<string, string>,
  { shouldKeep = matchesNothing, isSecret = matchesNothing, isUncounted = matchesNothing }: FolderRules = {},
): Promise<FolderSyncResult> {
  const oldIndex = await readExportIndex(folder);
  const { newIndex, changes, edits } = await planExport(folder, files, oldIndex);

  await mkdir(folder, { recursive: true });
  // Write the index first. If this export is interrupted, the next one then knows that neither the new files nor
  // the old ones are the user's.
  if (changes.size > 0) await writeExportIndex(folder, mergeIndexes(oldIndex, newIndex));
  for (const [file, text] of changes) {
    const mode = isSecret(file) ? PRIVATE_MODE : undefined;
    // The file is read again, because the user may have saved it since the plan was made.
    const existing = await readIfExists(folder, file);
    if (existing && isEdited(existing, oldIndex.get(file)))
      edits.push({ file, object: "changed", copy: await setAside(folder, file, existing, mode) });
    await replaceFile(path.join(folder, file), text, { mode });
  }
  // Earlier releases made Secret files world-readable, so restrict the unchanged ones too. Errors are ignored, because
  // a file may belong to another user.
  for (const relativePath of newIndex.keys()) {
    if (isSecret(relativePath)) await chmod(path.join(folder, relativePath), PRIVATE_MODE).catch(() => {});
  }

  const obsolete = [...oldIndex].filter(([file]) => !files.has(file));
  const { removedCount, editedFiles } = await removeUneditedFiles(
    folder,
    new Map(obsolete.filter(([file]) => !shouldKeep(file))),
  );
  // An edited file stays listed, so that it does not stop the export of a later object with its name.
  for (const [file, hashes] of obsolete) if (shouldKeep(file) || editedFiles.has(file)) newIndex.set(file, hashes);
  for (const file of editedFiles) edits.push({ file, object: "gone" });

  await writeExportIndex(folder, newIndex);
  const changedCount = [...changes.keys()].filter((file) => !isUncounted(file)).length;
  return { fileCount: files.size, changedCount, removedCount, edits };
}

interface FolderExportPlan {
  readonly newIndex: Map<string, readonly string[]>;
  /** The content of each file that must be written, by path. */
  readonly changes: ReadonlyMap<string, string>;
  readonly edits: KeptEdit[];
}

/** Compares `files` with the folder. Throws if one of the user's own files would be overwritten. */
async function planExport(
  folder: string,
  files: ReadonlyMap<string, string>,
  oldIndex: ExportIndex,
): Promise<FolderExportPlan> {
  const changes = new Map<string, string>();
  const newIndex = new Map<string, readonly string[]>();
  const edits: KeptEdit[] = [];
  for (const [file, text] of files) {
    const existing = await readIfExists(folder, file);
    const oldHashes = oldIndex.get(file);
    const hash = contentHash(text);
    const isCurrent = existing && !isEdited(existing, [hash]);
    if (existing && !oldHashes) {
      if (isCurrent) continue;
      throw new Error(
        `${path.join(folder, file)} already exists and was not written by an export: move it away, or export into another folder`,
      );
    }
    newIndex.set(file, [hash]);
    if (isCurrent) continue;
    if (existing && oldHashes?.every((old) => old === hash)) edits.push({ file, object: "unchanged" });
    else changes.set(file, text);
  }
  return { newIndex, changes, edits };
}

function mergeIndexes(oldIndex: ExportIndex, newIndex: ExportIndex): ExportIndex {
  const merged = new Map(oldIndex);
  for (const [file, hashes] of newIndex) merged.set(file, [...new Set([...(oldIndex.get(file) ?? []), ...hashes])]);
  return merged;
}

/**
 * Saves the user's version of a file next to it, and returns the path of that copy. Its name does not end with `.yaml`,
 * so neither an import nor kubectl takes it for a manifest.
 */
async function setAside(folder: string, file: string, content: Buffer, mode: number | undefined): Promise<string> {
  const options = { mode: mode ?? (await stat(path.join(folder, file))).mode & 0o777, flush: true };
  for (let number = 1; ; number++) {
    const copy = `${file}.edited${number === 1 ? "" : `-${number}`}`;
    const earlier = await readIfExists(folder, copy);
    if (!earlier) await replaceFile(path.join(folder, copy), content, options);
    if (!earlier || earlier.equals(content)) return copy;
  }
}

/** Removes the files that still have the given hashes, and keeps those that the user has edited. */
async function removeUneditedFiles(
  folder: string,
  index: ExportIndex,
): Promise<{ readonly removedCount: number; readonly editedFiles: ReadonlySet<string> }> {
  const editedFiles = new Set<string>();
  let removedCount = 0;
  for (const [file, hashes] of index) {
    const existing = await readIfExists(folder, file);
    if (!existing) continue;
    if (isEdited(existing, hashes)) editedFiles.add(file);
    else {
      await removeFile(folder, file);
      removedCount++;
    }
  }
  return { removedCount, editedFiles };
}

/** Hashes a file's content, ignoring line endings because Git may have converted them. */
const contentHash = (text: string): string =>
  createHash("sha256").update(text.replaceAll("\r\n", "\n")).digest("hex").slice(0, 16);

/** A byte order mark or another encoding is no edit, because an import reads the same text. */
const isEdited = (content: Buffer, hashes: readonly string[] = []): boolean =>
  !hashes.includes(contentHash(decodeText(content)));

const readIfExists = (folder: string, relativePath: string): Promise<Buffer | undefined> =>
  readFile(path.join(folder, relativePath)).catch(ignoreMissing);

const readIndexText = async (folder: string): Promise<string> =>
  decodeText((await readIfExists(folder, EXPORT_INDEX_FILE)) ?? Buffer.alloc(0));

const readExportIndex = async (folder: string): Promise<ExportIndex> =>
  parseHashes((await readIndexText(folder)).split(/\r?\n/));

function parseHashes(lines: readonly string[]): ExportIndex {
  const index = new Map<string, string[]>();
  for (const line of lines) {
    // Each line of the index is a hash, two spaces and a path.
    const match = /^([0-9a-f]{16}) {2}(.+)$/.exec(line);
    if (!match) continue;
    const [, hash, relativePath] = match;
    // Ignore paths that lead outside the folder, which an export never writes.
    if (isSafeRelativePath(relativePath)) index.set(relativePath, [...(index.get(relativePath) ?? []), hash]);
  }
  return index;
}

interface ExportRecord {
  /** The files that the export has written. */
  readonly paths: ReadonlySet<string>;
  /** Set for an export of 1.2 or earlier: the positions of files in its order of creation. */
  readonly legacyOrder: ReadonlyMap<string, number> | undefined;
}

/** Reads the index for an import. It has no paths unless `folder` is that of an export. */
export async function readExportRecord(folder: string): Promise<ExportRecord> {
  const lines = (await readIndexText(folder).catch(() => "")).split(/\r?\n/);
  const order = lines.filter((line) => line.startsWith(ORDER_PREFIX)).map((line) => line.slice(ORDER_PREFIX.length));
  return {
    paths: new Set(parseHashes(lines).keys()),
    legacyOrder: lines.includes(FORMAT_LINE) ? undefined : new Map(order.map((file, position) => [file, position])),
  };
}

const isSafeRelativePath = (relativePath: string): boolean =>
  !path.isAbsolute(relativePath) &&
  !relativePath.split(/[\\/]/).some((part) => part === ".." || part === "" || part === ".");

async function writeExportIndex(folder: string, index: ExportIndex): Promise<void> {
  const lines = [...index].sort(byEntryKey).flatMap(([file, hashes]) => hashes.map((hash) => `${hash}  ${file}\n`));
  const text = `${INDEX_HEADER}${FORMAT_LINE}\n${lines.join("")}`;
  if ((await readIndexText(folder)) !== text) await replaceFile(path.join(folder, EXPORT_INDEX_FILE), text);
}

/** Replaces a file so that a reader sees either the old or the new content. */
async function replaceFile(
  file: string,
  content: string | Buffer,
  options: { readonly mode?: number | undefined; readonly flush?: boolean } = {},
): Promise<void> {
  await mkdir(path.dirname(file), { recursive: true });
  const temporary = path.join(path.dirname(file), `.${process.pid}.mockube`);
  replaceFileSync(file, content, { ...options, temporary });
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
