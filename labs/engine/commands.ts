/** Runs the commands of labs in a shell, as a learner would type them. */
import { type ChildProcess, spawn } from "node:child_process";
import type { Limiter } from "../../client/limiter.js";

export interface ScriptResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
  readonly timedOut: boolean;
}

/** The folder in which commands run, and the environment in which kubectl finds the cluster. */
export interface CommandEnvironment {
  readonly folder: string;
  readonly env: NodeJS.ProcessEnv;
  /** Limits how many checks and preparations run at once, where many learners share a machine. */
  readonly schedule?: Limiter;
}

export const withLimit = <T>({ schedule }: CommandEnvironment, work: () => Promise<T>): Promise<T> =>
  schedule ? schedule(work) : work();

/** The script timeout, far longer than any lab command needs. */
export const SCRIPT_TIMEOUT_MS = 60_000;

/** Kills a command's process group, which includes every process that it started. */
function killGroup({ pid }: ChildProcess, signal: NodeJS.Signals = "SIGKILL"): void {
  try {
    if (pid) process.kill(-pid, signal);
  } catch {
    // all its processes have ended already
  }
}

const running = new Set<ChildProcess>();

/** Kills the running scripts, because Ctrl-C does not reach their process groups. */
function stop(signal: NodeJS.Signals): void {
  for (const child of running) killGroup(child);
  process.off("SIGINT", stop).off("SIGTERM", stop);
  process.kill(process.pid, signal);
}

function track(child: ChildProcess): void {
  if (running.size === 0) process.on("SIGINT", stop).on("SIGTERM", stop);
  running.add(child);
}

function untrack(child: ChildProcess): void {
  running.delete(child);
  if (running.size === 0) process.off("SIGINT", stop).off("SIGTERM", stop);
}

/** Runs a script, stopping at the first failed command. */
export function run(
  script: string,
  { folder, env }: CommandEnvironment,
  limitMs = SCRIPT_TIMEOUT_MS,
): Promise<ScriptResult> {
  return new Promise((resolve, reject) => {
    const child = spawn("sh", ["-e", "-c", script], {
      cwd: folder,
      env,
      stdio: ["ignore", "pipe", "pipe"],
      detached: true,
    });
    track(child);
    const output = { stdout: "", stderr: "" };
    for (const name of ["stdout", "stderr"] as const)
      child[name].setEncoding("utf8").on("data", (chunk: string) => (output[name] += chunk));
    let timedOut = false;
    const timer = setTimeout(() => {
      timedOut = true;
      killGroup(child);
    }, limitMs);
    const cleanUp = (): void => {
      clearTimeout(timer);
      untrack(child);
    };
    child.on("error", (error) => {
      cleanUp();
      reject(error);
    });
    child.on("close", (code) => {
      cleanUp();
      if (timedOut) output.stderr += `the command timed out after ${limitMs / 1000} s\n`;
      resolve({ code: code ?? 1, ...output, timedOut });
    });
  });
}
