/**
 * Replaces the programs that mockube cannot run. A skipped command only prints a message. A placeholder replaces a
 * container's main command: it keeps the container running, and answers HTTP on unused ports.
 */
import type { Duplex } from "node:stream";
import { SIGINT_EXIT_CODE } from "../../../api/machinery/exit-codes.js";
import { taggedName } from "../../../api/machinery/image-reference.js";
import type { ContainerConfig, NetworkStack } from "../../../containers/contract/index.js";
import { SystemError } from "../../errors.js";
import { markPlaceholder, reportPlaceholderResponse } from "../../kernel/network/virtual-network.js";
import type { Process, Program } from "../../kernel/program.js";
import { DEV_NULL } from "../../kernel/streams/descriptor.js";
import { skipSupervised, UNSIMULATED_CODE } from "../../kernel/stubs.js";
import { notSimulatedMessage } from "../../kernel/unsimulated.js";
import { writeAndReturn } from "../../lib/io/write.js";
import { adviseRealImages, formatAdvice, formatAdviceForPage, type RealImageAdvice } from "../real-image-advice.js";

/** Longer command lines are truncated in the output. */
const MAX_COMMAND_LENGTH = 200;
/** The limit on a request's headers. */
const MAX_REQUEST_LENGTH = 65_536;

export const formatCommandLine = ({ args }: Pick<Process, "args">): string =>
  args.join(" ").replace(/\s+/g, " ").slice(0, MAX_COMMAND_LENGTH);
const greetingOf = (args: readonly string[]): string =>
  `mockube simulates this container: ${formatCommandLine({ args })}\n`;

type PlaceholderOwner = Pick<ContainerConfig, "image" | "hostname" | "listImages">;

const adviseOn = ({ image, listImages }: PlaceholderOwner): RealImageAdvice =>
  adviseRealImages([taggedName(image)], listImages?.());

/** The tag and the host name let the reader of a tutorial see routing, load balancing and rollouts. */
function explainPlaceholder({ image, hostname }: PlaceholderOwner, advice: string, exitsImmediately = false): string {
  const assumption = exitsImmediately ? "is assumed to have succeeded" : "its probes are assumed to pass";
  return `This is a placeholder for ${taggedName(image)} in ${hostname}: the image's program did not run, and ${assumption}.\n${advice}\n`;
}

/**
 * Runs instead of a command that mockube cannot simulate, and prints a message saying so. Exits with 0 if
 * `Process.skip` allows skipping the command, and fails otherwise.
 */
export function skipCommand(process: Process, description = formatCommandLine(process)): Promise<number> {
  const isSkipAllowed = process.skip(process.args[0]);
  const message = notSimulatedMessage(description);
  if (!isSkipAllowed) return writeAndReturn(process.stderr, `${message}\n`, UNSIMULATED_CODE);
  return writeAndReturn(process.stderr, `${message}, and was skipped\n`);
}

/** Responds to an HTTP request with `text`. A connection that sends anything other than HTTP is closed. */
function respondAsPlaceholder(connection: Duplex, text: string): void {
  markPlaceholder(connection);
  connection.on("error", () => connection.destroy());
  let request = "";
  connection.on("data", (bytes: Uint8Array) => {
    if (connection.writableEnded) return;
    request += Buffer.from(bytes).toString("latin1");
    // The method may be incomplete, if only the first bytes have arrived.
    const [, method] = /^([A-Z]{1,10})(?: |$)/.exec(request) ?? [];
    if (method === undefined || request.length > MAX_REQUEST_LENGTH) connection.destroy();
    else if (request.includes("\r\n\r\n")) {
      reportPlaceholderResponse(connection);
      connection.end(
        `HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\nContent-Length: ${Buffer.byteLength(text)}\r\nConnection: close\r\n\r\n${method === "HEAD" ? "" : text}`,
      );
    }
  });
}

/** Waits until the user ends the session with ^C, or the input ends. */
async function waitForDetach(process: Process): Promise<number> {
  const interrupted = process.until(
    new Promise<number>((resolve) => process.on("INT", () => resolve(SIGINT_EXIT_CODE))),
  );
  const drainInput = async (): Promise<number> => {
    while (await process.stdin.read()) {
      // Discard the input.
    }
    return 0;
  };
  return Promise.race([interrupted, drainInput()]);
}

/**
 * Answers HTTP on every port that no other program uses, because other pods may wait for the server that could not be
 * simulated. Returns a function that stops listening.
 */
export function answerOtherPorts(network: NetworkStack, args: readonly string[], owner: PlaceholderOwner): () => void {
  try {
    return network.listen("others", (connection) =>
      respondAsPlaceholder(
        connection,
        greetingOf(args) + explainPlaceholder(owner, formatAdviceForPage(adviseOn(owner))),
      ),
    );
  } catch (error) {
    // Another unsimulated container in the pod already listens on the unused ports.
    if (error instanceof SystemError) return () => {};
    throw error;
  }
}

interface PlaceholderOptions {
  readonly owner: PlaceholderOwner;
  /** Fail instead of simulating. */
  readonly isStrict?: boolean;
  /** Exit successfully at once, instead of running until stopped. */
  readonly exitsImmediately?: boolean;
  /** Print a note that the pod's command was not run. */
  readonly hasNote?: boolean;
  /** Do not print that this is a placeholder, because the log already says so. */
  readonly isSilent?: boolean;
}

/** Creates the idle program that runs instead of a container's command, if mockube cannot simulate that command. */
export const createPlaceholder =
  ({ owner, isStrict, exitsImmediately, hasNote, isSilent }: PlaceholderOptions): Program =>
  async (process) => {
    if (isStrict)
      return writeAndReturn(
        process.stderr,
        `${notSimulatedMessage(formatCommandLine(process))} (strict mode)\n`,
        UNSIMULATED_CODE,
      );

    if (!exitsImmediately) answerOtherPorts(process.machine.network, process.args, owner);
    if (!isSilent) await process.stdout.write(greetingOf(process.args));
    if (hasNote) await process.stderr.write(`${notSimulatedMessage("the command")}, and was skipped\n`);
    if (!isSilent)
      await process.stderr.write(explainPlaceholder(owner, formatAdvice(adviseOn(owner)), exitsImmediately));
    if (exitsImmediately) return 0;

    const stopped = process.until(new Promise<number>((resolve) => process.on("TERM", () => resolve(0))));
    const hasStdin = process.descriptors.get(0) !== DEV_NULL;
    return hasStdin ? Promise.race([stopped, waitForDetach(process)]) : stopped;
  };

/**
 * The program that runs instead of an image's program that mockube cannot simulate. It reports the program as skipped.
 */
export const unsimulatedProgram = (process: Process): Promise<number> =>
  skipSupervised(process) ?? skipCommand(process);

/** Replaces the program of an unknown image. With a terminal, it starts a shell so that the user can type. */
export const unknownImageProgram: Program = async (process) => {
  const isMainProcess = process.pid === process.machine.first;
  const isInteractive = isMainProcess && process.descriptors.get(0)?.terminal;
  if (!isInteractive || !process.skip()) return unsimulatedProgram(process);
  await process.stdout.write(greetingOf(process.args));
  return process.become(["sh"]);
};
