import { Readable, Writable } from "node:stream";
import type { RunningContainer } from "../../containers/contract/index.js";
import type { Process } from "../../simulation/kernel/program.js";
import { SCRIPT_TIMEOUT_MS, type ScriptResult, TOO_MUCH_OUTPUT, timeoutMessage } from "../commands/run.js";

/** The limit on captured output, far above what any check compares. */
const MAX_OUTPUT_BYTES = 1024 * 1024;

function createCollector(onOverflow: () => void) {
  const chunks: Buffer[] = [];
  let size = 0;
  const stream = new Writable({
    write(bytes: Buffer, _, done) {
      size += bytes.length;
      if (size > MAX_OUTPUT_BYTES) queueMicrotask(onOverflow);
      else chunks.push(Buffer.from(bytes));
      done();
    },
  });
  return { stream, text: () => Buffer.concat(chunks).toString() };
}

/** Whether `runScript` has started the process, or an ancestor of it, for a check. A learner cannot imitate that. */
export const isPartOfCheck = ({ onUnavailable }: Process): boolean => onUnavailable !== undefined;

interface TerminalScriptOptions extends Pick<Process, "onShellCommand"> {
  readonly shell?: "sh" | "bash";
  readonly input?: Buffer;
  readonly timeoutMs?: number;
  /** Whether to report a missing command in the result. */
  readonly isCheck?: boolean;
}

/**
 * Runs a script in a learner's container, stopping at the first failed command. labs/commands/run.ts has the
 * equivalent for the host.
 */
export async function runScript(
  container: RunningContainer,
  script: string,
  { shell = "sh", input, timeoutMs = SCRIPT_TIMEOUT_MS, isCheck, onShellCommand }: TerminalScriptOptions = {},
): Promise<ScriptResult> {
  let killReason = "";
  function kill(reason: string): void {
    killReason = reason;
    command.kill();
  }

  const stdout = createCollector(() => kill(TOO_MUCH_OUTPUT));
  const stderr = createCollector(() => kill(TOO_MUCH_OUTPUT));
  const streams = { stdin: input && Readable.from(input), stdout: stdout.stream, stderr: stderr.stream };
  let unavailable: string | undefined;
  const onUnavailable = (message: string): void => {
    unavailable ??= message;
  };
  const args = [`/bin/${shell}`, "-e", "-c", script, shell];
  const command = container.exec(args, isCheck ? { ...streams, onUnavailable, onShellCommand } : streams);
  const timer = setTimeout(() => kill(timeoutMessage(timeoutMs)), timeoutMs);
  const exitCode = await command.exited;
  clearTimeout(timer);
  return {
    exitCode,
    stdout: stdout.text(),
    stderr: stderr.text() + killReason,
    timedOut: killReason !== "",
    unavailable,
  };
}
