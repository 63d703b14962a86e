/** Runs a command, or attaches to a container's main process, for a remote client. */
import type { Readable } from "node:stream";
import { publicMessage } from "../../api/machinery/engine-errors.js";
import type { StreamClock } from "../transport/stream-clock.js";
import type { CommandStreams, ContainerSession, TerminalSize } from "../transport/streaming-runtime.js";
import { endAndFlush } from "./flush.js";
import type { CommandOutcome } from "./outcome.js";
import type { TerminalSizes } from "./terminal-sizes.js";

/** An exec or attach client, independent of whether it uses SPDY or WebSocket. */
export interface StreamClient {
  readonly streams: CommandStreams;
  /** Calls `run` each time the client reports its terminal size. */
  onResize(run: (size: TerminalSize) => void): void;
  onClose(run: () => void): void;
  /** Sends the result and closes the connection. */
  finish(outcome: CommandOutcome): void;
}

/**
 * How long input is still accepted after the command exits. The client reports an error if the connection closes
 * sooner.
 */
const LAST_INPUT_MS = 50;

/** Discards input until the stream closes, for at most LAST_INPUT_MS. */
async function drain(stream: Readable | undefined, clock: StreamClock): Promise<void> {
  if (!stream || stream.readableEnded || stream.destroyed) return;
  stream.resume();
  await new Promise<void>((resolve) => {
    const timer = clock.setTimeout(resolve, LAST_INPUT_MS);
    stream.once("close", () => {
      clock.clearTimeout(timer);
      resolve();
    });
  });
}

/**
 * Runs a session, and reports its outcome to the client. `errorPrefix` prefixes the error if the session cannot start.
 * `terminal` is set only with a TTY.
 */
export async function runSession(
  client: StreamClient,
  start: (streams: CommandStreams) => Promise<ContainerSession>,
  errorPrefix: string,
  clock: StreamClock,
  terminal?: TerminalSizes,
): Promise<CommandOutcome> {
  let session: ContainerSession | undefined;
  let isClosed = false;
  if (terminal) client.onResize(terminal.onResize);
  client.onClose(() => {
    isClosed = true;
    session?.disconnect();
  });

  let outcome: CommandOutcome;
  try {
    session = await start(client.streams);
    if (isClosed) session.disconnect();
    else terminal?.attach(session);
    outcome = { code: await session.exited };
  } catch (error) {
    outcome = { error: `${errorPrefix}: ${publicMessage(error)}` };
  }
  if (isClosed) return outcome;

  const { stdin, stdout, stderr } = client.streams;
  // also wait for the initial terminal size, because the client reports an error if it cannot send it
  await Promise.all([endAndFlush(stdout), endAndFlush(stderr), terminal ? terminal.firstSize : drain(stdin, clock)]);
  client.finish(outcome);
  return outcome;
}
