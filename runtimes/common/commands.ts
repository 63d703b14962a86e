/** Runs external commands with a deadline, and writes each one and its error output to the debug log. */
import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { once } from "node:events";
import path from "node:path";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import type { Logger } from "../../client/component/types.js";
import { killGroup } from "../../host/processes/kill-group.js";
import { scriptPath, TOOL_PATH } from "./tools.js";

/** Source: the default of the kubelet's runtimeRequestTimeout. */
export const COMMAND_TIMEOUT_MS = 120_000;
const MAX_ERROR_OUTPUT = 16 * 1024;

export interface HostCommandOptions {
  readonly log?: Logger | undefined;
  /** Default: only the PATH and the locale. */
  readonly env?: NodeJS.ProcessEnv | undefined;
  /** Gets each line of the error output as it arrives, and returns whether to keep it. */
  filterErrorLine?(line: string): boolean;
}

export const commandEnv = (env: NodeJS.ProcessEnv = {}): NodeJS.ProcessEnv => ({
  ...env,
  // A command with the user's environment, such as Podman, finds its own helpers in the user's order.
  PATH: env.PATH ? TOOL_PATH : scriptPath(),
  LC_ALL: "C",
});

/** Logs the start of a command, and returns the function that logs its end. */
export function logCommand(log: Logger | undefined, argv: readonly string[], commandPid: number | undefined) {
  log?.debug({ argv, commandPid }, "started a command");
  return (exit: number | string | null, stderr: string): void =>
    log?.debug({ commandPid, exit, stderr }, "a command has ended");
}

interface StartedCommand {
  readonly child: ChildProcessWithoutNullStreams;
  /** Returns the end of the error output so far. */
  readErrors(): string;
}

/** The command is detached, so that Ctrl-C in the terminal reaches only mockube. */
export function startCommand(
  argv: readonly string[],
  { log, env, filterErrorLine }: HostCommandOptions,
): StartedCommand {
  const child = spawn(argv[0], argv.slice(1), { cwd: "/", env: commandEnv(env), detached: true });
  let errors = "";
  const logEnd = logCommand(log, argv, child.pid);
  child.on("error", ({ message }) => (errors += message));
  child.on("close", (code, signal) => logEnd(code ?? signal, errors));
  // If a command stops reading its input, its exit code reports the failure.
  child.stdin.on("error", () => {});
  const keep = (output: string): void => {
    errors = (errors + output).slice(-MAX_ERROR_OUTPUT);
  };
  if (filterErrorLine) createInterface(child.stderr).on("line", (line) => filterErrorLine(line) && keep(`${line}\n`));
  else child.stderr.setEncoding("utf8").on("data", keep);
  return { child, readErrors: () => errors.trim() };
}

export interface CommandRunOptions extends HostCommandOptions {
  readonly input?: string;
  /** Default: `COMMAND_TIMEOUT_MS`. With 0, there is no deadline. */
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
  onSpawn?(pid: number): void;
}

/** Lets an interrupted command remove its temporary files. */
const KILL_DELAY_MS = 2000;

/** Resolves to the command's output. Rejects with its error output, or with the reason why it was interrupted. */
export async function runCommand(argv: readonly string[], options: CommandRunOptions): Promise<string> {
  const { input, signal, timeoutMs = COMMAND_TIMEOUT_MS } = options;
  signal?.throwIfAborted();
  const { child, readErrors } = startCommand(argv, options);
  if (child.pid) options.onSpawn?.(child.pid);
  child.stdin.end(input);

  let interruption: unknown;
  let timer: NodeJS.Timeout | undefined;
  const interrupt = (reason: unknown): void => {
    interruption ??= reason;
    killGroup(child, "SIGTERM");
    clearTimeout(timer);
    timer = setTimeout(killGroup, KILL_DELAY_MS, child);
  };
  const onAbort = (): void => interrupt(signal?.reason);
  const onTimeout = (): void => interrupt(new Error(`${argv.join(" ")} did not finish in ${timeoutMs / 1000} s`));
  signal?.addEventListener("abort", onAbort);
  if (timeoutMs > 0) timer = setTimeout(onTimeout, timeoutMs);
  try {
    const [output, [code, endSignal]] = await Promise.all([text(child.stdout), once(child, "close")]);
    if (code === 0 && !interruption) return output;
    throw interruption ?? new Error(readErrors() || `${path.basename(argv[0])} ended with ${code ?? endSignal}`);
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener("abort", onAbort);
  }
}
