/** Decodes protobuf into the JSON form of an object, with the errors of gogo's generated code. */

import { WireType } from "@bufbuild/protobuf/wire";
import type { GoScalar, TypeRef } from "../../../api/kinds/schema/types.js";
import { DecodeError } from "../../../api/machinery/decode-error.js";
import { setOwnProperty } from "../../../api/machinery/exact.js";
import { ProtobufCursor, unexpectedEofError } from "./cursor.js";
import { getMessageDescriptor, type MessageField, type ProtobufMessage } from "./messages.js";
import { type ProtobufFieldVisitor, readSpecial, type SpecialReader } from "./specials.js";

type DecodedFields = Record<string, unknown>;

/** A field's tag, and the offset at which it starts. Its field number has not been validated yet. */
interface ProtobufTag {
  readonly start: number;
  readonly fieldNumber: number;
  readonly wireType: number;
  /** The tag's whole value in decimal, for error messages. */
  readonly text: string;
}

/** Reads a field's tag: a varint with the wire type in its low three bits, and the field number above them. */
function readTag(reader: ProtobufCursor): ProtobufTag {
  const start = reader.pos;
  const tag = reader.uint32();
  // A varint of up to four bytes fits in 32 bits. Longer ones are read again at full width.
  if (reader.pos - start < 5) return { start, fieldNumber: tag >>> 3, wireType: tag & 7, text: String(tag) };
  const wideValue = reader.readWideVarint(start);
  return {
    start,
    fieldNumber: Number(BigInt.asIntN(32, wideValue >> 3n)),
    wireType: Number(wideValue & 7n),
    text: String(wideValue),
  };
}

/** Validates a tag's wire type and field number. */
function checkTag({ fieldNumber, wireType, text }: ProtobufTag, message: string): void {
  if (wireType === WireType.EndGroup) throw new DecodeError(`proto: ${message}: wiretype end group for non-group`);
  if (fieldNumber <= 0) throw new DecodeError(`proto: ${message}: illegal tag ${fieldNumber} (wire type ${text})`);
}

/** Skips a field, including the contents of a group. Source: gogo's skipGenerated. */
function skipField(reader: ProtobufCursor, start: number): void {
  reader.pos = start;
  let depth = 0;
  do {
    if (reader.pos >= reader.end) throw unexpectedEofError();
    const { wireType } = readTag(reader);
    switch (wireType) {
      case WireType.Varint:
        reader.uint64();
        break;
      case WireType.Bit32:
        reader.pos += 4;
        break;
      case WireType.Bit64:
        reader.pos += 8;
        break;
      case WireType.LengthDelimited:
        reader.readLengthDelimited();
        break;
      case WireType.StartGroup:
        depth++;
        break;
      case WireType.EndGroup:
        if (depth === 0) throw new DecodeError("proto: unexpected end of group");
        depth--;
        break;
      default:
        throw new DecodeError(`proto: illegal wireType ${wireType}`);
    }
    if (reader.pos > reader.end) throw unexpectedEofError();
  } while (depth > 0);
}

/**
 * Calls `read` with each field's number and a function that asserts its wire type. Skips the field if `read` returns
 * false.
 */
export function readFields(reader: ProtobufCursor, message: string, read: ProtobufFieldVisitor): void {
  while (reader.pos < reader.end) {
    const tag = readTag(reader);
    checkTag(tag, message);
    const expectWireType = (expected: WireType, field: string): void => {
      if (tag.wireType !== expected) throw wrongWireTypeError(tag.wireType, field);
    };
    if (!read(tag.fieldNumber, expectWireType)) skipField(reader, tag.start);
  }
}

const SCALAR_WIRE_TYPES: Readonly<Record<GoScalar, WireType>> = {
  string: WireType.LengthDelimited,
  bytes: WireType.LengthDelimited,
  bool: WireType.Varint,
  int32: WireType.Varint,
  int64: WireType.Varint,
  uint8: WireType.Varint,
  uint32: WireType.Varint,
  float64: WireType.Bit64,
};

