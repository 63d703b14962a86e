/** What the real containers of a pod share: a network, IPC, /dev/shm and optionally their processes. */

import { existsSync, mkdtempSync, writeFileSync } from "node:fs";
import path from "node:path";
import type { ShutdownStack } from "../../client/helpers/shutdown-stack.js";
import { runCommand } from "../common/commands.js";
import { createFiles } from "../common/files.js";
import HOLD_AS_INIT from "../common/hold-as-init.sh" with { type: "text" };
import { startNamespaceHolder } from "../common/holder.js";
import { keepNamespaces, type NamespaceFiles, namespacesOf, toEnterArguments } from "../common/namespace-files.js";
import { hasBegunToExit } from "../common/process-tree.js";
import { createParentCgroup, removeCgroup } from "./cgroups/files.js";
import type { ImageMachine } from "./context.js";
import type { IdRange, ImageHost } from "./host.js";
import INIT_POD from "./init-pod.sh" with { type: "text" };
import type { NetworkedPod, PodAttachment, RealNetwork } from "./network/index.js";
import type { NodeLink } from "./network/node.js";
import { type PauseProcess, startPause } from "./pause-container.js";
import { installShim } from "./shim.js";
import WITH_FOLDER from "./with-pod-folder.sh" with { type: "text" };

/**
 * Since Linux 6.1, this gives each network namespace that is created from the current namespace its own table of TCP
 * sockets. Reading a pod's /proc/net/tcp, as the relay does for each connection, otherwise walks the far larger table
 * of the machine.
 */
const OWN_SOCKET_TABLES = "file=/proc/sys/net/ipv4/tcp_child_ehash_entries; [ ! -w $file ] || echo 16384 >$file";

export interface PodSandbox {
  /**
   * Process 1 of the PID namespace in which runc runs. It ends when mockube does, and the kernel then kills every
   * container of the pod.
   */
  readonly holderPid: number;
  /** The parent of the folders of the pod's containers. */
  readonly folder: string;
  readonly sharedMemory: string;
  /** The pod's cgroup, if limits are enforced. */
  readonly cgroup: string | undefined;
  /** The pod's pause container, if the pod has `shareProcessNamespace`. */
  readonly pause: PauseProcess | undefined;
  readonly network: PodAttachment;
  /** Resolves when the holder has exited, and the shell around it has removed the folder. */
  readonly ended: Promise<void>;
  /** Ends the holder, and with it all containers. */
  end(): Promise<void>;
}

/** Whether the sandbox can start no more containers. Its containers' exits can be seen long before `ended` resolves. */
export const isSandboxDead = ({ holderPid, pause }: PodSandbox): boolean =>
  hasBegunToExit(holderPid) || (pause !== undefined && hasBegunToExit(pause.hostPid));

/**
 * Creates a user namespace with the same IDs as mockube's own. In the new namespace, the capabilities of a container do
 * not apply to the host, even if mockube runs as root.
 */
export async function openUserNamespace(
  { tools, log, uids, gids }: ImageHost,
  cleanup: ShutdownStack,
): Promise<NamespaceFiles> {
  const holder = await startNamespaceHolder([tools.unshare, "--user", "--net", "sh", "-c", "echo $$; read -r _"], {
    log,
  });
  const pid = Number(holder.firstOutputLine);
  const toMap = (ranges: readonly IdRange[]): string =>
    ranges.map(({ first, count }) => `${first} ${first} ${count}\n`).join("");
  try {
    writeFileSync(`/proc/${pid}/uid_map`, toMap(uids));
    writeFileSync(`/proc/${pid}/gid_map`, toMap(gids));
    const files = await keepNamespaces(pid, cleanup);
    await runCommand([tools.nsenter, ...toEnterArguments(files), "sh", "-c", OWN_SOCKET_TABLES], { log });
    return files;
  } finally {
    await holder.close();
  }
}

/** Creates a sandbox that has no network yet, unless it shares its node's network. */
export async function openPodNamespaces(
  { host, userNamespace, workFolder, cgroup: clusterCgroup }: ImageMachine,
  cleanup: ShutdownStack,
  node?: NodeLink,
): Promise<Omit<PodSandbox, "pause" | "network">> {
  const { nsenter, unshare } = host.tools;
  const folder = mkdtempSync(path.join(await workFolder.open(), "pod-"));
  const sharedMemory = path.join(folder, "shm");
  createFiles([{ path: sharedMemory, mode: 0o1777 }]);
  const cgroup = clusterCgroup && createParentCgroup(path.join(clusterCgroup, path.basename(folder)));
  if (cgroup) cleanup.add(() => removeCgroup(cgroup, host.log));
  const outer = node ? namespacesOf(node.attachment.owner.holderPid) : userNamespace;
  // The script removes the folder itself, unless it is killed.
  cleanup.add(() => existsSync(folder) && runCommand(["sh", "-c", WITH_FOLDER, folder], host));
  const command = [
    ...["sh", "-c", WITH_FOLDER, folder, nsenter, ...toEnterArguments(outer)],
    ...[
      unshare,
      ...(node ? [] : ["--net"]),
      "--ipc",
      "--mount",
      "--pid",
      "--fork",
      "sh",
      "-c",
      INIT_POD + HOLD_AS_INIT,
      folder,
    ],
  ];
  const holder = await startNamespaceHolder(command, host);
  cleanup.add(() => holder.close());
  const holderPid = Number(holder.firstOutputLine);
  // Without its holder, the node's network is out of mockube's reach.
  void node?.ended.then(() => holder.close());
  installShim(`/proc/${holderPid}/cwd`);
  return { holderPid, folder, sharedMemory, cgroup, ended: holder.ended, end: holder.close };
}

export async function openSandbox(
  machine: ImageMachine,
  network: RealNetwork,
  pod: NetworkedPod & { readonly sharesProcesses: boolean },
  cleanup: ShutdownStack,
): Promise<PodSandbox> {
  const node = pod.pod.spec.hostNetwork ? await network.joinNode(pod, cleanup) : undefined;
  const namespaces = await openPodNamespaces(machine, cleanup, node);
  const { holderPid, folder } = namespaces;
  const pause = pod.sharesProcesses ? await startPause(machine.host, holderPid, folder, cleanup) : undefined;
  // No container can join the PID namespace of a pause process that has ended, so the pod needs a new sandbox.
  void pause?.ended.then(namespaces.end);
  const attachment =
    node?.attachment ?? (await network.attach({ address: pod.address, holderPid, members: new Set([pod]) }, cleanup));
  return { ...namespaces, pause, network: attachment };
}
