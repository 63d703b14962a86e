/**
 * The envelope around every protobuf object: a magic number, and a runtime.Unknown with the type. Source: apimachinery
 * pkg/runtime/serializer/protobuf.
 */
import { BinaryWriter, WireType } from "@bufbuild/protobuf/wire";
import { DecodeError } from "../../../api/machinery/decode-error.js";
import type { ListFrame } from "../encode.js";
import { ProtobufCursor } from "./cursor.js";
import { readFields, withGoErrors } from "./decode.js";
import { varintLength } from "./sink.js";

/** The field numbers of runtime.Unknown. */
const FIELD = { typeMeta: 1, raw: 2, contentEncoding: 3, contentType: 4 } as const;
const TYPE_META_FIELD = { apiVersion: 1, kind: 2 } as const;
/** The field numbers that all list messages share. */
export const LIST_FIELD = { metadata: 1, items: 2 } as const;
const WATCH_EVENT_FIELD = { type: 1, object: 2 } as const;
const RAW_EXTENSION_FIELD = { raw: 1 } as const;

const EMPTY_BUFFER: Buffer = Buffer.alloc(0);
/** An empty field takes one byte for its tag, and one for its length of zero. */
const EMPTY_FIELD_BYTES = 2;
/** The size of the envelope's last two fields, the content encoding and content type, which are always empty. */
const TRAILER_BYTES = 2 * EMPTY_FIELD_BYTES;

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
export function wrapInEnvelope(apiVersion: string, kind: string, message: Uint8Array): Buffer {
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
    .tag(TYPE_META_FIELD.apiVersion, WireType.LengthDelimited)
    .string(apiVersion)
    .tag(TYPE_META_FIELD.kind, WireType.LengthDelimited)
    .string(kind)
    .join()
    .finish();
  headerCache.set(kind, { apiVersion, bytes });
  return bytes;
}

/** Returns the length of an envelope with a message of this length. */
export const wrappedLength = (apiVersion: string, kind: string, message: number): number =>
  // Measure an envelope with an empty message, then substitute the size of the actual message's field.
  wrapInEnvelope(apiVersion, kind, EMPTY_BUFFER).length - EMPTY_FIELD_BYTES + fieldLength(message);

/** Opens an envelope. Throws DecodeError. */
export function unwrapEnvelope(body: Buffer): RuntimeUnknown {
  if (body.length === 0) throw new DecodeError("empty data");
  if (!body.subarray(0, MAGIC.length).equals(MAGIC))
    throw new DecodeError("provided data does not appear to be a protobuf message, expected prefix [107 56 115 0]");
  if (body.length === MAGIC.length) throw new DecodeError("empty body");
  return withGoErrors(() => readEnvelope(new ProtobufCursor(body.subarray(MAGIC.length))));
}

function readEnvelope(reader: ProtobufCursor): RuntimeUnknown {
  const envelope = { apiVersion: "", kind: "", raw: EMPTY_BUFFER };
  readFields(reader, "Unknown", (fieldNumber, expectWireType) => {
    if (fieldNumber === FIELD.typeMeta) {
      expectWireType(WireType.LengthDelimited, "TypeMeta");
      reader.readNested(() => readTypeMeta(reader, envelope));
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
  return envelope;
}

function readTypeMeta(reader: ProtobufCursor, target: { apiVersion: string; kind: string }): void {
  readFields(reader, "TypeMeta", (fieldNumber, expectWireType) => {
    if (fieldNumber === TYPE_META_FIELD.apiVersion) {
      expectWireType(WireType.LengthDelimited, "APIVersion");
      target.apiVersion = reader.readString();
    } else if (fieldNumber === TYPE_META_FIELD.kind) {
      expectWireType(WireType.LengthDelimited, "Kind");
      target.kind = reader.readString();
    } else return false;
    return true;
  });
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

/** Builds the bytes before and after a list's items, which take `itemBytes` with their tags. */
export function listEnvelope(apiVersion: string, kind: string, metadata: Uint8Array, itemBytes: number): ListFrame {
  const length = fieldLength(metadata.length) + itemBytes;
  const empty = wrapInEnvelope(apiVersion, kind, EMPTY_BUFFER);
  // Take the part of the empty envelope that precedes its message field.
  const header = empty.subarray(0, empty.length - TRAILER_BYTES - EMPTY_FIELD_BYTES);

  // The header is followed by the tag and length of the list message, and by the list's metadata.
  const inner = Buffer.allocUnsafe(1 + varintLength(length) + fieldLength(metadata.length));
  const listStart = writeTagAndLength(inner, 0, FIELD.raw, length);
  const metadataStart = writeTagAndLength(inner, listStart, LIST_FIELD.metadata, metadata.length);
  inner.set(metadata, metadataStart);
  return {
    head: Buffer.concat([header, inner]),
    tail: empty.subarray(empty.length - TRAILER_BYTES),
  };
}

/**
 * Encodes a WatchEvent with a 4-byte big-endian length prefix. Only the embedded object has an envelope. Source:
 * serializer/protobuf RawSerializer, util/framer.
 */
export function watchFrame(type: string, object: Uint8Array): Buffer {
  const writer = new BinaryWriter()
    .tag(WATCH_EVENT_FIELD.type, WireType.LengthDelimited)
    .string(type)
    .tag(WATCH_EVENT_FIELD.object, WireType.LengthDelimited)
    .fork();
  writer.tag(RAW_EXTENSION_FIELD.raw, WireType.LengthDelimited).bytes(object).join();
  const event = writer.finish();
  const frame = Buffer.allocUnsafe(4 + event.length);
  frame.writeUInt32BE(event.length);
  frame.set(event, 4);
  return frame;
}
