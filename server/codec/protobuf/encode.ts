/**
 * Encodes objects as protobuf, byte for byte like gogo's generated code. Fields are written in numeric order,
 * non-pointer zero values are included, and maps are sorted by key. Each struct's writer is compiled on first use.
 */
import { WireType } from "@bufbuild/protobuf/wire";
import type { GoScalar, TypeRef } from "../../../api/kinds/schema/types.js";
import { compareValues } from "../../../api/machinery/compare.js";
import { getMessageDescriptor, type MessageField, type ProtobufMessage } from "./messages.js";
import type { ProtobufSink } from "./sink.js";
import { createSpecialEncoder, isAbsent } from "./specials.js";

export type EncodedFields = Readonly<Record<string, unknown>>;
/** Writes the content of a message. */
type Write = (writer: ProtobufSink, value: unknown) => void;
/** Writes one field of a struct. */
export type FieldWrite = (writer: ProtobufSink, values: EncodedFields) => void;

const writers = new Map<string, Write>();

const EMPTY_STRUCT: EncodedFields = Object.freeze({});

/** Returns the writer for a struct's content. */
function structWriter(struct: string): Write {
  let write = writers.get(struct);
  if (!write) {
    const message = getMessageDescriptor(struct);
    if (!message) throw new Error(`no protobuf message of ${struct}`);
    // Compile the fields on first use. A struct such as a CRD's schema contains itself, so its writer must be in
    // `writers` before its fields are compiled.
    let compiled: Write | undefined;
    write = (writer, value) => {
      compiled ??= messageWriter(message);
      compiled(writer, value);
    };
    writers.set(struct, write);
  }
  return write;
}

function messageWriter(message: ProtobufMessage): Write {
  const fields = message.fields.map(fieldWriter);
  const optionalCount = message.fields.filter(isOptional).length;
  if (optionalCount >= MIN_SPARSE_FIELDS && fields.length <= MAX_MASK_BITS) return sparseWriter(message, fields);
  return (writer, value) => {
    const values = (value ?? EMPTY_STRUCT) as EncodedFields;
    for (const write of fields) write(writer, values);
  };
}

/** With at least this many optional fields, iterating over a value's keys is faster than checking every field. */
const MIN_SPARSE_FIELDS = 8;
/** The width of JavaScript's bitwise operations. */
const MAX_MASK_BITS = 32;

/** Whether the field is omitted from the message if it has no value. Other fields are written with their zero value. */
const isOptional = (field: MessageField): boolean =>
  !("message" in field) &&
  (field.pointer ||
    field.type.k === "list" ||
    field.type.k === "map" ||
    (field.type.k === "scalar" && field.type.name === "bytes"));

const lowestSetBitIndex = (bits: number): number => 31 - Math.clz32(bits & -bits);
const withoutLowestSetBit = (bits: number): number => bits & (bits - 1);

/**
 * Creates a writer that visits only set or required fields. This speeds up types such as Volume, which sets one of
 * about 30 fields.
 */
function sparseWriter(message: ProtobufMessage, fields: readonly FieldWrite[]): Write {
  // In the bit masks, bit `i` stands for `fields[i]`.
  let requiredMask = 0;
  const bitByName = new Map<string, number>();
  for (const [i, field] of message.fields.entries()) {
    if (isOptional(field) && "jsonName" in field) bitByName.set(field.jsonName, 1 << i);
    else requiredMask |= 1 << i;
  }

  return (writer, value) => {
    const values = (value ?? EMPTY_STRUCT) as EncodedFields;
    let pendingBits = requiredMask;
    for (const name in values) pendingBits |= bitByName.get(name) ?? 0;
    // Start at the lowest bit, because fields must be written in numeric order.
    while (pendingBits !== 0) {
      fields[lowestSetBitIndex(pendingBits)](writer, values);
      pendingBits = withoutLowestSetBit(pendingBits);
    }
  };
}

