/**
 * Copies folders to which real processes have written. Most of the work is a precopy in the background. The instant that
 * the copy shows is still one turn of the event loop: it takes over whatever has kept its ctime, and copies the rest. So
 * simulated programs, the kubelets and the provisioners need not stop, and a precopy that fails only costs time.
 */
import {
  chmodSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  realpathSync,
  renameSync,
  statSync,
  unlinkSync,
  utimesSync,
} from "node:fs";
import path from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { succeeds } from "../../api/machinery/unless-throws.js";
import type { Logger } from "../../client/component/types.js";
import { copyTree } from "../../host/files/copy-tree.js";
import { assertDiskRoom, hasDiskRoom, noSpaceError } from "../../host/files/disk-headroom.js";
import { removeTree, removeTreeSync } from "../../host/files/remove-tree.js";
import { isDiskFullError } from "../../storage/index.js";
import { StalledCopyError } from "./commands.js";
import { parentOf, planReuse, type Reuse } from "./reuse.js";
import {
  copyInBackground,
  copyNow,
  type Findings,
  findChanges,
  hasTools,
  type MarkedFolder,
  measureTrees,
  type TreeSize,
  UnkeptError,
} from "./tools.js";

const HEADROOM_POLL_MS = 10;
/** Linux takes file times from a clock with at least 100 ticks a second. Some file systems keep only even seconds. */
const TICK_MS = { fine: 25, coarse: 2100 };

const WITHOUT_TOOLS = "copies of volumes lack extended attributes and named pipes";

interface CopierOptions {
  /** A folder for the precopies, on the file system of the final copies. The caller removes it. */
  readonly scratch: string;
  readonly log: Logger;
  /** Tells the user what the copies lack. */
  notify(notice: string): void;
}

interface Precopy extends MarkedFolder {
  /** Where the folder's copy is. */
  readonly copy: string;
  /** Set when the first copy is completed. */
  changes?: Findings;
}

/** Returns a time of the folder's file system that any later change exceeds. It needs no free space. */
async function markTime(folder: string): Promise<bigint> {
  chmodSync(folder, statSync(folder).mode);
  const { ctimeNs } = statSync(folder, { bigint: true });
  await delay(ctimeNs % 1_000_000_000n === 0n ? TICK_MS.coarse : TICK_MS.fine);
  return ctimeNs;
}

const pathOf = (root: string, entry: string): Buffer =>
  Buffer.concat([Buffer.from(root), Buffer.from(entry, "latin1")]);

/** Moves what is still exact from a precopy to the target. Returns whether that was all of it. */
function takeOver(source: string, precopy: string, target: string, decide: (entry: string) => Reuse): boolean {
  const visit = (entry: string): boolean => {
    const [from, to] = [pathOf(precopy, entry), pathOf(target, entry)];
    const decision = decide(entry);
    if (decision === "keep") return succeeds(() => renameSync(from, to));
    // An outdated link must not lead out of the precopy.
    if (decision === "drop" || !lstatSync(from, { throwIfNoEntry: false })?.isDirectory()) return false;
    succeeds(() => {
      const names = readdirSync(pathOf(source, entry), "latin1");
      mkdirSync(to, 0o700);
      for (const name of names) visit(`${entry}/${name}`);
    });
    return false;
  };
  return visit("");
}

/** A server may refuse to start if its socket exists. */
function removeKeepingTimes(root: string, entry: string): void {
  const parent = pathOf(root, parentOf(entry));
  const { atimeMs, mtimeMs } = lstatSync(parent);
  unlinkSync(pathOf(root, entry));
  utimesSync(parent, atimeMs / 1000, mtimeMs / 1000);
}

export class Copier {
  /** By the real path of the source. */
  private readonly precopies = new Map<string, Precopy>();
  /** The size of all precopies. */
  private size: TreeSize = { entries: 0, bytes: 0 };

  /** `cp` is strict until it meets an extended attribute that cannot be kept. Node needs no tools, and keeps least. */
  private constructor(
    private readonly options: CopierOptions,
    private method: "strict cp" | "lenient cp" | "node",
  ) {}

  static async create(options: CopierOptions): Promise<Copier> {
    if (await hasTools(options.log)) return new Copier(options, "strict cp");
    options.notify(`${WITHOUT_TOOLS}, which need Linux with GNU's cp and find, and util-linux's setpriv`);
    return new Copier(options, "node");
  }

