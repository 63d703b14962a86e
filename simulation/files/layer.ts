/**
 * Describes the files of an image. All containers share these entries, and each creates its own node for a file on
 * first access.
 */

import type { BuiltInProgram } from "./node.js";

export interface FileEntry {
  readonly kind: "file";
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  readonly content: string | Uint8Array;
  /** The simulated program that runs when the file is executed. */
  readonly program?: BuiltInProgram;
}

interface LinkEntry {
  readonly kind: "link";
  readonly target: string;
}

export interface FolderEntry {
  readonly kind: "directory";
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  readonly entries: Readonly<Record<string, LayerEntry>>;
}

/** A character device, which stores nothing. */
export interface DeviceEntry {
  readonly kind: "device";
  read(length: number): Uint8Array;
  /** Handles data written to the device. May throw SystemError. */
  write(bytes: Uint8Array): void;
}

export type LayerEntry = FileEntry | LinkEntry | FolderEntry | DeviceEntry;

interface EntryPermissions {
  readonly mode?: number;
  readonly uid?: number;
  readonly gid?: number;
}

export const file = (
  content: string | Uint8Array,
  { mode = 0o644, uid = 0, gid = 0 }: EntryPermissions = {},
): FileEntry => ({
  kind: "file",
  mode,
  uid,
  gid,
  content,
});

export const executable = (program: BuiltInProgram): FileEntry => ({
  kind: "file",
  mode: 0o755,
  uid: 0,
  gid: 0,
  content: "\x7fELF",
  program,
});

export const link = (target: string): LinkEntry => ({ kind: "link", target });

export const folder = (
  entries: Readonly<Record<string, LayerEntry>>,
  { mode = 0o755, uid = 0, gid = 0 }: EntryPermissions = {},
): FolderEntry => ({
  kind: "directory",
  mode,
  uid,
  gid,
  entries,
});

/** Wraps a folder in the parents given by a path such as `usr/local/bin`. */
export const nested = (path: string, inner = folder({})): FolderEntry =>
  path.split("/").reduceRight((below, name) => folder({ [name]: below }), inner);

/** Merges two folders. Entries of `above` take precedence. */
export function mergeFolders(below: FolderEntry, above: FolderEntry): FolderEntry {
  const entries = new Map(Object.entries(below.entries));
  for (const [name, entry] of Object.entries(above.entries)) {
    const existing = entries.get(name);
    const areBothFolders = existing?.kind === "directory" && entry.kind === "directory";
    entries.set(name, areBothFolders ? mergeFolders(existing, entry) : entry);
  }
  // Use Object.fromEntries, because assigning a file named `__proto__` would set the prototype.
  return { ...above, entries: Object.fromEntries(entries) };
}
