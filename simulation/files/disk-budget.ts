/**
 * Limits what all pods of a cluster store on the host's disk, whatever the sizes of their volumes are. Programs report
 * what they add and remove. The kubelet and the volume drivers remove whole folders unseen, so the folders are measured
 * again before a write is refused.
 */
import type { Stats } from "node:fs";
import { join } from "node:path";
import { BUDGETS, inSteps } from "../../api/machinery/budgets.js";
import { countWork } from "../../api/machinery/work.js";
import { SystemError } from "../errors.js";
import { listIfReadable } from "./disk-space.js";
import { lstatIfExists } from "./host-calls.js";

/** What a file or folder costs apart from its content. It limits their number, and so the time that a copy takes. */
export const ENTRY_COST = 16 * 1024;
/** Empty files and folders may exceed the limit by this much, so that a pod can still be started to remove files. */
const METADATA_RESERVE = 512 * ENTRY_COST;
/** A program that repeats a refused write causes one measurement in this time. */
const MEASUREMENT_LIFETIME_MS = 1000;
/** A loop of refused writes is slow and achieves nothing. At this cost it soon counts as endless, so nothing waits for it. */
const REFUSAL_STEPS = inSteps(BUDGETS.slice);

export interface DiskLimit {
  readonly bytes: number;
  /** Called for each refusal. */
  readonly onReached?: () => void;
}

/** Returns the cost of a folder's contents. Holes count, because a program can fill them. Hard links count once. */
function costOf(folder: string, hardLinks = new Set<number>()): number {
  let cost = 0;
  for (const name of listIfReadable(folder)) {
    const path = join(folder, name);
    const stats = lstatIfExists(path);
    cost += ENTRY_COST;
    if (stats?.isDirectory()) cost += costOf(path, hardLinks);
    if (!stats?.isFile() || hardLinks.has(stats.ino)) continue;
    if (stats.nlink > 1) hardLinks.add(stats.ino);
    cost += stats.size;
  }
  return cost;
}

/** Returns the current state of an open file, or undefined if it has been lost. */
type StatOpenFile = () => Stats | undefined;

export class DiskBudget {
  private used = 0;
  private measurement: { readonly time: number; readonly used: number } | undefined;
  /** The usage after a start or a restore, which may be above the limit. */
  private initialUsage: number | undefined;
  private readonly openFiles = new Set<StatOpenFile>();

  constructor(
    private readonly limit: DiskLimit,
    private readonly folders: readonly string[],
    private readonly now: () => number,
  ) {}

  /** Counts file content, or frees it if `bytes` is negative. Throws ENOSPC if it does not fit. */
  reserve(bytes: number): void {
    if (bytes > 0) this.assertFits(bytes, this.limit.bytes);
    this.used += bytes;
  }

  /** Counts a new file, folder or link. */
  reserveEntry(): void {
    this.initialUsage ??= this.measure();
    this.assertFits(ENTRY_COST, Math.max(this.limit.bytes, this.initialUsage) + METADATA_RESERVE);
    this.used += ENTRY_COST;
  }

  /** Counts a copy of a folder, which is about to be made. */
  reserveCopy(folder: string): void {
    this.reserve(costOf(folder));
  }

  /** Frees a removed entry. Its content stays on the disk while a program has it open. */
  releaseEntry(stats: Stats): void {
    const isGone =
      stats.isFile() && stats.nlink === 1 && ![...this.openFiles].some((file) => file()?.ino === stats.ino);
    this.used -= ENTRY_COST + (isGone ? stats.size : 0);
  }

  /** Keeps counting a file if it is removed while it is open. Returns the function to call before it is closed. */
  trackOpenFile(file: StatOpenFile): () => void {
    this.openFiles.add(file);
    return () => {
      if (this.openFiles.delete(file) && file()?.nlink === 0) this.measurement = undefined;
    };
  }

  /** Call it after the folders have been replaced. */
  forget(): void {
    this.measurement = undefined;
    this.initialUsage = undefined;
  }

  private assertFits(bytes: number, maximum: number): void {
    const { measurement } = this;
    if (!measurement || (this.used + bytes > maximum && this.isOutdated(measurement))) this.measure();
    if (this.used + bytes <= maximum) return;
    countWork(REFUSAL_STEPS);
    this.limit.onReached?.();
    throw new SystemError("ENOSPC");
  }

  /** Writing an eighth of the limit takes longer than measuring. */
  private isOutdated({ time, used }: { readonly time: number; readonly used: number }): boolean {
    return Math.abs(this.now() - time) >= MEASUREMENT_LIFETIME_MS || this.used - used >= this.limit.bytes / 8;
  }

  private measure(): number {
    const removed = [...this.openFiles].flatMap((file) => file() ?? []).filter(({ nlink }) => nlink === 0);
    const removedSizes = new Map(removed.map(({ ino, size }) => [ino, size])).values();
    const costs = [...this.folders.map((folder) => costOf(folder)), ...removedSizes];
    this.used = costs.reduce((sum, cost) => sum + cost, 0);
    this.measurement = { time: this.now(), used: this.used };
    return this.used;
  }
}