  /**
   * Copies folders with different names. One command handles them all, because Node takes long to start a process. Real
   * processes must be paused from now until `copy`, because a write to mapped memory may keep the ctime.
   */
  async precopy(folders: readonly string[], signal: AbortSignal): Promise<void> {
    if (this.method === "node" || folders.length === 0) return;
    const { scratch: target, log } = this.options;
    const isStrict = this.method === "strict cp";
    // Other writers may use the room up meanwhile.
    const diskFull = new AbortController();
    const timer = setInterval(() => {
      if (!hasDiskRoom(target, 1)) diskFull.abort(noSpaceError(target));
    }, HEADROOM_POLL_MS);
    try {
      mkdirSync(target, { recursive: true, mode: 0o700 });
      const [size, ...times] = await Promise.all([measureTrees(folders, log, signal), ...folders.map(markTime)]);
      const request = { source: folders, target, isStrict, hasRoom: hasDiskRoom(target, size.bytes, size.entries) };
      await copyInBackground(request, log, AbortSignal.any([signal, diskFull.signal]));
      this.size = size;
      for (const [index, folder] of folders.entries()) {
        const copy = path.join(target, path.basename(folder));
        this.precopies.set(realpathSync(folder), { folder, sinceNs: times[index], copy });
      }
    } catch (error) {
      signal.throwIfAborted();
      if (error instanceof StalledCopyError) throw error;
      this.precopies.clear();
      await removeTree(target);
      if (this.giveUpAttributes(error, isStrict)) return await this.precopy(folders, signal);
      log.warn({ error: String(error) }, "volumes cannot be copied in the background, so the API waits for the copy");
    } finally {
      clearInterval(timer);
    }
  }

  /** Copies a folder as it is now, to a path that does not exist. All calls must be in the same turn. */
  readonly copy = (folder: string, target: string): void => {
    const source = realpathSync(folder);
    const isStrict = this.method === "strict cp";
    const hasPrecopy = this.precopies.has(source);
    try {
      if (this.method === "node") copyTree(source, target);
      else this.complete(source, target, isStrict);
    } catch (error) {
      if (error instanceof StalledCopyError || isDiskFullError(error)) throw error;
      // What was taken over may be in the way, as a read-only folder is for users other than root.
      if (!hasPrecopy && !this.giveUpAttributes(error, isStrict)) throw error;
      this.precopies.delete(source);
      removeTreeSync(target);
      this.copy(source, target);
    }
  };

  /** Returns what has changed since a folder's precopy. Without one, everything is new. */
  private changesOf(folder: string, precopy: Precopy | undefined): Findings {
    if (precopy?.changes) return precopy.changes;
    const { log } = this.options;
    if (!precopy) return findChanges([{ folder, sinceNs: 0n }], this.size.entries, log)[0];
    const all = [...this.precopies.values()];
    const findings = findChanges(all, this.size.entries, log);
    for (const [index, each] of all.entries()) each.changes = findings[index];
    return findings[all.indexOf(precopy)];
  }

  private complete(source: string, target: string, isStrict: boolean): void {
    const precopy = this.precopies.get(source);
    const changes = this.changesOf(source, precopy);
    const parent = path.dirname(target);
    mkdirSync(parent, { recursive: true });

    if (!precopy || !takeOver(source, precopy.copy, target, planReuse(changes))) {
      // Outdated files make room for their new copies.
      if (precopy) removeTreeSync(precopy.copy);
      const { bytes, entries } = changes.size;
      const hasRoom = hasDiskRoom(parent, bytes, entries);
      const work = { bytes: this.size.bytes + bytes, entries: this.size.entries + entries };
      copyNow({ source, target, isStrict, hasRoom }, work, this.options.log);
      // The changes do not include the files of a renamed folder, or of a precopy on another mount.
      assertDiskRoom(parent, 0);
    }
    for (const entry of changes.leftOut) succeeds(() => removeKeepingTimes(target, entry));
  }

  /** Chooses a method that keeps less, if that can avoid the error. Returns whether the copy should be repeated. */
  private giveUpAttributes(error: unknown, wasStrict: boolean): boolean {
    if (!(error instanceof UnkeptError)) return false;
    const keepsOthers = wasStrict && error.isOnlyExtendedAttributes && this.method !== "node";
    this.method = keepsOthers ? "lenient cp" : "node";
    this.options.log.warn({ error: error.message }, "volumes cannot be copied exactly");
    this.options.notify(
      keepsOthers
        ? "copies of volumes lack some extended attributes, which their file system or your permissions do not allow"
        : `${WITHOUT_TOOLS}, because their file system or your permissions do not allow an exact copy`,
    );
    return true;
  }
}
