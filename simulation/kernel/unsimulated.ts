/** Reports features of real programs that are not simulated. */

import type { Process, Program } from "./program.js";
import { runWrappedCommand } from "./wrappers.js";

export const notSimulatedMessage = (what: string): string => `${what} is not simulated by mockube`;

/**
 * Builds the message for a name that mockube does not recognize. It could be a real feature that is not simulated, or a
 * typo.
 */
export const unsimulatedOrUnknown = (what: string): string => `${notSimulatedMessage(what)}, or does not exist`;

export const REAL_SERVER_ADVICE = "run a real server (see --real-images in mockube up --help)";

/** For a client that has only a private protocol for its simulated server, and has reached a real one. */
export const REAL_PROTOCOL_MESSAGE = `${notSimulatedMessage("the wire protocol of the real server")}: use a real client`;

/** For a database client whose connection a placeholder has closed. */
export const PLACEHOLDER_SERVER_MESSAGE = `${notSimulatedMessage("the server at this address")}, and was skipped: ${REAL_SERVER_ADVICE}`;

const NOT_SIMULATED_ERROR = /not simulated by mockube(?!, and (?:is |was )?(?:ignored|skipped))/;

/** Whether a message is a "not simulated" error, as opposed to a warning that something was ignored or skipped. */
export const isNotSimulatedError = (text: string): boolean =>
  NOT_SIMULATED_ERROR.test(text) && !text.startsWith("mockube skipped");

/** The exit code of "command not found". */
export const UNSIMULATED_CODE = 127;

/**
 * Skips an unsimulated program with a warning, and resolves to exit code 0. This applies only within a container's
 * command, a probe or a hook, which have a supervisor. Returns undefined for any other process.
 */
export function skipSupervised(process: Process): Promise<number> | undefined {
  const supervisor = process.trace?.supervisor;
  if (!supervisor?.isActive) return undefined;
  const [name] = process.args;
  // A script that is not a server is assumed to wait for its background jobs before it exits.
  const isAwaited = process.trace?.isBackground === true && !supervisor.options.isServer;
  const isTopLevel = process.parent === 0;
  const isResultUsed = supervisor.isOutputCaptured(process) || isTopLevel || isAwaited;
  // Record that the program was skipped.
  supervisor.addGap({ kind: "program", name, isMainProcess: isTopLevel }, isResultUsed);
  return process.stderr.write(`${notSimulatedMessage(name)}, and was skipped\n`).then(() => 0);
}

/** The tools that come with a database server, and so with its real image. */
const DATABASE_TOOL = /(?:^|\/)(?:mariadb|mongo|mysql|pg_|psql|redis-)[^/]*$/;

const createFailingStub =
  (describe: (name: string) => string): Program =>
  async (process) => {
    const result = runWrappedCommand(process) ?? skipSupervised(process);
    if (result) return result;
    process.skip(process.args[0]);
    const [name] = process.args;
    await process.stderr.write(`${describe(name)}${DATABASE_TOOL.test(name) ? `: ${REAL_SERVER_ADVICE}` : ""}\n`);
    return UNSIMULATED_CODE;
  };

/** Replaces a command that the real image has but mockube does not simulate. */
export const unsimulatedStub = createFailingStub(notSimulatedMessage);
/** Replaces a command that mockube does not know, but that the real image may have. */
export const unknownCommandStub = createFailingStub(unsimulatedOrUnknown);

/**
 * Warns about settings that mockube ignores. They are not errors, because Helm charts set them and need the server to
 * start.
 */
export async function warnOfIgnored({ args, stderr }: Process, settings: Iterable<string>): Promise<void> {
  const names = [...new Set(settings)].join(", ");
  if (names) await stderr.write(`${args[0]}: not simulated by mockube, and ignored: ${names}\n`);
}
