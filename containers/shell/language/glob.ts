import { OutOfMemory } from "../../errors.js";
import { tryCall } from "../complain.js";
import { isGrouped, patternIn } from "./extglob.js";
import { isPattern, matches, unquoted } from "./pattern.js";
import type { Shell } from "./shell.js";

const MAX_MATCHES = 1_000_000;

/** Whether a word needs pathname expansion. */
export const isGlob = (shell: Shell, text: string): boolean =>
  !shell.options.has("noglob") && (isPattern(text) || isGrouped(shell, text));

/** Returns the sorted paths that match a pattern. */
export function pathsOf(shell: Shell, pattern: string): string[] {
  const { files } = shell.process;
  let found = [pattern.startsWith("/") ? "/" : ""];
  const steps = pattern.split("/").filter((step, i, all) => step !== "" || i === all.length - 1);
  for (const [i, step] of steps.entries()) {
    const isLast = i === steps.length - 1;
    const end = isLast ? "" : "/";
    if (step === "**" && shell.extras.has("globstar"))
      found = found
        .flatMap((folder) => [folder, ...below(shell, folder, isLast)])
        .filter((path) => path !== "" || !isLast);
    else if (isGlob(shell, step))
      found = found.flatMap((folder) => namesIn(shell, folder || ".", step, isLast).map((name) => folder + name + end));
    else found = found.map((folder) => folder + unquoted(step) + end);
    if (found.length > MAX_MATCHES) throw new OutOfMemory();
  }
  return found.filter((path) => tryCall(() => files.lstat(path)));
}

function namesIn(shell: Shell, folder: string, step: string, isLast: boolean): string[] {
  const { extras, process } = shell;
  const { files } = process;
  const ignoresCase = extras.has("nocaseglob");
  const pattern = patternIn(shell, ignoresCase ? step.toLowerCase() : step);
  const isHidden = step.startsWith(".") || step.startsWith("\\.");
  const isSelected = (name: string): boolean =>
    (name.startsWith(".") === isHidden || extras.has("dotglob")) &&
    matches(pattern, ignoresCase ? name.toLowerCase() : name);
  const names = (tryCall(() => files.names(folder)) ?? []).filter(isSelected);
  return isLast ? names : names.filter((name) => files.kind(`${folder}/${name}`) === "directory");
}

/** Expands `**` to all nested folders, plus all files if it ends the pattern. */
function below(shell: Shell, folder: string, withFiles: boolean): string[] {
  const { files } = shell.process;
  return namesIn(shell, folder || ".", "*", true).flatMap((name) => {
    const path = folder + name;
    const isFolder = files.lstat(path).kind === "directory";
    if (!isFolder) return withFiles ? [path] : [];
    return [withFiles ? path : `${path}/`, ...below(shell, `${path}/`, withFiles)];
  });
}
