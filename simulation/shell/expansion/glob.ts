import { countWork, isYieldDue } from "../../../api/machinery/work.js";
import { OutOfMemory, tryCall } from "../../errors.js";
import { hasGlobCharacters, matchesGlob, unescapeGlob } from "../../lib/glob/pattern.js";
import { unsimulatedError } from "../errors.js";
import type { Shell } from "../state/shell.js";
import type { Steps } from "../steps.js";
import { compileShellPattern, isExtglobPattern, toShellCharacters, withShellWorkLimit, yieldIfDue } from "./extglob.js";

const MAX_MATCHES = 1_000_000;
const STEPS_PER_FILE_ACCESS = 1000;

/** Whether a word needs pathname expansion. */
export const isGlob = (shell: Shell, text: string): boolean =>
  !shell.options.has("noglob") && (hasGlobCharacters(text) || isExtglobPattern(shell, text));

/** Returns the sorted paths that match a pattern. */
export function* expandGlob(shell: Shell, pattern: string): Steps<string[]> {
  const { files } = shell.process;
  let paths = [pattern.startsWith("/") ? "/" : ""];
  // Keep an empty last component, so that a trailing slash matches only folders.
  const components = pattern.split("/").filter((component, i, all) => component !== "" || i === all.length - 1);
  for (const [i, component] of components.entries()) {
    const isLast = i === components.length - 1;
    paths = yield* expandEach(shell, paths, (folder) => expandComponent(shell, folder, component, isLast));
  }
  // `**` finds paths level by level, and some twice.
  if (components.includes("**")) paths = [...new Set(paths)].sort();
  return yield* expandEach(shell, paths, (path) => (tryCall(() => files.lstat(path)) ? [path] : []));
}

function* expandEach(shell: Shell, paths: readonly string[], expand: (path: string) => string[]): Steps<string[]> {
  const results: string[] = [];
  for (const path of paths) {
    if (isYieldDue(STEPS_PER_FILE_ACCESS)) yield* yieldIfDue(shell);
    for (const result of withShellWorkLimit(() => expand(path))) results.push(result);
    if (results.length > MAX_MATCHES) throw new OutOfMemory();
  }
  return results;
}

/**
 * Appends the matches of one path component to `folder`, which ends with a slash, or is empty for the working
 * directory.
 */
function expandComponent(shell: Shell, folder: string, component: string, isLast: boolean): string[] {
  if (component === "**" && shell.shoptOptions.has("globstar")) {
    const paths = [folder, ...expandGlobstar(shell, folder, isLast)];
    return isLast ? paths.filter((path) => path !== "") : paths;
  }
  const separator = isLast ? "" : "/";
  if (!isGlob(shell, component)) return [folder + unescapeGlob(component) + separator];
  return matchNames(shell, folder || ".", component, isLast).map((name) => folder + name + separator);
}

/** Returns the names in `folder` that match a path component. Unless the component is the last, only folders match. */
function matchNames(shell: Shell, folder: string, component: string, isLast: boolean): string[] {
  const { shoptOptions, process } = shell;
  const { files } = process;
  // A real shell also has the descriptors of the folder and of its script.
  if (/^\/(?:dev|proc\/self)\/fd\/$/.test(folder)) throw unsimulatedError(`a glob in ${folder}`);
  const ignoresCase = shoptOptions.has("nocaseglob");
  const pattern = compileShellPattern(shell, ignoresCase ? component.toLowerCase() : component);
  const wantsHidden = component.startsWith(".") || component.startsWith("\\.");
  const isSelected = (name: string): boolean =>
    (name.startsWith(".") === wantsHidden || shoptOptions.has("dotglob")) &&
    matchesGlob(pattern, toShellCharacters(shell, ignoresCase ? name.toLowerCase() : name));
  // Only bash leaves out `.` and `..`.
  const dots = wantsHidden && !shell.isBash ? [".", ".."] : [];
  const names = (tryCall(() => [...dots, ...files.names(folder)]) ?? []).filter(isSelected);
  countWork(names.length * STEPS_PER_FILE_ACCESS);
  return isLast ? names : names.filter((name) => files.kind(`${folder}/${name}`) === "directory");
}

/** Expands `**` to all nested folders, plus all files if it ends the pattern. */
function expandGlobstar(shell: Shell, folder: string, withFiles: boolean): string[] {
  const { files } = shell.process;
  return matchNames(shell, folder || ".", "*", true).flatMap((name) => {
    const path = folder + name;
    const isFolder = files.lstat(path).kind === "directory";
    if (!isFolder) return withFiles ? [path] : [];
    return [withFiles ? path : `${path}/`, ...expandGlobstar(shell, `${path}/`, withFiles)];
  });
}
