/** Writes the scripts that guard the programs below a command or a test. They are temporary, and leave HOME alone. */
import fs from "node:fs";
import path from "node:path";
import { singleQuote } from "../../api/machinery/single-quote.js";
import { withoutGuardVariables } from "../../client/kubeconfig/guards.js";
import { mockubeHome } from "../../host/named-clusters.js";
import { createTemporaryFolder, processTempFolder } from "../../host/temporary/index.js";
import { processPrefix } from "../../host/temporary/owner.js";
import { type GuardFolder, pathsIn, SHIMMED_PROGRAMS } from "./environment.js";
import { type OwnClusters, serversIn } from "./own-clusters.js";
import { CONFLICTS, NODE_PRELOAD_OPTION } from "./preloads.js";
import BASH_ENV from "./scripts/bash-env.sh" with { type: "text" };
import FIND_OWN from "./scripts/find-own.sh" with { type: "text" };
import SHIM from "./scripts/shim.sh" with { type: "text" };
import SITE_CUSTOMIZE from "./scripts/sitecustomize.py" with { type: "text" };

/** bash expands this to nothing in the value of BASH_ENV. Other programs take it literally. */
// biome-ignore lint/suspicious/noTemplateCurlyInString: this is the shell's syntax
const EMPTY_IN_BASH = "${0:0:0}";

function write(file: string, text: string, mode = 0o600): void {
  fs.mkdirSync(path.dirname(file), { recursive: true });
  fs.writeFileSync(file, text, { mode });
}

/** A shell would skip the shims in silence if the temporary folder is mounted with `noexec`. */
function createFolderForPrograms(): string {
  // Vitest removes the process's folder after each file.
  fs.mkdirSync(processTempFolder(), { recursive: true, mode: 0o700 });
  const folder = fs.mkdtempSync(path.join(processTempFolder(), "guard-"));
  const probe = pathsIn(folder).shim(SHIMMED_PROGRAMS[0]);
  write(probe, "", 0o700);
  try {
    fs.accessSync(probe, fs.constants.X_OK);
    return folder;
  } catch {
    fs.mkdirSync(mockubeHome(), { recursive: true, mode: 0o700 });
    return createTemporaryFolder(processPrefix(), mockubeHome());
  }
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

function writeShellScripts(folder: string, own: OwnClusters, kubeconfig: string): void {
  const paths = pathsIn(folder);
  const assign = (settings: Record<string, string>): string =>
    Object.entries({ folder, home: own.home, kubeconfig, ...settings })
      .map(([name, value]) => `_mockube_${name}=${singleQuote(value)}`)
      .join(" ");
  write(path.join(folder, "servers"), serverPatterns(own));
  // dash drops variables such as TF_VAR_a-b. With -p, bash reads no startup file.
  const interpreter = fs.existsSync("/bin/bash") ? "/bin/bash -p" : "/bin/sh";
  for (const program of SHIMMED_PROGRAMS)
    write(paths.shim(program), [`#!${interpreter}`, assign({ program }), FIND_OWN, SHIM].join("\n"), 0o700);
  const preloads = assign({
    node_options: NODE_PRELOAD_OPTION,
    node_conflict: CONFLICTS.NODE_OPTIONS,
    python_conflict: CONFLICTS.PYTHONPATH,
  });
  write(paths.bashEnv, [`{ _mockube_last_word=$_ ${preloads}; } 2>/dev/null`, FIND_OWN, BASH_ENV].join("\n"));
}

/** `env` is the environment of the user. */
export function writeGuardFolder(own: OwnClusters, kubeconfig: string, env: NodeJS.ProcessEnv): GuardFolder {
  const folder = createFolderForPrograms();
  const paths = pathsIn(folder);
  const hasShell = process.platform !== "win32";
  if (hasShell) writeShellScripts(folder, own, kubeconfig);
  const users = withoutGuardVariables(env).BASH_ENV;
  const bashEnv = hasShell && users ? { users, guarded: replaceBashEnv(folder, users) } : undefined;
  const constants = `# coding: utf-8\nHOME, KUBECONFIG = ${JSON.stringify([own.home, kubeconfig])}\n`;
  write(path.join(paths.python, "sitecustomize.py"), constants + SITE_CUSTOMIZE);
  write(paths.settings, JSON.stringify({ own: { ...own, servers: [...own.servers] }, kubeconfig, bashEnv }));
  return { path: folder, own, kubeconfig, bashEnv };
}
