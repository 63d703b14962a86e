/**
 * Stores the data of one SQL server: its tables, its binary log, and a catalog of databases, users and table
 * definitions. All of these are in one SQLite file, so they change atomically. That file is created for the first
 * statement. Until then, the catalog is read from a JSON file, the seed.
 */
import { SEED_FILE } from "../../../containers/databases/database.js";
import { runUnobserved } from "../../files/observer.js";
import type { Process } from "../../kernel/program.js";
import { replaceFile } from "../../lib/io/write.js";
import { readRequiredFiles, requireFiles } from "../database/required-files.js";
import { SqlConnection, type SqlEvent } from "./connection.js";
import type { SqlCatalog } from "./context.js";
import { fail } from "./errors.js";
import { openSqlite, type SqliteFile } from "./sqlite.js";
import type { SqlTableName } from "./tables.js";
import { quoteText, type SqlProduct } from "./tokens.js";
import type { SqlScalar } from "./types.js";

export const DATA_FILE = "mockube.sqlite";
/** The position of the first transaction in a binary log. */
export const BINLOG_START_POSITION = 157;
const HIGHEST_CODE_POINT = "\u{10ffff}";

/**
 * The initial catalog and other facts about a data directory. It is stored as JSON, so that a server can start without
 * loading SQLite.
 */
export interface SqlSeed {
  /** The server that last ran here, such as `MySQL 8.4.7`. */
  readonly release: string;
  readonly catalog: Readonly<Record<string, unknown>>;
  /** The keys of the catalog entries that are also written to the binary log, so that replicas receive them. */
  readonly logged?: readonly string[];
  /**
   * Whether the rules in startup-rules.ts can stop this server. It is unset in data directories from earlier mockube
   * releases.
   */
  readonly enforcesStartupRules?: boolean;
  /** Whether the settings that restrict access or stop a server apply in full. mockube 1.11.0 and earlier left it unset. */
  readonly enforcesSettings?: boolean;
  /** Set if `release` is only assumed, because the image had a digest. */
  readonly isVersionUnknown?: boolean | undefined;
  /** Whether PostgreSQL checks the directory's mode. Earlier releases kept the mode of the volume, such as 0777. */
  readonly checksMode?: boolean;
  /** Whether PostgreSQL needs its account to be able to read its files. mockube 2.0.0 and earlier left it unset. */
  readonly checksAccess?: boolean;
  /** Set from the creation of the data directory until its last init script has ended. */
  readonly hasPendingScripts?: true | undefined;
  /** The init scripts that were reported as not really run. */
  readonly skippedScripts?: readonly string[];
  /** The tables and scripts that were not loaded completely during initialization. */
  readonly incompleteData?: readonly string[];
  /** The names, in lower case, that skipped statements define. An account's begins with `@`, and `*` stands for any. */
  readonly skippedNames?: readonly string[];
}

export function readSeed({ files }: Pick<Process, "files">, folder: string): SqlSeed | undefined {
  const path = `${folder}/${SEED_FILE}`;
  if (!files.kind(path)) return undefined;
  return JSON.parse(Buffer.from(files.read(path)).toString());
}

export const writeSeed = (process: Process, folder: string, seed: SqlSeed): void =>
  replaceFile(process, `${folder}/${SEED_FILE}`, `${JSON.stringify(seed)}\n`);

/**
 * Lists the files whose loss the others prove, even in a directory of an earlier release. Every release wrote the seed,
 * then the database file, and then its journal.
 */
export function listLostFiles(process: Process, folder: string): string[] {
  const { files } = process;
  const exists = (name: string): boolean => files.kind(`${folder}/${name}`) !== undefined;
  return runUnobserved(files, () => {
    const hasData = exists(DATA_FILE) && files.stat(`${folder}/${DATA_FILE}`).size > 0;
    if (hasData) return exists(SEED_FILE) ? [] : [SEED_FILE];
    if (!exists(DATA_FILE)) return exists(`${DATA_FILE}-journal`) ? [DATA_FILE] : [];
    // A full volume can leave the file empty, but only before its first commit.
    return readRequiredFiles(process, folder).includes(DATA_FILE) ? [DATA_FILE] : [];
  });
}

