/** Puts the guards into Node and Python, through NODE_OPTIONS and PYTHONPATH. */
import { existsSync, readFileSync, statSync } from "node:fs";
import path from "node:path";
import { threadScript } from "../runners/package-files.js";

/** Larger files are programs or bundles. */
const MAX_SCRIPT_BYTES = 256 * 1024;
/** A script is the program, or follows it and a few options. */
const MAX_SCRIPT_POSITION = 4;

/** Matches text for a shell or for make that gives a variable a default. JavaScript and bash read it alike. */
const defaultFor = (name: string): string => `[$][{]${name}:?[-=][^}]|-z "?[$][{]?${name}|${name} *[?]=`;

/** A script that matches would behave differently with the variable. Node 20 lacks the permission to read a preload. */
export const CONFLICTS = {
  NODE_OPTIONS: `${defaultFor("NODE_OPTIONS")}|--(experimental-)?permission`,
  PYTHONPATH: defaultFor("PYTHONPATH"),
};

/** Node fails without its preload, so that is a file of the package, which outlasts the run. */
const PRELOAD_FILE = threadScript("mockube-guard.cjs");
export const NODE_PRELOAD_OPTION = `--require ${JSON.stringify(PRELOAD_FILE)}`;

function readScript(file: string): string {
  try {
    const stats = statSync(file, { throwIfNoEntry: false });
    return stats?.isFile() && stats.size <= MAX_SCRIPT_BYTES && !file.startsWith("/dev/")
      ? readFileSync(file, "latin1")
      : "";
  } catch {
    return "";
  }
}

/** Returns the command's words, and the text of the shell scripts and the makefile that it runs. */
function textOf(command: readonly string[], cwd: string): string {
  const words = command.flatMap((word) => word.split(/\s+/, MAX_SCRIPT_POSITION)).slice(0, MAX_SCRIPT_POSITION);
  const files = words.map((word) => (path.basename(word) === "make" ? "Makefile" : word));
  const scripts = files.filter((file) => ["", ".sh"].includes(path.extname(file)));
  return [...command, ...scripts.map((file) => readScript(path.resolve(cwd, file)))].join("\n");
}

/** Returns the variables to set for a command. `pythonFolder` has the guards' `sitecustomize.py`. */
export function preloadVariables(
  pythonFolder: string,
  env: NodeJS.ProcessEnv,
  command: readonly string[],
  cwd = ".",
): NodeJS.ProcessEnv {
  const text = `${textOf(command, cwd)}\n${env.NODE_OPTIONS ?? ""}`;
  const fits = (name: keyof typeof CONFLICTS): boolean => !new RegExp(CONFLICTS[name]).test(text);
  return {
    ...(fits("PYTHONPATH") && { PYTHONPATH: [pythonFolder, env.PYTHONPATH].filter(Boolean).join(path.delimiter) }),
    // `npm ci` removes the package before it runs the scripts of others.
    ...(fits("NODE_OPTIONS") &&
      existsSync(PRELOAD_FILE) && { NODE_OPTIONS: [NODE_PRELOAD_OPTION, env.NODE_OPTIONS].filter(Boolean).join(" ") }),
  };
}
