/** The programs that stand in for commands which mockube does not simulate. */
import { DATABASES } from "../../containers/databases/index.js";
import type { Process, Program } from "./program.js";
import { notSimulatedMessage, REAL_SERVER_ADVICE, unsimulatedOrUnknown } from "./unsimulated.js";
import { runWrappedCommand } from "./wrappers.js";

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
const DATABASE_TOOL = new RegExp(`(?:^|/)(?:${DATABASES.flatMap(({ toolPrefixes }) => toolPrefixes).join("|")})[^/]*$`);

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
