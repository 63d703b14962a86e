/** Process 1 of a pod whose containers share their processes. */

import type { ShutdownStack } from "../../client/helpers/shutdown-stack.js";
import { startNamespaceHolder } from "../host/holder.js";
import type { ImageHost } from "./host.js";

/** Once cat has printed its status, it needs no more files. Ignoring SIGCHLD makes the kernel reap its orphans. */
const PAUSE = `
set -- cat /proc/self/status -
! env --ignore-signal=CHLD true 2>/dev/null || exec env --ignore-signal=CHLD "$@"
exec "$@"
`;

/**
 * Replaces the root of a mount namespace, because a container with SYS_PTRACE can open /proc/1/root. No program is left
 * to unmount the old root afterwards, so it goes into a folder that another mount already covers.
 */
const HIDE_HOST = `
mount -n -t tmpfs tmpfs "$0"
mkdir -p "$0/empty/old"
cd "$0/empty"
mount -n -t tmpfs tmpfs "$0/empty"
pivot_root "$0" old
echo hidden
read -r _
`;

export interface PauseProcess {
  readonly hostPid: number;
  /** As runc sees it. */
  readonly pid: number;
}

export async function startPause(
  host: ImageHost,
  holderPid: number,
  podFolder: string,
  cleanup: ShutdownStack,
): Promise<PauseProcess> {
  const { nsenter, unshare } = host.tools;
  const enterPod = [nsenter, `--target=${holderPid}`, "--user", "--pid", "--net"];
  const pause = await startNamespaceHolder(
    [...enterPod, unshare, "--mount", "--pid", "--fork", "sh", "-c", PAUSE],
    host,
  );
  cleanup.add(() => pause.close());
  // The line lists its PIDs from the outermost namespace to its own.
  const [, hostPid, pid] = /^NSpid:\s+(\d+).*\s(\d+)\s+1$/m.exec(pause.firstOutputLine) ?? [];

  const enterPause = [nsenter, `--target=${hostPid}`, "--user", "--mount"];
  const hider = await startNamespaceHolder([...enterPause, "sh", "-ec", HIDE_HOST, podFolder], host);
  await hider.close();
  return { hostPid: Number(hostPid), pid: Number(pid) };
}
