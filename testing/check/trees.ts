/**
 * Reads the files of a revision: those of the working tree, of an older copy, of an archive or of a Git commit. All use the
 * absolute paths of the working tree.
 */
import { existsSync, lstatSync, readdirSync, readFileSync, readlinkSync } from "node:fs";
import { mkdir, writeFile } from "node:fs/promises";
import path from "node:path";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import { readLfsPointer } from "./lfs-pointer.js";
import { assertFileSize } from "./limits.js";
import { NoVerdictError } from "./types.js";

export type EntryType = "file" | "folder" | "link";

export type FileFilter = (file: string, isFolder: boolean) => boolean;

export interface TreeReader {
  typeOf(file: string): EntryType | undefined;
  namesIn(folder: string): string[];
  /** The content of a link is its target. */
  read(files: readonly string[]): Promise<Buffer[]>;
  /** A commit and an archive lack this. */
  placeOnDisk?(file: string): string;
  /** Only a commit has this. */
  objectIdOf?(file: string): string | undefined;
  /** Whether the command of `--prepare` has written the file. */
  isPrepared?(file: string): boolean;
}

export interface CommitReader extends TreeReader {
  /** `checkSize` replaces the usual limit for a file. */
  read(files: readonly string[], checkSize?: (name: string, bytes: number) => void): Promise<Buffer[]>;
  isExecutable(file: string): boolean;
}

/** What a temporary copy of a revision is made from. A commit has the paths of the working tree. */
export interface RevisionSource {
  /** The folder to copy. Undefined if each choice would include a home folder. */
  readonly top: string | undefined;
  /** The folder that is copied for the new revision. */
  readonly workingTop: string | undefined;
  /** A path of the working tree, and the place at which this revision has it. */
  readonly base: string;
  readonly place: string;
  /** Without it, the files are on the disk. */
  readonly commit?: CommitReader;
  /** Reads a file on the disk with the line ends that a commit would give it. */
  readonly asCommitted?: TreeReader;
}

/** Linux has the same limit. */
const MAX_LINKS = 40;
const MAX_FILES = 50_000;
/** Other files, such as a chart's logo, can stay pointers of Git LFS. */
const NEEDED_FILE = /\.(tgz|tar\.gz|ya?ml)$/i;

export const isBelow = (file: string, folder: string): boolean =>
  !/^\.\.(?:[/\\]|$)/.test(path.relative(folder, file)) && path.parse(file).root === path.parse(folder).root;

/** The path as reports show it. */
export const shown = (file: string): string => path.relative(".", file).replaceAll(path.sep, "/") || ".";

export function findRepository(file: string): string | undefined {
  if (existsSync(path.join(file, ".git"))) return file;
  return path.dirname(file) === file ? undefined : findRepository(path.dirname(file));
}

/** `locate` gives the place on disk for a path of the working tree. */
export function readFolders(locate = (file: string) => file): TreeReader {
  function typeOf(file: string): EntryType | undefined {
    const stats = unlessThrows(() => lstatSync(locate(file)));
    if (stats?.isSymbolicLink()) return "link";
    if (stats?.isDirectory()) return "folder";
    return stats?.isFile() ? "file" : undefined;
  }
  function read(file: string): Buffer {
    if (typeOf(file) === "link") return readlinkSync(locate(file), "buffer");
    assertFileSize(shown(locate(file)), lstatSync(locate(file)).size);
    const content = readFileSync(locate(file));
    if (NEEDED_FILE.test(file) && readLfsPointer(content))
      throw new NoVerdictError(`Git LFS has not downloaded ${shown(locate(file))}\nRun git lfs pull first`);
    return content;
  }
  return {
    typeOf,
    namesIn: (folder) => readdirSync(locate(folder)),
    read: async (files) => files.map(read),
    placeOnDisk: locate,
  };
}

/** Follows only the links that stay inside `boundary`, because a stranger's link could put any file into a report. */
export class RevisionTree {
  /** The links that lead outside, or nowhere. */
  readonly skippedLinks = new Set<string>();

