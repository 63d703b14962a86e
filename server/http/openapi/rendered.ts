import { createHash } from "node:crypto";
import { promisify } from "node:util";
import { gzip } from "node:zlib";
import type { OpenApiDocument } from "./model.js";

/** An OpenAPI document in each served encoding. */
export interface RenderedDocument {
  readonly json: Buffer;
  /** Returns the document in gnostic's protobuf encoding, built on first use. */
  protobuf(): Buffer;
  /** Compresses the JSON or protobuf encoding, and caches the result. */
  gzip(encoded: Buffer): Promise<Buffer>;
  /**
   * A SHA-512 in upper-case hex, which changes whenever the JSON does. In quotes, it is the ETag of both the JSON and the
   * protobuf encoding.
   */
  readonly hash: string;
  readonly lastModified: Date;
}

export const hashOf = (json: Buffer): string => createHash("sha512").update(json).digest("hex").toUpperCase();
const compress = (encoded: Buffer): Promise<Buffer> => promisify(gzip)(encoded, { level: 1 });
// Documents are kept only as JSON and parsed when needed, because a parsed document takes many times as much memory.
const parseDocument = (json: Buffer): OpenApiDocument => JSON.parse(json.toString("utf8")) as OpenApiDocument;

/**
 * Serializes a document and caches each encoding of it. If `precomputedHash` is given, serialization is deferred until
 * the document is first read.
 */
export function render(
  serialize: () => string,
  lastModified: Date,
  toProtobuf: (document: OpenApiDocument) => Buffer,
  precomputedHash?: string,
): RenderedDocument {
  let json: Buffer | undefined;
  const getJson = (): Buffer => (json ??= Buffer.from(serialize()));
  let protobuf: Buffer | undefined;
  const compressed = new Map<Buffer, Promise<Buffer>>();
  return {
    get json() {
      return getJson();
    },
    protobuf: () => (protobuf ??= toProtobuf(parseDocument(getJson()))),
    gzip(encoded) {
      return compressed.getOrInsertComputed(encoded, () => compress(encoded));
    },
    hash: precomputedHash ?? hashOf(getJson()),
    lastModified,
  };
}

/**
 * Like `render`, but lets the JSON be garbage collected, and serializes it again when needed, which saves memory with
 * hundreds of CRDs.
 */
export function renderOnDemand(
  serialize: () => string,
  lastModified: Date,
  toProtobuf: (document: OpenApiDocument) => Buffer,
  hash: string,
): RenderedDocument {
  let cache: WeakRef<Buffer> | undefined;
  const json = (): Buffer => {
    const cached = cache?.deref();
    if (cached) return cached;
    const rendered = Buffer.from(serialize());
    cache = new WeakRef(rendered);
    return rendered;
  };
  return {
    get json() {
      return json();
    },
    protobuf: () => toProtobuf(parseDocument(json())),
    gzip: compress,
    hash,
    lastModified,
  };
}
