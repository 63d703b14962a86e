/** Keeps what `--prepare` has changed in the shared copy, and shows it on top of the revision. */
import { copyFileSync, mkdirSync, readlinkSync } from "node:fs";
import path from "node:path";
import { isBelow, readFolders, type TreeReader } from "../trees.js";
import { nameOf } from "./copy-entries.js";
import type { CopyChanges, RevisionCopy } from "./revision-copy.js";
import { locate } from "./revision-source.js";

/** Saves the written files in `folder`, and returns the function that puts them over a reader. */
export function saveChanges(
  { source, root }: RevisionCopy,
  changes: CopyChanges,
  folder: string,
): (reader: TreeReader) => TreeReader {
  const disk = readFolders();
  const types = new Map(changes.written.map((name) => [name, disk.typeOf(path.join(root, name))]));
  const links = new Map<string, Buffer>();
  for (const [name, type] of types) {
    const [file, saved] = [path.join(root, name), path.join(folder, name)];
    if (type === "file") {
      mkdirSync(path.dirname(saved), { recursive: true });
      copyFileSync(file, saved);
    } else if (type === "link") {
      // The tree has the paths of the working tree, so a link into the copy must be relative.
      const target = path.resolve(path.dirname(file), readlinkSync(file));
      links.set(name, Buffer.from(isBelow(target, root) ? path.relative(path.dirname(file), target) : target));
    }
  }
  for (const name of changes.deleted) types.set(name, undefined);
  const writtenIn = Map.groupBy(changes.written, (name) => path.dirname(name));

  /** No change has the name `..`. */
  const toName = (file: string): string => nameOf(source, locate(source, file)) ?? "..";
  const isChanged = (file: string): boolean => types.has(toName(file));

  return (reader) => {
    const typeOf = (file: string) => (isChanged(file) ? types.get(toName(file)) : reader.typeOf(file));
    function namesIn(parent: string): string[] {
      const former = reader.typeOf(parent) === "folder" ? reader.namesIn(parent) : [];
      const written = (writtenIn.get(toName(parent) || ".") ?? []).map((name) => path.basename(name));
      return [...new Set([...former, ...written])];
    }
    async function read(files: readonly string[]): Promise<Buffer[]> {
      const unchanged = files.filter((file) => !isChanged(file));
      const contents = new Map((await reader.read(unchanged)).map((content, i) => [unchanged[i], content]));
      const readSaved = async (name: string) => links.get(name) ?? (await disk.read([path.join(folder, name)]))[0];
      return Promise.all(files.map((file) => contents.get(file) ?? readSaved(toName(file))));
    }
    return { ...reader, typeOf, namesIn, read, isPrepared: isChanged };
  };
}
