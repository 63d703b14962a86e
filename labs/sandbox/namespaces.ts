/**
 * A learner's Linux namespaces, which two idle processes keep alive. When those processes exit, the kernel kills all
 * commands inside and removes all mounts.
 */
import { posix } from "node:path";
import { startNamespaceHolder } from "../../runtimes/common/holder.js";
import type { SandboxTools } from "../../runtimes/common/tools.js";
import {
  BRIDGE_PORT,
  CHECK_KUBECONFIG,
  DIFF_LAUNCHER,
  type SandboxedCommand,
  type SandboxOptions,
  type SandboxPrograms,
  UNSHARED_FOLDERS,
} from "./types.js";

export interface SandboxNamespaces {
  /** The PID of a process with all capabilities in the namespaces. Learners' commands never get these capabilities. */
  readonly ownerPid: number;
  /** The PID of a process that has no capabilities in the namespaces. */
  readonly learnerPid: number;
  readonly ended: Promise<void>;
  close(): Promise<void>;
}

/**
 * Returns the host's path of the folder that is `/` for a command. Each program has its own, so that kubectl cannot
 * start Helm without its seccomp filter. So do checks, for their kubeconfig.
 */
export const rootOf = ({ ownerPid }: SandboxNamespaces, { program = "kubectl", isCheck }: SandboxedCommand): string =>
  posix.join(`/proc/${ownerPid}/root`, program, isCheck ? "check" : "learner");

const CHECK_FOLDER = posix.dirname(CHECK_KUBECONFIG);

/**
 * The script that builds the sandbox. It runs as root of a new, otherwise unprivileged user namespace.
 * - The learner's root folder is mounted whole. Mounting a folder within it, such as /opt, would follow a learner's link.
 * - A bind mount keeps the flags of its source, so the folders from `system` are read-only.
 * - The new root is mounted over /sys, which always exists and cannot contain the files to be mounted.
 * - `DIFF_LAUNCHER` stands for `kubectl replace --kubeconfig=/dev/null --server=… --raw`. The sandbox has no shell, and a
 *   `#!` line adds only one argument, so it takes four scripts (execve(2), "Interpreter scripts").
 * - The idle processes wait for EOF on a pipe from mockube, so they exit even if mockube is killed.
 * - `umount` is unavailable after pivot_root, so it runs from a copy of the mounts. Afterwards, only the programs and
 *   the learner's folders remain visible.
 * - The last check verifies that /proc is gone, which confirms that the old root was unmounted.
 * - --no-canonicalize stops `mount` from rewriting paths that go through /proc/PID/cwd.
 */
const SETUP = `
umask 022
read -r owner _ </proc/self/stat
exec 3<&0
ip link set lo up
mount -t tmpfs -o size=1m,mode=755 sandbox /sys
cd /sys
mkdir before machine system private
(cd system && mkdir ${UNSHARED_FOLDERS.join(" ")} .${CHECK_FOLDER})
echo "127.0.0.1 localhost" >system/etc/hosts
for device in null tty; do
  : >system/dev/$device
  mount --bind /dev/$device system/dev/$device
  mount -o remount,bind,ro,nosuid,noexec system/dev/$device
done
add_program() {
  mkdir $1 $1/bin $1/learner $1/check
  : >$1/bin/$1
  mount --bind "$2" $1/bin/$1
  mount -o remount,bind,ro,nosuid,nodev $1/bin/$1
}
add_program kubectl "$KUBECTL"
mkdir kubectl/bin/bridge
echo "#!/bin/kubectl replace" >kubectl/bin/bridge/request
echo "#!/bin/bridge/request --kubeconfig=/dev/null" >kubectl/bin/bridge/config
echo "#!/bin/bridge/config --server=http://127.0.0.1:${BRIDGE_PORT}" >kubectl/bin/bridge/server
echo "#!/bin/bridge/server --raw" >kubectl${DIFF_LAUNCHER}
chmod 755 kubectl/bin/bridge/*
mount --bind kubectl/bin/bridge kubectl/bin/bridge
mount -o remount,bind,ro,nosuid,nodev kubectl/bin/bridge
[ -z "$HELM" ] || add_program helm "$HELM"
mount -t tmpfs -o size=1m,nosuid,nodev,noexec private private
(umask 077 && printf %s "$CHECK_CONFIG" >private/${posix.basename(CHECK_KUBECONFIG)})
mkfifo waits
unshare --user --map-user=1000 --map-group=1000 sh -c 'read -r learner _ </proc/self/stat; echo $learner; read -r _' <&3 >waits &
read -r learner <waits
rm waits
mount -o remount,bind,ro,nosuid,nodev,noexec /sys

mount --bind "$ROOT" machine
mount -o remount,bind,nosuid,nodev,noexec machine
for folder in ${UNSHARED_FOLDERS.join(" ")} home ".$HOME_PATH"; do
  if [ -L "machine/$folder" ]; then echo "$ROOT/$folder is a symbolic link" >&2; exit 1; fi
done
mount --bind "$HOME_SOURCE" "machine$HOME_PATH"
mount -o remount,bind,nosuid,nodev,noexec "machine$HOME_PATH"
for folder in ${UNSHARED_FOLDERS.join(" ")}; do mount --rbind system/$folder machine/$folder; done
for program in kubectl \${HELM:+helm}; do
  mount --rbind machine $program/learner
  mount --rbind $program/bin $program/learner/bin
  mount --rbind $program/learner $program/check
  mount --bind private $program/check${CHECK_FOLDER}
done

unshare --mount sh -ec "
  nsenter --target $owner --mount pivot_root /sys /sys/before
  nsenter --target $owner --mount --root=/ umount --no-canonicalize --lazy /proc/$owner/cwd/before"
[ ! -e /proc ]
echo $owner $learner
read -r _
`;

/** Creates a learner's namespaces. Rejects with the tools' error output on failure. */
export async function openNamespaces(
  { unshare }: SandboxTools,
  { kubectl, helm }: SandboxPrograms,
  { root, home, checkKubeconfig = "" }: SandboxOptions,
): Promise<SandboxNamespaces> {
  const namespaces = ["--map-root-user", "--mount", "--net", "--pid", "--ipc", "--uts", "--fork", "--kill-child"];
  const { firstOutputLine, ended, close } = await startNamespaceHolder([unshare, ...namespaces, "sh", "-euc", SETUP], {
    env: {
      KUBECTL: kubectl,
      HELM: helm?.path ?? "",
      ROOT: root,
      HOME_SOURCE: home.source,
      HOME_PATH: home.path,
      CHECK_CONFIG: checkKubeconfig,
    },
  });
  // The script prints the two PIDs when the sandbox is ready.
  const [owner = 0, learner = 0] = firstOutputLine.split(" ").map(Number);
  return { ownerPid: owner, learnerPid: learner, ended, close };
}
