/** Resolves a command line to a simulated program, through PATH and `#!` lines. */
import { SystemError } from "../errors.js";
import type { ProcessFiles } from "../files/files.js";
import { runUnobserved } from "../files/observer.js";
import type { Program } from "./program.js";
import { unknownCommandStub, unsimulatedStub } from "./unsimulated.js";

export interface Executable {
  readonly program: Program;
  readonly args: readonly string[];
  /** For a setuid file: the program runs as this user. */
  readonly setuidOwner?: number;
}

export const DEFAULT_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
const SETUID = 0o4000;
/** The maximum depth of nested `#!` interpreters. */
const MAX_INTERPRETERS = 4;

/** Loads a program, or the interpreter in the first line of a script. */
function loadExecutable(files: ProcessFiles, path: string, args: readonly string[], depth = 0): Executable {
  const { program, mode, uid } = files.stat(path);
  if (program) return { program, args, ...((mode & SETUID) === 0 ? {} : { setuidOwner: uid }) };

  const head = Buffer.from(files.read(path, 256)).toString("latin1");
  // An ELF file with no simulated program attached cannot be run. It is either a real binary, or a copy of one of
  // mockube's executables.
  if (head.startsWith("\x7fELF")) return { program: unsimulatedStub, args };

  // Parse `#!interpreter [argument]`.
  const [, interpreter, argument] = /^#![ \t]*(\S+)(?:[ \t]+(.*?))?[ \t]*\n/.exec(head) ?? [];
  if (interpreter === undefined) throw new SystemError("ENOEXEC");
  if (depth === MAX_INTERPRETERS) throw new SystemError("ELOOP");
  const interpreterArgs = [interpreter, ...(argument ? [argument] : []), path, ...args.slice(1)];
  return loadExecutable(files, interpreter, interpreterArgs, depth + 1);
}

/** Resolves a path, or looks a name up in PATH. Throws ENOENT, or EACCES if the file is not executable. */
export function resolveExecutablePath(files: ProcessFiles, name: string, path = DEFAULT_PATH): string {
  if (name === "") throw new SystemError("ENOENT");
  const isExplicitPath = name.includes("/");
  const candidates = isExplicitPath ? [name] : path.split(":").map((folder) => `${folder || "."}/${name}`);
  let code: "ENOENT" | "EACCES" = "ENOENT";
  for (const candidate of candidates) {
    const kind = files.kind(candidate);
    if (kind === "file" && files.may(candidate, "execute")) return candidate;
    // A search of PATH ignores everything except files, but an explicit path to a folder is an access error.
    if (kind === "file" || (isExplicitPath && kind !== undefined)) code = "EACCES";
  }
  throw new SystemError(code);
}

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

/**
 * Finds the program of a command line. Throws like `resolveExecutablePath`, and ENOEXEC for a file that is not a
 * program.
 */
export const findExecutable = (
  files: ProcessFiles,
  env: ReadonlyMap<string, string>,
  args: readonly string[],
): Executable => loadExecutable(files, resolveExecutablePath(files, args[0] ?? "", env.get("PATH")), args);

/** Like `findExecutable`, but returns a "not simulated" stub for a program that the real image may have. */
export function findExecutableOrStub(
  files: ProcessFiles,
  env: ReadonlyMap<string, string>,
  args: readonly string[],
): Executable {
  // Save the observer that tracks this command's file accesses, because `runUnobserved` unsets it during the lookup.
  const { observer } = files;
  return runUnobserved(files, () => {
    try {
      return findExecutable(files, env, args);
    } catch (error) {
      if (!(error instanceof SystemError)) throw error;
      const [name = ""] = args;
      const stub = { program: unknownCommandStub, args };
      // A missing program might exist in a real container.
      if (error.code === "ENOENT" && (observer?.mayHaveProgram(name) ?? mayExistInRealImage(files, name))) return stub;
      // A non-executable file might have been made executable by a command that mockube skipped.
      if (error.code === "EACCES" && observer?.isForeignProgram(name)) return stub;
      throw error;
    }
  });
}