export function fieldWriter(field: MessageField): FieldWrite {
  const { number: fieldNumber } = field;
  if ("message" in field) {
    // The fields of an embedded struct are inline in JSON, but form a nested message in protobuf.
    const writeContent = messageWriter(field.message);
    return (writer, values) => writeNested(writer, fieldNumber, writeContent, values);
  }
  const { jsonName, type, pointer } = field;
  if (type.k === "list" && !type.message) {
    const writeValue = itemWriter(fieldNumber, type.of);
    return (writer, values) => {
      const items = values[jsonName] as readonly unknown[] | null | undefined;
      if (items) for (const item of items) writeValue(writer, item);
    };
  }
  if (type.k === "map") {
    const writeValue = mapWriter(fieldNumber, type.of);
    return (writer, values) => writeValue(writer, values[jsonName] as EncodedFields | null | undefined);
  }
  const writeValue = itemWriter(fieldNumber, type);
  const omitsAbsent = pointer || type.k === "list" || (type.k === "scalar" && type.name === "bytes");
  if (!omitsAbsent) return (writer, values) => writeValue(writer, values[jsonName]);
  return (writer, values) => {
    const value = values[jsonName];
    if (value !== undefined && value !== null) writeValue(writer, value);
  };
}

function writeNested(writer: ProtobufSink, fieldNumber: number, write: Write, value: unknown): void {
  writer.tag(fieldNumber, WireType.LengthDelimited).fork();
  write(writer, value);
  writer.join();
}

/** Creates a writer for one value and its tag. An absent value is written as the type's zero value. */
function itemWriter(fieldNumber: number, type: TypeRef): Write {
  switch (type.k) {
    case "scalar":
      return scalarWriter(fieldNumber, type.name);
    case "struct": {
      const writeContent = structWriter(type.name);
      return (writer, value) => writeNested(writer, fieldNumber, writeContent, value);
    }
    case "special": {
      const writeContent = createSpecialEncoder(type.name, structWriter);
      return (writer, value) => writeNested(writer, fieldNumber, writeContent, isAbsent(value) ? undefined : value);
    }
    case "list": {
      // A named slice type, such as metav1.Verbs or ExtraValue, is a nested message with its items in field 1.
      const item = itemWriter(1, type.of);
      const writeContent: Write = (writer, value) => {
        for (const each of (value ?? []) as readonly unknown[]) item(writer, each);
      };
      return (writer, value) => writeNested(writer, fieldNumber, writeContent, value);
    }
    case "map":
      throw new Error("maps stand in fields only");
  }
}

function scalarWriter(fieldNumber: number, name: GoScalar): Write {
  switch (name) {
    case "string":
      return (writer, value) => writer.tag(fieldNumber, WireType.LengthDelimited).string((value ?? "") as string);
    case "bytes":
      return (writer, value) =>
        writer.tag(fieldNumber, WireType.LengthDelimited).bytes(Buffer.from((value ?? "") as string, "base64"));
    case "bool":
      return (writer, value) => writer.tag(fieldNumber, WireType.Varint).bool(value === true);
    case "int32":
      return (writer, value) => writer.tag(fieldNumber, WireType.Varint).int32((value ?? 0) as number);
    case "int64":
      return (writer, value) => writer.tag(fieldNumber, WireType.Varint).int64((value ?? 0) as number | bigint);
    case "uint8":
    case "uint32":
      return (writer, value) => writer.tag(fieldNumber, WireType.Varint).uint32((value ?? 0) as number);
    case "float64":
      return (writer, value) => writer.tag(fieldNumber, WireType.Bit64).double((value ?? 0) as number);
  }
}

/** Creates a writer that emits one message per map entry, with the key as field 1 and the value as field 2. */
function mapWriter(
  fieldNumber: number,
  valueType: TypeRef,
): (writer: ProtobufSink, map: EncodedFields | null | undefined) => void {
  const writeValue = itemWriter(2, valueType);
  // An entry's value is omitted only if it is a nil byte slice.
  const omitsAbsent = valueType.k === "scalar" && valueType.name === "bytes";
  return (writer, map) => {
    if (!map) return;
    for (const key of Object.keys(map).sort(compareValues)) {
      const value = map[key];
      writer.tag(fieldNumber, WireType.LengthDelimited).fork();
      writer.tag(1, WireType.LengthDelimited).string(key);
      if (!omitsAbsent || !isAbsent(value)) writeValue(writer, value);
      writer.join();
    }
  };
}
