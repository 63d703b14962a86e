/** Starts and stops an unconfined kubectl. */
import { type ChildProcess, execFile, type SpawnOptions, spawn } from "node:child_process";
import { once } from "node:events";
import path from "node:path";
import { Transform } from "node:stream";
import { toShellExitCode } from "../../host/processes/exit-code.js";
import { pipedInput } from "../sandbox/piped.js";
import type { SandboxedProcess } from "../sandbox/types.js";

/** Windows has no signals, and the kubectl.exe of Chocolatey or Scoop is a shim, whose child must end too. */
function killTree(child: ChildProcess): void {
  const taskkill = path.join(process.env.SystemRoot ?? "C:\\Windows", "System32", "taskkill.exe");
  execFile(taskkill, ["/f", "/t", "/pid", String(child.pid)], { windowsHide: true }, () => child.kill());
}

/** `editErrors` gets each chunk of the error output, decoded as Latin-1. Rejects with a system error. */
export async function startKubectl(
  [kubectl, ...args]: readonly string[],
  options: Pick<SpawnOptions, "cwd" | "env">,
  editErrors: (output: string) => string,
): Promise<SandboxedProcess> {
  // It is not detached, so on Windows it ends with mockube (the job object in libuv's src/win/process.c).
  const child = spawn(kubectl, args, { ...options, windowsHide: true });
  await once(child, "spawn");
  const stderr = new Transform({
    transform: (bytes: Buffer, _, done) => done(null, Buffer.from(editErrors(bytes.toString("latin1")), "latin1")),
  });
  let imitatedSignal: NodeJS.Signals | undefined;
  return {
    stdout: child.stdout,
    stderr: child.stderr.pipe(stderr),
    ...pipedInput(child.stdin),
    resize() {},
    signal(name) {
      if (process.platform !== "win32") child.kill(name);
      else if (child.exitCode === null && !imitatedSignal) {
        imitatedSignal = name;
        killTree(child);
      }
    },
    exited: new Promise((resolve) => {
      child.on("exit", (code, signal) => resolve(toShellExitCode(code, imitatedSignal ?? signal)));
    }),
  };
}
