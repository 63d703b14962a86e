/** Resolves a command line to a simulated program, through PATH and `#!` lines. */
import { SystemError } from "../errors.js";
import type { ProcessFiles } from "../files/files.js";
import { runUnobserved } from "../files/observer.js";
import type { ProcessStart, Program } from "./program.js";
import { unknownCommandStub, unsimulatedStub } from "./stubs.js";
import { DEFAULT_PATH, mayExistInRealImage } from "./supervision/real-image.js";

export interface Executable {
  readonly program: Program;
  readonly args: readonly string[];
  /** For a setuid file: the program runs as this user. */
  readonly setuidOwner?: number;
}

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

/** Finds what a new process runs. A setuid program gets the files as its file's owner, unless no_new_privs is set. */
export function findExecutableForStart(
  start: ProcessStart,
  files: ProcessFiles,
  env: ReadonlyMap<string, string>,
  { noNewPrivileges }: { readonly noNewPrivileges?: boolean | undefined },
): Executable & { readonly files: ProcessFiles } {
  if (start.program) return { program: start.program, args: start.args, files };
  const { program, args, setuidOwner: uid } = findExecutableOrStub(files, env, start.args);
  return { program, args, files: uid === undefined || noNewPrivileges ? files : files.fork({ ...files.user, uid }) };
}
