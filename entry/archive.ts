/**
 * A file of named sections that can be read one at a time. The bundle and its code caches have this format. The first
 * line is a JavaScript comment with its own length, and the name and length of each section.
 */
import { closeSync, fstatSync, readSync } from "node:fs";

export type Sections = ReadonlyMap<string, Buffer>;

export interface Archive {
  readonly names: readonly string[];
  read(name: string): Buffer | undefined;
  close(): void;
}

interface SectionRange {
  readonly start: number;
  readonly length: number;
}

const COMMENT = "//";
const LENGTH_DIGITS = 6;
const PREFIX_BYTES = COMMENT.length + LENGTH_DIGITS;

export function packArchive(sections: Sections): Buffer {
  const index = `${[...sections].map(([name, data]) => ` ${name}=${data.length}`).join("")}\n`;
  const prefix = `${COMMENT}${String(index.length).padStart(LENGTH_DIGITS, "0")}`;
  return Buffer.concat([Buffer.from(prefix + index), ...sections.values()]);
}

function readRange(file: number, { start, length }: SectionRange): Buffer | undefined {
  const bytes = Buffer.allocUnsafe(length);
  for (let filled = 0; filled < length;) {
    const count = readSync(file, bytes, filled, length - filled, start + filled);
    if (count === 0) return undefined;
    filled += count;
  }
  return bytes;
}

/** Reads the index of an open file, which must stay open. Returns undefined if the index does not fit the file. */
export function openArchive(file: number): Archive | undefined {
  const prefix = readRange(file, { start: 0, length: PREFIX_BYTES })?.toString() ?? "";
  if (!/^\/\/\d+$/.test(prefix)) return undefined;
  const indexLength = Number(prefix.slice(COMMENT.length));
  const index = readRange(file, { start: PREFIX_BYTES, length: indexLength })?.toString();
  if (!index?.endsWith("\n")) return undefined;

  const ranges = new Map<string, SectionRange>();
  let start = PREFIX_BYTES + indexLength;
  for (const match of index.matchAll(/ ([^=]+)=(\d+)/g)) {
    const length = Number(match[2]);
    ranges.set(match[1], { start, length });
    start += length;
  }
  if (start !== fstatSync(file).size) return undefined;
  return {
    names: [...ranges.keys()],
    read(name) {
      const range = ranges.get(name);
      return range && readRange(file, range);
    },
    close: () => closeSync(file),
  };
}

/** Returns all sections that can be read. */
export function readSections(archive: Archive | undefined): Map<string, Buffer> {
  const sections = new Map<string, Buffer>();
  for (const name of archive?.names ?? []) {
    const data = archive?.read(name);
    if (data) sections.set(name, data);
  }
  return sections;
}
