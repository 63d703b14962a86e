/** What the real containers of a pod share: a network, IPC, /dev/shm and optionally their processes. */
import { realpathSync, writeFileSync } from "node:fs";
import path from "node:path";
import type { ShutdownStack } from "../../client/helpers/shutdown-stack.js";
import { createFiles } from "../host/files.js";
import { HOLD_AS_INIT, startNamespaceHolder } from "../host/holder.js";
import { createTemporaryFolder, keepFolder } from "../host/temporary/index.js";
import type { IdRange, ImageHost } from "./host.js";
import { openClusterNetwork, type PodTraffic } from "./network.js";
import { type PauseProcess, startPause } from "./pause.js";

/** Prints the PID that it has on the host, whose /proc it still sees. */
const INIT = `read -r pid _ </proc/self/stat; echo "$pid" ${HOLD_AS_INIT}`;
/** Runs its arguments, and then removes the folder $0, even if mockube has been killed. */
const REMOVE_AFTERWARDS = '"$@"; rm -rf "$0"';

export interface PodSandbox {
  /**
   * Process 1 of the PID namespace in which runc runs. It ends when mockube does, and the kernel then kills every
   * container of the pod.
   */
  readonly holderPid: number;
  /** Has the folders of the pod's containers. */
  readonly folder: string;
  readonly sharedMemory: string;
  /** Only with `shareProcessNamespace`. */
  readonly pause: PauseProcess | undefined;
  readonly network: Awaited<ReturnType<typeof openClusterNetwork>>;
}

/**
 * Creates a user namespace with the same IDs as this one, and returns the PID of its holder. In it, the capabilities of
 * a container do not apply to the host, even if mockube runs as root.
 */
export async function openUserNamespace({ tools, uids, gids }: ImageHost, cleanup: ShutdownStack): Promise<number> {
  const holder = await startNamespaceHolder([tools.unshare, "--user", "sh", "-c", "echo $$; read -r _"]);
  cleanup.add(() => holder.close());
  const pid = Number(holder.firstOutputLine);
  const toMap = (ranges: readonly IdRange[]): string =>
    ranges.map(({ first, count }) => `${first} ${first} ${count}\n`).join("");
  writeFileSync(`/proc/${pid}/uid_map`, toMap(uids));
  writeFileSync(`/proc/${pid}/gid_map`, toMap(gids));
  return pid;
}

export async function openSandbox(
  { tools }: ImageHost,
  userNamespacePid: number,
  pod: PodTraffic & { readonly sharesProcesses: boolean },
  cleanup: ShutdownStack,
): Promise<PodSandbox> {
  const { nsenter, unshare } = tools;
  const temporaryFolder = createTemporaryFolder();
  const folder = realpathSync(temporaryFolder);
  const sharedMemory = path.join(folder, "shm");
  createFiles([{ path: sharedMemory, mode: 0o1777 }]);
  const startInit = ["--pid", "--fork", "sh", "-c", INIT];
  const holder = await startNamespaceHolder([
    ...["sh", "-c", REMOVE_AFTERWARDS, folder],
    ...[nsenter, `--target=${userNamespacePid}`, "--user", unshare, "--net", "--ipc", ...startInit],
  ]);
  // Only the holder knows when no container can change the folder any more.
  keepFolder(temporaryFolder);
  cleanup.add(() => holder.close());
  const holderPid = Number(holder.firstOutputLine);

  const pause = pod.sharesProcesses ? await startPause(tools, holderPid, folder, cleanup) : undefined;
  return { holderPid, folder, sharedMemory, pause, network: await openClusterNetwork(tools, holderPid, pod, cleanup) };
}
