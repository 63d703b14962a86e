import type { UpgradeConnection } from "../transport/upgrade.js";
import type { StreamCall } from "./call.js";
import { formatOutcome, type StreamVersion } from "./outcome.js";
import { createResizeDecoder } from "./resize-decoder.js";
import type { StreamClient } from "./run.js";
import type { StreamOptions } from "./socket-client.js";
import { SpdyConnection } from "./spdy/connection.js";
import type { SpdyStream } from "./spdy/stream.js";
import { openSpdy } from "./spdy/upgrade.js";

const PROTOCOLS = ["v4.channel.k8s.io", "v3.channel.k8s.io", "v2.channel.k8s.io", "channel.k8s.io"];
const TYPES = ["error", "stdin", "stdout", "stderr", "resize"] as const;
type StreamType = (typeof TYPES)[number];
/** The timeout for the client to create its streams. Source: DefaultStreamCreationTimeout. */
const CREATION_TIMEOUT_MS = 30_000;

/** Accepts a SPDY client and waits for its streams. Returns undefined on rejection, disconnect or timeout. */
export function acceptSpdyClient(
  call: StreamCall,
  connection: UpgradeConnection,
  options: StreamOptions,
  command: readonly string[],
): Promise<StreamClient | undefined> {
  const opened = openSpdy(call, connection, PROTOCOLS);
  if (!opened) return Promise.resolve(undefined);
  const { socket, protocol } = opened;
  // `PROTOCOLS` lists the versions from 4 down to 1.
  const version = (PROTOCOLS.length - PROTOCOLS.indexOf(protocol)) as StreamVersion;
  const needed: Readonly<Record<StreamType, boolean>> = {
    error: true,
    ...options,
    resize: options.tty && version >= 3,
  };
  const streams = new Map<string, SpdyStream>();
  const closeListeners: (() => void)[] = [];
  const { clock, openStreams } = call;
  return new Promise((resolve) => {
    const timer = clock.setTimeout(() => spdy.close(), CREATION_TIMEOUT_MS);
    const stop = (): void => void socket.destroy();
    openStreams.add(stop);
    socket.on("close", () => {
      openStreams.delete(stop);
      clock.clearTimeout(timer);
      resolve(undefined);
    });

    const spdy = new SpdyConnection(
      socket,
      {
        accepts: () => true,
        onStream(stream) {
          const type = stream.headers.get("streamtype") ?? "";
          // the client's data on all other streams is discarded
          if (type !== "stdin" && type !== "resize") stream.resume();
          streams.set(type, stream);
          const isStreamMissing = TYPES.some((name) => needed[name] && !streams.has(name));
          if (isStreamMissing) return;
          clock.clearTimeout(timer);
          resolve(client);
        },
        onClose: () => {
          for (const run of closeListeners) run();
        },
      },
      clock,
    );

    const streamIfNeeded = (type: StreamType): SpdyStream | undefined => (needed[type] ? streams.get(type) : undefined);
    const client: StreamClient = {
      get streams() {
        return { stdin: streamIfNeeded("stdin"), stdout: streamIfNeeded("stdout"), stderr: streamIfNeeded("stderr") };
      },
      onResize: (run) => void streamIfNeeded("resize")?.on("data", createResizeDecoder(run)),
      onClose: (run) => void closeListeners.push(run),
      finish(outcome) {
        const errorStream = streams.get("error");
        errorStream?.end(formatOutcome(outcome, version, command) ?? "", () => spdy.close());
      },
    };
  });
}
