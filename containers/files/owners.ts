/**
 * A file's owner and mode as containers see them. They are not applied on the host, because mockube may not run as
 * root, and containers must not create setuid or world-writable host files. They are stored by path, so that a copy of
 * the state folder includes them.
 */
export interface Ownership {
  readonly uid: number;
  readonly gid: number;
  readonly mode: number;
}

/** A text file that is appended to line by line. */
interface LineJournal {
  read(): string;
  append(text: string): void;
  /** Replaces the file's contents. */
  replace(text: string): void;
}

/** Hard links to one file share a record. */
interface OwnerRecord {
  rights: Ownership;
  isShared?: boolean;
}
type OwnerRecords = Map<string, OwnerRecord>;

const isNumber = (value: unknown): value is number => Number.isSafeInteger(value);
const line = (...parts: readonly (string | number)[]): string => `${JSON.stringify(parts)}\n`;
const set = (path: string, { uid, gid, mode }: Ownership): string => line(path, uid, gid, mode);
const join = (path: string, other: string): string => line(path, other, "join");

/**
 * Stores file ownership in a journal, with one JSON line per change:
 * - `["a/b",1000,1000,420]` sets the UID, GID and mode.
 * - `["a/b"]` removes the record.
 * - `["a/b","c"]` renames a path and its descendants.
 * - `["a/b","c","join"]` adds a hard link.
 */
export class Owners {
  private cachedRecords: OwnerRecords | undefined;
  private length = 0;
  /** The journal is compacted when it reaches this length. */
  private compactAt = 65_536;

  constructor(private readonly journal: LineJournal) {}

  of(path: string): Ownership | undefined {
    return this.all().get(path)?.rights;
  }

  /** Whether the file may have other hard links. */
  isShared(path: string): boolean {
    return this.all().get(path)?.isShared === true;
  }

  set(path: string, rights: Ownership): void {
    const old = this.of(path);
    if (old?.uid === rights.uid && old.gid === rights.gid && old.mode === rights.mode) return;
    this.append(set(path, rights), (all) => setRecord(all, path, rights));
  }

  /** Records a hard link, so that later ownership changes apply to both paths. */
  addHardLink(path: string, other: string, rights: Ownership): void {
    this.set(path, rights);
    this.append(join(path, other), (all) => linkRecord(all, path, other));
  }

  forget(path: string): void {
    if (!this.all().has(path)) return;
    this.append(line(path), (all) => all.delete(path));
  }

  /** Moves a path's records to a new path, replacing any record there. */
  move(from: string, to: string): void {
    const isKnown = [...this.all().keys()].some((path) => path === from || path === to || path.startsWith(`${from}/`));
    if (isKnown) this.append(line(from, to), (all) => rename(all, from, to));
  }

  clear(): void {
    if (this.all().size > 0) this.journal.replace("");
    this.cachedRecords = new Map();
  }

  private append(text: string, change: (all: OwnerRecords) => unknown): void {
    this.journal.append(text);
    change(this.all());
    this.length += text.length;
    if (this.length < this.compactAt) return;
    const left = serializeRecords(this.all());
    this.journal.replace(left);
    this.length = left.length;
    this.compactAt = 2 * left.length + 65_536;
  }

  private all(): OwnerRecords {
    if (this.cachedRecords) return this.cachedRecords;
    const text = this.journal.read();
    this.length = text.length;
    this.cachedRecords = replay(text);
    return this.cachedRecords;
  }
}

function serializeRecords(all: OwnerRecords): string {
  const first = new Map<OwnerRecord, string>();
  return [...all]
    .map(([path, entry]) => {
      const other = first.get(entry);
      if (other !== undefined) return join(other, path);
      first.set(entry, path);
      return set(path, entry.rights);
    })
    .join("");
}

function setRecord(all: OwnerRecords, path: string, rights: Ownership): void {
  const entry = all.get(path);
  if (entry) entry.rights = rights;
  else all.set(path, { rights });
}

function linkRecord(all: OwnerRecords, path: string, other: string): void {
  const entry = all.get(path);
  if (!entry) return;
  entry.isShared = true;
  all.set(other, entry);
}

function rename(all: OwnerRecords, from: string, to: string): void {
  all.delete(to);
  for (const [path, entry] of [...all]) {
    if (path !== from && !path.startsWith(`${from}/`)) continue;
    all.delete(path);
    all.set(to + path.slice(from.length), entry);
  }
}

function replay(text: string): OwnerRecords {
  const all: OwnerRecords = new Map();
  for (const entry of text.split("\n")) {
    const [path, second, gid, mode] = parseLine(entry);
    if (typeof path !== "string") continue;
    if (typeof second === "string") (gid === "join" ? linkRecord : rename)(all, path, second);
    else if (isNumber(second) && isNumber(gid) && isNumber(mode)) setRecord(all, path, { uid: second, gid, mode });
    else if (second === undefined) all.delete(path);
  }
  return all;
}

/** Parses a journal line. Returns no fields for a line truncated by a crash. */
function parseLine(text: string): readonly unknown[] {
  try {
    const parts: unknown = JSON.parse(text);
    return Array.isArray(parts) ? parts : [];
  } catch {
    return [];
  }
}
