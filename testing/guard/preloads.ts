/** Puts the guards into Node and Python, through NODE_OPTIONS and PYTHONPATH. */
import { existsSync, readFileSync, statSync } from "node:fs";
import path from "node:path";
import { threadScript } from "../process/package-files.js";

/** Larger files are programs or bundles. */
const MAX_SCRIPT_BYTES = 256 * 1024;
/** A script is the program, or follows it and a few options. */
const MAX_SCRIPT_POSITION = 4;
const MAX_SCRIPTS = 32;
const SCRIPT_EXTENSIONS = ["", ".sh", ".py", ".js", ".mjs", ".cjs"];
/** Matches what a shell script or a makefile may run in turn. */
const NESTED_SCRIPT = /(?<![\w./-])(?:[\w./-]+\.sh|\.\/[\w./-]+|make)(?![\w./-])/g;

/** Matches a default for a variable in a shell, make, Python or JavaScript. JavaScript and bash read the pattern alike. */
const defaultFor = (name: string): string =>
  `[$][{]${name}:?[-=][^}]|-z "?[$][{]?${name}|${name} *([?]+|[|][|])=|setdefault[(].${name}`;

/** A script that matches would behave differently with the variable. With `--permission`, Node may not read the preload. */
export const CONFLICTS = {
  NODE_OPTIONS: `${defaultFor("NODE_OPTIONS")}|--(experimental-)?permission([^-a-z]|$)`,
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

/** Returns the command's words, and the text of the scripts and the makefile that it runs. */
function textOf(command: readonly string[], cwd: string): string {
  const texts = [command.join("\n")];
  const words = command.flatMap((word) => word.split(/\s+/, MAX_SCRIPT_POSITION)).slice(0, MAX_SCRIPT_POSITION);
  // The loop also visits the names that it adds.
  const names = new Set([...words, ...(texts[0].match(NESTED_SCRIPT) ?? [])]);
  for (const name of names) {
    const extension = path.extname(name);
    if (!SCRIPT_EXTENSIONS.includes(extension)) continue;
    const text = readScript(path.resolve(cwd, path.basename(name) === "make" ? "Makefile" : name));
    if (texts.push(text) > MAX_SCRIPTS) break;
    if (extension === "" || extension === ".sh") for (const [nested] of text.matchAll(NESTED_SCRIPT)) names.add(nested);
  }
  return texts.join("\n");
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