/** Builds the SQL that sets a catalog entry, or deletes it if `value` is undefined. */
export const setCatalogEntrySql = (key: string, value?: unknown): string =>
  value === undefined
    ? `DELETE FROM catalog WHERE key = ${quoteText(key)}`
    : `REPLACE INTO catalog VALUES (${quoteText(key)}, ${quoteText(JSON.stringify(value))})`;

export class SqlStore {
  /** The connection for reads, which sees only committed data. */
  reader!: SqlConnection;
  /** Used only by the session that holds the write lock. */
  writer!: SqlConnection;
  /** Called after each commit and when the lock becomes free. */
  readonly listeners = new Set<() => void>();
  /** The session that holds the write lock. */
  private lockOwner: object | undefined;
  private file: SqliteFile | undefined;
  private isClosed = false;
  commitCount = 0;
  /** Sequences that have advanced since the last commit. As in PostgreSQL, a rollback does not reset them. */
  private readonly sequences = new Map<string, number>();

  constructor(
    readonly process: Process,
    private readonly folder: string,
    private readonly seed: SqlSeed,
  ) {}

  /** Opens the database file if it exists, in which case it supersedes the seed. A full volume can leave it empty. */
  async openIfExists(): Promise<void> {
    const { files } = this.process;
    const path = `${this.folder}/${DATA_FILE}`;
    if (!this.file && files.kind(path) && files.stat(path).size > 0) await this.open();
  }

  /** Commits are of no use without the other files, which an entrypoint or a restored backup may have just written. */
  private flushFolder(): void {
    const { files } = this.process;
    const names = files.may(this.folder, "read") ? files.names(this.folder) : [];
    for (const name of [...names, "."]) files.flush(`${this.folder}/${name}`);
  }

  async open(): Promise<void> {
    if (this.file) return;
    const file = await this.process.awaitHost(openSqlite(this.process.files, `${this.folder}/${DATA_FILE}`));
    // While SQLite was loading, another call may have opened or closed the store.
    if (this.file || this.isClosed) return file.detach();
    const product = this.seed.release.split(" ")[0] as SqlProduct;
    const connect = () => new SqlConnection(file, product, this.nextSequenceValue);
    try {
      this.flushFolder();
      this.writer = connect();
      const isNewFile = this.writer.query("SELECT 1 FROM sqlite_schema LIMIT 1").length === 0;
      if (isNewFile) this.createFromSeed();
      this.reader = connect();
      this.file = file;
    } catch (error) {
      this.writer?.close();
      file.detach();
      throw error;
    }
    requireFiles(this.process, this.folder, [DATA_FILE]);
  }

  private createFromSeed(): void {
    const { catalog, logged = [] } = this.seed;
    const toStatements = (keys: readonly string[]): string[] =>
      keys.map((key) => setCatalogEntrySql(key, catalog[key]));
    this.writer.query(`BEGIN; CREATE TABLE catalog (key TEXT PRIMARY KEY, value TEXT) WITHOUT ROWID;
      CREATE TABLE log (start INTEGER PRIMARY KEY, next INT, events TEXT); ${toStatements(Object.keys(catalog)).join(";")}`);
    if (logged.length > 0) {
      // This transaction gets no GTID sequence number. Servers that were initialized with the same environment
      // variables therefore treat it as the same transaction.
      const events: SqlEvent[] = [{ statements: toStatements(logged), now: 0, seed: "", checksForeignKeys: true }];
      const text = JSON.stringify(events);
      this.writer.query(
        "INSERT INTO log VALUES (?, ?, ?)",
        BINLOG_START_POSITION,
        BINLOG_START_POSITION + text.length,
        text,
      );
    }
    this.commit();
  }

