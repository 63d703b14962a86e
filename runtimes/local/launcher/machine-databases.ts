/**
 * Keeps a manifest's command away from the databases of this machine. It was written for a cluster, so a client in it
 * that falls back on a default socket, a variable or an option file must not find the user's own data.
 */

import { existsSync, statSync } from "node:fs";
import path from "node:path";
import { isWithin } from "../../../api/machinery/paths.js";
import { DATABASES } from "../../../containers/databases/index.js";
import { homeFolder } from "../../../host/local-machine.js";
import type { MountAccess, ProcessDescription } from "../../common/description.js";
import type { LocalStart } from "./description.js";
import { isInVolume } from "./pod-context.js";

const INSTALLATIONS = DATABASES.map(({ installation }) => installation);
const APPLICATION_VARIABLE = /(?:^|_)(?:DATABASE|DATASOURCE|DB)_/;
/** A scheme may name a driver, as in `mysql+pymysql://`. */
const URL_SCHEME = /^(\w+)(?:\+\w+)?:\/\//;

function isDatabaseVariable(name: string, value: string): boolean {
  if (APPLICATION_VARIABLE.test(name) || value.startsWith("jdbc:")) return true;
  const scheme = URL_SCHEME.exec(value)?.[1] ?? "";
  return INSTALLATIONS.some(({ variables, urlScheme }) => variables.test(name) || urlScheme.test(scheme));
}

export const withoutDatabaseVariables = (env: NodeJS.ProcessEnv): NodeJS.ProcessEnv =>
  Object.fromEntries(Object.entries(env).filter(([name, value = ""]) => !isDatabaseVariable(name, value)));

const listDatabasePaths = (): string[] =>
  INSTALLATIONS.flatMap(({ paths }) => paths).map((file) =>
    file.startsWith("~/") ? path.join(homeFolder(), file.slice(2)) : file,
  );

/** Lists the paths to hide. On the host's network, the rest of /run stays, because the machine's resolver needs it. */
export function listHiddenPaths(start: LocalStart): string[] {
  if (!start.hasMounts) return [];
  const run = start.settings.network === "pod" ? ["/run"] : [];
  const others = listDatabasePaths().filter((file) => !run.some((folder) => isWithin(file, folder)));
  return [...run, ...others].filter((file) => existsSync(file) && !isInVolume(start, file));
}

/** Where the replacement of a hidden path is on the host. */
export const replacementOf = ({ folder }: LocalStart, file: string): string => path.join(folder, "hidden", file);

/** Puts an empty folder or file in the place of each path. A path that the machine lacks becomes a folder. */
export function hidePaths(
  start: LocalStart,
  paths: readonly string[],
  access: MountAccess,
): Pick<ProcessDescription, "files" | "mounts"> {
  const isFile = (file: string): boolean => statSync(file, { throwIfNoEntry: false })?.isFile() === true;
  return {
    files: paths.map((file) => ({ path: replacementOf(start, file), ...(isFile(file) && { text: "", mode: 0o600 }) })),
    mounts: paths.map((file) => ({ path: file, source: replacementOf(start, file), access })),
  };
}
