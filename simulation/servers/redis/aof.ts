/**
 * Redis's append-only file (AOF), which logs every change. Since Redis 7, it is a folder that holds a base snapshot and
 * a file of later changes. Source: aof.c.
 */

import { posix } from "node:path";
import type { Handle } from "../../files/files.js";
import type { Process } from "../../kernel/program.js";
import { appendRecord, listFiles, replaceFile } from "../../lib/io/write.js";
import { encode } from "./protocol.js";

interface AppendOnlyPath {
  /** The `appenddirname` setting, such as `appendonlydir`. Undefined before Redis 7. */
  readonly folder?: string;
  /** The `appendfilename` setting, such as `appendonly.aof`. */
  readonly name: string;
}

const formatManifest = (base: string, incremental: string, sequence: number): string =>
  `file ${base} seq ${sequence} type b\nfile ${incremental} seq ${sequence} type i\n`;

/**
 * Ends the manifest of a migrated AOF. mockube 2.0.0 wrote it without this comment, and before the incremental file, so a
 * crash could leave that file missing.
 */
const COMPLETE_MARK = "# all files exist\n";

export class AppendOnlyFile {
  private handle: Handle | undefined;
  /** The sequence number in the names of the current base and incremental files, or 0 before any exist. */
  private sequence = 0;
  /** Whether the base is the single file of an older Redis, which keeps its name in the folder. */
  private hasMigratedBase = false;
  /** Changes that are queued, or that a failed write left behind. */
  private unwritten = "";
  private size = 0;
  private baseFileSize = 0;
  /** The database of the last SELECT since the file was opened. */
  private db: number | undefined;

  constructor(
    private readonly process: Process,
    private readonly location: AppendOnlyPath,
  ) {}

  private pathWithSuffix(suffix: string): string {
    const { folder, name } = this.location;
    return folder ? `${folder}/${name}${suffix}` : name;
  }

  /** Before Redis 7, both paths name the same file. */
  private dataPaths(sequence = this.sequence): [base: string, incremental: string] {
    const baseSuffix = this.hasMigratedBase && sequence === this.sequence ? "" : `.${sequence}.base.rdb`;
    return [this.pathWithSuffix(baseSuffix), this.pathWithSuffix(`.${sequence}.incr.aof`)];
  }

  get isOpen(): boolean {
    return this.handle !== undefined;
  }

  /** The size of the base snapshot and of the changes after it. */
  get totalSize(): number {
    return this.baseFileSize + this.size;
  }

  /**
   * Moves the single file of a Redis before 7 into the folder, and returns whether there was one. The manifest comes
   * first, so that the next start finishes an interrupted move. Throws SystemError. Source: aofUpgradePrepare.
   */
  migrate(): boolean {
    const { process, location } = this;
    const { files } = process;
    const { folder, name } = location;
    if (!folder || files.kind(name) !== "file") return false;
    const basePath = this.pathWithSuffix("");
    if (this.readManifest() !== undefined && (!this.hasMigratedBase || files.kind(basePath))) return false;
    if (!files.kind(folder)) files.makeFolder(folder, 0o755);
    files.write(this.pathWithSuffix(".1.incr.aof"), "", { append: true, mode: 0o644 });
    const manifest = formatManifest(name, `${name}.1.incr.aof`, 1) + COMPLETE_MARK;
    replaceFile(process, this.pathWithSuffix(".manifest"), manifest);
    files.rename(name, basePath);
    files.flush(folder);
    return true;
  }

  /** Lists the files in the order in which they are loaded. Returns undefined if there is no AOF. Throws SystemError. */
  findFiles(): string[] | undefined {
    const { files } = this.process;
    if (this.location.folder && this.readManifest() === undefined) return undefined;
    const paths = [...new Set(this.dataPaths())].filter((path) => files.kind(path) === "file");
    return this.location.folder || paths.length > 0 ? paths : undefined;
  }

  /** Returns the name of a file that the manifest lists, but that is gone. Throws SystemError. */
  findLostFile(): string | undefined {
    const { folder } = this.location;
    const manifest = folder && this.readManifest();
    if (!manifest) return undefined;
    const listed = [...manifest.matchAll(/^file (.+) seq \d+ type [bi]/gm)].map(([, name]) => name);
    const required = this.hasMigratedBase && !manifest.endsWith(COMPLETE_MARK) ? listed.slice(0, 1) : listed;
    return required.find((name) => this.process.files.kind(`${folder}/${name}`) !== "file");
  }