function readScalar(reader: ProtobufCursor, name: GoScalar): unknown {
  switch (name) {
    case "string":
      return reader.readString();
    case "bytes":
      return reader.readLengthDelimited().toString("base64");
    case "bool":
      return reader.bool();
    case "int32":
      return reader.int32();
    case "int64":
      return exactInt(reader.int64());
    case "uint8":
    case "uint32":
      return reader.uint32();
    case "float64":
      return reader.double();
  }
}

/** Converts an integer to a number if that is lossless, otherwise to a bigint. */
function exactInt(value: bigint | string | number): number | bigint {
  const number = Number(value);
  return Number.isSafeInteger(number) ? number : BigInt(value);
}

const SPECIALS: SpecialReader = {
  readFields: readFields,
  readMessage: (reader, struct, into) => void readNestedMessage(reader, descriptorOf(struct), into),
};

const getWireType = (type: TypeRef): WireType =>
  type.k === "scalar" ? SCALAR_WIRE_TYPES[type.name] : WireType.LengthDelimited;

/**
 * Reads one value. If the field has already occurred, `earlierValue` is its value so far, and a message is merged into
 * it.
 */
function readValue(reader: ProtobufCursor, type: TypeRef, earlierValue: unknown): unknown {
  switch (type.k) {
    case "scalar":
      return readScalar(reader, type.name);
    case "struct":
      return readNestedMessage(reader, descriptorOf(type.name), (earlierValue ?? {}) as DecodedFields);
    case "special": {
      const outerEnd = reader.enter();
      const value = readSpecial(type.name, reader, SPECIALS);
      reader.leave(outerEnd);
      return value;
    }
    case "list":
      return readNamedSlice(reader, type.of, (earlierValue ?? []) as unknown[]);
    case "map":
      throw new Error("maps stand in fields only");
  }
}

/** A named slice type is a nested message with its items in field 1. */
function readNamedSlice(reader: ProtobufCursor, itemType: TypeRef, items: unknown[]): unknown[] {
  const outerEnd = reader.enter();
  readFields(reader, "Items", (fieldNumber, expectWireType) => {
    if (fieldNumber !== 1) return false;
    expectWireType(getWireType(itemType), "Items");
    items.push(readValue(reader, itemType, undefined));
    return true;
  });
  reader.leave(outerEnd);
  return items;
}

/** Reads a map entry into `target`. Field 1 is the key, and field 2 the value. */
function readMapEntry(reader: ProtobufCursor, valueType: TypeRef, target: DecodedFields): void {
  let key = "";
  let value: unknown;
  const outerEnd = reader.enter();
  // Wire types in map entries are not checked.
  while (reader.pos < reader.end) {
    const { fieldNumber, start } = readTag(reader);
    if (fieldNumber === 1) key = reader.readString();
    else if (fieldNumber === 2) value = readValue(reader, valueType, value);
    else skipField(reader, start);
  }
  reader.leave(outerEnd);
  setOwnProperty(target, key, value === undefined ? zeroValue(valueType) : value);
}

/** Returns the default value for a map entry that has only a key. */
function zeroValue(type: TypeRef): unknown {
  if (type.k === "struct") return {};
  if (type.k !== "scalar") return null;
  if (type.name === "string" || type.name === "bytes") return "";
  return type.name === "bool" ? false : 0;
}

function readMessage(reader: ProtobufCursor, message: ProtobufMessage, decoded: DecodedFields): void {
  const { byNumber } = message;
  while (reader.pos < reader.end) {
    const start = reader.pos;
    const byte = reader.data[start];
    let fieldNumber = byte >>> 3;
    let wireType = byte & 7;
    // Fast path for one-byte tags. They cover field numbers below 16, which nearly all fields have.
    if (byte < 0x80 && fieldNumber > 0 && wireType !== WireType.EndGroup) reader.pos++;
    else {
      const tag = readTag(reader);
      checkTag(tag, message.name);
      ({ fieldNumber, wireType } = tag);
    }
    const field = byNumber[fieldNumber];
    if (field) readField(reader, field, wireType, decoded);
    else skipField(reader, start);
  }
}

