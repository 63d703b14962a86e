/**
 * Checks that a write-ahead log (WAL) belongs to its database file, by comparing the seals (seal.ts) in their raw
 * bytes. A WAL is a header followed by frames, each of which holds one page. Its first frame holds the seal.
 */
import { closeSync, existsSync, fstatSync, openSync, readSync, renameSync } from "node:fs";
import { lockedError, walPath } from "./file.js";
import { matchesWal, parseSealPage, type Seal } from "./seal.js";

/** The sizes and offsets of the WAL file format. Source: sqlite.org/fileformat2.html, 4.1. */
const WAL_HEADER_BYTES = 32;
const FRAME_HEADER_BYTES = 24;
const PAGE_SIZE_AT = 8;
const HEADER_CHECKSUM_AT = 24;
const FRAME_CHECKSUM_AT = WAL_HEADER_BYTES + 16;
const BIG_ENDIAN_MAGIC = 0x377f0683;
const MAX_PAGE_BYTES = 65536;
/** The offset of the schema version in the database file's header. */
const SCHEMA_VERSION_AT = 40;

/** The size of a WAL that contains only a seal. */
export const sealOnlyWalBytes = (pageSize: number): number => WAL_HEADER_BYTES + FRAME_HEADER_BYTES + pageSize;

export interface WalStatus {
  /** Whether there is a WAL that belongs to the file. It may be empty. */
  readonly exists: boolean;
  /**
   * Whether the WAL lacks the seal that ties it to a database file, because it is incomplete or from an older release.
   */
  readonly isUnsealed: boolean;
  /** The seal at the beginning of the WAL. */
  readonly seal?: Seal;
  /** The new name of a WAL that belonged to another file. */
  readonly movedTo?: string;
}

interface WalHeader {
  /** The size of the WAL in bytes. */
  readonly size: number;
  /** The database page number in the first frame, counted from 1. */
  readonly pageNumber: number;
  readonly pageSize: number;
  readonly seal?: Seal;
}

/**
 * Checks a database's WAL before SQLite reads it, and renames the WAL if it belongs to another file. The caller must
 * hold the name lock (name-lock.ts). `isLocked` detects a process that has the database open without that lock. Throws
 * StorageError: locked.
 */
export function inspectWal(file: string, isLocked: () => boolean): WalStatus {
  const wal = walPath(file);
  const header = readWalHeader(wal);
  if (!header) return { exists: false, isUnsealed: false };
  const { seal, size } = header;
  if (!seal) return { exists: true, isUnsealed: size > 0 };
  if (matchesDatabaseFile(seal, file, header)) return { exists: true, isUnsealed: false, seal };

  // The mismatch may come from a process without the name lock that wrote between the two reads. So read both seals again,
  // and treat a change as a locked file.
  if (isLocked() || readWalHeader(wal)?.seal?.id !== seal.id) throw lockedError(file);
  if (matchesDatabaseFile(seal, file, header)) throw lockedError(file);

  const movedTo = unusedFileName(`${wal}-old`);
  renameSync(wal, movedTo);
  return { exists: false, isUnsealed: false, movedTo };
}

function readWalHeader(wal: string): WalHeader | undefined {
  return withOpenFile(wal, (descriptor) => {
    const { size } = fstatSync(descriptor);
    const head = read(descriptor, 0, WAL_HEADER_BYTES + FRAME_HEADER_BYTES);
    if (head.length < WAL_HEADER_BYTES + FRAME_HEADER_BYTES) return { size, pageNumber: 0, pageSize: 0 };
    const pageSize = head.readUInt32BE(PAGE_SIZE_AT);
    const pageNumber = head.readUInt32BE(WAL_HEADER_BYTES);
    const content = read(descriptor, head.length, Math.min(pageSize, MAX_PAGE_BYTES));
    const seal = isFirstFrameValid(head, content) ? parseSealPage(content) : undefined;
    return { size, pageNumber, pageSize, seal };
  });
}

/**
 * Whether the first frame's checksum is correct (sqlite.org/fileformat2.html, 4.2). SQLite ignores the WAL if it is
 * not. That happens during a write, or after kill -9 interrupted one, when the frame holds parts of both the old and
 * the new seal.
 */
function isFirstFrameValid(head: Buffer, content: Buffer): boolean {
  // The checksum covers the WAL header up to its own checksum, the first 8 bytes of the frame header, and the page.
  const checksummedBytes = Buffer.concat([
    head.subarray(0, HEADER_CHECKSUM_AT),
    head.subarray(WAL_HEADER_BYTES, WAL_HEADER_BYTES + 8),
    content,
  ]);
  const isBigEndian = head.readUInt32BE(0) === BIG_ENDIAN_MAGIC;
  const readWord = (at: number): number =>
    isBigEndian ? checksummedBytes.readUInt32BE(at) : checksummedBytes.readUInt32LE(at);
  let checksum1 = 0;
  let checksum2 = 0;
  for (let offset = 0; offset + 8 <= checksummedBytes.length; offset += 8) {
    checksum1 = (checksum1 + readWord(offset) + checksum2) >>> 0;
    checksum2 = (checksum2 + readWord(offset + 4) + checksum1) >>> 0;
  }
  return checksum1 === head.readUInt32BE(FRAME_CHECKSUM_AT) && checksum2 === head.readUInt32BE(FRAME_CHECKSUM_AT + 4);
}

/**
 * Compares a WAL's seal with the database file's current seal and schema version. Both seals have the same page number.
 */
function matchesDatabaseFile(walSeal: Seal, file: string, { pageNumber, pageSize }: WalHeader): boolean {
  const found = withOpenFile(file, (descriptor) => {
    const version = read(descriptor, SCHEMA_VERSION_AT, 4);
    const sealPage = read(descriptor, (pageNumber - 1) * pageSize, pageSize);
    return { seal: parseSealPage(sealPage), schemaVersion: version.length === 4 ? version.readUInt32BE() : 0 };
  });
  return matchesWal(walSeal, found?.seal, found?.schemaVersion ?? 0);
}

/** Runs `work` with a read-only descriptor. Returns undefined if the file does not exist. */
function withOpenFile<T>(file: string, work: (descriptor: number) => T): T | undefined {
  let descriptor: number;
  try {
    descriptor = openSync(file, "r");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw error;
  }
  try {
    return work(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

function read(descriptor: number, offset: number, length: number): Buffer {
  const bytes = Buffer.alloc(length);
  return bytes.subarray(0, readSync(descriptor, bytes, 0, length, offset));
}

function unusedFileName(name: string): string {
  for (let i = 1; ; i++) {
    const candidate = i === 1 ? name : `${name}-${i}`;
    if (!existsSync(candidate)) return candidate;
  }
}
