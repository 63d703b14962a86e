import { isWithin } from "../../api/machinery/paths.js";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import { unlessFailsWith } from "../errors.js";

/**
 * A file's owner and mode as containers see them. They are recorded separately instead of being set on the host file.
 * mockube may lack the right to change owners, and containers must not create setuid or world-writable files on the
 * host. Records are keyed by path, so they remain valid in a copy of the state folder.
 */
export interface Ownership {
  readonly uid: number;
  readonly gid: number;
  readonly mode: number;
  /** Marks an empty file of the host as a symbolic link. */
  readonly linkTarget?: string | undefined;
}

/** A text file that is appended to line by line. */
export interface LineJournal {
  read(): string;
  /** Appends a line, then runs `action`. If either throws, the line is removed. */
  append(text: string, action?: () => void): void;
  /** Replaces the file's contents, or throws and leaves them unchanged. */
  replace(text: string): void;
}

/** Hard links to one file share a record. */
interface OwnerRecord {
  ownership: Ownership;
  isShared?: boolean;
}
type OwnerRecords = Map<string, OwnerRecord>;

/** A journal shorter than this is never compacted. */
const MIN_COMPACTION_LENGTH = 65_536;

const isNumber = (value: unknown): value is number => Number.isSafeInteger(value);
const formatLine = (...parts: readonly (string | number)[]): string => `${JSON.stringify(parts)}\n`;
const formatSetLine = (path: string, { uid, gid, mode, linkTarget }: Ownership): string =>
  formatLine(path, uid, gid, mode, ...(linkTarget ? [linkTarget] : []));
const formatLinkLine = (path: string, otherPath: string): string => formatLine(path, otherPath, "join");

/**
 * Stores file ownership in a journal, with one JSON line per change:
 * - `["a/b",1000,1000,420]` sets the UID, GID and mode. A fifth field is the target of a symbolic link.
 * - `["a/b"]` removes the record.
 * - `["a/b","c"]` renames a path and its descendants.
 * - `["a/b","c","join"]` adds a hard link.
 *
 * A rename or link is recorded before it is made, because a line can be taken back on a full disk, and a replaced file
 * cannot.
 */
export class OwnershipJournal {
  private cachedRecords: OwnerRecords | undefined;
  private journalLength = 0;
  /** The journal is compacted when it reaches this length. */
  private compactAt = MIN_COMPACTION_LENGTH;

  constructor(private readonly journal: LineJournal) {}

  get(path: string): Ownership | undefined {
    return this.loadRecords().get(path)?.ownership;
  }

  /** Whether the file may have other hard links. */
  mayHaveHardLinks(path: string): boolean {
    return this.loadRecords().get(path)?.isShared === true;
  }

  set(path: string, ownership: Ownership): void {
    const old = this.get(path);
    const line = formatSetLine(path, ownership);
    if (old && formatSetLine(path, old) === line) return;
    this.append(line, (records) => setRecord(records, path, ownership));
  }

  /** Makes a hard link with `link`, and records it, so that later ownership changes apply to both paths. */
  addHardLink(path: string, otherPath: string, ownership: Ownership, link: () => void): void {
    this.set(path, ownership);
    this.append(formatLinkLine(path, otherPath), (records) => linkRecord(records, path, otherPath), link);
  }

  forget(path: string): void {
    if (!this.loadRecords().has(path)) return;
    this.append(formatLine(path), (records) => records.delete(path));
  }

  /** Forgets a file that is gone. On a full disk the record stays, until another file takes the path. */
  forgetRemoved(path: string): void {
    unlessFailsWith("ENOSPC", () => this.forget(path));
  }

  /** Forgets many files that are gone. On a full disk, their records stay in the journal. */
  forgetAll(isRemoved: (path: string) => boolean): void {
    const records = this.loadRecords();
    const removed = [...records.keys()].filter(isRemoved);
    for (const path of removed) records.delete(path);
    if (removed.length > 0) this.compact();
  }

