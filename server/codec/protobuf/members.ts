/**
 * Encodes objects with a cache per top-level field. Updates share unchanged fields with the old object, so a pod's spec
 * is not re-encoded when its status changes.
 */
import { WireType } from "@bufbuild/protobuf/wire";
import { memoize } from "../../../api/machinery/memoize.js";
import { type EncodedFields, type FieldWrite, fieldWriter, structWriter } from "./encode.js";
import { getMessageDescriptor, type MessageField } from "./messages.js";
import { ProtobufSink } from "./sink.js";

interface MemberWriter {
  readonly field: MessageField;
  readonly write: FieldWrite;
}

/** The byte range of a member, including its tag, in the last message that contained it. */
interface WrittenMember {
  readonly field: MessageField;
  readonly message: Buffer;
  readonly start: number;
  readonly end: number;
}

// All calls can share one output buffer, because encoding is synchronous.
const sink = new ProtobufSink();
const encodedMemberCache = new WeakMap<object, WrittenMember>();
const memberSizeCache = new WeakMap<object, { readonly field: MessageField; readonly bytes: number }>();

const getMemberWriters = memoize((struct: string): readonly MemberWriter[] => {
  const message = getMessageDescriptor(struct);
  if (!message) throw new Error(`no protobuf message of ${struct}`);
  return message.fields.map((field) => ({ field, write: fieldWriter(field) }));
});

/** Returns a field's value if it is worth caching. Metadata is not, because every write replaces it. */
function cacheableMember(object: object, field: MessageField): object | undefined {
  if (!("jsonName" in field) || field.jsonName === "metadata") return undefined;
  const member = (object as EncodedFields)[field.jsonName];
  return typeof member === "object" && member !== null ? member : undefined;
}

/**
 * Encodes a canonical object without an envelope, omitting kind and apiVersion. `isStored` means that the object is
 * immutable, so its encoded fields can be cached.
 */
export function encodeMessage(struct: string, object: object, isStored = false): Buffer {
  const spans: [member: object, field: MessageField, start: number, end: number][] = [];
  sink.reset();
  for (const { field, write } of getMemberWriters(struct)) {
    const start = sink.length;
    const member = cacheableMember(object, field);
    const cached = member && encodedMemberCache.get(member);
    if (cached?.field === field) sink.raw(cached.message.subarray(cached.start, cached.end));
    else write(sink, object as EncodedFields);
    if (member && isStored) spans.push([member, field, start, sink.length]);
  }

  const message = sink.finish();
  for (const [member, field, start, end] of spans) encodedMemberCache.set(member, { field, message, start, end });
  return message;
}

/** Encodes a repeated field of messages. An item is a canonical object, or its message. */
export function encodeRepeated(fieldNumber: number, struct: string, items: readonly object[]): Buffer {
  const write = structWriter(struct);
  sink.reset().lastValues = new Map();
  for (const item of items) {
    sink.tag(fieldNumber, WireType.LengthDelimited);
    if (item instanceof Uint8Array) sink.bytes(item);
    else {
      write(sink.fork(), item);
      sink.join();
    }
  }
  sink.lastValues = undefined;
  return sink.finish();
}

/** Computes the length of a struct's message, without keeping its bytes. Members must not be modified afterwards. */
export function measureMessage(struct: string, object: object): number {
  let total = 0;
  for (const { field, write } of getMemberWriters(struct)) {
    const member = cacheableMember(object, field);
    let size = member && memberSizeCache.get(member);
    if (size?.field !== field) {
      write(sink.reset(), object as EncodedFields);
      size = { field, bytes: sink.length };
      if (member) memberSizeCache.set(member, size);
    }
    total += size.bytes;
  }
  return total;
}
