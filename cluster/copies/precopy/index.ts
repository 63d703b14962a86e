/**
 * Copies large volumes in the background, before the instant that a fork or snapshot captures. That instant is still
 * one turn of the event loop: it takes over whatever has kept its ctime, and copies the rest. So simulated programs,
 * the kubelets and the provisioners need not stop, and a precopy that fails only costs time.
 */
import { chmodSync, mkdirSync, realpathSync, renameSync, statSync, unlinkSync } from "node:fs";
import path from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { Logger } from "../../../client/component/types.js";
import { hasFiles } from "../../../client/helpers/disk-folders.js";
import { hasDiskRoom, noSpaceError } from "../../../client/helpers/disk-headroom.js";
import { removeTree, removeTreeSync } from "../../../client/helpers/remove-tree.js";
import type { ReuseCopy } from "../../../controllers/volume/provisioner/copy-tree.js";
import { planReuse } from "./reuse.js";
import { copyInBackground, findChanges, measureTree, type TreeSize } from "./tools.js";

const VOLUME_FOLDERS = ["nodes", "pods", "volumes"];
/** Below both, a synchronous copy takes no longer than starting the commands. */
const MIN_SIZE: TreeSize = { entries: 200, bytes: 8 * 1024 * 1024 };
const HEADROOM_POLL_MS = 20;
/** Linux takes file times from a clock with at least 100 ticks a second. Some file systems keep only even seconds. */
const TICK_MS = { fine: 25, coarse: 2100 };

export interface LargeFolder extends TreeSize {
  /** Its name in the state folder. */
  readonly part: string;
  readonly source: string;
}

const reportFailure = (log: Logger, error: unknown): void =>
  log.warn({ error: String(error) }, "volumes cannot be copied in the background, so the API waits for the copy");

/** Lists the folders that are worth a precopy. */
export async function findLargeFolders(stateFolder: string, log: Logger): Promise<LargeFolder[]> {
  const measuring = VOLUME_FOLDERS.filter((part) => hasFiles(path.join(stateFolder, part))).map(async (part) => {
    const source = realpathSync(path.join(stateFolder, part));
    return { part, source, ...(await measureTree(source, log)) };
  });
  try {
    return (await Promise.all(measuring)).filter(
      ({ entries, bytes }) => entries >= MIN_SIZE.entries || bytes >= MIN_SIZE.bytes,
    );
  } catch (error) {
    reportFailure(log, error);
    return [];
  }
}

/** Returns a time of the folder's file system that any later change exceeds. It needs no free space. */
async function markTime(folder: string): Promise<bigint> {
  chmodSync(folder, statSync(folder).mode);
  const { ctimeNs } = statSync(folder, { bigint: true });
  await delay(ctimeNs % 1_000_000_000n === 0n ? TICK_MS.coarse : TICK_MS.fine);
  return ctimeNs;
}

function succeeds(operation: () => void): boolean {
  try {
    operation();
    return true;
  } catch {
    return false;
  }
}

export class Precopy {
  private readonly copies = new Map<string, { readonly source: string; readonly sinceNs: bigint }>();

  /** `folder` must be on the file system of the final copy. The caller removes it. */
  constructor(
    private readonly folder: string,
    private readonly log: Logger,
  ) {}

  /** Real processes must be paused from now until the final copy, because a write to mapped memory may keep the ctime. */
  async add({ part, source, bytes, entries }: LargeFolder, signal: AbortSignal): Promise<void> {
    const target = path.join(this.folder, part);
    // Other writers may use the room up meanwhile.
    const diskFull = new AbortController();
    const timer = setInterval(() => {
      if (!hasDiskRoom(this.folder, 1)) diskFull.abort(noSpaceError(target));
    }, HEADROOM_POLL_MS);
    try {
      mkdirSync(this.folder, { recursive: true });
      if (!hasDiskRoom(this.folder, bytes, entries)) throw noSpaceError(target);
      const sinceNs = await markTime(source);
      await copyInBackground(source, target, this.log, AbortSignal.any([signal, diskFull.signal]));
      this.copies.set(part, { source, sinceNs });
    } catch (error) {
      signal.throwIfAborted();
      reportFailure(this.log, error);
      await removeTree(target);
    } finally {
      clearInterval(timer);
    }
  }

  /** Returns what lets `copyTree` take over the unchanged files of a folder. It is valid only in this turn. */
  reuse(part: string): ReuseCopy | undefined {
    const copy = this.copies.get(part);
    if (!copy) return undefined;
    const root = path.join(this.folder, part);
    try {
      const isExact = planReuse(findChanges(copy.source, copy.sinceNs, this.log));
      return (entry, to) => {
        const copied = Buffer.concat([Buffer.from(root), Buffer.from(entry, "latin1")]);
        if (isExact(entry)) return succeeds(() => renameSync(copied, to));
        // An outdated file makes room for its new copy, and an outdated link is gone before a path can lead through it.
        // Folders stay, because unlink refuses them.
        succeeds(() => unlinkSync(copied));
        return false;
      };
    } catch (error) {
      reportFailure(this.log, error);
      removeTreeSync(root);
      return undefined;
    }
  }
}
