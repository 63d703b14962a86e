import { gzip } from "node:zlib";

/** Larger responses are compressed for clients that accept it. Source: responsewriters defaultGzipThresholdBytes. */
export const GZIP_THRESHOLD = 128 * 1024;

/** Whether a client accepts gzip. As upstream, a weighted entry such as `gzip;q=0.5` does not count. */
export const acceptsGzip = (header: string | string[] | undefined): boolean =>
  String(header ?? "")
    .split(",")
    .some((token) => token.trim() === "gzip");

/**
 * Gzips at level 1, the fastest, as upstream does. Compression runs in Node's thread pool, so it does not block other
 * requests.
 */
export const compress = (bytes: Buffer): Promise<Buffer> =>
  new Promise((resolve, reject) =>
    gzip(bytes, { level: 1, chunkSize: Math.max(64 * 1024, bytes.length >> 2) }, (error, compressed) =>
      error ? reject(error) : resolve(compressed),
    ),
  );
