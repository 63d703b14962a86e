/** Reports features of real programs that are not simulated. */

export const notSimulatedMessage = (what: string): string => `${what} is not simulated by mockube`;

/**
 * Builds the message for a name that mockube does not recognize. It could be a real feature that is not simulated, or a
 * typo.
 */
export const unsimulatedOrUnknown = (what: string): string => `${notSimulatedMessage(what)}, or does not exist`;

export const REAL_SERVER_ADVICE = "run a real server (see --real-images in mockube up --help)";
/** A cluster whose servers were local programs cannot switch to real images. */
export const REAL_DATA_ADVICE =
  "run the server that wrote it. If that is this machine's, start the cluster again with the config file (--config) whose run option names this image";

/** What a simulated database answers a real driver. With its packet's other fields, it must fit in 255 bytes. */
export const DRIVER_REFUSAL = `${notSimulatedMessage("the wire protocol")}: use the command-line client in a pod, or run a real server (name its image in the run option, without a command, or in --real-images)`;

/** For a client that has only a private protocol for its simulated server, and has reached a real one. */
export const REAL_PROTOCOL_MESSAGE = `${notSimulatedMessage("the wire protocol of the real server")}: use a real client`;

/** For a database client whose connection a placeholder has closed. */
export const PLACEHOLDER_SERVER_MESSAGE = `${notSimulatedMessage("the server at this address")}, and was skipped: ${REAL_SERVER_ADVICE}`;

const NOT_SIMULATED_ERROR = /not simulated by mockube(?!, and (?:is |was )?(?:ignored|skipped))/;

/** Whether a message is a "not simulated" error, as opposed to a warning that something was ignored or skipped. */
export const isNotSimulatedError = (text: string): boolean =>
  NOT_SIMULATED_ERROR.test(text) && !text.startsWith("mockube skipped");

/**
 * Warns about settings that mockube ignores. They are not errors, because Helm charts set them and need the server to
 * start.
 */
export async function warnOfIgnored(
  { args, stderr }: { readonly args: readonly string[]; readonly stderr: { write(text: string): Promise<void> } },
  settings: Iterable<string>,
): Promise<void> {
  const names = [...new Set(settings)].join(", ");
  if (names) await stderr.write(`${args[0]}: not simulated by mockube, and ignored: ${names}\n`);
}
