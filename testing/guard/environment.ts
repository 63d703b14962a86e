/** The variables that carry the guards to a command, and to all that it starts. */
import { readFileSync, statSync } from "node:fs";
import path from "node:path";
import { withoutGuardVariables } from "../../client/kubeconfig/guards.js";
import type { OwnClusters } from "./own-clusters.js";
import { preloadVariables } from "./preloads.js";

/** `env` has a shim because `env -i` is how a script starts a child without KUBECONFIG. */
export const SHIMMED_PROGRAMS = ["kubectl", "helm", "terraform", "tofu", "env"];

/** A folder with the guards' scripts, which `folder.ts` writes. */
export interface GuardFolder {
  readonly path: string;
  readonly own: OwnClusters;
  /** What a program gets if it has lost KUBECONFIG. */
  readonly kubeconfig: string;
  /** The path of each program's shim, even if the program is not installed. */
  readonly shims: readonly string[];
  /** The value that the user's BASH_ENV had, and the one that replaces it. */
  readonly bashEnv?: { readonly users: string; readonly guarded: string };
}

export const pathsIn = (folder: string) => ({
  settings: path.join(folder, "settings.json"),
  bashEnv: path.join(folder, "bash-env"),
  python: path.join(folder, "python"),
  /** This folder has no program. It is on the PATH so that a shim finds its run even without MOCKUBE_GUARD_FOLDER. */
  run: path.join(folder, "mockube-run"),
  checks: path.join(folder, "mockube-run", "checks"),
});

/** Returns the folder that an environment names. A program that outlives its run has none. */
export function readGuardFolder(folder: string | undefined): GuardFolder | undefined {
  try {
    if (!folder) return undefined;
    const { own, kubeconfig, shims = [], bashEnv } = JSON.parse(readFileSync(pathsIn(folder).settings, "utf8"));
    return { path: folder, own: { ...own, servers: new Map(own.servers) }, kubeconfig, shims, bashEnv };
  } catch {
    return undefined;
  }
}

export function isProgram(file: string): boolean {
  try {
    const stats = statSync(file, { throwIfNoEntry: false });
    return stats?.isFile() === true && (stats.mode & 0o111) !== 0;
  } catch {
    return false;
  }
}

function shellVariables({ path: folder, shims, bashEnv }: GuardFolder, { PATH, BASH_ENV, SHLVL }: NodeJS.ProcessEnv) {
  const paths = pathsIn(folder);
  // A shim for a missing program would deceive `command -v helm || install`.
  const isInstalled = (shim: string) =>
    PATH?.split(":").some((entry) => isProgram(path.join(entry, path.basename(shim))));
  const shimFolders = shims.filter(isInstalled).map((shim) => path.dirname(shim));
  return {
    ...(PATH && { PATH: [...shimFolders, paths.run, PATH].join(":") }),
    // An outermost `bash -c` whose input is a socket, as are Node's pipes, reads ~/.bashrc instead of BASH_ENV.
    ...(!(Number(SHLVL) >= 1) && { SHLVL: "1" }),
    ...(!BASH_ENV && { BASH_ENV: paths.bashEnv }),
    // A test that makes up another value is about exactly that.
    ...(bashEnv && BASH_ENV === bashEnv.users && { BASH_ENV: bashEnv.guarded, MOCKUBE_USER_BASH_ENV: BASH_ENV }),
  };
}

export interface GuardedCommand {
  /** The program and its arguments, or a script. */
  readonly command: readonly string[];
  readonly cwd?: string;
  /** Whether Node and Python get the guards too. Default: true. */
  readonly preloads?: boolean;
}

/** Returns a copy of an environment with these guards, instead of any that it has. */
export function withGuardVariables(
  given: NodeJS.ProcessEnv,
  folder: GuardFolder,
  { command, cwd, preloads = true }: GuardedCommand,
): NodeJS.ProcessEnv {
  const env = withoutGuardVariables(given);
  return {
    ...env,
    ...folder.own.variables,
    ...(process.platform !== "win32" && shellVariables(folder, env)),
    ...(preloads && preloadVariables(pathsIn(folder.path).python, env, command, cwd)),
    MOCKUBE_GUARD_FOLDER: folder.path,
  };
}
