/** Reads single chunks from dist/bundle/mockube.cjs, which scripts/bundle writes. */
import { closeSync, openSync } from "node:fs";
import { openArchive } from "./archive.js";

export interface ChunkSource {
  readonly code: string;
  /** The number of lines before the code, for stack traces. */
  readonly lineOffset: number;
}

export interface BundleFile {
  /** A hash of all chunks. */
  readonly buildId: string;
  readonly names: ReadonlySet<string>;
  read(name: string): ChunkSource | undefined;
}

const BUILD_SECTION = "build";

/**
 * The file stays open, so that a running cluster keeps its own code when the package is upgraded or removed. Returns
 * undefined if the file was edited, for example by a patch or by converting its line ends.
 */
export function openBundleFile(path: string): BundleFile | undefined {
  const file = openSync(path, "r");
  const archive = openArchive(file);
  const buildId = archive?.read(BUILD_SECTION)?.toString().slice("//".length).trim();
  if (!archive || !buildId) {
    closeSync(file);
    return undefined;
  }
  const names = new Set(archive.names.filter((name) => name !== BUILD_SECTION));
  return {
    buildId,
    names,
    read(name) {
      if (!names.has(name)) return undefined;
      const text = archive.read(name)?.toString("latin1");
      const heading = `exports["${name}"] = // ${buildId} `;
      if (!text?.startsWith(heading)) throw new Error(`${path} was overwritten while mockube was running: restart it`);
      const headingEnd = text.indexOf("\n");
      return { code: text.slice(headingEnd + 1), lineOffset: Number(text.slice(heading.length, headingEnd)) };
    },
  };
}
