/**
 * The envelope around every protobuf object: a magic number, and a runtime.Unknown with the type. Source: apimachinery
 * pkg/runtime/serializer/protobuf.
 */
import { BinaryWriter, WireType } from "@bufbuild/protobuf/wire";
import type { ListFrame } from "../encode.js";
import { DecodeError } from "../errors.js";
import { ProtobufCursor } from "./cursor.js";
import { readFields, withGoErrors } from "./decode.js";

/** The field numbers of runtime.Unknown. */
const FIELD = { typeMeta: 1, raw: 2, contentEncoding: 3, contentType: 4 } as const;

/** "k8s" and a NUL byte. */
const MAGIC = Buffer.from([0x6b, 0x38, 0x73, 0x00]);

/** The contents of an envelope: the type as the client sent it, and the message. */
export interface RuntimeUnknown {
  readonly apiVersion: string;
  readonly kind: string;
  readonly raw: Buffer;
}

/**
 * Wraps an encoded message in an envelope. The envelope's content type and content encoding are written as empty
 * fields.
 */
export function wrap(apiVersion: string, kind: string, message: Uint8Array): Buffer {
  const head = envelopeHeader(apiVersion, kind);
  const result = Buffer.allocUnsafe(head.length + fieldLength(message.length) + TRAILER_BYTES);
  result.set(head);
  const start = writeTagAndLength(result, head.length, FIELD.raw, message.length);
  result.set(message, start);
  const contentTypeOffset = writeTagAndLength(result, start + message.length, FIELD.contentEncoding, 0);
  writeTagAndLength(result, contentTypeOffset, FIELD.contentType, 0);
  return result;
}

/** Caches the most recent envelope prefix for each built-in kind. */
const headerCache = new Map<string, { readonly apiVersion: string; readonly bytes: Uint8Array }>();

function envelopeHeader(apiVersion: string, kind: string): Uint8Array {
  const cached = headerCache.get(kind);
  if (cached?.apiVersion === apiVersion) return cached.bytes;
  const writer = new BinaryWriter().raw(MAGIC);
  writer.tag(FIELD.typeMeta, WireType.LengthDelimited).fork();
  const bytes = writer
    .tag(1, WireType.LengthDelimited)
    .string(apiVersion)
    .tag(2, WireType.LengthDelimited)
    .string(kind)
    .join()
    .finish();
  headerCache.set(kind, { apiVersion, bytes });
  return bytes;
}

/** Returns the length of an envelope with a message of this length. */
export const wrappedLength = (apiVersion: string, kind: string, message: number): number =>
  // Measure an envelope with an empty message, then substitute the size of the actual message's field.
  wrap(apiVersion, kind, EMPTY_BUFFER).length - EMPTY_FIELD_BYTES + fieldLength(message);

/** Opens an envelope. Throws DecodeError. */
export function unwrap(body: Buffer): RuntimeUnknown {
  if (body.length === 0) throw new DecodeError("empty data");
  if (!body.subarray(0, MAGIC.length).equals(MAGIC))
    throw new DecodeError("provided data does not appear to be a protobuf message, expected prefix [107 56 115 0]");
  if (body.length === MAGIC.length) throw new DecodeError("empty body");
  const envelope = { apiVersion: "", kind: "", raw: EMPTY_BUFFER };
  withGoErrors(() => {
    const reader = new ProtobufCursor(body.subarray(MAGIC.length));
    readFields(reader, "Unknown", (fieldNumber, expectWireType) => {
      if (fieldNumber === FIELD.typeMeta) {
        expectWireType(WireType.LengthDelimited, "TypeMeta");
        reader.readNested(() =>
          readFields(reader, "TypeMeta", (typeMetaField, expectTypeMetaWireType) => {
            if (typeMetaField !== 1 && typeMetaField !== 2) return false;
            expectTypeMetaWireType(WireType.LengthDelimited, typeMetaField === 1 ? "APIVersion" : "Kind");
            envelope[typeMetaField === 1 ? "apiVersion" : "kind"] = reader.text();
            return true;
          }),
        );
      } else if (fieldNumber === FIELD.raw) {
        expectWireType(WireType.LengthDelimited, "Raw");
        envelope.raw = reader.readLengthDelimited();
      } else if (fieldNumber === FIELD.contentEncoding || fieldNumber === FIELD.contentType) {
        expectWireType(
          WireType.LengthDelimited,
          fieldNumber === FIELD.contentEncoding ? "ContentEncoding" : "ContentType",
        );
        reader.readLengthDelimited();
      } else return false;
      return true;
    });
  });
  return envelope;
}

