/**
 * Records that a state folder has the environment `local`. The other environments are not recorded, because each start
 * may choose among them. A cluster can neither become local nor cease to be, because its objects have this machine's address.
 */
import { existsSync, writeFileSync } from "node:fs";
import path from "node:path";
import { removeFileSync } from "../../host/files/remove-tree.js";
import { hasCluster } from "./up-options.js";

export const LOCAL_ENVIRONMENT_FILE = "local-environment";

/** Returns undefined if the folder has no cluster. */
export const isLocalCluster = (folder: string | undefined): boolean | undefined =>
  folder !== undefined && hasCluster(folder) ? existsSync(path.join(folder, LOCAL_ENVIRONMENT_FILE)) : undefined;

/** Returns the environment of a start, or undefined for the default. `isLocal` is the result of `isLocalCluster`. */
export function resolveEnvironment<Name extends string>(
  requested: Name | undefined,
  isLocal: boolean | undefined,
): Name | "local" | undefined {
  if (isLocal) return "local";
  return isLocal === false && requested === "local" ? undefined : requested;
}

/** Call this before the folder gets its store. */
export function recordEnvironment(folder: string, environment: string): void {
  const file = path.join(folder, LOCAL_ENVIRONMENT_FILE);
  if (environment === "local") writeFileSync(file, "", { flush: true });
  else removeFileSync(file);
}
