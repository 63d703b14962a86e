/** Tells from the files of a simulated image which programs the real one may have. */
import type { ProcessFiles } from "../../files/files.js";

export const DEFAULT_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
/** Holds the commands of packages that are not installed yet. */
export const PACKAGE_FOLDER = "/usr/lib/mockube";
/** This file exists if the real image may have programs that mockube does not know about. */
export const INCOMPLETE_MARKER = `${PACKAGE_FOLDER}/incomplete`;

/**
 * Whether a path names a program that is in PATH, but through a bin folder that the simulated image lacks.
 */
function isKnownProgramInMissingFolder(files: ProcessFiles, path: string): boolean {
  const [, folder, baseName] = /^(\/.+\/s?bin)\/([^/]+)$/.exec(path) ?? [];
  if (!folder || files.kind(folder)) return false;
  return DEFAULT_PATH.split(":").some((directory) => files.kind(`${directory}/${baseName}`));
}

/** Whether a path is in a bin folder outside the usual PATH. An image that has such a folder lists all its programs. */
export function isInServerFolder(files: ProcessFiles, path: string): boolean {
  const [, folder] = /^(\/.+\/bin)\/[^/]+$/.exec(path) ?? [];
  return folder !== undefined && !DEFAULT_PATH.split(":").includes(folder) && files.kind(folder) === "directory";
}

/** Whether the real image may have a program that the simulated container lacks. */
export function mayExistInRealImage(files: ProcessFiles, name: string): boolean {
  if (name === "" || files.kind(`${PACKAGE_FOLDER}/${name}`)) return false;
  return isKnownProgramInMissingFolder(files, name) || Boolean(files.kind(INCOMPLETE_MARKER));
}
