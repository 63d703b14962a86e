/**
 * Finds out whether a container's arguments name a program. An entry script that ends with `exec "$@"` would run it, and
 * nothing tells such a script from any other mapped program.
 */
import { accessSync, constants, statSync } from "node:fs";
import path from "node:path";
import { isWithin } from "../../../api/machinery/paths.js";
import { succeeds } from "../../../api/machinery/unless-throws.js";
import { readHead } from "../../../host/files/read-head.js";
import { findProgram } from "../../common/tools.js";
import type { LocalStart } from "./description.js";
import { SCRIPT_NAME } from "./interpreters.js";
import { findNamedScript, type WorkingDir } from "./own-script.js";

/** Package managers and activated environments put these folders of a project on the PATH. */
const PROJECT_PROGRAMS = ["node_modules/.bin", ".venv/bin"];

/** Returns the first word, and the first after `--`. An entry script may also pass one argument to `sh -c` or `eval`. */
function listLeadingWords(args: readonly string[]): string[] {
  const separator = args.indexOf("--");
  const leading = separator < 0 ? [args[0]] : [args[0], args[separator + 1]];
  return leading.map((word = "") => word.trim().split(/\s/)[0]).filter((word) => word !== "" && !word.startsWith("-"));
}

/** Some file systems and ConfigMaps make every file executable, so a name such as `redis.conf` is no program. */
function isScriptOrProgram(file: string): boolean {
  if (!succeeds(() => accessSync(file)) || !statSync(file).isFile()) return false;
  if (SCRIPT_NAME.test(file) || readHead(file, 2) === "#!") return true;
  return path.extname(file) === "" && succeeds(() => accessSync(file, constants.X_OK));
}

function isOnPath({ settings }: LocalStart, word: string): boolean {
  if (word.includes("/")) return false;
  const folders = [
    ...PROJECT_PROGRAMS.map((folder) => path.join(settings.cwd, folder)),
    ...(process.env.PATH ?? "").split(path.delimiter),
  ];
  // Only Windows sets this variable.
  const extensions = ["", ...(process.env.PATHEXT?.split(";") ?? [])];
  return extensions.some((extension) => findProgram(word + extension, folders));
}

/** The files of this machine that a path in the container may stand for. */
function listFiles(
  { argv, settings, volumes }: LocalStart,
  { workingDir, hasWorkingDir }: WorkingDir,
  word: string,
): string[] {
  const inContainer = path.posix.resolve(workingDir, word);
  const folders = hasWorkingDir ? [...volumes, { path: workingDir, source: settings.cwd }] : volumes;
  const mounted = folders
    .filter((folder) => isWithin(inContainer, folder.path))
    .map((folder) => path.join(folder.source, path.posix.relative(folder.path, inContainer)));
  // The process's PATH begins with the folder of the user's program.
  return [path.resolve(settings.cwd, word), path.resolve(path.dirname(argv[0]), word), ...mounted];
}

/** `args` are what the container passes to the user's program. They may repeat the script that the user has chosen. */
export function namesProgram(start: LocalStart, image: WorkingDir, args: readonly string[]): boolean {
  const script = findNamedScript(start, image, args);
  const added = script?.place === "mapping" ? args.slice(script.index + 1) : args;
  return listLeadingWords(added).some(
    (word) => isOnPath(start, word) || listFiles(start, image, word).some(isScriptOrProgram),
  );
}
