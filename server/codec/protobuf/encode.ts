/**
 * Encodes objects as protobuf, byte for byte like gogo's generated code. Fields are written in numeric order,
 * non-pointer zero values are included, and maps are sorted by key. Each struct's writer is compiled on first use.
 */
import { WireType } from "@bufbuild/protobuf/wire";
import type { GoScalar, TypeRef } from "../../../api/kinds/schema/types.js";
import { compareValues } from "../../../api/machinery/compare.js";
import { getMessageDescriptor, type MessageField, type ProtobufMessage } from "./messages.js";
import { ProtobufSink } from "./sink.js";
import { createSpecialEncoder, isAbsent } from "./specials.js";

export type EncodedFields = Readonly<Record<string, unknown>>;
/** Writes the content of a message. */
type Write = (writer: ProtobufSink, value: unknown) => void;
/** Writes one field of a struct. */
export type FieldWrite = (writer: ProtobufSink, values: EncodedFields) => void;

const writers = new Map<string, Write>();

/** Enough for most fields without a value. */
const UNSET_FIELD_BYTES = 32;

/** Returns the writer for a struct's content. */
export function structWriter(struct: string): Write {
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

/**
 * Most fields of a struct are not set, and looking for a missing property is slow. So this visits the keys of the value,
 * and writes prepared bytes for all other fields.
 */
function messageWriter({ fields }: ProtobufMessage): Write {
  const valueWriters = fields.map(valueWriter);
  const bytesIfUnset = valueWriters.map((write) => {
    const sink = new ProtobufSink(UNSET_FIELD_BYTES);
    write(sink, undefined);
    return sink.finish();
  });
  const indexByName = new Map(fields.flatMap((field, i) => ("jsonName" in field ? [[field.jsonName, i]] : [])));
  const embeddedIndexes = fields.flatMap((field, i) => ("message" in field ? [i] : []));

  return (writer, struct) => {
    const values: unknown[] = new Array(fields.length);
    for (const name in struct as EncodedFields) {
      const index = indexByName.get(name);
      if (index !== undefined) values[index] = (struct as EncodedFields)[name];
    }
    for (const index of embeddedIndexes) values[index] = struct;
    for (let i = 0; i < values.length; i++) {
      const value = values[i];
      if (value === undefined) writer.short(bytesIfUnset[i]);
      else if (writer.lastValues && typeof value === "object") writeUnlessRepeated(writer, valueWriters[i], value);
      else valueWriters[i](writer, value);
    }
  };
}

/** The objects of a large store share their equal parts, so a field often has the very value that it had in the last item. */
function writeUnlessRepeated(writer: ProtobufSink, write: Write, value: unknown): void {
  const last = writer.lastValues?.get(write);
  if (last?.value !== value) {
    writer.lastValues?.set(write, { value });
    write(writer, value);
  } else if (last?.bytes) {
    writer.raw(last.bytes);
  } else if (last) {
    const start = writer.length;
    write(writer, value);
    last.bytes = writer.finish(start);
  }
}

export function fieldWriter(field: MessageField): FieldWrite {
  const write = valueWriter(field);
  return "message" in field ? write : (writer, values) => write(writer, values[field.jsonName]);
}

/** Creates the writer for a field's value. The value of an embedded struct is its parent. */
function valueWriter(field: MessageField): Write {
  const { number: fieldNumber } = field;
  if ("message" in field) {
    // The fields of an embedded struct are inline in JSON, but form a nested message in protobuf.
    const writeContent = messageWriter(field.message);
    return (writer, parent) => writeNested(writer, fieldNumber, writeContent, parent);
  }
  const { type, pointer } = field;
  if (type.k === "list" && !type.message) {
    const writeItem = itemWriter(fieldNumber, type.of);
    return (writer, items) => {
      if (items) for (const item of items as readonly unknown[]) writeItem(writer, item);
    };
  }
  if (type.k === "map") return mapWriter(fieldNumber, type.of);
  const writeValue = itemWriter(fieldNumber, type);
  const omitsAbsent = pointer || type.k === "list" || (type.k === "scalar" && type.name === "bytes");
  if (!omitsAbsent) return writeValue;
  return (writer, value) => {
    if (!isAbsent(value)) writeValue(writer, value);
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
function mapWriter(fieldNumber: number, valueType: TypeRef): Write {
  const writeValue = itemWriter(2, valueType);
  // An entry's value is omitted only if it is a nil byte slice.
  const omitsAbsent = valueType.k === "scalar" && valueType.name === "bytes";
  return (writer, map) => {
    if (!map) return;
    for (const key of Object.keys(map).sort(compareValues)) {
      const value = (map as EncodedFields)[key];
      writer.tag(fieldNumber, WireType.LengthDelimited).fork();
      writer.tag(1, WireType.LengthDelimited).string(key);
      if (!omitsAbsent || !isAbsent(value)) writeValue(writer, value);
      writer.join();
    }
  };
}