/** Returns the length of a varint. */
function varintLength(value: number): number {
  let length = 1;
  for (let rest = value; rest > 0x7f; rest = Math.floor(rest / 128)) length++;
  return length;
}

/** Encodes a list item, which is field 2 in every list message. */
export function listItem(message: Uint8Array): Buffer {
  const result = Buffer.allocUnsafe(1 + varintLength(message.length) + message.length);
  result.set(message, writeTagAndLength(result, 0, 2, message.length));
  return result;
}

/** The size in bytes of a length-delimited field: a one-byte tag, the length, and the content. */
const fieldLength = (length: number): number => 1 + varintLength(length) + length;

/** Writes the tag and the length of a field; returns the offset of its content. */
function writeTagAndLength(result: Buffer, start: number, fieldNumber: number, length: number): number {
  let offset = start;
  result[offset++] = (fieldNumber << 3) | WireType.LengthDelimited;
  let rest = length;
  for (; rest > 0x7f; rest = Math.floor(rest / 128)) result[offset++] = (rest & 0x7f) | 0x80;
  result[offset++] = rest;
  return offset;
}

/**
 * Builds the envelope bytes before and after a list's items, given only the items' lengths. The list metadata is field
 * 1. Items need no separator.
 */
export function listEnvelope(
  apiVersion: string,
  kind: string,
  metadata: Uint8Array,
  items: readonly Uint8Array[],
): ListFrame {
  let length = fieldLength(metadata.length);
  for (const item of items) length += fieldLength(item.length);
  const empty = wrap(apiVersion, kind, EMPTY_BUFFER);
  // Take the part of the empty envelope that precedes its message field.
  const header = empty.subarray(0, empty.length - TRAILER_BYTES - EMPTY_FIELD_BYTES);
  const inner = Buffer.allocUnsafe(1 + varintLength(length) + fieldLength(metadata.length));
  const listStart = writeTagAndLength(inner, 0, FIELD.raw, length);
  inner.set(metadata, writeTagAndLength(inner, listStart, 1, metadata.length));
  return {
    head: Buffer.concat([header, inner]),
    separator: Buffer.alloc(0),
    tail: empty.subarray(empty.length - TRAILER_BYTES),
  };
}

const EMPTY_BUFFER: Buffer = Buffer.alloc(0);
/** An empty field takes one byte for its tag, and one for its length of zero. */
const EMPTY_FIELD_BYTES = 2;
/** The size of the envelope's last two fields, the content encoding and content type, which are always empty. */
const TRAILER_BYTES = 2 * EMPTY_FIELD_BYTES;

/**
 * Encodes a WatchEvent with a 4-byte big-endian length prefix. Only the embedded object has an envelope. Source:
 * serializer/protobuf RawSerializer, util/framer.
 */
export function watchFrame(type: string, object: Uint8Array): Buffer {
  const writer = new BinaryWriter()
    .tag(1, WireType.LengthDelimited)
    .string(type)
    .tag(2, WireType.LengthDelimited)
    .fork();
  writer.tag(1, WireType.LengthDelimited).bytes(object).join();
  const event = writer.finish();
  const frame = Buffer.allocUnsafe(4 + event.length);
  frame.writeUInt32BE(event.length);
  frame.set(event, 4);
  return frame;
}