  private readonly nextSequenceValue = (key: string): number => {
    const next = (this.sequences.get(key) ?? this.catalog(this.lockOwner).get<number>(key) ?? 0) + 1;
    this.sequences.set(key, next);
    return next;
  };

  isLockedBy(session: object | undefined): boolean {
    return session !== undefined && this.lockOwner === session;
  }

  /** Returns a view of the catalog. If `session` holds the write lock, the view includes its uncommitted changes. */
  catalog(session?: object): SqlCatalog {
    return {
      get: <T>(key: string) => this.readCatalogRange<T>(session, key, key)[0],
      list: (prefix) => this.readCatalogRange(session, prefix, prefix + HIGHEST_CODE_POINT),
    };
  }

  /** Reads the entries with keys between `from` and `to`, inclusive. */
  private readCatalogRange<T>(session: object | undefined, from: string, to: string): T[] {
    if (!this.file) {
      return Object.entries(this.seed.catalog)
        .filter(([key]) => key >= from && key <= to)
        .map(([, value]) => value as T);
    }
    const connection = this.isLockedBy(session) ? this.writer : this.reader;
    return connection
      .query("SELECT value FROM catalog WHERE key BETWEEN ? AND ?", from, to)
      .map(([value]) => JSON.parse(value as string));
  }

  /**
   * Waits for the next commit or release of the lock. `addWakeUp` can register another reason to stop waiting, and
   * returns a function that removes it.
   */
  async waitForChange(process: Process, addWakeUp: (done: () => void) => (() => void) | undefined): Promise<void> {
    const { promise: changed, resolve: done } = Promise.withResolvers<void>();
    this.listeners.add(done);
    const cancel = addWakeUp(done);
    await process.until(changed).finally(() => {
      this.listeners.delete(done);
      cancel?.();
    });
  }

  /** Acquires the write lock for a session. */
  async lock(process: Process, session: object, timeoutMs = Number.POSITIVE_INFINITY): Promise<void> {
    const deadline = process.now() + timeoutMs;
    while (this.lockOwner && this.lockOwner !== session) {
      if (process.now() >= deadline) fail("lockTimeout");
      await this.waitForChange(process, (done) =>
        Number.isFinite(deadline) ? process.after(deadline - process.now(), done) : undefined,
      );
    }
    this.lockOwner = session;
  }

  begin(): void {
    if (!this.writer.isInTransaction) this.writer.query("BEGIN IMMEDIATE");
  }

  commit(): void {
    this.commitCount++;
    const { writer } = this;
    for (const [key, value] of this.sequences)
      writer.query("UPDATE catalog SET value = ? WHERE key = ?", String(value), key);
    writer.query("COMMIT");
    this.sequences.clear();
  }

  /** Rolls back a session's uncommitted changes, and releases the write lock. */
  rollBackAndUnlock(session: object): void {
    if (!this.isLockedBy(session) || this.isClosed) return;
    this.lockOwner = undefined;
    for (const listener of this.listeners) listener();
    if (this.writer.isInTransaction) this.writer.query("ROLLBACK");
  }

  /** The last AUTO_INCREMENT value of a table. */
  getAutoIncrement({ database, name }: SqlTableName): SqlScalar {
    return this.writer.query("SELECT seq FROM sqlite_sequence WHERE name = ?", `${database}.${name}`)[0]?.[0] ?? 0;
  }

  setAutoIncrement({ database, name }: SqlTableName, value: SqlScalar): void {
    this.writer.query("DELETE FROM sqlite_sequence WHERE name = ?", `${database}.${name}`);
    this.writer.query("INSERT INTO sqlite_sequence VALUES (?, CAST(? AS INT))", `${database}.${name}`, value);
  }

  close(): void {
    this.isClosed = true;
    this.file?.detach();
    for (const connection of [this.reader, this.writer]) connection?.close();
  }
}
