/** Builds protobuf message descriptors from the generated schema. Embedded structs become nested messages. */

import { requireStructFact, unqualifiedTypeName } from "../../../api/kinds/schema/index.js";
import type { FieldFact, TypeRef } from "../../../api/kinds/schema/types.js";
import { memoize } from "../../../api/machinery/memoize.js";

/** A field that holds a value of the object. */
interface ValueField {
  readonly number: number;
  readonly jsonName: string;
  /** The field's name in Go, as decoding errors show it. */
  readonly goName: string;
  readonly type: TypeRef;
  readonly pointer: boolean;
}

/** An embedded Go struct, which is a nested message in protobuf but is inlined in JSON. */
interface EmbeddedField {
  readonly number: number;
  readonly goName: string;
  readonly message: ProtobufMessage;
}

export type MessageField = ValueField | EmbeddedField;

export interface ProtobufMessage {
  /** The struct's name in Go, as decoding errors show it. */
  readonly name: string;
  /** Sorted by number, the order in which Go writes them. */
  readonly fields: readonly MessageField[];
  /** The fields, indexed by field number. */
  readonly byNumber: readonly (MessageField | undefined)[];
}

/**
 * Returns a struct's message descriptor, or undefined for types without protobuf support, such as Table. Throws for an
 * unknown struct.
 */
export const getMessageDescriptor = memoize((struct: string): ProtobufMessage | undefined => {
  const fact = requireStructFact(struct);
  return fact.proto ? buildDescriptor(fact.go, fact.fields, 0) : undefined;
});

/** Finds the Go name of the struct that is embedded at `depth`, given the fields that come from it. */
function embeddedStructName(fields: readonly FieldFact[], depth: number): string {
  for (const { inlineGo, inlineProto, inlineOf } of fields) {
    // A field that is embedded only one level deep has no `inlineGo`. Fall back to `inlineOf`, which names this struct
    // only if the field is declared directly in it.
    const isDeclaredHere = inlineProto?.length === depth + 1;
    const name = inlineGo?.[depth] ?? (isDeclaredHere ? unqualifiedTypeName(inlineOf ?? "") : undefined);
    if (name) return name;
  }
  return "";
}

/** Builds a message descriptor. `depth` is the embedding depth of the fields. */
function buildDescriptor(name: string, facts: readonly FieldFact[], depth: number): ProtobufMessage {
  const fields: MessageField[] = [];
  // The fields of each embedded struct, by the field number of that struct.
  const embedded = new Map<number, FieldFact[]>();
  for (const fact of facts) {
    if (fact.proto === undefined) continue;
    const embeddingNumber = fact.inlineProto?.[depth];
    if (embeddingNumber === undefined)
      fields.push({
        number: fact.proto,
        jsonName: fact.name,
        goName: fact.go,
        type: fact.type,
        pointer: fact.pointer === true,
      });
    else embedded.set(embeddingNumber, [...(embedded.get(embeddingNumber) ?? []), fact]);
  }

  for (const [number, embeddedFields] of embedded) {
    const goName = embeddedStructName(embeddedFields, depth);
    fields.push({ number, goName, message: buildDescriptor(goName, embeddedFields, depth + 1) });
  }

  fields.sort((a, b) => a.number - b.number);
  const byNumber: (MessageField | undefined)[] = [];
  for (const field of fields) byNumber[field.number] = field;
  return { name, fields, byNumber };
}