  /** Lists the base and incremental files in the folder, whether or not a manifest names them. */
  listDataFiles(): string[] {
    const { folder } = this.location;
    const prefix = this.pathWithSuffix("");
    return (folder ? listFiles(this.process.files, folder) : []).filter(
      (path) => path.startsWith(prefix) && /^(?:\.\d+\.(?:base|incr)\.(?:rdb|aof))?$/.test(path.slice(prefix.length)),
    );
  }

  /** Returns the manifest if there is one, and takes the sequence number from it. */
  private readManifest(): string | undefined {
    const { files } = this.process;
    const path = this.pathWithSuffix(".manifest");
    if (files.kind(path) !== "file") return undefined;
    // The manifest lists the base file as `file NAME seq N type b`.
    const manifest = Buffer.from(files.read(path)).toString();
    this.sequence = Number(/ seq (\d+) type b/.exec(manifest)?.[1] ?? 1);
    this.hasMigratedBase = manifest.startsWith(`file ${this.location.name} seq `);
    return manifest;
  }

  /** A server that started without its AOF may find an earlier one. Files that have lost their manifest must survive. */
  private findNextSequence(): number {
    if (!this.location.folder || this.sequence > 0 || this.readManifest() !== undefined) return this.sequence + 1;
    const used = this.listDataFiles().map((path) => Number(/\.(\d+)\.\w+\.\w+$/.exec(path)?.[1] ?? 1));
    return used.reduce((a, b) => Math.max(a, b), 0) + 1;
  }

  /** The start of the message with which Redis exits if it cannot open the AOF. */
  describeOpenFailure(): string {
    const { folder } = this.location;
    if (!folder) return "Can't open the append-only file";
    if (!this.process.files.kind(folder)) return `Can't open or create append-only dir ${folder}`;
    const [, incremental] = this.dataPaths(this.sequence || 1);
    return `Can't open the append-only file ${posix.basename(incremental)}`;
  }

  /** Opens the file for appending, and cuts off `incompleteLength` bytes of a partial last command. */
  open(incompleteLength = 0): void {
    const { files } = this.process;
    const [base, path] = this.dataPaths();
    this.close();
    this.baseFileSize = base !== path && files.kind(base) ? files.stat(base).size : 0;
    this.handle = files.open(path, { write: true, append: true, create: true, mode: 0o644 });
    this.size = this.handle.stat().size;
    if (incompleteLength === 0) return;
    // Right after a migration, the last command is in the base.
    if (this.size === 0) this.truncateBase(base, this.baseFileSize - incompleteLength);
    else {
      this.size -= incompleteLength;
      this.handle.truncate(this.size);
    }
  }

  private truncateBase(path: string, size: number): void {
    const base = this.process.files.open(path, { write: true });
    try {
      base.truncate(size);
      this.baseFileSize = size;
    } finally {
      base.close();
    }
  }

  /**
   * Replaces the AOF with one that starts from the snapshot `data`, and returns the names of the new files. The
   * snapshot is a separate file since Redis 7, and the start of the single file before. If a write fails, the old files
   * stay in use.
   */
  rewrite(data: string): readonly string[] {
    const { process, location } = this;
    const { files } = process;
    const sequence = this.findNextSequence();
    const [basePath, incrementalPath] = this.dataPaths(sequence);
    if (location.folder && !files.kind(location.folder)) files.makeFolder(location.folder, 0o755);
    replaceFile(process, basePath, Buffer.from(data, "latin1"));
    if (!location.folder) {
      this.open();
      return [location.name];
    }

    files.write(incrementalPath, "");
    const baseName = posix.basename(basePath);
    const incrementalName = posix.basename(incrementalPath);
    replaceFile(process, this.pathWithSuffix(".manifest"), formatManifest(baseName, incrementalName, sequence));

    const oldPaths = this.dataPaths();
    this.sequence = sequence;
    this.hasMigratedBase = false;
    this.open();
    for (const path of oldPaths) if (files.kind(path)) files.remove(path);
    return [baseName, incrementalName];
  }

  /** Queues a change for the next `flush`, if the file is open. */
  add(db: number, words: readonly string[]): void {
    if (!this.handle) return;
    this.unwritten += (db === this.db ? "" : encode(["SELECT", String(db)])) + encode(words);
    this.db = db;
  }

  /** Throws SystemError. */
  flush(): void {
    if (!this.handle || this.unwritten === "") return;
    appendRecord(this.handle, Buffer.from(this.unwritten, "latin1"));
    this.size += this.unwritten.length;
    this.unwritten = "";
  }

  close(): void {
    this.db = undefined;
    this.unwritten = "";
    this.handle?.close();
    this.handle = undefined;
  }
}
