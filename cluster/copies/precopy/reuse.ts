/** Decides which parts of an earlier copy of a folder are still exact. Pure. */

/** Paths within the folder, such as `/pvc-1/data`. That of the folder itself is empty. */
export interface TreeChanges {
  readonly changedFolders: readonly string[];
  readonly changedFiles: readonly string[];
  /** What `cp` treats differently from `copyTree`: sockets, pipes, devices and folders that their owner cannot use. */
  readonly unusual: readonly string[];
  readonly hardLinked: readonly string[];
}

const parentOf = (entry: string): string => entry.slice(0, entry.lastIndexOf("/"));
const withAncestors = (entry: string): string[] => (entry ? [entry, ...withAncestors(parentOf(entry))] : [""]);

/** Returns a function that tells whether the copy of an entry, with everything below it, can be kept. */
export function planReuse({
  changedFolders,
  changedFiles,
  unusual,
  hardLinked,
}: TreeChanges): (entry: string) => boolean {
  // A rename changes a folder and its parent, but not the files that now have other paths.
  const changed = new Set(changedFolders);
  const maybeRenamed = new Set(changedFolders.filter((folder) => folder && changed.has(parentOf(folder))));
  const mayHaveMoved = (entry: string): boolean => withAncestors(entry).some((folder) => maybeRenamed.has(folder));
  // The names of one file stay linked only if they are copied together.
  const relinked = hardLinked.some(mayHaveMoved) ? hardLinked : [];
  const stale = new Set(["", ...changedFolders, ...changedFiles, ...unusual, ...relinked].flatMap(withAncestors));
  return (entry) => !stale.has(entry) && !mayHaveMoved(entry);
}
