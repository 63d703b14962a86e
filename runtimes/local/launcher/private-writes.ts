/** Finds the files of the machine that a process has changed only in its private layers. */
import { closeSync, lstatSync, openSync, readdirSync } from "node:fs";
import path from "node:path";
import { unlessThrows } from "../../../api/machinery/unless-throws.js";
import type { PrivateLayer } from "./root-folder.js";

/** Yields the files, the markers of deleted files and the empty folders below a folder. */
export function* walk(folder: string, name = ""): Generator<string> {
  try {
    const entries = readdirSync(path.join(folder, name), { withFileTypes: true });
    if (entries.length === 0 && name) yield name;
    for (const entry of entries) {
      if (entry.isDirectory()) yield* walk(folder, path.join(name, entry.name));
      else yield path.join(name, entry.name);
    }
  } catch {
    // The process has removed the folder, or made it unreadable.
  }
}

export interface PrivateChange {
  readonly file: string;
  readonly isDeletion: boolean;
}

/** Source: "Overlay Filesystem" in the kernel's documentation, where a whiteout is a character device. */
const isWhiteout = (file: string): boolean => unlessThrows(() => lstatSync(file).isCharacterDevice()) ?? false;

export class PrivateWrites {
  /** Keeps layers that are in memory readable after their namespace has ended. */
  private readonly fd: number;
  private readonly mountPoints: ReadonlySet<string>;

  constructor(
    layersFolder: string,
    private readonly layers: readonly PrivateLayer[],
  ) {
    this.fd = openSync(layersFolder, "r");
    this.mountPoints = new Set(this.entries().map(({ file }) => file));
  }

  /** Yields the changes in inner mounts first, so that the project's files lead the list. */
  private *entries(): Generator<PrivateChange> {
    for (const { name, source } of this.layers.toReversed()) {
      const layer = `/proc/self/fd/${this.fd}/${name}`;
      for (const file of walk(layer))
        yield { file: path.join(source, file), isDeletion: isWhiteout(path.join(layer, file)) };
    }
  }

  list(): PrivateChange[] {
    return [...this.entries()].filter(({ file }) => !this.mountPoints.has(file));
  }

  close(): void {
    closeSync(this.fd);
  }
}
