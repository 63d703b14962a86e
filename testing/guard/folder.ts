/** Writes the scripts that guard the programs below a command or a test. All but the shims are temporary. */
import fs from "node:fs";
import path from "node:path";
import { singleQuote } from "../../api/machinery/single-quote.js";
import { withoutGuardVariables } from "../../client/kubeconfig/guards.js";
import { processTempFolder } from "../../host/temporary/index.js";
import { type GuardFolder, pathsIn } from "./environment.js";
import { type OwnClusters, serversIn } from "./own-clusters.js";
import { CONFLICTS, NODE_PRELOAD_OPTION } from "./preloads.js";
import BASH_ENV from "./scripts/bash-env.sh" with { type: "text" };
import CHECKS from "./scripts/checks.sh" with { type: "text" };
import FIND_OWN from "./scripts/find-own.sh" with { type: "text" };
import SITE_CUSTOMIZE from "./scripts/sitecustomize.py" with { type: "text" };
import { formatSettings, writeShims } from "./shims.js";

/** bash expands this to nothing in the value of BASH_ENV. Other programs take it literally. */
// biome-ignore lint/suspicious/noTemplateCurlyInString: this is the shell's syntax
const EMPTY_IN_BASH = "${0:0:0}";

function write(file: string, text: string): void {
  fs.mkdirSync(path.dirname(file), { recursive: true });
  fs.writeFileSync(file, text, { mode: 0o600 });
}

function createRunFolder(): string {
  // Vitest removes the process's folder after each file.
  fs.mkdirSync(processTempFolder(), { recursive: true, mode: 0o700 });
  return fs.mkdtempSync(path.join(processTempFolder(), "guard-"));
}

/** Returns a line for `grep -E -f` for each spelling of the user's servers. */
function serverPatterns({ files, servers }: OwnClusters): string {
  const urls = files.flatMap(serversIn).flatMap(([address, url]) => (servers.has(address) ? url : []));
  const patterns = urls.map((url) => {
    const address = url.replace(/^\w+:\/\/|\/+$/g, "").replace(/[.[\\*^$(){?+|]/g, "\\$&");
    return `server["']?[[:space:]]*:[[:space:]]*["']?([a-z]+://)?${address}/*([[:space:]"',}]|$)`;
  });
  // BSD's grep matches every line if the list is empty.
  return `${[...new Set(["^no server$", ...patterns])].join("\n")}\n`;
}

/**
 * A script can write to "$BASH_ENV", as is usual on CircleCI. So the new value leads bash to the guards' script, and
 * any other program to the user's file.
 */
function replaceBashEnv(folder: string, users: string): string {
  const { bashEnv } = pathsIn(folder);
  if (!path.isAbsolute(users) || /[$`\\]/.test(users)) return bashEnv;
  const [parent, name] = [path.join(folder, "startup"), path.basename(users)];
  fs.mkdirSync(parent);
  fs.symlinkSync(bashEnv, path.join(parent, name));
  fs.symlinkSync(path.dirname(users), parent + EMPTY_IN_BASH);
  return path.join(parent + EMPTY_IN_BASH, name);
}

function writeShellScripts(folder: string, own: OwnClusters, kubeconfig: string, shims: readonly string[]): void {
  const paths = pathsIn(folder);
  const settings = { folder, home: own.home, kubeconfig };
  write(path.join(folder, "servers"), serverPatterns(own));
  write(paths.checks, [formatSettings(settings), FIND_OWN, CHECKS].join("\n"));
  const assignments = formatSettings({
    ...settings,
    run: paths.run,
    node_options: NODE_PRELOAD_OPTION,
    node_conflict: CONFLICTS.NODE_OPTIONS,
    python_conflict: CONFLICTS.PYTHONPATH,
  });
  const shimList = `_mockube_shims=(${shims.map(singleQuote).join(" ")})`;
  const header = `{ _mockube_last_word=$_ ${assignments} ${shimList}; } 2>/dev/null`;
  write(paths.bashEnv, [header, FIND_OWN, BASH_ENV].join("\n"));
}

/** `env` is the environment of the user. */
export function writeGuardFolder(own: OwnClusters, kubeconfig: string, env: NodeJS.ProcessEnv): GuardFolder {
  const folder = createRunFolder();
  const paths = pathsIn(folder);
  const hasShell = process.platform !== "win32";
  const { BASH_ENV: users, PATH = "" } = withoutGuardVariables(env);
  const shims = hasShell ? writeShims(own.home, folder, PATH) : [];
  if (hasShell) writeShellScripts(folder, own, kubeconfig, shims);
  const bashEnv = hasShell && users ? { users, guarded: replaceBashEnv(folder, users) } : undefined;
  const constants = `# coding: utf-8\nHOME, KUBECONFIG = ${JSON.stringify([own.home, kubeconfig])}\n`;
  write(path.join(paths.python, "sitecustomize.py"), constants + SITE_CUSTOMIZE);
  write(paths.settings, JSON.stringify({ own: { ...own, servers: [...own.servers] }, kubeconfig, shims, bashEnv }));
  return { path: folder, own, kubeconfig, shims, bashEnv };
}
