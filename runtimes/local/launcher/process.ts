/** Starts and signals the user's program. */

import { once } from "node:events";
import { closeSync, constants as fileFlags, openSync } from "node:fs";
import path from "node:path";
import type { Readable, Writable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { spawn } from "cross-spawn";
import { MIN_GRACE_MS } from "../../../client/helpers/grace-period.js";
import { suspendGuards } from "../../../client/kubeconfig/guards.js";
import { toShellExitCode } from "../../../host/processes/exit-code.js";
import { signalIfAlive } from "../../../host/processes/kill-group.js";
import { waitAtMost } from "../../../kubelet/pod/real-time.js";
import { IGNORE_STOP_SIGNALS } from "../../common/holder.js";
import {
  isAnyAlive,
  isGroupAlive,
  isIgnoring,
  listGroupMembers,
  type ProcessRoots,
} from "../../common/process-tree.js";
import { type WatchedFiles, withWatchdog } from "../watchdog.js";

interface ProcessLaunch extends WatchedFiles {
  readonly argv: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  readonly cwd: string;
  readonly stdin: "inherit" | "pipe" | "ignore";
  /**
   * Set if `argv` enters a PID namespace. The process is then nsenter, which waits for the program.
   * The temporary folder has the named pipes `stdout` and `stderr`: Node's own pipes are sockets, which /dev/stdout cannot reopen.
   */
  readonly pidNamespace?:
    | {
        /** The host PID of the namespace's process 1. */
        readonly init: number;
        /** Kills every process in the namespace. */
        kill(): void;
      }
    | undefined;
}

/** If the handler returns a promise, no further output of that stream is read until the promise resolves. */
export type OutputHandler = (stream: "stdout" | "stderr", bytes: Buffer) => Promise<void> | undefined;

export interface UserProcess {
  /** Returns the roots from which all of the program's processes can be found. */
  roots(): readonly ProcessRoots[];
  readonly stdin: Writable | null;
  /** Resolves to the exit code once all output has been read. */
  readonly exited: Promise<number>;
  /** Resolves if a signal that mockube did not send has ended nsenter, so that the program probably has it too. */
  readonly outsideSignal: Promise<NodeJS.Signals>;
  /**
   * From now on, the processes that get a signal with the main one may outlast it for any time, until SIGKILL.
   * One that ignores the signal gets it again when it stops doing so.
   */
  awaitGroup(): void;
  /** Signals the process and its descendants, such as the binary that `go run` starts. */
  signal(signal: NodeJS.Signals): void;
}

/** How long descendants may take to stop after the main process exits. */
const DESCENDANT_GRACE_MS = 10_000;
/**
 * Without a PID namespace, a daemon can escape the kill and keep the output open. The output is read for this much
 * longer.
 */
const LAST_OUTPUT_MS = 2000;
const GROUP_POLL_MS = 100;
const OUTPUT_STREAMS = ["stdout", "stderr"] as const;

/** Reads the pipe through `cat`. If a socket took the descriptor over, a worker thread would close it again on exit. */
function openNamedPipe(file: string): { readonly reader: Readable | null; readonly writer: number } {
  const fd = openSync(file, fileFlags.O_RDONLY | fileFlags.O_NONBLOCK);
  try {
    const writer = openSync(file, fileFlags.O_WRONLY);
    const [shell, ...args] = IGNORE_STOP_SIGNALS;
    const cat = spawn(shell, [...args, "cat"], { cwd: "/", stdio: [fd, "pipe", "ignore"], detached: true });
    return { writer, reader: cat.on("error", () => {}).stdout };
  } finally {
    closeSync(fd);
  }
}

/** In a test's process, the guard for children would add its variables to the container's. */
export function withoutGuards<T>(start: () => T): T {
  const resumeGuards = suspendGuards();
  try {
    return start();
  } finally {
    resumeGuards();
  }
}

/** An entry script may ignore a signal until it has started its server, which would then never hear of it. */
async function signalOnceHeeded(pid: number, name: NodeJS.Signals): Promise<void> {
  while (isIgnoring(pid, name)) await sleep(GROUP_POLL_MS, undefined, { ref: false });
  if (isIgnoring(pid, name) === false) signalIfAlive(pid, name);
}

/** Starts the process. Rejects if the system cannot. */
export async function startProcess(launch: ProcessLaunch, onOutput: OutputHandler): Promise<UserProcess> {
  const { argv, env, cwd, stdin, pidNamespace } = launch;
  const hasGroups = process.platform !== "win32";
  const pipes = pidNamespace && OUTPUT_STREAMS.map((name) => openNamedPipe(path.join(launch.temporaryFolder, name)));
  const stdio = [stdin, ...OUTPUT_STREAMS.map((_, i) => pipes?.[i].writer ?? ("pipe" as const))];
  // Use a separate process group. Otherwise the process would get Ctrl-C from both the terminal and mockube, and a
  // second signal aborts controller-runtime's graceful shutdown.
  const start = (mark: NodeJS.ProcessEnv) => {
    try {
      const options = { env: { ...env, ...mark }, cwd, stdio, detached: hasGroups };
      return withoutGuards(() => spawn(argv[0], argv.slice(1), options));
    } finally {
      for (const { writer } of pipes ?? []) closeSync(writer);
    }
  };
  const child = withWatchdog(start, { isGroupLeader: true, files: launch });
  child.stdin?.on("error", () => {});
  await once(child, "spawn");
  const pid = child.pid as number;

  const outputRead = Promise.allSettled(
    OUTPUT_STREAMS.map(async (stream, i) => {
      for await (const bytes of pipes?.[i].reader ?? child[stream] ?? []) await onOutput(stream, bytes);
    }),
  );
  const signal = (name: NodeJS.Signals): void => {
    if (name === "SIGKILL") pidNamespace?.kill();
    // nsenter must survive to report the program's exit code. It gets the signal only if it has not started the program
    // yet.
    const members = pidNamespace ? listGroupMembers(pid, pidNamespace.init) : [];
    for (const target of members.length > 0 ? members : [hasGroups ? -pid : pid]) signalIfAlive(target, name);
    // nsenter stops itself when something stops its program.
    if (name === "SIGKILL" && pidNamespace) signalIfAlive(pid, "SIGCONT");
  };

  let isSignalled = false;
  let awaitsGroup = false;
  /** The processes that have got the signal of a grace period. One that has started later would never end by itself. */
  let recipients: number[] | undefined;
  const isAwaited = (): boolean => awaitsGroup && (recipients ? isAnyAlive(recipients) : isGroupAlive(pid));
  const outsideSignal = Promise.withResolvers<NodeJS.Signals>();
  const exited = once(child, "exit").then(async ([code, exitSignal]) => {
    // As in a container, descendants end with the main process. After a signal they get a grace period, because
    // `go run` or a shell exits while the real program is still cleaning up.
    // A signal to all of mockube's processes also ends nsenter, but not yet its program.
    const isSignalledFromOutside = pidNamespace && (exitSignal === "SIGTERM" || exitSignal === "SIGHUP");
    if (isSignalledFromOutside && !isSignalled) outsideSignal.resolve(exitSignal);
    const hasGrace = isSignalled || isSignalledFromOutside;
    const graceMs = recipients ? MIN_GRACE_MS : DESCENDANT_GRACE_MS;
    await waitAtMost(outputRead, hasGrace ? graceMs : 0);
    while (hasGrace && isAwaited()) await sleep(GROUP_POLL_MS);
    signal("SIGKILL");
    await waitAtMost(outputRead, LAST_OUTPUT_MS);
    for (const stream of OUTPUT_STREAMS) child[stream]?.destroy();
    await outputRead;
    // As in a shell, a process that a signal ended has the exit code 128 plus the signal's number.
    return toShellExitCode(code, exitSignal);
  });

  return {
    roots: () => [{ leader: pid, init: pidNamespace?.init }],
    stdin: child.stdin,
    exited,
    outsideSignal: outsideSignal.promise,
    awaitGroup() {
      awaitsGroup = hasGroups;
    },
    signal(name) {
      isSignalled = true;
      if (awaitsGroup) recipients = [...(pidNamespace ? [] : [pid]), ...listGroupMembers(pid, pidNamespace?.init)];
      const deaf = recipients?.filter((member) => isIgnoring(member, name)) ?? [];
      signal(name);
      for (const member of deaf) void signalOnceHeeded(member, name);
    },
  };
}
