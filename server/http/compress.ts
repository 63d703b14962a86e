import type { IncomingMessage } from "node:http";
import { pipeline, type Readable } from "node:stream";
import { constants, createGzip } from "node:zlib";
import { isLoopbackHost } from "../../api/machinery/addresses.js";
import { isInProcessSocket } from "../transport/connection.js";

/** Larger responses are compressed for clients that accept it. Source: responsewriters defaultGzipThresholdBytes. */
export const GZIP_THRESHOLD = 128 * 1024;

/** Each chunk of output takes a trip to Node's thread pool, so chunks are large. */
const OUTPUT_CHUNK_BYTES = 1024 * 1024;

/** Whether a client accepts gzip. As upstream, a weighted entry such as `gzip;q=0.5` does not count. */
export const acceptsGzip = (header: string | string[] | undefined): boolean =>
  String(header ?? "")
    .split(",")
    .some((token) => token.trim() === "gzip");

/**
 * Upstream compresses at the fastest level. For a client on this machine, even that costs both sides more than sending
 * the bytes, so it gets gzip's format without compression.
 */
export function gzipLevel({ socket }: Pick<IncomingMessage, "socket">): number {
  const isLocal = isInProcessSocket(socket) || isLoopbackHost(socket.remoteAddress ?? "");
  return isLocal ? constants.Z_NO_COMPRESSION : constants.Z_BEST_SPEED;
}

/** Gzips a body in Node's thread pool. An error of either stream destroys both. */
export const gzipBody = (body: Readable, level: number): Readable =>
  pipeline(body, createGzip({ level, chunkSize: OUTPUT_CHUNK_BYTES }), () => {});
