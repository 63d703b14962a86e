/** Gives the operator a home folder in which `~/.kube/config` leads to its fork, and everything else to the user's files. */
import { copyFileSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, symlinkSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { removeTree } from "../../client/helpers/remove-tree.js";

export interface OperatorHome {
  readonly env: NodeJS.ProcessEnv;
  remove(): Promise<void>;
}

/** A user in a container may have no home folder, and most users have no settings for Go. */
function readOr<T>(read: () => T, fallback: T): T {
  try {
    return read();
  } catch {
    return fallback;
  }
}

/**
 * Keeps the folders of toolchains at their real paths. Go and Cargo would otherwise rebuild every dependency in each run,
 * because its path has changed, and a new virtual environment would link to an interpreter through a temporary path.
 */
function toolchainFolders(home: string, env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const isMac = process.platform === "darwin";
  const configFolder = isMac
    ? path.join(home, "Library/Application Support")
    : env.XDG_CONFIG_HOME || path.join(home, ".config");
  // A variable would override what `go env -w` has saved.
  const goSettings = readOr(() => readFileSync(env.GOENV || path.join(configFolder, "go/env"), "utf8"), "");
  const defaults = {
    CARGO_HOME: ".cargo",
    RUSTUP_HOME: ".rustup",
    ...(!/^GOPATH=./m.test(goSettings) && { GOPATH: "go" }),
    ...(!isMac && { XDG_CACHE_HOME: ".cache", XDG_DATA_HOME: ".local/share" }),
  };
  return Object.fromEntries(
    Object.entries(defaults).map(([name, folder]) => [name, env[name] || path.join(home, folder)]),
  );
}

export const userHome = (): string => path.resolve(readOr(os.homedir, "") || "/nonexistent");

/** The folder is created next to the kubeconfig, which is in mockube's temporary folder. */
export function createOperatorHome(kubeconfig: string, home = userHome(), env = process.env): OperatorHome {
  const folder = mkdtempSync(path.join(path.dirname(kubeconfig), "home-"));
  mkdirSync(path.join(folder, ".kube"));
  copyFileSync(kubeconfig, path.join(folder, ".kube/config"));
  for (const name of readOr(() => readdirSync(home), []))
    if (name !== ".kube") symlinkSync(path.join(home, name), path.join(folder, name));
  return {
    env: { ...toolchainFolders(home, env), HOME: folder },
    // Links are not followed. A file that cannot be removed must not cost the exploration its result.
    remove: () => removeTree(folder).catch(() => {}),
  };
}
