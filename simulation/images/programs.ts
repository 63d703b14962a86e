/** Lists the programs in an image's files. */

import type { FolderEntry, LayerEntry } from "../files/layer.js";
import { unsimulatedStub } from "../kernel/stubs.js";
import { PACKAGE_FOLDER } from "../kernel/supervision/real-image.js";

interface ProgramNames {
  /** All known programs, including the commands of uninstalled packages. */
  readonly known: ReadonlySet<string>;
  /** The programs and stubs that are available without installing a package. */
  readonly installed: ReadonlySet<string>;
  /** Stubs that only report that the program is not simulated. */
  readonly stubs: ReadonlySet<string>;
}

const programNamesCache = new WeakMap<FolderEntry, ProgramNames>();

/** Calls `visit` for every entry below a folder, except directories. */
function visitFiles(
  folder: FolderEntry,
  folderPath: string,
  visit: (name: string, entry: LayerEntry, folderPath: string) => void,
): void {
  for (const [name, entry] of Object.entries(folder.entries)) {
    if (entry.kind === "directory") visitFiles(entry, `${folderPath}/${name}`, visit);
    else visit(name, entry, folderPath);
  }
}

/** Collects the names of the programs that mockube provides in an image's files. The result is cached. */
export function listPrograms(layer: FolderEntry): ProgramNames {
  const cached = programNamesCache.get(layer);
  if (cached) return cached;

  const known = new Set<string>();
  const stubs = new Set<string>();
  const installed = new Set<string>();
  const links: [name: string, target: string][] = [];
  visitFiles(layer, "", (name, entry, folderPath) => {
    if (entry.kind === "link") links.push([name, baseName(entry.target)]);
    if (entry.kind !== "file" || !entry.program) return;
    if (entry.program === unsimulatedStub) stubs.add(name);
    else known.add(name);
    if (folderPath !== PACKAGE_FOLDER) installed.add(name);
  });

  // A symbolic link to a simulated program is another name for that program.
  for (const [name, target] of links) {
    if (!known.has(target)) continue;
    known.add(name);
    installed.add(name);
  }
  for (const name of known) stubs.delete(name);

  const names = { known, installed, stubs };
  programNamesCache.set(layer, names);
  return names;
}

export const baseName = (path: string): string => path.slice(path.lastIndexOf("/") + 1);
