/**
 * The append-only file, with every change. Since Redis 7 it is a folder with a base file and a file of later changes.
 * Source: aof.c.
 */
import type { Handle, ProcessFiles } from "../../files/files.js";

/** The file is rewritten when it exceeds this size. Source: auto-aof-rewrite-min-size. */
const REWRITE_THRESHOLD = 64 * 1024 * 1024;

interface AppendOnlyPath {
  /** The `appenddirname` setting, such as `appendonlydir`. Undefined before Redis 7. */
  readonly folder?: string;
  /** The `appendfilename` setting, such as `appendonly.aof`. */
  readonly name: string;
}

export class AppendOnlyFile {
  private handle: Handle | undefined;
  private sequence = 1;
  private size = 0;

  constructor(
    private readonly files: ProcessFiles,
    private readonly place: AppendOnlyPath,
  ) {}

  private pathWithSuffix(end: string): string {
    const { folder, name } = this.place;
    return folder ? `${folder}/${name}${end}` : name;
  }

  private get basePath(): string {
    return this.pathWithSuffix(`.${this.sequence}.base.rdb`);
  }
  private get incrementalPath(): string {
    return this.pathWithSuffix(`.${this.sequence}.incr.aof`);
  }

  get isOpen(): boolean {
    return this.handle !== undefined;
  }

  get needsRewrite(): boolean {
    return this.size > REWRITE_THRESHOLD;
  }

  /**
   * Reads the base snapshot followed by the logged commands. Returns undefined if there is no AOF. Throws SystemError.
   */
  read(): string | undefined {
    const { files } = this;
    const index = this.pathWithSuffix(this.place.folder ? ".manifest" : "");
    if (files.kind(index) !== "file") return undefined;
    const text = Buffer.from(files.read(index)).toString("latin1");
    if (!this.place.folder) return text;
    this.sequence = Number(/ seq (\d+) type b/.exec(text)?.[1] ?? 1);
    const parts = [this.basePath, this.incrementalPath].filter((path) => files.kind(path) === "file");
    return parts.map((path) => Buffer.from(files.read(path)).toString("latin1")).join("");
  }

  open(): void {
    this.handle = this.files.open(this.place.folder ? this.incrementalPath : this.pathWithSuffix(""), {
      write: true,
      append: true,
      create: true,
      mode: 0o644,
    });
    this.size = this.handle.stat().size;
  }

  /**
   * Rewrites the AOF with this snapshot as its base: a separate file since Redis 7, a preamble before. Returns the
   * names of new files.
   */
  rewrite(data: string): readonly string[] {
    const { files, place } = this;
    const bytes = Buffer.from(data, "latin1");
    const old = this.isOpen ? [this.basePath, this.incrementalPath] : [];
    this.close();
    if (!place.folder) {
      files.write(this.pathWithSuffix(""), bytes);
      this.open();
      return [place.name];
    }
    if (files.kind(place.folder) === undefined) files.makeFolder(place.folder, 0o755);
    if (old.length > 0) this.sequence++;
    files.write(this.basePath, bytes);
    this.open();
    const [basePath, incrementalPath] = [this.basePath, this.incrementalPath].map((path) =>
      path.slice(path.lastIndexOf("/") + 1),
    );
    files.write(
      this.pathWithSuffix(".manifest"),
      `file ${basePath} seq ${this.sequence} type b\nfile ${incrementalPath} seq ${this.sequence} type i\n`,
    );
    for (const path of old) if (files.kind(path)) files.remove(path);
    return [basePath, incrementalPath];
  }

  add(text: string): void {
    this.handle?.write(Buffer.from(text, "latin1"));
    this.size += text.length;
  }

  close(): void {
    this.handle?.close();
    this.handle = undefined;
  }
}
