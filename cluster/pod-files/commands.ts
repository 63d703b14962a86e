/** Runs the commands of a copy, and ends those that make no progress, as on a network drive that has gone. */
import { spawn, spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import type { Logger } from "../../client/component/types.js";
import { signalIfAlive } from "../../host/processes/kill-group.js";
import { listTrees } from "../../runtimes/common/process-tree.js";

/** A copy pauses real processes, so it fails after this long without progress, and lets them continue. */
const STALL_SECONDS = 30;
/** A process that waits for a lost device cannot be killed. */
const KILL_WAIT_MS = 2000;
const MAX_LOGGED_LENGTH = 1000;

export class StalledCopyError extends Error {
  constructor(command: string, problem = `made no progress for ${STALL_SECONDS} seconds`) {
    super(`the volumes were not copied, because ${command} ${problem}`);
  }
}

/** File names are bytes, and latin1 keeps each of them. */
export interface CommandResult {
  /** The exit code, the signal, or why the command did not start. */
  readonly status: number | string;
  readonly stdout: string;
  readonly stderr: string;
}

const environment = (): NodeJS.ProcessEnv => ({ ...process.env, LC_ALL: "C" });
const endingWithParent = (argv: readonly string[]): string[] => ["--pdeathsig=KILL", ...argv];

function logged(argv: readonly string[], result: CommandResult, log: Logger): CommandResult {
  log.debug(
    { argv, status: result.status, stderr: result.stderr.slice(0, MAX_LOGGED_LENGTH) },
    "ran a command to copy volumes",
  );
  return result;
}

const readProc = (pid: number, name: string): string =>
  unlessThrows(() => readFileSync(`/proc/${pid}/${name}`, "latin1")) ?? "";

/** Returns a text that changes whenever the processes read, write or compute. Source: proc(5), utime and stime. */
function readProgress(leader: number): string {
  const cpuTimes = (pid: number): string[] => readProc(pid, "stat").replace(/.*\) /s, "").split(" ").slice(11, 13);
  return listTrees([leader])
    .flatMap((pid) => [readProc(pid, "io"), ...cpuTimes(pid)])
    .join();
}

/** Settles once the command has ended, so that nothing writes to a folder that is being removed. */
export async function run(argv: readonly string[], log: Logger, signal?: AbortSignal): Promise<CommandResult> {
  signal?.throwIfAborted();
  const child = spawn("setpriv", endingWithParent(argv), { env: environment(), stdio: ["ignore", "pipe", "pipe"] });
  const output = { stdout: "", stderr: "" };
  for (const name of ["stdout", "stderr"] as const)
    child[name]?.setEncoding("latin1").on("data", (text: string) => (output[name] += text));

  let killTimer: NodeJS.Timeout | undefined;
  const kill = (): void => {
    for (const pid of listTrees(child.pid ? [child.pid] : [])) signalIfAlive(pid, "SIGKILL");
    killTimer ??= setTimeout(() => child.emit("close", null, "SIGKILL"), KILL_WAIT_MS);
  };
  // Counting the checks leaves out the time in which the whole machine was suspended.
  let [progress, idleSeconds] = ["", 0];
  const progressTimer = setInterval(() => {
    const current = readProgress(child.pid ?? 0);
    idleSeconds = current === progress ? idleSeconds + 1 : 0;
    progress = current;
    if (idleSeconds < STALL_SECONDS) return;
    clearInterval(progressTimer);
    kill();
  }, 1000);
  signal?.addEventListener("abort", kill);

  const status = await new Promise<CommandResult["status"]>((resolve) => {
    child.on("error", ({ message }) => resolve(message));
    child.on("close", (code, killedBy) => resolve(code ?? String(killedBy)));
  });
  clearInterval(progressTimer);
  clearTimeout(killTimer);
  signal?.removeEventListener("abort", kill);
  const result = logged(argv, { status, ...output }, log);
  signal?.throwIfAborted();
  if (idleSeconds >= STALL_SECONDS) throw new StalledCopyError(argv[0]);
  return result;
}

/** Nothing can watch this command, so it is given up once it is late by the same limit. */
export function runSync(argv: readonly string[], log: Logger, expectedMs: number): CommandResult {
  const { status, signal, error, stdout, stderr } = spawnSync("setpriv", endingWithParent(argv), {
    env: environment(),
    encoding: "latin1",
    maxBuffer: Number.POSITIVE_INFINITY,
    timeout: STALL_SECONDS * 1000 + Math.ceil(expectedMs),
    killSignal: "SIGKILL",
  });
  if ((error as NodeJS.ErrnoException | undefined)?.code === "ETIMEDOUT")
    throw new StalledCopyError(argv[0], "did not finish in time");
  if (error) throw error;
  return logged(argv, { status: status ?? String(signal), stdout, stderr }, log);
}
