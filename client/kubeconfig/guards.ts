/** Takes the guards for the user's own cluster (`testing/guard`) off a process that must not have them. */
import path from "node:path";
import { realProcess } from "../../host/processes/real-process.js";

/** `node --watch` passes the option on without quotes that it does not need. */
const PRELOAD_OPTION = /--require (?:"[^"]*[\\/]mockube-guard\.cjs"|[^\s"]*[\\/]mockube-guard\.cjs) ?/g;
const SUSPENDED = Symbol.for("mockube.guards-suspended");

/** The folder of the shims, which is in the home folder. */
export const SHIMS_FOLDER_NAME = ".mockube-shims";

/** Returns the entries of a search path that belong to the guards, or else the others. */
function filterEntries(env: NodeJS.ProcessEnv, name: string, areGuards: boolean): string[] {
  const folder = env.MOCKUBE_GUARD_FOLDER;
  const isGuard = (entry: string): boolean =>
    folder !== undefined && (entry.startsWith(folder + path.sep) || entry.includes(`/${SHIMS_FOLDER_NAME}/`));
  return env[name]?.split(path.delimiter).filter((entry) => isGuard(entry) === areGuards) ?? [];
}

export const listGuardsOnPath = (env: NodeJS.ProcessEnv): string[] => filterEntries(env, "PATH", true);

export const withoutPreloadOption = (options: string): string => options.replace(PRELOAD_OPTION, "");

/** Returns a copy of an environment, as it was before the guards were added. */
export function withoutGuardVariables(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const { MOCKUBE_GUARD_FOLDER: folder, MOCKUBE_USER_BASH_ENV: usersBashEnv, ...others } = env;
  if (!folder) return others;
  const restored = {
    PATH: filterEntries(env, "PATH", false).join(path.delimiter),
    PYTHONPATH: filterEntries(env, "PYTHONPATH", false).join(path.delimiter),
    NODE_OPTIONS: withoutPreloadOption(env.NODE_OPTIONS ?? ""),
    BASH_ENV: env.BASH_ENV?.startsWith(folder) ? usersBashEnv : env.BASH_ENV,
  };
  for (const [name, value] of Object.entries(restored)) {
    if (value) others[name] = value;
    else if (env[name]) delete others[name];
  }
  return others;
}

/** The state is on `process`, because the guards are in another bundle than the product. */
export const areGuardsSuspended = (): boolean => Reflect.get(realProcess, SUSPENDED) === true;

/** Suspends the guards that are inside this Node process, and returns a function that undoes this. */
export function suspendGuards(): () => void {
  const before = areGuardsSuspended();
  Reflect.set(realProcess, SUSPENDED, true);
  return () => void Reflect.set(realProcess, SUSPENDED, before);
}