  constructor(
    private readonly reader: TreeReader,
    readonly boundary: string,
    /** Undefined if no command can run in the revision, as in a packed chart. */
    readonly source?: RevisionSource,
  ) {}

  /** Returns a tree with the same boundary, whose reader wraps this one's. */
  withReader = (wrap: (reader: TreeReader) => TreeReader): RevisionTree =>
    new RevisionTree(wrap(this.reader), this.boundary);

  isPrepared = (file: string): boolean => this.reader.isPrepared?.(file) ?? false;

  /** Returns the path without links. */
  private async resolve(file: string, linksLeft = MAX_LINKS): Promise<string | undefined> {
    if (file === this.boundary || !isBelow(file, this.boundary)) return file;
    const parent = await this.resolve(path.dirname(file), linksLeft);
    const entry = parent && path.join(parent, path.basename(file));
    if (!entry || this.reader.typeOf(entry) !== "link") return entry;
    const target = path.resolve(parent, String(await this.reader.read([entry])));
    const real = linksLeft > 0 && isBelow(target, this.boundary) && (await this.resolve(target, linksLeft - 1));
    if (real && this.reader.typeOf(real)) return real;
    this.skippedLinks.add(entry);
    return undefined;
  }

  async typeOf(file: string): Promise<EntryType | undefined> {
    const real = await this.resolve(file);
    return real === undefined ? undefined : this.reader.typeOf(real);
  }

  placeOnDisk = (file: string): string | undefined => this.reader.placeOnDisk?.(file);

  async objectIdOf(file: string): Promise<string | undefined> {
    return this.reader.objectIdOf?.((await this.resolve(file)) ?? file);
  }

  /** Outside a repository, no boundary is known, so a base such as `../base` may be anywhere. */
  mayRead = (file: string): boolean => isBelow(file, this.boundary) || findRepository(this.boundary) === undefined;

  contains = async (file: string): Promise<boolean> => this.mayRead(file) && (await this.typeOf(file)) !== undefined;

  /** Lists the files at or below a path. It skips the files and folders that `isLeftOut` selects. */
  async listFiles(root: string, isLeftOut: FileFilter = () => false, maxFiles = MAX_FILES): Promise<string[]> {
    const files: string[] = [];
    const visit = async (file: string, ancestors: readonly string[]): Promise<void> => {
      const real = await this.resolve(file);
      if (!real || ancestors.includes(real)) return;
      const type = this.reader.typeOf(real);
      if (file !== root && isLeftOut(file, type === "folder")) return;
      if (type === "file") files.push(file);
      if (files.length > maxFiles)
        throw new NoVerdictError(`${shown(root)} has more than ${maxFiles} files: name the folders with the manifests`);
      for (const name of type === "folder" ? this.reader.namesIn(real).sort() : [])
        if (name !== "node_modules" && name !== ".git") await visit(path.join(file, name), [...ancestors, real]);
    };
    await visit(root, []);
    return files;
  }

  async read(files: readonly string[]): Promise<Buffer[]> {
    return this.reader.read(await Promise.all(files.map(async (file) => (await this.resolve(file)) ?? file)));
  }

  /** Copies a file or a folder to `target`, with the contents of links. */
  async copy(root: string, target: string, isLeftOut?: FileFilter): Promise<void> {
    const files = await this.listFiles(root, isLeftOut);
    for (const [i, content] of (await this.read(files)).entries()) {
      const copy = path.join(target, path.relative(root, files[i]));
      await mkdir(path.dirname(copy), { recursive: true });
      await writeFile(copy, content);
    }
  }
}

/** For a file that can be read only once. */
export function treeOfFile(file: string, content: Buffer): RevisionTree {
  const reader: TreeReader = {
    typeOf: (other) => (other === file ? "file" : undefined),
    namesIn: () => [],
    read: async (files) => files.map(() => content),
  };
  return new RevisionTree(reader, file);
}
