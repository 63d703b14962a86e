/** Finds the host's programs for creating Linux namespaces, from util-linux and iproute2. */
import { accessSync, constants, realpathSync, statSync } from "node:fs";
import path from "node:path";

/** The PATH in which the tools are searched. It includes the sbin folders, which are not on every user's PATH. */
export const TOOL_PATH = [process.env.PATH, "/usr/sbin", "/sbin"].join(":");
export const ALWAYS_NEEDED = ["nsenter", "unshare", "mount", "pivot_root"] as const;

type SandboxTool = "setpriv" | "prlimit" | "umount" | "ip";
export type OptionalTool = SandboxTool | "podman" | "nft" | "flock";

export type NamespaceTools<More extends OptionalTool = never> = Readonly<
  Record<(typeof ALWAYS_NEEDED)[number] | More, string>
>;
export type SandboxTools = NamespaceTools<SandboxTool>;

/** Lists the programs with this name in the folders. A program that several folders link to is listed once. */
export function listPrograms(name: string, folders: string | readonly string[]): string[] {
  const byTarget = new Map<string, string>();
  const entries = typeof folders === "string" ? folders.split(":") : folders;
  for (const folder of entries.filter((entry) => path.isAbsolute(entry))) {
    const file = path.join(folder, name);
    try {
      accessSync(file, constants.X_OK);
      const target = realpathSync(file);
      if (statSync(file).isFile() && !byTarget.has(target)) byTarget.set(target, file);
    } catch {
      // The folder has no such program.
    }
  }
  return [...byTarget.values()];
}

/** Returns the path of a program in these folders. */
export const findProgram = (name: string, folders: string | readonly string[]): string | undefined =>
  listPrograms(name, folders)[0];

const foldersOfChosen = new Set<string>();
const foldersOfRejected = new Set<string>();

/** Records the folders in which the search has found working tools, and the folders in which it has rejected any. */
export function preferFolders(chosen: readonly string[], rejected: readonly string[]): void {
  for (const folder of chosen) foldersOfChosen.add(folder);
  for (const folder of rejected) foldersOfRejected.add(folder);
}

/**
 * The PATH of mockube's own scripts. It begins with the folders of the chosen tools, so the scripts also get the
 * system's `rm` or `cat`, and not a program of the same name from a project's packages.
 */
export function scriptPath(): string {
  const rank = (folder: string): number => {
    if (!foldersOfChosen.has(folder)) return 2;
    return foldersOfRejected.has(folder) ? 1 : 0;
  };
  return TOOL_PATH.split(":")
    .sort((a, b) => rank(path.normalize(`${a}/.`)) - rank(path.normalize(`${b}/.`)))
    .join(":");
}
