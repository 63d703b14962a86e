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
   * The SHA-512 of the JSON in upper-case hex. In quotes, it is the ETag of both the JSON and the protobuf encoding.
   */
  readonly hash: string;
  readonly lastModified: Date;
}

const hashOf = (json: Buffer): string => createHash("sha512").update(json).digest("hex").toUpperCase();
const compress = (encoded: Buffer): Promise<Buffer> => promisify(gzip)(encoded, { level: 1 });
// Reparse on demand, because a parsed document takes many times the memory of its JSON.
const parseDocument = (json: Buffer): OpenApiDocument => JSON.parse(json.toString("utf8")) as OpenApiDocument;

/** Renders and caches a document. If its hash is precomputed, rendering waits for the first read. */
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
      const found = compressed.get(encoded) ?? compress(encoded);
      compressed.set(encoded, found);
      return found;
    },
    hash: precomputedHash ?? hashOf(getJson()),
    lastModified,
  };
}

/**
 * Like `render`, but holds the JSON only through a weak reference, and renders it again after garbage collection. The
 * index needs only each document's hash, and there may be hundreds of CRDs.
 */
export function renderOnDemand(
  serialize: () => string,
  lastModified: Date,
  toProtobuf: (document: OpenApiDocument) => Buffer,
): RenderedDocument {
  const first = Buffer.from(serialize());
  let cache = new WeakRef(first);
  const json = (): Buffer => {
    const cached = cache.deref();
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
    hash: hashOf(first),
    lastModified,
  };
}
