/** Builds protobuf message descriptors from the generated schema. Embedded structs become nested messages. */
import { bareName, mustStruct } from "../../../api/kinds/schema/index.js";
import type { FieldFact, TypeRef } from "../../../api/kinds/schema/types.js";

/** A field that holds a value of the object. */
interface ValueField {
  readonly no: number;
  readonly json: string;
  /** The Go name in decoding errors. */
  readonly go: string;
  readonly type: TypeRef;
  readonly pointer: boolean;
}

/** A field with an embedded struct: in JSON its fields are those of the object itself. */
interface EmbeddedField {
  readonly no: number;
  readonly go: string;
  readonly message: ProtobufMessage;
}

export type MessageField = ValueField | EmbeddedField;

export interface ProtobufMessage {
  /** The Go name in decoding errors. */
  readonly name: string;
  /** Sorted by number, the order in which Go writes them. */
  readonly fields: readonly MessageField[];
  /** The fields, indexed by field number. */
  readonly byNumber: readonly (MessageField | undefined)[];
}

const messages = new Map<string, ProtobufMessage>();

/**
 * Returns a struct's message descriptor, or undefined for types without protobuf support, such as Table. Throws for an
 * unknown struct.
 */
export function getMessageDescriptor(struct: string): ProtobufMessage | undefined {
  let message = messages.get(struct);
  if (!message) {
    const fact = mustStruct(struct);
    if (!fact.proto) return undefined;
    message = buildDescriptor(fact.go, fact.fields, 0);
    messages.set(struct, message);
  }
  return message;
}

/** Builds a message descriptor. `depth` is the embedding depth of the fields. */
function buildDescriptor(name: string, facts: readonly FieldFact[], depth: number): ProtobufMessage {
  const fields: MessageField[] = [];
  const embedded = new Map<number, FieldFact[]>();
  for (const fact of facts) {
    if (fact.proto === undefined) continue;
    const within = fact.inlineProto?.[depth];
    if (within === undefined)
      fields.push({ no: fact.proto, json: fact.name, go: fact.go, type: fact.type, pointer: fact.pointer === true });
    else embedded.set(within, [...(embedded.get(within) ?? []), fact]);
  }
  for (const [no, inner] of embedded) {
    // Find the embedded struct's Go name. Singly embedded fields lack `inlineGo`, so `inlineOf` is used, but only from
    // fields at exactly this depth.
    const go =
      inner
        .map(
          (field) =>
            field.inlineGo?.[depth] ??
            (field.inlineProto?.length === depth + 1 ? bareName(field.inlineOf ?? "") : undefined),
        )
        .find((n) => n) ?? "";
    fields.push({ no, go, message: buildDescriptor(go, inner, depth + 1) });
  }
  fields.sort((a, b) => a.no - b.no);
  const byNumber: (MessageField | undefined)[] = [];
  for (const field of fields) byNumber[field.no] = field;
  return { name, fields, byNumber };
}
