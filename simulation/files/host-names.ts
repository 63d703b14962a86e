/**
 * Lets pods use any Linux file name on any host. A file is stored under its original name if the host allows it, so
 * that users can find it. Otherwise, as for `X` next to `x` on macOS, the name is escaped.
 */
import { readdirSync, type Stats } from "node:fs";
import { basename, dirname, join } from "node:path";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import type { HostFileSystem, HostNameRules } from "./host.js";
import { escapeName, isPortableName, isWindowsName, unescapeName } from "./stored-name.js";

/** The path on the host where a file is, or where it would be created. */
export interface HostEntry {
  readonly hostPath: string;
  readonly stats?: Stats;
}

const STRICTEST_RULES: HostNameRules = { hasAliases: true, changesNames: true };
const MAX_NAME_BYTES = 255;
/** How long a directory listing is cached. It must expire, because users may rename files on the host. */
const LISTING_TTL_MS = 1000;

export const fitsHostNameLimit = ({ hostPath }: HostEntry): boolean =>
  Buffer.byteLength(basename(hostPath)) <= MAX_NAME_BYTES;

export class HostFileNames {
  private cachedRules: HostNameRules | undefined;
  /**
   * Cached directory listings, by folder. They are the only way to learn a file's exact name, because the host may also
   * find the file under an alias, such as a name in another case.
   */
  private readonly listings = new Map<string, Set<string>>();
  private listingsExpireAt = 0;

  /** `root` is the folder that contains all the files. */
  constructor(
    readonly host: HostFileSystem,
    private readonly root: string,
  ) {}

  /** Looks up a file name in a host folder by exact match, ignoring aliases such as another case. */
  lookUp(folder: string, name: string): HostEntry {
    const hostPath = join(folder, name);
    const canUseOriginalName = this.canUseOriginalName(name);
    const stats = canUseOriginalName ? this.host.lstat(hostPath) : undefined;
    if (stats && this.isListed(hostPath)) return { hostPath, stats };

    const escaped = this.lookUpEscaped(folder, name);
    if (escaped.stats) return escaped;
    // The host found a file, but the cached listing does not have this exact name. List the folder again in case the
    // cache is stale. If the name is still absent, it is an alias of another file and must be escaped.
    if (stats) return this.isInFreshListing(hostPath) ? { hostPath, stats } : escaped;

    // The file does not exist. It would be created under its original name, unless the host might change that name.
    if (!canUseOriginalName) return escaped;
    const mayBeChanged = !isPortableName(name) && this.rules.changesNames;
    return mayBeChanged ? escaped : { hostPath };
  }

  /** Maps a pod's path, relative to `folder`, to a host path. The file need not exist, and links are not followed. */
  toHostPath(folder: string, podPath: string): string {
    let hostPath = folder;
    let isFolder = true;
    for (const name of podPath.split("/").filter((segment) => segment !== "")) {
      const child: HostEntry | undefined = isFolder ? this.tryLookUp(hostPath, name) : undefined;
      hostPath = child?.hostPath ?? join(hostPath, this.canUseOriginalName(name) ? name : escapeName(name));
      isFolder = child?.stats?.isDirectory() === true;
    }
    return hostPath;
  }

  /** Lists a host folder, using the unescaped names that pods see. */
  list(folder: string): readonly string[] {
    const names = readdirSync(folder, { withFileTypes: true })
      .filter((entry) => entry.isFile() || entry.isDirectory() || entry.isSymbolicLink())
      .filter((entry) => this.isAllowedOnHost(entry.name))
      .map((entry) => unescapeName(entry.name));
    return [...new Set(names)];
  }

  /** Updates the cached listing after a file was created. */
  markAdded(hostPath: string): void {
    this.listings.get(dirname(hostPath))?.add(basename(hostPath));
  }

  /** Updates the cached listing after a file was removed. */
  markRemoved(hostPath: string): void {
    this.listings.get(dirname(hostPath))?.delete(basename(hostPath));
  }

  /** Clears the cached listings. Call it after a folder was moved or replaced. */
  clearListings(): void {
    this.listings.clear();
  }

  private get rules(): HostNameRules {
    this.cachedRules ??= this.host.nameRules(this.root);
    return this.cachedRules ?? STRICTEST_RULES;
  }

  private isAllowedOnHost(name: string): boolean {
    return name !== this.host.metadataFile && (!this.host.isWindows || isWindowsName(name));
  }

  private canUseOriginalName(name: string): boolean {
    // A name that looks like an escaped name must itself be escaped.
    return this.isAllowedOnHost(name) && unescapeName(name) === name;
  }

  private tryLookUp(folder: string, name: string): HostEntry | undefined {
    // An error occurs again, and is reported, when the file is accessed.
    return unlessThrows(() => this.lookUp(folder, name));
  }

  private lookUpEscaped(folder: string, name: string): HostEntry {
    const hostPath = join(folder, escapeName(name));
    try {
      const stats = fitsHostNameLimit({ hostPath }) ? this.host.lstat(hostPath) : undefined;
      return stats && (this.isListed(hostPath) || this.isInFreshListing(hostPath)) ? { hostPath, stats } : { hostPath };
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "ENAMETOOLONG") return { hostPath };
      throw error;
    }
  }

  /** Whether an existing path is spelled exactly as in its folder's listing, which may come from the cache. */
  private isListed(hostPath: string): boolean {
    if (!this.rules.hasAliases) return true;
    if (performance.now() > this.listingsExpireAt) {
      this.clearListings();
      this.listingsExpireAt = performance.now() + LISTING_TTL_MS;
    }
    return this.listings.get(dirname(hostPath))?.has(basename(hostPath)) ?? this.isInFreshListing(hostPath);
  }

  /** Like `isListed`, but reads the folder again and caches the new listing. */
  private isInFreshListing(hostPath: string): boolean {
    const names = new Set(readdirSync(dirname(hostPath)));
    this.listings.set(dirname(hostPath), names);
    // The round trip through Buffer turns an unpaired surrogate into U+FFFD, as Node's file system calls do.
    return names.has(Buffer.from(basename(hostPath)).toString());
  }
}
