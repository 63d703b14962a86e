/** Runs kubectl on its own pseudoterminal. */

import { randomUUID } from "node:crypto";
import { Readable } from "node:stream";
import type { WindowSize } from "../../containers/contract/index.js";
import { toShellExitCode } from "../../host/processes/exit-code.js";
import { InputQueue, offerToPty } from "../../runtimes/common/terminal-input.js";
import { createEndFinder } from "./end-mark.js";
import { childrenOf, createProcessControls, type SandboxStart, signalAll } from "./start.js";
import type { SandboxedProcess } from "./types.js";

/** The output buffer limit for a slow reader. It is small, so that Ctrl-C takes effect quickly. */
const MAX_UNREAD_BYTES = 128 * 1024;

/**
 * A wrapper that keeps the terminal open after the command exits, because Node drops unread output when a terminal
 * closes (libuv src/unix/stream.c uv__stream_io). $0 is the end mark and $1 the working directory. The traps make
 * Ctrl-C stop only the command.
 */
const SCRIPT = `trap : INT QUIT TERM; cd "$1" || exit; shift; "$@"; printf '%s;' "$0$?"; kill -STOP $$`;

/** Starts a command on a pseudoterminal. Rejects on platforms that node-pty does not support. */
export async function startOnTerminal({ argv, cwd, env }: SandboxStart, size: WindowSize): Promise<SandboxedProcess> {
  const { spawn } = await import("@lydell/node-pty");
  // The script prints this unique mark and the exit code when kubectl ends.
  const mark = `\u001e${randomUUID()}:`;
  const ptyOptions = {
    name: env.TERM || "xterm-256color",
    cwd: "/",
    env,
    cols: size.columns,
    rows: size.rows,
    encoding: null,
  };
  const pty = spawn("/bin/sh", ["-c", SCRIPT, mark, cwd, ...argv], ptyOptions);
  // kubectl is the shell's grandchild: the shell runs `unshare`, which forks it.
  const findKubectlPids = (): readonly number[] => childrenOf(pty.pid).flatMap(childrenOf);

  let isPaused = false;
  /** Suspends or resumes kubectl. It is suspended while too much of its output is unread. */
  function setPaused(shouldPause: boolean): void {
    if (isPaused === shouldPause) return;
    isPaused = shouldPause;
    signalAll(findKubectlPids(), shouldPause ? "SIGSTOP" : "SIGCONT");
  }
  const stdout = new Readable({ highWaterMark: MAX_UNREAD_BYTES, read: () => setPaused(false) });

  const ended = new Promise<number>((resolve) => {
    const findEndMark = createEndFinder(mark);
    const end = (code: number): void => {
      stdout.push(null);
      resolve(code);
    };
    pty.onData((chunk) => {
      const { bytes, exitCode } = findEndMark(chunk as unknown as Uint8Array);
      if (bytes.length > 0) {
        const hasRoom = stdout.push(bytes);
        if (!hasRoom) setPaused(true);
      }
      if (exitCode === undefined) return;
      end(exitCode);
      // All output has been read, so the wrapper shell no longer needs to keep the terminal open.
      signalAll([pty.pid], "SIGKILL");
    });
    // If the wrapper shell itself is killed, no end mark arrives, so use the shell's exit status.
    pty.onExit(({ exitCode, signal }) => end(toShellExitCode(exitCode, signal)));
  });

  const { signal, exited } = createProcessControls(pty.pid, findKubectlPids, ended);
  const input = new InputQueue((bytes) => offerToPty(pty, bytes));
  return {
    stdout,
    write(bytes) {
      if (bytes) input.push(bytes);
      else signal("SIGKILL");
      // Resume kubectl, because the input may be Ctrl-C, which a suspended process cannot handle.
      setPaused(false);
      return input.length === 0;
    },
    ready: () => input.drained(),
    resize: ({ columns, rows }) => pty.resize(columns, rows),
    signal(name) {
      signal(name);
      setPaused(false);
    },
    exited,
  };
}
