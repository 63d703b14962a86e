/** Tells from the files of a simulated image which programs the real one may have. */
import type { ProcessFiles } from "../../files/files.js";

export const DEFAULT_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
/** Holds the commands of packages that are not installed yet. */
export const PACKAGE_FOLDER = "/usr/lib/mockube";
/** This file exists if the real image may have programs that mockube does not know about. It lists the skipped packages. */
export const INCOMPLETE_MARKER = `${PACKAGE_FOLDER}/incomplete`;
/** This file exists if the image is a distribution's own, which comes with only the base system. */
export const BARE_MARKER = `${PACKAGE_FOLDER}/bare`;
/** This file exists once the package tzdata has been installed. */
export const TIME_ZONES_MARKER = `${PACKAGE_FOLDER}/tzdata`;

/** The packages whose installation was skipped. */
export const listSkippedPackages = (files: ProcessFiles): string[] =>
  files.kind(INCOMPLETE_MARKER) ? (Buffer.from(files.read(INCOMPLETE_MARKER)).toString().match(/.+/g) ?? []) : [];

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
