/**
 * The folder for the files of real pods that end with mockube: writable layers, generated volumes, and all data of forks
 * and of a cluster in memory.
 */
import os from "node:os";
import path from "node:path";
import { UserError } from "../../host/user-error.js";
import { type FolderHolder, startFolderHolder } from "../common/holder.js";
import HOLD_FOLDER from "./hold-work-folder.sh" with { type: "text" };
import type { ImageHost } from "./host.js";
import { WORK_FOLDER_PREFIX } from "./names.js";

export class WorkFolder {
  private holder: FolderHolder | undefined;
  private opening: Promise<string> | undefined;
  private lastId = 0;

  constructor(
    private readonly host: ImageHost,
    private readonly stateFolder: string | undefined,
  ) {}

  /** Resolves to the folder's path. After a failure, as on a full disk, the next call tries again. */
  open(): Promise<string> {
    this.opening ??= this.create().catch((error: unknown) => {
      this.opening = undefined;
      throw error;
    });
    return this.opening;
  }

  private async create(): Promise<string> {
    const cache = path.join(process.env.XDG_CACHE_HOME || path.join(os.homedir(), ".cache"), "mockube-pods");
    const problems: string[] = [];
    for (const parent of new Set([this.stateFolder ?? os.tmpdir(), os.tmpdir(), "/var/tmp", cache])) {
      try {
        this.holder = await startFolderHolder(
          ["sh", "-c", HOLD_FOLDER, path.resolve(parent), WORK_FOLDER_PREFIX],
          this.host,
        );
        return this.holder.folder;
      } catch (error) {
        problems.push(`${parent} (${(error as Error).message})`);
      }
    }
    throw new UserError(
      `no folder can hold the files of real containers: ${problems.join(", ")}. Set TMPDIR to a folder with free space that is not on overlayfs or NFS, and is not mounted noexec`,
    );
  }

  /** Returns an unused path for the data of a cluster or fork. Undefined unless the folder is open. */
  reservePath(): string | undefined {
    return this.holder && path.join(this.holder.folder, `cluster-${++this.lastId}`);
  }

  async close(): Promise<void> {
    await this.holder?.close();
  }
}
