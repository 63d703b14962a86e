/**
 * Stores V8's code caches in the user's cache folder. V8 runs such a file without verifying it, so an entry is read only
 * from a private folder, and only with a correct checksum. The cache only saves time, so every error is ignored.
 *
 * An entry is an archive. Each section begins with its own SHA-256 checksum, so a process verifies only what it uses.
 */
import { createHash, randomUUID } from "node:crypto";
import {
  closeSync,
  constants,
  fstatSync,
  lstatSync,
  openSync,
  readdirSync,
  renameSync,
  statSync,
  writeFileSync,
} from "node:fs";
import path from "node:path";
import { cachedDataVersionTag } from "node:v8";
import { unlessThrows } from "../api/machinery/unless-throws.js";
import { removeFileSync } from "../host/files/remove-tree.js";
import { type Archive, openArchive, packArchive, readSections, type Sections } from "./archive.js";
import { isPrivate, resolvePrivateFolder } from "./private-folder.js";

export interface UserCache {
  /** Opens the entry. A damaged section reads as missing. */
  read(): Archive | undefined;
  /** Replaces the entry atomically. `update` is slow, and is called only if a file can be created. */
  write(update: (saved: Sections) => Sections): void;
}

const CHECKSUM_BYTES = 32;
/** An entry has less than 15 MB. */
const MAX_ENTRY_BYTES = 64 * 1024 * 1024;
const MAX_ENTRIES = 8;
/** An older temporary file was left by a process that was killed. */
const ABANDONED_AFTER_MS = 10 * 60_000;
const ENTRY_NAME = /^[0-9a-f]{64}\.v8$/;
const TEMPORARY_NAME = /^[0-9a-f]{64}\.v8\.[0-9a-f-]{36}$/;

/** Returns the folder of the entries, or undefined if the cache is off. */
export function userCacheFolder(env: NodeJS.ProcessEnv, platform: NodeJS.Platform): string | undefined {
  // Node cannot read the permissions of a folder on Windows.
  if (/^(?:off|0|false)$/i.test(env.MOCKUBE_CODE_CACHE ?? "") || platform === "win32") return undefined;
  const { XDG_CACHE_HOME = "", HOME = "" } = env;
  // The XDG Base Directory Specification says to ignore a relative path.
  if (path.isAbsolute(XDG_CACHE_HOME)) return path.join(XDG_CACHE_HOME, "mockube");
  if (!path.isAbsolute(HOME)) return undefined;
  return path.join(HOME, platform === "darwin" ? "Library/Caches" : ".cache", "mockube");
}

function sha256(...parts: readonly (string | Buffer)[]): Buffer {
  const hash = createHash("sha256");
  for (const part of parts) hash.update(part);
  return hash.digest();
}

/** Identifies the build of Node, V8's flags and the CPU's features. V8 itself cannot tell two builds apart. */
const describeRuntime = (): string =>
  JSON.stringify([
    process.versions,
    process.config,
    unlessThrows(() => statSync(process.execPath).size),
    cachedDataVersionTag(),
  ]);

/** The checksum also covers both names, so that V8 never gets the code of another script. */
const checksum = (entry: string, section: string, data: Buffer): Buffer => sha256(`${entry} ${section}\n`, data);

function readEntry(folder: string, name: string): Archive | undefined {
  // Without O_NONBLOCK, opening a named pipe would wait for a writer.
  const file = openSync(path.join(folder, name), constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
  const stats = fstatSync(file);
  const archive = stats.isFile() && isPrivate(stats) && stats.size <= MAX_ENTRY_BYTES ? openArchive(file) : undefined;
  if (!archive) {
    closeSync(file);
    return undefined;
  }
  return {
    ...archive,
    read(section) {
      const bytes = unlessThrows(() => archive.read(section));
      if (!bytes) return undefined;
      const data = bytes.subarray(CHECKSUM_BYTES);
      return checksum(name, section, data).equals(bytes.subarray(0, CHECKSUM_BYTES)) ? data : undefined;
    },
  };
}

function readIntactSections(folder: string, name: string): Sections {
  const entry = unlessThrows(() => readEntry(folder, name));
  const sections = readSections(entry);
  entry?.close();
  return sections;
}

function writeEntry(folder: string, name: string, update: (saved: Sections) => Sections): void {
  const temporary = path.join(folder, `${name}.${randomUUID()}`);
  try {
    // This fails early in a read-only folder and on a full disk. There is no fsync: the checksum detects a torn file.
    writeFileSync(temporary, Buffer.alloc(CHECKSUM_BYTES), { flag: "wx", mode: 0o600 });
    const sections = new Map<string, Buffer>();
    for (const [section, data] of update(readIntactSections(folder, name)))
      sections.set(section, Buffer.concat([checksum(name, section, data), data]));
    writeFileSync(temporary, packArchive(sections), { mode: 0o600 });
    renameSync(temporary, path.join(folder, name));
  } finally {
    removeFileSync(temporary);
  }
}

/** Makes room for the entry `current`, by removing the oldest others and abandoned temporary files. */
function prune(folder: string, current: string): void {
  const files = readdirSync(folder).flatMap((name) => {
    const stats = lstatSync(path.join(folder, name), { throwIfNoEntry: false });
    return stats?.isFile() && name !== current ? [{ name, time: stats.mtimeMs }] : [];
  });
  const entries = files.filter(({ name }) => ENTRY_NAME.test(name)).sort((a, b) => b.time - a.time);
  // Not `Date.now()`, which a test may have faked.
  const cutoff = lstatSync(folder).mtimeMs - ABANDONED_AFTER_MS;
  const abandoned = files.filter(({ name, time }) => TEMPORARY_NAME.test(name) && time < cutoff);
  for (const { name } of [...entries.slice(MAX_ENTRIES - 1), ...abandoned]) removeFileSync(path.join(folder, name));
}

/**
 * Returns the cache of a build for the Node that is running, with its current flags. Calls `onRefused` when
 * it writes nothing because of the folder's permissions.
 */
export function openUserCache(folder: string, buildId: string, onRefused?: () => void): UserCache {
  const name = `${sha256(describeRuntime(), buildId).toString("hex")}.v8`;
  const tag = cachedDataVersionTag();
  return {
    read: () =>
      unlessThrows(() => {
        const real = resolvePrivateFolder(folder);
        return real === undefined ? undefined : readEntry(real, name);
      }),
    write: (update) =>
      unlessThrows(() => {
        // V8 accepts code only under the flags that it was saved with.
        if (cachedDataVersionTag() !== tag) return;
        const real = resolvePrivateFolder(folder, { create: true });
        if (real === undefined) return onRefused?.();
        try {
          writeEntry(real, name, update);
        } finally {
          prune(real, name);
        }
      }),
  };
}
