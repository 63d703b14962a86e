import type { Writable } from "node:stream";
import type { UpgradeConnection } from "../transport/upgrade.js";
import type { StreamCall } from "./call.js";
import { CHANNEL_COUNT, Channels, ERROR, RESIZE, STDERR, STDIN, STDOUT } from "./channels.js";
import { formatOutcome, type StreamVersion } from "./outcome.js";
import { createResizeDecoder } from "./resize-decoder.js";
import type { StreamClient } from "./run.js";
import { openWebSocket, requestedProtocols } from "./websocket.js";

/** Which streams a command has. */
export interface StreamOptions {
  readonly stdin: boolean;
  readonly stdout: boolean;
  readonly stderr: boolean;
  readonly tty: boolean;
}

const V5 = "v5.channel.k8s.io";
/** The subprotocols before v5, which are the ones that container runtimes support. */
const PRE_V5_PROTOCOLS = [
  "",
  "channel.k8s.io",
  "base64.channel.k8s.io",
  "v4.channel.k8s.io",
  "v4.base64.channel.k8s.io",
];

function versionOf(protocol: string): StreamVersion {
  if (protocol === V5) return 5;
  return protocol.startsWith("v4.") ? 4 : 1;
}

function firstOutputChannel({ stdout, stderr }: StreamOptions): number {
  if (stdout) return STDOUT;
  return stderr ? STDERR : ERROR;
}

/**
 * Accepts a WebSocket client. Returns undefined if the handshake is rejected. Source: remotecommand
 * createWebSocketStreams.
 */
export async function acceptWebSocketClient(
  { reply, openStreams, clock }: StreamCall,
  connection: UpgradeConnection,
  options: StreamOptions,
  command: readonly string[],
): Promise<StreamClient | undefined> {
  reply.hijack();
  const opened = await openWebSocket(
    reply.raw,
    connection,
    requestedProtocols(reply.raw).includes(V5) ? [V5] : PRE_V5_PROTOCOLS,
  );
  if (!opened) return undefined;

  const { socket, messages, protocol } = opened;
  const version = versionOf(protocol);
  const channels = new Channels(opened, CHANNEL_COUNT, clock);
  const output = (isWanted: boolean, channel: number): Writable | undefined =>
    isWanted ? channels.writer(channel) : undefined;
  const streams = {
    stdin: options.stdin ? channels.reader(STDIN) : undefined,
    stdout: output(options.stdout, STDOUT),
    stderr: output(options.stderr, STDERR),
  };
  // An empty message on the first available output channel tells the client that the connection is ready.
  channels.send(firstOutputChannel(options), Buffer.alloc(0));

  const stop = (): void => socket.terminate();
  openStreams.add(stop);
  socket.on("close", () => openStreams.delete(stop));
  return {
    streams,
    onResize: (run) => channels.listen(RESIZE, createResizeDecoder(run)),
    onClose: (run) => void socket.on("close", run),
    finish(outcome) {
      const text = formatOutcome(outcome, version, command);
      if (text !== undefined) channels.send(ERROR, Buffer.from(text));
      messages.close();
    },
  };
}
