import { isWithin } from "../../api/machinery/paths.js";

/**
 * Tracks the path of a mounted folder. As on Linux, a mount follows its folder when the folder is renamed. If the
 * folder is removed, the mount stays empty, even if a new folder gets the same name.
 */
export interface Anchor<T> {
  /** The folder's current path, or undefined if it was removed. */
  path: string | undefined;
  readonly value: T;
}

export class Anchors<T> {
  private readonly byPath = new Map<string, Anchor<T>>();

  getOrCreate(path: string, create: () => T): Anchor<T> {
    return this.byPath.getOrInsertComputed(path, () => ({ path, value: create() }));
  }

  list(): Anchor<T>[] {
    return [...this.byPath.values()];
  }

  markRemoved(path: string): void {
    const anchor = this.byPath.get(path);
    if (anchor) anchor.path = undefined;
    this.byPath.delete(path);
  }

  /** Updates the anchors of a renamed folder and of all folders below it. */
  move(from: string, to: string): void {
    for (const [path, anchor] of [...this.byPath]) {
      if (!isWithin(path, from)) continue;
      this.byPath.delete(path);
      anchor.path = to + path.slice(from.length);
      this.byPath.set(anchor.path, anchor);
    }
  }
}
