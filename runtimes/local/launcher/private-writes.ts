/** Finds the files of the machine that a process has changed only in its private layers. */
import { closeSync, openSync, readdirSync } from "node:fs";
import path from "node:path";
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

export class PrivateWrites {
  /** Keeps layers that are in memory readable after their namespace has ended. */
  private readonly fd: number;
  private readonly mountPoints: ReadonlySet<string>;

  constructor(
    layersFolder: string,
    private readonly layers: readonly PrivateLayer[],
  ) {
    this.fd = openSync(layersFolder, "r");
    this.mountPoints = new Set(this.entries());
  }

  /** Yields the changes in inner mounts first, so that the project's files lead the list. */
  private *entries(): Generator<string> {
    for (const { name, source } of [...this.layers].reverse())
      for (const file of walk(`/proc/self/fd/${this.fd}/${name}`)) yield path.join(source, file);
  }

  list(): string[] {
    return [...this.entries()].filter((file) => !this.mountPoints.has(file));
  }

  close(): void {
    closeSync(this.fd);
  }
}
