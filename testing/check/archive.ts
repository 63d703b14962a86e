/** Shows a packed chart as a folder. Nothing is unpacked to the disk, and links in the archive are left out. */
import path from "node:path";
import { gunzipSync } from "node:zlib";
import { readHeader, TAR_BLOCK_SIZE } from "../../simulation/commands/files/archive/member.js";
import { isBelow, type TreeReader } from "./trees.js";
import { NoVerdictError } from "./types.js";

/** Helm has the same limit for an unpacked chart. */
export const MAX_ARCHIVE_BYTES = 100 * 1024 * 1024;

export const isArchiveName = (file: string): boolean => /\.(tgz|tar\.gz)$/i.test(file);

/** Source: POSIX's pax format, and GNU tar's type `L`, both of which put a long name before its member. */
function* listMembers(tar: Buffer): Generator<[name: string, content: Buffer]> {
  let longName: string | undefined;
  for (let offset = 0; offset < tar.length && tar[offset] !== 0;) {
    const header = readHeader(tar.subarray(offset, offset + TAR_BLOCK_SIZE));
    const start = offset + TAR_BLOCK_SIZE;
    if (!header || !(header.size >= 0 && start + header.size <= tar.length)) throw new Error("it is damaged");
    const content = tar.subarray(start, start + header.size);
    offset = start + Math.ceil(header.size / TAR_BLOCK_SIZE) * TAR_BLOCK_SIZE;

    if (header.typeFlag === "x") longName = /^\d+ path=(.*)$/m.exec(content.toString())?.[1];
    else if (header.typeFlag === "L") longName = content.toString().split("\0", 1)[0];
    else {
      if (header.typeFlag === "0" || header.typeFlag === "\0") yield [longName ?? header.name, content];
      longName = undefined;
    }
  }
}

function unpack(archive: Buffer, folder: string): Map<string, Buffer> {
  const files = new Map<string, Buffer>();
  for (const [name, content] of listMembers(gunzipSync(archive, { maxOutputLength: MAX_ARCHIVE_BYTES }))) {
    // The first folder has the chart's name.
    const [, ...parts] = name.split(/[/\\]/).filter((part) => part !== "" && part !== ".");
    if (parts.includes("..")) throw new Error("it has a file outside its folder");
    if (parts.length > 0) files.set(path.join(folder, ...parts), content);
  }
  if (!files.has(path.join(folder, "Chart.yaml"))) throw new Error("it has no Chart.yaml");
  return files;
}

/** `others` has everything outside `folder`. `name` is for errors. */
export function mountArchive(archive: Buffer, name: string, folder: string, others?: TreeReader): TreeReader {
  let files: Map<string, Buffer>;
  try {
    files = unpack(archive, folder);
  } catch (error) {
    throw new NoVerdictError(`${name} is no packed chart: ${(error as Error).message}`);
  }
  const names = new Map<string, Set<string>>();
  for (const file of files.keys())
    for (let entry = file; entry !== folder; entry = path.dirname(entry))
      names.getOrInsert(path.dirname(entry), new Set()).add(path.basename(entry));

  return {
    typeOf(file) {
      if (!isBelow(file, folder)) return others?.typeOf(file);
      if (names.has(file)) return "folder";
      return files.has(file) ? "file" : undefined;
    },
    namesIn: (file) => (isBelow(file, folder) ? [...(names.get(file) ?? [])] : (others?.namesIn(file) ?? [])),
    async read(wanted) {
      const outside = wanted.filter((file) => !files.has(file));
      const contents = (await others?.read(outside)) ?? [];
      return wanted.map((file) => files.get(file) ?? contents[outside.indexOf(file)]);
    },
  };
}
