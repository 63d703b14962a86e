/** Lets an unprivileged command work in Podman's user namespace, where the user is root and has a range of IDs. */

import { type ChildProcess, type SpawnOptions, spawn, spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { readlink } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { UserError } from "../../host/user-error.js";
import { type NamespaceHolder, startNamespaceHolder } from "../common/holder.js";
import { searchTool } from "../common/tool-search.js";
import { listPrograms, TOOL_PATH } from "../common/tools.js";
import { requireTools } from "./host.js";
import { requireStep } from "./setup-errors.js";
import { announceSlowPodman } from "./slow-podman.js";

/** These variables tell a later Podman that it is in the namespace already, and whose store to use. */
const PODMAN_VARIABLE = /^(_?CONTAINERS_\w+|XDG_RUNTIME_DIR)=(.*)/s;

/**
 * Podman takes the first newuidmap and newgidmap on its PATH. If that fails, Podman is run again with the PATH of
 * mockube's scripts.
 */
async function startInUserNamespace(podman: string): Promise<NamespaceHolder> {
  const command = [podman, "--log-level=error", "unshare", "/bin/sh", "-c", "echo $$; read -r _"];
  try {
    return await startNamespaceHolder(command, { env: process.env });
  } catch (error) {
    if (["newuidmap", "newgidmap"].every((name) => listPrograms(name, TOOL_PATH).length < 2)) throw error;
    return startNamespaceHolder(command, { env: { ...process.env, PATH: undefined } });
  }
}

/**
 * Starts a command in the namespace. `podman unshare` only opens the namespace, because as the command's parent it
 * would not pass signals on. Unless it is detached, the command is killed with this process.
 */
export async function spawnInUserNamespace(
  argv: readonly string[],
  options: SpawnOptions,
  notify: (notice: string) => void,
): Promise<ChildProcess> {
  const tools = await requireTools(notify);
  const { podman, nsenter, setpriv } = tools;
  const starting = startInUserNamespace(podman);
  const holder = await requireStep("podmanUnshare", announceSlowPodman(starting, notify), tools);
  const pid = Number(holder.firstOutputLine);
  const env = { ...options.env };
  for (const entry of readFileSync(`/proc/${pid}/environ`, "utf8").split("\0")) {
    const [, name, value] = PODMAN_VARIABLE.exec(entry) ?? [];
    if (name) env[name] = value;
  }
  // Entering a mount namespace changes the working directory.
  const changeFolder = ["/bin/sh", "-c", 'cd "$0" && exec "$@"', process.cwd()];
  const endWithParent = options.detached ? [] : [setpriv, "--pdeathsig=KILL"];
  const enter = [`--target=${pid}`, "--user", "--mount", "--preserve-credentials"];
  const child = spawn(nsenter, [...enter, ...endWithParent, ...changeFolder, ...argv], { ...options, env });
  void untilEntered(child).then(() => holder.close());
  return child;
}

async function untilEntered({ pid }: ChildProcess): Promise<void> {
  const own = await readlink("/proc/self/ns/user");
  while ((await readlink(`/proc/${pid}/ns/user`).catch(() => undefined)) === own) await sleep(10);
}

/** Gives the files of containers to the user, who can then delete them. No link below `paths` is followed. */
export async function takeOwnership(paths: readonly string[]): Promise<void> {
  const { file: podman = "podman" } = await searchTool("podman");
  const args = ["unshare", "find", "-H", ...paths, "!", "-user", "0", "-exec", "chown", "-h", "0", "{}", "+"];
  const { status, stderr, error } = spawnSync(podman, args, { encoding: "utf8" });
  if (status !== 0)
    throw new UserError(
      `deleting the files of real images needs \`podman unshare\`, which failed: ${error?.message ?? stderr.trim()}`,
    );
}
