/**
 * The mounted paths of a disk. As on Linux, a mount follows its folder when that is renamed, and stays empty when it is
 * removed, even if another folder gets its name.
 */
export interface Anchor<T> {
  /** Undefined if the folder was removed. */
  path: string | undefined;
  readonly of: T;
}

export class Anchors<T> {
  private readonly known = new Map<string, Anchor<T>>();

  at(path: string, make: () => T): Anchor<T> {
    const anchor = this.known.get(path) ?? { path, of: make() };
    this.known.set(path, anchor);
    return anchor;
  }

  markRemoved(path: string): void {
    const anchor = this.known.get(path);
    if (anchor) anchor.path = undefined;
    this.known.delete(path);
  }

  move(from: string, to: string): void {
    for (const [path, anchor] of [...this.known]) {
      if (path !== from && !path.startsWith(`${from}/`)) continue;
      this.known.delete(path);
      anchor.path = to + path.slice(from.length);
      this.known.set(anchor.path, anchor);
    }
  }
}
