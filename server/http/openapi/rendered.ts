import { createHash } from "node:crypto";
import { promisify } from "node:util";
import { gzip } from "node:zlib";
import type { OpenApiDocument } from "./model.js";

/** One document in all forms that are served. */
export interface RenderedDocument {
  readonly json: Buffer;
  /** The same in gnostic's protobuf form; made at the first call. */
  protobuf(): Buffer;
  /** Compresses one of the two forms, once. */
  gzip(form: Buffer): Promise<Buffer>;
  /** SHA-512 of the JSON in upper-case hex: the ETag without quotes, for both forms. */
  readonly hash: string;
  readonly lastModified: Date;
}

const hashOf = (json: Buffer): string => createHash("sha512").update(json).digest("hex").toUpperCase();
const compress = (form: Buffer): Promise<Buffer> => promisify(gzip)(form, { level: 1 });
// parsed again instead of kept: the trees are many times larger than their text
const parseDocument = (json: Buffer): OpenApiDocument => JSON.parse(json.toString("utf8")) as OpenApiDocument;

/** A document that is kept in memory. If its hash is known, it is made at the first read. */
export function render(
  write: () => string,
  lastModified: Date,
  toProtobuf: (document: OpenApiDocument) => Buffer,
  known?: string,
): RenderedDocument {
  let json: Buffer | undefined;
  const text = (): Buffer => (json ??= Buffer.from(write()));
  let protobuf: Buffer | undefined;
  const compressed = new Map<Buffer, Promise<Buffer>>();
  return {
    get json() {
      return text();
    },
    protobuf: () => (protobuf ??= toProtobuf(parseDocument(text()))),
    gzip(form) {
      const found = compressed.get(form) ?? compress(form);
      compressed.set(form, found);
      return found;
    },
    hash: known ?? hashOf(text()),
    lastModified,
  };
}

/**
 * A document that is made again when a client reads it after a while. The list of documents needs the hash of each, and
 * there may be hundreds of custom kinds.
 */
export function renderOnDemand(
  write: () => string,
  lastModified: Date,
  toProtobuf: (document: OpenApiDocument) => Buffer,
): RenderedDocument {
  const first = Buffer.from(write());
  let held = new WeakRef(first);
  const json = (): Buffer => {
    const known = held.deref();
    if (known) return known;
    const again = Buffer.from(write());
    held = new WeakRef(again);
    return again;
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
