/**
 * The host folder that holds a container's saved changes. A journal has a JSON line for each change of a path, of which
 * the last one counts. Contents are in files with random names, so no path of a container reaches the host.
 */

import { closeSync, mkdirSync, openSync, readdirSync, readFileSync, writeFileSync, writeSync } from "node:fs";
import { join } from "node:path";
import { unlessThrows } from "../../../api/machinery/unless-throws.js";
import { SystemError, tryCall } from "../../errors.js";
import type { Disks } from "../disks.js";
import { removeHostFile } from "../host.js";
import { callHost } from "../host-calls.js";
import { journalFile } from "../journal-file.js";
import type { Stat } from "../node.js";
import type { LineJournal } from "../owners.js";

export type SavedNode = Pick<Stat, "mode" | "uid" | "gid" | "modified"> &
  (
    | { readonly kind: "directory" | "pipe" }
    | { readonly kind: "link"; readonly target: string }
    /** Hard links share their `content`, which names a host file. */
    | { readonly kind: "file"; readonly content: string }
    /** A simulated program, which the image has at the path `origin`. */
    | { readonly kind: "program"; readonly origin: string }
  );

export interface SavedPath {
  readonly path: string;
  /** Absent if the path was removed. */
  readonly node?: SavedNode | undefined;
  /** Lets the journal drop the entry when the path is removed. Set if a client has created it, so no restart brings it back. */
  readonly isNew: boolean;
  /** Set if no client has changed it. Only a container that continues in a copy carries such a path. */
  readonly isOwn?: boolean | undefined;
  /**
   * Delays restoring the change until the container's command listens again, so that its startup cannot overwrite it.
   * Set if the command had opened a port before the first client came.
   */
  readonly followsListen: boolean;
}

const JOURNAL = "journal";
const CONTENT_NAME = /^[0-9a-f-]{36}$/;
/** A journal with fewer outdated lines is not compacted. */
const MIN_OUTDATED_LINES = 500;
const MAX_PATHS = 10_000;
/** The size of a writable layer. Saved files could exceed it, because they stay if the container's command removes them. */
const MAX_BYTES = 256 * 1024 * 1024;

const formatLine = (entry: SavedPath): string => `${JSON.stringify(entry)}\n`;

function isSavedNode(node: SavedNode): boolean {
  if (![node.mode, node.uid, node.gid, node.modified].every(Number.isFinite)) return false;
  if (node.kind === "file") return CONTENT_NAME.test(node.content);
  if (node.kind === "link") return typeof node.target === "string";
  if (node.kind === "program") return typeof node.origin === "string";
  return node.kind === "directory" || node.kind === "pipe";
}

/** Returns undefined for a line that a crash has damaged. */
function parseLine(line: string): SavedPath | undefined {
  return unlessThrows(() => {
    const entry: SavedPath = JSON.parse(line);
    return entry.path.startsWith("/") && (!entry.node || isSavedNode(entry.node)) ? entry : undefined;
  });
}

/** Its methods throw SystemError. Nothing is created on the host before the first change. */
export class ChangeStore {
  readonly entries = new Map<string, SavedPath>();
  private readonly contents = new Map<string, { size: number; readonly paths: Set<string> }>();
  private readonly journal: LineJournal;
  private lineCount = 0;
  private usedBytes = 0;

  constructor(
    private readonly folder: string,
    private readonly disks: Disks,
  ) {
    this.journal = journalFile(join(folder, JOURNAL), () => this.prepareWrite(0));
  }

  /** Reads the journal, and removes the files of interrupted changes. */
  load(): void {
    this.disks.assertAvailable();
    if (!this.disks.has(this.folder)) return;
    for (const line of this.journal.read().split("\n")) {
      const entry = parseLine(line);
      if (entry) this.apply(entry);
    }
    for (const name of [...callHost(() => readdirSync(this.folder)), ...this.contents.keys()])
      if (name !== JOURNAL) this.removeIfUnused(name);
  }

  put(entry: SavedPath): void {
    const old = this.entries.get(entry.path);
    try {
      if (!old && this.entries.size >= MAX_PATHS) throw new SystemError("ENOSPC");
      this.journal.append(formatLine(entry));
      this.apply(entry);
    } finally {
      for (const node of [old?.node, entry.node]) if (node?.kind === "file") this.removeIfUnused(node.content);
    }
    if (this.lineCount < 2 * this.entries.size + MIN_OUTDATED_LINES) return;
    this.lineCount = this.entries.size;
    tryCall(() => this.journal.replace([...this.entries.values()].map(formatLine).join("")));
  }

  pathsOf(content: string): readonly string[] {
    return [...(this.contents.get(content)?.paths ?? [])];
  }

  readContent(name: string): Uint8Array {
    const bytes = callHost(() => readFileSync(join(this.folder, name)));
    this.growTo(name, bytes.length);
    return bytes;
  }

  /** Returns the name of the new content, which must then be passed to `put`. */
  addContent(bytes: Uint8Array): string {
    const name = crypto.randomUUID();
    this.prepareWrite(bytes.length);
    try {
      this.growTo(name, bytes.length);
      callHost(() => writeFileSync(join(this.folder, name), bytes, { mode: 0o600 }));
    } catch (error) {
      this.removeIfUnused(name);
      throw error;
    }
    return name;
  }

  writeContent(name: string, position: number, bytes: Uint8Array): void {
    this.prepareWrite(bytes.length);
    this.growTo(name, position + bytes.length);
    callHost(() => {
      const fd = openSync(join(this.folder, name), "r+");
      try {
        for (let written = 0; written < bytes.length;)
          written += writeSync(fd, bytes, written, bytes.length - written, position + written);
      } finally {
        closeSync(fd);
      }
    });
  }

  private apply(entry: SavedPath): void {
    const { path, node, isNew } = entry;
    const old = this.entries.get(path)?.node;
    if (old?.kind === "file") this.usageOf(old.content).paths.delete(path);
    if (node?.kind === "file") this.usageOf(node.content).paths.add(path);
    if (!node && isNew) this.entries.delete(path);
    else this.entries.set(path, entry);
    this.lineCount++;
  }

  private usageOf(name: string) {
    return this.contents.getOrInsertComputed(name, () => ({ size: 0, paths: new Set<string>() }));
  }

  private growTo(name: string, size: number): void {
    const usage = this.usageOf(name);
    const growth = Math.max(0, size - usage.size);
    if (this.usedBytes + growth > MAX_BYTES) throw new SystemError("ENOSPC");
    this.usedBytes += growth;
    usage.size += growth;
  }

  private removeIfUnused(name: string): void {
    const { size, paths } = this.usageOf(name);
    if (paths.size > 0) return;
    this.contents.delete(name);
    this.usedBytes -= size;
    tryCall(() => callHost(() => removeHostFile(join(this.folder, name))));
  }

  private prepareWrite(bytes: number): void {
    const { disks, folder } = this;
    disks.assertAvailable();
    if (!disks.hasDiskRoom(disks.root, bytes)) throw new SystemError("ENOSPC");
    disks.budget?.reserve(bytes);
    if (this.lineCount === 0) callHost(() => mkdirSync(folder, { recursive: true }));
  }
}
