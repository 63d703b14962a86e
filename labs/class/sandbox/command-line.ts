/** The command line with which kubectl begins in its sandbox, and what it may use there. Pure. */

import type { SandboxTools } from "../../../testing/namespaces/tools.js";
import type { SandboxNamespaces } from "./namespaces.js";

const MIB = 1024 ** 2;
/** What one command may use; see setrlimit(2). */
const LIMITS = {
  /** Addresses of memory. Go programs begin with 1300 MiB, and use little of that. */
  as: 2560 * MIB,
  /** Seconds of processor time. */
  cpu: 120,
  /** The longest file that it can write. */
  fsize: 100 * MIB,
  nofile: 256,
  core: 0,
};
/** Threads of all commands of a learner. */
const MAX_THREADS = 1000;

/** Since Linux 5.14, each user namespace counts its own threads. Before, all those of the user on the machine count. */
export function countsThreads(release: string): boolean {
  const [major = 0, minor = 0] = release.split(".").map(Number.parseFloat);
  return major > 5 || (major === 5 && minor >= 14);
}

/**
 * A process may enter the namespaces only from within the owner's user namespace, and it leaves all rights when it
 * enters the learner's. `unshare` waits for kubectl outside, and Ctrl-C does not end it before kubectl. The last
 * program begins in the folder in which the first one did.
 */
export function sandboxCommandLine(
  { setpriv, prlimit, nsenter, unshare }: SandboxTools,
  { owner, learner }: SandboxNamespaces,
  release: string,
): readonly string[] {
  const limits = Object.entries({ ...LIMITS, ...(countsThreads(release) ? { nproc: MAX_THREADS } : {}) }).map(
    ([name, limit]) => `--${name}=${limit}`,
  );
  return [
    ...[setpriv, "--no-new-privs"],
    ...[prlimit, ...limits],
    ...[nsenter, `--target=${owner}`, "--user", "--pid", "--no-fork", "--preserve-credentials"],
    ...[unshare, "--fork", "--kill-child"],
    ...[
      nsenter,
      `--target=${learner}`,
      "--user",
      "--mount",
      "--net",
      "--ipc",
      "--uts",
      "--preserve-credentials",
      "--wd=.",
    ],
    "kubectl",
  ];
}

/**
 * The variables that kubectl reads. Others could change the programs before it, which run outside: LD_PRELOAD, or a
 * language that is the path of a file.
 */
const ALLOWED_VARIABLE = /^(?:HOME|TERM|TMPDIR|EDITOR|NO_COLOR|KUBE\w*)=|^(?:LANG|LC_\w+)=[\w.@-]*$/;

export const variablesOf = (env: Readonly<Record<string, string>>): Record<string, string> => ({
  ...Object.fromEntries(Object.entries(env).filter(([name, value]) => ALLOWED_VARIABLE.test(`${name}=${value}`))),
  PATH: "/bin",
  // most commands end before they need to collect garbage; this saves a fifth of their work
  GOGC: "400",
});
