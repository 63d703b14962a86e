/** Runs kubectl with pipes for its standard streams. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import type { Writable } from "node:stream";
import { toShellExitCode } from "../../host/processes/exit-code.js";
import { childrenOf, createProcessControls, lowerPriority, type SandboxStart } from "./start.js";
import type { SandboxedProcess } from "./types.js";

export function pipedInput(stdin: Writable): Pick<SandboxedProcess, "write" | "ready"> {
  // Ignore write errors, because a command may exit without reading all of its input.
  stdin.on("error", () => {});
  return {
    write(bytes) {
      if (!bytes) {
        stdin.end();
        return true;
      }
      const hasRoom = stdin.write(bytes);
      // A destroyed stream never drains, so the caller must not wait for it.
      return hasRoom || stdin.destroyed;
    },
    ready() {
      if (!stdin.writableNeedDrain) return Promise.resolve();
      return new Promise((resolve) => {
        stdin.once("drain", resolve).once("close", resolve);
      });
    },
  };
}

/** Spawns a sandboxed command. Rejects with a system error, such as E2BIG, on failure. */
export async function startPiped(
  { argv: [program = "", ...args], cwd, env }: SandboxStart,
  nice: number,
): Promise<SandboxedProcess> {
  const child = spawn(program, args, { cwd, env, stdio: "pipe", detached: true });
  // Without a free file descriptor, the child has no streams, and only this wait receives its error.
  await once(child, "spawn");
  const { pid = 0, stdin, stdout, stderr } = child;
  const ended = new Promise<number>((resolve) => {
    // As in a shell, a process that a signal ended has the exit code 128 plus the signal's number.
    child.on("exit", (code, signal) => resolve(toShellExitCode(code, signal)));
  });
  lowerPriority(pid, nice);
  return {
    stdout,
    stderr,
    ...pipedInput(stdin),
    resize() {},
    ...createProcessControls(pid, () => childrenOf(pid), ended),
  };
}
