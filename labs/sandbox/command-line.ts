/** Builds the command line, resource limits and environment for a program in the sandbox. */

import type { SandboxTools } from "../../runtimes/common/tools.js";
import { rootOf, type SandboxNamespaces } from "./namespaces.js";
import { EMPTY_FOLDER, type SandboxedCommand, type SandboxPrograms } from "./types.js";

const MIB = 1024 ** 2;
/** Per-command resource limits. See setrlimit(2). */
const LIMITS = {
  /** Address space. Go programs reserve 1300 MiB at startup, but use little of it. */
  as: 2560 * MIB,
  /** Seconds of processor time. */
  cpu: 120,
  /** The maximum file size. */
  fsize: 100 * MIB,
  nofile: 256,
  core: 0,
};
/** The thread limit across all of a learner's commands. */
const MAX_THREADS = 1000;

/**
 * Whether the kernel counts threads per user namespace, as it does since Linux 5.14. Older kernels count all of the
 * user's threads.
 */
function countsThreadsPerNamespace(kernelRelease: string): boolean {
  const [major = 0, minor = 0] = kernelRelease.split(".").map(Number.parseFloat);
  return major > 5 || (major === 5 && minor >= 14);
}

/**
 * Builds the command that runs a program in the sandbox, preserving the working directory. Each program in the list runs
 * the next one. `ownerPid` and `learnerPid` are the PIDs of the processes that hold the namespaces.
 */
export function sandboxCommandLine(
  { setpriv, prlimit, nsenter, unshare }: SandboxTools,
  { helm }: SandboxPrograms,
  namespaces: SandboxNamespaces,
  command: SandboxedCommand,
  kernelRelease: string,
): readonly string[] {
  const { ownerPid, learnerPid } = namespaces;
  const { program = "kubectl", args } = command;
  const limits = Object.entries({
    ...LIMITS,
    ...(countsThreadsPerNamespace(kernelRelease) ? { nproc: MAX_THREADS } : {}),
  }).map(([name, limit]) => `--${name}=${limit}`);
  return [
    ...[setpriv, "--no-new-privs"],
    ...[prlimit, ...limits],
    // Join the owner's user namespace, which grants permission to join the other namespaces.
    ...[nsenter, `--target=${ownerPid}`, "--user", "--pid", "--no-fork", "--preserve-credentials"],
    // `unshare` stays outside the sandbox to wait for kubectl, even after Ctrl-C.
    ...[unshare, "--fork", "--kill-child"],
    ...(program === "helm" && helm ? helm.launcher : []),
    // Join the learner's namespaces, which drops all capabilities.
    ...[
      nsenter,
      `--target=${learnerPid}`,
      "--user",
      "--mount",
      "--net",
      "--ipc",
      "--uts",
      "--preserve-credentials",
      `--root=${rootOf(namespaces, command)}`,
      "--wd=.",
    ],
    program,
    ...args,
  ];
}

/**
 * Only variables that kubectl or Helm reads are passed on. Others, such as LD_PRELOAD or a locale that is a file path, could
 * affect the wrapper programs, which run outside the sandbox.
 */
const ALLOWED_VARIABLE = /^(?:HOME|TERM|TMPDIR|EDITOR|NO_COLOR|KUBE\w*|HELM_\w+)=|^(?:LANG|LC_\w+)=[\w.@-]*$/;

export const sandboxEnvironment = (env: Readonly<Record<string, string>>): Record<string, string> => ({
  // Before 1.34, kubectl can read a WebSocket message before it has created its streams, and then discards the output.
  // That happens on a busy machine. Source: readyChan in client-go's remotecommand/websocket.go.
  KUBECTL_REMOTE_COMMAND_WEBSOCKETS: "false",
  ...Object.fromEntries(Object.entries(env).filter(([name, value]) => ALLOWED_VARIABLE.test(`${name}=${value}`))),
  PATH: "/bin",
  // Helm runs WebAssembly plugins in its own process, which the seccomp filter would not prevent.
  HELM_PLUGINS: EMPTY_FOLDER,
  // Helm's launcher would warn about a locale that the host lacks.
  PERL_BADLANG: "0",
  // Delay Go's garbage collection. Most commands exit before they need it, which saves a fifth of their CPU time.
  GOGC: "400",
});