  /** Renames a file with `rename`, and moves its records, replacing any at the new path. */
  move(from: string, to: string, rename: () => void): void {
    const hasRecords = [...this.loadRecords().keys()].some((path) => isWithin(path, to) || isWithin(path, from));
    if (hasRecords) this.append(formatLine(from, to), (records) => renameRecords(records, from, to), rename);
    else rename();
  }

  clear(): void {
    if (this.loadRecords().size > 0) this.journal.replace("");
    this.cachedRecords = new Map();
  }

  /**
   * Appends a line to the journal and applies the same change in memory. Compacts the journal if it has grown too long.
   */
  private append(text: string, change: (records: OwnerRecords) => unknown, action?: () => void): void {
    this.journal.append(text, action);
    change(this.loadRecords());
    this.journalLength += text.length;
    if (this.journalLength >= this.compactAt) this.compact();
  }

  private compact(): void {
    const compacted = serializeRecords(this.loadRecords());
    // The change that led here is already recorded, so it must not fail.
    unlessFailsWith("ENOSPC", () => {
      this.journal.replace(compacted);
      this.journalLength = compacted.length;
    });
    this.compactAt = 2 * this.journalLength + MIN_COMPACTION_LENGTH;
  }

  private loadRecords(): OwnerRecords {
    if (this.cachedRecords) return this.cachedRecords;
    const text = this.journal.read();
    this.journalLength = text.length;
    this.cachedRecords = replayJournal(text);
    return this.cachedRecords;
  }
}

/** Writes each record under its first path, and its other paths as hard links. */
function serializeRecords(records: OwnerRecords): string {
  const firstPaths = new Map<OwnerRecord, string>();
  const lines: string[] = [];
  for (const [path, record] of records) {
    const firstPath = firstPaths.get(record);
    if (firstPath === undefined) {
      firstPaths.set(record, path);
      lines.push(formatSetLine(path, record.ownership));
    } else {
      lines.push(formatLinkLine(firstPath, path));
    }
  }
  return lines.join("");
}

function setRecord(records: OwnerRecords, path: string, ownership: Ownership): void {
  const entry = records.get(path);
  if (entry) entry.ownership = ownership;
  else records.set(path, { ownership });
}

function linkRecord(records: OwnerRecords, path: string, otherPath: string): void {
  const entry = records.get(path);
  if (!entry) return;
  entry.isShared = true;
  records.set(otherPath, entry);
}

function renameRecords(records: OwnerRecords, from: string, to: string): void {
  const moved = [...records].filter(([path]) => isWithin(path, from));
  for (const path of records.keys()) if (isWithin(path, from) || isWithin(path, to)) records.delete(path);
  for (const [path, entry] of moved) records.set(to + path.slice(from.length), entry);
}

function replayJournal(text: string): OwnerRecords {
  const records: OwnerRecords = new Map();
  for (const entry of text.split("\n")) {
    const [path, ...fields] = parseLine(entry);
    if (typeof path !== "string") continue;
    // The types of the fields tell which of the four kinds of line this is. See `OwnershipJournal`.
    const [otherPath, operation] = fields;
    const [uid, gid, mode, target] = fields;
    const linkTarget = typeof target === "string" ? target : undefined;
    if (typeof otherPath === "string" && operation === "join") linkRecord(records, path, otherPath);
    else if (typeof otherPath === "string") renameRecords(records, path, otherPath);
    else if (isNumber(uid) && isNumber(gid) && isNumber(mode)) setRecord(records, path, { uid, gid, mode, linkTarget });
    else if (fields.length === 0) records.delete(path);
  }
  return records;
}

/** Parses a journal line. Returns no fields for a line truncated by a crash. */
function parseLine(text: string): readonly unknown[] {
  const parts: unknown = unlessThrows(() => JSON.parse(text));
  return Array.isArray(parts) ? parts : [];
}