const wrongWireTypeError = (wireType: number, field: string): DecodeError =>
  new DecodeError(`proto: wrong wireType = ${wireType} for field ${field}`);

/** An empty byte slice differs from a missing one, and so may the zero of a special type. */
const isPlainScalar = (type: TypeRef): boolean => type.k === "scalar" && type.name !== "bytes";

function readItems(reader: ProtobufCursor, type: TypeRef, wireType: number, items: unknown[], goName: string): void {
  if (wireType === getWireType(type)) {
    items.push(readValue(reader, type, undefined));
    return;
  }
  if (wireType !== WireType.LengthDelimited || type.k !== "scalar") throw wrongWireTypeError(wireType, goName);
  // A packed list: several scalars in one length-delimited field.
  const outerEnd = reader.enter();
  while (reader.pos < reader.end) items.push(readValue(reader, type, undefined));
  reader.leave(outerEnd);
}

function readField(reader: ProtobufCursor, field: MessageField, wireType: number, decoded: DecodedFields): void {
  // An inlined struct is a nested message in protobuf, but its fields belong to the parent in JSON.
  if ("message" in field) {
    if (wireType !== WireType.LengthDelimited) throw wrongWireTypeError(wireType, field.goName);
    readNestedMessage(reader, field.message, decoded);
    return;
  }

  const { type, jsonName } = field;
  if (type.k === "map") {
    if (wireType !== WireType.LengthDelimited) throw wrongWireTypeError(wireType, field.goName);
    decoded[jsonName] ??= {};
    readMapEntry(reader, type.of, decoded[jsonName] as DecodedFields);
    return;
  }

  if (type.k === "list" && !type.message) {
    decoded[jsonName] ??= [];
    readItems(reader, type.of, wireType, decoded[jsonName] as unknown[], field.goName);
    return;
  }

  if (wireType !== getWireType(type)) throw wrongWireTypeError(wireType, field.goName);
  const earlierValue = decoded[jsonName];
  const value = readValue(reader, type, earlierValue);
  // Go sends every field that is no pointer, so most are zero. Leaving them out gives the same canonical object.
  const isZero = !field.pointer && (value === "" || value === 0 || value === false) && isPlainScalar(type);
  if (!isZero || earlierValue !== undefined) decoded[jsonName] = value;
}

function readNestedMessage(reader: ProtobufCursor, message: ProtobufMessage, decoded: DecodedFields): DecodedFields {
  const outerEnd = reader.enter();
  readMessage(reader, message, decoded);
  reader.leave(outerEnd);
  return decoded;
}

function descriptorOf(struct: string): ProtobufMessage {
  const message = getMessageDescriptor(struct);
  if (!message) throw new Error(`no protobuf message of ${struct}`);
  return message;
}

/** Runs `read`, and replaces the errors of the protobuf library with Go's. */
export function withGoErrors<T>(read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (error instanceof DecodeError) throw error;
    if (error instanceof Error && /varint/.test(error.message)) throw new DecodeError("proto: integer overflow");
    if (error instanceof RangeError) throw unexpectedEofError();
    throw error;
  }
}

/**
 * Reads a struct's message into its JSON form, which is not canonical yet: zero values of embedded structs may be
 * missing or present. Throws DecodeError.
 */
export function decodeMessage(struct: string, bytes: Buffer): DecodedFields {
  const decoded: DecodedFields = {};
  withGoErrors(() => readMessage(new ProtobufCursor(bytes), descriptorOf(struct), decoded));
  return decoded;
}
