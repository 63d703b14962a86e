/**
 * Migrates the data of an image with a tag and a digest. mockube 1.11.0 and earlier ignored such a tag, and stored the
 * data as PostgreSQL 18 does. All versions of the simulated server have the same files.
 */

import { posix } from "node:path";
import { defaultDataFolderOf } from "../../../containers/databases/postgres.js";
import type { Process } from "../../kernel/program.js";
import { readText } from "../../lib/io/streams.js";
import { makeFolders, replaceFile } from "../../lib/io/write.js";
import { readSeed } from "../sql/store.js";
import { dataFormatVersionOf, type PostgresBuild } from "./messages.js";

const ASSUMED_VERSION = "18";

function hasAssumedVersion(process: Process, folder: string): boolean {
  const path = `${folder}/PG_VERSION`;
  if (!process.files.may(path, "read") || readText(process, path).trim() !== ASSUMED_VERSION) return false;
  return !readSeed(process, folder)?.enforcesSettings;
}

/** Each step is atomic, so the next start finishes an interrupted migration. */
export async function migratePinnedData(process: Process, build: PostgresBuild, folder: string): Promise<void> {
  const { files } = process;
  const version = dataFormatVersionOf(build);
  if (!build.hasDigest || version === ASSUMED_VERSION) return;
  const oldFolder = defaultDataFolderOf(ASSUMED_VERSION);
  const isUnused = folder === defaultDataFolderOf(version) && !files.kind(`${folder}/PG_VERSION`);
  if (isUnused && hasAssumedVersion(process, oldFolder)) {
    makeFolders(files, posix.dirname(folder));
    files.rename(oldFolder, folder);
    files.flush(posix.dirname(folder));
  }
  if (!hasAssumedVersion(process, folder)) return;
  replaceFile(process, `${folder}/PG_VERSION`, `${version}\n`);
  await process.stderr.write(
    `mockube: an earlier release took this image for PostgreSQL ${ASSUMED_VERSION}, so its data has been converted to version ${version} in ${folder}\n`,
  );
}
