/** Decides which parts of an earlier copy of a folder are still exact. Pure. */

/** Paths within the folder, such as `/pvc-1/data`, with a character for each byte. The folder's own path is empty. */
export interface TreeChanges {
  readonly changedFolders: readonly string[];
  readonly changedFiles: readonly string[];
}

/** What to do with the copy of an entry: keep it with everything below it, decide for each of its entries, or drop it. */
export type Reuse = "keep" | "descend" | "drop";

export const parentOf = (entry: string): string => entry.slice(0, entry.lastIndexOf("/"));
const withAncestors = (entry: string): string[] => (entry ? [entry, ...withAncestors(parentOf(entry))] : [""]);

/** Returns the decision for each entry. Ask for a folder before its entries. */
export function planReuse({ changedFolders, changedFiles }: TreeChanges): (entry: string) => Reuse {
  // A rename changes a folder and its parent, but not the files that now have other paths.
  const folders = new Set(changedFolders);
  const maybeRenamed = changedFolders.filter((folder) => folder && folders.has(parentOf(folder)));
  const outdated = new Set([...changedFiles, ...maybeRenamed]);
  const partlyOutdated = new Set([...changedFolders, ...changedFiles].flatMap(withAncestors));
  return (entry) => {
    if (outdated.has(entry)) return "drop";
    return partlyOutdated.has(entry) ? "descend" : "keep";
  };
}
