/** Resolves a command line to a simulated program, through PATH and `#!` lines. */
import { SystemError } from "../errors.js";
import type { ProcessFiles } from "../files/files.js";
import { unobserved } from "../files/observer.js";
import type { Program } from "../program.js";
import { unknownCommandStub, unsimulatedStub } from "./unsimulated.js";

export interface Executable {
  readonly program: Program;
  readonly args: readonly string[];
  /** For a setuid file: the program runs as this user. */
  readonly owner?: number;
}

export const PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
const SETUID = 0o4000;
/** The maximum depth of nested `#!` interpreters. */
const MAX_INTERPRETERS = 4;

/** Loads a program, or the interpreter in the first line of a script. */
function loadExecutable(files: ProcessFiles, path: string, args: readonly string[], depth = 0): Executable {
  const { program, mode, uid } = files.stat(path);
  if (program) return { program, args, ...((mode & SETUID) === 0 ? {} : { owner: uid }) };
  const head = Buffer.from(files.read(path, 256)).toString("latin1");
  // An ELF file with no simulated program attached cannot be run. It is either a real binary, or a copy of one of
  // mockube's executables.
  if (head.startsWith("\x7fELF")) return { program: unsimulatedStub, args };
  // Parse `#!interpreter [argument]`.
  const [, interpreter, argument] = /^#![ \t]*(\S+)(?:[ \t]+(.*?))?[ \t]*\n/.exec(head) ?? [];
  if (interpreter === undefined) throw new SystemError("ENOEXEC");
  if (depth === MAX_INTERPRETERS) throw new SystemError("ELOOP");
  return loadExecutable(
    files,
    interpreter,
    [interpreter, ...(argument ? [argument] : []), path, ...args.slice(1)],
    depth + 1,
  );
}

/** Resolves a path, or looks a name up in PATH. Throws ENOENT, or EACCES if the file is not executable. */
export function locate(files: ProcessFiles, name: string, path = PATH): string {
  const candidates = name.includes("/") ? [name] : path.split(":").map((folder) => `${folder || "."}/${name}`);
  let code: "ENOENT" | "EACCES" = "ENOENT";
  for (const candidate of name === "" ? [] : candidates) {
    const kind = files.kind(candidate);
    if (kind === "file" && files.may(candidate, "execute")) return candidate;
    if (kind !== undefined && (kind === "file" || name.includes("/"))) code = "EACCES";
  }
  throw new SystemError(code);
}

/** Holds the commands of packages that are not installed yet. */
export const PACKAGE_FOLDER = "/usr/lib/mockube";
/** This file exists if the real image may have programs that mockube does not know about. */
export const INCOMPLETE_MARKER = `${PACKAGE_FOLDER}/incomplete`;

/** Whether the real image may have a program that the simulated container lacks. */
export function mayExist(files: ProcessFiles, name: string): boolean {
  if (name === "" || files.kind(`${PACKAGE_FOLDER}/${name}`)) return false;
  // The real image may also have a known program in a bin folder that is not simulated, such as
  // /usr/lib/postgresql/17/bin/pg_dump.
  const [, folder, baseName] = /^(\/.+\/s?bin)\/([^/]+)$/.exec(name) ?? [];
  const isInPathInstead =
    folder && !files.kind(folder) && PATH.split(":").some((directory) => files.kind(`${directory}/${baseName}`));
  return Boolean(isInPathInstead || files.kind(INCOMPLETE_MARKER));
}

/** Finds the program of a command line. Throws like `locate`, and ENOEXEC for a file that is not a program. */
export const findExecutable = (
  files: ProcessFiles,
  env: ReadonlyMap<string, string>,
  args: readonly string[],
): Executable => loadExecutable(files, locate(files, args[0] ?? "", env.get("PATH")), args);

/** Like `findExecutable`, but returns a "not simulated" stub for a program that the real image may have. */
export function findExecutableOrStub(
  files: ProcessFiles,
  env: ReadonlyMap<string, string>,
  args: readonly string[],
): Executable {
  // Save the observer that tracks this command's file accesses, because `unobserved` unsets it during the lookup.
  const { observer } = files;
  return unobserved(files, () => {
    try {
      return findExecutable(files, env, args);
    } catch (error) {
      if (!(error instanceof SystemError)) throw error;
      const [name = ""] = args;
      // Decide whether the command might work in a real container. A missing program might exist there. A
      // non-executable file might have been made executable by a command that mockube skipped.
      const mayRun =
        error.code === "ENOENT"
          ? (observer?.mayHaveProgram(name) ?? mayExist(files, name))
          : error.code === "EACCES" && observer?.isForeignProgram(name);
      if (!mayRun) throw error;
      return { program: unknownCommandStub, args };
    }
  });
}
