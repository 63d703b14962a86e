/** Runs the commands of labs in a shell, as a learner would type them. */
import { type ChildProcess, spawn } from "node:child_process";
import type { Limiter } from "../../client/helpers/limiter.js";
import { killGroup } from "../../host/processes/kill-group.js";
import { UserError } from "../../host/user-error.js";
import { findOwnKubeconfigIn, guardEnvironment } from "../../testing/guard/wrapped-command.js";
import { quoteForHostShell } from "../../testing/process/shell-quote.js";

export interface ScriptResult {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
  /** Whether the script was killed, because it ran too long or printed too much. */
  readonly timedOut: boolean;
  /** The message of the first command that the sandbox could not run for a check. */
  readonly unavailable?: string | undefined;
}

/** Returns the shell for commands in lab.yaml, which their first line can choose. */
export const shellOf = (commands: string): "sh" | "bash" => (/^#!.*\bbash\b/.test(commands) ? "bash" : "sh");

/** Quotes a word of a lab's commands, which run in a POSIX shell even on Windows. */
export const quoteForSh = (word: string): string => quoteForHostShell(word, "linux");

/** The folder in which commands run, and the environment in which kubectl finds the cluster. */
export interface CommandEnvironment {
  readonly folder: string;
  readonly env: NodeJS.ProcessEnv;
  /** Limits how many checks and setup scripts run at once. Set if many learners share a machine. */
  readonly limiter?: Limiter;
}

export const withLimit = <T>({ limiter }: CommandEnvironment, work: () => Promise<T>): Promise<T> =>
  limiter ? limiter(work) : work();

/** The script timeout, far longer than any lab command needs. */
export const SCRIPT_TIMEOUT_MS = 60_000;

/** A script is killed if its output exceeds this length, for example because it reads a link to /dev/zero. */
const MAX_OUTPUT_LENGTH = 64 * 1024 * 1024;

export const TOO_MUCH_OUTPUT = "the command printed too much\n";
export const timeoutMessage = (limitMs: number): string => `the command timed out after ${limitMs / 1000} s\n`;

const runningScripts = new Set<ChildProcess>();
/** Scripts that were killed because mockube is stopping. Their results must not count as failed checks. */
const interruptedScripts = new WeakSet<ChildProcess>();

function killRunning(): void {
  for (const child of runningScripts) {
    interruptedScripts.add(child);
    killGroup(child);
  }
}

/** Kills the running scripts, because Ctrl-C does not reach their process groups, and then re-raises the signal. */
function killAndReraise(signal: NodeJS.Signals): void {
  killRunning();
  process.off("SIGINT", killAndReraise).off("SIGTERM", killAndReraise).off("SIGHUP", killAndReraise);
  process.kill(process.pid, signal);
}

/** Makes sure that the script is killed when mockube exits or is interrupted. */
function track(child: ChildProcess): void {
  if (runningScripts.size === 0)
    process
      .on("SIGINT", killAndReraise)
      .on("SIGTERM", killAndReraise)
      .on("SIGHUP", killAndReraise)
      .on("exit", killRunning);
  runningScripts.add(child);
}

function untrack(child: ChildProcess): void {
  runningScripts.delete(child);
  if (runningScripts.size === 0)
    process
      .off("SIGINT", killAndReraise)
      .off("SIGTERM", killAndReraise)
      .off("SIGHUP", killAndReraise)
      .off("exit", killRunning);
}

/** Runs a script, stopping at the first failed command. */
export async function runHostScript(
  script: string,
  commandEnvironment: CommandEnvironment,
  limitMs = SCRIPT_TIMEOUT_MS,
): Promise<ScriptResult> {
  const { folder: cwd, env: labEnv } = commandEnvironment;
  // A script that was written for a throwaway machine could overwrite the file.
  const named = findOwnKubeconfigIn([script], { kubeconfig: labEnv.KUBECONFIG, cwd });
  if (named !== undefined)
    throw new UserError(
      `mockube refused to run a script of this lab, because it names ${named}. The script must use "$KUBECONFIG" instead`,
    );
  const { env, release } = guardEnvironment(labEnv, { command: [script], preloads: false });
  return new Promise<ScriptResult>((resolve, reject) => {
    const child = spawn(shellOf(script), ["-e", "-c", script], {
      cwd,
      env,
      stdio: ["ignore", "pipe", "pipe"],
      detached: true,
    });
    track(child);

    const output = { stdout: "", stderr: "" };
    let killReason = "";
    const kill = (reason: string): void => {
      killReason = reason;
      killGroup(child);
      // A process that has left the group may still hold the pipes open.
      for (const stream of [child.stdout, child.stderr]) stream.destroy();
    };
    for (const name of ["stdout", "stderr"] as const) {
      child[name].setEncoding("utf8").on("data", (chunk: string) => {
        if (output[name].length > MAX_OUTPUT_LENGTH) kill(TOO_MUCH_OUTPUT);
        else output[name] += chunk;
      });
    }
    const timer = setTimeout(() => kill(timeoutMessage(limitMs)), limitMs);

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
      if (interruptedScripts.has(child)) return reject(new UserError("the command was interrupted"));
      output.stderr += killReason;
      resolve({ exitCode: code ?? 1, ...output, timedOut: killReason !== "" });
    });
  }).finally(release);
}
