/** Reports features of real programs that are not simulated. */
import type { Process, Program } from "../program.js";

export const notSimulatedMessage = (what: string): string => `${what} is not simulated by mockube`;

/** The message for a name that is either unsimulated or a typo, where mockube cannot tell which. */
export const unsimulatedOrUnknown = (what: string): string => `${notSimulatedMessage(what)}, or does not exist`;

const NOT_SIMULATED_ERROR = /not simulated by mockube(?!, and (?:is |was )?(?:ignored|skipped))/;

/** Whether a message is a "not simulated" error, as opposed to a warning that something was ignored or skipped. */
export const isNotSimulatedError = (text: string): boolean =>
  NOT_SIMULATED_ERROR.test(text) && !text.startsWith("mockube skipped");

/** The exit code of "command not found". */
export const UNSIMULATED_CODE = 127;

/**
 * Skips a missing program that is part of a container's command, a probe or a hook, and counts it as successful.
 * Undefined if the process has no supervisor.
 */
export function skipSupervised(process: Process): Promise<number> | undefined {
  const supervisor = process.trace?.supervisor;
  if (!supervisor?.isActive) return undefined;
  const [name] = process.args;
  // Assume that a script that is expected to exit waits for its background jobs, and so needs their results.
  const isAwaited = process.trace?.isBackground === true && !supervisor.options.isServer;
  // Record the skipped program, and whether anything depends on its result.
  supervisor.addGap({ kind: "program", name }, supervisor.isCaptured(process) || process.parent === 0 || isAwaited);
  return process.stderr.write(`${notSimulatedMessage(name)}, and was skipped\n`).then(() => 0);
}

const createFailingStub =
  (describe: (name: string) => string): Program =>
  async (process) => {
    const skipped = skipSupervised(process);
    if (skipped) return skipped;
    process.skip(process.args[0]);
    await process.stderr.write(`${describe(process.args[0])}\n`);
    return UNSIMULATED_CODE;
  };

/** A stub for a command that the real image has. */
export const unsimulatedStub = createFailingStub(notSimulatedMessage);
/** A stub for a command that the real image may have. */
export const unknownCommandStub = createFailingStub(unsimulatedOrUnknown);

/**
 * Warns about settings that mockube ignores. They are not errors, because Helm charts set them and need the server to
 * start.
 */
export async function warnOfIgnored({ args, stderr }: Process, settings: Iterable<string>): Promise<void> {
  const names = [...new Set(settings)].join(", ");
  if (names) await stderr.write(`${args[0]}: not simulated by mockube, and ignored: ${names}\n`);
}
