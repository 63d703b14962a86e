/** Runs a user's command through the shell, within limits, and leaves none of its processes behind. */
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { unlessThrows } from "../../../api/machinery/unless-throws.js";
import { readableEntries } from "../../../host/files/readable-entries.js";
import { signalIfAlive } from "../../../host/processes/kill-group.js";
import { listTrees } from "../../../runtimes/common/process-tree.js";
import { withWatchdog } from "../../../runtimes/local/watchdog.js";

export const MAX_MINUTES = 10;
export const MAX_OUTPUT_MIB = 256;
/** A filter that the shell has not waited for may still be writing, whereas a server would keep the output open for ever. */
const CLOSE_TIMEOUT_MS = 2000;
const KEPT_ERROR_LENGTH = 64 * 1024;
const SIGNALS = ["SIGINT", "SIGTERM"] as const;
const isWindows = process.platform === "win32";

interface ShellOptions {
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
  readonly keepsOutput: boolean;
  /** If mockube dies, the watchdog removes this folder after the command has ended. */
  readonly scratch: string;
}

export type ShellEnd =
  | { readonly type: "exit"; readonly code: number }
  | { readonly type: "signal"; readonly signal: string }
  | { readonly type: "notStarted"; readonly message: string }
  | { readonly type: "timeout" | "overflow" };

export interface ShellResult {
  readonly end: ShellEnd;
  /** Empty if the command has exceeded a limit. */
  readonly output: Buffer;
  /** The end of the standard error. */
  readonly error: string;
}

/** Finds the processes that have left both the group and the tree, as a daemon does. It works only on Linux. */
function listMarked(mark: NodeJS.ProcessEnv): number[] {
  const [variable] = Object.entries(mark).map(([name, value]) => `${name}=${value}\0`);
  const pids = readableEntries("/proc").filter((name) => /^\d+$/.test(name));
  return pids.filter((pid) => unlessThrows(() => readFileSync(`/proc/${pid}/environ`))?.includes(variable)).map(Number);
}

function killAll({ pid, exitCode, signalCode }: ChildProcess, mark: NodeJS.ProcessEnv): void {
  if (pid === undefined) return;
  const isRunning = (exitCode ?? signalCode) === null;
  if (isWindows) {
    if (isRunning) spawnSync("taskkill", ["/pid", String(pid), "/t", "/f"], { windowsHide: true });
    return;
  }
  // A wrapper such as `timeout` puts its command into another group.
  const tree = isRunning ? listTrees([pid]) : [];
  for (const each of [-pid, ...tree]) signalIfAlive(each, "SIGKILL");
  for (const each of listMarked(mark)) signalIfAlive(each, "SIGKILL");
}

export async function runShell(
  command: string,
  { cwd, env, keepsOutput, scratch }: ShellOptions,
): Promise<ShellResult> {
  let mark: NodeJS.ProcessEnv = {};
  const child = withWatchdog(
    (given) => {
      mark = given;
      return spawn(command, {
        shell: true,
        cwd,
        env: { ...env, ...mark },
        // On Windows, this would open a console instead of starting a process group.
        detached: !isWindows,
        stdio: ["ignore", keepsOutput ? "pipe" : "ignore", "pipe"],
      });
    },
    { isGroupLeader: true, files: { temporaryFolder: scratch, volumes: [] } },
  );

  let end: ShellEnd | undefined;
  const kill = (): void => killAll(child, mark);
  function stop(reason?: ShellEnd): void {
    end ??= reason;
    kill();
    child.stdout?.destroy();
    child.stderr?.destroy();
  }

  const chunks: Buffer[] = [];
  let size = 0;
  let error = "";
  child.stdout?.on("data", (chunk: Buffer) => {
    chunks.push(chunk);
    size += chunk.length;
    if (size > MAX_OUTPUT_MIB * 2 ** 20) stop({ type: "overflow" });
  });
  child.stderr?.setEncoding("utf8").on("data", (text: string) => {
    error = (error + text).slice(-KEPT_ERROR_LENGTH);
  });

  let timer = setTimeout(stop, MAX_MINUTES * 60_000, { type: "timeout" });
  child.on("error", ({ message }) => stop({ type: "notStarted", message }));
  child.on("exit", () => {
    clearTimeout(timer);
    // If this process was busy meanwhile, the pipe may still have output, which is read before an immediate runs.
    timer = setTimeout(() => setImmediate(stop), CLOSE_TIMEOUT_MS);
  });
  // These run, and are gone, before the listener that removes the temporary folders and ends mockube.
  for (const signal of SIGNALS) process.prependOnceListener(signal, kill);

  await new Promise((resolve) => child.on("close", resolve));
  clearTimeout(timer);
  for (const signal of SIGNALS) process.off(signal, kill);
  kill();
  if (end) return { end, output: Buffer.alloc(0), error };
  const { exitCode: code, signalCode } = child;
  end = code === null ? { type: "signal", signal: String(signalCode) } : { type: "exit", code };
  return { end, output: Buffer.concat(chunks), error };
}
