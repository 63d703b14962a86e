/**
 * Formats the message that reports the result of an exec or attach session on its error channel. Sources: remotecommand
 * ServeExec and ServeAttach, StreamTranslatorHandler.
 */

/** The result: an exit code, or why the command could not run. */
export type CommandOutcome = { readonly code: number } | { readonly error: string };

/**
 * The remote command protocol version, which determines how the result is reported. Versions 1 to 3 send only a failure
 * message. Versions 4 and 5 send a Status with the exit code, and differ in the wording of its message.
 */
export type StreamVersion = 1 | 2 | 3 | 4 | 5;

const statusJson = (fields: object): string => JSON.stringify({ metadata: {}, ...fields });

const internalErrorStatus = (error: string): object => ({
  status: "Failure",
  message: `Internal error occurred: ${error}`,
  reason: "InternalError",
  details: { causes: [{ message: error }] },
  code: 500,
});

function exitCodeStatus(code: number, reason: string): { message: string } {
  const details = { causes: [{ reason: "ExitCode", message: String(code) }] };
  return {
    status: "Failure",
    message: `command terminated with non-zero exit code: ${reason}`,
    reason: "NonZeroExitCode",
    details,
  } as { message: string };
}

/** Formats the message for the error channel. Returns undefined if none is sent. */
export function formatOutcome(
  outcome: CommandOutcome,
  version: StreamVersion,
  command: readonly string[],
): string | undefined {
  const sendsStatus = version >= 4;
  if ("error" in outcome) {
    const { error } = outcome;
    if (!sendsStatus) return `Internal error occurred: ${error}`;
    return statusJson(internalErrorStatus(version === 5 ? `Internal error occurred: ${error}` : error));
  }
  const { code } = outcome;
  if (code === 0) return sendsStatus ? statusJson({ status: "Success" }) : undefined;
  const fields = exitCodeStatus(
    code,
    version === 5
      ? `command terminated with exit code ${code}`
      : `error executing command [${command.join(" ")}], exit code ${code}`,
  );
  return sendsStatus ? statusJson(fields) : fields.message;
}
