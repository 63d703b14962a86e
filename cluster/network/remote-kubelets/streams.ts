/**
 * Exec, attach and port forwarding over a WebSocket to a kubelet. Sources: client-go tools/remotecommand websocket.go,
 * cri-streaming portforward websocket.go.
 */

import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { Duplex } from "node:stream";
import { text as readText } from "node:stream/consumers";
import { finished } from "node:stream/promises";
import type { ReadableWritablePair } from "node:stream/web";
import { WebSocket } from "ws";
import { systemClock } from "../../../client/clock/clock.js";
import {
  CHANNEL_COUNT,
  Channels,
  CLOSE,
  ERROR,
  RESIZE,
  STDERR,
  STDIN,
  STDOUT,
} from "../../../server/streams/channels.js";
import { MessageWriter } from "../../../server/streams/message-writer.js";
import type { NegotiatedWebSocket } from "../../../server/streams/websocket.js";
import type { CommandStreams, ContainerSession, TerminalSize } from "../../../server/transport/streaming-runtime.js";

/** The WebSocket subprotocols, in order of preference. Only v5 can signal the end of stdin. */
const PROTOCOLS = ["v5.channel.k8s.io", "v4.channel.k8s.io"];
const [V5_PROTOCOL, V4_PROTOCOL] = PROTOCOLS;

/** The final Status on the error channel. Source: client-go tools/remotecommand errorstream.go, v4.go. */
interface EndStatus {
  readonly status?: string;
  readonly message?: string;
  readonly details?: { readonly causes?: readonly { readonly reason?: string; readonly message?: string }[] };
}

/** Error prefixes to strip, because the API server adds them again. */
const ERROR_PREFIXES = /^(Internal error occurred: )*(error (executing command in|attaching to) container: )?/;

function parseExitCode(text: string): number {
  // No Status has arrived, so the connection broke before the command ended.
  if (text === "") throw new Error("EOF");
  const { status, message, details } = JSON.parse(text) as EndStatus;
  if (status === "Success") return 0;
  const code = details?.causes?.find(({ reason }) => reason === "ExitCode")?.message;
  if (code === undefined) throw new Error(message?.replace(ERROR_PREFIXES, ""));
  return Number(code);
}

/** Opens a WebSocket to a kubelet over a dedicated connection. Rejects with the response body if the upgrade fails. */
async function openSocket(
  connection: Duplex,
  path: string,
  protocols: readonly string[],
): Promise<NegotiatedWebSocket> {
  const socket = new WebSocket(`ws://kubelet${path}`, [...protocols], {
    createConnection: () => connection as never,
    perMessageDeflate: false,
  });
  return new Promise((resolve, reject) => {
    socket.once("open", () =>
      resolve({ socket, messages: new MessageWriter(socket, connection), protocol: socket.protocol }),
    );
    socket.once("error", reject);
    socket.once("unexpected-response", async (_, response: IncomingMessage) => {
      const text = await readText(response);
      connection.destroy();
      reject(Object.assign(new Error(text.trim()), { status: response.statusCode }));
    });
  });
}

/** Starts an exec or attach session. `path` includes the query parameters that select the streams. */
export async function execOverWebSocket(
  connection: Duplex,
  path: string,
  streams: CommandStreams,
  terminal?: TerminalSize,
): Promise<ContainerSession> {
  const opened = await openSocket(connection, path, PROTOCOLS);
  const { socket, messages, protocol } = opened;
  const channels = new Channels(opened, CHANNEL_COUNT, systemClock);
  let status = "";
  channels.listen(ERROR, (bytes) => {
    status += bytes;
  });

  const outputs = [channels.reader(STDOUT), channels.reader(STDERR)];
  for (const [i, stream] of [streams.stdout, streams.stderr].entries()) {
    if (stream) outputs[i].pipe(stream, { end: false });
    else outputs[i].resume();
  }
  if (streams.stdin) {
    const input = streams.stdin.pipe(channels.writer(STDIN));
    input.once("finish", () => {
      if (protocol === V5_PROTOCOL) messages.send(Buffer.of(CLOSE, STDIN));
    });
  }

  const resize = ({ columns, rows }: TerminalSize): void =>
    channels.send(RESIZE, Buffer.from(JSON.stringify({ Width: columns, Height: rows })));
  if (terminal) resize(terminal);

  const waitForBufferedOutput = (): Promise<unknown> =>
    Promise.all(outputs.map((output) => finished(output).catch(() => {})));
  return {
    exited: once(socket, "close")
      .then(waitForBufferedOutput)
      .then(() => parseExitCode(status)),
    resize,
    disconnect: () => socket.terminate(),
  };
}

// The channel numbers of a forwarded port.
const DATA = 0;
const PORT_ERROR = 1;
const PORT_CHANNEL_COUNT = 2;
/** The first message on the data and error channels is the port number, in two bytes. */
const PORT_BYTES = 2;

/** Opens a forwarded port. `path` must name exactly one port in its query. */
export async function portForwardOverWebSocket(connection: Duplex, path: string): Promise<Duplex> {
  const opened = await openSocket(connection, path, [V4_PROTOCOL]);
  const channels = new Channels(opened, PORT_CHANNEL_COUNT, systemClock);
  const readable = channels.reader(DATA);
  // Node accepts a pair of its own streams, but its types name only web streams.
  const portStream = Duplex.from({ readable, writable: channels.writer(DATA) } as unknown as ReadableWritablePair);

  // Skip the port number on both channels.
  let isPortHeader = true;
  channels.listen(PORT_ERROR, (bytes) => {
    if (!isPortHeader) portStream.destroy(new Error(bytes.toString()));
    isPortHeader = false;
  });
  if (readable.readableLength < PORT_BYTES) await once(readable, "readable");
  readable.read(PORT_BYTES);

  portStream.once("close", () => opened.socket.terminate());
  return portStream;
}
