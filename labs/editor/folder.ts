/** Reads and saves a lab's files without following links. No simulated program runs between a check and its use. */
import { isUtf8 } from "node:buffer";
import { createHash, randomUUID } from "node:crypto";
import { posix } from "node:path";
import type { ProcessFiles } from "../../simulation/files/files.js";
import { type FileList, MAX_FILE_BYTES, type SavedFile } from "../../ui/protocol/editor.js";

/** The part of a container's file system that the editor uses. Paths are relative to the lab's folder. */
export interface LabFolder extends Pick<ProcessFiles, "names" | "read" | "write" | "rename" | "remove"> {
  lstat(name: string): { readonly kind: string; readonly mode: number };
}

const MAX_LISTED_ENTRIES = 500;

function refuse(code: string): never {
  throw Object.assign(new Error(code), { code });
}

/** Returns undefined if the call fails; with `code`, only if it fails with that error. */
function attempt<T>(call: () => T, code?: string): T | undefined {
  try {
    return call();
  } catch (error) {
    if (code && (error as NodeJS.ErrnoException).code !== code) throw error;
    return undefined;
  }
}

/** Lists regular files that are not hidden, level by level, so that a huge subfolder cannot crowd out the lab's own. */
export function listFiles(folder: LabFolder): Omit<FileList, "run"> {
  const names: string[] = [];
  const parents = ["."];
  let entries = 0;
  for (const parent of parents)
    for (const child of attempt(() => folder.names(parent)) ?? []) {
      if (++entries > MAX_LISTED_ENTRIES) return { names, isPartial: true };
      const name = posix.join(parent, child);
      const kind = !child.startsWith(".") && attempt(() => folder.lstat(name).kind);
      if (kind === "file") names.push(name);
      if (kind === "directory") parents.push(name);
    }
  return { names, isPartial: false };
}

function toSavedFile(bytes: Uint8Array): SavedFile {
  if (bytes.length > MAX_FILE_BYTES) refuse("large");
  // Decoding would replace invalid bytes, and saving would then change them.
  if (bytes.includes(0) || !isUtf8(bytes)) refuse("binary");
  return { text: Buffer.from(bytes).toString(), version: createHash("sha256").update(bytes).digest("base64url") };
}

export function readFile(folder: LabFolder, name: string): SavedFile {
  const parts = name.split("/");
  // Backslashes and colons separate paths on Windows.
  if (parts.some((part) => /^\.{0,2}$|[\\:\p{Cc}]/u.test(part))) refuse("name");
  for (const i of parts.keys()) {
    const kind = attempt(() => folder.lstat(parts.slice(0, i + 1).join("/")).kind, "ENOENT");
    if (!kind) return { text: "", version: "" };
    if (kind === "link") refuse("link");
  }
  return folder.lstat(name).kind === "file" ? toSavedFile(folder.read(name, MAX_FILE_BYTES + 1)) : refuse("special");
}

/** Replaces a file, if it still has the version that was edited. If that fails, the old content stays. */
export function saveFile(folder: LabFolder, name: string, bytes: Uint8Array, version: string): SavedFile {
  const saved = toSavedFile(bytes);
  if (readFile(folder, name).version !== version) refuse("changed");
  const mode = version ? folder.lstat(name).mode & 0o777 : 0o644;
  if (!(mode & 0o200)) refuse("EACCES");
  const temporary = posix.join(posix.dirname(name), `.saving-${randomUUID()}`);
  try {
    folder.write(temporary, bytes, { mode });
    folder.rename(temporary, name);
    return saved;
  } finally {
    attempt(() => folder.remove(temporary));
  }
}
