/**
 * A server's data. Its data directory holds a log of all changes (the oplog), from which the collections are rebuilt.
 */
import { unlessThrows } from "../../../api/machinery/unless-throws.js";
import type { Handle, ProcessFiles } from "../../files/files.js";
import { appendRecord } from "../../lib/io/write.js";
import { MongoError } from "./errors.js";
import type { MongoDocument } from "./values.js";

export interface MongoChange {
  /** Unique across all members. */
  readonly id: string;
  /** The namespace, such as `shop.orders`. */
  readonly collection: string;
  /** The `_id` as JSON. Absent if the whole collection is dropped. */
  readonly key?: string;
  /** The new document. Absent if it is deleted. */
  readonly document?: MongoDocument;
}

/** The maximum data size of one server, in bytes. */
const MAX_DATA_BYTES = 64 * 1024 * 1024;

export const keyOf = ({ _id }: MongoDocument): string => JSON.stringify(_id);

/**
 * Parses a line of the oplog. When the disk was full, earlier mockube releases could leave partial records at the start
 * of a line. Only the last record of such a line is used.
 */
function parseChange(line: string): MongoChange {
  const lastRecord = () => line.slice([...line.matchAll(/\{"id":"\w+","collection":/g)].at(-1)?.index);
  return unlessThrows(() => JSON.parse(line)) ?? JSON.parse(lastRecord());
}

export class MongoStore {
  /** The documents, by namespace and then by key. */
  readonly collections = new Map<string, Map<string, MongoDocument>>();
  private log: MongoChange[] = [];
  /** The total length of the oplog's lines, which is checked against MAX_DATA_BYTES. */
  private size = 0;
  private handle: Handle | undefined;

  constructor(
    private readonly files: ProcessFiles,
    private readonly path: string,
  ) {
    if (files.kind(path) !== "file") return;
    const content = Buffer.from(files.read(path));
    // A crash can cut off the last line.
    const completeLines = content.toString().split("\n").slice(0, -1);
    for (const line of completeLines) this.apply(parseChange(line), line.length);
    const completeLength = content.lastIndexOf("\n") + 1;
    if (completeLength < content.length) this.openLog().truncate(completeLength);
  }

  private openLog(): Handle {
    this.handle ??= this.files.open(this.path, { write: true, append: true, create: true, mode: 0o600 });
    return this.handle;
  }

  /** The number of entries in the oplog. */
  get oplogLength(): number {
    return this.log.length;
  }
  get lastId(): string {
    return this.log.at(-1)?.id ?? "";
  }

  documentsIn(collection: string): ReadonlyMap<string, MongoDocument> {
    return this.collections.get(collection) ?? new Map<string, MongoDocument>();
  }

  /** Changes only the data in memory. */
  apply(change: MongoChange, size: number): void {
    const { collection, key, document } = change;
    this.log.push(change);
    this.size += size;
    if (key === undefined) {
      this.collections.delete(collection);
      return;
    }
    const documents = this.collections.getOrInsertComputed(collection, () => new Map());
    if (document) documents.set(key, document);
    else documents.delete(key);
  }

  /**
   * Appends changes to the oplog. Throws MongoError at the size limit, and SystemError if the folder is not writable.
   */
  appendToOplog(changes: readonly MongoChange[], { isLimited = true } = {}): void {
    const lines = changes.map((change) => `${JSON.stringify(change)}\n`);
    const size = lines.reduce((sum, { length }) => sum + length, 0);
    if (isLimited && this.size + size > MAX_DATA_BYTES)
      throw new MongoError(
        "BadValue",
        `mockube keeps at most ${MAX_DATA_BYTES / 1024 / 1024} MB of changes in a MongoDB`,
      );
    appendRecord(this.openLog(), Buffer.from(lines.join("")));
    for (const [i, change] of changes.entries()) this.apply(change, lines[i].length);
  }

  /**
   * Returns the entries that another member lacks, given the length and last ID of its log. `from` is the position of
   * the first returned entry. If the logs have diverged, the whole log is returned.
   */
  entriesSince(
    length: number,
    lastEntryId: string,
  ): { readonly from: number; readonly changes: readonly MongoChange[] } {
    const isPrefixOfThisLog = length > 0 && this.log[length - 1]?.id === lastEntryId;
    const from = isPrefixOfThisLog ? length : 0;
    return { from, changes: this.log.slice(from) };
  }

  /**
   * Applies another member's oplog entries, which start at position `from`. Returns false if this log is too short to
   * reach that position.
   */
  applyEntries(from: number, changes: readonly MongoChange[]): boolean {
    if (from > this.oplogLength) return false;
    // Entries that start at position 0 replace the whole log.
    if (from === 0 && this.oplogLength > 0) this.clear();
    const knownCount = this.oplogLength - from;
    // The primary has applied the limit.
    this.appendToOplog(changes.slice(knownCount), { isLimited: false });
    return true;
  }

  private clear(): void {
    this.close();
    this.files.write(this.path, new Uint8Array());
    this.collections.clear();
    this.log = [];
    this.size = 0;
  }

  close(): void {
    this.handle?.close();
    this.handle = undefined;
  }
}
