/**
 * Lets pods use any Linux file name on any host. A file is stored under its original name if the host allows it, so
 * that users can find it. Otherwise, as for `X` next to `x` on macOS, the name is escaped.
 */
import { readdirSync, type Stats } from "node:fs";
import { basename, dirname, join } from "node:path";
import type { HostFileSystem, HostNameRules } from "./host.js";
import { escapeName, isPortableName, isWindowsName, unescapeName } from "./stored-name.js";

/** The path on the host where a file is, or where it would be created. */
export interface HostEntry {
  readonly at: string;
  readonly stats?: Stats;
}

const STRICTEST: HostNameRules = { hasAliases: true, changesNames: true };
const MAX_NAME_BYTES = 255;
/** How long a directory listing is cached. It must expire, because users may rename files on the host. */
const LISTING_MS = 1000;

export const fitsHost = ({ at }: HostEntry): boolean => Buffer.byteLength(basename(at)) <= MAX_NAME_BYTES;

export class HostNames {
  private cachedRules: HostNameRules | undefined;
  /** Cached directory listings. Only a listing distinguishes a file's real name from an alias. */
  private readonly listings = new Map<string, Set<string>>();
  private expires = 0;

  /** `root` is the folder that contains all the files. */
  constructor(
    readonly host: HostFileSystem,
    private readonly root: string,
  ) {}

  /** Looks up a file name in a host folder by exact match, ignoring aliases such as another case. */
  entry(folder: string, name: string): HostEntry {
    const at = join(folder, name);
    const isAllowed = this.isAllowed(name) && unescapeName(name) === name;
    const stats = isAllowed ? this.host.lstat(at) : undefined;
    if (stats && this.isListed(at)) return { at, stats };
    const escaped = this.escapedEntry(folder, name);
    if (escaped.stats) return escaped;
    if (stats) return this.isListedNow(at) ? { at, stats } : escaped;
    return isAllowed && (isPortableName(name) || !this.rules.changesNames) ? { at } : escaped;
  }

  /** Maps a pod's path, relative to `folder`, to a host path. The file need not exist, and links are not followed. */
  path(folder: string, path: string): string {
    let [at, isFolder] = [folder, true];
    for (const name of path.split("/").filter((word) => word !== "")) {
      const found: HostEntry | undefined = isFolder ? this.tryEntry(at, name) : undefined;
      at = found?.at ?? join(at, this.isAllowed(name) && unescapeName(name) === name ? name : escapeName(name));
      isFolder = found?.stats?.isDirectory() === true;
    }
    return at;
  }

  /** Lists a host folder, using the unescaped names that pods see. */
  list(folder: string): readonly string[] {
    const names = readdirSync(folder, { withFileTypes: true })
      .filter(
        (entry) => (entry.isFile() || entry.isDirectory() || entry.isSymbolicLink()) && this.isAllowed(entry.name),
      )
      .map((entry) => unescapeName(entry.name));
    return [...new Set(names)];
  }

  added(at: string): void {
    this.listings.get(dirname(at))?.add(basename(at));
  }

  removed(at: string): void {
    this.listings.get(dirname(at))?.delete(basename(at));
  }

  /** Clears the cached listings. Call it after a folder was moved or replaced. */
  clearListings(): void {
    this.listings.clear();
  }

  private get rules(): HostNameRules {
    this.cachedRules ??= this.host.nameRules(this.root);
    return this.cachedRules ?? STRICTEST;
  }

  private isAllowed(name: string): boolean {
    return !this.host.isWindows || isWindowsName(name);
  }

  private tryEntry(folder: string, name: string): HostEntry | undefined {
    try {
      return this.entry(folder, name);
    } catch {
      // the error is reported when the file is used
      return undefined;
    }
  }

  private escapedEntry(folder: string, name: string): HostEntry {
    const at = join(folder, escapeName(name));
    try {
      const stats = fitsHost({ at }) ? this.host.lstat(at) : undefined;
      return stats && (this.isListed(at) || this.isListedNow(at)) ? { at, stats } : { at };
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "ENAMETOOLONG") return { at };
      throw error;
    }
  }

  private isListed(at: string): boolean {
    if (!this.rules.hasAliases) return true;
    if (performance.now() > this.expires) {
      this.clearListings();
      this.expires = performance.now() + LISTING_MS;
    }
    return this.listings.get(dirname(at))?.has(basename(at)) ?? this.isListedNow(at);
  }

  private isListedNow(at: string): boolean {
    const names = new Set(readdirSync(dirname(at)));
    this.listings.set(dirname(at), names);
    // The round trip through Buffer turns an unpaired surrogate into U+FFFD, as Node's file system calls do.
    return names.has(Buffer.from(basename(at)).toString());
  }
}
